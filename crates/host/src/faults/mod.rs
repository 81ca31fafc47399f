//! Injects faults on this host, and undoes them.
//!
//! The order of operations keeps a drill safe. Before a fault is injected, its record is written to the state directory
//! and its undo service is registered with systemd: as a timer for this boot, and as a link for the next. The host then
//! recovers without the CLI or the helper. Undo is idempotent, and concurrent callers are serialized.
//!
//! | file | purpose |
//! |---|---|
//! | `record` | the fault, and the state before it |
//! | `timer` | the undo service in systemd |
//! | `units` | killed, frozen and stopped units |
//! | `fill` | a full filesystem |
//! | `galera` | a Galera member that left its group because of a full disk |
//! | `database` | a held lock and a changed setting |
//! | `network` | dropped packets |
//! | `reset` | a hard reset of the host |
//! | `residue` | leftovers of any drill |

mod database;
mod fill;
mod galera;
mod network;
mod record;
mod reset;
mod residue;
mod timer;
pub(crate) mod units;

use std::collections::BTreeSet;
use std::io::Write;
use std::process::ExitCode;
use std::thread;
use std::time::Duration;

use host_system::Error;
use host_system::lock::BootTime;
use host_system::store::Store;
use wire::fault::{FLAP_CYCLE, STALL_CYCLE};
use wire::{Fault, Injection, Note, STATE_DIR};

use self::record::{LockedRecord, Record};
pub(crate) use self::residue::residue;

/// The name prefix of everything that a drill creates on a host.
const PREFIX: &str = "quorate-drill-";
/// The ID must fit into the names of a unit, a table and a file.
const MAX_ID_LENGTH: usize = 64;

/// Whether a drill has frozen this unit.
pub(crate) fn is_frozen(store: &Store, name: &str) -> bool {
    let mut records = record::all(store).into_iter().filter_map(|(_, record)| record);
    records.any(|record| matches!(&record.injection.fault, Fault::Freeze { unit } if unit == name))
}

/// Schedules the undo, then injects the fault.
///
/// # Errors
/// When the fault is refused or cannot be injected. A partly injected fault is undone, if possible.
pub(crate) fn inject(store: &Store, injection: &Injection) -> Result<(), Error> {
    check(store, injection)?;
    let record = prepare(store, injection)?;
    let locked = record::create(store, &record)?;
    let outcome = timer::arm(&record).and_then(|()| apply_fault(store, &record));
    drop(locked);
    let Err(error) = outcome else { return Ok(()) };
    match undo(store, &injection.id) {
        Ok(()) => Err(error),
        Err(undo_error) => {
            let note = Note::new("fault-half-way").with("fault", record.describe());
            Err(Error::Noted(note.with("error", error).with("undo", undo_error)))
        }
    }
}

/// Undoes a fault and verifies the result. Idempotent.
///
/// # Errors
/// When the fault cannot be undone. Its undo service remains and keeps retrying.
pub(crate) fn undo(store: &Store, id: &str) -> Result<(), Error> {
    check_id(id)?;
    let locked = record::lock_record(store, id)?;
    match &locked {
        Some(LockedRecord { record, .. }) => undo_recorded(record)?,
        // The record is lost, or the fault is already undone. Remove its tables and filler files anyway.
        None => {
            network::remove_tables(id)?;
            fill::remove_fillers(id)?;
        }
    }
    // The record is removed first: while the undo service exists, it cleans up after a crash.
    if locked.is_some() {
        record::remove(store, id)?;
    }
    timer::disarm(id)
}

/// Undoes every fault that has a record or an undo service, and returns the first error.
///
/// # Errors
/// As [`undo`].
pub(crate) fn undo_all(store: &Store) -> Result<(), Error> {
    let mut ids: BTreeSet<String> = record::all(store).into_iter().map(|(id, _)| id).collect();
    ids.extend(timer::armed_ids());
    ids.iter().map(|id| undo(store, id)).fold(Ok(()), Result::and)
}

/// `quorate undo-fault ID`, which the undo service runs.
pub fn run_undo_command(id: &str) -> ExitCode {
    match undo(&Store::new(STATE_DIR), id) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            let _ = writeln!(std::io::stderr(), "quorate undo-fault {id}: {}", error.note());
            ExitCode::FAILURE
        }
    }
}

fn check(store: &Store, injection: &Injection) -> Result<(), Error> {
    check_id(&injection.id)?;
    match store.manifest()? {
        Some(manifest) if manifest.cluster != injection.cluster => Err(Error::Noted(
            Note::new("fault-other-cluster").with("cluster", manifest.cluster).with("asked", &injection.cluster),
        )),
        _ => Ok(()),
    }
}

fn check_id(id: &str) -> Result<(), Error> {
    let is_valid =
        (1..=MAX_ID_LENGTH).contains(&id.len()) && id.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'-');
    if is_valid { Ok(()) } else { Err(Error::Noted(Note::new("fault-bad-id").with("id", id))) }
}

