//! Selects the primary of a replicated database, and fails over without losing an acknowledged write.
//!
//! The protocol is one state machine, [`Node::step`], without I/O, clock or randomness. It receives the state of the
//! host and of etcd as timestamped [`Event`]s, and returns [`Action`]s. The agent's driver executes them on real hosts,
//! and the models in `tests/` execute them in a simulation with injected faults.
//!
//! Safety: a write is acknowledged to a client only after one *synchronous* replica has it (semi-synchronous
//! replication waits for exactly one acknowledgement). The [`Record`] in etcd names that replica, and only it or the
//! last primary may acquire the lease. A replica that acquires the lease first stops receiving and applies everything
//! it has received. From then on, the old primary cannot acknowledge writes, regardless of clocks or pauses. The lease
//! and the firewall rule for the client port only bound how long two hosts can *respond*.

mod action;
pub mod bricks;
pub mod etcd_leadership;
pub mod galera;
mod local;
mod node;
mod position;
mod record;
mod settings;
pub mod singleton;

pub use action::{Action, Event, OperatorCommand, RecordUpdate, Role, Task, TaskOutcome, WriteOutcome};
pub use local::{BinaryLog, LocalState, Server, ServerStatus, Source};
pub use node::{Lease, Node, NodeState, StopBlocker};
pub use position::{Gtid, ParsePositionError, Position};
pub use record::{DataDirectory, EtcdFacts, Leader, LeaseParameters, Member, Record, Report};
pub use settings::{OnReplicaLoss, Settings, Timing};
