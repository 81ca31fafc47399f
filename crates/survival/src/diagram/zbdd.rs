//! Zero-suppressed decision diagrams (Minato 1993) of minimal families of sets: no set contains another.
//!
//! `high` holds the sets that contain the variable, with the variable removed, and `low` holds the others. A minimal
//! family that contains the empty set contains nothing else. All operations keep families minimal, and prune sets above
//! the requested order as they run. They use an explicit stack, because a family may be deeper than the call stack
//! allows.

use super::store::{Node, NodeLimitReached, Store};

pub const EMPTY_FAMILY: u32 = 0;
/// The family that contains only the empty set.
pub const UNIT_FAMILY: u32 = 1;

const WITHOUT_CACHE_KEY: u32 = 0;
const UNION_CACHE_KEY: u32 = 1;
/// The cache key of a product is this value plus its order limit.
const PRODUCT_CACHE_KEY: u32 = 16;

/// No limit on the order, which is the size of a set.
pub const ANY_ORDER: u32 = u32::MAX - PRODUCT_CACHE_KEY;

/// A pending step. Results are passed on a stack of values.
#[derive(Clone, Copy)]
enum Task {
    Without(u32, u32),
    Union(u32, u32),
    Product(u32, u32, u32),
    /// Pops a value, and removes its sets that contain a set of this family.
    ThenWithout(u32),
    /// Pops two values and pushes their union.
    ThenUnion,
    /// Pops the low and then the high value, and removes the non-minimal sets from the high one.
    ThenMinimal {
        level: u32,
    },
    /// Pops the high and then the low value.
    ThenNode {
        level: u32,
    },
    /// Caches the value on top of the stack.
    ThenCache {
        operation: u32,
        a: u32,
        b: u32,
    },
}

#[derive(Clone, Copy)]
struct Sizes {
    min: u32,
    max: u32,
}

pub struct Zbdd {
    pub store: Store,
    /// Per node, the sizes of its smallest and its largest sets.
    sizes: Vec<Sizes>,
    tasks: Vec<Task>,
    values: Vec<u32>,
}

impl Zbdd {
    pub fn new(limit: usize) -> Self {
        let sizes = vec![Sizes { min: u32::MAX, max: 0 }, Sizes { min: 0, max: 0 }];
        Self { store: Store::new(2, limit), sizes, tasks: Vec::new(), values: Vec::new() }
    }

    fn sizes(&self, family: u32) -> Sizes {
        self.sizes[family as usize]
    }

    pub fn node(&mut self, level: u32, high: u32, low: u32) -> Result<u32, NodeLimitReached> {
        if high == EMPTY_FAMILY {
            return Ok(low);
        }
        let node = self.store.node(level, high, low)?;
        if node as usize == self.sizes.len() {
            let (with, without) = (self.sizes(high), self.sizes(low));
            let (least, most) = (without.min.min(with.min + 1), without.max.max(with.max + 1));
            self.sizes.push(Sizes { min: least, max: most });
        }
        Ok(node)
    }

    /// The sets of `p` that contain no set of `q`.
    pub fn without(&mut self, p: u32, q: u32) -> Result<u32, NodeLimitReached> {
        self.run(Task::Without(p, q))
    }

    /// The minimal sets of the union of `p` and `q`.
    pub fn union(&mut self, p: u32, q: u32) -> Result<u32, NodeLimitReached> {
        self.run(Task::Union(p, q))
    }

    /// The minimal unions of a set of `p` and one of `q`, of at most `order` elements.
    pub fn product(&mut self, p: u32, q: u32, order: u32) -> Result<u32, NodeLimitReached> {
        self.run(Task::Product(p, q, order))
    }

    fn run(&mut self, task: Task) -> Result<u32, NodeLimitReached> {
        self.tasks.clear();
        self.values.clear();
        self.tasks.push(task);
        while let Some(task) = self.tasks.pop() {
            match task {
                Task::Without(p, q) => self.start_without(p, q),
                Task::Union(p, q) => self.start_union(p, q),
                Task::Product(p, q, order) => self.start_product(p, q, order),
                Task::ThenWithout(q) => {
                    let p = self.pop_value();
                    self.start_without(p, q);
                }
                Task::ThenUnion => {
                    let (p, q) = (self.pop_value(), self.pop_value());
                    self.start_union(p, q);
                }
                Task::ThenMinimal { level } => {
                    let (low, high) = (self.pop_value(), self.pop_value());
                    self.values.push(low);
                    self.tasks.push(Task::ThenNode { level });
                    self.start_without(high, low);
                }
                Task::ThenNode { level } => {
                    let (high, low) = (self.pop_value(), self.pop_value());
                    let node = self.node(level, high, low)?;
                    self.values.push(node);
                }
                Task::ThenCache { operation, a, b } => {
                    let result = self.values.last().copied().unwrap_or(EMPTY_FAMILY);
                    self.store.cache_result(operation, a, b, result);
                }
            }
        }
        Ok(self.pop_value())
    }

    fn pop_value(&mut self) -> u32 {
        self.values.pop().unwrap_or(EMPTY_FAMILY)
    }

    /// Pushes the cached result and returns true, or schedules caching of the result of the following tasks.
    fn push_cached(&mut self, operation: u32, a: u32, b: u32) -> bool {
        if let Some(result) = self.store.cached(operation, a, b) {
            self.values.push(result);
            return true;
        }
        self.tasks.push(Task::ThenCache { operation, a, b });
        false
    }

