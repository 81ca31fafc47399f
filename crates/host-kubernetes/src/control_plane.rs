//! The control plane's static pods. kubeadm renders their manifests in a staging directory before they are installed.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};
use std::time::Duration;

use components::kubernetes::BALANCER;
use host_system::resources::unit::systemctl;
use host_system::{Error, command};
use secret::Secret;
use serde::{Deserialize, Serialize};
use time::OffsetDateTime;
use wire::encryption::{EncryptionFacts, WriteKey};
use wire::kubernetes::{AUDIT_LOGS, CURRENT, ControlPlaneNode, KUBELET};
use wire::{Note, code};

use super::api::{kubelet_version, node_path};
use super::static_pod::{self, PODS, REVISION_LABEL};
use super::{
    MANIFESTS, api, ca, create_directory, credentials, encryption, read, release, retry_until, rollout, state_file,
    write, write_if_changed,
};

/// Symlinks that make kubectl work for root. Existing files are not replaced.
pub(super) const KUBECTL_LINK: &str = "/usr/local/bin/kubectl";
pub(super) const ROOT_KUBECONFIG: &str = "/root/.kube/config";
/// `apply` renews these one-year certificates with a third of their validity left, like Quorate's own.
const RENEW_BEFORE: time::Duration = time::Duration::days(120);
/// System CA directories. kubeadm mounts those that exist into the pods.
const CA_DIRECTORIES: [&str; 5] = [
    "/etc/pki",
    "/etc/pki/ca-trust",
    "/etc/ca-certificates",
    "/usr/share/ca-certificates",
    "/usr/local/share/ca-certificates",
];
const JOIN_TIMEOUT: Duration = Duration::from_secs(300);
/// If its pods change just after it starts, a kubelet waits two minutes for the previous pods' volumes.
const KUBELET_SETTLE_TIME: Duration = Duration::from_secs(6);
/// The kubelet reconnects to containerd within 3 s, and lists the pods every second.
const KUBELET_RESYNC_TIME: Duration = Duration::from_secs(6);

/// The control plane configuration that was last written on this node.
#[derive(Serialize, Deserialize)]
pub(super) struct ControlPlaneRecord {
    /// This node's control plane settings.
    pub master: ControlPlaneNode,
    /// The manifests by pod name, as kubeadm rendered them.
    manifests: BTreeMap<String, String>,
    /// The revision whose pods were confirmed to be running.
    running: Option<String>,
    /// [`credentials::etcd_ca_fingerprints`] when the pods started. Removing a CA needs no restart.
    #[serde(default)]
    roots: BTreeSet<String>,
    /// [`ca::fingerprint`] when the pods started.
    #[serde(default)]
    authorities: Option<String>,
    /// The names of the encryption keys when the pods started.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    keys: BTreeSet<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    write_key: Option<String>,
    /// This configuration has run successfully. Unlike `running`, it stays set during a restart.
    #[serde(default)]
    has_run: bool,
    /// The previous working configuration. It is stored in the record, so that a rollback survives an interruption.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    fallback: Option<Box<ControlPlaneRecord>>,
}

fn record_path() -> PathBuf {
    state_file("master.json")
}

pub(super) fn manifest(pod: &str) -> PathBuf {
    format!("{MANIFESTS}/{pod}.yaml").into()
}

fn with_revision_label(manifest: &str, revision: &str) -> String {
    manifest.replacen("\n  labels:\n", &format!("\n  labels:\n    {REVISION_LABEL}: {revision}\n"), 1)
}

fn is_renewal_due(node: &ControlPlaneNode, now: OffsetDateTime) -> bool {
    credentials::remaining_validity(node, now) < RENEW_BEFORE || !credentials::are_current(node)
}

impl ControlPlaneRecord {
    pub fn load() -> Option<Self> {
        read(record_path())
    }

