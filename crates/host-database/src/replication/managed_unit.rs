//! The database's systemd unit, which only the agent starts and stops. systemd does not start it at boot, because each
//! start needs a role: primary or replica.

use std::fs;
use std::path::Path;

use host_system::mounts::find_unmounted;
use host_system::procfs::Process;
use host_system::resources::{change, from_changes, unit};
use host_system::store::{OriginalState, Store};
use host_system::{Error, procfs, systemd};
use wire::database::replication::{AgentReply, AgentRequest, DATA_FILE, MemberState};
use wire::{Difference, Note, UnitEffect};

use crate::mariadb::{DATA_DIR, UNIT};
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
    if !unit::is_running_state(&unit.active) {
        changes.push(change("active", &unit.active, "active"));
    }
    if let Some(effect) = store.pending_effects()?.get(name) {
        changes.push(change("owes", unit::effect_name(*effect), ""));
    }
    if has_new_disk(store, name)? {
        changes.push(change("data", "none", "a copy of the primary's"));
    }
    Ok(from_changes(changes))
}

/// Whether this cluster's server has lost its data with its disk: the directory is empty, and no filesystem is waiting
/// to be mounted. `apply` then requests a clone. The agent never does so by itself, because a disk that is merely
/// missing may hold the only copy.
fn has_new_disk(store: &Store, name: &str) -> Result<bool, Error> {
    let Ok(entries) = fs::read_dir(DATA_DIR) else { return Ok(false) };
    let is_empty = entries.flatten().all(|entry| entry.file_name() == "lost+found");
    Ok(is_empty && store.owns(&format!("unit:{name}"))? && find_unmounted(Path::new(DATA_DIR)).is_none())
}

/// Records ownership of a server that is already in its desired state, because the agent started it in an interrupted
/// run.
pub fn adopt(store: &Store, cluster: &str, name: &str, address: Option<&str>) -> Result<(), Error> {
    store.record_original(cluster, &format!("unit:{name}"), || {
        Ok(OriginalState::Unit { enabled: false, active: false })
    })?;
    own_gate_and_address(store, cluster, address)
}

/// Records ownership of the resources that the agent has created outside any `apply` step: virtual IPs that were
/// configured later without a change to the server, and a server that the agent started before its step ran.
pub fn adopt_unrecorded(store: &Store, cluster: &str) -> Result<(), Error> {
    if !store.owns(&format!("unit:{}", components::AGENT_UNIT))? {
        return Ok(());
    }
    for vip in agent::replication().iter().flat_map(|config| config.vip.iter().chain(&config.former_vips)) {
        own_gate_and_address(store, cluster, Some(&format!("{}/{}", vip.address, vip.prefix)))?;
    }
    let is_recorded = store.owns(&format!("unit:{UNIT}"))?;
    if is_recorded || !is_agent_managed(UNIT) || !unit::is_running_state(&systemd::unit(UNIT).active) {
        return Ok(());
    }
    adopt(store, cluster, UNIT, None)
}

/// Whether the agent has started this unit's server. It may have done so before the unit's earlier state was recorded.
pub fn is_agent_managed(name: &str) -> bool {
    name == UNIT && Path::new(DATA_DIR).join(DATA_FILE).exists()
}

/// Records ownership of the nftables rules and the virtual IP, which the agent creates.
fn own_gate_and_address(store: &Store, cluster: &str, address: Option<&str>) -> Result<(), Error> {
    store.record_original(cluster, "gate:database", || Ok(OriginalState::Nothing))?;
    match address {
        Some(address) => store.record_original(cluster, &format!("address:{address}"), || Ok(OriginalState::Nothing)),
        None => Ok(()),
    }
}

/// Stops a server that needs a restart, or that Quorate did not start. The agent then starts it in its role.
pub fn apply(store: &Store, cluster: &str, name: &str, address: Option<&str>) -> Result<(), Error> {
    let before = systemd::unit(name);
    let is_owned = store.owns(&format!("unit:{name}"))?;
    if !is_owned {
        crate::mariadb::initialize_if_empty()?;
    }
    unit::disable_at_boot(store, cluster, name)?;
    own_gate_and_address(store, cluster, address)?;
    let pending_effect = store.pending_effects()?.get(name).copied();
    if unit::is_running_state(&before.active) {
        if !is_owned {
            stop(name)?;
        } else if pending_effect == Some(UnitEffect::Restart) {
            super::handover::release_roles()?;
            stop(name)?;
        } else if pending_effect == Some(UnitEffect::Reload) {
            mariadb::systemctl("reload", name)?;
        }
    } else if has_new_disk(store, name)?
        && let Ok(AgentReply::Refused(why)) = agent::send_request(&AgentRequest::Rebuild {})
    {
        return Err(Error::Noted(why));
    }
    store.clear_pending_effect(name)
}

/// Stops the running server. The agent restarts it as soon as its last process has exited, possibly before systemd
/// notices. systemd then reports the stop as cancelled, although it has succeeded.
fn stop(name: &str) -> Result<(), Error> {
    let before = procfs::unit_processes(name)?;
    match mariadb::systemctl("stop", name) {
        Err(_) if !before.is_empty() && before.iter().all(Process::has_exited) => Ok(()),
        result => result,
    }
}

/// Fails if the local server is replicated and is not the writable primary. Root bypasses `read_only`, and an errant
/// transaction would break the replica's replication.
pub fn require_primary() -> Result<(), Error> {
    if !is_agent_managed(UNIT) {
        return Ok(());
    }
    match agent::status() {
        Ok(status) if status.state == MemberState::Primary && status.server.writable => Ok(()),
        Ok(status) => {
            let leader = status.leader.unwrap_or_else(|| "-".to_owned());
            Err(Error::Noted(Note::not_primary(&leader)))
        }
        Err(error) => Err(Error::Noted(Note::new("replication-agent-silent").with("error", error))),
    }
}
