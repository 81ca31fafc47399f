//! MariaDB with a primary and one synchronous replica, failed over by the agents with a lease in etcd.
//!
//! This component configures the hosts and bootstraps the database once. The agents choose the primary, and start and
//! stop the servers (`crates/failover`).

mod gauges;
pub(crate) mod membership;
mod monitoring;
pub(crate) mod replicas;

use std::path::Path;

use failover::Settings;
use minijinja::context;
use model::{Cluster, Durability, Host, HostName, OnReplicaLoss, REPLICATION_PORT, Timing};
use wire::database::replication::{HOST_REPORTS_PREFIX, RECORD_KEY, ROLE_FILE, Status};
use wire::host_move::HostMove;
use wire::reachability::ElectionGroup;
use wire::{AGENT_PORT, FactQuery, Fault, Note, Probe, ProbeKind, Resource, UnitEffect, UnitTrigger};

use super::server::{self, DATA_DIR, PORT, SOCKET_UNIT, UNIT};
use super::tables::TableEngineCheck;
use super::{mode, settings, time_zone};
use crate::agent::forwarder::DIRECT_READING;
use crate::component::*;
use crate::etcd::relocation::rename_in_keys;
use crate::shared::addresses::candidates;
use crate::shared::credentials::etcd_access;
use crate::shared::ids::{self, ENDPOINT, REPLICATION as ID};
use crate::shared::{agent_config, capacity, directory, links, plain_file, probe, render};
use monitoring::MEMBER_PROBE;

pub struct Replication;
declare_component!(Replication, DESCRIPTOR, [Preflight, Membership, FailureModel, Monitoring]);

const MEMORY_TABLES: TableEngineCheck =
    TableEngineCheck { engine_condition: "engine = 'MEMORY'", note: || Note::new("preflight-tables-emptied") };
/// The port on which agents transfer full copies of the data.
const COPY_PORT: u16 = 9347;
const HANDOVER_UNIT: &str = "quorate-database-handover.service";
/// Binary log retention: one week. A replica that was offline for longer needs a full copy.
const BINLOG_RETENTION_S: u32 = 7 * 24 * 3600;

/// Writes, and reads if there is a read endpoint. A replica without a source gets no reads, so both need a primary.
fn capabilities(cluster: &Cluster) -> Vec<Capability> {
    if !mode::is_replicated(cluster) {
        return vec![];
    }
    let reads = cluster.endpoint(model::DATABASE_READ).map(|_| Capability::Reads);
    std::iter::once(Capability::Database).chain(reads).collect()
}

