//! Taking a lab down completely, whatever state it is in, and finding what a crash left.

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

/// Takes a lab down by its name: its processes, network, rules, disks and keys. Needs no readable state, and may be
/// repeated. Returns whether there was a lab of this name.
pub fn down(site: &Site, name: &str) -> Result<bool> {
    names::check("lab", name, 32)?;
    let dir = site.lab_dir(name);
    let held = match lock_dir(&dir) {
        Err(_) if !dir.exists() => None,
        other => Some(other?),
    };
    let names = Names::new(&site.state, name);
    sweep(&names)?;
    if let Some(further) = State::read(&dir, name).ok().and_then(|state| state.nested) {
        Cgroup::of_lab(&names.bridge())?.also_in(Some(&further)).remove()?;
    }
    // Last: as long as the directory is there, the lab can be taken down by name.
    remove(&dir)?;
    Ok(held.is_some())
}

/// Removes a directory if it is there.
fn remove(dir: &Path) -> Result<()> {
    match fs::remove_dir_all(dir) {
        Err(e) if e.kind() == ErrorKind::NotFound => Ok(()),
        other => other.doing("cannot remove", dir),
    }
}

/// Takes all labs of this site down, with what was saved of them, and whatever labs left on this machine that no lab
/// directory stands for any more. Returns the names of what was removed. Goes on after an error and returns the first.
pub fn down_all(site: &Site) -> Result<Vec<String>> {
    let mut removed = Vec::new();
    let mut failed = None;
    let mut note = |name: String, result: Result<()>| match result {
        Ok(()) => removed.push(name),
        Err(e) => _ = failed.get_or_insert(e),
    };
    for name in site.lab_names() {
        note(name.clone(), down(site, &name).map(drop));
    }
    // A bridge that is being made has no owner yet.
    let left = if leftovers().is_empty() { BTreeSet::new() } else { site.lock().map(|_choosing| leftovers())? };
    for bridge in left {
        if let Some(names) = Names::of_leftover(&bridge) {
            note(bridge, sweep(&names));
        }
    }
    // What was saved is of no use to anybody any more, and of use to a lab that could not be taken down.
    if failed.is_none() {
        remove(&site.saved())?;
    }
    failed.map_or(Ok(removed), Err)
}

/// Bridges' names of labs that are on this machine without a lab directory. A lab of another site has one: its bridge
/// says where.
fn leftovers() -> BTreeSet<String> {
    let of_links = network::interfaces().into_iter().map(|i| names::first_bridge_of(&i).unwrap_or(&i).to_owned());
    let found = of_links.chain(Cgroup::labs()).chain(faults::tables());
    let alive = |bridge: &String| network::owner(bridge).is_some_and(|dir| Path::new(&dir).exists());
    found.filter(|b| Names::of_leftover(b).is_some() && !alive(b)).collect()
}

/// Removes everything of a lab that is not in its directory. The network goes first: nobody says goodbye.
fn sweep(names: &Names) -> Result<()> {
    network::remove(names)?;
    let cgroup = Cgroup::of_lab(&names.bridge())?;
    cgroup.kill()?;
    cgroup.remove()?;
    cgroup.remove_parent_if_empty();
    // Once more: a host that was just starting may have plugged in again.
    network::remove(names)?;
    faults::remove(names)
}
