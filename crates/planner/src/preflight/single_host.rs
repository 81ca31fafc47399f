//! Checks that need only one host's facts.

use model::{Cluster, Host};
use wire::version::VersionRecord;
use wire::{Facts, Note};

use super::{Check, Severity};

/// Free disk space and memory of hosts that store data, in MiB: an error below the first value, a warning below the
/// second. etcd's store alone may grow to 4 GiB, and a joining Galera member temporarily holds its data twice.
const DISK_THRESHOLDS_MIB: (u64, u64) = (2 * 1024, 10 * 1024);
const MEMORY_THRESHOLDS_MIB: (u64, u64) = (512, 2 * 1024);

/// The operating systems that Quorate is tested on. On others, the package versions decide.
const TESTED_SYSTEMS: [(&str, &str); 2] = [("debian", "12"), ("debian", "13")];
const TESTED_WITH_IMAGE: (&str, &str) = ("debian", "11");

pub(super) fn check(check: &mut Check<'_>) {
    for (host, facts) in check.hosts() {
        check_membership(check, host, facts);
        check_system(check, host, facts);
        if stores_data(check.cluster, host) {
            let note = |code: &str| Note::new(code).with("free", facts.disk_free_mib);
            match facts.disk_free_mib {
                free if free < DISK_THRESHOLDS_MIB.0 => check.add_for_host(
                    Severity::Error,
                    host,
                    note("preflight-disk-full").with("need", DISK_THRESHOLDS_MIB.0),
                ),
                free if free < DISK_THRESHOLDS_MIB.1 => check.add_for_host(
                    Severity::Warning,
                    host,
                    note("preflight-disk-tight").with("want", DISK_THRESHOLDS_MIB.1),
                ),
                _ => {}
            }
            let note = |code: &str| Note::new(code).with("memory", facts.memory_mib);
            match facts.memory_mib {
                memory if memory < MEMORY_THRESHOLDS_MIB.0 => {
                    check.add_for_host(
                        Severity::Error,
                        host,
                        note("preflight-memory-short").with("need", MEMORY_THRESHOLDS_MIB.0),
                    );
                }
                memory if memory < MEMORY_THRESHOLDS_MIB.1 => {
                    check.add_for_host(
                        Severity::Warning,
                        host,
                        note("preflight-memory-tight").with("want", MEMORY_THRESHOLDS_MIB.1),
                    );
                }
                _ => {}
            }
            check_buffer_pool(check, host, facts);
        }
    }
}

/// A database server reserves its buffer pool at startup, and is killed when an oversized pool fills up.
fn check_buffer_pool(check: &mut Check<'_>, host: &Host, facts: &Facts) {
    let pool =
        components::components_on_host(check.cluster, host).find_map(|c| c.preflight().buffer_pool_mib(check.cluster));
    let Some(pool) = pool else { return };
    let severity = match u64::from(pool) {
        // The host is too small for any pool, which is already reported.
        _ if facts.memory_mib < MEMORY_THRESHOLDS_MIB.0 => return,
        pool if pool >= facts.memory_mib => Severity::Error,
        // Connections, the rest of the server and the host itself need the remaining fifth.
        pool if pool > facts.memory_mib / 5 * 4 => Severity::Warning,
        _ => return,
    };
    let note = Note::new("preflight-buffer-pool").with("pool", pool).with("memory", facts.memory_mib);
    check.add_for_host(severity, host, note);
}

/// Checks that the host belongs to no other cluster or later version, and has the name and address given in the file.
fn check_membership(check: &mut Check<'_>, host: &Host, facts: &Facts) {
    if let Some(other) = facts.cluster.as_ref().filter(|c| **c != check.cluster.name) {
        check.add_for_host(Severity::Error, host, Note::new("preflight-other-cluster").with("cluster", other));
    }
    if let Some(Err(refusal)) = facts.version.as_ref().map(|it| VersionRecord::current().require_may_change(it)) {
        check.add_for_host(Severity::Error, host, refusal);
    }
    let hostname = facts.hostname.to_ascii_lowercase();
    if hostname.split('.').next() != Some(host.name.as_str()) {
        check.add_for_host(Severity::Warning, host, Note::new("preflight-hostname").with("hostname", &facts.hostname));
    }
    if !facts.interfaces.iter().any(|i| i.addresses.iter().any(|(a, _)| *a == host.address)) {
        let found: Vec<_> = facts
            .interfaces
            .iter()
            .flat_map(|i| i.addresses.iter().map(move |(a, _)| (i, a)))
            .filter(|(_, a)| !a.is_loopback())
            .map(|(i, a)| format!("{a} ({})", i.name))
            .collect();
        let found = if found.is_empty() { "—".to_owned() } else { found.join(", ") };
        check.add_for_host(
            Severity::Error,
            host,
            Note::new("preflight-no-interface").with("address", host.address).with("found", found),
        );
    }
}

/// Checks for root access, systemd and a tested operating system.
fn check_system(check: &mut Check<'_>, host: &Host, facts: &Facts) {
    if !facts.root {
        check.add_for_host(Severity::Error, host, Note::new("preflight-not-root").with("user", &host.ssh.user));
    }
    if !facts.systemd {
        check.add_for_host(Severity::Error, host, Note::new("preflight-no-systemd"));
    }
    let uses_image = matches!(check.cluster.engines, Some(model::Engines::Image { .. }));
    let system = (facts.os.as_str(), facts.os_version.as_str());
    if !(TESTED_SYSTEMS.contains(&system) || (uses_image && system == TESTED_WITH_IMAGE)) {
        // An image has the tested engines; only the surrounding system is untested.
        let code = if uses_image { "preflight-os-around" } else { "preflight-os-untested" };
        let note = Note::new(code).with("os", &facts.os).with("version", &facts.os_version);
        check.add_for_host(Severity::Warning, host, note);
    }
}

fn stores_data(cluster: &Cluster, host: &Host) -> bool {
    components::components_on_host(cluster, host).any(|c| c.data_unit().is_some())
}
