//! Decides how etcd members start: bootstrap, join, recover or wait.
//!
//! etcd tracks its members by name and address. Unknown hosts join one at a time. So does a host that has lost its
//! data, after its old member is removed. Both need a quorum of the others. A host whose name or address has changed is
//! refused.
//!
//! A member without data starts as an initial member only during the bootstrap: every member is reachable, and none has
//! come up before. Static bootstrapping is safe to repeat, because member IDs derive from names, URLs and the token. A
//! member comes up (notifies systemd) only when it is part of a quorum.

use std::net::{Ipv4Addr, SocketAddr};
use std::path::Path;

use model::{Cluster, DatabaseMode, Host, HostName};
use wire::facts::EtcdMember;
use wire::kubernetes::NodeOperation;
use wire::{EtcdChange, Note, Resource};

use super::group::{Group, MemberState};
use super::instance::{Etcd, LOCAL_ONLY_FILE};
use crate::component::{ClusterFacts, HostWork, MembershipPlan, Start};
use crate::shared::placement;
use crate::shared::units::KUBE_ETCD_PROXY as UNIT;

const INITIAL_STATE_NEW: &str = "ETCD_INITIAL_CLUSTER_STATE=new";
/// Makes a member without data join an existing cluster. A member with data ignores it.
const INITIAL_STATE_EXISTING: &str = "ETCD_INITIAL_CLUSTER_STATE=existing";
/// Starts a member as a new single-member cluster with its existing data.
pub(super) const FORCE_NEW_CLUSTER: &str = "ETCD_FORCE_NEW_CLUSTER=true";

/// Decides how each reachable member starts.
pub fn decide(etcd: Etcd, view: ClusterFacts<'_>) -> MembershipPlan {
    let group = Group::new(etcd, view);
    if let Some(split) = &group.split_brain {
        let reached = group.members.iter().filter(|host| view.facts.contains_key(&host.name));
        let starts = reached.map(|host| (host.name.clone(), Start::Refused(split.clone()))).collect();
        return MembershipPlan { starts, ..MembershipPlan::default() };
    }
    // `--recover-with` applies only if the quorum is lost.
    let requested = view.recover_with.filter(|_| group.lost_quorum());
    if let Some(survivor) = requested.and_then(|name| group.recovery_source(name)) {
        return recover(&group, survivor);
    }
    if let Some(host) = group.local_only.filter(|_| group.lost_quorum()) {
        let mut membership = wait_for(&group, host);
        membership.starts.insert(host.name.clone(), Start::Refused(unfinished_restore_note(host.name.as_str())));
        return membership;
    }
    let mut membership = MembershipPlan { unknown_members: group.unknown_members(), ..MembershipPlan::default() };
    let removals = group.remove_stale_learners();
    if let Some(host) = group.with_data.first().filter(|_| !removals.is_empty()) {
        membership.after_start.insert(host.name.clone(), removals);
    }
    let (mut joining, mut lost): (Vec<HostName>, Vec<&str>) = (vec![], vec![]);
    let mut damaged: Vec<&str> = vec![];
    let mut dataless_removed = false;
    let absent: Vec<_> = view.unreachable_hosts(&group.members).iter().map(|host| host.name.as_str()).collect();
    for host in group.join_order() {
        let damage = etcd.damage_note(view, &host.name);
        if let Some(note) = damage.clone().filter(|_| !group.has_voter_majority()) {
            membership.starts.insert(host.name.clone(), Start::Deferred(note));
            continue;
        }
        let start = match group.member_state(host) {
            MemberState::Unreachable => continue,
            MemberState::IdentityConflict(refusal) => Start::Refused(refusal),
            // The member joins in the next pass of the run.
            _ if group.in_other_cluster.contains(&&host.name) => Start::Prepare(vec![
                etcd.unit_resource(false),
                group.change(host, EtcdChange::SetAside { restored: false }),
            ]),
            MemberState::Member { learner: false } => Start::Plain,
            MemberState::Member { learner: true } => {
                joining.push(host.name.clone());
                Start::Plain
            }
            MemberState::Joining(former) => match join(&group, host, former, joining.last(), dataless_removed) {
                Ok(start) => {
                    dataless_removed = true;
                    let rejoining = if damage.is_some() { &mut damaged } else { &mut lost };
                    rejoining.extend(former.map(|_| host.name.as_str()));
                    joining.push(host.name.clone());
                    start
                }
                Err(start) => start,
            },
            MemberState::DataLost if group.with_data.is_empty() && !absent.is_empty() => Start::Refused(
                Note::new("etcd-data-elsewhere").with("host", &host.name).with("absent", absent.join(", ")),
            ),
            // The filesystem may merely be unmounted, and a bootstrap would then create a second cluster.
            MemberState::DataLost => Start::Refused(
                Note::new("etcd-data-gone")
                    .with("host", &host.name)
                    .with("path", etcd.data_dir(view.cluster))
                    .with("component", etcd.id()),
            ),
            MemberState::Uninitialized => bootstrap(&group, host),
        };
        if joining.last() == Some(&host.name) {
            let vote = group.change(host, EtcdChange::Vote);
            membership.after_start.entry(host.name.clone()).or_default().push(vote);
        }
        membership.starts.insert(host.name.clone(), start);
    }
    let new: Vec<_> =
        joining.iter().map(HostName::as_str).filter(|name| !lost.contains(name) && !damaged.contains(name)).collect();
    let in_other_cluster = group.in_other_cluster.iter().map(|host| host.as_str()).collect();
    let remarks = [
        ("plan-etcd-joins", new),
        ("plan-etcd-rejoins", lost),
        ("plan-etcd-damaged", damaged),
        ("plan-etcd-astray", in_other_cluster),
    ]
    .into_iter()
    .filter(|(_, h)| !h.is_empty());
    membership.remarks = remarks.map(|(code, hosts)| Note::new(code).with("hosts", hosts.join(", "))).collect();
    membership
}

