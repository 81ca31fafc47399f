//! The unit of work in restores, relocations and CA rotations.

use model::HostName;
use wire::Resource;

/// Resources that one host applies in one step.
pub type HostWork = (HostName, Vec<Resource>);
