//! The constructor of probes.

use wire::{Probe, ProbeKind};

pub fn probe(component: &str, name: &str, kind: ProbeKind) -> Probe {
    Probe { component: component.to_owned(), name: name.to_owned(), kind }
}
