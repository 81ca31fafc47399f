//! Selects random faults for a soak test. The same seed gives the same faults.

use model::{Cluster, HostName};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use wire::Fault;

use crate::trial::{AllowedMethods, Trial, parse};

/// One in this many trials injects two faults at once.
const DOUBLE_FAULT_ONE_IN: u32 = 3;

/// Draws `count` trials. A double fault combines two single ones.
pub fn soak(cluster: &Cluster, seed: u64, count: usize, allowed: AllowedMethods) -> Vec<Trial> {
    let pool: Vec<Trial> = single_faults(cluster).iter().filter_map(|w| parse(w, cluster, allowed).ok()).collect();
    if pool.is_empty() {
        return vec![];
    }
    let mut rng = StdRng::seed_from_u64(seed);
    let mut drawn = Vec::with_capacity(count);
    while drawn.len() < count {
        let first = &pool[rng.random_range(0..pool.len())];
        if rng.random_range(0..DOUBLE_FAULT_ONE_IN) > 0 {
            drawn.push(first.clone());
            continue;
        }
        // Some faults cannot be combined. The loop then draws again.
        let second = &pool[rng.random_range(0..pool.len())];
        drawn.extend(parse(&format!("{} + {}", first.name, second.name), cluster, allowed));
    }
    drawn
}

/// All single faults, in `--fault` syntax. Filling a disk is excluded, because it needs a dedicated filesystem.
fn single_faults(cluster: &Cluster) -> Vec<String> {
    let names: Vec<&HostName> = cluster.hosts.iter().map(|h| &h.name).collect();
    let mut faults = Vec::new();
    for name in &names {
        for host_verb in ["kill", "pause", "cut"] {
            faults.push(format!("{host_verb} host {name}"));
        }
        faults.push(format!("cut host {name} in"));
        faults.push(format!("cut host {name} out"));
        let others: Vec<_> = names.iter().filter(|n| *n != name).map(|n| n.as_str()).collect();
        if !others.is_empty() {
            faults.push(format!("cut {name} from {}", others.join(",")));
        }
    }
    for host in &cluster.hosts {
        let links = cluster.service_links(host).into_iter();
        faults.extend(links.map(|link| format!("cut {}/{} {}", components::LINK, link.network.name, host.name)));
    }
    for component in components::all() {
        for host in component.hosts(cluster) {
            for fault in component.failure_model().failure_modes(cluster, host, component.id()) {
                let verb = match fault {
                    Fault::Kill { .. } => "kill",
                    Fault::Freeze { .. } => "freeze",
                    Fault::Stop { .. } => "stop",
                    _ => continue,
                };
                faults.push(format!("{verb} {} {}", component.id(), host.name));
            }
        }
    }
    faults
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cluster() -> Cluster {
        model::parse(model::preset(model::Preset::ThreeNode)).unwrap()
    }

    fn names(seed: u64, count: usize) -> Vec<String> {
        let allowed = AllowedMethods { lab: true, power: false };
        soak(&cluster(), seed, count, allowed).into_iter().map(|t| t.name).collect()
    }

    #[test]
    fn the_same_seed_draws_the_same_trials() {
        assert_eq!(names(7, 40), names(7, 40));
        assert_ne!(names(7, 40), names(8, 40));
        assert_eq!(names(7, 40)[..10], names(7, 10));
    }

    #[test]
    fn all_kinds_of_faults_are_drawn() {
        let drawn = names(1, 3000);
        assert_eq!(drawn.len(), 3000);
        for part in
            ["kill host node1", "pause host node2", "cut host node3 in", "freeze galera node2", "stop agent node1"]
        {
            assert!(drawn.iter().any(|n| n == part), "{part}");
        }
        assert!(drawn.iter().filter(|n| n.contains(" + ")).count() > 500);
    }
}
