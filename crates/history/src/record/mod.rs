//! What an agent records: the changes on its own host and, if it is a recorder, its view of the whole cluster.

mod assessment;
mod clock;
mod debounce;
mod heartbeat;
mod local;
mod observer;
mod saved_state;

pub use assessment::{Assessment, Evidence, assess, assess_started, client_probes, health};
pub use clock::ClusterClock;
pub use heartbeat::{HeartbeatTracker, missed_stop_event};
pub use local::{LocalTracker, SavedLocalState, Snapshot};
pub use observer::{Contact, Observer, Round};
pub use saved_state::SavedObserverState;
