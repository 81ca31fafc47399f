//! Galera: the database on three or more hosts, each with all data, and a single writer. With an even number of
//! members, an arbitrator breaks ties.

pub mod advice;
mod gauges;
pub(crate) mod group;
mod membership;
mod monitoring;

use std::net::IpAddr;

use group::{BOOTSTRAP_ENV_FILE, BOOTSTRAP_OPTION, settings_path};
use minijinja::context;
use model::{Charset, Cluster, Host, HostName, OWN_SCHEMA};
use monitoring::MEMBER_PROBE;
use wire::query::{self, Query};
use wire::reachability::ElectionGroup;
use wire::{AGENT_PORT, FactQuery, Fault, Grant, Note, Probe, ProbeKind, Resource, UnitEffect, UnitTrigger};

use super::server::{
    self, CERTIFICATE_DIR, DATA_DIR, PORT, UNIT, agent_accounts, application_accounts, certificate, server_ports,
    units, writer_election,
};
use super::tables::TableEngineCheck;
use super::{accounts, commit_rate, mode, settings, time_zone};
use crate::backup::placement;
use crate::component::*;
use crate::shared::addresses::candidates;
use crate::shared::ids::{self, GALERA as ID};
use crate::shared::{capacity, deferred_file, directory, plain_file, probe, render};

pub struct Galera;
declare_component!(Galera, DESCRIPTOR, [Preflight, Membership, FailureModel, Monitoring]);

/// The table in which the members elect the writer.
const WRITER_TABLE: &str = "writer";
pub const NON_INNODB_TABLES: TableEngineCheck =
    TableEngineCheck { engine_condition: "engine <> 'InnoDB'", note: || Note::new("preflight-tables-not-copied") };
/// Holds replaced data, inside the data directory. A state transfer does not delete names with this suffix.
pub const PRESERVED_DATA_DIR: &str = ".quorate-old.sst";
/// Within [`PRESERVED_DATA_DIR`]: hard links to the data, until it is known whether a state transfer has replaced it.
pub const PENDING_DATA_DIR: &str = "pending";
/// Marks a member that lost an inconsistency vote, and holds whether it was the writer. A state transfer deletes it.
pub const EVICTED_MARKER: &str = "quorate-evicted";
/// The environment file that names the preferred donors for the next start.
pub const DONORS_ENV_FILE: &str = "/run/quorate/galera-donors.env";

/// Whether a host's server can briefly serve stale reads after a freeze or a partition. `unit` is the frozen unit, or
/// `None` for the whole host. A Galera member does so until it notices its eviction, because unlike a replicated
/// database it has no firewall rule that closes its client port. `wsrep_sync_wait` makes a session's reads wait for the
/// group.
pub fn may_serve_stale_reads(cluster: &Cluster, host: &HostName, unit: Option<&str>) -> bool {
    unit.is_none_or(|u| u == UNIT) && mode::galera_members(cluster).iter().any(|h| h.name == *host)
}

