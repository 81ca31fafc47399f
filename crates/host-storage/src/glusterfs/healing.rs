//! The brick's watcher and probe: which other bricks lack changes, how many files are unhealed, and which are in
//! split-brain.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use host_system::json_file::publish;
use host_system::probes::unit;
use host_system::processes::binary_was_replaced;
use host_system::shared_mount::PROBE_INTERVAL;
use host_system::{Error, clock, command};
use net::probes::ProbeResult;
use wire::storage::{
    BRICK_DIR, BRICK_UNIT, BRICK_WATCH_UNIT, CLIENT_VOLFILE, DATA, DIVERGENT, HEAL_UNIT, ROLLED_BACK, SAVED, UNCHECKED,
    VOLUME,
};
use wire::{BEHIND, HOLDS_COPY, Note, reading};

use super::pending_heals::{FACTS_FILE, HealingFacts, observe, recent_facts};
use super::scrub::summary::Summary;
use super::{admission, binaries, brick, gfid_links, isolation, partial_rmdir, peers, refill, scrub, withdrawal};
use crate::read_config;

/// The note code for a brick that serves, but whose process is repeatedly suspended.
pub const STALLING: &str = "brick-stalling";
/// Clients retry a brick every three seconds, and their watchers report a second later.
const CLIENT_RECONNECT_TIME: Duration = Duration::from_secs(5);
/// How long healing must stall before the split-brain check runs, because the check locks each file.
const SPLIT_CHECK_INTERVAL: Duration = Duration::from_secs(10);
const SPLIT_CHECK_TIMEOUT: Duration = Duration::from_secs(120);
/// The paths of `glfsheal` in different distributions.
const GLFSHEAL_PATHS: [&str; 3] = [
    "/usr/libexec/glusterfs/glfsheal",
    "/usr/lib/x86_64-linux-gnu/glusterfs/glfsheal",
    "/usr/lib/aarch64-linux-gnu/glusterfs/glfsheal",
];
const REPAIR_INTERVAL: Duration = Duration::from_secs(3);
const MAX_REPORTED_NAMES: usize = 5;

/// Parses the file list in the output of `glfsheal … split-brain-info`.
fn split_brain_files(output: &str) -> BTreeSet<String> {
    output.lines().filter(|line| line.starts_with(['/', '<'])).map(net::sanitize_line).collect()
}

/// The file that lists the split-brain files. Only root may read it.
fn split_brain_list_path() -> std::path::PathBuf {
    Path::new(FACTS_FILE).with_file_name("split-brain")
}

fn watch_split_brain(facts: &Mutex<HealingFacts>) {
    let lock = || facts.lock().unwrap_or_else(PoisonError::into_inner);
    let mut before = 0;
    loop {
        std::thread::sleep(SPLIT_CHECK_INTERVAL);
        let unhealed = lock().unhealed;
        if (1..=unhealed).contains(&std::mem::replace(&mut before, unhealed)) {
            let started = clock::now();
            let volfile = format!("{BRICK_DIR}/{CLIENT_VOLFILE}");
            let args = [VOLUME, "split-brain-info", "--nolog", "volfile-path", &volfile];
            let argv = [&binaries::command_line(&GLFSHEAL_PATHS)[..], &args].concat();
            let Ok(output) = command::run(argv[0], &argv[1..], SPLIT_CHECK_TIMEOUT) else { continue };
            let files = split_brain_files(&output.stdout);
            let names = files.iter().take(MAX_REPORTED_NAMES).cloned().collect::<Vec<_>>().join(", ");
            let _ = host_system::store::replace(&split_brain_list_path(), names.as_bytes(), 0o600);
            lock().split = files.len();
            // Use at most a tenth of the time: healing stalls for as long as a host is offline.
            std::thread::sleep(clock::now().saturating_sub(started) * 9);
        }
    }
}

/// Restarts the self-heal daemon, which creates its directory in each brick only once and needs it to heal renames.
fn restart_for_a_new_brick(known: &mut BTreeMap<String, u64>, current: BTreeMap<String, u64>) {
    if *known != current {
        match command::run_checked("systemctl", &["try-restart", "--no-block", HEAL_UNIT], command::DEFAULT_TIMEOUT) {
            Ok(_) => *known = current,
            Err(error) => tracing::warn!(%error, "the self-heal daemon has not detected the new brick"),
        }
    }
}

/// Runs until the binary is replaced.
pub fn watch() -> Result<(), Error> {
    let facts = Arc::new(Mutex::new(HealingFacts::default()));
    let shared = Arc::clone(&facts);
    std::thread::spawn(move || watch_split_brain(&shared));
    let data = read_config(BRICK_DIR)?.directory.join(DATA);
    admission::monitor(&read_config(BRICK_DIR)?);
    std::thread::spawn(refill::watch);
    std::thread::spawn(withdrawal::watch);
    std::thread::spawn(isolation::watch);
    scrub::start();
    let (repair_dir, compare_dir) = (data.clone(), data.clone());
    std::thread::spawn(move || partial_rmdir::watch(&compare_dir));
    std::thread::spawn(move || {
        let mut invocation = None;
        loop {
            gfid_links::repair_if_due(&repair_dir, &mut invocation);
            std::thread::sleep(REPAIR_INTERVAL);
        }
    });
    let mut generations = brick::generations(&data);
    while !binary_was_replaced() {
        gfid_links::record_if_full(&data);
        restart_for_a_new_brick(&mut generations, brick::generations(&data));
        let observed = observe(&read_config(BRICK_DIR)?);
        {
            let mut facts = facts.lock().unwrap_or_else(PoisonError::into_inner);
            *facts = HealingFacts { split: facts.split.min(observed.unhealed), ..observed };
            publish(FACTS_FILE, &*facts)?;
        }
        std::thread::sleep(PROBE_INTERVAL);
    }
    Ok(())
}

