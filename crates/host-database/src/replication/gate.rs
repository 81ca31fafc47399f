//! The gate: nftables rules that control which packets reach the server. The kernel enforces the deadline, so the gate
//! closes by itself if the agent is frozen or has exited.
//!
//! The rules apply to every packet, not only to new connections, so existing client sessions also end with the lease.
//! They also apply to loopback traffic to the host's own address.
//!
//! The gate also rejects connections to a virtual IP that this host has just released. Clients keep sending to this
//! host until the next holder announces the address. Without a reply they would retransmit only after a second, whereas
//! a reset lets them retry at their own pace. Meanwhile, this host neither holds nor announces the address.

use std::net::IpAddr;
use std::time::Duration;

use host_system::netlink::{self, SetChange};
use host_system::{Error, clock, command, network};
use wire::database::replication::NFTABLES_TABLE;

const NFT_TIMEOUT: Duration = Duration::from_secs(5);
/// How long a source stays blocked unless [`Gate::unblock_sources`] is called.
const SOURCE_BLOCK_DURATION: Duration = Duration::from_secs(5);
/// How long connections to a released address are rejected: longer than any promotion that is worth waiting for.
const ADDRESS_REJECT_DURATION: Duration = Duration::from_secs(10);

/// The gate in front of one server.
#[derive(Clone, Copy, Debug)]
pub struct Gate {
    /// The port for clients.
    pub port: u16,
    /// The port for replicas.
    pub replication_port: u16,
}

impl Gate {
    /// Installs the rules. The nftables sets keep their elements, so an agent that restarts within its lease
    /// disconnects no clients. Otherwise the gate starts closed.
    pub fn prepare(&self) -> Result<(), Error> {
        run(&self.rules())?;
        if let Err(error) = run(&self.released_vip_rules()) {
            tracing::warn!(%error, "cannot install the reject rules (Linux 5.9 or later is required); clients will wait a second \
             longer when the virtual IP moves");
        }
        Ok(())
    }

    /// Admits clients until the deadline, and stops rejecting released virtual IPs. Returns `false`, with the gate
    /// closed, if the deadline passed before the change took effect.
    pub fn open(&self, until: Duration) -> Result<bool, Error> {
        self.open_until(until, &[SetChange::Flush { set: "yielded" }, SetChange::Flush { set: "yielded6" }])
    }

    /// Like [`Self::open`], but keeps rejecting a released virtual IP, which belongs to another host.
    pub fn open_without_address(&self, until: Duration) -> Result<bool, Error> {
        self.open_until(until, &[])
    }

