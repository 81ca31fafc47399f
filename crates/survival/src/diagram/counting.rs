//! Counts the cut sets of each order (number of events) without enumerating them.

use super::build::Leaf;
use super::cut_sets::ModuleSets;
use super::zbdd::{EMPTY_FAMILY, UNIT_FAMILY};

/// The limit of simultaneously stored counts was exceeded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CountLimitReached;

/// Numbers of sets by order, from the lowest order that has any.
#[derive(Clone, Debug, Default)]
struct Counts {
    lowest: usize,
    counts: Vec<u128>,
}

impl Counts {
    fn one() -> Self {
        Self { lowest: 0, counts: vec![1] }
    }

    fn add(&mut self, other: &Self, shift: usize) {
        if other.counts.is_empty() {
            return;
        }
        let from = other.lowest + shift;
        if self.counts.is_empty() {
            self.lowest = from;
        }
        if from < self.lowest {
            self.counts.splice(0..0, std::iter::repeat_n(0, self.lowest - from));
            self.lowest = from;
        }
        let start = from - self.lowest;
        let end = start + other.counts.len();
        if self.counts.len() < end {
            self.counts.resize(end, 0);
        }
        for (count, other_count) in self.counts[start..end].iter_mut().zip(&other.counts) {
            *count = count.saturating_add(*other_count);
        }
    }

    /// The counts of all pairwise unions of two families that share no event.
    fn times(&self, other: &Self) -> Self {
        let mut product = Self::default();
        for (offset, count) in self.counts.iter().enumerate() {
            let counts = other.counts.iter().map(|other_count| count.saturating_mul(*other_count)).collect();
            product.add(&Self { lowest: other.lowest, counts }, self.lowest + offset);
        }
        product
    }

    fn truncate(&mut self, order: Option<usize>) {
        if let Some(order) = order {
            self.counts.truncate((order + 1).saturating_sub(self.lowest));
        }
    }
}

/// The number of cut sets of each order up to `order`. The last module is the top. `u128::MAX` means "at least".
pub fn counts(
    modules: &[ModuleSets],
    order: Option<usize>,
    max_counters: usize,
) -> Result<Vec<u128>, CountLimitReached> {
    let mut module_counts: Vec<Counts> = Vec::with_capacity(modules.len());
    for module in modules {
        let nodes = &module.family.nodes;
        // A node's counts are freed after its last parent has used them.
        let mut uses = vec![0u32; nodes.len()];
        for node in nodes.iter().skip(2) {
            uses[node.high as usize] += 1;
            uses[node.low as usize] += 1;
        }
        uses[module.family.root as usize] += 1;
        let mut node_counts: Vec<Counts> = vec![Counts::default(); nodes.len()];
        node_counts[UNIT_FAMILY as usize] = Counts::one();
        let mut stored = 0;
        for (index, node) in nodes.iter().enumerate().skip(2) {
            let (high, low) = (node.high as usize, node.low as usize);
            let mut sum = match module.leaves[node.level as usize] {
                Leaf::Event(_) => {
                    let mut sum = Counts::default();
                    sum.add(&node_counts[high], 1);
                    sum
                }
                Leaf::Module(inner) => module_counts[inner].times(&node_counts[high]),
            };
            sum.add(&node_counts[low], 0);
            sum.truncate(order);
            stored += sum.counts.len();
            node_counts[index] = sum;
            for child in [high, low] {
                uses[child] -= 1;
                if uses[child] == 0 {
                    stored -= node_counts[child].counts.len().min(stored);
                    node_counts[child] = Counts::default();
                }
            }
            if stored > max_counters {
                return Err(CountLimitReached);
            }
        }
        module_counts.push(std::mem::take(&mut node_counts[module.family.root as usize]));
    }
    let Some(top) = module_counts.pop() else { return Ok(Vec::new()) };
    let mut counts = vec![0; top.lowest];
    counts.extend(top.counts);
    debug_assert_eq!(EMPTY_FAMILY, 0);
    Ok(counts)
}