/// How a host joins once `after` has joined, or why it cannot join now.
fn join(
    group: &Group<'_>,
    host: &Host,
    former: Option<&EtcdMember>,
    after: Option<&HostName>,
    dataless_removed: bool,
) -> Result<Start, Start> {
    if !group.has_voter_majority() {
        // The member would vote without the log that it acknowledged, and there is no quorum to remove its old member.
        return Err(Start::Refused(
            Note::new("etcd-member-lost-data").with("host", &host.name).with("component", group.etcd.id()),
        ));
    }
    let absent = group.unreachable_voters();
    if !absent.is_empty() {
        let note = Note::new("etcd-join-needs-all").with("host", &host.name).with("absent", absent.join(", "));
        // A new host can be added later. An existing one waits, so that its other components are still repaired.
        return Err(if former.is_some() { Start::Deferred(note) } else { Start::Refused(note) });
    }
    let join = EtcdChange::Join {
        peer_url: group.etcd.peer_url(group.view.cluster, host),
        flag: group.etcd.bootstrap_env_file().into(),
    };
    // Stop it first: a member in a restart loop would consume the start flag.
    let stop_unit = group.etcd.unit_resource(false);
    let removals = if dataless_removed { vec![] } else { group.remove_dataless_voters(host) };
    let flags = [vec![stop_unit], removals, vec![group.change(host, join)]].concat();
    Ok(Start::WithFlags { flags, after: after.cloned().into_iter().collect() })
}

