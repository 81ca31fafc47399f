//! Updates etcd's records of hosts whose name or address has changed. Every operation is safe to repeat.

use std::net::SocketAddr;
use std::path::Path;
use std::time::Duration;

use host_system::resources::file;
use host_system::{Error, command};
use serde_json::Value;

use super::retries::{change_error, request_deadline, retry_change};
use super::{Change, Client, Compare, Entry, EtcdAccess, EtcdError, Txn, TxnOutcome, redirect};

/// The time for a member to replay its log and find a quorum.
const START_TIMEOUT: Duration = Duration::from_secs(300);

/// Starts the member behind a proxy that maps its peers' old addresses to new ones, and waits until it is part of a
/// quorum under its name.
pub(crate) fn start_redirected(
    access: &EtcdAccess,
    (unit, name, flag): (&str, &str, &Path),
    moved: &[(SocketAddr, SocketAddr)],
    peers: &[SocketAddr],
) -> Result<(), Error> {
    let client = Client::new(access).map_err(|error| change_error(name, &error))?;
    let routes = peers.iter().map(|peer| (*peer, *peer)).chain(moved.iter().copied()).collect();
    let proxy = redirect::start(routes).map_err(|error| change_error(name, &EtcdError::Unsent(error.to_string())))?;
    // etcd's JSON gateway connects to the member's own client port.
    let direct: Vec<_> = access.endpoints.iter().map(SocketAddr::to_string).collect();
    let environment = format!("HTTPS_PROXY=http://{proxy}\nNO_PROXY={}\n", direct.join(","));
    file::write_flag(flag, &environment)?;
    command::run_checked("systemctl", &["start", "--no-block", unit], command::DEFAULT_TIMEOUT)?;
    retry_change(name, START_TIMEOUT, || {
        let published = client.members(request_deadline()).and_then(|members| {
            let unnamed = || EtcdError::Indeterminate("the member has not published its name yet".to_owned());
            members.iter().any(|member| member.name == name).then_some(()).ok_or_else(unnamed)
        });
        if published.is_err() && !flag.exists() {
            // A start that timed out has consumed the one-time environment file, and systemd tries again.
            let _ = file::write_flag(flag, &environment);
        }
        published
    })
}

/// Replaces the former peer addresses in the member list.
pub(crate) fn update_peers(client: &Client, moved: &[(SocketAddr, SocketAddr)]) -> Result<(), EtcdError> {
    for member in client.members(request_deadline())? {
        let is_member_address =
            |(former, _): &&(SocketAddr, SocketAddr)| member.peer_urls.contains(&format!("https://{former}"));
        if let Some((_, address)) = moved.iter().find(is_member_address) {
            client.update_member(&member.id, &format!("https://{address}"), request_deadline())?;
        }
    }
    Ok(())
}

/// Renames the host in keys and JSON fields, in one transaction. See [`wire::EtcdChange::RenameHost`].
pub(crate) fn rename_host(
    client: &Client,
    (former, name): (&str, &str),
    prefixes: &[String],
    fields: &[(String, String)],
) -> Result<(), EtcdError> {
    let read = |key: &str| -> Result<Option<Entry>, EtcdError> {
        Ok(client.range(key, request_deadline())?.entries.into_iter().find(|entry| entry.key == key))
    };
    let mut txn = Txn::default();
    for prefix in prefixes {
        let Some(Entry { key, value, mod_revision, .. }) = read(&format!("{prefix}{former}"))? else { continue };
        txn.compares.push(Compare::Modified { key: key.clone(), revision: mod_revision });
        txn.changes
            .extend([Change::Delete { key }, Change::Put { key: format!("{prefix}{name}"), value, lease: None }]);
    }
    for (key, pointer) in fields {
        let Some(entry) = read(key)? else { continue };
        let Some(value) = with_name(&entry.value, pointer, (former, name)) else { continue };
        txn.compares.push(Compare::Modified { key: entry.key.clone(), revision: entry.mod_revision });
        txn.changes.push(Change::Put { key: entry.key, value, lease: None });
    }
    if txn.changes.is_empty() || matches!(client.txn(&txn, request_deadline())?, TxnOutcome::Committed(_)) {
        return Ok(());
    }
    Err(EtcdError::Indeterminate("the host's keys changed during the update".to_owned()))
}

/// The JSON document with the new name at `pointer`. `None` unless the former name is there.
fn with_name(document: &[u8], pointer: &str, (former, name): (&str, &str)) -> Option<Vec<u8>> {
    let mut document: Value = serde_json::from_slice(document).ok()?;
    *document.pointer_mut(pointer).filter(|field| field.as_str() == Some(former))? = name.into();
    serde_json::to_vec(&document).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_host_rename_changes_only_a_json_field_with_the_former_name() {
        let record = br#"{"epoch":7,"primary":{"data":"node1","host":"node1"}}"#;
        let renamed = with_name(record, "/primary/host", ("node1", "db1")).unwrap();
        assert_eq!(renamed, br#"{"epoch":7,"primary":{"data":"node1","host":"db1"}}"#);
        assert_eq!(with_name(record, "/primary/host", ("node2", "db2")), None);
        assert_eq!(with_name(record, "/other", ("node1", "db1")), None);
    }
}
