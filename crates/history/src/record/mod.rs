//! What an agent records: the changes on its own host and, if it is a recorder, its view of the whole cluster.

mod assessment;
mod clock;
mod debounce;
mod heartbeat;
mod local;
mod memory;
mod observer;

pub use assessment::{Assessment, Evidence, assess, assess_started, client_probes, health};
pub use clock::ClusterClock;
pub use heartbeat::{HeartbeatTracker, missed_stop_event};
pub use local::{LocalMemory, LocalTracker, Snapshot};
pub use memory::ObserverMemory;
pub use observer::{Contact, Observer, Round};
