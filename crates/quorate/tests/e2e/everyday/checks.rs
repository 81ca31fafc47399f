//! Compares the client's recording with the servers and the history.

use std::ops::Range;

use serde_json::Value;

use super::catch_panic;
use super::client::Recording;
use super::scene::{Scene, wait};
use crate::support::HOSTS;
use crate::support::writer::WriteReport;

/// A longer gap is a pause of writes, and must be in the history.
const PAUSE_MS: i64 = 3000;
/// Single acknowledgements between two stalls do not end a pause.
const RESUMED_MS: i64 = 500;
const MAX_PAUSE_MS: i64 = 15_000;
const TOLERANCE_MS: i64 = 2000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Expect {
    /// Writes do not pause.
    NoGap,
    /// Writes pause at most once, and all gaps over a second add up to at most 15 s.
    OnePause,
    /// All gaps over a second add up to at most this many seconds.
    Within(i64),
    /// Writes pause. Otherwise the scenario would not test the history.
    Outage,
    /// No database server is restarted.
    NoKill,
    /// No member's data is replaced.
    NoClone,
    /// The history records a repair: a kill, a fence, a clone or a reverted setting.
    Repair,
    /// The cause of an outage has this note code.
    Cause(&'static str),
}

/// Identifies each host's server process and data file, to detect restarts and clones.
pub struct ServerIds {
    processes: [String; 3],
    data_files: [String; 3],
}

impl ServerIds {
    pub fn read(scene: &Scene) -> Self {
        Self {
            processes: HOSTS.map(|host| scene.demo.invocation(host, "mariadb")),
            data_files: HOSTS.map(|host| scene.demo.sh(host, "stat -c '%i %w' /var/lib/mysql/platform/written.ibd")),
        }
    }
}

pub fn find_problems(scene: &Scene, recording: &Recording, before: &ServerIds, expected: &[Expect]) -> Vec<String> {
    let written = WriteReport { acknowledged: recording.acknowledged.clone(), ..WriteReport::default() };
    let lost = catch_panic(|| HOSTS.map(|host| written.assert_on(&scene.demo, host))).err();
    let mut problems = Vec::from_iter(lost.map(|message| format!("acknowledged writes were lost: {message:.200}")));

    let mut history = scene.history();
    // Recorders confirm a change after a few seconds.
    for _ in 0..4 {
        if !disagreements(scene, recording, &history).is_empty() {
            wait(2);
            history = scene.history();
        }
    }
    let causes = Vec::from_iter(causes(&history).map(|cause| cause["code"].as_str().unwrap()));
    println!("history outages: {} {causes:?}", scene.describe(&outages(&history, &["database"], &recording.period())));
    problems.extend(disagreements(scene, recording, &history));

    let (has_long_gap, gaps) = (!recording.gaps(PAUSE_MS).is_empty(), recording.gaps(1000));
    let total_ms = overlap_ms(&recording.period(), &gaps);
    let after = ServerIds::read(scene);
    let is_met = |expect: Expect| match expect {
        Expect::NoGap => !has_long_gap,
        Expect::OnePause => count_pauses(&gaps) <= 1 && total_ms <= MAX_PAUSE_MS,
        Expect::Within(seconds) => total_ms <= seconds * 1000,
        Expect::Outage => has_long_gap,
        Expect::NoKill => after.processes == before.processes,
        Expect::NoClone => after.data_files == before.data_files,
        Expect::Cause(code) => causes.contains(&code),
        Expect::Repair => list(&history["events"]).any(|event| event["kind"] == "repair"),
    };
    problems.extend(expected.iter().filter(|expect| !is_met(**expect)).map(|expect| format!("expected {expect:?}")));
    problems
}

/// A series of stalls without a real resumption is one pause, however short each stall is.
fn count_pauses(gaps: &[Range<i64>]) -> usize {
    let series = gaps.chunk_by(|first, second| second.start - first.end < RESUMED_MS);
    series.filter(|gaps| gaps[gaps.len() - 1].end - gaps[0].start > PAUSE_MS).count()
}

fn disagreements(scene: &Scene, recording: &Recording, history: &Value) -> Vec<String> {
    let outages = outages(history, &["database"], &recording.period());
    let unmatched = |periods: &[Range<i64>], others: &[Range<i64>], problem: &str| {
        let differs = |period: &&Range<i64>| period.end - period.start - overlap_ms(period, others) > TOLERANCE_MS;
        let found: Vec<_> = periods.iter().filter(differs).cloned().collect();
        (!found.is_empty()).then(|| format!("{problem}: {}", scene.describe(&found)))
    };
    let is_vague = |cause: &&Value| cause["kind"] == "outageStarted" || cause["kind"] == "hostBooted";
    let problems = [
        unmatched(&recording.gaps(PAUSE_MS), &outages, "the history omits or shortens gaps"),
        unmatched(&outages, &recording.gaps(500), "the client wrote during outages in the history"),
        causes(history).find(is_vague).map(|cause| format!("an outage has the cause {}", cause["code"])),
    ];
    problems.into_iter().flatten().collect()
}

/// The outages of some capabilities or services within a period.
pub fn outages(history: &Value, components: &[&str], period: &Range<i64>) -> Vec<Range<i64>> {
    let all = list(&history["incidents"]).flat_map(|incident| outages_of(incident, components)).map(|outage| {
        let start_ms = outage["startedMs"].as_i64().unwrap();
        start_ms.max(period.start)..outage["durationMs"].as_i64().map_or(i64::MAX, |ms| start_ms + ms)
    });
    all.filter(|outage| !outage.is_empty() && outage.start < period.end).collect()
}

fn causes(history: &Value) -> impl Iterator<Item = &Value> {
    list(&history["incidents"]).filter(|it| outages_of(it, &["database"]).next().is_some()).map(|it| &it["cause"])
}

fn outages_of<'a>(incident: &'a Value, components: &[&str]) -> impl Iterator<Item = &'a Value> {
    list(&incident["outages"]).filter(|outage| components.iter().any(|name| outage["component"] == *name))
}

fn list(array: &Value) -> impl Iterator<Item = &Value> {
    array.as_array().unwrap().iter()
}

pub fn overlap_ms(period: &Range<i64>, others: &[Range<i64>]) -> i64 {
    others.iter().map(|other| (other.end.min(period.end) - other.start.max(period.start)).max(0)).sum()
}
