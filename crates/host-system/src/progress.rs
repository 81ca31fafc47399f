//! Tracks this host's progress: the fully applied generation of the cluster file, and any unfinished run. These reveal
//! a host that was offline during an `apply`, and an interrupted run.

use std::fs;
use std::path::Path;

use serde::{Deserialize, Serialize};
use wire::{ADDRESSES_FILE, GENERATION_FILE, Progress, STATE_DIR, StartedRun};

use crate::store::{Store, remove_if_present, replace};
use crate::{Error, clock, journal, lock};

const RUN_RECORD_FILE: &str = "begun.json";

/// A run's pending steps, and when this host recorded them. The time is needed because a run may repeat steps later.
#[derive(Serialize, Deserialize)]
struct RunRecord {
    /// The run and its planned steps on this host.
    begun: StartedRun,
    since_ms: i64,
}

/// Records the steps that a run is about to execute on this host.
pub fn record_run_start(store: &Store, begun: StartedRun) -> Result<(), Error> {
    store.write(RUN_RECORD_FILE, &RunRecord { begun, since_ms: clock::now_ms() })
}

/// Clears the record of a run that has finished here. A `generation` is recorded as fully applied.
pub fn record_run_end(store: &Store, generation: Option<u64>) -> Result<(), Error> {
    if let Some(generation) = generation {
        // World-readable, because the agent runs under its own account.
        replace(&store.root().join(GENERATION_FILE), format!("{generation}\n").as_bytes(), 0o644)?;
    }
    remove_if_present(&store.root().join(RUN_RECORD_FILE))
}

/// Records that this host has the virtual IP assignments of this generation.
pub fn record_vip_generation(store: &Store, generation: u64) -> Result<(), Error> {
    replace(&store.root().join(ADDRESSES_FILE), format!("{generation}\n").as_bytes(), 0o644)
}

/// The recorded progress. For an unfinished run, it lists only the steps that have not completed.
pub fn read_progress(store: &Store) -> Result<Progress, Error> {
    let mut record: Option<RunRecord> = store.read(RUN_RECORD_FILE)?;
    if let Some(RunRecord { begun, since_ms }) = &mut record {
        let done = journal::completed_steps(store, &begun.run, *since_ms);
        begun.steps.retain(|step| !done.contains(step));
        begun.under_way = lock::read_status(store)?.1.is_some_and(|holder| holder.run == begun.run);
    }
    Ok(Progress { generation: generation_in(store.root(), GENERATION_FILE), begun: record.map(|n| n.begun) })
}

/// The newest generation of the cluster file whose virtual IP assignments this host has.
pub fn generation() -> Option<u64> {
    [GENERATION_FILE, ADDRESSES_FILE].into_iter().filter_map(|file| generation_in(Path::new(STATE_DIR), file)).max()
}

/// The time since a run that has not finished began on this host. Needs no privileges.
pub fn unfinished_run_age() -> Option<std::time::Duration> {
    fs::metadata(Path::new(STATE_DIR).join(RUN_RECORD_FILE)).ok()?.modified().ok()?.elapsed().ok()
}

fn generation_in(directory: &Path, file: &str) -> Option<u64> {
    fs::read_to_string(directory.join(file)).ok()?.trim().parse().ok()
}

#[cfg(test)]
mod tests {
    use wire::Outcome;

    use super::*;

    #[test]
    fn incomplete_steps_stay_pending() {
        let directory = std::env::temp_dir().join(format!("quorate-progress-{}", std::process::id()));
        let _ = fs::remove_dir_all(&directory);
        let store = Store::new(&directory);
        assert_eq!(read_progress(&store).unwrap(), Progress::default());
        let steps = ["names/a/configure", "agent/a/run", "vip/a/run"].map(str::to_owned).to_vec();
        let begun = StartedRun { run: "one".into(), generation: 2, steps: steps.clone(), ..StartedRun::default() };
        record_run_start(&store, begun.clone()).unwrap();
        for (run, step, outcome) in [
            ("one", "names/a/configure", Outcome::Done),
            ("one", "agent/a/run", Outcome::Failed("so".into())),
            ("zero", "vip/a/run", Outcome::Done),
        ] {
            journal::append(&store, run, step, outcome).unwrap();
        }
        let seen = read_progress(&store).unwrap();
        assert_eq!(seen.generation, None);
        assert_eq!(seen.begun.unwrap().steps, ["agent/a/run", "vip/a/run"]);
        // A later pass of the same run repeats the steps, for changes that the first pass made possible.
        std::thread::sleep(std::time::Duration::from_millis(2));
        record_run_start(&store, begun).unwrap();
        assert_eq!(read_progress(&store).unwrap().begun.unwrap().steps, steps);
        record_run_end(&store, Some(2)).unwrap();
        assert_eq!(read_progress(&store).unwrap(), Progress { generation: Some(2), begun: None });
        record_run_end(&store, None).unwrap();
        assert_eq!(read_progress(&store).unwrap().generation, Some(2));
        fs::remove_dir_all(directory).unwrap();
    }
}
