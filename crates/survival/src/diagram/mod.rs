//! Exact analysis of fault trees with decision diagrams: minimal cut sets, probability and importance.
//!
//! A tree is simplified ([`graph`]) and split into independent modules ([`modules`]), and each module becomes a binary
//! decision diagram ([`build`], [`bdd`]). Probabilities are sums over its nodes. Cut sets form a second,
//! zero-suppressed diagram ([`cut_sets`], [`zbdd`]), and are counted without enumeration. All algorithms are
//! deterministic and non-recursive, and return an error at the node limit.
//!
//! The existing libraries do not fit. biodivine-lib-bdd has no zero-suppressed diagrams, no complement edges, and one
//! table per operation. OxiDD has both kinds of diagram, but is designed for fixed-size tables and several threads.
//! Neither subtracts supersets, limits the order during an operation, or stops at a budget. Cut sets need exactly these
//! operations, so a library would contribute only a hash table.

mod bdd;
mod build;
mod counting;
mod cut_sets;
mod error;
mod graph;
mod listing;
mod modules;
mod order;
mod probability;
mod store;
mod zbdd;

pub use error::{AnalysisError, Limits};
pub use listing::HIGHEST_ORDER;
pub use probability::Importance;

use self::build::Module;
use self::cut_sets::ModuleSets;
use self::graph::Graph;
use self::probability::Probability;
use crate::fault_tree::{BasicEvent, EventId, FaultTree};

/// How many minimal cut sets there are.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CutSetCounts {
    /// Indexed by order, up to the highest order with a cut set. Index 1 is the number of single points of failure, and
    /// index 0 is 1 if the top event is certain. `u128::MAX` means "at least".
    pub by_order: Vec<u128>,
    /// Whether orders above the requested one were omitted, so that more cut sets may exist.
    pub limited: bool,
}

impl CutSetCounts {
    /// The sum over all counted orders. `u128::MAX` means "at least".
    pub fn total(&self) -> u128 {
        self.by_order.iter().fold(0, |sum: u128, count| sum.saturating_add(*count))
    }

    /// The order of the smallest cut sets.
    pub fn smallest(&self) -> Option<usize> {
        self.by_order.iter().position(|count| *count > 0)
    }
}

/// The cut set families of all modules, and their maximum order.
struct Families {
    order: Option<usize>,
    modules: Vec<ModuleSets>,
}

/// The analysis of one tree. Diagrams are built on first use, and cached.
pub struct Analysis {
    name: String,
    events: Vec<BasicEvent>,
    graph: Graph,
    modules: Vec<usize>,
    coherent: bool,
    limits: Limits,
    diagrams: Option<Vec<Module>>,
    families: Option<Families>,
}

impl Analysis {
    /// Checks and simplifies a tree.
    ///
    /// # Errors
    /// If [`FaultTree::check`] fails.
    pub fn new(tree: &FaultTree, limits: Limits) -> Result<Self, AnalysisError> {
        tree.check()?;
        let graph = Graph::new(tree)?;
        Ok(Self {
            name: tree.name.clone(),
            events: tree.events.clone(),
            modules: modules::modules(&graph),
            coherent: graph.is_coherent(),
            graph,
            limits,
            diagrams: None,
            families: None,
        })
    }

    /// Whether an additional failure never prevents the top event. For other trees, see [`Analysis::cut_sets`].
    pub fn is_coherent(&self) -> bool {
        self.coherent
    }

    fn too_large(&self, by_order: bool) -> AnalysisError {
        AnalysisError::TooLarge { tree: self.name.clone(), limit: self.limits.nodes, by_order }
    }

    fn diagrams(&mut self) -> Result<&[Module], AnalysisError> {
        if self.diagrams.is_none() {
            let built = build::diagrams(&self.graph, &self.modules, self.limits.nodes);
            self.diagrams = Some(built.map_err(|_| self.too_large(false))?);
        }
        Ok(self.diagrams.as_deref().unwrap_or_default())
    }

    /// Whether the top is the negation of the last module's root.
    fn top_is_negated(&self) -> bool {
        let negated = self.diagrams.as_ref().and_then(|modules| modules.last()).is_some_and(|module| module.negated);
        self.graph.top.is_negated() != negated
    }

    /// The exact probability of the top event.
    ///
    /// # Errors
    /// [`AnalysisError::UnknownProbability`], [`AnalysisError::TooLarge`].
    pub fn probability(&mut self) -> Result<f64, AnalysisError> {
        self.probability_given(&[])
    }

    /// The probability of the top event, given that some events have occurred (`true`) or not (`false`). It reuses the
    /// diagram, so repeated calls are cheap.
    ///
    /// # Errors
    /// As [`Analysis::probability`].
    pub fn probability_given(&mut self, known: &[(EventId, bool)]) -> Result<f64, AnalysisError> {
        let mut chances = self.event_probabilities(known)?;
        for (event, happened) in known {
            if let Some(chance) = chances.get_mut(event.0) {
                *chance = Probability::new(f64::from(u8::from(*happened)));
            }
        }
        let top = probability::top(self.diagrams()?, &|event| chances[event.0]);
        Ok(top.probability(self.top_is_negated()))
    }

