//! Decides whether a member whose binary log has failed may have acknowledged writes that it did not replicate.

/// One check of a member's binary log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LogState {
    Working,
    /// The member still accepts queries.
    Failed,
    /// The log has failed, and the member rejects queries.
    Fenced,
}

/// The log failed at some time between two checks. Only a member that was not the writer during that whole time is
/// known to have no writes of its own.
#[derive(Debug, Default)]
pub struct BypassDetector {
    has_observed: bool,
    /// From the last check that found a working log.
    standby_epoch: Option<u64>,
}

impl BypassDetector {
    /// Returns whether this check reveals such writes. `standby_epoch` is the writer's epoch just before the check, if it
    /// could be read and does not name this member.
    pub fn observe(&mut self, state: LogState, standby_epoch: Option<u64>) -> bool {
        let is_first = !std::mem::replace(&mut self.has_observed, true);
        match state {
            LogState::Working => {
                self.standby_epoch = standby_epoch;
                false
            }
            LogState::Failed => standby_epoch.is_none() || standby_epoch != self.standby_epoch,
            // The previous daemon may have ended between the fence and its record.
            LogState::Fenced => is_first,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::LogState::{Failed, Fenced, Working};
    use super::*;

    #[test]
    fn only_a_member_that_was_never_the_writer_has_no_writes_of_its_own() {
        for (case, checks, expected) in [
            ("a standby", &[(Working, Some(1)), (Failed, Some(1)), (Fenced, None)][..], 0),
            ("the writer", &[(Working, None), (Failed, None), (Fenced, None)], 1),
            ("it resigned earlier", &[(Working, None), (Working, Some(1)), (Failed, Some(1))], 0),
            ("it resigned between the checks", &[(Working, None), (Failed, Some(1))], 1),
            ("it was elected between the checks", &[(Working, Some(1)), (Failed, None)], 1),
            ("it was elected and replaced", &[(Working, Some(1)), (Failed, Some(3))], 1),
            ("the daemon was down", &[(Failed, Some(1))], 1),
            ("the daemon was restarted", &[(Fenced, None), (Fenced, None)], 1),
        ] {
            let mut detector = BypassDetector::default();
            let revealed = checks.iter().filter(|(state, epoch)| detector.observe(*state, *epoch)).count();
            assert_eq!(revealed, expected, "{case}");
        }
    }
}
