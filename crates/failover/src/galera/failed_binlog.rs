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

/// Detects writes that bypassed replication. A log fails at an unknown time between two checks, so only a member that
/// was not the writer during that whole time is known to have no unreplicated writes.
#[derive(Debug, Default)]
pub struct BypassDetector {
    has_observed: bool,
    /// The `standby_epoch` argument at the last check that found a working log.
    standby_epoch: Option<u64>,
}

impl BypassDetector {
    /// Returns whether this check reveals possibly unreplicated writes. `standby_epoch` is the writer's epoch just
    /// before the check, if it could be read and this member was not the writer.
    pub fn observe(&mut self, state: LogState, standby_epoch: Option<u64>) -> bool {
        let is_first = !std::mem::replace(&mut self.has_observed, true);
        match state {
            LogState::Working => {
                self.standby_epoch = standby_epoch;
                false
            }
            LogState::Failed => standby_epoch.is_none() || standby_epoch != self.standby_epoch,
            // The previous daemon may have exited after fencing the member, but before recording that.
            LogState::Fenced => is_first,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::LogState::{Failed, Fenced, Working};
    use super::*;

    #[test]
    fn a_failed_binlog_is_harmless_only_if_the_member_stayed_a_standby() {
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
