//! Operates the bootstrap pair from the operator's machine: status, pushes and endpoint switchover.

mod architectures;
mod decide;
mod hosts;
mod push;
mod status;
mod switch;
mod transient;

pub use architectures::check_architectures;
pub(crate) use architectures::served_architecture_gaps;
pub use decide::PushRequest;
pub use hosts::{member, pair, uploads};
pub use push::{PreparedPush, PushEvent, execute, prepare};
pub use status::{Member, PairStatus, probe_pair};
pub use switch::{fail_back, switch, verify};
