//! The independent parts of a capability.
//!
//! The rule of a capability is a conjunction, so once one part is down, it no longer shows whether the others work. The
//! quorum guard therefore protects each [`Requirement`] separately, and reports show each [`Subject`] separately.

use std::collections::BTreeSet;

use model::{Cluster, Service};
use wire::Note;

use crate::builtin::{CATALOG, all};
use crate::component::{Capability, FailureModel, Rule};
use crate::overview::{self, capability_of};
use crate::service;
use crate::shared::ids;

/// The note argument that replaces `capability` or `capabilities` in human output: a list of [`Subject::id`].
pub const AFFECTED: &str = "affected";

/// A user's service, or the remainder of a capability without its services.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Subject {
    pub capability: Capability,
    pub service: Option<String>,
}

impl Subject {
    /// `service/NAME`, or the identifier of the capability.
    pub fn id(&self) -> String {
        self.service.as_deref().map_or_else(|| self.capability.id().to_owned(), ids::service_leaf)
    }

    /// Adds the arguments that identify this subject.
    pub fn describe(&self, note: Note) -> Note {
        let note = note.with("capability", self.capability.id());
        if self.service.is_some() { note.with(AFFECTED, self.id()) } else { note }
    }
}

/// One rule that a component contributes: for a service, an endpoint, a quorum or a replica set.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Requirement {
    pub subject: Subject,
    pub component: &'static str,
    /// Position among the component's rules for this subject.
    index: usize,
    /// Whether the rule describes replicas of data.
    pub stateful: bool,
    pub rule: Rule,
}

impl Requirement {
    /// Whether both are the same requirement in two cluster files that differ in their hosts.
    pub fn corresponds_to(&self, other: &Self) -> bool {
        (&self.subject, self.component, self.index) == (&other.subject, other.component, other.index)
    }
}

/// The services that are reported by name. The NFS export is built in and is a capability of its own.
pub fn named_services(cluster: &Cluster) -> impl Iterator<Item = &Service> {
    cluster.services.iter().filter(|service| service.capability != Capability::Export && !service.hosts().is_empty())
}

/// All requirements, ordered by subject.
pub fn requirements(cluster: &Cluster) -> Vec<Requirement> {
    let mut found: Vec<Requirement> = Vec::new();
    for component in all() {
        for (capability, rule) in component.failure_model().rules(cluster) {
            let first_leaf = rule.leaves().first().map(|(leaf, _)| (*leaf).to_owned());
            let service = named_services(cluster).find(|service| Some(ids::service_leaf(&service.name)) == first_leaf);
            let subject = Subject { capability, service: service.map(|service| service.name.clone()) };
            let index = found.iter().filter(|r| r.component == component.id() && r.subject == subject).count();
            let stateful = component.data_unit().is_some();
            found.push(Requirement { subject, component: component.id(), index, stateful, rule });
        }
    }
    found.sort_by(|a, b| a.subject.cmp(&b.subject));
    found
}

/// A subject with everything that it depends on.
#[derive(Clone, Debug)]
pub struct Scope {
    pub subject: Subject,
    /// The cluster without the services and ingress endpoints that the subject does not use.
    pub cluster: Cluster,
    /// The capabilities whose shared requirements it needs.
    pub dependencies: BTreeSet<Capability>,
    pub rule: Rule,
}

/// The scope of every subject.
pub fn scopes(cluster: &Cluster) -> Vec<Scope> {
    let required = requirements(cluster);
    let mut shared = cluster.clone();
    shared.services.retain(|service| named_services(cluster).all(|named| named.name != service.name));
    let scope = |subject: &Subject| {
        let mut narrowed = shared.clone();
        let service = cluster.services.iter().find(|service| Some(&service.name) == subject.service.as_ref());
        let (foundation, candidates) = match service {
            None => (overview::with_dependencies(&shared, subject.capability), required.clone()),
            Some(service) => {
                narrowed.services = vec![service.clone()];
                narrowed.endpoints.retain(|endpoint| {
                    capability_of(endpoint) != Capability::Ingress
                        || service.routes.iter().any(|route| route.endpoint == endpoint.name)
                });
                let used = service::Services(CATALOG).dependencies(&narrowed).into_iter();
                (
                    used.flat_map(|(_, lower)| overview::with_dependencies(&shared, lower)).collect(),
                    requirements(&narrowed),
                )
            }
        };
        let needed = |r: &Requirement| {
            r.subject == *subject || (r.subject.service.is_none() && foundation.contains(&r.subject.capability))
        };
        let rule = Rule::All(candidates.into_iter().filter(needed).map(|r| r.rule).collect());
        Scope { subject: subject.clone(), cluster: narrowed, dependencies: foundation, rule }
    };
    required.iter().map(|r| &r.subject).collect::<BTreeSet<_>>().into_iter().map(scope).collect()
}
