//! Rotates the key that encrypts Kubernetes Secrets in two runs: adopt a new key, then retire the old ones.

use std::collections::BTreeMap;

use components::ClusterFacts;
use components::kubernetes::encryption;
use model::HostName;
use runner::Fleet;
use runner::credentials::rotation::Rotation;
use runner::observe::facts::{self, FACTS_TIMEOUT};
use wire::{Facts, Note};

use crate::cluster_file::ClusterFile;
use crate::failure::Failure;
use crate::preview::Level;
use crate::run::{self, Mode, RunOptions};
use crate::session::Session;

/// The connections to all hosts, and their facts.
async fn observe_all(session: &Session, file: &ClusterFile) -> Result<(Fleet, BTreeMap<HostName, Facts>), Failure> {
    let mut fleet = session.connect(file).await?;
    let facts = facts::collect(&file.cluster, &mut fleet, FACTS_TIMEOUT, |_| vec![]).await.facts;
    if !fleet.absent.is_empty() {
        return Err(fleet.add_connection_errors(Note::new("kubernetes-key-needs-all")).into());
    }
    Ok((fleet, facts))
}

/// The key with which all Secrets are encrypted, unless a migration or rotation is in progress.
async fn stable_key(session: &Session, file: &ClusterFile) -> Result<Option<String>, Failure> {
    let (_, facts) = observe_all(session, file).await?;
    let view = ClusterFacts { cluster: &file.cluster, facts: &facts, recover_with: None };
    Ok(encryption::settled_key(view).map(str::to_owned))
}

/// Fails if the rotation cannot start. Returns whether an earlier one is incomplete.
pub(super) async fn check(session: &Session, file: &ClusterFile) -> Result<bool, Failure> {
    if file.cluster.kubernetes.is_none() {
        return Err(Failure::input(Note::new("kubernetes-none")));
    }
    let (mut fleet, facts) = observe_all(session, file).await?;
    let (state, _) = runner::observe::health::stored_state_and_progress(&mut fleet, FACTS_TIMEOUT).await;
    let view = ClusterFacts { cluster: &file.cluster, facts: &facts, recover_with: None };
    Ok(state.is_some_and(|state| encryption::is_rotating(view, &state.secrets)))
}

/// The rotation for the first run. A resumed rotation keeps the key that the interrupted one generated.
pub(super) fn first_run(resumes: bool) -> Rotation {
    if resumes { Rotation::Nothing } else { Rotation::EncryptionKey }
}

pub(super) async fn rotate(session: &Session, file: &ClusterFile, resumes: bool) -> Result<(), Failure> {
    apply(session, file, first_run(resumes)).await?;
    let mut key = stable_key(session, file).await?;
    // If a step was retried, the first run may have reached its limit of passes before rewriting all Secrets.
    if key.is_none() {
        apply(session, file, Rotation::Nothing).await?;
        key = stable_key(session, file).await?;
    }
    let in_use = key.ok_or_else(|| unfinished(false))?;
    apply(session, file, Rotation::RetireEncryptionKeys { in_use }).await?;
    session.report(Level::Info, Note::new("kubernetes-key-rotated"));
    Ok(())
}

async fn apply(session: &Session, file: &ClusterFile, rotation: Rotation) -> Result<(), Failure> {
    let mode = Mode { explains_resumption: true, ..Mode::confirmed(rotation) };
    match run::run(session, file, &RunOptions::default(), mode).await? {
        Some(report) if run::reached_all_hosts(&report) => Ok(()),
        report => Err(unfinished(report.is_none_or(|report| report.stopped))),
    }
}

fn unfinished(cancelled: bool) -> Failure {
    Failure::incomplete(cancelled, Note::new("kubernetes-key-rotation-unfinished"))
}
