//! MariaDB on a single host: for evaluation, and for clusters that accept a database without failure tolerance.

use minijinja::context;
use model::{Cluster, DatabaseMode, Host, HostName};
use wire::{FactQuery, Fault, Note, Probe, ProbeKind, Resource, UnitEffect, UnitTrigger, query};

use super::server::{self, DEFAULT_MAX_CONNECTIONS};
use super::{commit_rate, settings, time_zone};
use crate::backup::placement;
use crate::component::*;
use crate::shared::ids::{self, MARIADB as ID};
use crate::shared::{capacity, directory, plain_file, render};

pub struct Mariadb;
declare_component!(Mariadb, DESCRIPTOR, [Preflight, Membership, FailureModel, Monitoring]);

const DESCRIPTOR: Descriptor = Descriptor {
    messages: Messages { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") },
    engine: Some(server::ENGINE),
    packages: server::PACKAGES,
    order: Order { after: &[ids::NAMES, ids::IDENTITY], before_everywhere: &[ids::SERVICE], ..Order::ANY },
    replacement_joins_later: true,
    // systemd holds the port if the distribution uses socket activation.
    processes: &["mariadbd", "mysqld", "systemd"],
    ..Descriptor::stateful::<Mariadb>(ID, Rollout::OneByOne, server::UNIT)
};

impl Component for Mariadb {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        match cluster.database.as_ref().map(|d| &d.mode) {
            Some(DatabaseMode::Single) => cluster.database_members(),
            _ => vec![],
        }
    }

    fn queries(&self, cluster: &Cluster, host: &Host) -> Vec<FactQuery> {
        [FactQuery::Galera, FactQuery::Replication, server::other_server_query(cluster)]
            .into_iter()
            .chain(settings::query(cluster, host))
            .chain([FactQuery::TimeZone])
            .collect()
    }

    fn desired(&self, at: HostFacts<'_>) -> Vec<Resource> {
        let mut resources = vec![
            Resource::package("mariadb-server"),
            directory(server::CERTIFICATE_DIR, "root", "mysql", 0o755),
            server::certificate(at, false),
            directory(server::DROP_IN_DIR, "root", "root", 0o755),
            server::reload_drop_in(false),
        ];
        resources.push(plain_file(
            &format!("{}/90-quorate.cnf", server::OPTIONS_DIR),
            render(
                include_str!("90-quorate.cnf.j2"),
                context! {
                    address => at.host.address.to_string(), port => server::PORT,
                    binlogs => placement::wants_binlogs(at.cluster), max_connections => DEFAULT_MAX_CONNECTIONS,
                    extra_port => model::REPLICATION_PORT, reserved => server::RESERVED_CONNECTIONS,
                },
            ),
            vec![UnitTrigger { unit: server::UNIT.to_owned(), effect: UnitEffect::Restart }],
        ));
        resources.extend(settings::files(at));
        resources.extend(server::units());
        resources
    }

    fn agreement(&self, view: ClusterFacts<'_>) -> Agreement {
        time_zone::agreement(self, view)
    }

    fn cluster_resources(&self, view: ClusterFacts<'_>) -> Option<ClusterResources> {
        let through = self.hosts(view.cluster).first()?.name.clone();
        view.facts.contains_key(&through).then(|| {
            let mut resources = server::agent_accounts(&self.hosts(view.cluster), &[]);
            resources.extend(server::application_accounts(view.cluster));
            ClusterResources { via_host: through, resources }
        })
    }

    fn ports(&self, cluster: &Cluster, _host: &Host) -> Vec<Port> {
        server::server_ports(cluster)
    }
}

impl Preflight for Mariadb {
    fn extra_queries(&self, cluster: &Cluster, _host: &Host) -> Vec<FactQuery> {
        [vec![FactQuery::InheritedOptions], commit_rate::queries(cluster)].concat()
    }

    fn host_findings(&self, at: HostFacts<'_>) -> Vec<Finding> {
        server::inherited_options_warning(at).into_iter().chain(commit_rate::warning(at)).collect()
    }

    /// Also applies to Galera and replication, which store their data the same way.
    fn change_refusal(&self, before: &Cluster, after: &Cluster) -> Option<Note> {
        let (old, new) = (&before.database.as_ref()?.settings, &after.database.as_ref()?.settings);
        let changed = server::STORAGE_FORMAT_SETTINGS.into_iter().find(|name| old.get(*name) != new.get(*name))?;
        Some(Note::new("preflight-setting-fixed").with("setting", changed))
    }
}

impl Membership for Mariadb {
    fn plan(&self, view: ClusterFacts<'_>) -> MembershipPlan {
        // A member's data cannot become a single server's: the other members would continue without it.
        let has_cluster_data = |host: &HostName| {
            view.fact(host, &query::galera()).is_some_and(|position| position.formed)
                || view.fact(host, &query::replication()).is_some_and(|facts| facts.data)
        };
        let refused = |host: &&Host| {
            let note = || Note::new("mariadb-data-of-group").with("host", &host.name);
            has_cluster_data(&host.name).then(|| (host.name.clone(), Start::Refused(note())))
        };
        let hosts = self.hosts(view.cluster);
        let starts = hosts.iter().filter_map(refused).collect();
        MembershipPlan { starts, disrupted_last: hosts.first().map(|h| h.name.clone()), ..MembershipPlan::default() }
    }
}

impl FailureModel for Mariadb {
    fn rules(&self, cluster: &Cluster) -> Vec<(Capability, Rule)> {
        let hosts = self.hosts(cluster);
        // HAProxy routes writes by the agent's health check. Without HAProxy, clients connect directly.
        let has_balancers = !cluster.balancers().is_empty();
        let rule = |h: &&Host| {
            let up = Rule::up(ID, &h.name);
            if has_balancers { Rule::All(vec![up, Rule::up(ids::AGENT, &h.name)]) } else { up }
        };
        hosts.first().map(|h| vec![(Capability::Database, rule(h))]).unwrap_or_default()
    }

    fn failure_modes(&self, _cluster: &Cluster, _host: &Host, _part: &str) -> Vec<Fault> {
        unit_failures(server::UNIT, Some(server::DATA_DIR))
    }
}

impl Monitoring for Mariadb {
    fn probes(&self, cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        let server = Probe { component: ID.to_owned(), name: "server".to_owned(), kind: ProbeKind::Mariadb };
        let capacity_probes = [capacity::disk_probe(ID, server::DATA_DIR), capacity::connections_probe(ID)];
        std::iter::once(server).chain(capacity_probes).chain(server::content_probes(ID, cluster)).collect()
    }

    fn agent_probes(&self, cluster: &Cluster, host: &Host) -> Vec<(Option<HealthCheck>, Probe)> {
        server::agent_probes(self.probes(cluster, host))
    }

    fn alert_rules(&self, cluster: &Cluster) -> Vec<AlertRule> {
        if self.hosts(cluster).is_empty() {
            return vec![];
        }
        [capacity::disk_alerts(ID), capacity::connection_alerts()].concat()
    }

    fn remarks(&self, _cluster: &Cluster, reports: &Reports) -> Vec<Note> {
        time_zone::remarks(reports)
    }
}
