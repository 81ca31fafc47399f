//! Builds an observed cluster: start with fresh or fully deployed hosts, and add differences.

use std::collections::BTreeMap;
use std::fmt;

use model::{Cluster, Host, HostName, Preset};
use planner::steps::{Comparisons, plan};
use planner::{Plan, check, desired};
use wire::database::replication::{MemberState, RecordSummary, Status};
use wire::facts::{GaleraPosition, ReplicaFacts};
use wire::{
    Change, Comparison, Difference, Fact, FactQuery, Facts, Interface, Note, ProbeKind, ProbeReport, Resource,
    UnitFacts,
};

const UUID: &str = "e7a0a1f0-0000-11ef-8000-000000000001";

pub fn cluster(preset: Preset) -> Cluster {
    model::parse(model::preset(preset)).unwrap()
}

/// The observed state of a cluster.
#[derive(Clone)]
pub struct World {
    pub cluster: Cluster,
    pub facts: BTreeMap<HostName, Facts>,
    pub observed: BTreeMap<HostName, Vec<Comparison>>,
    pub absent: BTreeMap<HostName, Note>,
    settled: bool,
    pub recover_with: Option<HostName>,
}

/// Lists the differences, for the output of a failed property test.
impl fmt::Debug for World {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{} without {:?}", self.cluster.name, self.absent.keys().collect::<Vec<_>>())?;
        for (host, list) in &self.observed {
            for observed in list.iter().filter(|o| o.difference.is_change()) {
                writeln!(f, "{host} {}: {:?}", observed.key, observed.difference)?;
            }
        }
        Ok(())
    }
}

impl World {
    /// Newly installed hosts without any of Quorate's packages.
    pub fn fresh(preset: Preset) -> Self {
        Self::new(cluster(preset), false)
    }

    /// Hosts that match the desired state.
    pub fn settled(preset: Preset) -> Self {
        Self::new(cluster(preset), true)
    }

    /// The hosts of this cluster, in the desired state if `settled`, and otherwise fresh.
    pub fn new(cluster: Cluster, settled: bool) -> Self {
        let facts: BTreeMap<_, _> =
            cluster.hosts.iter().map(|h| (h.name.clone(), facts(&cluster, h, settled))).collect();
        let observed = observed(&cluster, &facts, settled);
        Self { cluster, facts, observed, absent: BTreeMap::new(), settled, recover_with: None }
    }

    /// Makes a host unreachable.
    pub fn without(mut self, host: &str) -> Self {
        let host = HostName::from(host);
        self.facts.remove(&host);
        self.observed.remove(&host);
        self.absent.insert(host, Note::new("ssh-timeout"));
        // Cluster-wide resources may now be compared on another host, or on none.
        for (host, mut current) in observed(&self.cluster, &self.facts, self.settled) {
            let list = self.observed.entry(host).or_default();
            for observed in &mut current {
                if let Some(before) = list.iter().find(|o| o.key == observed.key) {
                    observed.clone_from(before);
                }
            }
            *list = current;
        }
        self
    }

    /// Sets the difference of one resource.
    pub fn with_difference(mut self, host: &str, key: &str, difference: Difference) -> Self {
        let list = self.observed.get_mut(&HostName::from(host)).unwrap();
        list.iter_mut().find(|o| o.key == key).unwrap_or_else(|| panic!("{host} has no {key}")).difference = difference;
        self
    }

    /// Sets a host's answer to a fact query.
    pub fn with_fact(mut self, host: &str, query: &FactQuery, fact: Fact) -> Self {
        self.facts.get_mut(&HostName::from(host)).unwrap().answers.insert(query.key(), fact);
        self
    }

    /// The plan, which must be free of flaws.
    pub fn plan(&self) -> Plan {
        let seen = Comparisons {
            facts: &self.facts,
            observed: &self.observed,
            absent: &self.absent,
            recover_with: self.recover_with.as_ref(),
            engine_source: desired::EngineSource::Packages,
        };
        let plan = plan(&self.cluster, seen);
        assert_eq!(check::check(&plan), []);
        plan
    }

    /// The plan, with one line per step.
    pub fn lines(&self) -> Vec<String> {
        self.plan().steps.iter().map(line).collect()
    }
}

/// Formats a step with its changes, its dependencies and the reason why it is blocked.
pub fn line(step: &planner::Step) -> String {
    let mut line = format!("{}:", step.id);
    for change in &step.changes {
        line += &format!(" {:?} {}", change.kind, change.key);
        line += if change.drift { " (drift)" } else { "" };
    }
    for resource in &step.resources {
        if resource.is_action() {
            line += &format!(" [{}]", resource.key());
        }
    }
    if !step.needs.is_empty() {
        line += &format!(" <- {}", step.needs.join(", "));
    }
    if let Some(note) = &step.blocked {
        line += &format!(" ! {note}");
    }
    line
}

/// The comparisons of all desired resources.
fn observed(
    cluster: &Cluster,
    facts: &BTreeMap<HostName, Facts>,
    settled: bool,
) -> BTreeMap<HostName, Vec<Comparison>> {
    let observe = |resource: &Resource| Comparison {
        key: resource.key(),
        difference: if settled { Difference::None } else { fresh_difference(resource) },
        drift: settled,
    };
    let wanted = desired::per_host(&desired::parts(cluster, facts, None, desired::EngineSource::Packages));
    wanted.into_iter().map(|(host, list)| (host, list.iter().map(observe).collect())).collect()
}

