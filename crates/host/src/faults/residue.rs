//! Finds leftovers of drills by inspecting the host itself as well as the records.

use std::collections::BTreeSet;

use host_system::store::Store;
use host_system::{Error, procfs};
use wire::{Fault, Note};

use super::record::{self, Record};
use super::{fill, network, timer};

/// The leftovers of all drills on this host, including faults that are still active.
///
/// # Errors
/// When the host cannot be inspected.
pub fn residue(store: &Store) -> Result<Vec<Note>, Error> {
    let records = record::all(store);
    let mut notes = Vec::new();
    for (id, record) in &records {
        let fault = record.as_ref().map(Record::describe).unwrap_or_default();
        notes.push(Note::new("residue-record").with("id", id).with("fault", fault));
    }
    notes.extend(network::tables()?.into_iter().map(|table| Note::new("residue-table").with("table", table)));
    notes.extend(timer::leftovers()?.into_iter().map(|unit| Note::new("residue-unit").with("unit", unit)));
    notes.extend(fill::find_fillers().into_iter().map(|path| Note::new("residue-file").with("path", path.display())));
    for unit in known_units(store, &records)? {
        let stopped = procfs::unit_processes(&unit)?.into_iter().filter(procfs::Process::is_stopped);
        let pids: Vec<String> = stopped.map(|p| p.pid.to_string()).collect();
        if !pids.is_empty() {
            notes.push(Note::new("residue-frozen").with("unit", unit).with("pids", pids.join(", ")));
        }
    }
    Ok(notes)
}

/// The units in this host's manifest, and those that recorded faults target.
fn known_units(store: &Store, records: &[(String, Option<Record>)]) -> Result<BTreeSet<String>, Error> {
    let manifest = store.manifest()?.map(|m| m.entries).unwrap_or_default();
    let managed = manifest.iter().filter_map(|e| e.key.strip_prefix("unit:")).map(str::to_owned);
    let targeted = records.iter().filter_map(|(_, record)| match &record.as_ref()?.injection.fault {
        Fault::Kill { unit } | Fault::Freeze { unit } | Fault::Stop { unit } | Fault::Stall { unit } => {
            Some(unit.clone())
        }
        _ => None,
    });
    Ok(managed.chain(targeted).collect())
}
