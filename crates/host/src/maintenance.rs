//! Which hosts are in maintenance: noted on every host, so that each agent knows whom to expect nothing of.

use std::fs;
use std::path::Path;
use std::time::{Duration, Instant};

use wire::STATE_DIR;
use wire::maintenance::{FILE, Maintenance};

use crate::error::Error;
use crate::etcd::{Client, Trouble};
use crate::store::{Store, replace};

/// For etcd to change its leader.
const HAND_ON: Duration = Duration::from_secs(5);

/// The list that was noted here last.
pub fn maintained() -> Maintenance {
    let text = fs::read(Path::new(STATE_DIR).join(FILE)).unwrap_or_default();
    serde_json::from_slice(&text).unwrap_or_default()
}

/// Notes them. If this host is one of them, its etcd stops leading; what else it leads its agent gives to others.
pub fn note(store: &Store, me: &str, list: &Maintenance) -> Result<(), Error> {
    let text = serde_json::to_vec(list).unwrap_or_default();
    // The agent has an account of its own.
    replace(&store.root().join(FILE), &text, 0o644)?;
    if list.has(me)
        && let Err(trouble) = hand_on_etcd(me)
    {
        // The others elect one by themselves when it stops.
        tracing::warn!(?trouble, "etcd's lead stays here");
    }
    Ok(())
}

fn hand_on_etcd(me: &str) -> Result<(), Trouble> {
    let Ok(client) = Client::new(&crate::etcd::own()) else { return Ok(()) };
    let deadline = Instant::now() + HAND_ON;
    let status = client.status(deadline)?;
    if status.leader != status.member() {
        return Ok(());
    }
    let heir = client.members(deadline)?.into_iter().find(|m| m.name != me && !m.learner && !m.client_urls.is_empty());
    heir.map_or(Ok(()), |heir| client.hand_on(&heir.id, deadline))
}
