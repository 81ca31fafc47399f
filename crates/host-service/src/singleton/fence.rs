//! Fencing on a GlusterFS brick host: nftables rejects the hosts that, according to etcd, may run a singleton service
//! without its lease.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::path::{Path, PathBuf};
use std::time::Duration;
use std::{fs, thread};

use components::SingletonConfig;
use failover::singleton::{Key, Records};
use host_system::json_file::{publish, read};
use host_system::probes::unit;
use host_system::processes::binary_was_replaced;
use host_system::{Error, clock, command, store};
use net::probes::ProbeResult;
use serde::{Deserialize, Serialize};
use wire::singleton::{FENCE_CONFIG, FENCE_UNIT, FENCED};
use wire::storage::PORT;
use wire::{Note, STATE_DIR};

use super::{EtcdConnection, ROUND_INTERVAL, records, release};

const TABLE: &str = "inet quorate_fence";
const STATUS_FILE: &str = "/run/quorate-fence/seen.json";
/// While any host is fenced, the rules are reloaded at this interval, because a firewall reload may flush them.
const RELOAD_INTERVAL: Duration = Duration::from_secs(1);
/// How long syncs with etcd may fail, which is longer than an etcd election. Also the timeout for `nft`.
const SYNC_TIMEOUT: Duration = Duration::from_secs(6);

/// Addresses by `SERVICE/HOST`.
type FencedAddresses = BTreeMap<String, Vec<IpAddr>>;

#[derive(Debug, Default, Serialize, Deserialize)]
struct FenceFacts {
    /// The time of the last successful sync with etcd.
    at: Duration,
    error: Option<String>,
    /// The addresses that are fenced.
    refused: FencedAddresses,
}

/// The file that stores the fenced hosts for the next boot, when the brick may be up before etcd.
fn saved_path() -> PathBuf {
    Path::new(STATE_DIR).join("fenced.json")
}

fn addresses_to_fence(site: &SingletonConfig, all: &[(String, Records)]) -> FencedAddresses {
    // A permanently lost host never deletes its key, and another host may get its address.
    let is_reassigned =
        |host: &str, address: &IpAddr| site.addresses.iter().any(|(other, own)| own == address && other != host);
    let for_service = |(service, records): &(String, Records)| {
        let for_host = |(host, runs): (&String, &failover::singleton::RunningServer)| {
            let addresses: Vec<_> =
                runs.addresses.iter().filter(|a| a.is_ipv4() && !is_reassigned(host, a)).copied().collect();
            (format!("{service}/{host}"), addresses)
        };
        records.hosts_to_fence().map(for_host).filter(|(_, addresses)| !addresses.is_empty()).collect::<Vec<_>>()
    };
    all.iter().flat_map(for_service).collect()
}

/// Rejects with a reset, because dropped packets would be retransmitted after the fence is lifted.
fn rules(refused: &FencedAddresses) -> String {
    let addresses: BTreeSet<_> = refused.values().flatten().collect();
    let rule = |address| format!("add rule {TABLE} input ip saddr {address} tcp dport {PORT} reject with tcp reset\n");
    let chain = format!("add chain {TABLE} input {{ type filter hook input priority -20; }}");
    format!("add table {TABLE}\nflush table {TABLE}\n{chain}\n{}", addresses.into_iter().map(rule).collect::<String>())
}

fn load(refused: &FencedAddresses) -> Result<(), Error> {
    command::run_checked("nft", &[&rules(refused)], SYNC_TIMEOUT).map(drop)
}

/// Restores the last saved rules.
pub fn restore_rules() -> Result<(), Error> {
    load(&read(saved_path()).unwrap_or_default())
}

/// Removes the rules and their state, when the unit is uninstalled.
pub fn remove_rules() -> Result<(), Error> {
    let _ = fs::remove_file(saved_path());
    let _ = Path::new(STATUS_FILE).parent().map(fs::remove_dir_all);
    command::run_checked("nft", &[&format!("add table {TABLE}\ndelete table {TABLE}")], SYNC_TIMEOUT).map(drop)
}

