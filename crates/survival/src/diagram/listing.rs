//! Lists the cut sets of the requested orders (numbers of events), smallest first.
//!
//! The orders of each node's sets are known, so the traversal never enters a branch without a result. The time depends
//! only on the sets that are listed.

use super::build::Leaf;
use super::cut_sets::ModuleSets;
use super::zbdd::{EMPTY_FAMILY, UNIT_FAMILY};
use crate::fault_tree::EventId;

/// The highest order that is listed. Longer sets are of no use to a reader.
pub const HIGHEST_ORDER: usize = 127;

/// A bit set of orders.
type Orders = u128;

/// The point in a parent module at which the traversal continues after the current submodule.
struct Pending {
    module: usize,
    node: u32,
    /// The possible orders of this continuation and those after it.
    orders: Orders,
    after: Option<usize>,
}

/// A backtracking point.
struct Branch {
    module: usize,
    node: u32,
    after: Option<usize>,
    remaining_events: usize,
    chosen_len: usize,
    pending_len: usize,
}

/// All sums of an order in `a` and an order in `b`.
fn sums(a: Orders, b: Orders) -> Orders {
    let each = (0..=HIGHEST_ORDER).filter(|order| a >> order & 1 == 1);
    each.fold(0, |all, order| all | b << order)
}

fn has_sum(a: Orders, b: Orders, order: usize) -> bool {
    (0..=order).any(|part| a >> part & 1 == 1 && b >> (order - part) & 1 == 1)
}

/// At most `max_sets` sets of up to `order` events, each sorted, ordered by size and then by their events. If the list
/// is truncated, the sets of the last order are the first ones in the diagram.
pub fn list(modules: &[ModuleSets], order: usize, max_sets: usize) -> Vec<Vec<EventId>> {
    let Some(top) = modules.len().checked_sub(1) else { return Vec::new() };
    let orders = orders(modules);
    let top_orders = orders[top][modules[top].family.root as usize];
    let mut listed = Vec::new();
    for order in (0..=order.min(HIGHEST_ORDER)).filter(|order| top_orders >> order & 1 == 1) {
        let mut sets = sets_of_order(modules, &orders, order, max_sets - listed.len());
        sets.sort_unstable();
        listed.append(&mut sets);
    }
    listed
}

/// The orders of the cut sets of each node, per module.
fn orders(modules: &[ModuleSets]) -> Vec<Vec<Orders>> {
    let mut all: Vec<Vec<Orders>> = Vec::with_capacity(modules.len());
    for module in modules {
        let mut node_orders: Vec<Orders> = vec![0, 1];
        for node in &module.family.nodes[2..] {
            let high = match module.leaves[node.level as usize] {
                Leaf::Event(_) => node_orders[node.high as usize] << 1,
                Leaf::Module(inner) => {
                    let root = modules[inner].family.root as usize;
                    sums(all[inner][root], node_orders[node.high as usize])
                }
            };
            node_orders.push(high | node_orders[node.low as usize]);
        }
        all.push(node_orders);
    }
    all
}

fn sets_of_order(modules: &[ModuleSets], orders: &[Vec<Orders>], order: usize, max_sets: usize) -> Vec<Vec<EventId>> {
    let top = modules.len() - 1;
    let root = modules[top].family.root;
    let mut sets = Vec::new();
    let mut chosen: Vec<EventId> = Vec::new();
    let mut pending: Vec<Pending> = Vec::new();
    let mut stack =
        vec![Branch { module: top, node: root, after: None, remaining_events: order, chosen_len: 0, pending_len: 0 }];
    while let Some(mut branch) = stack.pop() {
        if sets.len() >= max_sets {
            break;
        }
        chosen.truncate(branch.chosen_len);
        pending.truncate(branch.pending_len);
        loop {
            let rest = branch.after.map_or(1, |after| pending[after].orders);
            if branch.node == EMPTY_FAMILY
                || !has_sum(orders[branch.module][branch.node as usize], rest, branch.remaining_events)
            {
                break;
            }
            if branch.node == UNIT_FAMILY {
                let Some(after) = branch.after else {
                    let mut set = chosen.clone();
                    set.sort_unstable();
                    sets.push(set);
                    break;
                };
                branch = Branch {
                    module: pending[after].module,
                    node: pending[after].node,
                    after: pending[after].after,
                    ..branch
                };
                continue;
            }
            let node = modules[branch.module].family.nodes[branch.node as usize];
            stack.push(Branch { node: node.low, chosen_len: chosen.len(), pending_len: pending.len(), ..branch });
            match modules[branch.module].leaves[node.level as usize] {
                Leaf::Event(event) => {
                    chosen.push(event);
                    branch.node = node.high;
                    branch.remaining_events = branch.remaining_events.wrapping_sub(1);
                    if branch.remaining_events == usize::MAX {
                        break;
                    }
                }
                Leaf::Module(inner) => {
                    let orders = sums(orders[branch.module][node.high as usize], rest);
                    pending.push(Pending { module: branch.module, node: node.high, orders, after: branch.after });
                    let after = Some(pending.len() - 1);
                    branch = Branch { module: inner, node: modules[inner].family.root, after, ..branch };
                }
            }
        }
    }
    sets
}