    fn revision(&self) -> String {
        let all = self.manifests.values().chain(&self.roots).chain(&self.authorities);
        let all = all.chain(self.master.files.values()).chain(&self.keys).chain(&self.write_key);
        let all = all.cloned().collect::<String>() + &credentials::fingerprint();
        format!("r{:.16}", net::hash::digest_bytes(all.as_bytes()).hex())
    }

    /// Whether the pods were started with the current certificates.
    pub fn is_running(&self) -> bool {
        self.running == Some(self.revision())
    }

    /// Whether the pods have loaded the current Kubernetes CAs, all CAs of a shared etcd, and the encryption keys.
    pub fn has_current_trust(&self) -> bool {
        self.authorities.as_ref().is_none_or(|stamp| *stamp == ca::fingerprint())
            && credentials::etcd_ca_fingerprints(&self.master).is_subset(&self.roots)
            && (!self.encrypts() || self.keys == encryption::keyring().names())
    }

    pub fn is_converged(&self) -> bool {
        let revision = self.revision();
        let is_installed = |(pod, text): (&String, &String)| {
            fs::read_to_string(manifest(pod)).is_ok_and(|content| content == with_revision_label(text, &revision))
        };
        self.is_running()
            && self.has_current_trust()
            && self.manifests.iter().all(is_installed)
            && self
                .master
                .files
                .iter()
                .all(|(path, text)| fs::read_to_string(path).is_ok_and(|content| content == *text))
            && (!self.encrypts() || encryption::is_configured(self.write_key.as_deref()))
            && !is_renewal_due(&self.master, OffsetDateTime::now_utc())
    }

    /// Whether the configuration enables encryption. Older ones ignore the keys.
    fn encrypts(&self) -> bool {
        self.master.kubeadm.contains(wire::encryption::API_SERVER_FLAG)
    }

    pub fn encryption(&self) -> EncryptionFacts {
        let reads = if self.running.is_some() { self.keys.clone() } else { BTreeSet::new() };
        EncryptionFacts { current: encryption::current_key(), writes: self.write_key.clone(), reads }
    }

    /// Whether this configuration has replaced a working one, and is not yet confirmed to run.
    pub fn is_unconfirmed(&self) -> bool {
        self.fallback.is_some()
    }

    /// The latest configuration that has worked on this node.
    fn last_working(self) -> Option<Box<Self>> {
        if self.has_run || self.running.is_some() { Some(Box::new(self)) } else { self.fallback }
    }

    /// Records that the pods must be started again.
    pub fn mark_stopped(self) -> Result<(), Error> {
        write(&record_path(), &Self { has_run: self.has_run || self.running.is_some(), running: None, ..self })
    }

    /// Installs the manifests for the kubelet, and returns their revision.
    fn install_manifests(&mut self) -> Result<String, Error> {
        self.roots = credentials::etcd_ca_fingerprints(&self.master);
        self.authorities = Some(ca::fingerprint());
        if self.encrypts() {
            self.keys = encryption::configure(self.write_key.as_deref())?;
        }
        let revision = self.revision();
        self.has_run |= self.running.take().is_some();
        write(&record_path(), &*self)?;
        if manifest(PODS[0]).exists() {
            std::thread::sleep(KUBELET_SETTLE_TIME.saturating_sub(host_system::systemd::starting_for(KUBELET)));
        }
        if self.master.kubeadm.contains(AUDIT_LOGS) {
            let created = fs::DirBuilder::new().recursive(true).mode(0o700).create(AUDIT_LOGS);
            created.map_err(Error::file("cannot create", AUDIT_LOGS))?;
        }
        for (path, text) in &self.master.files {
            write_if_changed(Path::new(path), text.as_bytes(), 0o600)?;
        }
        for (pod, text) in &self.manifests {
            write_if_changed(&manifest(pod), with_revision_label(text, &revision).as_bytes(), 0o600)?;
        }
        Ok(revision)
    }

