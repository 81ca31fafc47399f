//! Finds the cluster state from the address of any one host, without a cluster file.
//!
//! Only control hosts store the state. Every host lists the others in `/etc/hosts`, so any of them leads to a control
//! host. The file found there lists all control hosts, which are then queried too, because one copy may be outdated.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::path::{Path, PathBuf};

use model::{Host, HostName, Ssh};
use runner::Fleet;
use runner::connection::call;
use ssh::{OnUnknownKey, Target, Trust};
use wire::{ClusterState, Note, query};

use super::{Revisions, STATE_TIMEOUT, Scope, collect_scope, hints, newest, states};
use crate::connect::RequiredHosts;
use crate::failure::{Failure, Kind};
use crate::session::Session;
use crate::settings::QUICK_LIMITS;

const KNOWN_HOSTS: &str = "known_hosts";
/// How many hosts are tried at once in the search for a control host. Each has a host key to confirm.
const BATCH: usize = 8;

type States = BTreeMap<HostName, ClusterState>;

/// One host of a cluster, and the login that its hosts accept.
#[derive(Clone, Debug)]
pub struct Login {
    pub address: IpAddr,
    pub ssh: Ssh,
}

/// Reads the revisions of the cluster to which a host belongs. New host keys are pinned in that cluster's directory.
pub async fn read_via_host(session: &Session, login: &Login, scope: Scope) -> Result<Revisions, Failure> {
    let mut result = discover(session, login, scope).await;
    match &mut result {
        Ok(revisions) => revisions.unreachable.values_mut().for_each(hints::use_cli_hints),
        Err(failure) => hints::use_cli_hints_in(failure),
    }
    result
}

async fn discover(session: &Session, login: &Login, scope: Scope) -> Result<Revisions, Failure> {
    let entry = target(session, login).await?;
    let staging = StagingDirectory(session.settings.state_directory.join(runner::unique::name(".first-contact")));
    let (trust_directory, mut fleet) = connect_first_host(session, &entry, &staging).await?;
    let (name, peers) = membership(&fleet, &entry).await?;
    let directory = session.settings.state_directory.join(&name);
    if trust_directory == staging.0 {
        let trust = Trust::open(directory.join(KNOWN_HOSTS), OnUnknownKey::Refuse)?;
        trust.import(&trust_directory.join(KNOWN_HOSTS))?;
    }

    let search = Search { session, entry: &entry, cluster: &name, directory: &directory };
    let mut states = search.states(&mut fleet).await;
    if states.is_empty() {
        (fleet, states) = search.find_control_host(&peers).await?;
    }
    // A file from a newer Quorate release may not parse, but can still be shown.
    let Some(cluster) = newest(&states).and_then(|state| model::parse(&state.file).ok()) else {
        return collect_scope(session, fleet, &states, scope).await;
    };
    let state_hosts = runner::state::revision::state_hosts(&cluster);
    let targets = cluster.hosts.iter().filter(|host| state_hosts.contains(&host.name)).map(|host| {
        let is_entry = [host.address, host.ssh_address()].contains(&entry.address);
        let (address, port) = if is_entry { (entry.address, entry.port) } else { (host.ssh_address(), host.ssh.port) };
        Target { host: host.name.to_string(), address, port, ..entry.clone() }
    });
    let mut state_hosts = search.connect(targets.collect()).await?;
    let mut current = search.states(&mut state_hosts).await;
    if newest(&current).map(ClusterState::version) < newest(&states).map(ClusterState::version) {
        state_hosts.links.extend(fleet.links);
        current.extend(states);
    }
    collect_scope(session, state_hosts, &current, scope).await
}

async fn target(session: &Session, login: &Login) -> Result<Target, Failure> {
    let host = Host {
        name: HostName(login.address.to_string()),
        address: login.address,
        external_address: None,
        service_addresses: vec![],
        roles: BTreeSet::new(),
        failure_domain: BTreeMap::new(),
        labels: BTreeMap::new(),
        taints: vec![],
        ssh: login.ssh.clone(),
        availability: None,
        replaces: None,
    };
    crate::secrets::ssh_target(session, &host).await
}

