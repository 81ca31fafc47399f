//! Keeps a configuration that does not work off the hosts: validation before a run, and reverting after a failure.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use components::validators;
use model::{Cluster, HostName};
use planner::{Plan, Step};
use time::OffsetDateTime;
use wire::state::ClusterSecrets;
use wire::{Note, Request, Resource};

use crate::Error;
use crate::execute::{Run, StepOutcome};
use crate::fleet::ask;
use crate::link::Link;
use crate::secrets::{self, Identities};

const LIMIT: Duration = Duration::from_secs(120);

/// Has the engines on each host check the files that a plan would write. Changes nothing.
pub async fn plan(
    cluster: &Cluster,
    links: &BTreeMap<HostName, Link>,
    plan: &Plan,
    secrets: &ClusterSecrets,
) -> Result<(), Error> {
    let (identities, now) = (Identities::default(), OffsetDateTime::now_utc());
    let mut steps: BTreeMap<HostName, Vec<Vec<Resource>>> = BTreeMap::new();
    // A validator may need a package or account that its step creates. The step then runs it, before it writes files.
    let installs =
        |step: &Step| step.resources.iter().any(|r| matches!(r, Resource::Package { .. } | Resource::User { .. }));
    for step in plan.steps.iter().filter(|step| !installs(step)) {
        let covered = step.resources.iter().filter(|r| r.files().iter().any(|it| validators::of_file(it).is_some()));
        let filled: Vec<_> =
            covered.map(|r| secrets::fill_and_issue(r, secrets, &identities, now)).collect::<Result<_, _>>()?;
        if !filled.is_empty() {
            steps.entry(step.host.clone()).or_default().push(filled);
        }
    }
    let answers = ask(links, LIMIT, |host| Some(Request::Validate { steps: steps.get(host)?.clone() })).await;
    // A host that does not answer is reported by its steps.
    match answers.into_iter().find_map(|(host, answer)| Some((host, answer.err().filter(Note::is_rejected_config)?))) {
        Some((host, note)) => {
            Err(Error::AtHost { host, note: with_source_files(cluster, secrets::scrub(note, secrets)) })
        }
        None => Ok(()),
    }
}

/// Names the operator's own files if the rejected file is a gateway certificate.
fn with_source_files(cluster: &Cluster, why: Note) -> Note {
    let rejected = cluster.endpoints.iter().find(|e| why.args.get("file") == Some(&components::gateway_certificate(e)));
    let Some((certificate, key)) = rejected.and_then(|endpoint| endpoint.tls.as_ref()?.files.as_ref()) else {
        return why;
    };
    Note::new("tls-refused")
        .with("certificate", certificate.display())
        .with("key", key.display())
        .with_note("why", &why)
}

/// After one host has reverted a component's files, reverts them on the hosts whose turn did not come. They would
/// otherwise load them at their next reboot. Returns the failures.
pub(crate) async fn revert_pending(run: &Run, plan: &Plan, outcomes: &BTreeMap<String, StepOutcome>) -> Vec<Note> {
    let reverted =
        |step: &&Step| matches!(outcomes.get(&step.id), Some(StepOutcome::Failed(note)) if note.is_rollback());
    let components: BTreeSet<_> = plan.steps.iter().filter(reverted).map(|step| &step.component).collect();
    let pending = |step: &&Step| {
        components.contains(&step.component)
            && matches!(outcomes.get(&step.id), Some(StepOutcome::Skipped { .. } | StepOutcome::Blocked(_)))
    };
    let request = |host: &HostName| {
        let resources = plan.steps.iter().filter(pending).filter(|step| step.host == *host).flat_map(|s| &s.resources);
        let units: Vec<_> = resources.filter_map(Resource::running_unit).map(str::to_owned).collect();
        (!units.is_empty()).then(|| Request::Revert { token: run.token, cluster: run.cluster.name.clone(), units })
    };
    let answers = ask(&run.links, LIMIT, request).await.into_iter();
    answers
        .filter_map(|(host, answer)| {
            Some(Note::new("config-not-reverted").with("host", host).with_note("error", &answer.err()?))
        })
        .collect()
}
