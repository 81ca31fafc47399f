//! Omits the clients whose ports this machine cannot reach, and reports their capabilities as not tested.
//!
//! Firewalls usually open etcd and the agents to the cluster's hosts only. A tunnel would not help: it shares the faults of
//! the SSH connection, and many servers forbid forwarding.

use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::time::Duration;

use components::Capability;
use wire::{Note, code};

use crate::report::NotTested;
use crate::workload::{Platform, Targets};

/// Retries, so that a busy host or a lost packet does not disable a client.
const ATTEMPTS: usize = 3;
const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);

/// The addresses that accept no connection from this machine.
pub(super) fn closed_ports(mut addresses: BTreeSet<SocketAddr>) -> BTreeSet<SocketAddr> {
    for _ in 0..ATTEMPTS {
        let open = net::probe_ports(&addresses, CONNECT_TIMEOUT);
        addresses.retain(|address| open.get(address) != Some(&true));
    }
    addresses
}

/// Omits each client that cannot reach all of its hosts, because the drill might take down the only reachable one. The
/// cluster must be healthy.
pub(super) fn omit_clients(
    targets: &mut Targets,
    not_tested: &mut Vec<NotTested>,
    find_closed: impl Fn(BTreeSet<SocketAddr>) -> BTreeSet<SocketAddr>,
) {
    let mut is_omitted = |capability: Capability, addresses: BTreeSet<SocketAddr>| {
        if not_tested.iter().any(|it| it.why.code == code::DRILL_UNREACHABLE && it.what == capability.id()) {
            return true;
        }
        let closed: Vec<String> = find_closed(addresses).iter().map(SocketAddr::to_string).collect();
        if !closed.is_empty() {
            let why = Note::new(code::DRILL_UNREACHABLE).with("addresses", closed.join(", "));
            not_tested.push(NotTested { what: capability.id().to_owned(), why });
        }
        !closed.is_empty()
    };
    let members = targets.coordination.iter().flat_map(|etcd| &etcd.members).map(|(_, address)| *address).collect();
    if is_omitted(Capability::Coordination, members) {
        targets.coordination = None;
    }
    let agents = targets.storage.iter().map(|page| page.address).collect();
    if is_omitted(Capability::Storage, agents) {
        targets.storage.clear();
    }
}

/// Omits the platform's clients if this machine cannot log in. Even in a healthy cluster, it may be unable to resolve
/// or reach the platform.
pub(super) fn omit_platform(
    targets: &mut Targets,
    not_tested: &mut Vec<NotTested>,
    log_in: impl Fn(&Platform) -> Result<(), Note>,
) {
    if not_tested.iter().any(|it| it.why.code == code::DRILL_NO_LOGIN) {
        targets.platform = None;
    }
    let Some(target) = &targets.platform else { return };
    if let Err(why) = (1..ATTEMPTS).fold(log_in(target), |result, _| result.or_else(|_| log_in(target))) {
        let why = Note::new(code::DRILL_NO_LOGIN).with("url", &target.url).with_note("why", &why);
        not_tested.push(NotTested { what: Capability::Platform.id().to_owned(), why });
        targets.platform = None;
    }
}

#[cfg(test)]
mod tests {
    use secret::Secret;

    use super::*;
    use crate::workload::{Coordination, HttpTarget};

    fn address(port: u16) -> SocketAddr {
        SocketAddr::from(([10, 0, 0, 1], port))
    }

    fn targets() -> Targets {
        let members = vec![("a".to_owned(), address(1)), ("b".to_owned(), address(2))];
        let etcd =
            Coordination { members, ca: String::new(), certificate: String::new(), key: Secret::new(String::new()) };
        let agent =
            HttpTarget { address: address(3), host: String::new(), path: String::new(), expected: String::new() };
        Targets { coordination: Some(etcd), storage: vec![agent], ..Targets::default() }
    }

    #[test]
    fn a_platform_whose_login_fails_is_omitted_and_reported_once() {
        let account = wire::platform::Account { user: String::new(), password: Secret::new(String::new()) };
        let platform = Platform { id: "", url: "https://a.test".into(), address: None, account };
        for result in [Ok(()), Err(Note::new("platform-no-response"))] {
            let mut not_tested = Vec::new();
            for _trial in 0..2 {
                let mut targets = Targets { platform: Some(platform.clone()), ..Targets::default() };
                omit_platform(&mut targets, &mut not_tested, |_| result.clone());
                assert_eq!(targets.platform.is_some(), result.is_ok());
            }
            assert_eq!(not_tested.len(), usize::from(result.is_err()));
        }
    }

    #[test]
    fn a_client_with_a_closed_port_is_omitted_and_reported_once() {
        let cases: [(&[u16], &[&str]); 4] =
            [(&[], &[]), (&[2], &["coordination"]), (&[3], &["storage"]), (&[1, 2, 3], &["coordination", "storage"])];
        for (closed, expected) in cases {
            let mut not_tested = Vec::new();
            for _trial in 0..2 {
                let mut targets = targets();
                omit_clients(&mut targets, &mut not_tested, |all| {
                    all.into_iter().filter(|address| closed.contains(&address.port())).collect()
                });
                assert_eq!(targets.coordination.is_none(), expected.contains(&"coordination"), "{closed:?}");
                assert_eq!(targets.storage.is_empty(), expected.contains(&"storage"), "{closed:?}");
            }
            let reported: Vec<&str> = not_tested.iter().map(|it| it.what.as_str()).collect();
            assert_eq!(reported, expected, "{closed:?}");
        }
    }
}
