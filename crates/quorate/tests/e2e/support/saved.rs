//! Snapshots of deployed clusters, shared by all tests with the same cluster file.
//!
//! The first test deploys the cluster, and saves the hosts' disks and the operator's state. Later tests boot from that
//! snapshot, which the cluster sees as a power failure. A cluster is bound to its addresses, so there is one snapshot
//! for each network that parallel tests have used. Snapshots from other builds of the binary are ignored.

use std::fs;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, UNIX_EPOCH};

use lab::state::{State, key_file};
use lab::{Error, Hosts, LabGuard, Options, Site};

use crate::support::{Demo, eventually, on_bare_hosts, options, timed};

/// How long booted hosts may take to form a cluster, on a busy machine.
const LIMIT: Duration = Duration::from_secs(120);
/// The subdirectory of a snapshot that has the operator's state.
const OPERATOR: &str = "operator";

impl Demo {
    /// A healthy cluster deployed from this file. Its hosts may have been power-cycled since.
    pub fn deployed_as(name: &str, example: &str, hosts: usize) -> Self {
        let site = Site::from_env();
        let build_directory = site.snapshot_dir().join(build_id());
        let cluster_directory = build_directory.join(digest(&(example, hosts, on_bare_hosts())));
        loop {
            if let Some(demo) =
                list_snapshots(&cluster_directory).iter().find_map(|snapshot| boot_snapshot(name, example, snapshot))
            {
                return demo;
            }
            remove_other_builds(&site, &build_directory);
            let lab = timed("lab up", || LabGuard::up(options(name, hosts))).unwrap();
            let snapshot = cluster_directory.join(lab.subnet().network().to_string());
            // Another test may have saved a snapshot and released this network since the check above.
            if snapshot.join(OPERATOR).exists() {
                continue;
            }
            return deploy_and_save(lab, example, &snapshot);
        }
    }

    fn into_healthy(self) -> Self {
        eventually("all is well after the hosts have booted", LIMIT, || self.status().code == 0);
        self
    }
}

/// The complete snapshots in a directory.
fn list_snapshots(cluster_directory: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(cluster_directory).into_iter().flatten().flatten();
    entries.map(|e| e.path()).filter(|snapshot| snapshot.join(OPERATOR).exists()).collect()
}

/// Boots a lab from this snapshot, unless another test is using its network.
fn boot_snapshot(name: &str, example: &str, snapshot: &Path) -> Option<Demo> {
    let options = Options { hosts: Hosts::Saved(snapshot.to_owned()), volatile: true, ..Options::new(name, 0) };
    let lab = match timed("lab up, saved", || LabGuard::up(options)) {
        Err(Error::SubnetTaken { .. }) => return None,
        other => other.unwrap(),
    };
    let demo = Demo::on_lab(lab, example, &key_file(snapshot));
    copy(&snapshot.join(OPERATOR), &demo.state());
    Some(demo.into_healthy())
}

fn deploy_and_save(lab: LabGuard, example: &str, snapshot: &Path) -> Demo {
    // Leftovers of a killed test.
    if snapshot.exists() {
        fs::remove_dir_all(snapshot).unwrap();
    }
    fs::create_dir_all(snapshot).unwrap();
    // The cluster file contains the key's path, and must be identical in all tests.
    fs::copy(lab.key_file(), key_file(snapshot)).unwrap();
    let mut demo = Demo::on_lab(lab, example, &key_file(snapshot));
    demo.apply().expect(0);
    timed("lab save", || demo.lab.save(snapshot)).unwrap();
    // This rename marks the snapshot as complete, so it is last and atomic.
    let unfinished = snapshot.join("unfinished");
    copy(&demo.state(), &unfinished);
    fs::rename(unfinished, snapshot.join(OPERATOR)).unwrap();
    demo.into_healthy()
}

/// Removes the snapshots of other builds, unless a lab uses them.
fn remove_other_builds(site: &Site, current: &Path) {
    let labs = site.lab_names().into_iter().filter_map(|name| State::load(site, &name).ok());
    let used: Vec<PathBuf> = labs.flat_map(|state| [state.saved, state.layer]).flatten().collect();
    let builds = fs::read_dir(site.snapshot_dir()).into_iter().flatten().flatten().map(|e| e.path());
    for build in builds.filter(|b| b != current && !used.iter().any(|u| u.starts_with(b))) {
        // Another test may be removing it too.
        let _ = fs::remove_dir_all(build);
    }
}

/// Returns a file or directory that all tests of this build share. The first caller creates it at the path passed to
/// `create`, and the others wait.
pub fn create_once(name: &str, create: impl FnOnce(&Path)) -> PathBuf {
    let directory = Site::from_env().snapshot_dir().join(build_id());
    fs::create_dir_all(&directory).unwrap();
    let path = directory.join(name);
    let lock = fs::File::create(directory.join(format!("{name}.lock"))).unwrap();
    lock.lock().unwrap();
    if !path.exists() {
        let work = tempfile::tempdir_in(&directory).unwrap();
        create(&work.path().join(name));
        fs::rename(work.path().join(name), &path).unwrap();
    }
    path
}

/// A filesystem layer with the binary already uploaded. The test build is five times as large as a release, and
/// uploading it to every host would take a seventh of the hosts' processor time.
pub fn binary_layer() -> PathBuf {
    create_once("uploaded", |root| {
        let bytes = fs::read(env!("CARGO_BIN_EXE_quorate")).unwrap();
        let program = ssh::Binary::new(bytes);
        let path = root.join(&ssh::HELPER_DIR[1..]).join(format!("quorate-{}", program.sha256()));
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(&path, program.bytes()).unwrap();
        let verified = UNIX_EPOCH + Duration::from_secs(ssh::HELPER_MTIME);
        fs::File::open(&path).unwrap().set_modified(verified).unwrap();
        for path in path.ancestors().take_while(|path| path.starts_with(root)) {
            fs::set_permissions(path, fs::Permissions::from_mode(0o755)).unwrap();
        }
    })
}

/// An ID of this build of the binary.
fn build_id() -> String {
    let program = fs::metadata(env!("CARGO_BIN_EXE_quorate")).unwrap();
    digest(&(program.mtime(), program.mtime_nsec(), program.len()))
}

fn digest(value: &impl Hash) -> String {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    format!("{:016x}", hasher.finish())
}

/// Copies recursively, with modes and owners.
fn copy(from: &Path, to: &Path) {
    assert!(Command::new("cp").arg("--archive").args([from, to]).status().unwrap().success());
}