    /// Installs the manifests, and waits until the pods run. Rolls back an unconfirmed configuration that fails.
    pub fn start(mut self) -> Result<(), Error> {
        let started = self.install_manifests().and_then(|revision| {
            rollout::await_pods(&revision, self.master.address, self.is_unconfirmed()).map(|()| revision)
        });
        match (started, self.fallback.take()) {
            (Ok(revision), replaced) => {
                replaced.iter().for_each(|replaced| replaced.remove_files_unused_by(&self.master));
                write(&record_path(), &Self { running: Some(revision), has_run: true, ..self })
            }
            (Err(why), None) => Err(why),
            (Err(why), Some(fallback)) => Err(Error::Noted(self.roll_back(*fallback).with_note("why", &why.note()))),
        }
    }

    fn roll_back(&self, fallback: Self) -> Note {
        self.remove_files_unused_by(&fallback.master);
        // The failed configuration may have changed the certificates' names.
        match credentials::renew(&fallback.master, OffsetDateTime::now_utc()).and_then(|()| fallback.start()) {
            Ok(()) => Note::new("rollback-control-plane"),
            Err(error) => Note::new("rollback-control-plane-failed").with_note("error", &error.note()),
        }
    }

    fn remove_files_unused_by(&self, other: &ControlPlaneNode) {
        for path in self.master.files.keys().filter(|path| !other.files.contains_key(*path)) {
            let _ = fs::remove_file(path);
        }
    }
}

/// Serializes changes to this node's control plane between `apply` steps and the node daemon.
pub(super) fn lock_control_plane() -> Result<File, Error> {
    let path = state_file("");
    create_directory(&path)?;
    File::open(&path).and_then(|file| file.lock().map(|()| file)).map_err(Error::file("cannot lock", path))
}

/// Runs `kubeadm config validate`. If that release is not installed yet, the step that uses it validates it later.
pub fn validate_configuration(node: &ControlPlaneNode) -> Result<(), Error> {
    let kubeadm = release::kubeadm(&node.version);
    let argv = [kubeadm.as_str(), "config", "validate", "--config", "/dev/stdin"].map(str::to_owned);
    // If kubeadm cannot run, the step fails later, when it renders the manifests.
    let output = command::run_argv(&argv, Some(&Secret::new(node.kubeadm.clone())), command::DEFAULT_TIMEOUT);
    let Some(output) = output.ok().filter(|output| !output.success()) else { return Ok(()) };
    let errors = output.stderr.lines().filter(|line| !line.starts_with("To see the stack trace"));
    let reason: Vec<_> = errors.map(net::sanitize_line).collect();
    let note = Note::new(code::CONFIG_REJECTED).with("program", "kubeadm").with("file", "kubeadm.yaml");
    Err(Error::Noted(note.with("reason", reason.join("; "))))
}

/// Renders the manifests under a separate root, or kubeadm would write into the directory that the kubelet watches.
fn render_manifests(node: &ControlPlaneNode) -> Result<BTreeMap<String, String>, Error> {
    let root = state_file("kubeadm");
    let under_root = |path: &Path| root.join(path.strip_prefix("/").unwrap_or(path));
    let _ = fs::remove_dir_all(&root);
    for path in CA_DIRECTORIES.map(Path::new).into_iter().filter(|path| path.exists()) {
        create_directory(&under_root(path))?;
    }
    write_if_changed(&root.join("kubeadm.yaml"), node.kubeadm.as_bytes(), 0o644)?;
    let args =
        ["init", "phase", "control-plane", "all", "--config", "/kubeadm.yaml", "--rootfs", &root.to_string_lossy()];
    command::run_checked(&release::kubeadm(&node.version), &args, command::DEFAULT_TIMEOUT)?;
    let read_manifest = |pod: &str| {
        let path = under_root(&manifest(pod));
        Ok((pod.to_owned(), fs::read_to_string(&path).map_err(Error::file("cannot read", path))?))
    };
    PODS.into_iter().map(read_manifest).collect()
}