/// Rejects a fault that is unsafe or impossible, and captures the current state. Changes nothing.
fn prepare(store: &Store, injection: &Injection) -> Result<Record, Error> {
    let mut record = Record {
        injection: injection.clone(),
        boot_id: BootTime::now().boot_id,
        units: vec![],
        file: None,
        grouped: false,
        setting: None,
    };
    match &injection.fault {
        Fault::Kill { unit } | Fault::Freeze { unit } | Fault::Stop { unit } | Fault::Stall { unit } => {
            record.units = units::check(unit)?;
        }
        fault @ (Fault::Fill { directory } | Fault::ExhaustInodes { directory }) => {
            let exhausts_inodes = matches!(fault, Fault::ExhaustInodes { .. });
            let (file, device) = fill::check(store, directory, &injection.id, exhausts_inodes)?;
            record.file = Some(file);
            record.units = units::services_using(device)?;
            record.grouped = galera::is_galera_member(&record.units);
        }
        Fault::Cut(_) | Fault::Impair { .. } => network::require_nft()?,
        Fault::CutLink { address, cluster_address, .. } => {
            network::require_nft()?;
            network::dedicated_interface(*address, *cluster_address)?;
        }
        Fault::Setting { variable, .. } => record.setting = Some(database::read(variable)?),
        Fault::Reset | Fault::ReadLock => {}
    }
    Ok(record)
}

fn apply_fault(store: &Store, record: &Record) -> Result<(), Error> {
    let id = &record.injection.id;
    match &record.injection.fault {
        Fault::Kill { unit } => units::kill(unit),
        Fault::Freeze { unit } => units::freeze(unit),
        Fault::Stop { unit } => units::stop(unit),
        Fault::Fill { .. } => record.file.as_deref().map_or(Ok(()), fill::fill),
        Fault::ExhaustInodes { .. } => record.file.as_deref().map_or(Ok(()), fill::exhaust_inodes),
        Fault::Stall { unit } => {
            units::freeze(unit)?;
            let unit = unit.clone();
            repeat_until_undone(store, id, STALL_CYCLE.0, move || {
                // The unit may be restarting.
                let _ = units::thaw(&unit);
                thread::sleep(STALL_CYCLE.1);
                let _ = units::signal_stop(&unit);
            });
            Ok(())
        }
        Fault::ReadLock => {
            let mut session = database::global_read_lock()?;
            // The query keeps the session within `wait_timeout`. The lock ends with the session.
            repeat_until_undone(store, id, Duration::from_millis(200), move || drop(session.execute("DO 0")));
            Ok(())
        }
        Fault::Setting { variable, value } => database::set(variable, *value),
        Fault::Impair { impairment, peers, except_ssh_of } => match impairment.selector() {
            Some(selector) => network::impair(id, &selector, peers),
            None => {
                let (fault, operator) = (id.clone(), *except_ssh_of);
                network::flap(id, operator)?;
                repeat_until_undone(store, id, FLAP_CYCLE.1, move || drop(network::flap(&fault, operator)));
                Ok(())
            }
        },
        Fault::Cut(cut) => network::drop_packets(id, cut),
        Fault::CutLink { address, cluster_address, except_ssh_of } => {
            network::cut_link(id, &network::dedicated_interface(*address, *cluster_address)?, *except_ssh_of)
        }
        Fault::Reset => {
            reset::reset_soon(id);
            Ok(())
        }
    }
}

/// Calls `step` at each interval until the fault is undone or the helper exits. Each call holds the record's lock, so
/// no call can follow the undo.
fn repeat_until_undone(store: &Store, id: &str, interval: Duration, mut step: impl FnMut() + Send + 'static) {
    let (store, id) = (store.clone(), id.to_owned());
    thread::spawn(move || {
        loop {
            thread::sleep(interval);
            let Ok(Some(_locked)) = record::lock_record(&store, &id) else { return };
            step();
        }
    });
}

/// Undoes the recorded fault, and verifies the result.
fn undo_recorded(record: &Record) -> Result<(), Error> {
    if let Some(file) = &record.file {
        fill::remove_filler(file)?;
    }
    // Only a filler file survives a reboot, and systemd is starting the enabled units anyway.
    if record.boot_id != BootTime::now().boot_id {
        return Ok(());
    }
    match &record.injection.fault {
        Fault::Freeze { unit } | Fault::Stall { unit } => {
            units::thaw(unit).and_then(|()| units::start_all(&record.units))
        }
        Fault::Kill { .. } | Fault::Stop { .. } => units::start_all(&record.units),
        Fault::Fill { .. } | Fault::ExhaustInodes { .. } => {
            units::start_all(&record.units)?;
            if record.grouped { galera::rejoin() } else { Ok(()) }
        }
        Fault::ReadLock => Ok(()),
        Fault::Setting { variable, value } => {
            record.setting.map_or(Ok(()), |original| database::restore(variable, *value, original))
        }
        Fault::Cut(_) | Fault::CutLink { .. } | Fault::Impair { .. } | Fault::Reset => {
            network::remove_tables(&record.injection.id)
        }
    }
}

/// The name of a fault's unit, timer, nftables tables and filler file.
fn object_name(id: &str) -> String {
    format!("{PREFIX}{id}")
}

fn not_undone_error(what: impl ToString) -> Error {
    Error::Noted(Note::new("fault-not-undone").with("what", what))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fault_ids_must_be_valid_in_unit_table_and_file_names() {
        for good in ["1", "r1-kill-node2", "A9"] {
            assert!(check_id(good).is_ok(), "{good}");
        }
        for bad in ["", "a/b", "a b", "../x", "a.b", "ä", &"x".repeat(65)] {
            assert!(check_id(bad).is_err(), "{bad}");
        }
    }
}
