//! The JSON types of the HTTP API. The OpenAPI document and the front end's types are generated from them.
//!
//! Texts are translated into the request's `Accept-Language`, and are plain text. Identifiers do not depend on the
//! language. Times are milliseconds since 1970.

mod alerts;
mod backups;
mod common;
mod connection;
mod design;
mod operations;
mod records;
mod runs;
mod session;
mod status;
mod survey;

pub use alerts::*;
pub use backups::*;
pub use common::*;
pub use connection::*;
pub use design::*;
pub use operations::*;
pub use records::*;
pub use runs::*;
pub use session::*;
pub use status::*;
pub use survey::*;
