//! Loads everything that a cluster file refers to: engine images, secrets, service files and manifests.
//!
//! Runs, dry runs and the checks of later phases all get their [`ApplyOptions`] here, so none of them can omit an
//! input.

use components::kubernetes::authorities::SnapshotPki;
use runner::{ApplyOptions, Fleet};
use tokio::sync::mpsc::unbounded_channel;
use wire::Note;
use wire::encryption::KEYRING;

use crate::cluster_file::ClusterFile;
use crate::failure::Failure;
use crate::run_options::{Mode, RunOptions};
use crate::secrets::LocalSecrets;
use crate::session::Session;
use crate::sources::LocalSources;
use crate::{engines, platform};

/// The inputs of a run, and the connected hosts. An input that this machine lacks keeps its deployed version.
pub(crate) async fn load(
    session: &Session,
    file: &ClusterFile,
    options: &RunOptions,
    mode: &Mode,
) -> Result<(ApplyOptions, Fleet), Failure> {
    load_from(session, file, options, mode, None).await
}

/// Like [`load`], for a file whose hosts have not all joined yet. The deployed versions come from `current_fleet`.
pub(crate) async fn load_for_later_phase(
    session: &Session,
    file: &ClusterFile,
    options: &RunOptions,
    mode: &Mode,
    current_fleet: &Fleet,
) -> Result<(ApplyOptions, Fleet), Failure> {
    load_from(session, file, options, mode, Some(current_fleet.clone())).await
}

async fn load_from(
    session: &Session,
    file: &ClusterFile,
    options: &RunOptions,
    mode: &Mode,
    mut current_fleet: Option<Fleet>,
) -> Result<(ApplyOptions, Fleet), Failure> {
    let mut inputs = validate(session, file, options, mode)?;
    let secrets = LocalSecrets::read(session, &file.cluster)?;
    let sources = LocalSources::read(session, &file.path, &mut inputs.cluster)?;
    let missing =
        mode.includes_release.then(|| platform::inputs::read(session, &file.path, &mut inputs.cluster)).transpose()?;
    let mut fleet = session.connect(file).await?;
    let deployed = current_fleet.as_mut().unwrap_or(&mut fleet);
    inputs.passwords.extend(secrets.complete(deployed).await?);
    sources.resolve_missing(session, &mut inputs.cluster, deployed).await?;
    if let Some(missing) = missing {
        platform::inputs::check_installed_version(session, missing, &mut inputs.cluster, deployed).await?;
    }
    Ok((inputs, fleet))
}

fn validate(session: &Session, file: &ClusterFile, options: &RunOptions, mode: &Mode) -> Result<ApplyOptions, Failure> {
    if let Some(host) = &options.recover_with
        && !components::hosts_with_data(&file.cluster).any(|member| member.name == *host)
    {
        return Err(Failure::input(Note::new("galera-recover-with-unfit").with("host", host)));
    }
    let mut cluster = file.cluster.clone();
    let engines = engines::source(session, &options.engines, &file.path, &mut cluster)?;
    let keys = mode.encryption_keys.as_ref().map(|keys| (wire::kubernetes::secret_name(KEYRING), keys.text()));
    Ok(ApplyOptions {
        cluster,
        text: file.text.clone(),
        directory: file.directory.clone(),
        selection: options.steps.validate(&file.cluster)?,
        saved_plan: options.saved_plan.clone(),
        from_generation: options.from_generation,
        recover_with: options.recover_with.clone(),
        engines,
        upgrade: mode.upgrade,
        rotation: mode.rotation.clone(),
        passwords: mode.restored_cas.iter().flat_map(SnapshotPki::to_secrets).chain(keys).collect(),
        holder: session.settings.lock_holder(),
        changes: session.changes.clone(),
        pause_point: options.pause_point.clone(),
        events: unbounded_channel().0,
        stop: session.cancellation.clone(),
    })
}
