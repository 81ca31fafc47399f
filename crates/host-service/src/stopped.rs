//! The probe of an instance that `quorate service stop` has stopped.

use host_system::processes::has_processes;
use host_system::resources::unit::is_stopped;
use net::probes::ProbeResult;
use wire::service::{DRAINING, spare_name, spec_file, stop_marker};
use wire::singleton::lease_controller_unit;
use wire::{Note, code};

use crate::instance::read_spec;

/// `None` unless the service is marked as stopped. Operators restore data once an instance is reported as stopped, so
/// that requires its processes to have exited.
pub(crate) fn probe(name: &str) -> Option<ProbeResult> {
    if !stop_marker(name).exists() {
        return None;
    }
    let specs = [name.to_owned(), spare_name(name)].into_iter().filter_map(|name| read_spec(&spec_file(&name)));
    let mut units = specs.flat_map(|spec| spec.unit.into_iter().chain(spec.once.then(|| lease_controller_unit(name))));
    Some(if units.all(|unit| !has_processes(&unit) && is_stopped(&unit)) {
        ProbeResult::failed(Note::new(code::SERVICE_STOPPED).with("service", name))
    } else {
        ProbeResult::failed(Note::new("service-stopping").with("service", name)).with_reading(DRAINING, "yes")
    })
}
