//! The size of the requests that a run without changes sends to one host.

use std::collections::BTreeMap;

use model::{Cluster, Firewall, NetworkPlugin, Preset, Role};
use planner::desired::{self, EngineSource};
use wire::{Request, frame};

use crate::common::World;

/// Adds copies of a compute host.
fn with_workers(mut cluster: Cluster, count: usize) -> Cluster {
    let template = cluster.hosts[0].clone();
    cluster.hosts.extend((0..count).map(|n| model::Host {
        name: format!("worker{n}").as_str().into(),
        address: format!("10.89.{}.{}", n / 250, 1 + n % 250).parse().unwrap(),
        roles: [Role::Compute].into_iter().collect(),
        ..template.clone()
    }));
    cluster.firewall = Firewall::Managed;
    // The bridge plugin adds a route per node, up to the number of pod subnets. The dictionary does not cover those.
    if let Some(kubernetes) = &mut cluster.kubernetes {
        kubernetes.plugin = NetworkPlugin::None;
    }
    cluster
}

fn bytes_sent_to_a_worker(cluster: Cluster) -> usize {
    let World { cluster, facts, .. } = World::new(cluster, true);
    let host = cluster.host(&"worker7".into()).unwrap();
    let facts: BTreeMap<_, _> =
        facts.into_iter().filter(|(name, _)| *name == host.name || !name.as_str().starts_with("worker")).collect();
    let mut resources = desired::per_host(&desired::parts(&cluster, &facts, None, EngineSource::Packages));
    let requests = [
        Request::Facts { queries: desired::queries(&cluster, host) },
        Request::Observe { resources: resources.remove(&host.name).unwrap(), lock: None },
        Request::Finish { probes: planner::health::probes(&cluster, host), token: 1, generation: None },
    ];
    let dictionary = components::request_dictionary(&cluster);
    let size = |body| frame::encode_request(wire::Envelope { id: 1, body }, Some(&dictionary)).unwrap().0.len();
    requests.into_iter().map(size).sum()
}

#[test]
fn the_traffic_per_host_does_not_grow_with_the_cluster() {
    for preset in [Preset::ThreeNode, Preset::Kubernetes].into_iter().chain(Preset::PLATFORMS) {
        let [small, large] =
            [10, 150].map(|count| bytes_sent_to_a_worker(with_workers(crate::common::cluster(preset), count)));
        assert!(large < small + 200, "{preset:?}: {small} bytes with 10 workers, {large} with 150");
    }
}
