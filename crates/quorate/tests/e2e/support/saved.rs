//! Clusters that are deployed once and then begin every test that needs one like them.
//!
//! The first test with a cluster file deploys it, and keeps the hosts' disks together with what the operator's machine
//! knows. Whoever comes later boots from there: to the cluster, that was a power cut. A cluster is bound to its addresses, so
//! there is one for each network on which tests ran at the same time. What another build of the program deployed counts for
//! nothing.

use std::fs;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, UNIX_EPOCH};

use lab::state::{State, key_file};
use lab::{Error, Hosts, LabGuard, Options, Site};

use crate::support::{Demo, eventually, on_bare_hosts, options, timed};

/// For hosts that have booted to find each other, on a busy machine.
const LIMIT: Duration = Duration::from_secs(120);
/// What the operator's machine knows, beside the disks.
const OPERATOR: &str = "operator";

impl Demo {
    /// Hosts with this cluster file deployed and healthy, which may have been switched off and on since.
    pub fn deployed_as(name: &str, example: &str, hosts: usize) -> Self {
        let site = Site::from_env();
        let program = site.saved().join(build());
        let kind = program.join(digest(&(example, hosts, on_bare_hosts())));
        loop {
            if let Some(demo) = saved(&kind).iter().find_map(|place| go_on(name, example, place)) {
                return demo;
            }
            remove_older(&site, &program);
            let lab = timed("lab up", || LabGuard::up(options(name, hosts))).unwrap();
            let place = kind.join(lab.subnet().network().to_string());
            // Somebody who had this network may have saved one since we looked, and has gone.
            if place.join(OPERATOR).exists() {
                continue;
            }
            return deploy_and_save(lab, example, &place);
        }
    }

    /// Boots the hosts from their saved disks, with what is known of them.
    fn wait_until_healthy(self) -> Self {
        eventually("all is well after the hosts have booted", LIMIT, || self.status().code == 0);
        self
    }
}

/// The finished ones.
fn saved(kind: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(kind).into_iter().flatten().flatten();
    entries.map(|e| e.path()).filter(|place| place.join(OPERATOR).exists()).collect()
}

/// A lab from this place, unless another test has its network now.
fn go_on(name: &str, example: &str, place: &Path) -> Option<Demo> {
    let options = Options { hosts: Hosts::Saved(place.to_owned()), volatile: true, ..Options::new(name, 0) };
    let lab = match timed("lab up, saved", || LabGuard::up(options)) {
        Err(Error::SubnetTaken { .. }) => return None,
        other => other.unwrap(),
    };
    let demo = Demo::on_lab(lab, example, &key_file(place));
    copy(&place.join(OPERATOR), &demo.state());
    Some(demo.wait_until_healthy())
}

fn deploy_and_save(lab: LabGuard, example: &str, place: &Path) -> Demo {
    // What a test that was killed here has left.
    if place.exists() {
        fs::remove_dir_all(place).unwrap();
    }
    fs::create_dir_all(place).unwrap();
    // The cluster file names the key, and must be the same for everybody.
    fs::copy(lab.key_file(), key_file(place)).unwrap();
    let mut demo = Demo::on_lab(lab, example, &key_file(place));
    demo.apply().expect(0);
    timed("lab save", || demo.lab.save(place)).unwrap();
    // Last, and at once: by this others know that it is whole.
    let unfinished = place.join("unfinished");
    copy(&demo.state(), &unfinished);
    fs::rename(unfinished, place.join(OPERATOR)).unwrap();
    demo.wait_until_healthy()
}

/// Removes what other builds have deployed, where no lab goes on from it.
fn remove_older(site: &Site, ours: &Path) {
    let labs = site.lab_names().into_iter().filter_map(|name| State::load(site, &name).ok());
    let used: Vec<PathBuf> = labs.flat_map(|state| [state.saved, state.layer]).flatten().collect();
    let builds = fs::read_dir(site.saved()).into_iter().flatten().flatten().map(|e| e.path());
    for build in builds.filter(|b| b != ours && !used.iter().any(|u| u.starts_with(b))) {
        // Another test may be at it.
        let _ = fs::remove_dir_all(build);
    }
}

/// Something that all tests of this build of the program can use. The first one to ask makes it, at the path that it is
/// given; the others wait.
pub fn made_once(name: &str, make: impl FnOnce(&Path)) -> PathBuf {
    let directory = Site::from_env().saved().join(build());
    fs::create_dir_all(&directory).unwrap();
    let path = directory.join(name);
    let lock = fs::File::create(directory.join(format!("{name}.lock"))).unwrap();
    lock.lock().unwrap();
    if !path.exists() {
        let work = tempfile::tempdir_in(&directory).unwrap();
        make(&work.path().join(name));
        fs::rename(work.path().join(name), &path).unwrap();
    }
    path
}

/// A host's files with the program among them, as an upload leaves it. Built for tests it is five times as large as a release,
/// and to send it to every host again would take a seventh of all their processor time.
pub fn uploaded() -> PathBuf {
    made_once("uploaded", |root| {
        let bytes = fs::read(env!("CARGO_BIN_EXE_quorate")).unwrap();
        let program = ssh::Program::new(bytes);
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

/// Names this build of the program.
fn build() -> String {
    let program = fs::metadata(env!("CARGO_BIN_EXE_quorate")).unwrap();
    digest(&(program.mtime(), program.mtime_nsec(), program.len()))
}

fn digest(of: &impl Hash) -> String {
    let mut hasher = DefaultHasher::new();
    of.hash(&mut hasher);
    format!("{:016x}", hasher.finish())
}

/// With modes and owners.
fn copy(from: &Path, to: &Path) {
    assert!(Command::new("cp").arg("--archive").args([from, to]).status().unwrap().success());
}
