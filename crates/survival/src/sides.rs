//! A cluster that a cut has split in two: the formula is evaluated for each side.
//!
//! A capability works for the clients of a side when that side satisfies its rule. Where both sides do, two halves may
//! serve at the same time: harmless for what keeps no state, and never allowed for what does (its rule needs a quorum).

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;

use components::{Capability, Losses, Rule};
use model::{Cluster, HostName};
use serde::{Serialize, Serializer};

/// What each side can do by itself.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Sides {
    /// What is cut off, in words for people: `rack a`, or the hosts.
    pub name: String,
    pub near: Vec<HostName>,
    pub far: Others,
    pub capabilities: Vec<CapabilitySides>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct CapabilitySides {
    pub capability: Capability,
    /// For clients on the side that is cut off.
    pub near: bool,
    /// For everybody else.
    pub far: bool,
}

/// All hosts but some: thousands of cuts of a large cluster would not fit into memory as lists.
#[derive(Clone, Debug, PartialEq)]
pub struct Others {
    all: Arc<[HostName]>,
    without: BTreeSet<HostName>,
}

impl Others {
    pub fn iter(&self) -> impl Iterator<Item = &HostName> {
        self.all.iter().filter(|h| !self.without.contains(*h))
    }
}

impl Serialize for Others {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(self.iter())
    }
}

/// Evaluates every capability on both sides of a cut around `near`.
pub fn sides(cluster: &Cluster, name: &str, near: &BTreeSet<HostName>) -> Sides {
    Cuts::new(cluster, &BTreeSet::new()).around(name.to_owned(), near.clone())
}

/// The cuts around every failure domain that is not the whole cluster, in the order of their kinds and names.
pub fn domain_cuts(cluster: &Cluster) -> Vec<Sides> {
    domain_cuts_without(cluster, &BTreeSet::new())
}

/// The same where these hosts have failed before: they count on neither side.
pub(crate) fn domain_cuts_without(cluster: &Cluster, failed: &BTreeSet<HostName>) -> Vec<Sides> {
    let mut domains: BTreeMap<(&String, &String), BTreeSet<HostName>> = BTreeMap::new();
    for host in &cluster.hosts {
        for domain in &host.failure_domain {
            domains.entry(domain).or_default().insert(host.name.clone());
        }
    }
    let mut cuts = Cuts::new(cluster, failed);
    domains
        .into_iter()
        .filter(|(_, members)| members.len() < cluster.hosts.len())
        .map(|((kind, name), members)| cuts.around(format!("{kind} {name}"), members))
        .collect()
}

/// Cuts of one cluster, one after the other. Each costs what it changes, not what the cluster has.
struct Cuts {
    hosts: Arc<[HostName]>,
    /// With every host there, and with none.
    all: Formulas,
    none: Formulas,
}

impl Cuts {
    fn new(cluster: &Cluster, failed: &BTreeSet<HostName>) -> Self {
        let rules = components::capabilities(cluster);
        let hosts = cluster.hosts.iter().map(|h| h.name.clone()).collect();
        let (mut all, mut none) = (Formulas::new(&rules, true), Formulas::new(&rules, false));
        all.turn(failed, false);
        for formulas in [&mut all, &mut none] {
            formulas.leaves.retain(|host, _| !failed.contains(host));
        }
        Self { hosts, all, none }
    }

    fn around(&mut self, name: String, members: BTreeSet<HostName>) -> Sides {
        let (near, far) = (self.none.with(&members), self.all.with(&members));
        let both = near.into_iter().zip(far);
        let capabilities =
            both.map(|((capability, near), (_, far))| CapabilitySides { capability, near, far }).collect();
        let near = self.hosts.iter().filter(|h| members.contains(*h)).cloned().collect();
        Sides { name, near, far: Others { all: Arc::clone(&self.hosts), without: members }, capabilities }
    }
}

/// One place in a formula. It holds when as many of its inputs do as it needs.
struct Place {
    above: Option<usize>,
    needs: usize,
    holding: usize,
}

/// The capabilities' formulas, evaluated for all hosts being in one state, and ready to have some of them in the other.
struct Formulas {
    places: Vec<Place>,
    /// A capability's place.
    tops: Vec<(Capability, usize)>,
    /// A host's leaves.
    leaves: HashMap<HostName, Vec<usize>>,
    up: bool,
}

impl Formulas {
    fn new(rules: &[(Capability, Rule)], up: bool) -> Self {
        let mut formulas = Self { places: Vec::new(), tops: Vec::new(), leaves: HashMap::new(), up };
        for (capability, rule) in rules {
            let top = formulas.add(rule, None);
            formulas.tops.push((*capability, top));
        }
        formulas
    }

    fn add(&mut self, rule: &Rule, above: Option<usize>) -> usize {
        let place = self.places.len();
        // A cut comes in one moment. A leaf is a place with one input.
        let inner = rule.needs(Losses::AtOnce);
        self.places.push(Place { above, needs: inner.map_or(1, |(needs, _)| needs), holding: 0 });
        let holding = match (rule, inner) {
            (Rule::Up { host, .. }, _) => {
                self.leaves.entry(host.clone()).or_default().push(place);
                usize::from(self.up)
            }
            (_, Some((_, of))) => of
                .iter()
                .filter(|rule| {
                    let input = self.add(rule, Some(place));
                    self.holds(input)
                })
                .count(),
            // What is outside is taken to work.
            (_, None) => 1,
        };
        self.places[place].holding = holding;
        place
    }

    fn holds(&self, place: usize) -> bool {
        self.places[place].holding >= self.places[place].needs
    }

    /// The capabilities with these hosts in the other state.
    fn with(&mut self, others: &BTreeSet<HostName>) -> Vec<(Capability, bool)> {
        self.turn(others, !self.up);
        let found = self.tops.iter().map(|(capability, top)| (*capability, self.holds(*top))).collect();
        self.turn(others, self.up);
        found
    }

    fn turn(&mut self, hosts: &BTreeSet<HostName>, up: bool) {
        let leaves: Vec<usize> = hosts.iter().filter_map(|h| self.leaves.get(h)).flatten().copied().collect();
        for leaf in leaves {
            let mut next = Some(leaf);
            while let Some(place) = next {
                let before = self.holds(place);
                let holding = &mut self.places[place].holding;
                *holding = if up { *holding + 1 } else { *holding - 1 };
                // What is above hears only of a change.
                next = self.places[place].above.filter(|_| self.holds(place) != before);
            }
        }
    }
}
