//! Rotates the key that encrypts Kubernetes Secrets in two runs: adopt a new key, then retire the old ones.

use components::ClusterFacts;
use components::kubernetes::encryption;
use runner::observe::{self, FACTS_LIMIT};
use runner::renew::Renew;
use wire::Note;

use crate::cluster_file::ClusterFile;
use crate::failure::Failure;
use crate::preview::Level;
use crate::run::{self, Mode, RunOptions};
use crate::session::Session;

/// The key with which all Secrets are encrypted, unless a migration or rotation is in progress.
async fn settled_key(session: &Session, file: &ClusterFile) -> Result<Option<String>, Failure> {
    let (cluster, mut fleet) = (&file.cluster, session.connect(file).await?);
    let facts = observe::facts(cluster, &mut fleet, FACTS_LIMIT, |_| vec![]).await.facts;
    if !fleet.absent.is_empty() {
        return Err(fleet.explain(Note::new("kubernetes-key-needs-all")).into());
    }
    Ok(encryption::settled_key(ClusterFacts { cluster, facts: &facts, recover_with: None }).map(str::to_owned))
}

/// Fails if the rotation cannot start.
pub(super) async fn check(session: &Session, file: &ClusterFile) -> Result<(), Failure> {
    if file.cluster.kubernetes.is_none() {
        return Err(Failure::input(Note::new("kubernetes-none")));
    }
    settled_key(session, file).await.map(drop)
}

/// Always generates a key, even after an interruption: the previous attempt's key may have been exposed since.
pub(super) async fn rotate(session: &Session, file: &ClusterFile) -> Result<(), Failure> {
    apply(session, file, Renew::EncryptionKey).await?;
    let mut key = settled_key(session, file).await?;
    // A step that had to be retried may have used up the first run's passes.
    if key.is_none() {
        apply(session, file, Renew::Nothing).await?;
        key = settled_key(session, file).await?;
    }
    let in_use = key.ok_or_else(|| unfinished(false))?;
    apply(session, file, Renew::RetireEncryptionKeys { in_use }).await?;
    session.report(Level::Info, Note::new("kubernetes-key-rotated"));
    Ok(())
}

async fn apply(session: &Session, file: &ClusterFile, renew: Renew) -> Result<(), Failure> {
    let mode = Mode { explains_resumption: true, ..Mode::confirmed(renew) };
    match run::run(session, file, &RunOptions::default(), mode).await? {
        Some(report) if run::reached_all_hosts(&report) => Ok(()),
        report => Err(unfinished(report.is_none_or(|report| report.stopped))),
    }
}

fn unfinished(cancelled: bool) -> Failure {
    Failure::incomplete(cancelled, Note::new("kubernetes-key-rotation-unfinished"))
}
