//! A unit that the agent starts and stops: not at boot, not by systemd, only in a role.

use std::fs;
use std::path::Path;

use host_system::mounts::unmounted;
use host_system::procfs::Process;
use host_system::resources::{change, differs, unit};
use host_system::store::{Before, Store};
use host_system::{Error, procfs, systemd};
use wire::database::replication::{Ask, DATA_FILE, MemberState, Told};
use wire::{Difference, Note, UnitEffect};

use crate::mariadb::{DATA, UNIT};
use crate::{agent, mariadb};

pub fn observe(store: &Store, name: &str) -> Result<Difference, Error> {
    let unit = systemd::unit(name);
    if !unit.exists {
        return Ok(Difference::Missing);
    }
    let mut changes = Vec::new();
    if unit.enabled {
        changes.push(change("enabled", true, false));
    }
    if !unit::runs(&unit.active) {
        changes.push(change("active", &unit.active, "active"));
    }
    if let Some(effect) = store.debts()?.get(name) {
        changes.push(change("owes", unit::word(*effect), ""));
    }
    if has_new_disk(store, name)? {
        changes.push(change("data", "none", "a copy of the primary's"));
    }
    Ok(differs(changes))
}

/// Whether this cluster's server has lost its data with its disk: nothing is there, and no filesystem waits to be mounted.
/// `apply` has them copied. The agent alone does not: a disk that is merely missing may hold the only data.
fn has_new_disk(store: &Store, name: &str) -> Result<bool, Error> {
    let Ok(entries) = fs::read_dir(DATA) else { return Ok(false) };
    let bare = entries.flatten().all(|entry| entry.file_name() == "lost+found");
    Ok(bare && store.owns(&format!("unit:{name}"))? && unmounted(Path::new(DATA)).is_none())
}

/// Notes, of a server that is as it must be, that it is this cluster's: a run that was cut off had the agent start it.
pub fn adopt(store: &Store, cluster: &str, name: &str, address: Option<&str>) -> Result<(), Error> {
    store.own(cluster, &format!("unit:{name}"), || Ok(Before::Unit { enabled: false, active: false }))?;
    own_ways(store, cluster, address)
}

/// Notes what the agent has made without any step: the addresses that it was told since, which concern no server, and a server
/// that it has started as soon as it ran itself.
pub fn adopt_unnoted(store: &Store, cluster: &str) -> Result<(), Error> {
    if !store.owns(&format!("unit:{}", components::AGENT_UNIT))? {
        return Ok(());
    }
    for vip in agent::replication().iter().flat_map(|told| told.vip.iter().chain(&told.former_vips)) {
        own_ways(store, cluster, Some(&format!("{}/{}", vip.address, vip.prefix)))?;
    }
    let noted = store.owns(&format!("unit:{UNIT}"))?;
    if noted || !is_piloted(UNIT) || !unit::runs(&systemd::unit(UNIT).active) {
        return Ok(());
    }
    adopt(store, cluster, UNIT, None)
}

/// Whether the agent has started this unit's server. It may have done so before the unit's earlier state was recorded.
pub fn is_piloted(name: &str) -> bool {
    name == UNIT && Path::new(DATA).join(DATA_FILE).exists()
}

/// What the agent makes on the host for clients of the server.
fn own_ways(store: &Store, cluster: &str, address: Option<&str>) -> Result<(), Error> {
    store.own(cluster, "gate:database", || Ok(Before::Nothing))?;
    match address {
        Some(address) => store.own(cluster, &format!("address:{address}"), || Ok(Before::Nothing)),
        None => Ok(()),
    }
}

/// Ends a server that owes a restart, or that somebody else has started; the agent starts it again, in its role.
pub fn apply(store: &Store, cluster: &str, name: &str, address: Option<&str>) -> Result<(), Error> {
    let before = systemd::unit(name);
    let ours = store.owns(&format!("unit:{name}"))?;
    if !ours {
        crate::mariadb::initialize_if_empty()?;
    }
    unit::take_over(store, cluster, name)?;
    own_ways(store, cluster, address)?;
    let owes = store.debts()?.get(name).copied();
    if unit::runs(&before.active) {
        if !ours {
            stop(name)?;
        } else if owes == Some(UnitEffect::Restart) {
            super::relief::wait()?;
            stop(name)?;
        } else if owes == Some(UnitEffect::Reload) {
            mariadb::systemctl("reload", name)?;
        }
    } else if has_new_disk(store, name)?
        && let Ok(Told::Refused(why)) = agent::ask(&Ask::Rebuild {})
    {
        return Err(Error::Noted(why));
    }
    store.settle(name)
}

/// Ends the server that runs now. The agent starts it again as soon as its last process is gone, which may be before systemd
/// has noted the end: then systemd calls the stop cancelled, and it was done all the same.
fn stop(name: &str) -> Result<(), Error> {
    let before = procfs::processes(name)?;
    match mariadb::systemctl("stop", name) {
        Err(_) if !before.is_empty() && before.iter().all(Process::gone) => Ok(()),
        done => done,
    }
}

/// Refuses to write into a server of a replicated database that is not its primary: root may write where `read_only` keeps
/// everybody else out, and a replica's own transactions would end its following.
pub fn only_primary() -> Result<(), Error> {
    if !is_piloted(UNIT) {
        return Ok(());
    }
    match agent::status() {
        Ok(status) if status.state == MemberState::Primary && status.server.writable => Ok(()),
        Ok(status) => {
            let leader = status.leader.unwrap_or_else(|| "-".to_owned());
            Err(Error::Noted(Note::elsewhere(&leader)))
        }
        Err(silent) => Err(Error::Noted(Note::new("replication-agent-silent").with("error", silent))),
    }
}
