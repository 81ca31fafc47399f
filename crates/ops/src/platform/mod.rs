//! The platform that `apply` installs.

pub mod inputs;

use components::release;
use model::{Cluster, HostName};
use runner::{FACTS_LIMIT, Fleet, Report, call};
use wire::platform::Installed;
use wire::{Note, query};

use crate::preview::Level;
use crate::session::Session;

/// The state of the release, from the first control host that can tell.
pub(crate) async fn installed(cluster: &Cluster, fleet: &Fleet) -> Result<Installed, Note> {
    let (definition, _) = release::of(cluster).ok_or_else(|| Note::new("platform-not-installed-by-apply"))?;
    let query = || query::platform(definition.profile().id);
    let mut failure = None;
    for host in cluster.masters() {
        let request = |name: &HostName| (*name == host.name).then(|| call::facts(vec![query().into()]));
        let answer = runner::fleet::ask(&fleet.links, FACTS_LIMIT, request).await.remove(&host.name);
        match answer.and_then(|facts| facts.map_or_else(|why| Some(Err(why)), |facts| facts.get(&query()).cloned())) {
            Some(Ok(installed)) => return Ok(installed),
            Some(Err(why)) => failure = failure.or(Some(why)),
            None => {}
        }
    }
    Err(failure.unwrap_or_else(|| Note::new("platform-no-control-host")))
}

/// Ends a run that has installed or changed the platform with the way to log in.
pub(crate) fn announce(session: &Session, cluster: &Cluster, report: &Report) {
    let is_release = |step: &String| step.split('/').next() == Some(components::RELEASE) && step.ends_with("/once");
    if let Some((definition, version)) = release::of(cluster)
        && report.complete()
        && report.outcomes.keys().any(is_release)
        && let Ok(url) = definition.url(cluster)
    {
        let profile = definition.profile();
        let note = Note::new("platform-ready").with("title", profile.title).with("version", version);
        session.report(Level::Paragraph, note.with("url", url).with("user", profile.administrator));
    }
}