/// A temporary directory for pinned host keys until the cluster's name is known. No cluster name begins with a dot.
struct StagingDirectory(PathBuf);

impl Drop for StagingDirectory {
    fn drop(&mut self) {
        let _ = std::fs::remove_dir_all(&self.0);
    }
}

/// Connects to the first host, and returns the directory whose pinned keys it was checked against. If any cluster has a
/// key for the address, the host must present one of those: the missing cluster file is no reason to accept a changed
/// key.
async fn connect_first_host(
    session: &Session,
    entry: &Target,
    staging: &StagingDirectory,
) -> Result<(PathBuf, Fleet), Failure> {
    let mut refusal = None;
    for directory in directories_with_pinned_key(&session.settings.state_directory, entry)? {
        match connect_entry(session, entry, &directory).await {
            Ok(fleet) => return Ok((directory, fleet)),
            // The host key was accepted, but the login was refused.
            Err(failure) if failure.kind != Kind::Failed => return Err(failure),
            Err(failure) => refusal = refusal.or(Some(failure)),
        }
    }
    match refusal {
        Some(failure) => Err(failure),
        None => Ok((staging.0.clone(), connect_entry(session, entry, &staging.0).await?)),
    }
}

fn directories_with_pinned_key(state_directory: &Path, entry: &Target) -> Result<BTreeSet<PathBuf>, Failure> {
    let mut found = BTreeSet::new();
    for directory in std::fs::read_dir(state_directory).into_iter().flatten().flatten() {
        let (is_cluster, path) = (!directory.file_name().as_encoded_bytes().starts_with(b"."), directory.path());
        if !is_cluster || !path.is_dir() {
            continue;
        }
        let trust = Trust::open(path.join(KNOWN_HOSTS), OnUnknownKey::Refuse)?;
        if trust.has_key_for(entry) || trust.has_route_for(entry) {
            found.insert(path);
        }
    }
    Ok(found)
}

async fn connect_entry(session: &Session, entry: &Target, directory: &Path) -> Result<Fleet, Failure> {
    let (targets, limits) = (std::slice::from_ref(entry), ssh::Limits::default());
    let fleet = session.connect_targets(targets, directory, &entry.host, RequiredHosts::AllHosts, limits).await?;
    if fleet.links.is_empty() {
        Err(fleet.add_connection_errors(Note::new("config-entry-unreachable")).into())
    } else {
        Ok(fleet)
    }
}

/// The name of the cluster to which the first host belongs, and its other hosts.
async fn membership(fleet: &Fleet, entry: &Target) -> Result<(String, Vec<(String, IpAddr)>), Failure> {
    let hosts_file = || query::file(components::HOSTS_FILE);
    let link = fleet.links.values().next().ok_or_else(|| fleet.missing_state_error())?;
    let facts = link.call(call::facts(vec![hosts_file().into()]), STATE_TIMEOUT).await?;
    // A deployment stores the state before it writes the manifest. The name becomes a directory name on this machine.
    let name = facts.cluster.as_ref().or(facts.state.as_ref().map(|state| &state.cluster)).filter(|it| is_label(it));
    let name = name.ok_or_else(|| Failure::input(Note::new("config-not-a-member").with("host", &entry.host)))?;
    let mut peers = peers(facts.get(&hosts_file()).and_then(Option::as_deref).unwrap_or_default(), name);
    peers.retain(|(_, address)| *address != entry.address);
    Ok((name.clone(), peers))
}

fn is_label(name: &str) -> bool {
    !name.is_empty() && name.chars().all(|c| c.is_ascii_alphanumeric() || c == '-')
}

/// Connects to other hosts with the login of the first one.
struct Search<'a> {
    session: &'a Session,
    entry: &'a Target,
    cluster: &'a str,
    directory: &'a Path,
}