const DESCRIPTOR: Descriptor = Descriptor {
    messages: Messages { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") },
    engine: Some(server::ENGINE),
    packages: server::PACKAGES,
    order: Order {
        // The agent waits for etcd's quorum, whose members may be on other hosts.
        after: &[ids::NAMES, ids::IDENTITY, ids::ETCD, ids::AGENT],
        // A former balancer may still hold the server's port.
        after_everywhere: &[ids::LEFTOVERS],
        before_everywhere: &[ids::SERVICE],
        ..Order::ANY
    },
    replacement_joins_later: true,
    // The agent listens on `COPY_PORT`. systemd holds the port until the socket unit is stopped.
    processes: &["mariadbd", "mysqld", "systemd", "quorate"],
    gauges: gauges::ALL,
    ..Descriptor::stateful::<Replication>(ID, Rollout::OneByOne, UNIT)
};

impl Component for Replication {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        mode::replication_members(cluster)
    }

    fn queries(&self, cluster: &Cluster, host: &Host) -> Vec<FactQuery> {
        // The agent blocks the client port with nftables reject rules, and flushes their sets within a transaction.
        let gate = FactQuery::Kernel {
            oldest: (4, 10),
            modules: ["nf_tables", "nft_reject_inet"].map(str::to_owned).to_vec(),
        };
        [FactQuery::Replication, server::other_server_query(cluster), gate]
            .into_iter()
            .chain(settings::query(cluster, host))
            .chain([FactQuery::TimeZone])
            .collect()
    }

    fn desired(&self, at: HostFacts<'_>) -> Vec<Resource> {
        let Some(settings) = mode::replication(at.cluster) else { return vec![] };
        let file = |path: &str, content: String| {
            plain_file(path, content, vec![UnitTrigger { unit: UNIT.to_owned(), effect: UnitEffect::Restart }])
        };
        let mut resources = vec![
            // Must precede the package, whose script would start the server.
            directory(server::DROP_IN_DIR, "root", "root", 0o755),
            // Affects only starting and stopping, so a running server needs no restart.
            plain_file(
                &format!("{}/quorate.conf", server::DROP_IN_DIR),
                render(include_str!("mariadb.service.j2"), context! { role => ROLE_FILE }),
                vec![],
            ),
            server::reload_drop_in(false),
        ];
        resources.extend(["mariadb-server", "mariadb-backup", "nftables"].map(Resource::package));
        resources.push(directory(server::CERTIFICATE_DIR, "root", "mysql", 0o755));
        resources.push(server::certificate(at, false));
        resources.push(file(
            &format!("{}/90-quorate-replication.cnf", server::OPTIONS_DIR),
            render(
                include_str!("90-quorate-replication.cnf.j2"),
                context! {
                    bind => if at.host.address.is_ipv4() { "0.0.0.0" } else { "::" }, port => PORT,
                    replication_port => REPLICATION_PORT, reserved => server::RESERVED_CONNECTIONS, max_connections => settings.max_connections,
                    buffer_pool => settings.buffer_pool_mib, server_id => at.host.server_id(),
                    log_seconds => BINLOG_RETENTION_S, certificates => server::CERTIFICATE_DIR,
                },
            ),
        ));
        resources.extend(settings::files(at));
        resources.push(Resource::Unit { name: SOCKET_UNIT.to_owned(), enabled: false, active: false });
        resources.push(Resource::Piloted {
            unit: UNIT.to_owned(),
            address: mode::primary_vip(at.cluster).map(|(_, vip)| format!("{}/{}", vip.address, vip.prefix)),
        });
        let handover =
            render(include_str!("quorate-database-handover.service.j2"), context! { program => wire::PROGRAM });
        resources.push(plain_file(&format!("/etc/systemd/system/{HANDOVER_UNIT}"), handover, vec![]));
        resources.push(Resource::Unit { name: HANDOVER_UNIT.to_owned(), enabled: true, active: true });
        resources
    }

    fn agreement(&self, view: ClusterFacts<'_>) -> Agreement {
        time_zone::agreement(self, view)
    }

    fn cluster_resources(&self, view: ClusterFacts<'_>) -> Option<ClusterResources> {
        self.hosts(view.cluster).first()?;
        let through = membership::account_host(view)?;
        Some(ClusterResources { via_host: through, resources: server::application_accounts(view.cluster) })
    }

    fn ports(&self, cluster: &Cluster, _host: &Host) -> Vec<Port> {
        let clients = if mode::primary_vip(cluster).is_some() { Caller::Clients } else { Caller::Peers };
        let others = [REPLICATION_PORT, COPY_PORT].map(|port| Port::Tcp(port, Caller::Peers));
        std::iter::once(Port::Tcp(PORT, clients)).chain(others).collect()
    }
}

impl Preflight for Replication {
    fn extra_queries(&self, cluster: &Cluster, _host: &Host) -> Vec<FactQuery> {
        [vec![MEMORY_TABLES.query().into(), FactQuery::InheritedOptions], super::commit_rate::queries(cluster)].concat()
    }

    fn host_findings(&self, at: HostFacts<'_>) -> Vec<Finding> {
        [MEMORY_TABLES.finding(at), server::inherited_options_warning(at), super::commit_rate::warning(at)]
            .into_iter()
            .flatten()
            .collect()
    }

    fn version_warning(&self, _cluster: &Cluster, version: (u32, u32, u32)) -> Option<Note> {
        let fixed = server::missing_fix(version, &[(10, 6, 19), (10, 11, 9), (11, 4, 3)])?;
        Some(Note::new("preflight-mariadb-recovery-bug").with("fixed", fixed))
    }

    fn buffer_pool_mib(&self, cluster: &Cluster) -> Option<u32> {
        Some(mode::replication(cluster)?.buffer_pool_mib)
    }
}

