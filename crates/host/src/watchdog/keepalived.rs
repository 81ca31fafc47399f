//! Queries keepalived for the addresses that it holds.

use std::fs;
use std::net::IpAddr;
use std::os::unix::fs::MetadataExt;
use std::time::{Duration, Instant};

use components::VIP_UNIT;
use host_system::systemd;
use ipnet::IpNet;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

const DUMP_TIMEOUT: Duration = Duration::from_secs(1);
const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// Uses the PID file, because all keepalived processes have the same name. In the engine image, the PID file is in a
/// private `/run`.
pub(super) fn is_vrrp_process(pid: u32) -> bool {
    fs::read_to_string(format!("/proc/{pid}/root/run/vrrp.pid")).is_ok_and(|text| text.trim().parse() == Ok(pid))
}

/// The addresses of the instances in state MASTER. `None` if keepalived does not answer.
pub(super) fn held_addresses() -> Option<Vec<IpNet>> {
    let unit = systemd::show(VIP_UNIT);
    match unit.get("ActiveState")?.as_str() {
        "active" => {}
        "inactive" | "failed" => return Some(vec![]),
        // SIGUSR1 would terminate keepalived while it is starting.
        _ => return (unit.get("SubState")? == "auto-restart").then(Vec::new),
    }
    let pid: i32 = unit.get("MainPID")?.parse().ok().filter(|pid| *pid > 1)?;
    let path = |part: &str| format!("/proc/{pid}/root/tmp/keepalived{part}.data");
    let remove_dumps = || ["", "_parent", "_check"].into_iter().for_each(|part| drop(fs::remove_file(path(part))));
    remove_dumps();
    kill(Pid::from_raw(pid), Signal::SIGUSR1).ok()?;
    let (started, mut held) = (Instant::now(), None);
    while held.is_none() && started.elapsed() < DUMP_TIMEOUT {
        std::thread::sleep(POLL_INTERVAL);
        // Any account can create files in /tmp.
        if fs::symlink_metadata(path("")).is_ok_and(|file| file.is_file() && file.uid() == 0) {
            held = fs::read_to_string(path("")).ok().and_then(|dump| parse_dump(&dump));
        }
    }
    remove_dumps();
    held
}

/// Parses the held addresses from keepalived's state dump. `None` if the dump is incomplete or in an unknown format, so
/// that a parse failure never removes a held address.
fn parse_dump(dump: &str) -> Option<Vec<IpNet>> {
    let (topology, _) = dump.split_once("< VRRP Topology >")?.1.split_once("\n------<")?;
    let address = |line: &str| {
        let word = line.split_whitespace().next().filter(|_| line.contains(" dev "))?;
        word.parse::<IpNet>().ok().or_else(|| word.parse::<IpAddr>().ok().map(IpNet::from))
    };
    let mut held = Vec::new();
    for instance in topology.split_once("VRRP Instance = ")?.1.split("VRRP Instance = ") {
        let state = instance.lines().find_map(|line| line.trim().strip_prefix("State = "))?;
        let addresses: Vec<_> = instance.lines().filter_map(address).collect();
        if addresses.is_empty() {
            return None;
        }
        if !["BACKUP", "FAULT", "INIT"].iter().any(|passive| state.starts_with(passive)) {
            held.extend(addresses);
        }
    }
    Some(held)
}

#[cfg(test)]
mod tests {
    use super::*;

    const DUMP: &str = "------< VRRP Topology >------
 VRRP Instance = platform
   State = MASTER
   Virtual IP (1):
     10.0.0.100 dev eth0 scope global set
   Unicast Peer :
     10.0.0.12 min_ttl 0 max_ttl 255
 VRRP Instance = database
   State = BACKUP
   Wantstate = MASTER
   Virtual IP (1):
     10.0.0.101/32 dev eth0 scope global
------< VRRP Sockpool >------
";

    #[test]
    fn only_a_complete_dump_reports_the_held_addresses() {
        assert_eq!(parse_dump(DUMP), Some(vec!["10.0.0.100/32".parse().unwrap()]));
        assert_eq!(parse_dump(&DUMP[..DUMP.len() - 40]), None);
        assert_eq!(parse_dump(&DUMP.replace(" dev ", " on ")), None);
    }
}