    /// The probabilities of all events. Only those that the top depends on and that are not in `known` must have one.
    fn event_probabilities(&mut self, known: &[(EventId, bool)]) -> Result<Vec<Probability>, AnalysisError> {
        let mut chances: Vec<Probability> =
            self.events.iter().map(|event| Probability::new(event.probability.unwrap_or_default())).collect();
        let used = self.diagrams()?.iter().flat_map(|module| &module.leaves).filter_map(|leaf| match leaf {
            build::Leaf::Event(event) => Some(*event),
            build::Leaf::Module(_) => None,
        });
        let needed: Vec<EventId> = used.filter(|event| !known.iter().any(|(other, _)| other == event)).collect();
        for event in needed {
            let BasicEvent { name, probability } = &self.events[event.0];
            let Some(probability) = probability else {
                return Err(AnalysisError::UnknownProbability { event: name.clone() });
            };
            chances[event.0] = Probability::new(*probability);
        }
        Ok(chances)
    }

    /// The importance of each event that the top depends on, sorted by event.
    ///
    /// # Errors
    /// As [`Analysis::probability`].
    pub fn importance(&mut self) -> Result<Vec<Importance>, AnalysisError> {
        let chances = self.event_probabilities(&[])?;
        let negated = self.top_is_negated();
        Ok(probability::importance(self.diagrams()?, negated, &|event| chances[event.0]))
    }

    /// The families, up to at least `order`.
    fn families(&mut self, order: Option<usize>) -> Result<&[ModuleSets], AnalysisError> {
        let covers_order = |families: &Families| match (families.order, order) {
            (None, _) => true,
            (Some(computed), Some(requested)) => computed >= requested,
            (Some(_), None) => false,
        };
        if !self.families.as_ref().is_some_and(covers_order) {
            let modules = self.build_families(order)?;
            self.families = Some(Families { order, modules });
        }
        Ok(self.families.as_ref().map(|families| families.modules.as_slice()).unwrap_or_default())
    }

    fn build_families(&mut self, order: Option<usize>) -> Result<Vec<ModuleSets>, AnalysisError> {
        let limit = self.limits.nodes;
        if let (Some(order), true, None) = (order, self.coherent, &self.diagrams)
            && let Ok(families) = cut_sets::from_gates(&self.graph, &self.modules, order, limit)
        {
            return Ok(families);
        }
        let families = cut_sets::from_diagrams(self.diagrams()?, order, limit);
        families.map_err(|_| self.too_large(order.is_some()))
    }

    /// Whether the top event occurs without any basic event, so that the only cut set is empty. Call `families` first.
    fn is_certain(&self) -> bool {
        if self.coherent && self.graph.top.node() != 0 {
            return false;
        }
        self.top_is_negated()
    }

    /// The number of minimal cut sets of each order, up to `max_order` if it is given. The time depends on the size of
    /// the diagram, not on the number of sets.
    ///
    /// # Errors
    /// [`AnalysisError::TooLarge`]; [`AnalysisError::TooManyOrders`] if sets have thousands of different orders.
    pub fn cut_set_counts(&mut self, max_order: Option<usize>) -> Result<CutSetCounts, AnalysisError> {
        self.families(max_order)?;
        let limited = max_order.is_some_and(|order| order < self.events.len());
        if self.is_certain() {
            return Ok(CutSetCounts { by_order: vec![1], limited: false });
        }
        let max_counters = self.limits.counts;
        let counts = counting::counts(self.families(max_order)?, max_order, max_counters);
        let mut by_order = counts.map_err(|_| AnalysisError::TooManyOrders { tree: self.name.clone() })?;
        while by_order.last() == Some(&0) {
            by_order.pop();
        }
        Ok(CutSetCounts { by_order, limited })
    }

    /// Lists at most `max_listed` minimal cut sets up to `max_order` (at most [`HIGHEST_ORDER`]), smallest first. Sets
    /// of one size are sorted by event ID. If the list ends within a size, the selection is deterministic but
    /// arbitrary.
    ///
    /// For a non-coherent tree, these are the minimal sets such that the top event occurs when exactly their events
    /// occur.
    ///
    /// # Errors
    /// [`AnalysisError::TooLarge`].
    pub fn cut_sets(
        &mut self,
        max_order: Option<usize>,
        max_listed: usize,
    ) -> Result<Vec<Vec<EventId>>, AnalysisError> {
        self.families(max_order)?;
        if self.is_certain() {
            return Ok(if max_listed > 0 { vec![Vec::new()] } else { Vec::new() });
        }
        let order = max_order.unwrap_or(HIGHEST_ORDER);
        Ok(listing::list(self.families(max_order)?, order, max_listed))
    }

    /// The events that cause the top event on their own.
    ///
    /// # Errors
    /// [`AnalysisError::TooLarge`].
    pub fn single_points_of_failure(&mut self) -> Result<Vec<EventId>, AnalysisError> {
        let sets = self.cut_sets(Some(1), usize::MAX)?;
        Ok(sets.into_iter().flatten().collect())
    }
}
