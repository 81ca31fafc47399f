//! Checks that the connected machine has the host's address: an SSH alias such as `node1` may lead to another cluster.

use std::net::IpAddr;

use tokio::io::AsyncReadExt;
use wire::Note;

use crate::channel::with_timeout;
use crate::error::{Error, Phase};
use crate::session::Session;

/// Lists the local addresses without root or iproute2.
const LIST_COMMAND: &str = "cat /proc/net/fib_trie /proc/net/if_inet6";
const MAX_BYTES: u64 = 16 << 20;

pub(super) async fn require_address(session: &Session, address: IpAddr) -> Result<(), Error> {
    let mut exec = session.exec(LIST_COMMAND).await?;
    let mut listing = Vec::new();
    let read = with_timeout(session.limits().start, (&mut exec.stdout).take(MAX_BYTES).read_to_end(&mut listing)).await;
    if read.is_none() {
        return Err(session.timeout(Phase::Start));
    }
    if is_listed(&String::from_utf8_lossy(&listing), address) {
        return Ok(());
    }
    let note = Note::new("ssh-config-other-machine").with("endpoint", session.target().endpoint());
    Err(Error::Input(note.with("address", address)))
}

pub(super) fn is_listed(listing: &str, address: IpAddr) -> bool {
    let mut lines = listing.lines().map(str::trim);
    match address {
        // A leaf of the routing trie is followed by its routes.
        IpAddr::V4(address) => {
            let (wanted, mut leaf) = (address.to_string(), "");
            lines.any(|line| {
                leaf = line.strip_prefix("|-- ").unwrap_or(leaf);
                leaf == wanted && line == "/32 host LOCAL"
            })
        }
        IpAddr::V6(address) => {
            let wanted = format!("{:032x} ", address.to_bits());
            lines.any(|line| line.starts_with(&wanted))
        }
    }
}
