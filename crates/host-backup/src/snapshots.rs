//! Takes and decrypts etcd snapshots, which are stored at the backup target.

use std::collections::{BTreeMap, BTreeSet};
use std::io::Write;

use backup::damage_marker;
use backup::snapshot::{Snapshot, expired_preferring, folder, is_due};
use host_system::Error;
use secret::Secret;
use wire::Note;
use wire::backup::{BackupStatus, ListedSnapshot};
use wire::encryption::KEYRING;
use wire::etcd::snapshot::{EtcdInstance, SnapshotReply};
use wire::kubernetes::{PKI, SNAPSHOT_PKI_FILES, pki_file};

use super::context::{self, Context};
use super::{backup_keys, backup_sets, damage, encrypted_objects, now_s, status};

/// The snapshots at the target, oldest first.
struct Stored {
    all: BTreeSet<Snapshot>,
    /// Those that have not been found damaged.
    intact: BTreeSet<Snapshot>,
}

impl Stored {
    fn list(context: &Context, instance: EtcdInstance) -> Result<Self, Error> {
        let objects = BTreeSet::from_iter(context.target.list(folder(instance))?);
        let all: BTreeSet<_> = objects.iter().filter_map(|o| Snapshot::from_object_name(instance, o)).collect();
        let intact = all.iter().filter(|it| !objects.contains(&damage_marker(&it.object_name(instance))));
        Ok(Self { intact: intact.cloned().collect(), all })
    }

    fn latest_intact_s(&self, cluster: &str) -> Option<i64> {
        self.intact.iter().rfind(|it| it.cluster == cluster).map(|it| it.taken_s)
    }
}

pub(super) fn list(context: &Context, instance: EtcdInstance) -> Result<Vec<ListedSnapshot>, Error> {
    let Stored { all, intact } = Stored::list(context, instance)?;
    let to_listed = |s: Snapshot| ListedSnapshot {
        name: s.name(),
        taken_s: s.taken_s,
        of_another: s.cluster != context.cluster_id(),
        failed: (!intact.contains(&s)).then(|| damage::read(context, &s.object_name(instance))),
    };
    Ok(all.into_iter().map(to_listed).collect())
}

pub(super) fn damage_warning(context: &Context, instance: EtcdInstance) -> Option<Note> {
    let (stored, cluster) = (Stored::list(context, instance).ok()?, context.cluster_id());
    let damaged = stored.all.difference(&stored.intact).filter(|it| it.cluster == cluster);
    damage::warning("etcd", damaged.map(|it| (it.taken_s, it.name())), stored.latest_intact_s(cluster))
}

/// Takes a snapshot of each etcd cluster if it is this host's turn, and applies retention.
pub(super) fn take_if_due(context: &Context) -> Result<(), Error> {
    let [cluster_result, kubernetes_result] = EtcdInstance::ALL.map(|instance| take(context, instance, false));
    cluster_result.and(kubernetes_result)
}

fn latest_time_mut(status: &mut BackupStatus, instance: EtcdInstance) -> &mut Option<i64> {
    match instance {
        EtcdInstance::Cluster => &mut status.etcd_s,
        EtcdInstance::Kubernetes => &mut status.kubernetes_s,
    }
}

/// Takes a snapshot if it is this host's turn, or unconditionally with `force`.
pub(super) fn take(context: &Context, instance: EtcdInstance, force: bool) -> Result<(), Error> {
    let (candidates, access) = match instance {
        EtcdInstance::Cluster => (&context.config.makers, components::etcd_agent_access(&context.config.etcd)),
        EtcdInstance::Kubernetes => (&context.config.masters, host_etcd::kubernetes_access()),
    };
    let has_kubernetes = (instance == EtcdInstance::Cluster) == context.config.shared_etcd;
    let is_configured =
        !candidates.is_empty() && !access.endpoints.is_empty() && (instance == EtcdInstance::Cluster || has_kubernetes);
    let Some(cluster) = context.credentials.cluster.as_ref().filter(|_| is_configured) else { return Ok(()) };
    // Two snapshots in the same second would write to the same file.
    let _lock = context::lock_archiving()?;
    let (config, now_s) = (&context.config, now_s());
    let present = Stored::list(context, instance)?;
    let latest_s = present.latest_intact_s(cluster);
    let mut expected_since_s = now_s;
    status::update(context, |status| {
        expected_since_s = latest_time_mut(status, instance).unwrap_or(now_s);
        *latest_time_mut(status, instance) = Some(latest_s.unwrap_or(expected_since_s));
    })?;
    host_etcd::snapshot::remove_orphans();
    // Kubernetes may be deployed later than the backups. If it is never deployed, its snapshots are reported as late.
    let deployed = instance == EtcdInstance::Cluster || (access.certificate.exists() && is_bootstrapped());
    // Control plane nodes go first, because only they have the CAs that belong to the snapshot.
    let control_plane = config.masters.iter().filter(|_| has_kubernetes);
    let mut order =
        control_plane.clone().chain(candidates.iter().filter(|host| !control_plane.clone().any(|node| node == *host)));
    let rank = order.position(|host| *host == config.host).filter(|_| deployed);
    if !force && !rank.is_some_and(|rank| is_due(rank, latest_s, expected_since_s, now_s)) {
        return Ok(());
    }
    let code = if instance == EtcdInstance::Cluster { "snapshot-failed" } else { "kubernetes-snapshot-failed" };
    let failed = |error: &dyn std::fmt::Display| Error::Noted(Note::new(code).with("error", error));
    let client = host_etcd::Client::new(&access).map_err(|t| failed(&t))?;
    // A snapshot of damaged data would become `latest`, and push intact snapshots out of retention.
    if host_etcd::snapshot::may_be_corrupt(&client).map_err(|t| failed(&t))? {
        return Err(Error::Noted(Note::new(code).with_note("error", &host_etcd::snapshot::corrupt_alarm_note())));
    }
    let has_pki = has_kubernetes
        && config.masters.contains(&config.host)
        && (instance == EtcdInstance::Kubernetes || is_bootstrapped());
    // Read first: a rotation may retire an encryption key while the snapshot is being uploaded.
    let pki = has_pki.then(read_pki_bundle);
    let mut stream = client.snapshot().map_err(|t| failed(&t))?;
    let new = Snapshot { taken_s: now_s, host: config.host.clone(), cluster: cluster.clone() };
    encrypted_objects::write_encrypted(context, &new.object_name(instance), &mut stream)?;
    if let Some(pki) = pki {
        encrypted_objects::write_encrypted(context, &new.ca_object_name(), &mut pki?.expose().as_bytes())?;
    }
    super::record_history(Note::new("history-snapshot").with("name", new.name()));
    let in_sets =
        if has_kubernetes { backup_sets::referenced_backups(context, |set| Some(set.snapshot))? } else { vec![] };
    let expired = expired_preferring(config.keep, &present.intact, &present.all, cluster, now_s);
    for old in expired.iter().filter(|old| !in_sets.contains(&old.name())) {
        if has_kubernetes && has_pki_bundle(context, old)? {
            context.target.remove(&old.ca_object_name())?;
        }
        context.target.remove(&old.object_name(instance))?;
        if !present.intact.contains(old) {
            context.target.remove(&damage_marker(&old.object_name(instance)))?;
        }
    }
    status::update(context, |status| *latest_time_mut(status, instance) = Some(now_s))
}

