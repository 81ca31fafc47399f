//! Restores a backup set: verifies it, stops all pods, replaces the schemas, the volumes and etcd, and awaits a login.
//!
//! etcd comes last, because its restore starts the pods again. Until then the nodes stay suspended, even across a
//! reboot.

use std::path::PathBuf;

use model::{Cluster, HostName};
use runner::actions::backup::HostPurpose;
use runner::state::lock::RunLockGuard;
use runner::{FACTS_TIMEOUT, Report};
use secret::Secret;
use serde::Serialize;
use wire::Note;
use wire::backup::{BackupReply, BackupRequest, BackupSet, Load, LoadScope, RecoveryTarget, SetDatabase, SetReason};
use wire::kubernetes::Suspension;

use super::backup_scope::{self, UntouchedSchemas};
use super::{backup_sets, login, preview, suspension};
use crate::backup::{BackupClient, RestoreSource, unexpected_reply};
use crate::cluster_file::ClusterFile;
use crate::connect::RequiredHosts;
use crate::failure::Failure;
use crate::frontend::{Event, Phase};
use crate::preview::{Level, Preview};
use crate::run::{self, Approval, Mode, RunOptions};
use crate::session::{Session, boxed};
use crate::snapshot;

#[derive(Clone, Debug, Default)]
pub struct RestoreOptions {
    /// The default is the set of an unfinished restore, or else the latest one.
    pub set: Option<String>,
    /// A file with the backup key, if neither the cluster nor this machine has it.
    pub key_file: Option<PathBuf>,
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Restored {
    pub set: BackupSet,
    /// The backup set that was taken just before the restore.
    pub safety_set: Option<String>,
    /// The directory on the shared storage that has the previous volumes.
    pub replaced_volumes: Option<PathBuf>,
    pub url: String,
    /// The platform's version in the cluster file.
    pub file_version: String,
    /// The report of the database's restore.
    pub database: Option<wire::backup::RestoreResult>,
}

pub async fn restore(session: &Session, file: &ClusterFile, options: &RestoreOptions) -> Result<Restored, Failure> {
    let (cluster, (definition, version)) = (&file.cluster, super::require_managed(&file.cluster)?);
    let url = definition.url(cluster).map_err(Failure::input)?;
    let (applied, _) = boxed(|| session.connect_applied_quietly(file, RequiredHosts::AllHosts)).await?;
    if !differs_only_in_release(cluster, &applied.cluster) {
        session.require_applied(file).await?;
    }
    let mut client = BackupClient::for_snapshots(session, file).await?;
    suspension::require_all_nodes(cluster, &client.fleet)?;
    let unfinished = suspension::read(cluster, &client.fleet).await.into_iter().flatten().next();
    let name = options.set.clone().or(unfinished.map(|it| it.set));
    let set = select_set(&backup_sets::list_sets(&mut client).await?, name.as_deref(), definition.profile().id)
        .map_err(Failure::input)?;

    // The snapshot contains the passwords from the time of the backup. Only a Helm release of the set's platform
    // version can update them.
    let passwords = runner::observe::health::stored_secrets(&mut client.fleet).await?.passwords;
    let needs_release =
        set.credentials.is_none() || set.credentials != backup_scope::credentials_digest(cluster, &passwords);
    let file_version = version.to_string();
    if needs_release && file_version != set.version {
        return Err(Failure::input(Note::new("platform-restore-passwords").with("version", &set.version)));
    }
    let set_version = (file_version != set.version)
        .then(|| Note::new("platform-restore-set-version").with("version", &set.version).with("named", &file_version));

    let (keys, download) = (client.keys(options.key_file.as_deref()).await?, snapshot::Download::new(&file.directory)?);
    boxed(|| snapshot::fetch_kubernetes(&mut client, &set.snapshot, keys.clone(), &download.snapshot)).await?;
    let etcd =
        boxed(|| snapshot::PreparedRestore::for_kubernetes(session, file, download.snapshot.clone(), quiet_mode()))
            .await?;
    suspension::require_all_nodes(cluster, &etcd.fleet)?;
    let release = needs_release.then(|| Note::new("platform-restore-release"));
    let cautions = etcd.cautions(file).chain(release).chain(set_version.clone()).collect();

    let database = set.database.clone().map(|saved| backup_scope::still_owned(cluster, saved));
    let restored = Restored { set, safety_set: None, replaced_volumes: None, url, file_version, database: None };
    let mut data = DataRestore { client, keys, database, untouched: UntouchedSchemas::default(), restored };
    boxed(|| data.restore(cautions)).await?;
    let DataRestore { restored, untouched, .. } = data;

    // A run that stops halfway would leave Kubernetes down.
    let (uninterruptible, set) = (session.ignoring_cancellation(), &restored.set);
    let report = boxed(|| etcd.execute(&uninterruptible, file, suspension::resume_steps(cluster))).await;
    report.and_then(|report| require_complete(Some(report))).map_err(|why| interrupted(set, why))?;
    drop(download);

    let started = boxed(|| start_platform(session, file, needs_release)).await;
    if started.is_ok() {
        let note =
            Note::new("platform-restored").with("title", definition.profile().title).with("version", &set.version);
        session.report(Level::Paragraph, note.with("set", &set.name).with("url", &restored.url));
    }
    let undo = restored.safety_set.as_ref().map(|name| Note::new("platform-restore-undo").with("set", name));
    [undo, preview::added_accounts_warning(&untouched), set_version]
        .into_iter()
        .flatten()
        .for_each(|note| session.report(Level::Notice, note));
    started.map_err(|why| Failure::new(why.kind, Note::new("platform-restore-no-login")).caused_by(why))?;
    Ok(restored)
}

/// Whether the files differ only in the platform's version, chart and values. That is allowed, because the restore's
/// runs do not change the Helm release.
fn differs_only_in_release(file: &Cluster, applied: &Cluster) -> bool {
    let without_release = |cluster: &Cluster| {
        let mut cluster = cluster.clone();
        cluster.warnings.clear();
        cluster.platform.iter_mut().for_each(|platform| (platform.version, platform.patch) = (None, None));
        cluster.kubernetes.iter_mut().for_each(|kubernetes| kubernetes.install = None);
        cluster
    };
    without_release(file) == without_release(applied)
}

fn select_set(sets: &[BackupSet], name: Option<&str>, platform: &str) -> Result<BackupSet, Note> {
    let sets: Vec<_> = sets.iter().filter(|set| set.platform == platform).cloned().collect();
    match name.filter(|name| *name != "latest") {
        Some(name) => {
            sets.iter().find(|set| set.name == name).ok_or_else(|| Note::new("platform-set-unknown").with("set", name))
        }
        None => backup::sets::latest(&sets).ok_or_else(|| Note::new("platform-set-none")),
    }
    .cloned()
}

/// The mode of a run that is reported only if it fails, because the platform is still down when it ends.
fn quiet_mode() -> Mode {
    Mode { approval: Approval::Given, defers_kubernetes: true, explains_resumption: true, ..Mode::default() }
}

fn require_complete(report: Option<Report>) -> Result<(), Failure> {
    match report {
        Some(report) if report.is_complete() && !report.was_cut_short => Ok(()),
        Some(_) => Err(Note::new("platform-restore-run-failed").into()),
        None => Err(Failure::cancelled(Note::new("workflow-stopped"))),
    }
}

fn interrupted(set: &BackupSet, why: Failure) -> Failure {
    let cancelled = why.kind == crate::failure::Kind::Cancelled;
    Failure::incomplete(cancelled, Note::new("platform-restore-interrupted").with("set", &set.name)).caused_by(why)
}

async fn start_platform(session: &Session, file: &ClusterFile, needs_release: bool) -> Result<(), Failure> {
    if needs_release {
        require_complete(
            run::run(session, file, &RunOptions::default(), Mode { includes_release: true, ..quiet_mode() }).await?,
        )?;
    }
    session.report(Level::Progress, Note::new("platform-restore-waiting"));
    login::await_login(session, file).await
}

/// Restores the schemas and the volumes.
struct DataRestore<'a> {
    client: BackupClient<'a>,
    keys: Secret,
    database: Option<SetDatabase>,
    untouched: UntouchedSchemas,
    restored: Restored,
}