    fn open_until(&self, until: Duration, extra_changes: &[SetChange<'static>]) -> Result<bool, Error> {
        let remaining = until.saturating_sub(clock::now());
        if remaining.as_millis() == 0 {
            return self.close().map(|()| false);
        }
        change(&[&self.open_changes(remaining), extra_changes].concat())?;
        // The kernel starts the timeout only when it receives the change.
        if clock::now() >= until {
            return self.close().map(|()| false);
        }
        Ok(true)
    }

    /// Blocks clients.
    pub fn close(&self) -> Result<(), Error> {
        change(&[SetChange::Flush { set: "open" }])
    }

    /// Blocks clients and resets their connections. A killed server can take longer to exit than its virtual IP lasts,
    /// and a client that waits for a result would then never be notified.
    pub fn disconnect_clients(&self) -> Result<(), Error> {
        self.close()?;
        let port = format!(":{}", self.port);
        network::close_connections(&["sport", "=", &port], |socket| socket.local.port() == self.port)?
            .map_err(Error::file("closing the connections to", port))
    }

    /// Temporarily rejects connections to an address that this host is about to release.
    pub fn reject_address(&self, address: IpAddr) -> Result<(), Error> {
        change(&[SetChange::Add {
            set: set_of("yielded", address),
            key: key(address),
            life: Some(ADDRESS_REJECT_DURATION),
        }])
    }

    /// Admits exactly these replicas to the replication port.
    pub fn admit(&self, replicas: &[IpAddr]) -> Result<(), Error> {
        change(&admit_changes(replicas))
    }

    /// Briefly rejects new connections to this source. If the source is frozen or lost, the I/O thread would otherwise
    /// take seconds to stop, because it reconnects in order to end its old connection.
    ///
    /// The close of the old connection must still reach the source, or the source hangs when the replica reconnects
    /// (see [`super::close_stale_connections`]).
    pub fn block_source(&self, source: IpAddr) -> Result<(), Error> {
        change(&[SetChange::Add {
            set: set_of("forsaken", source),
            key: key(source),
            life: Some(SOURCE_BLOCK_DURATION),
        }])
    }

    /// Reverts [`Self::block_source`] for all sources.
    pub fn unblock_sources(&self) -> Result<(), Error> {
        change(&[SetChange::Flush { set: "forsaken" }, SetChange::Flush { set: "forsaken6" }])
    }

    fn rules(&self) -> String {
        let Self { port, replication_port } = self;
        // One transaction, so there is no moment without rules. The sets keep their elements.
        format!(
            "add table inet {NFTABLES_TABLE}
add set inet {NFTABLES_TABLE} open {{ type inet_service; flags timeout; }}
add set inet {NFTABLES_TABLE} replicas {{ type ipv4_addr; }}
add set inet {NFTABLES_TABLE} replicas6 {{ type ipv6_addr; }}
add set inet {NFTABLES_TABLE} forsaken {{ type ipv4_addr; flags timeout; }}
add set inet {NFTABLES_TABLE} forsaken6 {{ type ipv6_addr; flags timeout; }}
add set inet {NFTABLES_TABLE} yielded {{ type ipv4_addr; flags timeout; }}
add set inet {NFTABLES_TABLE} yielded6 {{ type ipv6_addr; flags timeout; }}
add chain inet {NFTABLES_TABLE} arriving {{ type filter hook input priority -10; policy accept; }}
add chain inet {NFTABLES_TABLE} leaving {{ type filter hook output priority -10; policy accept; }}
flush chain inet {NFTABLES_TABLE} arriving
flush chain inet {NFTABLES_TABLE} leaving
add rule inet {NFTABLES_TABLE} arriving tcp dport {port} tcp dport @open accept
add rule inet {NFTABLES_TABLE} arriving tcp dport {port} reject with tcp reset
add rule inet {NFTABLES_TABLE} arriving iifname lo tcp dport {replication_port} ip saddr 127.0.0.1 accept
add rule inet {NFTABLES_TABLE} arriving tcp dport {replication_port} ip saddr @replicas accept
add rule inet {NFTABLES_TABLE} arriving tcp dport {replication_port} ip6 saddr @replicas6 accept
add rule inet {NFTABLES_TABLE} arriving tcp dport {replication_port} drop
add rule inet {NFTABLES_TABLE} leaving tcp dport {replication_port} tcp flags syn / fin,syn,rst,ack ip daddr @forsaken reject with tcp reset
add rule inet {NFTABLES_TABLE} leaving tcp dport {replication_port} tcp flags syn / fin,syn,rst,ack ip6 daddr @forsaken6 reject with tcp reset"
        )
    }

    /// The rules for a released virtual IP. It is no longer local, so they reject in prerouting, which needs Linux 5.9.
    fn released_vip_rules(&self) -> String {
        let port = self.port;
        format!(
            "add chain inet {NFTABLES_TABLE} passing {{ type filter hook prerouting priority -10; policy accept; }}
flush chain inet {NFTABLES_TABLE} passing
add rule inet {NFTABLES_TABLE} passing tcp dport {port} ip daddr @yielded reject with tcp reset
add rule inet {NFTABLES_TABLE} passing tcp dport {port} ip6 daddr @yielded6 reject with tcp reset"
        )
    }

    /// The set changes that open the port. Adding an existing element keeps its old expiry, so it is deleted and added
    /// again in one transaction.
    fn open_changes(&self, remaining: Duration) -> [SetChange<'static>; 3] {
        let key = || self.port.to_be_bytes().to_vec();
        let new = SetChange::Add { set: "open", key: key(), life: Some(remaining) };
        [new.clone(), SetChange::Delete { set: "open", key: key() }, new]
    }
}

fn admit_changes(replicas: &[IpAddr]) -> Vec<SetChange<'static>> {
    let mut changes = vec![SetChange::Flush { set: "replicas" }, SetChange::Flush { set: "replicas6" }];
    let member = |r: &IpAddr| SetChange::Add { set: set_of("replicas", *r), key: key(*r), life: None };
    changes.extend(replicas.iter().map(member));
    changes
}

