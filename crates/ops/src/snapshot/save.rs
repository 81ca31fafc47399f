//! Downloads a snapshot, from a running etcd or from the backup target.

use std::fs::{File, OpenOptions};
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};

use runner::actions::backup::HostPurpose;
use runner::actions::snapshot::{self, Download};
use runner::connection::link::Link;
use secret::Secret;
use serde::Serialize;
use ssh::Limits;
use wire::Note;
use wire::backup::ListedSnapshot;
use wire::etcd::snapshot::{EtcdInstance, SnapshotRequest};

use super::checksum::{is_intact, write_failure};
use super::etcd::EtcdTarget;
use super::{Stored, encryption, kubernetes};
use crate::backup::BackupClient;
use crate::cluster_file::ClusterFile;
use crate::connect::RequiredHosts;
use crate::failure::Failure;
use crate::frontend::Event;
use crate::preview::Level;
use crate::session::Session;

#[derive(Debug, Serialize)]
pub struct Saved {
    pub bytes: u64,
    /// The file with the CAs of Kubernetes, next to the snapshot.
    pub authorities: Option<PathBuf>,
    pub warning: Option<Note>,
}

/// The snapshots at the backup target, oldest first.
pub async fn list(session: &Session, file: &ClusterFile, kubernetes: bool) -> Result<Vec<ListedSnapshot>, Failure> {
    let etcd = EtcdTarget::select(&file.cluster, kubernetes)?;
    list_snapshots(&mut BackupClient::for_snapshots(session, file).await?, etcd.instance).await
}

async fn list_snapshots(client: &mut BackupClient<'_>, instance: EtcdInstance) -> Result<Vec<ListedSnapshot>, Failure> {
    let listing = client.list().await?;
    match (instance, components::kubernetes_backup_warning(&client.file.cluster)) {
        (EtcdInstance::Cluster, _) => Ok(listing.snapshots),
        (EtcdInstance::Kubernetes, Some(note)) if listing.kubernetes_snapshots.is_empty() => Err(Failure::input(note)),
        (EtcdInstance::Kubernetes, _) => Ok(listing.kubernetes_snapshots),
    }
}

/// Saves a new snapshot to the file `to`.
pub async fn save(session: &Session, file: &ClusterFile, kubernetes: bool, to: &Path) -> Result<Saved, Failure> {
    let etcd = EtcdTarget::select(&file.cluster, kubernetes)?;
    let partial = PartialFile::create(to, etcd)?;
    let (applied, mut fleet) = session.connect_applied(file, RequiredHosts::AllHosts, Limits::default()).await?;
    let current = if etcd.has_kubernetes { Some(kubernetes::current_pki(&mut fleet).await?) } else { None };
    let authorities = current.map(|((authorities, _), keys)| encryption::with_keys(&authorities.to_json(), &keys));
    let link = snapshot::first_member_link(etcd.component(), &applied.cluster, &fleet)?;
    partial.download(&link, SnapshotRequest::Take(etcd.instance), authorities).await
}

/// Decrypts a snapshot from the backup target to the file `to`. Also returns the snapshot's name.
pub async fn fetch(
    session: &Session,
    file: &ClusterFile,
    Stored { name, kubernetes, key_file }: Stored<'_>,
    to: &Path,
) -> Result<(String, Saved), Failure> {
    let etcd = EtcdTarget::select(&file.cluster, kubernetes)?;
    let partial = PartialFile::create(to, etcd)?;
    let mut client = BackupClient::for_snapshots(session, file).await?;
    let identity = client.keys(key_file).await?;
    let snapshots = list_snapshots(&mut client, etcd.instance).await?;
    let latest = snapshots.iter().max_by_key(|it| (!it.of_another, it.failed.is_none(), it.taken_s));
    let latest = latest.filter(|_| name == "latest");
    let name = latest.map_or(name, |latest| &latest.name).to_owned();
    if let Some(snapshot) = snapshots.iter().find(|it| it.name == name) {
        session.emit(Event::SnapshotSelected(snapshot));
    }
    // After a total loss, the latest snapshot belongs to the new, empty cluster.
    if let Some(other) = snapshots.iter().rfind(|it| it.of_another).filter(|_| latest.is_some_and(|it| !it.of_another))
    {
        session.report(Level::Warning, Note::new("snapshot-of-another").with("name", &other.name));
    }
    Ok((name.clone(), decrypt_and_download(&mut client, etcd, name, identity, partial).await?))
}

