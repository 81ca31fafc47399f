//! Uninstalls from this host: reverts exactly the resources in its manifest, in reverse order of creation.

use std::fs;
use std::path::Path;

use host_database::mariadb;
use host_database::replication::managed_unit;
use host_storage::glusterfs::brick;
use host_system::resources::unit;
use host_system::store::{self, Entry, OriginalState, Store};
use host_system::{Error, command, image, journal, systemd};
use wire::PROGRAM;

use crate::{faults, units};

/// Reverts all of the cluster's resources. Returns the keys of the removed and of the kept resources.
///
/// Resumable: an entry is removed from the manifest only after it was reverted.
pub fn uninstall(store: &Store, cluster: &str, delete_data: bool) -> Result<(Vec<String>, Vec<String>), Error> {
    // The helper of a killed CLI may still be uninstalling. The state directory's own lock is taken per entry.
    let _lock = fs::File::open(store.root().join(journal::FILE_NAME)).and_then(|file| file.lock().map(|()| file));
    let Some(manifest) = store.manifest()? else { return Ok((vec![], vec![])) };
    if manifest.cluster != cluster {
        let note = wire::Note::new("withdraw-other-cluster").with("cluster", &manifest.cluster).with("asked", cluster);
        return Err(Error::Noted(note));
    }
    managed_unit::adopt_unrecorded(store, cluster)?;
    let manifest = store.manifest()?.unwrap_or(manifest);
    let (mut removed, mut kept) = (Vec::new(), Vec::new());
    let shared_files = brick::data_directory().into_iter().chain(host_storage::ganesha::server::exported_directory());
    kept.extend(shared_files.map(|path| format!("data:{}", path.display())));
    kept.extend(host_registry::data_directory().map(|path| format!("data:{path}")));
    if manifest.entries.iter().any(|entry| entry.key.strip_prefix("unit:") == Some(mariadb::UNIT)) {
        kept.push(format!("data:{}", mariadb::DATA_DIR));
    }
    // Drill faults must end with the cluster, and their undo services need the state directory.
    faults::undo_all(store)?;
    // An import's worker is not in the manifest, because it normally removes itself.
    host_import::uninstall_worker()?;
    // Units first, so that nothing is running when its files are removed.
    let (units, rest): (Vec<_>, Vec<_>) = manifest.entries.into_iter().partition(|e| e.key.starts_with("unit:"));
    // Supervisors before the other units, which they would restart.
    let supervisors = [components::AGENT_UNIT, components::GALERA_RECOVERY_UNIT].map(Some);
    let (agent, units): (Vec<_>, Vec<_>) =
        units.into_iter().partition(|e| supervisors.contains(&e.key.strip_prefix("unit:")));
    for entry in agent.into_iter().chain(units.into_iter().rev()).chain(rest.into_iter().rev()) {
        if revert_entry(store, &entry)? {
            removed.push(entry.key.clone())
        } else if !is_virtual_ip(&entry.key) && !is_absent_unit(&entry.key) {
            kept.push(entry.key.clone())
        }
        store.remove_from_manifest(&entry.key)?;
    }
    for path in components::all().iter().flat_map(|component| component.descriptor().data_directories) {
        if Path::new(path).exists() {
            if delete_data {
                fs::remove_dir_all(path).map_err(Error::file("cannot remove", path))?;
                removed.push(format!("data:{path}"));
            } else {
                kept.push(format!("data:{path}"));
            }
        }
    }
    systemd::reload()?;
    image::remove()?;
    // This also deletes the helper's own binary, which the running process no longer needs.
    store.remove()?;
    crate::revert::discard_all();
    let _ = fs::remove_dir_all(wire::RUNTIME_DIR);
    Ok((removed, kept))
}

/// Whether the resource is a virtual IP, which may have moved to another host. It is then not reported as kept.
fn is_virtual_ip(key: &str) -> bool {
    key.starts_with("address:")
}

/// The manifest can list units that had to be stopped but were never installed, such as another time service.
fn is_absent_unit(key: &str) -> bool {
    key.strip_prefix("unit:").is_some_and(|name| !host_system::systemd::unit(name).exists)
}

/// Reverts one resource that is no longer desired. Returns whether anything was removed or restored.
pub fn revert_leftover(store: &Store, key: &str) -> Result<bool, Error> {
    let entry = store.manifest()?.and_then(|m| m.entries.into_iter().find(|e| e.key == key));
    let Some(entry) = entry else { return Ok(false) };
    if key.strip_prefix("file:").is_some_and(|path| path.starts_with(unit::DIRECTORY)) {
        unit::mark_reload_pending()?;
    }
    // Without a local database server, an import worker would never learn that its import has ended.
    if key.strip_prefix("unit:") == Some(mariadb::UNIT) {
        host_import::uninstall_worker()?;
    }
    if let Some(package) = components::installed::package_of_tmpfiles_key(key) {
        image::forget(store, package)?;
    }
    key.strip_prefix("file:").into_iter().for_each(crate::revert::save_leftover);
    let reverted = revert_entry(store, &entry)?;
    store.remove_from_manifest(key)?;
    Ok(reverted)
}