impl Membership for Replication {
    fn plan(&self, view: ClusterFacts<'_>) -> MembershipPlan {
        membership::decide(view)
    }

    fn start_timeout_s(&self, view: ClusterFacts<'_>, _host: &HostName, start: &Start) -> Option<u64> {
        (matches!(start, Start::Plain) && membership::has_known_primary(view)).then_some(COPY_TIMEOUT_S)
    }

    fn is_bootstrap_flag(&self, flag: &Resource) -> bool {
        matches!(flag, Resource::Flag { path, .. } if path == Path::new(wire::database::replication::BOOTSTRAP_FLAG))
    }

    /// Renames hosts in etcd. A host's report there holds the history of its data, without which it would copy all data
    /// again. Only the host that the replication record lists as the primary may resume as the primary.
    fn relocation(&self, view: ClusterFacts<'_>, moves: &[HostMove]) -> Result<Relocation, Note> {
        let prefixes = Vec::from_iter(mode::is_replicated(view.cluster).then(|| HOST_REPORTS_PREFIX.to_owned()));
        let primary = (RECORD_KEY.to_owned(), "/primary/host".to_owned());
        Ok(Relocation { update: rename_in_keys(view, moves, &prefixes, &[primary]), ..Relocation::default() })
    }

    fn has_stale_state(&self, view: ClusterFacts<'_>) -> Option<bool> {
        // etcd records which hosts have every write.
        let has_no_record = |agent: &Status| agent.coordinated && agent.record.is_none();
        let may_have_record = |host: &&Host| {
            membership::facts(view, &host.name).is_some_and(|facts| !facts.agent.as_ref().is_some_and(has_no_record))
        };
        mode::is_replicated(view.cluster).then(|| self.hosts(view.cluster).iter().any(may_have_record))
    }
}

impl FailureModel for Replication {
    fn rules(&self, cluster: &Cluster) -> Vec<(Capability, Rule)> {
        let Some(settings) = mode::replication(cluster) else { return vec![] };
        // The agent renews the lease and keeps the server open: a member without it can neither be promoted nor write.
        let member = |h: &HostName| Rule::All(vec![Rule::up(ID, h), Rule::up(ids::AGENT, h)]);
        let members: Vec<Rule> = self.hosts(cluster).iter().map(|h| member(&h.name)).collect();
        // Writes wait for one acknowledgement, so every acknowledged write is on the primary and the synchronous
        // replica. That pair changes with every failover, so losing any two hosts at once counts as an outage. If they
        // fail one after another, the third becomes synchronous in between, and the last primary continues alone unless
        // the cluster file forbids it.
        let alone = settings.on_replica_loss == OnReplicaLoss::Degrade;
        let rule = Rule::Succession { alone, of: members };
        capabilities(cluster).into_iter().map(|capability| (capability, rule.clone())).collect()
    }

    fn dependencies(&self, cluster: &Cluster) -> Vec<(Capability, Capability)> {
        // Failsafe mode, which serves without etcd, adds no tolerance: it needs a running primary and every member, and
        // no host can take over.
        capabilities(cluster).into_iter().map(|capability| (capability, Capability::Coordination)).collect()
    }

    fn data_loss_risks(&self, cluster: &Cluster) -> Vec<Note> {
        let in_memory = mode::replication(cluster).is_some_and(|it| it.durability == Durability::ReplicaMemory);
        Vec::from_iter(in_memory.then(|| Note::new("replication-memory-risk")))
    }

    fn failure_modes(&self, _cluster: &Cluster, _host: &Host, _part: &str) -> Vec<Fault> {
        // No stop fault: the agent restarts a stopped server, and reverting the fault would start it without a role.
        let unit = || UNIT.to_owned();
        vec![
            Fault::Kill { unit: unit() },
            Fault::Freeze { unit: unit() },
            Fault::Fill { directory: DATA_DIR.into() },
            Fault::ReadLock,
            Fault::Setting { variable: "rpl_semi_sync_master_timeout".to_owned(), value: 1000 },
        ]
    }
}