/// Like [`fetch`], for a snapshot of Kubernetes whose name is known.
pub(crate) async fn fetch_kubernetes(
    client: &mut BackupClient<'_>,
    name: &str,
    identity: Secret,
    to: &Path,
) -> Result<Saved, Failure> {
    let etcd = EtcdTarget::select(&client.file.cluster, true)?;
    decrypt_and_download(client, etcd, name.to_owned(), identity, PartialFile::create(to, etcd)?).await
}

async fn decrypt_and_download(
    client: &mut BackupClient<'_>,
    etcd: EtcdTarget,
    name: String,
    identity: Secret,
    partial: PartialFile<'_>,
) -> Result<Saved, Failure> {
    let (link, mut authorities) = (client.host_for(HostPurpose::Reading).await?, None);
    if etcd.has_kubernetes {
        authorities = snapshot::decrypt_cas(&link, name.clone(), identity.clone()).await?;
        if authorities.is_none() {
            client.session.report(Level::Warning, Note::new("snapshot-without-authorities"));
        }
    }
    partial.download(&link, SnapshotRequest::Open { of: etcd.instance, name, identity }, authorities).await
}

/// A file that gets its final name only when it is complete and verified.
struct PartialFile<'p> {
    destination: &'p Path,
    part: PathBuf,
    file: File,
}

impl<'p> PartialFile<'p> {
    fn create(to: &'p Path, etcd: EtcdTarget) -> Result<Self, Failure> {
        let pki_file = etcd.has_kubernetes.then(|| kubernetes::pki_path(to));
        if let Some(path) = [Some(to), pki_file.as_deref()].into_iter().flatten().find(|path| path.exists()) {
            return Err(Failure::input(Note::new("snapshot-exists").with("path", path.display())));
        }
        let mut part = to.as_os_str().to_owned();
        part.push(".part");
        let part = PathBuf::from(part);
        // A leftover file may be readable by others, and a snapshot may contain all secrets of a platform.
        let _ = std::fs::remove_file(&part);
        let file = OpenOptions::new().create_new(true).write(true).mode(0o600).open(&part);
        let file = file.map_err(|error| write_failure(&part, &error))?;
        Ok(Self { destination: to, part, file })
    }

    async fn download(
        mut self,
        link: &Link,
        request: SnapshotRequest,
        authorities: Option<Secret>,
    ) -> Result<Saved, Failure> {
        let Download { bytes, warning } = snapshot::save(link, request, &mut self.file, self.destination).await?;
        self.file.sync_all().map_err(|error| write_failure(self.destination, &error))?;
        if !is_intact(&self.part)? {
            return Err(Failure::failed(Note::new("snapshot-not-whole")));
        }
        let authorities = authorities.map(|text| kubernetes::write_pki(self.destination, &text)).transpose()?;
        atomic_file::commit(&self.file, &self.part, self.destination)
            .map_err(|error| write_failure(self.destination, &error))?;
        Ok(Saved { bytes, authorities, warning })
    }
}

impl Drop for PartialFile<'_> {
    fn drop(&mut self) {
        // After a successful rename, the partial file no longer exists.
        let _ = std::fs::remove_file(&self.part);
    }
}

/// Stores a snapshot of every etcd at the backup target. With `kubernetes`, fails if the cluster has no Kubernetes.
pub async fn take(session: &Session, file: &ClusterFile, kubernetes: bool) -> Result<(), Failure> {
    if kubernetes {
        EtcdTarget::select(&file.cluster, true)?;
    }
    crate::backup::take_snapshots(session, file).await
}
