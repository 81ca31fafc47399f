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
    BRICK_DIR, BRICK_UNIT, BRICK_WATCH_UNIT, CLIENT, DATA, DIVERGENT, HEAL_UNIT, ROLLED_BACK, SAVED, UNCHECKED, VOLUME,
};
use wire::{BEHIND, COPY, Note, reading};

use super::pending_heals::{FACTS_FILE, HealingFacts, observe, recent_facts};
use super::scrub::summary::Summary;
use super::{admission, brick, handles, isolation, peers, program, refill, removals, scrub, withdrawal};
use crate::read_config;

/// The note of a brick that serves, but is suspended repeatedly.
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
const MAX_NAMED: usize = 5;

/// The files in what `glfsheal … split-brain-info` prints, brick by brick.
fn split_files(printed: &str) -> BTreeSet<String> {
    printed.lines().filter(|line| line.starts_with(['/', '<'])).map(net::sanitize_line).collect()
}

/// The file names, which only root may read.
fn split_list() -> std::path::PathBuf {
    Path::new(FACTS_FILE).with_file_name("split-brain")
}

fn watch_split_brain(seen: &Mutex<HealingFacts>) {
    let lock = || seen.lock().unwrap_or_else(PoisonError::into_inner);
    let mut before = 0;
    loop {
        std::thread::sleep(SPLIT_CHECK_INTERVAL);
        let waiting = lock().unhealed;
        if (1..=waiting).contains(&std::mem::replace(&mut before, waiting)) {
            let begun = clock::now();
            let volfile = format!("{BRICK_DIR}/{CLIENT}");
            let question = [VOLUME, "split-brain-info", "--nolog", "volfile-path", &volfile];
            let words = [&program::command_line(&GLFSHEAL_PATHS)[..], &question].concat();
            let Ok(output) = command::run(words[0], &words[1..], SPLIT_CHECK_TIMEOUT) else { continue };
            let files = split_files(&output.stdout);
            let named = files.iter().take(MAX_NAMED).cloned().collect::<Vec<_>>().join(", ");
            let _ = host_system::store::replace(&split_list(), named.as_bytes(), 0o600);
            lock().split = files.len();
            // Use at most a tenth of the time: healing stalls for as long as a host is offline.
            std::thread::sleep(clock::now().saturating_sub(begun) * 9);
        }
    }
}

/// The self-heal daemon creates its own directory in each brick only once. Without it, renamed files are not healed.
fn restart_for_a_new_brick(known: &mut BTreeMap<String, u64>, now: BTreeMap<String, u64>) {
    if *known != now {
        match command::succeed("systemctl", &["try-restart", "--no-block", HEAL_UNIT], command::DEFAULT_TIMEOUT) {
            Ok(_) => *known = now,
            Err(error) => tracing::warn!(%error, "the self-heal daemon has not detected the new brick"),
        }
    }
}

/// Runs until the binary is replaced.
pub fn watch() -> Result<(), Error> {
    let seen = Arc::new(Mutex::new(HealingFacts::default()));
    let shared = Arc::clone(&seen);
    std::thread::spawn(move || watch_split_brain(&shared));
    let data = read_config(BRICK_DIR)?.directory.join(DATA);
    admission::monitor(&read_config(BRICK_DIR)?);
    std::thread::spawn(refill::watch);
    std::thread::spawn(withdrawal::watch);
    std::thread::spawn(isolation::watch);
    scrub::start();
    let (repaired, compared) = (data.clone(), data.clone());
    std::thread::spawn(move || removals::watch(&compared));
    std::thread::spawn(move || {
        let mut start = None;
        loop {
            handles::repair_if_due(&repaired, &mut start);
            std::thread::sleep(REPAIR_INTERVAL);
        }
    });
    let mut generations = brick::generations(&data);
    while !binary_was_replaced() {
        handles::note_if_full(&data);
        restart_for_a_new_brick(&mut generations, brick::generations(&data));
        let now = observe(&read_config(BRICK_DIR)?);
        {
            let mut seen = seen.lock().unwrap_or_else(PoisonError::into_inner);
            *seen = HealingFacts { split: seen.split.min(now.unhealed), ..now };
            publish(FACTS_FILE, &*seen)?;
        }
        std::thread::sleep(PROBE_INTERVAL);
    }
    Ok(())
}