const DESCRIPTOR: Descriptor = Descriptor {
    messages: Messages { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") },
    engine: Some(Engine { upgrade_path: UpgradePath::NoStateTransfer, ..server::ENGINE }),
    packages: server::PACKAGES,
    order: Order { after: &[ids::NAMES, ids::IDENTITY], before_everywhere: &[ids::SERVICE], ..Order::ANY },
    replacement_joins_later: true,
    // systemd holds the port if the distribution uses socket activation. socat receives state transfers.
    processes: &["mariadbd", "mysqld", "systemd", "socat"],
    gauges: gauges::ALL,
    ..Descriptor::stateful::<Galera>(ID, Rollout::OneByOne, UNIT)
};

impl Component for Galera {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        mode::galera_members(cluster)
    }

    fn queries(&self, cluster: &Cluster, host: &Host) -> Vec<FactQuery> {
        [FactQuery::Galera, server::other_server_query(cluster), settings_file().into()]
            .into_iter()
            .chain(settings::query(cluster, host))
            .chain([FactQuery::TimeZone])
            .collect()
    }

    fn desired(&self, at: HostFacts<'_>) -> Vec<Resource> {
        let Some(settings) = mode::galera(at.cluster) else { return vec![] };
        let restart = || vec![UnitTrigger { unit: UNIT.to_owned(), effect: UnitEffect::Restart }];
        let voters: Vec<_> = group::voters(at.cluster).iter().map(|h| h.address.to_string()).collect();
        let name = group::node_name(at.host.name.as_str(), self.hosts(at.cluster).iter().map(|h| h.name.as_str()));
        let mut resources = packages();
        resources.push(directory(CERTIFICATE_DIR, "root", "mysql", 0o755));
        resources.push(certificate(at, true));
        resources.push(deferred_file(
            &settings_path(),
            render(
                include_str!("90-quorate-galera.cnf.j2"),
                context! {
                    cluster => at.cluster.name.as_str(), name, preserved => PRESERVED_DATA_DIR,
                    address => at.host.address.to_string(), port => PORT, votes => voters.join(","),
                    certificates => CERTIFICATE_DIR, buffer_pool => settings.buffer_pool_mib,
                    gcache => settings.gcache_mib, max_connections => settings.max_connections,
                    extra_port => model::REPLICATION_PORT, reserved => server::RESERVED_CONNECTIONS,
                    binlogs => gtid_domains(at), times => group::TIMING_OPTIONS,
                    encryption => group::encryption_options(CERTIFICATE_DIR, server::CERTIFICATE_NAME),
                },
            ),
            restart(),
            // Read only at startup: a running member learns its peers from the group.
            vec!["wsrep_cluster_address =".to_owned()],
        ));
        resources.push(directory(server::DROP_IN_DIR, "root", "root", 0o755));
        resources.push(server::reload_drop_in(true));
        resources.push(plain_file(
            &format!("{}/quorate-start.conf", server::DROP_IN_DIR),
            render(
                include_str!("start.conf.j2"),
                context! {
                    data => DATA_DIR, program => wire::PROGRAM, donors => DONORS_ENV_FILE,
                    evicted => EVICTED_MARKER, preserved => PRESERVED_DATA_DIR, pending => PENDING_DATA_DIR,
                },
            ),
            vec![],
        ));
        resources.push(plain_file(
            &format!("{}/quorate.conf", server::DROP_IN_DIR),
            render(include_str!("mariadb.service.j2"), context! { flag => BOOTSTRAP_ENV_FILE }),
            restart(),
        ));
        resources.extend(settings::files(at));
        resources.extend(units());
        resources
    }

    fn agreement(&self, view: ClusterFacts<'_>) -> Agreement {
        time_zone::agreement(self, view)
    }

    fn cluster_resources(&self, view: ClusterFacts<'_>) -> Option<ClusterResources> {
        let through = membership::account_host(view)?;
        let mut resources = vec![
            Resource::SqlSchema {
                name: OWN_SCHEMA.to_owned(),
                charset: Charset::default().as_str().to_owned(),
                collation: None,
                held: false,
            },
            Resource::SqlWriterTable,
        ];
        let grants =
            vec![Grant { privileges: "SELECT, UPDATE".to_owned(), on: format!("{OWN_SCHEMA}.{WRITER_TABLE}") }];
        resources.extend(agent_accounts(&self.hosts(view.cluster), &grants));
        resources.extend(self.hosts(view.cluster).into_iter().map(|host| server::checksum_account(view.cluster, host)));
        resources.extend(accounts::maxscale(view.cluster));
        resources.extend(application_accounts(view.cluster));
        Some(ClusterResources { via_host: through, resources })
    }

    fn ports(&self, cluster: &Cluster, _host: &Host) -> Vec<Port> {
        // Group traffic, incremental and full state transfer.
        let group = [group::GROUP_PORT, 4568, 4444].map(|port| Port::Tcp(port, Caller::Peers));
        server_ports(cluster).into_iter().chain(group).collect()
    }
}

impl Preflight for Galera {
    fn extra_queries(&self, cluster: &Cluster, _host: &Host) -> Vec<FactQuery> {
        [vec![NON_INNODB_TABLES.query().into(), FactQuery::InheritedOptions], commit_rate::queries(cluster)].concat()
    }

    fn host_findings(&self, at: HostFacts<'_>) -> Vec<Finding> {
        [NON_INNODB_TABLES.finding(at), server::inherited_options_warning(at), commit_rate::warning(at)]
            .into_iter()
            .flatten()
            .collect()
    }

    fn version_warning(&self, cluster: &Cluster, version: (u32, u32, u32)) -> Option<Note> {
        let fixed = server::missing_fix(version, &[(10, 11, 19), (11, 8, 9)])?;
        placement::wants_binlogs(cluster).then(|| Note::new("preflight-mariadb-joiner-bug").with("fixed", fixed))
    }

    fn buffer_pool_mib(&self, cluster: &Cluster) -> Option<u32> {
        Some(mode::galera(cluster)?.buffer_pool_mib)
    }
}

