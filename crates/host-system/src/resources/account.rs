//! System accounts without login.

use std::os::unix::fs::{MetadataExt, lchown};
use std::sync::{Mutex, PoisonError};

use wire::service::AccountId;
use wire::{Difference, UnitTrigger};

use super::{change, unit};
use crate::store::{OriginalState, Store};
use crate::{Error, accounts, command};

/// Two steps may need the same account. Concurrent `useradd` calls both succeed, and the second changes the IDs that
/// the first step has already assigned to files. Also, while `useradd` runs, the account exists before its group.
static USERADD_LOCK: Mutex<()> = Mutex::new(());

pub fn observe(name: &str) -> Difference {
    let _guard = USERADD_LOCK.lock().unwrap_or_else(PoisonError::into_inner);
    if account_exists(name) { Difference::None } else { Difference::Missing }
}

fn account_exists(name: &str) -> bool {
    std::fs::read_to_string("/etc/passwd").unwrap_or_default().lines().any(|l| l.split(':').next() == Some(name))
}

pub fn apply(store: &Store, cluster: &str, name: &str) -> Result<(), Error> {
    let _guard = USERADD_LOCK.lock().unwrap_or_else(PoisonError::into_inner);
    if account_exists(name) {
        return Ok(());
    }
    store.record_original(cluster, &format!("user:{name}"), || Ok(OriginalState::Nothing))?;
    add(name, &["--user-group"])
}

fn add(name: &str, options: &[&str]) -> Result<(), Error> {
    let common = ["--system", "--no-create-home", "--home-dir", "/nonexistent", "--shell", "/usr/sbin/nologin", name];
    run("useradd", &[options, &common].concat())
}

fn run(program: &str, arguments: &[&str]) -> Result<(), Error> {
    command::run_checked(program, arguments, command::DEFAULT_TIMEOUT).map(drop)
}

pub fn observe_with_id(name: &str, id: AccountId) -> Difference {
    let _guard = USERADD_LOCK.lock().unwrap_or_else(PoisonError::into_inner);
    match accounts::users().get(name) {
        None => Difference::Missing,
        Some(current) if *current == id => Difference::None,
        Some(current) => Difference::Differs(vec![change("id", current, id)]),
    }
}

/// Creates an account or changes its UID and GID. `/etc/passwd` changes last, so an interrupted run is repeated in
/// full.
pub fn apply_with_id(
    store: &Store,
    cluster: &str,
    name: &str,
    id: AccountId,
    units: &[UnitTrigger],
) -> Result<(), Error> {
    // usermod refuses an account that has processes.
    for trigger in units.iter().filter(|trigger| !unit::is_stopped(&trigger.unit)) {
        unit::systemctl("stop", &trigger.unit)?;
    }
    let _guard = USERADD_LOCK.lock().unwrap_or_else(PoisonError::into_inner);
    let (uid, gid) = (id.uid.to_string(), id.gid.to_string());
    let exists = account_exists(name);
    store.record_original(cluster, &format!("user:{name}"), || {
        Ok(if exists { OriginalState::Present } else { OriginalState::Nothing })
    })?;
    match accounts::id_of(accounts::GROUP_FILE, name) {
        None => run("groupadd", &["--gid", &gid, name])?,
        Some(old_gid) if old_gid != id.gid => {
            change_file_groups(store, old_gid, id.gid)?;
            run("groupmod", &["--gid", &gid, name])?;
        }
        Some(_) => {}
    }
    // systemd changes the owner of the state directory at the next start.
    if exists {
        run("usermod", &["--uid", &uid, "--gid", &gid, name])
    } else {
        add(name, &["--uid", &uid, "--gid", &gid])
    }
}

/// Moves managed files to the new GID, so that the service can still read its secret files.
fn change_file_groups(store: &Store, from: u32, to: u32) -> Result<(), Error> {
    let entries = store.manifest()?.map(|manifest| manifest.entries).unwrap_or_default();
    for path in entries.iter().filter_map(|entry| entry.key.strip_prefix("file:")) {
        if std::fs::symlink_metadata(path).is_ok_and(|file| file.gid() == from) {
            lchown(path, None, Some(to)).map_err(Error::file("cannot change the group of", path))?;
        }
    }
    Ok(())
}
