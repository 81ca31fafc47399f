//! Hosts' disks kept as they are at a moment, for other labs to go on from.
//!
//! Deploying takes a busy machine half a minute; hosts that find everything on their disks have booted in seconds. What is
//! kept is what a power loss of all hosts at once leaves. Nothing is copied: the disks of those who go on lie over it, so it
//! must stay for as long as they live. Names, addresses and keys are on the disks, hence labs that go on from the same place
//! cannot be up at the same time.

use std::fs;
use std::path::Path;

use crate::command::run;
use crate::disk::Disk;
use crate::error::IoContext;
use crate::site::make_dir;
use crate::state::{Kind, State, key_file, password_file};
use crate::{Error, Lab, Result};

impl Lab {
    /// Switches all hosts off at once, keeps their disks in this directory, and goes on from there itself. A directory
    /// without the lab's state in it was not finished.
    pub fn save(&mut self, to: &Path) -> Result<()> {
        let names: Vec<String> = self.hosts().iter().map(|h| h.name.clone()).collect();
        let names: Vec<&str> = names.iter().map(String::as_str).collect();
        let plain = self.state.filesystems.is_empty() && self.state.saved.is_none();
        if !plain || self.hosts().iter().any(|h| h.kind == Kind::Vm) {
            return Err(Error::NotToBeSaved(self.name().to_owned()));
        }
        self.kill_all(&names)?;
        let held = self.refresh()?;
        make_dir(to, 0o700)?;
        take_logins(&self.dir, to)?;
        for host in &self.state.hosts {
            let (own, kept) = (Disk::of(&self.dir, host.index), Disk::of(to, host.index));
            make_dir(kept.upper.parent().unwrap_or(to), 0o755)?;
            fs::rename(&own.upper, &kept.upper).doing("cannot save the disk", &own.upper)?;
            fs::remove_dir_all(&own.work).doing("cannot remove", &own.work)?;
            own.create()?;
        }
        shrink(to)?;
        self.state.write(to)?;
        self.state.saved = Some(to.to_owned());
        self.state.save(&self.site)?;
        drop(held);
        self.start_all(&names)
    }
}

/// Prepares the disks of a new lab that goes on from a saved one.
pub(crate) fn go_on(lab_dir: &Path, state: &State, saved: &Path) -> Result<()> {
    take_logins(saved, lab_dir)?;
    state.hosts.iter().try_for_each(|host| Disk::of(lab_dir, host.index).create())
}

/// Gives back what files take that engines have filled with zeros for later: two thirds, and whoever goes on from them
/// would have to copy it.
fn shrink(saved: &Path) -> Result<()> {
    let path = saved.to_string_lossy();
    let large = [&*path, "-type", "f", "-size", "+4M", "-exec", "fallocate", "--dig-holes", "{}", ";"];
    run("shrinking the saved disks", "find", &large, &[]).map(drop)
}

/// Copies the key and the password that the hosts accept.
fn take_logins(from: &Path, to: &Path) -> Result<()> {
    let key = [key_file(from), key_file(to)];
    let public = key.each_ref().map(|k| k.with_extension("pub"));
    for [from, to] in [key, public, [password_file(from), password_file(to)]] {
        fs::copy(&from, &to).doing("cannot copy", &from)?;
    }
    Ok(())
}