impl Membership for Galera {
    fn plan(&self, view: ClusterFacts<'_>) -> MembershipPlan {
        membership::decide(view)
    }

    fn start_timeout_s(&self, view: ClusterFacts<'_>, host: &HostName, start: &Start) -> Option<u64> {
        membership::start_timeout_s(view, host, start)
    }

    fn is_bootstrap_flag(&self, flag: &Resource) -> bool {
        matches!(flag, Resource::Flag { content, .. } if content == BOOTSTRAP_OPTION)
    }
}

impl FailureModel for Galera {
    fn rules(&self, cluster: &Cluster) -> Vec<(Capability, Rule)> {
        let members = self.hosts(cluster);
        if members.is_empty() {
            return vec![];
        }
        let mut voters: Vec<Rule> = members.iter().map(|h| Rule::up(ID, &h.name)).collect();
        voters.extend(cluster.arbitrator().map(|h| Rule::up(ids::ARBITRATOR, &h.name)));
        let quorum = Rule::Quorum { recounts: true, of: voters };
        // Without the agents, MaxScale chooses any member in the quorum.
        if mode::uses_maxscale(cluster) {
            return vec![(Capability::Database, quorum)];
        }
        // HAProxy routes writes by the agents' health checks: a member without its agent can vote but not be the
        // writer.
        let writer = Rule::Any(
            members.iter().map(|h| Rule::All(vec![Rule::up(ID, &h.name), Rule::up(ids::AGENT, &h.name)])).collect(),
        );
        vec![(Capability::Database, Rule::All(vec![quorum, writer]))]
    }

    fn failure_modes(&self, _cluster: &Cluster, _host: &Host, _part: &str) -> Vec<Fault> {
        let setting = Fault::Setting { variable: "innodb_flush_log_at_trx_commit".to_owned(), value: 2 };
        unit_failures(UNIT, Some(DATA_DIR)).into_iter().chain([Fault::ReadLock, setting]).collect()
    }
}

impl Monitoring for Galera {
    fn probes(&self, cluster: &Cluster, host: &Host) -> Vec<Probe> {
        let _ = host;
        let member = probe(ID, MEMBER_PROBE, ProbeKind::Galera { members: group::voters(cluster).len() });
        let capacity_probes = [capacity::disk_probe(ID, DATA_DIR), capacity::connections_probe(ID)];
        std::iter::once(member).chain(capacity_probes).chain(server::content_probes(ID, cluster)).collect()
    }

    fn agent_probes(&self, cluster: &Cluster, host: &Host) -> Vec<(Option<HealthCheck>, Probe)> {
        server::agent_probes(self.probes(cluster, host))
    }

    fn alert_rules(&self, cluster: &Cluster) -> Vec<AlertRule> {
        let members = self.hosts(cluster).len();
        if members == 0 { vec![] } else { monitoring::alert_rules(group::voters(cluster).len(), members) }
    }

    fn cross_host_faults(&self, cluster: &Cluster, reports: &Reports) -> Vec<(HostName, Note)> {
        monitoring::cross_member_faults(&self.hosts(cluster), reports)
    }

    fn elections(&self, cluster: &Cluster) -> Vec<ElectionGroup> {
        // A proxy's host connects to both the agent and the server.
        writer_election(candidates(self.hosts(cluster), &[PORT, AGENT_PORT])).into_iter().collect()
    }
}

/// The GTID domains of the group and of this member's unreplicated writes. `None` without binary logs.
fn gtid_domains(at: HostFacts<'_>) -> Option<minijinja::Value> {
    const GROUP: u32 = 100;
    // Keep an existing domain ID, or adding and removing hosts would restart the other members.
    let text = at.fact(&settings_file()).and_then(Option::as_ref);
    let present = text.and_then(|text| text.lines().find_map(|line| line.strip_prefix("gtid_domain_id = ")));
    let own = present.and_then(|number| number.parse().ok()).filter(|own| *own > GROUP);
    let by_address = match at.host.address {
        IpAddr::V4(address) => address.to_bits(),
        IpAddr::V6(address) => address.to_bits() as u32,
    };
    let own = own.unwrap_or(by_address.saturating_add(2 * GROUP));
    placement::wants_binlogs(at.cluster).then(|| context! { group_domain => GROUP, own_domain => own })
}

fn settings_file() -> Query<Option<String>> {
    query::file(settings_path())
}

pub(crate) fn packages() -> Vec<Resource> {
    ["mariadb-server", "mariadb-backup", "galera-4", "socat"].map(Resource::package).to_vec()
}