    fn start_without(&mut self, p: u32, q: u32) {
        if q == EMPTY_FAMILY || p == EMPTY_FAMILY {
            return self.values.push(p);
        }
        if q == UNIT_FAMILY || p == q {
            return self.values.push(EMPTY_FAMILY);
        }
        // A set cannot contain a larger one.
        if p == UNIT_FAMILY || self.sizes(p).max < self.sizes(q).min {
            return self.values.push(p);
        }
        let a = self.store.nodes[p as usize];
        let (mut q, mut b) = (q, self.store.nodes[q as usize]);
        while b.level < a.level {
            // Nothing in `p` has the variable.
            q = b.low;
            b = self.store.nodes[q as usize];
        }
        if q == EMPTY_FAMILY || q == p {
            return self.values.push(if q == EMPTY_FAMILY { p } else { EMPTY_FAMILY });
        }
        if self.push_cached(WITHOUT_CACHE_KEY, p, q) {
            return;
        }
        // The last task pushed is done first: low, then high.
        self.tasks.push(Task::ThenNode { level: a.level });
        if a.level < b.level {
            self.tasks.push(Task::Without(a.high, q));
            self.tasks.push(Task::Without(a.low, q));
        } else {
            self.tasks.push(Task::ThenWithout(b.low));
            self.tasks.push(Task::Without(a.high, b.high));
            self.tasks.push(Task::Without(a.low, b.low));
        }
    }

    fn start_union(&mut self, p: u32, q: u32) {
        if p == EMPTY_FAMILY || p == q {
            return self.values.push(q);
        }
        if q == EMPTY_FAMILY {
            return self.values.push(p);
        }
        if p == UNIT_FAMILY || q == UNIT_FAMILY {
            return self.values.push(UNIT_FAMILY);
        }
        let (p, q) = (p.min(q), p.max(q));
        if self.push_cached(UNION_CACHE_KEY, p, q) {
            return;
        }
        let (a, b) = (self.store.nodes[p as usize], self.store.nodes[q as usize]);
        let level = a.level.min(b.level);
        let (a_high, a_low) = if a.level == level { (a.high, a.low) } else { (EMPTY_FAMILY, p) };
        let (b_high, b_low) = if b.level == level { (b.high, b.low) } else { (EMPTY_FAMILY, q) };
        self.tasks.push(Task::ThenMinimal { level });
        self.tasks.push(Task::Union(a_low, b_low));
        self.tasks.push(Task::Union(a_high, b_high));
    }

    fn start_product(&mut self, p: u32, q: u32, order: u32) {
        // The operands may contain sets up to the overall order limit, which may exceed this call's.
        if p == EMPTY_FAMILY || q == EMPTY_FAMILY || self.sizes(p).min.max(self.sizes(q).min) > order {
            return self.values.push(EMPTY_FAMILY);
        }
        let (p, q) = (p.min(q), p.max(q));
        if p == UNIT_FAMILY && self.sizes(q).max <= order {
            return self.values.push(q);
        }
        if self.push_cached(PRODUCT_CACHE_KEY + order, p, q) {
            return;
        }
        let reduced_order = if order == ANY_ORDER { order } else { order - 1 };
        let (a, b) = (self.store.nodes[p as usize], self.store.nodes[q as usize]);
        let level = a.level.min(b.level);
        self.tasks.push(Task::ThenMinimal { level });
        match (a.level == level, b.level == level) {
            (true, true) => {
                self.tasks.push(Task::Product(a.low, b.low, order));
                self.tasks.push(Task::ThenUnion);
                self.tasks.push(Task::Product(a.low, b.high, reduced_order));
                self.tasks.push(Task::ThenUnion);
                self.tasks.push(Task::Product(a.high, b.low, reduced_order));
                self.tasks.push(Task::Product(a.high, b.high, reduced_order));
            }
            (true, false) => {
                self.tasks.push(Task::Product(a.low, q, order));
                self.tasks.push(Task::Product(a.high, q, reduced_order));
            }
            _ => {
                self.tasks.push(Task::Product(p, b.low, order));
                self.tasks.push(Task::Product(p, b.high, reduced_order));
            }
        }
    }
}

/// A family of sets, with only the nodes that its root reaches.
#[derive(Clone, Debug)]
pub struct Family {
    /// Nodes 0 and 1 are [`EMPTY_FAMILY`] and [`UNIT_FAMILY`]; children come before parents.
    pub nodes: Vec<Node>,
    pub root: u32,
}

impl Zbdd {
    pub fn extract(&self, root: u32) -> Family {
        let mut new_index = vec![u32::MAX; (root as usize + 1).max(2)];
        new_index[root as usize] = 0;
        for index in (2..new_index.len()).rev() {
            if new_index[index] != u32::MAX {
                let node = self.store.nodes[index];
                new_index[node.high as usize] = 0;
                new_index[node.low as usize] = 0;
            }
        }
        let mut nodes = self.store.nodes[..2].to_vec();
        (new_index[0], new_index[1]) = (EMPTY_FAMILY, UNIT_FAMILY);
        for index in 2..new_index.len() {
            if new_index[index] != u32::MAX {
                let old = self.store.nodes[index];
                new_index[index] = nodes.len() as u32;
                nodes.push(Node {
                    level: old.level,
                    high: new_index[old.high as usize],
                    low: new_index[old.low as usize],
                });
            }
        }
        Family { nodes, root: new_index[root as usize] }
    }
}
