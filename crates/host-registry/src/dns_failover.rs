//! Selects the host to which the pair's DNS name points, and updates its record.
//!
//! No quorum is needed. Both hosts serve the same content read-only, so two active hosts are harmless, and an outdated
//! host serves nothing.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::net::IpAddr;
use std::time::Duration;

use host_system::command;
use host_system::store::replace;
use secret::Secret;
use wire::registry::{ActiveSelection, DNS_RECORD_FILE};

use super::runtime_path;

const COMMAND_TIMEOUT: Duration = Duration::from_secs(5);

/// The daemon's observations in one round.
#[derive(Clone, Copy, Debug)]
pub(super) struct Round<'a> {
    pub me: &'a str,
    pub peer: Option<&'a str>,
    pub serves: bool,
    pub peer_serves: bool,
    /// The peer has not served for longer than a restart takes.
    pub peer_lost: bool,
    pub switchover: Option<&'a str>,
    pub now_ms: i64,
}

/// The active host after a round. A serving host stays active: only the operator fails back.
pub(super) fn choose(known: ActiveSelection, round: Round<'_>) -> ActiveSelection {
    let to_me = round.serves && (round.peer_lost || round.switchover == Some(round.me));
    let to_peer = round.peer_serves && (!round.serves || round.switchover == round.peer);
    match (to_me, round.peer.filter(|_| to_peer)) {
        (true, _) => move_to(known, round.me, round.now_ms),
        (false, Some(peer)) => move_to(known, peer, round.now_ms),
        (false, None) => known,
    }
}

/// Selects `host`. A changed selection gets a later timestamp than `known`, even with clock skew.
pub(super) fn move_to(known: ActiveSelection, host: &str, now_ms: i64) -> ActiveSelection {
    if known.host == host {
        known
    } else {
        ActiveSelection { since_ms: now_ms.max(known.since_ms + 1), host: host.to_owned() }
    }
}

fn record_type(address: IpAddr) -> &'static str {
    if address.is_ipv4() { "A" } else { "AAAA" }
}

/// Saves the record, so that a BIND starting on this host does not return the primary's address after a failover.
pub(super) fn save_for_bind(address: IpAddr) {
    let _ =
        replace(&runtime_path(DNS_RECORD_FILE), format!("@ {} {address}\n", record_type(address)).as_bytes(), 0o644);
}

/// Updates the record if it is wrong. The update fails if the record has changed since it was read.
pub(super) fn update_record(
    name: &str,
    address: IpAddr,
    server: IpAddr,
    (ttl_s, key): (u32, &str),
) -> Result<(), String> {
    let stdout_of = |output: command::Output| match output.success() {
        true => Ok(output.stdout),
        false => Err(net::sanitize_line(&(output.stderr + &output.stdout))),
    };
    let dig_args = [
        "+short",
        "+norecurse",
        "+tries=1",
        "+time=1",
        &format!("@{server}"),
        &format!("{name}."),
        record_type(address),
    ];
    let found = stdout_of(command::run("dig", &dig_args, COMMAND_TIMEOUT).map_err(|error| error.to_string())?)?;
    let found: BTreeSet<IpAddr> = found.lines().filter_map(|line| line.parse().ok()).collect();
    if found == BTreeSet::from([address]) {
        return Ok(());
    }
    let (argv, script) =
        (["nsupdate", "-t", "3", "-k", key].map(str::to_owned), nsupdate_script(name, &found, address, server, ttl_s));
    stdout_of(
        command::run_argv(&argv, Some(&Secret::new(script)), COMMAND_TIMEOUT).map_err(|error| error.to_string())?,
    )?;
    tracing::info!(name, to = %address, "updated the DNS record");
    Ok(())
}

fn nsupdate_script(name: &str, found: &BTreeSet<IpAddr>, target: IpAddr, server: IpAddr, ttl_s: u32) -> String {
    let (mut script, kind) = (format!("server {server}\n"), record_type(target));
    if found.is_empty() {
        let _ = writeln!(script, "prereq nxrrset {name}. {kind}");
    }
    for address in found {
        let _ = writeln!(script, "prereq yxrrset {name}. {kind} {address}");
    }
    script + &format!("update delete {name}. {kind}\nupdate add {name}. {ttl_s} {kind} {target}\nsend\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    const HEALTHY: Round<'_> = Round {
        me: "b",
        peer: Some("a"),
        serves: true,
        peer_serves: true,
        peer_lost: false,
        switchover: None,
        now_ms: 5,
    };

    #[test]
    fn dns_name_fails_over_to_a_serving_host_and_does_not_fail_back() {
        let lost = Round { peer_serves: false, peer_lost: true, ..HEALTHY };
        for (before, round, after) in [
            ("a", HEALTHY, "a"),
            ("b", HEALTHY, "b"),
            ("a", Round { peer_serves: false, ..HEALTHY }, "a"),
            ("a", lost, "b"),
            ("a", Round { serves: false, ..lost }, "a"),
            ("b", Round { serves: false, ..HEALTHY }, "a"),
            ("b", Round { switchover: Some("a"), ..HEALTHY }, "a"),
            ("b", Round { switchover: Some("a"), ..lost }, "b"),
            ("a", Round { switchover: Some("b"), ..HEALTHY }, "b"),
            ("a", Round { switchover: Some("b"), serves: false, ..HEALTHY }, "a"),
        ] {
            let known = ActiveSelection { since_ms: 9, host: before.to_owned() };
            let chosen = choose(known.clone(), round);
            assert_eq!(chosen.host, after, "{before} {round:?}");
            assert!(chosen >= known, "the selection must not get older if the clock is behind");
        }
    }

    #[test]
    fn a_dns_update_is_conditional_on_the_record_that_was_read() {
        let [old, new, server] = [1, 2, 53].map(|last| IpAddr::from([10, 0, 0, last]));
        assert!(
            nsupdate_script("b.example", &[old].into(), new, server, 5)
                .contains("\nprereq yxrrset b.example. A 10.0.0.1\n")
        );
        assert!(nsupdate_script("b.example", &[].into(), new, server, 5).contains("\nprereq nxrrset b.example. A\n"));
    }
}