/// Reverts one entry. Returns whether anything was removed or restored.
fn revert_entry(store: &Store, entry: &Entry) -> Result<bool, Error> {
    let Some((kind, name)) = entry.key.split_once(':') else { return Ok(false) };
    match (kind, &entry.before) {
        // Removed even if the labels existed before, because only an earlier cluster can have left them.
        ("selinux", _) => host_system::resources::selinux::remove(),
        (_, OriginalState::Present) => Ok(false),
        ("unit", OriginalState::Unit { enabled, active }) => {
            let current = host_system::systemd::unit(name);
            if !current.exists {
                return Ok(false);
            }
            let active = *active && !managed_unit::is_agent_managed(name);
            // Stop even an inactive unit, because its start may be queued on a host that is still booting.
            if !active {
                units::stop_without_peers(name)?;
            }
            // Pods outlive their kubelet.
            if name == wire::kubernetes::KUBELET {
                host_kubernetes::reset()?;
            }
            // Stopping the fencing service leaves its firewall rules in place.
            if name == wire::singleton::FENCE_UNIT {
                host_service::singleton::fence::remove_rules()?;
            }
            // A service outlives the timer that started it.
            if let Some(service) = name.strip_suffix(".timer").map(|stem| format!("{stem}.service"))
                && !active
                && host_system::systemd::unit(&service).active != "inactive"
            {
                mariadb::systemctl("stop", &service)?;
                let _ = command::run("systemctl", &["reset-failed", &service], command::DEFAULT_TIMEOUT);
            }
            if current.enabled != *enabled {
                unit::enable(name, *enabled)?;
            }
            if active && current.active != "active" {
                // It ran before Quorate was installed. Its own configuration is restored later, so this may fail.
                let _ = mariadb::systemctl("start", name);
            }
            Ok(true)
        }
        ("file", OriginalState::Nothing) => remove_file(Path::new(name)),
        ("program", _) => {
            let removed = remove_file(Path::new(PROGRAM))?;
            // The directory was created with the link. It stays if it contains other files.
            let _ = Path::new(PROGRAM).parent().map(fs::remove_dir);
            Ok(removed)
        }
        ("file", OriginalState::File { sha256, mode, owner, group }) => {
            let content = store.read_replaced(sha256)?;
            store::replace_with(Path::new(name), &content, *mode, |f| {
                host_system::resources::set_owner(f, owner, group)
            })?;
            Ok(true)
        }
        ("directory", OriginalState::Nothing) => match fs::remove_dir(name) {
            Ok(()) => Ok(true),
            // It contains files that Quorate did not create.
            Err(_) => Ok(false),
        },
        ("owner", _) if !Path::new(name).exists() => Ok(false),
        ("directory" | "owner", OriginalState::Directory { mode, owner, group }) => {
            host_system::resources::set_attributes(Path::new(name), owner, group, *mode)?;
            Ok(true)
        }
        ("block", _) => {
            if let Some((path, marker)) = name.rsplit_once(':') {
                host_system::resources::remove_block(Path::new(path), marker)?;
            }
            Ok(true)
        }
        ("mountPoint", before) => {
            Ok(host_storage::mount_point::revert(Path::new(name), *before == OriginalState::Nothing))
        }
        (wire::upstream::RESOURCE_KIND, _) => host_kubernetes::upstream::remove(name),
        ("openings", _) => host_system::firewall::revert(store),
        // Without the agent, this nftables table would keep the database's client port closed.
        ("gate", OriginalState::Nothing) => Ok(command::run(
            "nft",
            &["delete", "table", "inet", wire::database::replication::NFTABLES_TABLE],
            command::DEFAULT_TIMEOUT,
        )?
        .success()),
        ("address", OriginalState::Nothing) => {
            let Ok(vip) = name.parse::<ipnet::IpNet>() else { return Ok(false) };
            let Some(interface) = host_system::addresses::interface_of(vip.addr()) else { return Ok(false) };
            host_system::vip::Vip { address: vip.addr(), prefix: vip.prefix_len(), interface }.release().map(|()| true)
        }
        ("command", OriginalState::Unset { run }) => host_system::resources::command::revert(run),
        ("sysctl", OriginalState::Value { text }) => host_system::resources::set_kernel(name, text).map(|()| true),
        ("user", OriginalState::Nothing) => {
            // A user that still has processes is kept; all of Quorate's have been stopped by now.
            Ok(command::run("userdel", &[name], command::DEFAULT_TIMEOUT)?.success())
        }
        // Binaries from the engine image are removed with the image.
        ("package", _) => host_system::image::provides(store, name),
        // Data and packages are kept: other software may use a package by now, and data never belongs to Quorate.
        _ => Ok(false),
    }
}

fn remove_file(path: &Path) -> Result<bool, Error> {
    match fs::remove_file(path) {
        Ok(()) => Ok(true),
        Err(e) if e.kind() == std::io::ErrorKind::NotFound => Ok(false),
        Err(e) => Err(Error::file("cannot remove", path)(e)),
    }
}
