//! The result of `quorate status` in the types of the API.

use std::collections::{BTreeMap, BTreeSet};

use history::read::FailedItem;
use messages::Texts;
use model::{Endpoint, EndpointKind, HostName};
use planner::health::{CapabilityHealth, ComponentHealth, Health, HostHealth, State};
use report::diagnosis::{Diagnosis, is_caveat, subjects};
use wire::{Note, ProbeReport};

use super::down_since::{self, DownSince};
use super::{FILE_INVALID, database, diagnosis, maintenance, non_empty};
use crate::api::{
    CapabilityStatus, ClusterStatus, ComponentStatus, Condition, EndpointStatus, HostStatus, MemberStatus, Message,
    Named, PlannedEndpoint, ProbeQuery, ProbeResult,
};
use crate::source::Observation;
use crate::what_if::planned_endpoint;

/// The note codes of members that run, but count as failed until they have caught up.
const CATCHING_UP: [&str; 3] = ["replication-lags", wire::COPYING, wire::HEALING];

struct StatusMapper<'a> {
    observation: &'a Observation,
    hosts: BTreeMap<&'a HostName, &'a HostHealth>,
    down_since: &'a DownSince,
    texts: &'a Texts,
}

pub(super) fn view(observation: &Observation, down_since: &DownSince, texts: &Texts) -> ClusterStatus {
    let Observation { cluster, health, .. } = observation;
    texts.set_service_names(cluster);
    let hosts = health.hosts.iter().map(|host| (&host.host, host)).collect();
    let mapping = StatusMapper { observation, hosts, down_since, texts };
    let capabilities = health
        .capabilities
        .iter()
        .flat_map(|parent| [parent].into_iter().chain(parent.parts.iter().filter(|part| part.service.is_some())));
    let components: Vec<_> = health.components.iter().map(|component| mapping.component(component)).collect();
    let diagnosis = diagnosis::view(&Diagnosis::new(cluster, health, texts), texts);
    let row = |(subject, row): (components::Subject, _)| CapabilityStatus {
        title: texts.subject(&subject.id()),
        ..mapping.capability(row)
    };
    let remarks = health.remarks.iter().filter(|note| !is_caveat(note)).map(|it| localize_file_error(it, texts));
    let remarks: Vec<_> = remarks.chain(health.placement.iter().flat_map(report::placement::summary)).collect();
    ClusterStatus {
        name: health.cluster.clone(),
        state: condition(health.state),
        capabilities: capabilities.map(|capability| mapping.capability(capability)).collect(),
        hosts: health.hosts.iter().map(|host| mapping.host(host)).collect(),
        endpoints: cluster.endpoints.iter().map(|it| endpoint(planned_endpoint(cluster, it), it, health)).collect(),
        database: database::view(observation, &components, texts),
        components,
        after_stop: maintenance::after_stop(cluster, health),
        subjects: subjects(health).map(row).collect(),
        advice: diagnosis::advice(&diagnosis),
        diagnosis,
        remarks: mapping.messages(&remarks),
    }
}

fn localize_file_error(note: &Note, texts: &Texts) -> Note {
    match note.args.get(texts.language_tag()) {
        Some(error) if note.code == FILE_INVALID => Note::new(FILE_INVALID).with("error", error),
        _ => note.clone(),
    }
}

fn condition(state: State) -> Condition {
    match state {
        State::Healthy => Condition::Healthy,
        State::Degraded => Condition::Degraded,
        State::Lost => Condition::Down,
    }
}