fn facts(cluster: &Cluster, host: &Host, settled: bool) -> Facts {
    let single = matches!(cluster.database.as_ref().map(|d| &d.mode), Some(model::DatabaseMode::Single));
    let queries = desired::queries(cluster, host).into_iter().map(|query| {
        let fact = match &query {
            FactQuery::Unit(_) => Fact::Unit(UnitFacts { exists: settled, enabled: settled, active: String::new() }),
            FactQuery::Exists(path) if path.ends_with(components::ETCD_LOCAL_ONLY) => Fact::Exists(false),
            FactQuery::Exists(_) => Fact::Exists(settled),
            FactQuery::Galera => Fact::Galera(if settled && !single { primary() } else { GaleraPosition::default() }),
            FactQuery::Replication => {
                let facts = if settled && !single { follower(host, "node1") } else { ReplicaFacts::default() };
                Fact::Replication(Box::new(facts))
            }
            FactQuery::File(_) => Fact::File(None),
            FactQuery::Directory(_) => Fact::Directory(wire::DirectoryFacts { exists: true, own_disk: true }),
            FactQuery::ServerSettings { .. } => Fact::ServerSettings(None),
            FactQuery::TimeZone => Fact::TimeZone(wire::database::time_zone::ZoneFacts::default()),
            FactQuery::Brick(_) => {
                let position = 1 + cluster.hosts.iter().position(|other| other.name == host.name).unwrap();
                let position = settled.then(|| format!("cluster demo, brick {position} of 3, 3 copies"));
                Fact::Brick(wire::storage::BrickFacts {
                    place: position,
                    prepared: settled,
                    filled: settled,
                    ..Default::default()
                })
            }
            FactQuery::OtherServer { .. } | FactQuery::Kernel { .. } | FactQuery::MountPoint(_) => Fact::Obstacle(None),
            FactQuery::EtcdMembers { .. } => Fact::EtcdMembers(Err("nobody answers".to_owned())),
            FactQuery::Packages(_) => Fact::Packages(BTreeMap::new()),
            FactQuery::Kubernetes => Fact::Kubernetes(Box::default()),
            FactQuery::Printed { .. } => Fact::Printed(Ok(String::new())),
            other => panic!("what does a host answer to {other:?}?"),
        };
        (query.key(), fact)
    });
    Facts {
        interfaces: vec![Interface { name: "ens3".to_owned(), addresses: vec![(host.address, 24)] }],
        answers: queries.collect(),
        ..Facts::default()
    }
}

/// A member of a working Galera cluster.
pub fn primary() -> GaleraPosition {
    GaleraPosition {
        running: true,
        unit_active: true,
        primary: true,
        cluster_size: 3,
        uuid: Some(UUID.to_owned()),
        seqno: Some(7),
        initialised: true,
        formed: true,
        ..GaleraPosition::default()
    }
}

/// A member of a replicated database with the given primary.
pub fn follower(host: &Host, primary: &str) -> ReplicaFacts {
    let state = if host.name.as_str() == primary { MemberState::Primary } else { MemberState::Following };
    let agent = Status {
        host: host.name.to_string(),
        state,
        coordinated: true,
        leader: Some(primary.to_owned()),
        record: Some(RecordSummary {
            paused: false,
            epoch: 7,
            primary: primary.to_owned(),
            sync: vec!["node2".to_owned()],
        }),
        ..Status::default()
    };
    ReplicaFacts { data: true, foreign_schemas: vec!["platform".to_owned()], agent: Some(agent), log: None }
}

/// A stopped member of Galera at this position.
pub fn stopped_at_seqno(seqno: i64) -> Fact {
    let stopped = GaleraPosition { running: false, unit_active: false, primary: false, ..primary() };
    Fact::Galera(GaleraPosition { seqno: Some(seqno), cluster_size: 0, ..stopped })
}

/// The difference of a resource on a fresh host.
fn fresh_difference(resource: &Resource) -> Difference {
    match resource {
        Resource::Unit { enabled: false, active: false, .. } => Difference::None,
        Resource::Sysctl { .. } => changed("value", "0", "1"),
        Resource::SqlSchema { .. } | Resource::SqlAccount { .. } | Resource::SqlWriterTable => {
            Difference::Unknown("no server".to_owned())
        }
        _ => Difference::Missing,
    }
}

/// One aspect that differs.
pub fn changed(aspect: &str, before: &str, after: &str) -> Difference {
    Difference::Differs(vec![Change { aspect: aspect.to_owned(), before: before.to_owned(), after: after.to_owned() }])
}

/// A file that was edited by hand.
pub fn edited() -> Difference {
    changed("content", "by hand\n", "as it must be\n")
}

/// A unit that runs with an older configuration.
pub fn pending_effect(effect: &str) -> Difference {
    changed("owes", effect, "")
}

/// A unit that was stopped by hand.
pub fn stopped() -> Difference {
    changed("active", "inactive", "active")
}

/// The probe reports of a healthy cluster. The first candidate holds each virtual IP.
pub fn healthy_reports(cluster: &Cluster) -> BTreeMap<HostName, Vec<ProbeReport>> {
    let holder = |address: &std::net::IpAddr, host: &Host| {
        cluster.vips().any(|(_, vip)| vip.address == *address && vip.candidates.first() == Some(&host.name))
    };
    let report = |probe: wire::Probe, host: &Host| {
        let mut readings = BTreeMap::new();
        if let ProbeKind::Holds { address } = &probe.kind {
            readings.insert("holds".to_owned(), if holder(address, host) { "yes" } else { "no" }.to_owned());
        }
        ProbeReport { component: probe.component, name: probe.name, ok: true, note: None, readings, took_ms: 3 }
    };
    let reports = |host: &Host| planner::health::probes(cluster, host).into_iter().map(|p| report(p, host)).collect();
    cluster.hosts.iter().map(|h| (h.name.clone(), reports(h))).collect()
}
