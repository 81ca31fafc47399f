//! The unique table and the operation cache of a decision diagram.
//!
//! Binary and zero-suppressed diagrams share this store, since they differ only in the meaning of a node. There is no
//! garbage collection: a store lives for one construction, and the result is copied out. Children are created before
//! their parents, so index order is a bottom-up traversal without recursion.

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NodeLimitReached;

/// A decision on the variable at `level`. The meaning of `high` and `low` depends on the kind of diagram.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Node {
    pub level: u32,
    pub high: u32,
    pub low: u32,
}

/// The level of the terminals, below every variable.
pub const TERMINAL_LEVEL: u32 = u32::MAX;

#[derive(Clone, Copy)]
struct CacheEntry {
    a: u32,
    b: u32,
    operation: u32,
    result: u32,
}

const EMPTY_ENTRY: CacheEntry = CacheEntry { a: u32::MAX, b: u32::MAX, operation: u32::MAX, result: 0 };

/// The cache has one slot per two nodes, up to this size. A larger one would not fit into the CPU caches.
const MAX_CACHE_SLOTS: usize = 1 << 22;

pub struct Store {
    pub nodes: Vec<Node>,
    limit: usize,
    /// Open addressing with linear probing; 0 marks a free slot, because terminals are never looked up.
    index: Vec<u32>,
    cache: Vec<CacheEntry>,
}

fn hash3(a: u32, b: u32, c: u32) -> usize {
    let mut hash = u64::from(a).wrapping_mul(0x9E37_79B9_7F4A_7C15);
    hash = (hash ^ u64::from(b)).wrapping_mul(0xC2B2_AE3D_27D4_EB4F);
    hash = (hash ^ u64::from(c)).wrapping_mul(0x1656_67B1_9E37_79F9);
    (hash ^ (hash >> 29)) as usize
}

impl Store {
    pub fn new(terminals: usize, limit: usize) -> Self {
        let terminal = Node { level: TERMINAL_LEVEL, high: 0, low: 0 };
        Self {
            nodes: vec![terminal; terminals],
            limit: limit.min(1 << 30),
            index: vec![0; 256],
            cache: vec![EMPTY_ENTRY; 256],
        }
    }

    /// Finds or creates the node with these contents.
    pub fn node(&mut self, level: u32, high: u32, low: u32) -> Result<u32, NodeLimitReached> {
        let wanted = Node { level, high, low };
        let mask = self.index.len() - 1;
        let mut slot = hash3(level, high, low) & mask;
        loop {
            match self.index[slot] {
                0 => break,
                found if self.nodes[found as usize] == wanted => return Ok(found),
                _ => slot = (slot + 1) & mask,
            }
        }
        if self.nodes.len() >= self.limit {
            return Err(NodeLimitReached);
        }
        let index = self.nodes.len() as u32;
        self.nodes.push(wanted);
        self.index[slot] = index;
        if self.nodes.len() * 4 > self.index.len() * 3 {
            self.grow();
        }
        Ok(index)
    }

    fn grow(&mut self) {
        let size = self.index.len() * 2;
        self.index = vec![0; size];
        for (number, node) in self.nodes.iter().enumerate().filter(|(_, node)| node.level != TERMINAL_LEVEL) {
            let mut slot = hash3(node.level, node.high, node.low) & (size - 1);
            while self.index[slot] != 0 {
                slot = (slot + 1) & (size - 1);
            }
            self.index[slot] = number as u32;
        }
        if self.cache.len() < MAX_CACHE_SLOTS.min(size / 2) {
            let old = std::mem::replace(&mut self.cache, vec![EMPTY_ENTRY; size / 2]);
            for entry in old.into_iter().filter(|entry| entry.operation != EMPTY_ENTRY.operation) {
                let slot = self.slot(entry.operation, entry.a, entry.b);
                self.cache[slot] = entry;
            }
        }
    }

    fn slot(&self, operation: u32, a: u32, b: u32) -> usize {
        hash3(a, b, operation) & (self.cache.len() - 1)
    }

    /// The cached result of an operation, unless it was evicted.
    pub fn cached(&self, operation: u32, a: u32, b: u32) -> Option<u32> {
        let entry = self.cache[self.slot(operation, a, b)];
        (entry.a == a && entry.b == b && entry.operation == operation).then_some(entry.result)
    }

    pub fn cache_result(&mut self, operation: u32, a: u32, b: u32, result: u32) {
        let slot = self.slot(operation, a, b);
        self.cache[slot] = CacheEntry { a, b, operation, result };
    }
}