impl Monitoring for Replication {
    fn probes(&self, cluster: &Cluster, host: &Host) -> Vec<Probe> {
        let mut probes = self.readiness_probes(cluster, host);
        probes.extend([capacity::disk_probe(ID, DATA_DIR), capacity::connections_probe(ID)]);
        probes.extend(server::content_probes(ID, cluster));
        // While the virtual IP changes, probe the former one too: clients use it until DNS points to the new one.
        probes.extend(mode::primary_vips(cluster).map(|(endpoint, vip)| {
            probe(ENDPOINT, &format!("holds-{}", endpoint.tag()), ProbeKind::Holds { address: vip.address })
        }));
        probes
    }

    fn readiness_probes(&self, _cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        vec![Probe { component: ID.to_owned(), name: MEMBER_PROBE.to_owned(), kind: ProbeKind::Replication }]
    }

    fn alert_rules(&self, cluster: &Cluster) -> Vec<AlertRule> {
        let members = self.hosts(cluster).len();
        if members == 0 { vec![] } else { monitoring::alert_rules(members) }
    }

    /// Not a warning, because the replica is as safe as any other.
    fn remarks(&self, cluster: &Cluster, reports: &Reports) -> Vec<Note> {
        let flushes = matches!(
            cluster.database.as_ref().map(|database| &database.mode),
            Some(model::DatabaseMode::Replication(settings)) if settings.durability == Durability::ReplicaDisk
        );
        let is_slow = |report: &wire::ProbeReport| {
            report.component == ID && [DIRECT_READING, "synchronous"].iter().all(|it| report.flag(it) == Some(true))
        };
        let hosts = reports.iter().filter(|(_, reports)| flushes && reports.iter().any(is_slow));
        hosts.map(|(host, _)| Note::new("replication-direct").with("host", host)).collect()
    }

    fn cross_host_faults(&self, cluster: &Cluster, reports: &Reports) -> Vec<(HostName, Note)> {
        monitoring::cross_member_faults(&self.hosts(cluster), reports)
    }

    fn elections(&self, cluster: &Cluster) -> Vec<ElectionGroup> {
        // A replica accepts readers on the client port, so peers can test whether it is reachable.
        server::writer_election(candidates(self.hosts(cluster), &[server::PORT, AGENT_PORT])).into_iter().collect()
    }
}

/// The agent's replication settings. `None` if the host is not a member.
pub(crate) fn agent_settings(at: HostFacts<'_>) -> Option<agent_config::Replication> {
    let configured = mode::replication(at.cluster)?;
    let members = mode::replication_members(at.cluster);
    members.iter().find(|h| h.name == at.host.name)?;
    let settings = Settings {
        me: at.host.name.to_string(),
        hosts: members.iter().map(|h| h.name.to_string()).collect(),
        timing: match configured.timing {
            Timing::Safe => failover::Timing::SAFE,
            Timing::Fast => failover::Timing::FAST,
        },
        on_replica_loss: match configured.on_replica_loss {
            OnReplicaLoss::Degrade => failover::OnReplicaLoss::Degrade,
            OnReplicaLoss::Block => failover::OnReplicaLoss::Block,
        },
    };
    let to_vip = |(_, vip): (&model::Endpoint, &model::Vip)| {
        let interface = at.interface_for(vip.address).unwrap_or("interface-not-found").to_owned();
        agent_config::Vip { address: vip.address, prefix: vip.prefix, interface }
    };
    Some(agent_config::Replication {
        settings,
        durability: configured.durability,
        server_ids: members.iter().map(|h| (h.name.to_string(), h.server_id())).collect(),
        addresses: members.iter().map(|h| (h.name.to_string(), h.address)).collect(),
        etcd: etcd_access(at.cluster),
        vip: mode::primary_vip(at.cluster).map(to_vip),
        former_vips: mode::primary_vips(at.cluster).filter(|(e, _)| e.former).map(to_vip).collect(),
        service_addresses: links::service_addresses(
            at.cluster,
            at.host,
            mode::primary_vips(at.cluster).map(|(_, vip)| vip.address),
        ),
        port: PORT,
        replication_port: REPLICATION_PORT,
        copy_port: COPY_PORT,
        unit: UNIT.to_owned(),
        data_dir: DATA_DIR.into(),
    })
}
