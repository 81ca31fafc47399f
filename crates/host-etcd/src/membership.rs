//! Members that come and go while etcd runs, as its own documentation wants it: a dead one goes before another takes its
//! place, and a new one votes only once it has everything.
//!
//! Each act may be begun again after it was cut off at any point: it looks first how far the last one came.

use std::net::SocketAddr;
use std::path::Path;
use std::thread;
use std::time::{Duration, Instant};

use host_system::resources::{file, unit};
use host_system::store::remove_if_present;
use host_system::{Error, network};
use wire::facts::EtcdMember;
use wire::{EtcdChange, Note};

use super::relocation::{rename_host, start_redirected, update_peers};
use super::snapshot::{restore, set_aside, take_up};
use super::{Access, Client, Trouble};

/// For one question: a change of members waits for a quorum.
const ANSWER: Duration = Duration::from_secs(5);
/// etcd takes no change of its members while some have not been connected for five seconds, and the firewalls of the others
/// may be opened only now.
const PATIENCE: Duration = Duration::from_secs(60);
/// Until a new member has everything: etcd keeps up to 4 GiB.
const CATCH_UP: Duration = Duration::from_secs(900);
const PAUSE: Duration = Duration::from_millis(300);

/// Changes what becomes of a member, by asking these others.
pub fn change(name: &str, through: &[SocketAddr], change: &EtcdChange) -> Result<(), Error> {
    change_in(&components::etcd_access(through), (components::ETCD_UNITS[0], super::data()), name, change)?;
    // With the data that it was kept from others for, the reason has gone.
    let opens = matches!(change, EtcdChange::Open | EtcdChange::Join { .. } | EtcdChange::SetAside { restored: false });
    if opens { remove_if_present(Path::new(components::ETCD_LOCAL_ONLY)) } else { Ok(()) }
}

/// A new member tells systemd that it has started only when it has everything, which may take longer than any other start.
fn allow_for_catching_up(unit: &str, allowed: bool) -> Result<(), Error> {
    let path = Path::new("/run/systemd/system").join(format!("{unit}.d/zz-quorate-join.conf"));
    unit::note_change()?;
    let longer = format!("[Service]\nTimeoutStartSec={}\n", CATCH_UP.as_secs());
    if allowed { file::write_flag(&path, &longer) } else { remove_if_present(&path) }
}

/// The same in Kubernetes' etcd.
pub fn change_of_kubernetes(name: &str, through: &[SocketAddr], change: &EtcdChange) -> Result<(), Error> {
    let member = (components::ETCD_UNITS[1], Path::new(components::places::KUBE_ETCD_DATA));
    let changed = change_in(&components::kube_etcd_access(through), member, name, change);
    changed.map_err(|error| Error::Noted(Note::of_kube_etcd(&error.note())))
}

fn change_in(access: &Access, (unit, data): (&str, &Path), name: &str, change: &EtcdChange) -> Result<(), Error> {
    let client = Client::new(access).map_err(|t| refused(name, &t))?;
    match change {
        EtcdChange::Join { peer_url, flag } => {
            let me = |m: &&EtcdMember| m.name == name || m.peer_urls.contains(peer_url);
            let members = repeat(name, PATIENCE, || join(&client, peer_url, me))?;
            set_aside(data)?;
            allow_for_catching_up(unit, true)?;
            let others = members.iter().filter(|m| !me(m)).flat_map(addressed);
            let all: Vec<_> = others.chain([format!("{name}={peer_url}")]).collect();
            let told = format!("ETCD_INITIAL_CLUSTER_STATE=existing\nETCD_INITIAL_CLUSTER={}\n", all.join(","));
            file::write_flag(flag, &told)
        }
        EtcdChange::Vote => repeat(name, CATCH_UP, || {
            let members = client.members(soon())?;
            match members.iter().find(|m| m.name == name) {
                Some(member) if member.learner => client.promote(&member.id, soon()),
                Some(_) => Ok(()),
                None => Err(Trouble::Silent("the member has not started yet".to_owned())),
            }
        })
        .and_then(|()| allow_for_catching_up(unit, false)),
        EtcdChange::Restore { snapshot, peer_url } => restore(data, name, snapshot, peer_url),
        EtcdChange::SetAside { restored: false } => set_aside(data),
        EtcdChange::SetAside { restored: true } => take_up(data),
        EtcdChange::Forget { prefix } => repeat(name, PATIENCE, || client.delete_all(prefix, soon())),
        EtcdChange::Disarm => repeat(name, PATIENCE, || client.disarm_corrupt(soon())),
        EtcdChange::Open => Ok(()),
        EtcdChange::AcceptDamaged => remove_if_present(&data.join(components::ETCD_DAMAGE_MARKER)),
        EtcdChange::Disconnect { address, peer_port } => network::close_connections_from(*address, *peer_port),
        EtcdChange::StartRedirected { moved, peers, flag } => {
            start_redirected(access, (unit, name, flag), moved, peers)
        }
        EtcdChange::UpdatePeers { moved } => repeat(name, PATIENCE, || update_peers(&client, moved)),
        EtcdChange::RenameHost { former, prefixes, fields } => {
            repeat(name, PATIENCE, || rename_host(&client, (former, name), prefixes, fields))
        }
        EtcdChange::Leave { peer_url } => repeat(name, PATIENCE, || {
            let members = client.members(soon())?;
            let leaves = |m: &&EtcdMember| {
                if m.name.is_empty() { m.peer_urls.contains(peer_url) } else { m.name == name }
            };
            members.iter().filter(leaves).try_for_each(|m| client.remove(&m.id, soon()))
        }),
    }
}

/// Makes a place for this host; the members then.
fn join(client: &Client, peer_url: &str, me: impl Fn(&&EtcdMember) -> bool + Copy) -> Result<Vec<EtcdMember>, Trouble> {
    let members = client.members(soon())?;
    // One that has started before had data, and a vote that rested on them.
    let former = members.iter().filter(me).filter(|m| !m.client_urls.is_empty());
    former.clone().try_for_each(|m| client.remove(&m.id, soon()))?;
    if members.iter().filter(me).count() == former.count() {
        client.add_learner(peer_url, soon())?;
    }
    client.members(soon())
}

/// Its addresses under its name; one that has never started has none, and any that is nobody else's will do.
fn addressed(member: &EtcdMember) -> Vec<String> {
    let name = if member.name.is_empty() { &member.id } else { &member.name };
    member.peer_urls.iter().map(|url| format!("{name}={url}")).collect()
}

pub(crate) fn soon() -> Instant {
    Instant::now() + ANSWER
}

/// Asks until it is done or the patience is over.
pub(crate) fn repeat<T>(name: &str, patience: Duration, attempt: impl Fn() -> Result<T, Trouble>) -> Result<T, Error> {
    let since = Instant::now();
    loop {
        match attempt() {
            Ok(done) => return Ok(done),
            Err(trouble) if since.elapsed() >= patience => return Err(refused(name, &trouble)),
            Err(_) => thread::sleep(PAUSE),
        }
    }
}

pub(crate) fn refused(name: &str, trouble: &Trouble) -> Error {
    Error::Noted(Note::new("etcd-members-unchanged").with("member", name).with("error", trouble))
}