impl Search<'_> {
    /// Each host's cluster state. Ignores a host whose address now belongs to another cluster.
    async fn states(&self, fleet: &mut Fleet) -> States {
        let mut states = states(fleet).await;
        states.retain(|_, state| state.cluster == self.cluster);
        states
    }

    async fn find_control_host(&self, peers: &[(String, IpAddr)]) -> Result<(Fleet, States), Failure> {
        let mut failed = Fleet::default();
        for batch in peers.chunks(BATCH) {
            let target = |(host, address): &(String, IpAddr)| Target {
                host: host.clone(),
                address: *address,
                ..self.entry.clone()
            };
            let mut fleet = self.connect(batch.iter().map(target).collect()).await?;
            let states = self.states(&mut fleet).await;
            if !states.is_empty() {
                return Ok((fleet, states));
            }
            failed.absent.extend(fleet.absent);
        }
        Err(failed.add_connection_errors(Note::new("config-no-control-host").with("host", &self.entry.host)).into())
    }

    /// Connects to `targets`, and records failures as absent hosts. If no target is directly reachable, the first host
    /// serves as their bastion.
    async fn connect(&self, targets: Vec<Target>) -> Result<Fleet, Failure> {
        let direct = self.attempt(&targets).await?;
        let unroutable =
            direct.links.is_empty() && direct.absent.values().all(|it| it.code == wire::code::HOST_UNREACHABLE);
        if !unroutable || self.entry.bastion.is_some() {
            return Ok(direct);
        }
        let bastion = Some(Box::new(self.entry.clone()));
        let via_bastion: Vec<_> =
            targets.into_iter().map(|target| Target { bastion: bastion.clone(), ..target }).collect();
        let forwarded = self.attempt(&via_bastion).await?;
        Ok(if forwarded.links.is_empty() { direct } else { forwarded })
    }

    async fn attempt(&self, targets: &[Target]) -> Result<Fleet, Failure> {
        match self
            .session
            .connect_targets(targets, self.directory, self.cluster, RequiredHosts::AnyHost, QUICK_LIMITS)
            .await
        {
            Ok(fleet) => Ok(fleet),
            Err(failure) if failure.kind == Kind::Cancelled => Err(failure),
            Err(failure) => {
                let absent = targets.iter().map(|target| (HostName(target.host.clone()), failure.to_note())).collect();
                Ok(Fleet { absent, ..Fleet::default() })
            }
        }
    }
}

/// The cluster's hosts in the text of `/etc/hosts`, where each has a line `ADDRESS NAME.CLUSTER NAME`.
fn peers(hosts_file: &str, cluster: &str) -> Vec<(String, IpAddr)> {
    let peer = |line: &str| {
        let [address, full_name, name] = line.split_whitespace().collect::<Vec<_>>()[..] else { return None };
        let address = address.parse::<IpAddr>().ok().filter(|address| !address.is_loopback())?;
        (is_label(name) && full_name == format!("{name}.{cluster}")).then(|| (name.to_owned(), address))
    };
    hosts_file.lines().filter_map(peer).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn peers_are_parsed_from_the_managed_etc_hosts_block() {
        let cluster = model::parse(model::preset(model::Preset::ThreeNode)).unwrap();
        let host_facts =
            components::HostFacts { cluster: &cluster, host: &cluster.hosts[0], facts: &wire::Facts::default() };
        let resources = components::by_id("names").unwrap().desired(host_facts);
        let [wire::Resource::Block { content, .. }] = resources.as_slice() else { panic!("{resources:?}") };
        let foreign = "127.0.1.1 node1.demo node1\n10.0.0.9 nas.lan nas\n# 10.0.0.8 old.demo old\n";
        let expected: Vec<_> = cluster.hosts.iter().map(|host| (host.name.to_string(), host.address)).collect();
        assert_eq!(peers(&format!("{foreign}{content}"), "demo"), expected);
    }
}
