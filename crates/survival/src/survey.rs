//! Calculates the survey: the failure tolerance report of `quorate survive`. Other crates render it.

use std::collections::{BTreeMap, BTreeSet};

use components::{Capability, Losses, Rule};
use model::{Cluster, HostName};
use serde::Serialize;
use wire::Note;

use crate::capability_tree::{CapabilityTree, Granularity, capability_tree};
use crate::diagram::{Analysis, AnalysisError, Limits};
use crate::loss::Loss;
use crate::rates::Availability;
use crate::sides::{PartitionOutcome, domain_partitions_without};

#[derive(Clone, Debug)]
pub struct SurveyOptions {
    /// Cut sets up to this many losses are listed.
    pub order: usize,
    /// The maximum number of listed cut sets per capability.
    pub max_cut_sets: usize,
    /// Hosts that are assumed to have failed already.
    pub failed_hosts: Vec<HostName>,
}

impl Default for SurveyOptions {
    fn default() -> Self {
        Self { order: 2, max_cut_sets: 200, failed_hosts: Vec::new() }
    }
}

/// The failure tolerance of a cluster.
#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Survey {
    pub cluster: String,
    /// Hosts that are assumed to have failed already.
    pub without: Vec<HostName>,
    pub capabilities: Vec<CapabilitySurvey>,
    pub single_points: Vec<SinglePointOfFailure>,
    /// The platform's parts that have one replica, on a host that Kubernetes chooses.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub single_parts: Vec<Note>,
    /// The capabilities on each side when a failure domain is partitioned.
    pub cuts: Vec<PartitionOutcome>,
    /// The cases in which both sides of a network partition would keep writing.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub split_brains: Vec<Note>,
    /// The failures that lose acknowledged writes because of a setting.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub data_loss_risks: Vec<Note>,
}

/// The failure tolerance of one capability.
#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct CapabilitySurvey {
    pub capability: Capability,
    /// Whether it works without the hosts that have already failed.
    pub works: bool,
    /// How many hosts may fail simultaneously in the worst case. `None` means at least four, or at least the requested
    /// order.
    pub margin: Option<usize>,
    /// Like `margin`, if hosts fail one after another and the cluster reconfigures in between.
    pub margin_settled: Option<usize>,
    pub survives_any_one: bool,
    pub survives_any_two: bool,
    /// The smallest fatal sets of hosts, failure domains and external dependencies.
    pub smallest: Vec<Vec<Loss>>,
    /// The number of minimal cut sets of each order from 1, over all basic events. Strings, because the numbers may be
    /// huge.
    pub cut_sets: Vec<String>,
    /// `None` if the tree is too large for an exact calculation. There is no approximation.
    pub availability: Option<Availability>,
    /// The basic events with the highest Fussell-Vesely importance; empty if `availability` is `None`.
    pub importance: Vec<LossImportance>,
}

/// The importance measures of one basic event.
#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct LossImportance {
    pub loss: Loss,
    pub birnbaum: f64,
    pub fussell_vesely: f64,
    /// Risk achievement worth.
    pub raw: f64,
    /// Risk reduction worth; `None` if the capability cannot fail without this event.
    pub rrw: Option<f64>,
}

#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct SinglePointOfFailure {
    pub capability: Capability,
    pub loss: Loss,
    /// For a host: its components that have no redundancy.
    pub components: Vec<String>,
}

/// Calculates the survey exactly.
///
/// # Errors
/// If a tree exceeds the memory that `Limits` allows.
pub fn survey(cluster: &Cluster, options: &SurveyOptions) -> Result<Survey, AnalysisError> {
    survey_with_limits(cluster, options, Limits { nodes: MAX_NODES, ..Limits::default() })
}

fn survey_with_limits(cluster: &Cluster, options: &SurveyOptions, limits: Limits) -> Result<Survey, AnalysisError> {
    let rules = components::capabilities(cluster);
    let mut capabilities = Vec::new();
    let mut single_points = Vec::new();
    for (capability, rule) in &rules {
        let (found, singles) = survey_capability(cluster, *capability, rule, options, limits)?;
        capabilities.push(found);
        single_points.extend(singles);
    }
    Ok(Survey {
        cluster: cluster.name.clone(),
        without: options.failed_hosts.clone(),
        capabilities,
        single_points,
        single_parts: components::all().iter().flat_map(|c| c.failure_model().single_parts(cluster)).collect(),
        cuts: domain_partitions_without(cluster, &options.failed_hosts.iter().cloned().collect()),
        split_brains: components::all().iter().flat_map(|c| c.failure_model().split_brains(cluster)).collect(),
        data_loss_risks: components::all().iter().flat_map(|c| c.failure_model().data_loss_risks(cluster)).collect(),
    })
}

/// The margin is searched up to this many host failures, unless a higher order is requested.
const MARGIN_SEARCH_DEPTH: usize = 4;
/// Limits a tree to about 120 MB and to seconds instead of minutes. A thousand hosts need a hundredth of it.
pub const MAX_NODES: usize = 4_000_000;
const MAX_RANKED_EVENTS: usize = 10;