impl StatusMapper<'_> {
    /// Removes duplicates, because several probes can fail for one reason.
    fn messages<'n>(&self, notes: impl IntoIterator<Item = &'n Note>) -> Vec<Message> {
        let mut listed = BTreeSet::new();
        notes.into_iter().filter(|note| listed.insert(*note)).map(|note| Message::from_note(note, self.texts)).collect()
    }

    fn capability(&self, health: &CapabilityHealth) -> CapabilityStatus {
        let parent_id = health.capability.id();
        let id =
            health.service.as_ref().map_or_else(|| parent_id.to_owned(), |service| format!("{parent_id}/{service}"));
        CapabilityStatus {
            title: self.texts.capability(&id),
            id,
            parent: health.service.as_ref().map(|_| parent_id.to_owned()),
            state: condition(health.state),
            tolerance: health.margin,
            planned_tolerance: health.full_margin,
            external: health.external,
            down_since_ms: self
                .down_since
                .get(&down_since::subject_key(health))
                .copied()
                .filter(|_| health.state == State::Lost),
            messages: self.messages(&health.notes),
        }
    }

    fn component(&self, health: &ComponentHealth) -> ComponentStatus {
        let Observation { cluster, reports, .. } = self.observation;
        let failed: BTreeSet<_> = health.failed.iter().collect();
        let is_probed = |host: &&HostName| {
            failed.contains(*host)
                || reports.get(*host).into_iter().flatten().any(|it| it.component == health.component)
        };
        let hosts =
            components::hosts_of(cluster, &health.component).into_iter().map(|host| &host.name).filter(is_probed);
        // Like the CLI, report a component with an unreachable member as at least degraded.
        let minimum_state = if health.healthy < health.total { State::Degraded } else { State::Healthy };
        let Named { id, title } = Named::component(&health.component, self.texts);
        ComponentStatus {
            id,
            title,
            state: condition(report::status::component_state(health).max(minimum_state)),
            healthy: health.healthy,
            total: health.total,
            members: hosts.map(|host| self.member(health, host, failed.contains(host))).collect(),
        }
    }

    fn member(&self, health: &ComponentHealth, name: &HostName, has_failed: bool) -> MemberStatus {
        let host = self.hosts.get(name);
        let member_notes = health.notes.iter().filter(|(host, _)| host == name).map(|(_, note)| note);
        let unreachable_note = host.filter(|host| !host.reached).and_then(|host| host.notes.first());
        let notes: Vec<&Note> = unreachable_note.into_iter().chain(member_notes).collect();
        let is_running = (!notes.is_empty() && host.is_some_and(|host| host.only_yields_roles()))
            || notes.iter().any(|note| CATCHING_UP.contains(&note.code.as_str()));
        let state = match (has_failed, notes.is_empty()) {
            (true, _) if !is_running => Condition::Down,
            (false, true) => Condition::Healthy,
            _ => Condition::Degraded,
        };
        MemberStatus {
            host: name.to_string(),
            state,
            down_since_ms: self.down_since.get(&down_since::member_key(&health.component, name)).copied(),
            messages: self.messages(notes),
        }
    }

    fn role(&self, id: &str) -> String {
        let role = self.texts.role(id);
        if components::by_id(id).is_some() { self.texts.get("console-leader", &[("component", role)]) } else { role }
    }

    fn host(&self, host: &HostHealth) -> HostStatus {
        let Observation { cluster, health, .. } = self.observation;
        let maintenance =
            report::status::maintenance_remarks(health).find(|note| note.args.get("host") == Some(&host.host.0));
        HostStatus {
            name: host.host.to_string(),
            address: host.address.clone(),
            roles: host.roles.iter().map(|role| role.as_str().to_owned()).collect(),
            domains: cluster.host(&host.host).map(|host| host.failure_domain.clone()).unwrap_or_default(),
            state: condition(host.state),
            reachable: host.reached,
            maintenance: maintenance.is_some(),
            down_since_ms: self.down_since.get(&FailedItem::Host(host.host.to_string())).copied(),
            leads: host.leads.iter().map(|id| Named { id: id.clone(), title: self.role(id) }).collect(),
            messages: self.messages(maintenance.into_iter().chain(&host.notes)),
        }
    }
}

fn endpoint(planned: PlannedEndpoint, endpoint: &Endpoint, health: &Health) -> EndpointStatus {
    let PlannedEndpoint { name, address, is_virtual, candidates } = planned;
    let role = format!("vip-{name}");
    let holds = |host: &&HostHealth| match &endpoint.kind {
        EndpointKind::Host { host: only } => host.reached && host.host == *only,
        _ => host.leads.contains(&role),
    };
    let holders = health.hosts.iter().filter(holds).map(|host| host.host.to_string()).collect();
    EndpointStatus { name, address, is_virtual, candidates, holders }
}

pub(super) fn probes(observation: &Observation, query: ProbeQuery, texts: &Texts) -> Vec<ProbeResult> {
    let (host, component) = (non_empty(query.host), non_empty(query.component));
    let result = |(host, report): (&HostName, &ProbeReport)| ProbeResult {
        host: host.to_string(),
        component: Named::component(&report.component, texts),
        name: report.name.clone(),
        ok: report.ok,
        took_ms: report.took_ms,
        message: report.note.as_ref().map(|note| Message::from_note(note, texts)),
    };
    let hosts = observation.reports.iter().filter(|(name, _)| host.as_ref().is_none_or(|host| *host == name.0));
    let all = hosts.flat_map(|(name, reports)| reports.iter().map(move |report| (name, report)));
    all.filter(|(_, it)| component.as_ref().is_none_or(|id| components::is_part(&it.component, id)))
        .map(result)
        .collect()
}
