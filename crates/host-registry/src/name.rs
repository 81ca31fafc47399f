//! The pair's name: which host it is to lead to, and pointing it in DNS.
//!
//! No quorum decides. Both hosts serve the same and take no writes, so two answers at once do no harm; and a host that is
//! behind serves nothing.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::net::IpAddr;
use std::time::Duration;

use host_system::command;
use host_system::store::replace;
use secret::Secret;
use wire::registry::{Choice, RECORD};

use super::runtime;

const LIMIT: Duration = Duration::from_secs(5);

/// What a keeper knows in one round.
#[derive(Clone, Copy, Debug)]
pub(super) struct Round<'a> {
    pub me: &'a str,
    pub peer: Option<&'a str>,
    pub serves: bool,
    pub peer_serves: bool,
    /// It has not served for longer than a restart takes.
    pub peer_lost: bool,
    pub order: Option<&'a str>,
    pub now_ms: i64,
}

/// The choice after a round. It stays with a host that serves: the way back is the operator's.
pub(super) fn choose(known: Choice, round: Round<'_>) -> Choice {
    let to_me = round.serves && (round.peer_lost || round.order == Some(round.me));
    let to_peer = round.peer_serves && (!round.serves || round.order == round.peer);
    match (to_me, round.peer.filter(|_| to_peer)) {
        (true, _) => moved(known, round.me, round.now_ms),
        (false, Some(peer)) => moved(known, peer, round.now_ms),
        (false, None) => known,
    }
}

/// Later than the one before, whatever the clocks say.
pub(super) fn moved(known: Choice, host: &str, now_ms: i64) -> Choice {
    if known.host == host { known } else { Choice { since_ms: now_ms.max(known.since_ms + 1), host: host.to_owned() } }
}

fn kind(address: IpAddr) -> &'static str {
    if address.is_ipv4() { "A" } else { "AAAA" }
}

/// So that a BIND which starts on this host never gives the primary's address while the name leads elsewhere.
pub(super) fn note_for_bind(to: IpAddr) {
    let _ = replace(&runtime(RECORD), format!("@ {} {to}\n", kind(to)).as_bytes(), 0o644);
}

/// Changes the record unless it is right; only if nobody else has changed it since it was read.
pub(super) fn point(name: &str, to: IpAddr, server: IpAddr, (ttl_s, key): (u32, &str)) -> Result<(), String> {
    let said = |output: command::Output| match output.success {
        true => Ok(output.stdout),
        false => Err(net::tame(&(output.stderr + &output.stdout))),
    };
    let question =
        ["+short", "+norecurse", "+tries=1", "+time=1", &format!("@{server}"), &format!("{name}."), kind(to)];
    let found = said(command::run("dig", &question, LIMIT).map_err(|error| error.to_string())?)?;
    let found: BTreeSet<IpAddr> = found.lines().filter_map(|line| line.parse().ok()).collect();
    if found == BTreeSet::from([to]) {
        return Ok(());
    }
    let (program, script) =
        (["nsupdate", "-t", "3", "-k", key].map(str::to_owned), update(name, &found, to, server, ttl_s));
    said(command::of_list(&program, Some(&Secret::new(script)), LIMIT).map_err(|error| error.to_string())?)?;
    tracing::info!(name, %to, "updated the DNS record");
    Ok(())
}

fn update(name: &str, found: &BTreeSet<IpAddr>, to: IpAddr, server: IpAddr, ttl_s: u32) -> String {
    let (mut script, kind) = (format!("server {server}\n"), kind(to));
    if found.is_empty() {
        let _ = writeln!(script, "prereq nxrrset {name}. {kind}");
    }
    for address in found {
        let _ = writeln!(script, "prereq yxrrset {name}. {kind} {address}");
    }
    script + &format!("update delete {name}. {kind}\nupdate add {name}. {ttl_s} {kind} {to}\nsend\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    const WELL: Round<'_> =
        Round { me: "b", peer: Some("a"), serves: true, peer_serves: true, peer_lost: false, order: None, now_ms: 5 };

    #[test]
    fn the_name_goes_to_a_host_that_serves_and_stays_there() {
        let lost = Round { peer_serves: false, peer_lost: true, ..WELL };
        for (before, round, after) in [
            ("a", WELL, "a"),
            ("b", WELL, "b"),
            ("a", Round { peer_serves: false, ..WELL }, "a"),
            ("a", lost, "b"),
            ("a", Round { serves: false, ..lost }, "a"),
            ("b", Round { serves: false, ..WELL }, "a"),
            ("b", Round { order: Some("a"), ..WELL }, "a"),
            ("b", Round { order: Some("a"), ..lost }, "b"),
            ("a", Round { order: Some("b"), ..WELL }, "b"),
            ("a", Round { order: Some("b"), serves: false, ..WELL }, "a"),
        ] {
            let known = Choice { since_ms: 9, host: before.to_owned() };
            let chosen = choose(known.clone(), round);
            assert_eq!(chosen.host, after, "{before} {round:?}");
            assert!(chosen >= known, "by a clock that is behind");
        }
    }

    #[test]
    fn an_update_holds_only_for_the_record_that_was_read() {
        let [old, new, server] = [1, 2, 53].map(|last| IpAddr::from([10, 0, 0, last]));
        assert!(
            update("b.example", &[old].into(), new, server, 5).contains("\nprereq yxrrset b.example. A 10.0.0.1\n")
        );
        assert!(update("b.example", &[].into(), new, server, 5).contains("\nprereq nxrrset b.example. A\n"));
    }
}