/// The name of the nftables set for the address's IP version.
fn set_of(name: &'static str, address: IpAddr) -> &'static str {
    match (name, address) {
        ("replicas", IpAddr::V6(_)) => "replicas6",
        ("forsaken", IpAddr::V6(_)) => "forsaken6",
        ("yielded", IpAddr::V6(_)) => "yielded6",
        _ => name,
    }
}

fn key(address: IpAddr) -> Vec<u8> {
    match address {
        IpAddr::V4(address) => address.octets().to_vec(),
        IpAddr::V6(address) => address.octets().to_vec(),
    }
}

fn change(changes: &[SetChange<'_>]) -> Result<(), Error> {
    netlink::change_sets(NFTABLES_TABLE, changes)
        .map_err(|e| Error::Other(format!("cannot update the database's nftables rules: {e}")))
}

/// Runs an `nft` script as one transaction.
fn run(script: &str) -> Result<(), Error> {
    command::run_checked("nft", &[script], NFT_TIMEOUT).map(drop)
}

#[cfg(test)]
mod tests {
    use super::*;

    const GATE: Gate = Gate { port: 3306, replication_port: 3307 };

    #[test]
    fn installing_the_nftables_rules_is_atomic_and_keeps_the_sets() {
        let rules = GATE.rules();
        assert!(rules.contains("flush chain") && !rules.contains("flush set") && !rules.contains("delete"), "{rules}");
        let reject = rules.find("tcp dport 3306 reject with tcp reset").unwrap();
        assert!(rules.find("tcp dport 3306 tcp dport @open accept").unwrap() < reject);
        assert!(rules.ends_with("reject with tcp reset"));
    }

    #[test]
    fn blocking_a_replication_source_rejects_only_new_connections() {
        let rules = GATE.rules();
        let mut leaving = rules.lines().filter(|rule| rule.contains("leaving tcp"));
        assert!(leaving.all(|rule| rule.contains("tcp flags syn / fin,syn,rst,ack")), "{rules}");
    }

    #[test]
    fn opening_the_client_port_replaces_the_previous_nftables_timeout() {
        let [first, deletion, last] = GATE.open_changes(Duration::from_millis(3500));
        let key = vec![0x0c, 0xea];
        let life = Some(Duration::from_millis(3500));
        assert_eq!(first, SetChange::Add { set: "open", key: key.clone(), life });
        assert_eq!((last, deletion), (first, SetChange::Delete { set: "open", key }));
    }

    #[test]
    fn admitting_replicas_replaces_the_ipv4_and_ipv6_sets() {
        let changes = admit_changes(&["10.0.0.2".parse().unwrap(), "fd00::3".parse().unwrap()]);
        let empty = |set| SetChange::Flush { set };
        assert_eq!(changes[..2], [empty("replicas"), empty("replicas6")]);
        assert_eq!(changes[2], SetChange::Add { set: "replicas", key: vec![10, 0, 0, 2], life: None });
        assert!(matches!(&changes[3], SetChange::Add { set: "replicas6", key, life: None } if key.len() == 16));
    }

    #[test]
    fn a_released_vip_is_rejected_in_prerouting() {
        let rules = GATE.released_vip_rules();
        assert!(rules.contains("hook prerouting") && rules.contains("ip6 daddr @yielded6 reject"), "{rules}");
        assert!(!GATE.rules().contains("prerouting"));
    }
}
