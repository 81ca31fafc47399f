//! Warns about services whose local time depends on the host that runs them.

use model::Service;
use wire::{Note, query};

use crate::component::ClusterFacts;
use crate::component::agreement::differences;

/// Whether the service has several hosts and uses each host's time zone. The NFS export is excluded: the cluster file
/// has no `run` in which to set one.
pub(super) fn depends_on_host(service: &Service) -> bool {
    let is_unset = service.run.as_ref().is_some_and(|run| run.time_zone.is_none() && !run.env.contains_key("TZ"));
    is_unset && service.hosts().len() > 1 && !service.is_export()
}

pub(super) fn warning(view: ClusterFacts<'_>, service: &Service) -> Option<Note> {
    if !depends_on_host(service) {
        return None;
    }
    let zones = service.hosts().iter().filter_map(|host| Some((host, &view.fact(host, &query::time_zone())?.host)));
    let zones: Vec<_> = zones.collect();
    let (_, first) = zones.first()?;
    // Aliases of one zone have equal offsets.
    if zones.iter().all(|(_, zone)| zone.offsets == first.offsets) {
        return None;
    }
    let listed = differences(zones.iter().map(|(host, zone)| (*host, zone.name.clone())))?;
    Some(Note::new("service-zones-differ").with("service", &service.name).with("zones", listed))
}
