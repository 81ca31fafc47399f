//! How far this host was brought: the generation of the cluster file of which it has everything, and the run that has begun
//! and not ended. A host that was away while a file was applied is known by it, and so is a run that was cut off.

use std::fs;
use std::path::Path;

use serde::{Deserialize, Serialize};
use wire::{ADDRESSES_FILE, Begun, GENERATION_FILE, Progress, STATE_DIR};

use crate::store::{Store, remove_if_present, replace};
use crate::{Error, clock, journal, lock};

const BEGUN: &str = "begun.json";

/// What is noted of a run, and since when by this host's clock: steps may come again in a later part of the same run.
#[derive(Serialize, Deserialize)]
struct Noted {
    begun: Begun,
    since_ms: i64,
}

/// Notes what a run is about to do here.
pub fn begin(store: &Store, begun: Begun) -> Result<(), Error> {
    store.write(BEGUN, &Noted { begun, since_ms: clock::now_ms() })
}

/// Strikes the run out that has come to its end here; with a generation, the host has everything of that file.
pub fn end(store: &Store, generation: Option<u64>) -> Result<(), Error> {
    if let Some(generation) = generation {
        // The agent has an account of its own.
        replace(&store.root().join(GENERATION_FILE), format!("{generation}\n").as_bytes(), 0o644)?;
    }
    remove_if_present(&store.root().join(BEGUN))
}

/// Notes that this host knows who holds which address by the file of this generation.
pub fn addressed(store: &Store, generation: u64) -> Result<(), Error> {
    replace(&store.root().join(ADDRESSES_FILE), format!("{generation}\n").as_bytes(), 0o644)
}

/// What was noted, and of the steps of a run those that did not get done.
pub fn look(store: &Store) -> Result<Progress, Error> {
    let mut noted: Option<Noted> = store.read(BEGUN)?;
    if let Some(Noted { begun, since_ms }) = &mut noted {
        let done = journal::done(store, &begun.run, *since_ms);
        begun.steps.retain(|step| !done.contains(step));
        begun.under_way = lock::look(store)?.1.is_some_and(|holder| holder.run == begun.run);
    }
    Ok(Progress { generation: generation_in(store.root(), GENERATION_FILE), begun: noted.map(|n| n.begun) })
}

/// The newest generation of the cluster file by which this host knows who holds which address.
pub fn generation() -> Option<u64> {
    [GENERATION_FILE, ADDRESSES_FILE].into_iter().filter_map(|file| generation_in(Path::new(STATE_DIR), file)).max()
}

/// The time since a run that has not finished began on this host. Needs no privileges.
pub fn unfinished_run_age() -> Option<std::time::Duration> {
    fs::metadata(Path::new(STATE_DIR).join(BEGUN)).ok()?.modified().ok()?.elapsed().ok()
}

fn generation_in(directory: &Path, file: &str) -> Option<u64> {
    fs::read_to_string(directory.join(file)).ok()?.trim().parse().ok()
}

#[cfg(test)]
mod tests {
    use wire::Outcome;

    use super::*;

    #[test]
    fn a_run_owes_what_it_did_not_get_done() {
        let directory = std::env::temp_dir().join(format!("quorate-progress-{}", std::process::id()));
        let _ = fs::remove_dir_all(&directory);
        let store = Store::new(&directory);
        assert_eq!(look(&store).unwrap(), Progress::default());
        let steps = ["names/a/configure", "agent/a/run", "vip/a/run"].map(str::to_owned).to_vec();
        let begun = Begun { run: "one".into(), generation: 2, steps: steps.clone(), ..Begun::default() };
        begin(&store, begun.clone()).unwrap();
        for (run, step, outcome) in [
            ("one", "names/a/configure", Outcome::Done),
            ("one", "agent/a/run", Outcome::Failed("so".into())),
            ("zero", "vip/a/run", Outcome::Done),
        ] {
            journal::append(&store, run, step, outcome).unwrap();
        }
        let seen = look(&store).unwrap();
        assert_eq!(seen.generation, None);
        assert_eq!(seen.begun.unwrap().steps, ["agent/a/run", "vip/a/run"]);
        // The same steps again, for what a first part of the run made possible.
        std::thread::sleep(std::time::Duration::from_millis(2));
        begin(&store, begun).unwrap();
        assert_eq!(look(&store).unwrap().begun.unwrap().steps, steps);
        end(&store, Some(2)).unwrap();
        assert_eq!(look(&store).unwrap(), Progress { generation: Some(2), begun: None });
        end(&store, None).unwrap();
        assert_eq!(look(&store).unwrap().generation, Some(2));
        fs::remove_dir_all(directory).unwrap();
    }
}