fn has_just_started() -> bool {
    let started_at =
        fs::symlink_metadata(format!("/run/systemd/units/invocation:{BRICK_UNIT}")).and_then(|m| m.modified());
    started_at.is_ok_and(|since| since.elapsed().is_ok_and(|age| age < CLIENT_RECONNECT_TIME))
}

/// Without `CAP_SYS_ADMIN`, a brick's `trusted.*` attributes appear absent. The agent of a replicated database runs as
/// root, but lacks that capability.
fn can_read_attributes() -> bool {
    rustix::thread::capabilities(None)
        .is_ok_and(|sets| sets.effective.contains(rustix::thread::CapabilitySet::SYS_ADMIN))
}

pub fn probe() -> ProbeResult {
    let config = match brick::configuration() {
        Ok(config) => config,
        Err(error) => return ProbeResult::failed(error.note()),
    };
    let (watched, report, scrub) = (recent_facts(), peers::local().unwrap_or_default(), Summary::load());
    let split = watched.as_ref().map_or(0, |facts| facts.split);
    // The quorum guard needs the current state, not the watcher's, which can be a second old.
    let facts = can_read_attributes().then(|| observe(&config)).or(watched).unwrap_or_default();
    let directory = &config.directory;
    let unit_result = unit::probe_active(BRICK_UNIT);
    let mut helpers = [(HEAL_UNIT, "heal"), (BRICK_WATCH_UNIT, "watch")].into_iter();
    let warning = |note| ProbeResult { note: Some(note), ..ProbeResult::passed() };
    let result = if !unit_result.ok {
        let startup_error = can_read_attributes().then(|| brick::require_startable(directory).err()).flatten();
        startup_error
            .map(|error| error.note())
            .or_else(withdrawal::reason)
            .or(report.obstacle)
            .map_or(unit_result, ProbeResult::failed)
    } else if has_just_started() {
        ProbeResult::failed(Note::new("brick-starting"))
    } else if withdrawal::is_stalling() {
        warning(Note::new(STALLING))
    } else if split > 0 && facts.unhealed > 0 {
        let glfsheal = binaries::command_line(&GLFSHEAL_PATHS).join(" ");
        let resolve_command =
            format!("{glfsheal} {VOLUME} source-brick ADDRESS:brick FILE volfile-path {BRICK_DIR}/{CLIENT_VOLFILE}");
        let note = Note::new("brick-split-brain").with("count", split).with("path", directory.join(DATA).display());
        warning(
            note.with("files", fs::read_to_string(split_brain_list_path()).unwrap_or_default())
                .with("command", resolve_command),
        )
    } else if let Some((unit, task)) = helpers.find(|(unit, _)| !unit::probe_active(unit).ok) {
        warning(Note::new("brick-unaided").with("unit", unit).with("task", task))
    } else {
        scrub.note(&config).map_or_else(ProbeResult::passed, warning)
    };
    let rolled_back = config.hosts(&report.rolled_back);
    // The pending heals of an excluded brick are as outdated as its files.
    let is_excluded = report.brick.is_some_and(|brick| brick.ledger.excluded.is_some());
    let behind: BTreeSet<_> = facts.behind.into_iter().filter(|_| !is_excluded).chain(rolled_back.clone()).collect();
    let behind = Vec::from_iter(behind).join(" ");
    let saved: Vec<_> =
        refill::list_set_aside(directory, refill::PRESERVED_PREFIX).iter().map(|it| it.display().to_string()).collect();
    result
        .with_reading(HOLDS_COPY, "yes")
        .with_reading(BEHIND, behind)
        .with_reading(reading::UNHEALED, facts.unhealed)
        .with_reading("splitBrain", split)
        .with_reading(ROLLED_BACK, rolled_back.join(" "))
        .with_reading("staleBricks", rolled_back.len())
        .with_reading(UNCHECKED, config.hosts(&report.unreachable).join(" "))
        .with_reading(DIVERGENT, scrub.divergent.len())
        .with_reading(SAVED, saved.join(", "))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn probe_reports_a_missing_brick_configuration() {
        assert_eq!(probe().note.unwrap().code, "brick-not-configured");
    }

    #[test]
    fn a_split_brain_file_listed_by_both_bricks_counts_once() {
        let brick =
            "Brick 10.0.0.1:brick\n/a\u{1b}[2J\n<gfid:1>\nStatus: Connected\nNumber of entries in split-brain: 2\n\n";
        assert_eq!(split_brain_files(&brick.repeat(2)), ["/a [2J".to_owned(), "<gfid:1>".to_owned()].into());
    }
}