/// Prepares manifests and certificates without starting the pods.
fn prepare(node: &ControlPlaneNode, write_key: &WriteKey) -> Result<ControlPlaneRecord, Error> {
    static_pod::check_mounts(&node.mounts).map_err(Error::Noted)?;
    let (write_key, before) = (encryption::resolve(write_key)?, ControlPlaneRecord::load());
    let (manifests, now) = (render_manifests(node)?, OffsetDateTime::now_utc());
    if before.as_ref().is_none_or(|before| before.master != *node) || is_renewal_due(node, now) {
        credentials::renew(node, now)?;
    }
    for (path, target) in [
        (KUBECTL_LINK, release::version_dir(CURRENT).join("kubectl")),
        (ROOT_KUBECONFIG, credentials::ADMIN_KUBECONFIG.into()),
    ] {
        let _ = Path::new(path).parent().map(fs::create_dir_all);
        let _ = std::os::unix::fs::symlink(target, path);
    }
    let working = before.and_then(ControlPlaneRecord::last_working);
    Ok(ControlPlaneRecord {
        master: node.clone(),
        manifests,
        running: None,
        roots: BTreeSet::new(),
        authorities: None,
        keys: BTreeSet::new(),
        write_key,
        has_run: working.as_ref().is_some_and(|working| working.master == *node),
        fallback: working.filter(|working| working.master != *node),
    })
}

/// Replaces the configuration of a stopped control plane. There is no fallback, because the old address is gone.
pub(super) fn replace_stopped(node: &ControlPlaneNode) -> Result<(), Error> {
    let _lock = lock_control_plane()?;
    let Some(before) = ControlPlaneRecord::load() else { return Ok(()) };
    let write_key = before.write_key.map_or(WriteKey::Plaintext, WriteKey::Named);
    write(&record_path(), &ControlPlaneRecord { has_run: true, fallback: None, ..prepare(node, &write_key)? })
}

pub(super) fn apply(node: &ControlPlaneNode, write_key: &WriteKey) -> Result<(), Error> {
    let _lock = lock_control_plane()?;
    let record = prepare(node, write_key)?;
    let is_bootstrap =
        ControlPlaneRecord::load().is_none() && api::anonymous(BALANCER, Duration::from_secs(2)).check_ready().is_err();
    let first_key = record.write_key.clone().filter(|_| *write_key == WriteKey::Current);
    record.start()?;
    if let Some(key) = first_key {
        encryption::record_new_cluster(node.address, &key);
    }
    // A kubelet that found no API server backs off for up to a minute, and starts no other pod until it retries.
    if is_bootstrap { systemctl("restart", KUBELET) } else { Ok(()) }
}

pub(super) fn join(control_plane: &ControlPlaneNode) -> Result<(), Error> {
    let (_lock, name) = (lock_control_plane()?, super::settings()?.name);
    prepare(control_plane, &WriteKey::Current)?.install_manifests()?;
    retry_until(JOIN_TIMEOUT, || {
        let node = api::admin(BALANCER, Duration::from_secs(5))?.get(&node_path(&name))?;
        let unreported = || Note::new("kubernetes-unreported").with("node", &name);
        node.as_ref().and_then(kubelet_version).map(drop).ok_or_else(unreported)
    })
}

/// Waits for the pods after a containerd restart. On cgroup v1, a restarted containerd may find no process in a pod's
/// cgroup and drop the pod. The API server stays ready until the kubelet notices, so an immediate check would let
/// `apply` continue with the next node.
pub(super) fn await_after_runtime_change() -> Result<(), Error> {
    let Some(ControlPlaneRecord { running: Some(revision), master, .. }) = ControlPlaneRecord::load() else {
        return Ok(());
    };
    std::thread::sleep(KUBELET_RESYNC_TIME);
    rollout::await_pods(&revision, master.address, false)
}

pub(super) fn finish_join() -> Result<(), Error> {
    let _lock = lock_control_plane()?;
    ControlPlaneRecord::load().ok_or_else(|| Error::Noted(Note::new("kubernetes-master-missing")))?.start()
}
