//! Faults that are injected from outside a host, which is possible only on test hosts.

use std::time::Duration;

/// A fault on the test hosts with these names.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LabFault {
    PowerOff(Vec<String>),
    Pause(Vec<String>),
    /// Separates `near` from `far` and from the operator's machine.
    Partition {
        near: Vec<String>,
        far: Vec<String>,
    },
}

/// Cancels a scheduled undo. Dropping it leaves the undo scheduled.
pub type CancelUndo = Box<dyn FnOnce() -> Result<(), String>>;

/// Control over test hosts. Errors are messages for the operator.
pub trait Lab: Send {
    /// Schedules the undo in another process, in case this one dies.
    fn schedule_undo(&self, fault: &LabFault, after: Duration) -> Result<CancelUndo, String>;
    fn inject(&mut self, fault: &LabFault) -> Result<(), String>;
    fn undo(&mut self, fault: &LabFault) -> Result<(), String>;
    /// Describes each undo that is still scheduled.
    fn scheduled_undos(&self) -> Vec<String>;
}
