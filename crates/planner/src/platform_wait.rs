//! Decides from the login probe how long a run waits for the platform.

use components::{Capability, RELEASE};
use model::Cluster;
use wire::ProbeReport;
use wire::platform::login;

use crate::health::Health;

/// How long a run waits if everything but the platform works.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PlatformWait {
    /// The platform is not installed, and this run has not tried to install it.
    Skipped,
    /// The same wait as for any other fault.
    Normal,
    /// The platform's pods may be starting, which takes minutes.
    Extended,
}

/// Whether the next round of probes will have the result of a login.
pub fn is_pending(report: &ProbeReport) -> bool {
    report.note.as_ref().is_some_and(|note| note.code == login::PENDING)
}

impl Health {
    pub fn platform_wait(&self, cluster: &Cluster) -> PlatformWait {
        let Some(release) = self.components.iter().find(|it| it.component == RELEASE) else {
            return PlatformWait::Normal;
        };
        let mut rest = self.clone();
        rest.components.retain(|it| it.component != RELEASE);
        rest.capabilities.retain(|it| it.capability != Capability::Platform);
        let has = |code: &str| release.notes.iter().any(|(_, note)| note.code == code);
        if !rest.is_settled(cluster) {
            PlatformWait::Normal
        } else if has(login::NOT_INSTALLED) {
            PlatformWait::Skipped
        } else if (has(login::FAILED) || has(login::STARTING)) && !has(login::DOWN) {
            PlatformWait::Extended
        } else {
            PlatformWait::Normal
        }
    }
}
