//! Changes etcd's membership at runtime, as its documentation recommends: a failed member is removed before its
//! replacement is added, and a new member votes only after it has caught up.
//!
//! Each action can be repeated after an interruption at any point, because it first checks the current state.

use std::net::SocketAddr;
use std::path::Path;
use std::time::Duration;

use host_system::resources::{file, unit};
use host_system::store::remove_if_present;
use host_system::{Error, network};
use wire::facts::EtcdMember;
use wire::{EtcdChange, Note};

use super::readdress::{rename_host, start_redirected, update_peers};
use super::retries::{change_error, request_deadline, retry_change};
use super::snapshot::{activate_restored, restore, set_aside};
use super::{Client, EtcdAccess, EtcdError};

/// etcd rejects membership changes until the members have been connected for five seconds, and the other hosts'
/// firewalls may have only just been opened.
const CHANGE_TIMEOUT: Duration = Duration::from_secs(60);
/// The time for a new member to catch up. etcd stores up to 4 GiB.
const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(900);

/// Applies a change to the member `name` of Quorate's etcd.
pub fn change(name: &str, endpoints: &[SocketAddr], change: &EtcdChange) -> Result<(), Error> {
    change_in(&components::etcd_access(endpoints), (components::ETCD_UNITS[0], super::data_dir()), name, change)?;
    // Once its data is set aside, the member no longer needs to be restricted to local clients.
    let allows_remote_clients =
        matches!(change, EtcdChange::Open | EtcdChange::Join { .. } | EtcdChange::SetAside { restored: false });
    if allows_remote_clients { remove_if_present(Path::new(components::ETCD_LOCAL_ONLY)) } else { Ok(()) }
}

/// Extends or resets the unit's start timeout. A new member notifies systemd only after it has caught up, which may
/// exceed the usual start timeout.
fn extend_start_timeout(unit: &str, is_extended: bool) -> Result<(), Error> {
    let path = Path::new("/run/systemd/system").join(format!("{unit}.d/zz-quorate-join.conf"));
    unit::mark_reload_pending()?;
    let drop_in = format!("[Service]\nTimeoutStartSec={}\n", CATCH_UP_TIMEOUT.as_secs());
    if is_extended { file::write_flag(&path, &drop_in) } else { remove_if_present(&path) }
}

/// Like [`change`], for the Kubernetes etcd.
pub fn change_kubernetes_etcd(name: &str, endpoints: &[SocketAddr], change: &EtcdChange) -> Result<(), Error> {
    let member = (components::ETCD_UNITS[1], Path::new(components::reserved::KUBE_ETCD_DATA_DIR));
    let changed = change_in(&components::kube_etcd_access(endpoints), member, name, change);
    changed.map_err(|error| Error::Noted(Note::for_kube_etcd(&error.note())))
}

fn change_in(access: &EtcdAccess, (unit, data): (&str, &Path), name: &str, change: &EtcdChange) -> Result<(), Error> {
    let client = Client::new(access).map_err(|e| change_error(name, &e))?;
    match change {
        EtcdChange::Join { peer_url, flag } => {
            let is_this_member = |m: &&EtcdMember| m.name == name || m.peer_urls.contains(peer_url);
            let members = retry_change(name, CHANGE_TIMEOUT, || join(&client, peer_url, is_this_member))?;
            set_aside(data)?;
            extend_start_timeout(unit, true)?;
            let others = members.iter().filter(|m| !is_this_member(m)).flat_map(initial_cluster_entries);
            let all: Vec<_> = others.chain([format!("{name}={peer_url}")]).collect();
            let environment = format!("ETCD_INITIAL_CLUSTER_STATE=existing\nETCD_INITIAL_CLUSTER={}\n", all.join(","));
            file::write_flag(flag, &environment)
        }
        EtcdChange::Vote => retry_change(name, CATCH_UP_TIMEOUT, || {
            let members = client.members(request_deadline())?;
            match members.iter().find(|m| m.name == name) {
                Some(member) if member.learner => client.promote(&member.id, request_deadline()),
                Some(_) => Ok(()),
                None => Err(EtcdError::Indeterminate("the member has not started yet".to_owned())),
            }
        })
        .and_then(|()| extend_start_timeout(unit, false)),
        EtcdChange::Restore { snapshot, peer_url } => restore(data, name, snapshot, peer_url),
        EtcdChange::SetAside { restored: false } => set_aside(data),
        EtcdChange::SetAside { restored: true } => activate_restored(data),
        EtcdChange::Forget { prefix } => {
            retry_change(name, CHANGE_TIMEOUT, || client.delete_all(prefix, request_deadline()))
        }
        EtcdChange::Disarm => retry_change(name, CHANGE_TIMEOUT, || client.disarm_corrupt(request_deadline())),
        EtcdChange::Open => Ok(()),
        EtcdChange::AcceptDamaged => remove_if_present(&data.join(components::ETCD_DAMAGE_MARKER)),
        EtcdChange::Disconnect { address, peer_port } => network::close_connections_from(*address, *peer_port),
        EtcdChange::StartRedirected { moved, peers, flag } => {
            start_redirected(access, (unit, name, flag), moved, peers)
        }
        EtcdChange::UpdatePeers { moved } => retry_change(name, CHANGE_TIMEOUT, || update_peers(&client, moved)),
        EtcdChange::RenameHost { former, prefixes, fields } => {
            retry_change(name, CHANGE_TIMEOUT, || rename_host(&client, (former, name), prefixes, fields))
        }
        EtcdChange::Leave { peer_url } => retry_change(name, CHANGE_TIMEOUT, || {
            let members = client.members(request_deadline())?;
            let is_leaving = |m: &&EtcdMember| {
                if m.name.is_empty() { m.peer_urls.contains(peer_url) } else { m.name == name }
            };
            members.iter().filter(is_leaving).try_for_each(|m| client.remove(&m.id, request_deadline()))
        }),
    }
}

/// Adds this host as a learner if necessary, and returns the resulting members.
fn join(
    client: &Client,
    peer_url: &str,
    is_this_member: impl Fn(&&EtcdMember) -> bool + Copy,
) -> Result<Vec<EtcdMember>, EtcdError> {
    let members = client.members(request_deadline())?;
    // A member that has started before may have voted with data that it has now lost, so its ID cannot be reused.
    let former = members.iter().filter(is_this_member).filter(|m| !m.client_urls.is_empty());
    former.clone().try_for_each(|m| client.remove(&m.id, request_deadline()))?;
    if members.iter().filter(is_this_member).count() == former.count() {
        client.add_learner(peer_url, request_deadline())?;
    }
    client.members(request_deadline())
}

/// The member's `NAME=URL` entries. One that has never started has no name, and any unique name will do.
fn initial_cluster_entries(member: &EtcdMember) -> Vec<String> {
    let name = if member.name.is_empty() { &member.id } else { &member.name };
    member.peer_urls.iter().map(|url| format!("{name}={url}")).collect()
}