impl DataRestore<'_> {
    /// Holds the run lock from the confirmation until the data is replaced, so that no release can start.
    async fn restore(&mut self, cautions: Vec<Note>) -> Result<(), Failure> {
        let (session, cluster) = (self.client.session, &self.client.file.cluster);
        let facts =
            runner::observe::facts::collect(cluster, &mut self.client.fleet, FACTS_TIMEOUT, |_| vec![]).await.facts;
        let run = runner::unique::name("platform-restore");
        let guard =
            RunLockGuard::take(cluster, &self.client.fleet, &facts, session.settings.lock_holder(), run.clone())
                .await?;
        let outcome = boxed(|| self.restore_locked((guard.token, &run), cautions)).await;
        guard.release().await;
        outcome
    }

    async fn restore_locked(&mut self, lock: (u64, &str), cautions: Vec<Note>) -> Result<(), Failure> {
        let (session, file) = (self.client.session, self.client.file);
        let nodes = suspension::read(&file.cluster, &self.client.fleet).await;
        if suspension::is_data_restored(&nodes, &self.restored.set.name) {
            // The database may be waiting for the etcd that it shares with Kubernetes.
            let mut preview =
                Preview::of(Level::Info, Note::new("platform-restore-resumes").with("set", &self.restored.set.name));
            preview.add_cautions(cautions);
            return session.confirm_workflow(&preview).await;
        }
        // If the Kubernetes API is down, no release job can be running, because it could not renew its lock.
        if let Ok(installed) = super::release_state(&file.cluster, &self.client.fleet).await {
            super::require_idle(&installed)?;
        }
        let preview = self.check(cautions).await?;
        session.confirm_workflow(&preview).await?;
        self.verify().await?;
        // If all nodes are suspended, an interrupted restore has already taken the safety backup, and the data may be
        // half restored.
        if nodes.iter().any(Option::is_none) {
            match session.phase(Phase::SafetyBackup, backup_sets::take_for(session, file, SetReason::Restore)).await {
                Ok(safety) => self.restored.safety_set = Some(safety.name),
                Err(why) => {
                    session.check_cancelled()?;
                    session.emit(Event::Failed(&why));
                    session.report(Level::Warning, Note::new("platform-restore-no-safety-set"));
                }
            }
        }
        session.check_cancelled()?;
        let replaced = boxed(|| self.replace(lock)).await;
        replaced.map_err(|why| interrupted(&self.restored.set, why))
    }

    fn load_request(&self) -> Option<(RestoreSource, Load)> {
        let SetDatabase { backup, schemas, accounts } = self.database.clone().filter(|it| !it.schemas.is_empty())?;
        let source = RestoreSource { backup, until: RecoveryTarget::Backup, identity: self.keys.clone() };
        Some((source, Load { piece: LoadScope::Schemas(schemas), replace: true, accounts }))
    }

    /// Runs the quick checks, and builds the preview.
    async fn check(&mut self, cautions: Vec<Note>) -> Result<Preview, Failure> {
        let (cluster, mut promoted) = (&self.client.file.cluster, None::<HostName>);
        if let Some((source, load)) = self.load_request() {
            promoted = source.check(&mut self.client, &load).await?.promoted;
        }
        if let Some(saved) = &self.database {
            self.untouched =
                backup_scope::untouched_schemas(cluster, saved, backup_sets::live_schemas(&mut self.client).await?);
        }
        let mut preview =
            preview::restore_preview(cluster, &self.restored.set, self.database.as_ref(), &self.untouched);
        preview.add_cautions(promoted.map(|host| Note::new("restore-lead-warning").with("host", host)));
        preview.add_cautions(cautions);
        Ok(preview)
    }

    /// Reads both backups completely while the platform is still running. The volumes stay unpacked for
    /// [`Self::replace`].
    async fn verify(&mut self) -> Result<(), Failure> {
        let session = self.client.session;
        session.report(Level::Progress, Note::new("platform-restore-verifying"));
        if let Some((source, load)) = self.load_request() {
            let tested = source.test_restore(&mut self.client).await?.schemas;
            if let Some((schema, _)) =
                load.piece.schemas().into_iter().find(|(name, _)| tested.iter().all(|it| it.name != *name))
            {
                return Err(Note::new(wire::code::BACKUP_LOAD_NO_SCHEMA).with("schema", schema).into());
            }
        }
        let Some(backup) = &self.restored.set.files else { return Ok(()) };
        session.check_cancelled()?;
        let request = BackupRequest::StageVolumes { backup: backup.clone(), identity: self.keys.clone() };
        let (host, reply) = self.client.request(HostPurpose::Files, request).await?;
        let BackupReply::FilesRestored { missed, .. } = reply else { return Err(unexpected_reply(&host)) };
        backup_sets::warn_of_missed_files(session, backup, missed);
        Ok(())
    }

    async fn replace(&mut self, lock: (u64, &str)) -> Result<(), Failure> {
        let (session, cluster) = (self.client.session, &self.client.file.cluster);
        let mut progress = Suspension { set: self.restored.set.name.clone(), data_restored: false };
        session.report(Level::Progress, Note::new("platform-restore-stopping"));
        suspension::suspend(cluster, &self.client.fleet, lock, &progress).await?;
        if let Some((source, load)) = self.load_request() {
            // A request that only completes an interrupted swap does not restore the accounts.
            while self.restored.database.as_ref().is_none_or(|database| database.ended) {
                let promoted = source.check(&mut self.client, &load).await?.promoted;
                self.restored.database = Some(source.load(&mut self.client, load.clone(), promoted).await?);
            }
        }
        if self.restored.set.files.is_some() {
            session.check_cancelled()?;
            let (host, reply) = self.client.request(HostPurpose::Files, BackupRequest::ReplaceVolumes).await?;
            let BackupReply::VolumesReplaced { previous } = reply else { return Err(unexpected_reply(&host)) };
            if let Some(path) = &previous {
                session.report(Level::Info, Note::new("platform-restore-volumes-kept").with("path", path.display()));
            }
            self.restored.replaced_volumes = previous;
        }
        progress.data_restored = true;
        suspension::suspend(cluster, &self.client.fleet, lock, &progress).await?;
        session.check_cancelled()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_file_may_differ_from_the_applied_one_only_in_the_release() {
        let applied = model::parse(include_str!("../../../../examples/cloudpods-kubernetes.yaml")).unwrap();
        let mut file = applied.clone();
        file.platform.as_mut().unwrap().patch = Some(99);
        assert!(file != applied && differs_only_in_release(&file, &applied));
        file.hosts.pop();
        assert!(!differs_only_in_release(&file, &applied));
    }

    #[test]
    fn only_a_backup_set_of_the_same_platform_is_selected() {
        let set = |name: &str, taken_s: i64, platform: &str, reason: &str| -> BackupSet {
            let record = serde_json::json!({
                "name": name, "takenS": taken_s, "platform": platform, "version": "1.0.0", "complete": true,
                "reason": reason, "snapshot": "s",
            });
            serde_json::from_value(record).unwrap()
        };
        let sets = [set("a", 1, "ours", "upgrade"), set("b", 2, "ours", "restore"), set("c", 3, "other", "manual")];
        let chosen = |name, platform| select_set(&sets, name, platform).map_or_else(|why| why.code, |set| set.name);
        let names = [None, Some("latest"), Some("b"), Some("c")];
        assert_eq!(names.map(|name| chosen(name, "ours")), ["a", "a", "b", "platform-set-unknown"]);
        assert_eq!(chosen(None, "third"), "platform-set-none");
    }
}
