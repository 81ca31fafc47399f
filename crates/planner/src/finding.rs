//! Evidence about a capability beyond its availability rule, such as an endpoint that clients cannot reach.

use wire::Note;

/// The effect on a capability.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Finding {
    /// No client gets a reply.
    Lost(Note),
    /// Some clients get no reply, or something needs attention.
    Degraded(Note),
    /// At most this many additional hosts may fail before no client gets a reply.
    Tolerates(usize),
    /// Not a fault: for example, only the operator's machine gets no reply, and it may be on another network.
    Remark(Note),
}
