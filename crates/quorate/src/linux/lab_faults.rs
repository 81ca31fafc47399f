//! Injects the faults of a drill into a lab on this machine.

use std::time::Duration;

use drill::{CancelUndo, LabFault};
use lab::{Cut, Undo};

pub struct LocalLab(pub lab::Lab);

impl drill::Lab for LocalLab {
    fn schedule_undo(&self, fault: &LabFault, after: Duration) -> Result<CancelUndo, String> {
        let undo = match fault {
            LabFault::PowerOff(hosts) => Undo::Start(hosts.clone()),
            LabFault::Pause(hosts) => Undo::Resume(hosts.clone()),
            LabFault::Partition { near, far } => Undo::Heal(cut(near, far)),
        };
        let armed = self.0.arm_undo(after, undo).map_err(|error| error.to_string())?;
        Ok(Box::new(move || armed.disarm().map_err(|error| error.to_string())))
    }

    fn inject(&mut self, fault: &LabFault) -> Result<(), String> {
        let result = match fault {
            LabFault::PowerOff(hosts) => self.0.kill_all(&names(hosts)),
            LabFault::Pause(hosts) => self.0.pause_all(&names(hosts)),
            LabFault::Partition { near, far } => self.0.cut(cut(near, far)),
        };
        result.map_err(|error| error.to_string())
    }

    fn undo(&mut self, fault: &LabFault) -> Result<(), String> {
        let result = match fault {
            LabFault::PowerOff(hosts) => self.0.start_all(&names(hosts)),
            LabFault::Pause(hosts) => self.0.resume_all(&names(hosts)),
            LabFault::Partition { near, far } => self.0.heal_cut(&cut(near, far)),
        };
        result.map_err(|error| error.to_string())
    }

    fn scheduled_undos(&self) -> Vec<String> {
        self.0.pending_undo_jobs()
    }
}

fn names(hosts: &[String]) -> Vec<&str> {
    hosts.iter().map(String::as_str).collect()
}

fn cut(near: &[String], far: &[String]) -> Cut {
    Cut::Between(near.to_vec(), [far, &[lab::OPERATOR.to_owned()]].concat())
}