/// Starts the bootstrap, or resumes an interrupted one.
fn bootstrap(group: &Group<'_>, host: &Host) -> Start {
    let absent = group.view.unreachable_hosts(&group.members);
    if group.with_data.is_empty() && !absent.is_empty() {
        let names: Vec<_> = absent.iter().map(|h| h.name.as_str()).collect();
        return Start::Deferred(Note::new("etcd-bootstrap-needs-all").with("absent", names.join(", ")));
    }
    if group.member_list.is_none() && group.may_have_had_quorum() {
        return Start::Deferred(Note::new("etcd-quorum-first").with("host", &host.name));
    }
    Start::WithFlags {
        flags: vec![Resource::Flag {
            path: group.etcd.bootstrap_env_file().into(),
            content: format!("{INITIAL_STATE_NEW}\n"),
        }],
        after: vec![],
    }
}

pub(super) fn unfinished_restore_note(host: &str) -> Note {
    Note::new("etcd-restore-unfinished").with("host", host)
}

/// Makes all other members wait for `survivor`.
fn wait_for(group: &Group<'_>, survivor: &Host) -> MembershipPlan {
    let mut membership = MembershipPlan::default();
    for host in group.members.iter().filter(|h| h.name != survivor.name && group.view.facts.contains_key(&h.name)) {
        let note = Note::new("etcd-recovery-follows").with("host", &survivor.name);
        membership.starts.insert(host.name.clone(), Start::Deferred(note));
    }
    membership
}

/// Restarts one member as a single-member cluster with its own data. The others rejoin once it is healthy.
fn recover(group: &Group<'_>, survivor: &Host) -> MembershipPlan {
    let &Group { etcd, view, .. } = group;
    let mut membership = wait_for(group, survivor);
    // etcd would remove all other members, and then exit because it has no voter.
    if matches!(group.member_state(survivor), MemberState::Member { learner: true }) {
        let refusal = Note::new("etcd-recovery-learner").with("host", &survivor.name);
        membership.starts.insert(survivor.name.clone(), Start::Refused(refusal));
        return membership;
    }
    let damaged = etcd.damage_note(view, &survivor.name).is_some();
    let accept = damaged.then(|| group.change(survivor, EtcdChange::AcceptDamaged));
    let before = prepare_single_member(etcd, view.cluster, survivor, accept, FORCE_NEW_CLUSTER);
    let is_active = view.fact(&survivor.name, &etcd.unit_query()).is_some_and(|unit| unit.active == "active");
    if is_active {
        membership.after_start.insert(survivor.name.clone(), [before, vec![etcd.unit_resource(true)]].concat());
    } else {
        membership.starts.insert(survivor.name.clone(), Start::WithFlags { flags: before, after: vec![] });
    }
    membership.after_start.entry(survivor.name.clone()).or_default().push(disarm_corruption_alarm(
        etcd,
        view.cluster,
        survivor,
    ));
    membership.remarks.push(Note::new("plan-etcd-recovers").with("host", &survivor.name));
    membership.remarks.extend(damaged.then(|| Note::new("plan-etcd-recovers-damaged").with("host", &survivor.name)));
    membership.remarks.extend(etcd.stores_kubernetes_data(view.cluster).then(|| Note::new("plan-etcd-recovers-nodes")));
    membership
}

/// Disarms the CORRUPT alarm, which survives a recovery and a restore. It would reject all writes, although a single
/// member cannot differ from its peers.
fn disarm_corruption_alarm(etcd: Etcd, cluster: &Cluster, survivor: &Host) -> Resource {
    etcd.membership_change(survivor.name.to_string(), vec![etcd.client_address(cluster, survivor)], EtcdChange::Disarm)
}

