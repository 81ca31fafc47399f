//! The JSON types of the HTTP API. The OpenAPI document and the front end's types are generated from them.
//!
//! Texts are translated into the request's `Accept-Language`, and are plain text. Identifiers do not depend on the
//! language. Times are milliseconds since 1970.

mod common;
mod design;
mod records;
mod runs;
mod session;
mod status;
mod survey;

pub use common::*;
pub use design::*;
pub use records::*;
pub use runs::*;
pub use session::*;
pub use status::*;
pub use survey::*;