/// Like [`survey`], for one subject: a service, or a capability without its services.
///
/// # Errors
/// If a tree exceeds the memory that `Limits` allows.
pub fn survey_scope(
    cluster: &Cluster,
    scope: &components::Scope,
    options: &SurveyOptions,
) -> Result<(CapabilitySurvey, Vec<SinglePointOfFailure>), AnalysisError> {
    let limits = Limits { nodes: MAX_NODES, ..Limits::default() };
    survey_capability(cluster, scope.subject.capability, &scope.rule, options, limits)
}

fn survey_capability(
    cluster: &Cluster,
    capability: Capability,
    rule: &Rule,
    options: &SurveyOptions,
    limits: Limits,
) -> Result<(CapabilitySurvey, Vec<SinglePointOfFailure>), AnalysisError> {
    let without: BTreeSet<&HostName> = options.failed_hosts.iter().collect();
    let is_up = |_: &str, host: &HostName| !without.contains(host);
    let works = rule.holds(Losses::AtOnce, &is_up);
    // If the earlier failures would break a group when simultaneous, do not assume that they were sequential.
    let rule = &if works { rule.as_settled(&is_up) } else { rule.clone() };
    let analyze = |losses, granularity| {
        LossAnalysis::new(TreeRequest {
            cluster,
            capability,
            rule,
            without: &options.failed_hosts,
            losses,
            granularity,
            limits,
        })
    };

    let margin = |losses| -> Result<Option<usize>, AnalysisError> {
        let mut hosts = analyze(losses, Granularity::Hosts)?;
        Ok(hosts
            .analysis
            .cut_set_counts(Some(options.order.max(MARGIN_SEARCH_DEPTH)))?
            .smallest()
            .map(|order| order.saturating_sub(1)))
    };
    let (at_once, settled) = (margin(Losses::AtOnce)?, margin(Losses::Settled)?);
    let mut smallest = analyze(Losses::AtOnce, Granularity::Domains)?.smallest_cut_sets(
        options.order.max(MARGIN_SEARCH_DEPTH),
        options.order,
        options.max_cut_sets,
    )?;
    // Hosts first: a set with a rack in place of one of its hosts adds no information.
    let not_hosts = |set: &[Loss]| set.iter().filter(|l| !matches!(l, Loss::Host(_))).count();
    smallest.sort_by_key(|set| (set.len(), not_hosts(set)));

    let mut all = analyze(Losses::AtOnce, Granularity::Everything)?;
    let counts = all.analysis.cut_set_counts(Some(options.order))?;
    let unavailability = match all.analysis.probability() {
        Err(AnalysisError::TooLarge { .. }) => None,
        other => Some(other?),
    };
    // The probability that hundreds of hosts fail together underflows, and zero would mean that nothing can fail.
    let min_unavailability = if rule.holds(Losses::AtOnce, &|_, _| false) { 0.0 } else { f64::MIN_POSITIVE };
    let unavailability = unavailability.map(|share| share.max(min_unavailability));
    let importance = if unavailability.is_some() { all.analysis.importance()? } else { vec![] };
    let mut importance: Vec<LossImportance> = importance
        .into_iter()
        .map(|i| LossImportance {
            loss: all.losses[i.event.0].clone(),
            birnbaum: i.birnbaum,
            fussell_vesely: i.fussell_vesely,
            raw: i.raw,
            rrw: i.rrw.is_finite().then_some(i.rrw),
        })
        .collect();
    importance.sort_by(|a, b| b.fussell_vesely.total_cmp(&a.fussell_vesely).then_with(|| a.loss.cmp(&b.loss)));
    importance.truncate(MAX_RANKED_EVENTS);
    let singles: Vec<Loss> =
        all.analysis.single_points_of_failure()?.into_iter().map(|e| all.losses[e.0].clone()).collect();

    let survey = CapabilitySurvey {
        capability,
        works,
        margin: at_once,
        margin_settled: settled,
        survives_any_one: works && at_once.is_none_or(|m| m >= 1),
        survives_any_two: works && at_once.is_none_or(|m| m >= 2),
        smallest,
        cut_sets: counts.by_order.iter().skip(1).map(u128::to_string).collect(),
        availability: unavailability.map(Availability::new),
        importance,
    };
    Ok((survey, single_points(cluster, capability, &singles)))
}

