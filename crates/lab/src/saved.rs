//! Snapshots of the hosts' disks, from which other labs can start.
//!
//! A deployment takes half a minute on a busy machine, whereas deployed hosts boot in seconds. A snapshot is the state
//! after a simultaneous power loss of all hosts. It is not copied but used as a lower layer, so it must outlive the
//! labs that start from it. It contains names, addresses and keys, so only one such lab can run at a time.

use std::fs;
use std::path::Path;

use crate::command::run;
use crate::disk::Disk;
use crate::error::IoContext;
use crate::site::create_dir;
use crate::state::{HostKind, State, key_file, password_file};
use crate::{Error, Lab, Result};

impl Lab {
    /// Kills all hosts, moves their disks to this directory, and restarts the hosts from the snapshot. The state file
    /// is written last, so a snapshot without it is incomplete.
    pub fn save(&mut self, to: &Path) -> Result<()> {
        let names: Vec<String> = self.hosts().iter().map(|h| h.name.clone()).collect();
        let names: Vec<&str> = names.iter().map(String::as_str).collect();
        let is_saveable = self.state.filesystems.is_empty() && self.state.saved.is_none();
        if !is_saveable || self.hosts().iter().any(|h| h.kind == HostKind::Vm) {
            return Err(Error::CannotSave(self.name().to_owned()));
        }
        self.kill_all(&names)?;
        let lock = self.lock_and_reload()?;
        create_dir(to, 0o700)?;
        copy_credentials(&self.dir, to)?;
        for host in &self.state.hosts {
            let (own, snapshot) = (Disk::of(&self.dir, host.index), Disk::of(to, host.index));
            create_dir(snapshot.upper.parent().unwrap_or(to), 0o755)?;
            fs::rename(&own.upper, &snapshot.upper).doing("cannot save the disk", &own.upper)?;
            fs::remove_dir_all(&own.work).doing("cannot remove", &own.work)?;
            own.create()?;
        }
        make_sparse(to)?;
        self.state.write(to)?;
        self.state.saved = Some(to.to_owned());
        self.state.save(&self.site)?;
        drop(lock);
        self.start_all(&names)
    }
}

/// Prepares the disks of a new lab that starts from the snapshot in `saved`.
pub(crate) fn prepare_from_saved(lab_dir: &Path, state: &State, saved: &Path) -> Result<()> {
    copy_credentials(saved, lab_dir)?;
    state.hosts.iter().try_for_each(|host| Disk::of(lab_dir, host.index).create())
}

/// Makes large files sparse. Two thirds of the data are zeros preallocated by database engines, which each lab that
/// starts from the snapshot would have to copy.
fn make_sparse(saved: &Path) -> Result<()> {
    let path = saved.to_string_lossy();
    let args = [&*path, "-type", "f", "-size", "+4M", "-exec", "fallocate", "--dig-holes", "{}", ";"];
    run("shrinking the saved disks", "find", &args, &[]).map(drop)
}

/// Copies the key and the password that the hosts accept.
fn copy_credentials(from: &Path, to: &Path) -> Result<()> {
    let key = [key_file(from), key_file(to)];
    let public = key.each_ref().map(|k| k.with_extension("pub"));
    for [from, to] in [key, public, [password_file(from), password_file(to)]] {
        fs::copy(&from, &to).doing("cannot copy", &from)?;
    }
    Ok(())
}
