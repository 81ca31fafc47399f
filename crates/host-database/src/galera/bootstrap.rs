//! Seeds a new Galera cluster without a first node and without copying any state.
//!
//! Before its first start, every member gets the cluster's identity (`grastate.dat`, position 0) and the full list of
//! members (`gvwstate.dat`). Galera's primary-component recovery then forms the cluster only when *all* listed members
//! are connected: if a host is missing, the members wait and never form a second cluster. All members start from the
//! pristine data directory of the same package, so there is nothing to transfer.

use std::fs;
use std::path::Path;

use host_system::resources::{set_owner, unit};
use host_system::{Error, store, systemd};
use wire::{GaleraSeed, Note};

use super::position_lock::PositionLock;
use crate::mariadb;
use crate::mariadb::{DATA_DIR, UNIT, foreign_schemas};

/// Whether this data directory has ever been part of a primary component. Galera creates its tables in the first one.
pub fn has_formed() -> bool {
    ["wsrep_cluster.ibd", "wsrep_cluster.frm"].iter().any(|f| Path::new(DATA_DIR).join("mysql").join(f).exists())
}

/// Sets `safe_to_bootstrap` on this stopped member.
pub fn set_safe_to_bootstrap() -> Result<(), Error> {
    PositionLock::local().wait();
    if is_running(&systemd::unit(UNIT).active) {
        // The member has started meanwhile, so it will not bootstrap, whether or not it has joined a cluster.
        return Ok(());
    }
    let path = Path::new(DATA_DIR).join("grastate.dat");
    let text = match fs::read_to_string(&path) {
        Ok(text) => text,
        // Without the file, Galera does not require `safe_to_bootstrap`.
        Err(e) if e.kind() == std::io::ErrorKind::NotFound => return Ok(()),
        Err(e) => return Err(Error::file("cannot read", &path)(e)),
    };
    store::replace_with(&path, with_safe_to_bootstrap(&text).as_bytes(), 0o660, |f| set_owner(f, "mysql", "mysql"))
}

/// Like [`set_safe_to_bootstrap`], but with a new cluster identity. With the old one, new writes would reuse sequence
/// numbers that other members have for different writes. Such a member would receive only later writes, and be synced
/// with different rows.
pub fn reset_cluster_identity() -> Result<(), Error> {
    const RANDOM_UUID: &str = "/proc/sys/kernel/random/uuid";
    PositionLock::local().wait();
    if is_running(&systemd::unit(UNIT).active) {
        return Ok(());
    }
    let identity = fs::read_to_string(RANDOM_UUID).map_err(Error::file("cannot read", RANDOM_UUID))?;
    let (data, state) = (Path::new(DATA_DIR), saved_state(identity.trim(), true));
    store::replace_with(&data.join("grastate.dat"), state.as_bytes(), 0o660, |f| set_owner(f, "mysql", "mysql"))?;
    for name in ["galera.cache", "gvwstate.dat"] {
        let _ = fs::remove_file(data.join(name));
    }
    Ok(())
}

/// The contents of `grastate.dat` at position 0.
fn saved_state(cluster: &str, safe_to_bootstrap: bool) -> String {
    format!(
        "# GALERA saved state\nversion: 2.1\nuuid:    {cluster}\nseqno:   0\nsafe_to_bootstrap: {}\n",
        u8::from(safe_to_bootstrap)
    )
}

fn is_running(active: &str) -> bool {
    !matches!(active, "inactive" | "failed" | "")
}

fn with_safe_to_bootstrap(text: &str) -> String {
    let line = |l: &str| if l.starts_with("safe_to_bootstrap:") { "safe_to_bootstrap: 1\n" } else { l }.to_owned();
    text.split_inclusive('\n').map(line).collect()
}

/// Writes the seed into a pristine data directory; refuses any other.
pub fn seed(member: &str, members: &[String], seed: Option<&GaleraSeed>) -> Result<(), Error> {
    let Some(seed) = seed else {
        return Err(Error::Other("the step is missing the Galera member identities".to_owned()));
    };
    if has_formed() {
        return Err(Error::Noted(Note::new("galera-already-formed").with("host", member)));
    }
    let foreign = foreign_schemas();
    if !foreign.is_empty() {
        return Err(Error::Noted(
            Note::new("galera-foreign-data").with("hosts", member).with("schemas", foreign.join(", ")),
        ));
    }
    let state = systemd::unit(UNIT).active;
    if state != "inactive" {
        if state == "active" {
            // The package's own server, started by the distribution: it closes its data cleanly.
            mariadb::systemctl("stop", UNIT)?;
        } else {
            // The server waits for peers with an older seed. It has no data open, and ignores a request to stop.
            unit::kill(UNIT)?;
        }
        if has_formed() {
            return Err(Error::Noted(Note::new("galera-already-formed").with("host", member)));
        }
    }
    let Some(own_uuid) = seed.members.get(member) else {
        return Err(Error::Other(format!("the Galera bootstrap state does not list {member}")));
    };
    crate::mariadb::initialize_if_empty()?;
    let data = Path::new(DATA_DIR);
    for name in ["galera.cache", "gvwstate.dat", "grastate.dat"] {
        let _ = fs::remove_file(data.join(name));
    }
    let member_lines: Vec<String> =
        members.iter().filter_map(|m| seed.members.get(m)).map(|uuid| format!("member: {uuid} 0\n")).collect();
    let first = members.iter().filter_map(|m| seed.members.get(m)).min().map_or("", String::as_str);
    let view =
        format!("my_uuid: {own_uuid}\n#vwbeg\nview_id: 3 {first} 1\nbootstrap: 0\n{}#vwend\n", member_lines.concat());
    let state = saved_state(&seed.cluster, false);
    for (name, content) in [("gvwstate.dat", view), ("grastate.dat", state)] {
        store::replace_with(&data.join(name), content.as_bytes(), 0o660, |f| set_owner(f, "mysql", "mysql"))?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn setting_safe_to_bootstrap_changes_nothing_else() {
        let state = "# GALERA saved state\nversion: 2.1\nuuid:    u\nseqno:   29\nsafe_to_bootstrap: 0\n";
        assert_eq!(with_safe_to_bootstrap(state), state.replace("bootstrap: 0", "bootstrap: 1"));
        assert_eq!(with_safe_to_bootstrap(&with_safe_to_bootstrap(state)), with_safe_to_bootstrap(state));
    }
}
