//! Removes labs in any state, and the leftovers of crashes.

use std::collections::BTreeSet;
use std::fs;
use std::io::ErrorKind;
use std::path::Path;

use crate::cgroup::Cgroup;
use crate::error::IoContext;
use crate::names::Names;
use crate::site::lock_dir;
use crate::state::State;
use crate::{Result, Site, faults, names, network};

/// Removes a lab's processes, network, rules, disks and keys. It is idempotent and needs no readable state. Returns
/// whether the lab existed.
pub fn down(site: &Site, name: &str) -> Result<bool> {
    names::check("lab", name, 32)?;
    let dir = site.lab_dir(name);
    let lock = match lock_dir(&dir) {
        Err(_) if !dir.exists() => None,
        other => Some(other?),
    };
    let names = Names::new(&site.state, name);
    remove_resources(&names)?;
    if let Some(additional) = State::read(&dir, name).ok().and_then(|state| state.nested) {
        Cgroup::of_lab(&names.bridge())?.with_extra_dirs(Some(&additional)).remove()?;
    }
    // Remove the directory last: while it exists, the removal can be retried by name.
    remove_dir_if_exists(&dir)?;
    Ok(lock.is_some())
}

fn remove_dir_if_exists(dir: &Path) -> Result<()> {
    match fs::remove_dir_all(dir) {
        Err(e) if e.kind() == ErrorKind::NotFound => Ok(()),
        other => other.doing("cannot remove", dir),
    }
}

/// Removes all labs in the state directory, their saved disks, and any lab resources on this machine that have no lab
/// directory. Returns the names of the removed labs. Continues after an error and returns the first.
pub fn down_all(site: &Site) -> Result<Vec<String>> {
    let mut removed = Vec::new();
    let mut first_error = None;
    let mut record = |name: String, result: Result<()>| match result {
        Ok(()) => removed.push(name),
        Err(e) => _ = first_error.get_or_insert(e),
    };
    for name in site.lab_names() {
        record(name.clone(), down(site, &name).map(drop));
    }
    // Checks again under the lock, because a bridge that is being created has no owner yet.
    let orphans = if leftovers().is_empty() { BTreeSet::new() } else { site.lock().map(|_site_lock| leftovers())? };
    for bridge in orphans {
        if let Some(names) = Names::from_bridge_name(&bridge) {
            record(bridge, remove_resources(&names));
        }
    }
    // A lab that could not be removed may still need the saved disks.
    if first_error.is_none() {
        remove_dir_if_exists(&site.snapshot_dir())?;
    }
    first_error.map_or(Ok(removed), Err)
}

/// The bridge names of the labs that have resources on this machine but no directory. A lab in another state directory
/// is recognized by the path in its bridge's alias.
fn leftovers() -> BTreeSet<String> {
    let from_interfaces =
        network::interfaces().into_iter().map(|i| names::first_bridge_of(&i).unwrap_or(&i).to_owned());
    let found = from_interfaces.chain(Cgroup::lab_bridges()).chain(faults::tables());
    let alive = |bridge: &String| network::owner(bridge).is_some_and(|dir| Path::new(&dir).exists());
    found.filter(|b| Names::from_bridge_name(b).is_some() && !alive(b)).collect()
}

/// Removes a lab's resources outside its directory. The network is removed first, so that dying hosts send no packets.
fn remove_resources(names: &Names) -> Result<()> {
    network::remove(names)?;
    let cgroup = Cgroup::of_lab(&names.bridge())?;
    cgroup.kill()?;
    cgroup.remove()?;
    cgroup.remove_parent_if_empty();
    // Again, because a starting host may have recreated its interface.
    network::remove(names)?;
    faults::remove(names)
}