fn read_pki(name: &str) -> Option<String> {
    pki_file(name, |name| std::fs::read_to_string(format!("{PKI}/{name}")).ok())
}

/// etcd runs before Kubernetes is bootstrapped on it.
fn is_bootstrapped() -> bool {
    SNAPSHOT_PKI_FILES.into_iter().all(|name| read_pki(name).is_some())
}

/// The Kubernetes CAs and the encryption keyring of this control plane node.
fn read_pki_bundle() -> Result<Secret, Error> {
    let read = |name| {
        let text = read_pki(name).map(|text| (name, text));
        text.ok_or_else(|| Error::Other(format!("{PKI}/{name} cannot be read")))
    };
    let mut files = SNAPSHOT_PKI_FILES.into_iter().map(read).collect::<Result<BTreeMap<_, _>, _>>()?;
    files.extend(read_pki(KEYRING).map(|text| (KEYRING, text)));
    Ok(Secret::new(serde_json::to_string_pretty(&files).unwrap_or_default()))
}

fn has_pki_bundle(context: &Context, snapshot: &Snapshot) -> Result<bool, Error> {
    Ok(context.target.list(folder(EtcdInstance::Kubernetes))?.contains(&snapshot.ca_object_name()))
}

fn find(context: &Context, instance: EtcdInstance, name: &str) -> Result<Snapshot, Error> {
    Stored::list(context, instance)?.all.into_iter().find(|s| s.name() == name).ok_or_else(|| {
        Error::Noted(Note::new("snapshot-unknown").with("snapshot", name).with("target", context.target.to_string()))
    })
}

fn decrypt_into(
    context: &Context,
    (name, object): (&str, &str),
    identity: &Secret,
    output: &mut impl Write,
) -> Result<(), Error> {
    let identity = backup_keys::require_key(context, name, object, identity)?;
    let opened = backup::encryption::decrypt(context.target.read(object)?, object, &identity, output);
    opened.map(drop).map_err(|error| encrypted_objects::encryption_error(context, object, error))
}

/// Decrypts a snapshot, and keeps it on this host until it has been transferred.
pub fn open(instance: EtcdInstance, name: &str, identity: &Secret) -> Result<SnapshotReply, Error> {
    let context = Context::load()?;
    let snapshot = find(&context, instance, name)?;
    let (object, is_own) = (snapshot.object_name(instance), snapshot.cluster == context.cluster_id());
    host_etcd::snapshot::stage(|file| {
        damage::record(&context, &object, is_own, decrypt_into(&context, (name, &object), identity, file))
    })
}

/// Decrypts the CAs that are stored next to a Kubernetes snapshot.
pub fn open_pki(name: &str, identity: &Secret) -> Result<SnapshotReply, Error> {
    let (context, mut text) = (Context::load()?, Vec::new());
    let snapshot = find(
        &context,
        if context.config.shared_etcd { EtcdInstance::Cluster } else { EtcdInstance::Kubernetes },
        name,
    )?;
    if !has_pki_bundle(&context, &snapshot)? {
        return Ok(SnapshotReply::Authorities(None));
    }
    decrypt_into(&context, (name, &snapshot.ca_object_name()), identity, &mut text)?;
    Ok(SnapshotReply::Authorities(String::from_utf8(text).ok().map(Secret::new)))
}
