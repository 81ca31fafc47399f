//! The fence at a brick: the kernel refuses the hosts that etcd says may run a service without its lease.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::path::{Path, PathBuf};
use std::time::Duration;
use std::{fs, thread};

use components::OnceSite;
use failover::singleton::{Key, Records};
use host_system::json_file::{publish, read};
use host_system::probes::unit;
use host_system::processes::superseded;
use host_system::{Error, clock, command, store};
use net::probes::ProbeResult;
use serde::{Deserialize, Serialize};
use wire::singleton::{FENCE, FENCE_UNIT, FENCED};
use wire::storage::PORT;
use wire::{Note, STATE_DIR};

use super::{Link, ROUND, records, release};

const TABLE: &str = "inet quorate_fence";
const SEEN: &str = "/run/quorate-fence/seen.json";
/// While it refuses anybody its rules are loaded so often, for a firewall's reload may have flushed them.
const AGAIN: Duration = Duration::from_secs(1);
/// So long it may have failed to follow etcd: longer than an election.
const PATIENCE: Duration = Duration::from_secs(6);

/// Addresses by `SERVICE/HOST`.
type Refused = BTreeMap<String, Vec<IpAddr>>;

#[derive(Debug, Default, Serialize, Deserialize)]
struct FenceFacts {
    /// When it last was as etcd says.
    at: Duration,
    error: Option<String>,
    refused: Refused,
}

/// For the next boot, when etcd may not answer before the brick does.
fn kept() -> PathBuf {
    Path::new(STATE_DIR).join("fenced.json")
}

fn wanted(site: &OnceSite, all: &[(String, Records)]) -> Refused {
    // A host that was lost for good never takes its key back, and another one may get its address.
    let of_another =
        |host: &str, address: &IpAddr| site.addresses.iter().any(|(other, own)| own == address && other != host);
    let of = |(service, records): &(String, Records)| {
        let one = |(host, runs): (&String, &failover::singleton::Runs)| {
            let addresses: Vec<_> =
                runs.addresses.iter().filter(|a| a.is_ipv4() && !of_another(host, a)).copied().collect();
            (format!("{service}/{host}"), addresses)
        };
        records.to_fence().map(one).filter(|(_, addresses)| !addresses.is_empty()).collect::<Vec<_>>()
    };
    all.iter().flat_map(of).collect()
}

/// A reset, for what is merely dropped would be sent again when the fence is gone.
fn rules(refused: &Refused) -> String {
    let addresses: BTreeSet<_> = refused.values().flatten().collect();
    let rule = |address| format!("add rule {TABLE} input ip saddr {address} tcp dport {PORT} reject with tcp reset\n");
    let chain = format!("add chain {TABLE} input {{ type filter hook input priority -20; }}");
    format!("add table {TABLE}\nflush table {TABLE}\n{chain}\n{}", addresses.into_iter().map(rule).collect::<String>())
}

fn load(refused: &Refused) -> Result<(), Error> {
    command::succeed("nft", &[&rules(refused)], PATIENCE).map(drop)
}

/// Refuses those that it refused last.
///
/// # Errors
/// When the kernel does not take the rules.
pub fn starting() -> Result<(), Error> {
    load(&read(kept()).unwrap_or_default())
}

/// When its unit is taken back.
pub fn lift() -> Result<(), Error> {
    let _ = fs::remove_file(kept());
    let _ = Path::new(SEEN).parent().map(fs::remove_dir_all);
    command::succeed("nft", &[&format!("add table {TABLE}\ndelete table {TABLE}")], PATIENCE).map(drop)
}

/// Runs until the program is replaced.
///
/// # Errors
/// When its files cannot be read or written.
pub fn watch() -> Result<(), Error> {
    let mut link = Link::new(FENCE.into())?;
    let mut seen = FenceFacts { at: clock::now(), error: None, refused: read(kept()).unwrap_or_default() };
    let mut loaded = clock::now();
    while !superseded() {
        link.refresh();
        seen.error = follow(&mut link, &mut seen.refused).err().map(|error| net::tame(&error.to_string()));
        if seen.error.is_none() {
            seen.at = clock::now();
        }
        if !seen.refused.is_empty() && clock::now() >= loaded + AGAIN {
            load(&seen.refused)?;
            loaded = clock::now();
        }
        publish(SEEN, &seen)?;
        thread::sleep(ROUND);
    }
    Ok(())
}

/// The holder is told last: by then it holds, also after a loss of power.
fn follow(link: &mut Link, refused: &mut Refused) -> Result<(), Error> {
    let of_etcd = |trouble| Error::Damaged(format!("etcd: {trouble}"));
    let range = link.range().map_err(of_etcd)?;
    let all: Vec<_> = link.site.services.iter().map(|service| (service.clone(), records(service, &range))).collect();
    let (wanted, host) = (wanted(&link.site, &all), link.site.host.clone());
    let owed: Vec<_> = all.iter().filter(|(_, records)| records.lacks(&host)).collect();
    if wanted != *refused || !owed.is_empty() {
        load(&wanted)?;
        store::replace(&kept(), &serde_json::to_vec(&wanted).unwrap_or_default(), 0o644)?;
        tracing::info!(refused = ?wanted, "changed");
        *refused = wanted;
    }
    release::of_abandoned(link, &range).map_err(of_etcd)?;
    owed.into_iter().try_for_each(|(service, _)| {
        let (key, revision) = (Key::Fenced(&host).of(service), range.revision.to_string());
        link.ask(|etcd, deadline| etcd.put(&key, revision.as_bytes(), deadline)).map(drop).map_err(of_etcd)
    })
}

pub fn probe() -> ProbeResult {
    let runs = unit::active(FENCE_UNIT);
    if !runs.ok {
        return runs;
    }
    let seen = read::<FenceFacts>(Path::new(SEEN)).unwrap_or_default();
    let result = match seen.error {
        _ if clock::now() < seen.at + PATIENCE => ProbeResult::good(),
        Some(error) => ProbeResult::bad(Note::new("fence-fails").with("error", error)),
        None => ProbeResult::bad(Note::new("fence-silent")),
    };
    result.reading(FENCED, seen.refused.into_keys().collect::<Vec<_>>().join(" "))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_host_without_the_lease_is_refused_and_none_that_has_got_its_address() {
        let keys = [
            (Key::Lease, "b"),
            (Key::Runs("a"), "u 10.0.0.1 10.0.0.9"),
            (Key::Runs("b"), "u 10.0.0.2"),
            (Key::Runs("lost"), "u 10.0.0.3"),
        ];
        let keys = keys.map(|(key, value)| (key.of("s"), value));
        let records = Records::read("s", keys.iter().map(|(key, value)| (key.as_str(), value.as_bytes(), 1)));
        let addresses = [("a", 1), ("b", 2), ("c", 3)].map(|(host, n)| (host.to_owned(), IpAddr::from([10, 0, 0, n])));
        let site = OnceSite {
            host: "c".into(),
            etcd: host_etcd::own(),
            services: vec![],
            sets: vec![],
            addresses: addresses.into(),
            service_addresses: [].into(),
        };
        let rules = rules(&wanted(&site, &[("s".to_owned(), records)]));
        let refused: Vec<_> = rules.split("saddr ").skip(1).filter_map(|rest| rest.split(' ').next()).collect();
        assert_eq!(refused, ["10.0.0.1", "10.0.0.9"]);
    }
}