/// Syncs the rules with etcd until the binary is replaced.
pub fn watch() -> Result<(), Error> {
    let mut connection = EtcdConnection::new(FENCE_CONFIG.into())?;
    let mut facts = FenceFacts { at: clock::now(), error: None, refused: read(saved_path()).unwrap_or_default() };
    let mut loaded = clock::now();
    while !binary_was_replaced() {
        connection.refresh();
        facts.error =
            sync_rules(&mut connection, &mut facts.refused).err().map(|error| net::sanitize_line(&error.to_string()));
        if facts.error.is_none() {
            facts.at = clock::now();
        }
        if !facts.refused.is_empty() && clock::now() >= loaded + RELOAD_INTERVAL {
            load(&facts.refused)?;
            loaded = clock::now();
        }
        publish(STATUS_FILE, &facts)?;
        thread::sleep(ROUND_INTERVAL);
    }
    Ok(())
}

/// Loads and saves the rules. Only then, when they would survive a power loss, confirms that to the lease holder.
fn sync_rules(connection: &mut EtcdConnection, refused: &mut FencedAddresses) -> Result<(), Error> {
    let etcd_error = |error| Error::Other(format!("etcd: {error}"));
    let range = connection.range().map_err(etcd_error)?;
    let all: Vec<_> =
        connection.site.services.iter().map(|service| (service.clone(), records(service, &range))).collect();
    let (wanted, host) = (addresses_to_fence(&connection.site, &all), connection.site.host.clone());
    let unacknowledged: Vec<_> = all.iter().filter(|(_, records)| records.awaits_confirmation(&host)).collect();
    if wanted != *refused || !unacknowledged.is_empty() {
        load(&wanted)?;
        store::replace(&saved_path(), &serde_json::to_vec(&wanted).unwrap_or_default(), 0o644)?;
        tracing::info!(refused = ?wanted, "changed");
        *refused = wanted;
    }
    release::release_abandoned(connection, &range).map_err(etcd_error)?;
    unacknowledged.into_iter().try_for_each(|(service, _)| {
        let (key, revision) = (Key::Fenced(&host).path(service), range.revision.to_string());
        connection.request(|etcd, deadline| etcd.put(&key, revision.as_bytes(), deadline)).map(drop).map_err(etcd_error)
    })
}

pub fn probe() -> ProbeResult {
    let unit_result = unit::probe_active(FENCE_UNIT);
    if !unit_result.ok {
        return unit_result;
    }
    let facts = read::<FenceFacts>(Path::new(STATUS_FILE)).unwrap_or_default();
    let result = match facts.error {
        _ if clock::now() < facts.at + SYNC_TIMEOUT => ProbeResult::passed(),
        Some(error) => ProbeResult::failed(Note::new("fence-fails").with("error", error)),
        None => ProbeResult::failed(Note::new("fence-silent")),
    };
    result.with_reading(FENCED, facts.refused.into_keys().collect::<Vec<_>>().join(" "))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hosts_without_the_lease_are_fenced_except_at_reassigned_addresses() {
        let keys = [
            (Key::Lease, "b"),
            (Key::Running("a"), "u 10.0.0.1 10.0.0.9"),
            (Key::Running("b"), "u 10.0.0.2"),
            (Key::Running("lost"), "u 10.0.0.3"),
        ];
        let keys = keys.map(|(key, value)| (key.path("s"), value));
        let records = Records::parse("s", keys.iter().map(|(key, value)| (key.as_str(), value.as_bytes(), 1)));
        let addresses = [("a", 1), ("b", 2), ("c", 3)].map(|(host, n)| (host.to_owned(), IpAddr::from([10, 0, 0, n])));
        let site = SingletonConfig {
            host: "c".into(),
            etcd: host_etcd::local_access(),
            services: vec![],
            sets: vec![],
            addresses: addresses.into(),
            service_addresses: [].into(),
        };
        let rules = rules(&addresses_to_fence(&site, &[("s".to_owned(), records)]));
        let refused: Vec<_> = rules.split("saddr ").skip(1).filter_map(|rest| rest.split(' ').next()).collect();
        assert_eq!(refused, ["10.0.0.1", "10.0.0.9"]);
    }
}
