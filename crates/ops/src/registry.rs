//! Pushes and rolls back bundles on the bootstrap pair (the two registry hosts), and moves the pair's endpoint.

use std::fs::File;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};

use bundle::Bundle;
use model::Cluster;
use runner::Fleet;
use runner::actions::registry::{self as pair, PreparedPush, PushRequest};
pub use runner::actions::registry::{Member, PairStatus, PushEvent};
use ssh::Limits;
use wire::registry::{Uploads, abbreviated_list, engine_image};
use wire::{Architecture, Note};

use crate::cluster_file::ClusterFile;
use crate::connect::RequiredHosts;
use crate::failure::Failure;
use crate::frontend::{Event, Phase};
use crate::preview::{Level, Preview, Question, Section};
use crate::session::Session;
use crate::settings::QUICK_LIMITS;

#[derive(Clone, Debug)]
pub struct PushOptions {
    pub bundle: PathBuf,
    /// Update only this host; the other one stops serving until it has synced.
    pub only: Option<String>,
    pub allow_older: bool,
}

/// Uploads a bundle to both hosts, and activates it when both copies are complete.
pub async fn push(session: &Session, file: &ClusterFile, options: &PushOptions) -> Result<PairStatus, Failure> {
    let bundle = open_bundle(file, &options.bundle)?;
    activate(
        session,
        file,
        PushRequest::Bundle { bundle: &bundle, older: options.allow_older },
        options.only.as_deref(),
    )
    .await
}

/// Activates the previous bundle again.
pub async fn roll_back(session: &Session, file: &ClusterFile, only: Option<&str>) -> Result<PairStatus, Failure> {
    activate(session, file, PushRequest::Rollback, only).await
}

/// Moves the endpoint to the standby, or back to the primary.
pub async fn switch(session: &Session, file: &ClusterFile, to_standby: bool) -> Result<PairStatus, Failure> {
    let (cluster, mut fleet) = connect(session, file, Limits::default()).await?;
    let to = pair::pair(&cluster)?.get(usize::from(to_standby)).copied();
    let to = to.ok_or_else(|| Failure::input(Note::new("bootstrap-no-standby")))?;
    session.report(Level::Progress, Note::new("bootstrap-checking").with("host", &to.name));
    Ok(pair::switch(&cluster, &mut fleet, to, &session.cancellation).await?)
}

/// The state of both hosts. With `verify`, each reachable host first checks the digests of its content.
pub async fn status(session: &Session, file: &ClusterFile, verify: bool) -> Result<PairStatus, Failure> {
    let (cluster, fleet) = connect(session, file, QUICK_LIMITS).await?;
    let mut damage = Vec::new();
    for host in cluster.bootstrap_hosts().into_iter().filter(|host| verify && fleet.links.contains_key(&host.name)) {
        let names = pair::verify(&fleet, host).await?;
        let note = Note::new("bootstrap-damaged").with("count", names.len()).with("names", abbreviated_list(&names));
        damage.extend((!names.is_empty()).then(|| (vec![host.name.clone()], note)));
    }
    let mut survey = pair::probe_pair(&cluster, &fleet).await?;
    damage.retain(|fault| !survey.faults.contains(fault));
    survey.faults.extend(damage);
    Ok(survey)
}

/// The applied cluster, and the images that registry clients have uploaded to it.
pub async fn uploads(session: &Session, file: &ClusterFile) -> Result<(Cluster, Uploads), Failure> {
    let (cluster, fleet) = connect(session, file, QUICK_LIMITS).await?;
    let uploads = pair::uploads(&cluster, &fleet).await?;
    Ok((cluster, uploads))
}

/// Connects to the last applied cluster. Fails unless the file has a bootstrap pair.
async fn connect(session: &Session, file: &ClusterFile, limits: Limits) -> Result<(Cluster, Fleet), Failure> {
    pair::pair(&file.cluster).map_err(Failure::input)?;
    let (applied, fleet) = session.connect_applied(file, RequiredHosts::AnyHost, limits).await?;
    Ok((applied.cluster, fleet))
}

/// Opens a bundle, and verifies its signature against the signer in the cluster file.
pub(crate) fn open_bundle(file: &ClusterFile, path: &Path) -> Result<Bundle, Failure> {
    pair::pair(&file.cluster).and_then(|_| Bundle::open(path, signer(&file.cluster))).map_err(Failure::input)
}

fn signer(cluster: &Cluster) -> Option<&str> {
    cluster.bootstrap.as_ref().map(|pair| pair.signer.as_str())
}