/// The single points of failure, each reported once. If a whole host is one, its components are listed with it.
fn single_points(cluster: &Cluster, capability: Capability, losses: &[Loss]) -> Vec<SinglePointOfFailure> {
    let known: BTreeSet<&Loss> = losses.iter().collect();
    // Omit a rack if one of its hosts is already a single point of failure.
    let members = cluster.hosts.iter().filter(|h| known.contains(&Loss::Host(h.name.clone())));
    let covered: BTreeSet<(&str, &str)> =
        members.flat_map(|h| &h.failure_domain).map(|(kind, name)| (kind.as_str(), name.as_str())).collect();
    let mut on_hosts: BTreeMap<&HostName, Vec<String>> = BTreeMap::new();
    for loss in losses {
        if let Loss::Component { component, host } = loss {
            on_hosts.entry(host).or_default().push(component.clone());
        }
    }
    losses
        .iter()
        .filter(|loss| match loss {
            Loss::Component { host, .. } => !known.contains(&Loss::Host(host.clone())),
            Loss::Domain { kind, name } => !covered.contains(&(kind, name)),
            Loss::Cut { kind, name } => {
                let domain = Loss::Domain { kind: kind.clone(), name: name.clone() };
                !covered.contains(&(kind, name)) && !known.contains(&domain)
            }
            Loss::Host(_) | Loss::Outside(_) => true,
        })
        .map(|loss| SinglePointOfFailure {
            capability,
            loss: loss.clone(),
            components: match loss {
                Loss::Host(host) => on_hosts.get(host).cloned().unwrap_or_default(),
                _ => vec![],
            },
        })
        .collect()
}

struct TreeRequest<'a> {
    cluster: &'a Cluster,
    capability: Capability,
    rule: &'a Rule,
    without: &'a [HostName],
    losses: Losses,
    granularity: Granularity,
    limits: Limits,
}

/// The analysis of a tree, with the loss of each event.
struct LossAnalysis {
    losses: Vec<Loss>,
    analysis: Analysis,
}

impl LossAnalysis {
    fn new(request: TreeRequest<'_>) -> Result<Self, AnalysisError> {
        let TreeRequest { cluster, capability, rule, without, losses, granularity, limits } = request;
        let CapabilityTree { tree, loss_by_event: losses } =
            capability_tree(cluster, capability.id(), rule, without, losses, granularity)?;
        Ok(Self { losses, analysis: Analysis::new(&tree, limits)? })
    }

    /// The cut sets of the smallest existing order, and all others up to `order`.
    fn smallest_cut_sets(
        &mut self,
        search_depth: usize,
        order: usize,
        max_sets: usize,
    ) -> Result<Vec<Vec<Loss>>, AnalysisError> {
        let smallest = self.analysis.cut_set_counts(Some(search_depth))?.smallest().unwrap_or(0);
        let sets = self.analysis.cut_sets(Some(order.max(smallest)), max_sets)?;
        Ok(sets.into_iter().map(|set| set.into_iter().map(|e| self.losses[e.0].clone()).collect()).collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Thirty sets of three replicas, spread irregularly over shared racks.
    fn irregular_storage_cluster() -> Cluster {
        let host = |n: usize| {
            let rack = n * n * n / 7 % 41;
            format!(
                "    - {{ name: s{n}, address: 10.0.1.{n}, roles: [storage], failureDomain: {{ rack: r{rack} }} }}\n"
            )
        };
        let hosts: String = (1..=90).map(host).collect();
        let preset = model::preset(model::Preset::ThreeNode);
        let text = preset
            .replacen("10.88.0.0/24", "10.0.0.0/8", 1)
            .replace("10.88.0.", "10.0.0.")
            .replacen("\n  endpoints:", &format!("\n{hosts}\n  endpoints:"), 1)
            .replacen("\n  database:", "\n  storage: { glusterfs: { replicas: 3 } }\n\n  database:", 1);
        model::parse(&text).unwrap_or_else(|problems| panic!("{problems}"))
    }

    #[test]
    fn unavailability_never_underflows_to_zero() {
        let host = |n: usize| format!("    - {{ name: g{n}, address: 10.88.1.{n}, roles: [gateway] }}\n");
        let hosts: String = (1..=200).map(host).collect();
        let text = model::preset(model::Preset::ThreeNode).replacen("10.88.0.0/24", "10.88.0.0/16", 1).replacen(
            "\n  endpoints:",
            &format!("\n{hosts}\n  endpoints:"),
            1,
        );
        let found = survey(&model::parse(&text).unwrap(), &SurveyOptions::default()).unwrap();
        let ingress = found.capabilities.iter().find(|c| c.capability == Capability::Ingress).unwrap();
        let nines = ingress.availability.unwrap().nines;
        assert!(nines.is_some_and(|nines| nines > 300.0 && nines.is_finite()), "{nines:?}");
    }

    #[test]
    fn an_oversized_tree_omits_only_availability_and_importance() {
        let limits = Limits { nodes: 50_000, ..Limits::default() };
        let found = survey_with_limits(&irregular_storage_cluster(), &SurveyOptions::default(), limits).unwrap();
        let result_of = |capability| found.capabilities.iter().find(|c| c.capability == capability).unwrap();
        let storage = result_of(Capability::Storage);
        assert_eq!((storage.availability, storage.importance.len()), (None, 0));
        assert_eq!((storage.works, storage.margin), (true, Some(1)));
        assert!(storage.cut_sets[1].parse::<u128>().unwrap() > 90);
        // Small trees are unaffected.
        assert!(result_of(Capability::Coordination).availability.is_some());
    }
}
