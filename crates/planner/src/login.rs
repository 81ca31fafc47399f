//! What the platform's login probe means for the cluster's health, and for a run that waits for it.

use components::release::login_endpoint;
use components::{Capability, RELEASE};
use model::{Cluster, HostName};
use wire::platform::login;
use wire::{Note, ProbeReport};

use crate::health::{ClusterReports, Health};
use crate::reached::{Finding, holders};

/// How long a run waits if everything but the platform works.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PlatformWait {
    /// It is not installed, and this run has not tried to change that.
    Skipped,
    /// As for any other fault.
    Normal,
    /// Its pods may be starting, which takes minutes.
    Extended,
}

/// Whether the next round of probes will have the result of a login.
pub fn is_pending(report: &ProbeReport) -> bool {
    report.note.as_ref().is_some_and(|note| note.code == login::PENDING)
}

/// Each host's login reaches its own node's pods, and users reach those of the host with the endpoint's address.
pub(crate) fn finding(seen: ClusterReports<'_>) -> Option<Finding> {
    let note_of = |host: &HostName| {
        seen.reports.get(host)?.iter().filter(|report| report.component == RELEASE).find_map(|it| it.note.as_ref())
    };
    let fails =
        |host: &HostName| note_of(host).is_some_and(|it| [login::FAILED, login::DOWN].contains(&it.code.as_str()));
    // If no host can log in, the capability's rule reports the outage.
    if !seen.reports.keys().any(|host| seen.runs(RELEASE, host)) {
        return None;
    }
    let holders = login_endpoint(seen.cluster).map(|endpoint| holders(seen, endpoint)).unwrap_or_default();
    if !holders.is_empty() && holders.iter().all(|holder| fails(&holder.as_str().into())) {
        return Some(Finding::Lost(Note::new("platform-logins-holder").with("hosts", holders.join(", "))));
    }
    // A probe that passes with a note has no recent successful login to show, or lacks a replica.
    let is_unsteady = |host: &HostName| fails(host) || (seen.runs(RELEASE, host) && note_of(host).is_some());
    seen.reports.keys().any(is_unsteady).then(|| Finding::Degraded(Note::new("platform-logins-unsteady")))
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
        if !rest.settled(cluster) {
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