/// Prepares a member's next start as a single-member cluster, with `env` in its start flag. `prepare_data` runs before
/// the start.
fn prepare_single_member(
    etcd: Etcd,
    cluster: &Cluster,
    survivor: &Host,
    prepare_data: Option<Resource>,
    env: &str,
) -> Vec<Resource> {
    let flag = |content| Resource::Flag { path: etcd.bootstrap_env_file().into(), content };
    // Stopping the unit deletes the start flag, so stop it first.
    let mut resources = vec![etcd.unit_resource(false)];
    if !etcd.is_own() || !matches!(cluster.database.as_ref().map(|d| &d.mode), Some(DatabaseMode::Replication(_))) {
        resources.extend(prepare_data.into_iter().chain([flag(format!("{env}\n"))]));
        return resources;
    }
    // etcd also records which hosts have every database write, and that record may now be stale. Delete it while only
    // this host can connect, so that no agent reads it.
    let loopback = SocketAddr::from((Ipv4Addr::LOCALHOST, cluster.etcd.client_port));
    let listen_setting = format!("ETCD_LISTEN_CLIENT_URLS=https://{loopback}\n");
    let change = |change| etcd.membership_change(survivor.name.to_string(), vec![loopback], change);
    resources.push(Resource::Flag { path: LOCAL_ONLY_FILE.into(), content: listen_setting.clone() });
    resources.extend(prepare_data);
    resources.extend([
        // The unit of an earlier release reads only this file.
        flag(format!("{env}\n{listen_setting}")),
        etcd.unit_resource(true),
        change(EtcdChange::Disarm),
        change(EtcdChange::Forget { prefix: wire::database::replication::KEY_PREFIX.to_owned() }),
        etcd.unit_resource(false),
        change(EtcdChange::Open),
    ]);
    resources
}

/// The steps, host by host, that restore the snapshot on `host`. Afterwards only that member has data and runs; the
/// next run joins the others.
pub fn restore_steps(
    etcd: Etcd,
    cluster: &Cluster,
    host: &HostName,
    snapshot: &Path,
) -> Vec<(HostName, Vec<Resource>)> {
    let members = etcd.members(cluster);
    let change = |member: &Host, change| etcd.membership_change(member.name.to_string(), vec![], change);
    let set_aside = |member: &Host, restored| change(member, EtcdChange::SetAside { restored });
    let Some(first) = members.iter().find(|member| member.name == *host) else { return vec![] };
    let restore = EtcdChange::Restore { snapshot: snapshot.to_owned(), peer_url: etcd.peer_url(cluster, first) };
    let mut steps = vec![(host.clone(), vec![change(first, restore)])];
    let halt = |node: &Host| {
        (node.name.clone(), vec![Resource::Kubernetes(NodeOperation::Halt { node: node.name.to_string() })])
    };
    steps.extend(cluster.nodes().into_iter().filter(|_| etcd.stores_kubernetes_data(cluster)).map(halt));
    steps.extend(halt_grpc_proxies(cluster).filter(|_| etcd.stores_kubernetes_data(cluster)));
    // No other member may keep running with its old data.
    let others = members.iter().filter(|member| member.name != *host);
    steps.extend(others.map(|member| (member.name.clone(), vec![etcd.unit_resource(false), set_aside(member, false)])));
    let prepare = prepare_single_member(etcd, cluster, first, Some(set_aside(first, true)), INITIAL_STATE_EXISTING);
    steps.push((
        host.clone(),
        [prepare, vec![etcd.unit_resource(true), disarm_corruption_alarm(etcd, cluster, first)]].concat(),
    ));
    steps
}

/// The members that have data, and whether etcd has a quorum.
pub fn data_and_quorum(etcd: Etcd, view: ClusterFacts<'_>) -> (Vec<HostName>, bool) {
    let group = Group::new(etcd, view);
    // A member also lists peers that it cannot reach.
    (
        group.with_data.iter().map(|host| host.name.clone()).collect(),
        group.member_list.is_some() && group.has_voter_majority(),
    )
}

/// Stops the gRPC proxies before a restore, because their caches and watches would outlive it.
pub(crate) fn halt_grpc_proxies(cluster: &Cluster) -> impl Iterator<Item = HostWork> {
    let stop = Resource::Unit { name: UNIT.to_owned(), enabled: true, active: false };
    placement::grpc_proxy_hosts(cluster).into_iter().map(move |host| (host.name.clone(), vec![stop.clone()]))
}