fn has_just_started() -> bool {
    let noted = fs::symlink_metadata(format!("/run/systemd/units/invocation:{BRICK_UNIT}")).and_then(|m| m.modified());
    noted.is_ok_and(|since| since.elapsed().is_ok_and(|age| age < CLIENT_RECONNECT_TIME))
}

/// A brick's `trusted.*` attributes look absent without this capability. The agent of a replicated database is root, but
/// lacks it.
fn can_read_attributes() -> bool {
    rustix::thread::capabilities(None)
        .is_ok_and(|sets| sets.effective.contains(rustix::thread::CapabilitySet::SYS_ADMIN))
}

pub fn probe() -> ProbeResult {
    let config = match brick::configuration() {
        Ok(config) => config,
        Err(error) => return ProbeResult::bad(error.note()),
    };
    let (watched, report, scrub) = (recent_facts(), peers::local().unwrap_or_default(), Summary::load());
    let split = watched.as_ref().map_or(0, |seen| seen.split);
    // The quorum guard needs the current state, not that of a second ago.
    let seen = can_read_attributes().then(|| observe(&config)).or(watched).unwrap_or_default();
    let directory = &config.directory;
    let runs = unit::active(BRICK_UNIT);
    let mut helpers = [(HEAL_UNIT, "heal"), (BRICK_WATCH_UNIT, "watch")].into_iter();
    let remark = |note| ProbeResult { note: Some(note), ..ProbeResult::good() };
    let result = if !runs.ok {
        let lost = can_read_attributes().then(|| brick::require_startable(directory).err()).flatten();
        lost.map(|error| error.note()).or_else(withdrawal::reason).or(report.obstacle).map_or(runs, ProbeResult::bad)
    } else if has_just_started() {
        ProbeResult::bad(Note::new("brick-starting"))
    } else if withdrawal::is_stalling() {
        remark(Note::new(STALLING))
    } else if split > 0 && seen.unhealed > 0 {
        let glfsheal = program::command_line(&GLFSHEAL_PATHS).join(" ");
        let keep = format!("{glfsheal} {VOLUME} source-brick ADDRESS:brick FILE volfile-path {BRICK_DIR}/{CLIENT}");
        let note = Note::new("brick-split-brain").with("count", split).with("path", directory.join(DATA).display());
        remark(note.with("files", fs::read_to_string(split_list()).unwrap_or_default()).with("command", keep))
    } else if let Some((unit, task)) = helpers.find(|(unit, _)| !unit::active(unit).ok) {
        remark(Note::new("brick-unaided").with("unit", unit).with("task", task))
    } else {
        scrub.note(&config).map_or_else(ProbeResult::good, remark)
    };
    let rolled_back = config.hosts(&report.rolled_back);
    // The pending heals of an excluded brick are as outdated as its files.
    let is_excluded = report.brick.is_some_and(|brick| brick.ledger.excluded.is_some());
    let behind: BTreeSet<_> = seen.behind.into_iter().filter(|_| !is_excluded).chain(rolled_back.clone()).collect();
    let behind = Vec::from_iter(behind).join(" ");
    let saved: Vec<_> =
        refill::list_set_aside(directory, refill::PRESERVED_PREFIX).iter().map(|it| it.display().to_string()).collect();
    result
        .reading(COPY, "yes")
        .reading(BEHIND, behind)
        .reading(reading::UNHEALED, seen.unhealed)
        .reading("splitBrain", split)
        .reading(ROLLED_BACK, rolled_back.join(" "))
        .reading("staleBricks", rolled_back.len())
        .reading(UNCHECKED, config.hosts(&report.unreachable).join(" "))
        .reading(DIVERGENT, scrub.divergent.len())
        .reading(SAVED, saved.join(", "))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_host_without_a_brick_configuration_reports_that() {
        assert_eq!(probe().note.unwrap().code, "brick-not-configured");
    }

    #[test]
    fn a_split_brain_file_listed_by_both_bricks_counts_once() {
        let brick =
            "Brick 10.0.0.1:brick\n/a\u{1b}[2J\n<gfid:1>\nStatus: Connected\nNumber of entries in split-brain: 2\n\n";
        assert_eq!(split_files(&brick.repeat(2)), ["/a [2J".to_owned(), "<gfid:1>".to_owned()].into());
    }
}
