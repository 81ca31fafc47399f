//! Workflows for the platform that `apply` installs as a Helm release, such as Rancher or Rainbond.

mod backup_scope;
pub mod backup_sets;
pub mod inputs;
mod local_chart;
pub mod login;
mod preview;
pub mod restore;
mod suspension;
mod upgrade;

use components::release::{self, Definition};
use model::{Cluster, HostName, Version};
use planner::Plan;
use runner::connection::call;
use runner::{FACTS_TIMEOUT, Fleet, Report};
use wire::platform::Installed;
use wire::{Note, query};

pub(crate) use self::upgrade::Upgrade;
use crate::failure::Failure;
use crate::preview::Level;
use crate::session::Session;

fn require_managed(cluster: &Cluster) -> Result<(&'static dyn Definition, Version), Failure> {
    release::definition_of(cluster).ok_or_else(|| Failure::input(Note::new("platform-not-installed-by-apply")))
}

fn is_release_step(step: &str) -> bool {
    step.split('/').next() == Some(components::RELEASE) && step.ends_with("/once")
}

/// Whether the plan installs or changes the platform.
pub(crate) fn has_release_step(plan: &Plan) -> bool {
    plan.steps.iter().any(|step| is_release_step(&step.id))
}

/// Fails while the platform is being installed or upgraded: a backup or a restore would mix the states before and after
/// it.
fn require_idle(installed: &Installed) -> Result<(), Note> {
    installed.running_on.as_ref().map_or(Ok(()), |host| Err(Note::new("platform-release-running").with("host", host)))
}

/// The state of the release, from the first control host that reports it.
pub(crate) async fn release_state(cluster: &Cluster, fleet: &Fleet) -> Result<Installed, Note> {
    let (definition, _) =
        release::definition_of(cluster).ok_or_else(|| Note::new("platform-not-installed-by-apply"))?;
    let query = || query::platform(definition.profile().id);
    let mut failure = None;
    for host in cluster.control_plane_nodes() {
        let request = |name: &HostName| (*name == host.name).then(|| call::facts(vec![query().into()]));
        let answer =
            runner::connection::fleet::call_each(&fleet.links, FACTS_TIMEOUT, request).await.remove(&host.name);
        match answer.and_then(|facts| facts.map_or_else(|why| Some(Err(why)), |facts| facts.get(&query()).cloned())) {
            Some(Ok(installed)) => return Ok(installed),
            Some(Err(why)) => failure = failure.or(Some(why)),
            None => {}
        }
    }
    Err(failure.unwrap_or_else(|| Note::new("platform-no-control-host")))
}

/// Reports the login URL and user if the run installed or changed the platform.
pub(crate) fn report_login(session: &Session, cluster: &Cluster, report: &Report) {
    if let Some((definition, version)) = release::definition_of(cluster)
        && report.is_complete()
        && report.outcomes.keys().any(|step| is_release_step(step))
        && let Ok(url) = definition.url(cluster)
    {
        let profile = definition.profile();
        let note = Note::new("platform-ready").with("title", profile.title).with("version", version);
        session.report(Level::Paragraph, note.with("url", url).with("user", profile.administrator));
    }
}