pub(crate) async fn activate(
    session: &Session,
    file: &ClusterFile,
    content: PushRequest<'_, Bundle>,
    only: Option<&str>,
) -> Result<PairStatus, Failure> {
    let (cluster, fleet) = connect(session, file, Limits::default()).await?;
    // apt on the hosts trusts only the applied signer.
    if signer(&cluster) != signer(&file.cluster) {
        return Err(Failure::input(Note::new("bootstrap-not-applied")));
    }
    if let PushRequest::Bundle { bundle, .. } = &content {
        check_architectures(session, &cluster, &fleet, bundle).await?;
    }
    let prepared = pair::prepare(&cluster, &fleet, content, only).await?;
    match prepared.difference.removed.as_slice() {
        [] => session.emit(Event::Preview(&preview(&prepared))),
        removed => {
            if let Some(warning) = builder::bundles::removed_platform_warning(&file.cluster, removed) {
                session.warn_once(warning);
            }
            let declined = Note::new("bootstrap-declined").with("names", abbreviated_list(removed));
            session.confirm(&preview(&prepared), Question::RemoveContent, declined).await?;
        }
    }
    let activated = AtomicBool::new(false);
    let progress = |step: PushEvent<'_>| {
        activated.fetch_or(matches!(step, PushEvent::Activated), Ordering::SeqCst);
        session.emit(Event::PushProgress(step));
    };
    let push = session.cancellation.run_until_cancelled(pair::execute(&cluster, &fleet, &prepared, &progress));
    let outcome = session.phase(Phase::Push, push).await;
    let state =
        if activated.into_inner() { Note::new("bootstrap-half-flipped") } else { Note::new("bootstrap-push-stopped") };
    match outcome {
        Some(Ok(survey)) => {
            session.emit(Event::Pushed(&survey));
            Ok(survey)
        }
        Some(Err(error)) => Err(Failure::failed(state).caused_by(error.into())),
        None => Err(Failure::cancelled(state)),
    }
}

/// Fails if hosts need content that the bundle has only for another architecture.
pub(crate) async fn check_architectures(
    session: &Session,
    cluster: &Cluster,
    fleet: &Fleet,
    bundle: &Bundle,
) -> Result<(), Failure> {
    if let Some(warning) = pair::check_architectures(cluster, fleet, bundle).await.map_err(Failure::input)? {
        session.warn_once(warning);
    }
    Ok(())
}

fn preview(push: &PreparedPush<'_>) -> Preview {
    let note = if push.is_new { Note::new("bootstrap-pushing") } else { Note::new("bootstrap-again") };
    let note = note.with("number", push.generation.number).with("bundle", &push.generation.content.bundle);
    let mut preview = Preview::of(Level::Info, note);
    preview.sections.extend(push.is_new.then(|| Section::Content(push.difference.clone())));
    if !push.shadowed_tags.is_empty() {
        preview.add(Level::Caution, Note::new("bootstrap-hides").with("names", abbreviated_list(&push.shadowed_tags)));
    }
    preview.add_cautions(
        push.hosts_missing_uploads.iter().map(|host| Note::new("bootstrap-without-uploads").with("host", host)),
    );
    preview
}

/// Copies the bundle's engine images to separate files, and verifies them.
pub(crate) fn extract_engines(bundle: &Bundle, file: &ClusterFile) -> Result<Vec<PathBuf>, Failure> {
    let names = Architecture::ALL.map(engine_image).into_iter();
    names.filter_map(|name| extract(bundle, name, &file.directory).transpose()).collect()
}

fn extract(bundle: &Bundle, name: &str, directory: &Path) -> Result<Option<PathBuf>, Failure> {
    let Some((digest, mut blob)) = bundle.catalogue.files.get(name).and_then(|d| Some((d, bundle.blob(d)?))) else {
        return Ok(None);
    };
    let path = directory.join(name.rsplit('/').next().unwrap_or_default());
    let copied =
        atomic_file::create_dir_all(directory, 0o700).and_then(|()| File::create(&path)).and_then(|mut file| {
            net::hash::digest_with(&mut blob, &mut |chunk| std::io::Write::write_all(&mut file, chunk))
        });
    let (found, _) =
        copied.map_err(|error| Note::new("engines-failed").with("error", format!("{}: {error}", path.display())))?;
    if found != *digest {
        let _ = std::fs::remove_file(&path);
        bundle.fail_if_damaged(&[digest.clone()].into()).map_err(Failure::input)?;
    }
    Ok(Some(path))
}
