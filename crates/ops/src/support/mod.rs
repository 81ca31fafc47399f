//! The support bundle: one archive with the cluster's status, history, configuration, versions and logs, without its
//! secrets.
//!
//! An item that cannot be collected is listed in the manifest and never fails the bundle, which is needed most when the
//! cluster is down. All secrets are gathered first, because [`Archive`] redacts each file as it is added.

mod archive;
mod configuration;
mod hosts;
mod secrets;

use std::path::PathBuf;

use runner::observe::facts::now_ms;
use serde::Serialize;
use wire::Note;

use self::archive::Archive;
pub use self::archive::{Manifest, Omission};
pub(crate) use self::secrets::cluster_file_redactor;
use crate::cluster_file::ClusterFile;
use crate::connect::RequiredHosts;
use crate::failure::Failure;
use crate::logs::tail::Window;
use crate::preview::Level;
use crate::session::Session;
use crate::settings::QUICK_LIMITS;
use crate::status::PROBE_TIMEOUT;
use crate::{config, history, logs};

pub const DEFAULT_LINES: usize = 20_000;
/// The limit for the logs of all hosts together, before compression.
const LOG_BYTES: usize = 128 << 20;
const HISTORY_EVENTS: usize = 10_000;

#[derive(Serialize)]
struct DescribedEvent {
    #[serde(flatten)]
    event: history::Entry,
    message: String,
}

#[derive(Clone, Debug)]
pub struct BundleOptions {
    /// Must not exist. The default is a name with the cluster and the time, in the working directory.
    pub output: Option<PathBuf>,
    pub since_ms: i64,
    pub until_ms: Option<i64>,
    /// The maximum number of log entries per component and host.
    pub lines: usize,
}

#[derive(Debug, Serialize)]
pub struct Bundle {
    pub path: PathBuf,
    pub bytes: u64,
    #[serde(flatten)]
    pub manifest: Manifest,
}

/// Collects and writes a bundle. `describe` supplies the text that accompanies each note in the bundle.
pub async fn create(
    session: &Session,
    file: &ClusterFile,
    options: &BundleOptions,
    describe: &(dyn Fn(&Note) -> String + Sync),
) -> Result<Bundle, Failure> {
    let (name, path) = names(file, options);
    archive::check_destination(&path)?;
    let (manifest, bytes) = collect(session, file, name, options, describe).await?.write(&path)?;
    Ok(Bundle { path, bytes, manifest })
}

/// Like [`create`], but returns the archive instead of writing it.
pub(crate) async fn create_in_memory(
    session: &Session,
    file: &ClusterFile,
    options: &BundleOptions,
    describe: &(dyn Fn(&Note) -> String + Sync),
) -> Result<(Bundle, Vec<u8>), Failure> {
    let (name, path) = names(file, options);
    let (manifest, archive) = collect(session, file, name, options, describe).await?.into_bytes()?;
    Ok((Bundle { path, bytes: archive.len() as u64, manifest }, archive))
}

/// The name of the archive's directory, and the path of its file.
fn names(file: &ClusterFile, options: &BundleOptions) -> (String, PathBuf) {
    let stamp = backup::format_time(now_ms() / 1000).replace(['-', ':'], "").replace(' ', "T");
    let name = format!("quorate-support-{}-{stamp}Z", file.cluster.name);
    let path = options.output.clone().unwrap_or_else(|| format!("{name}.tar.gz").into());
    (name, path)
}

async fn collect<'a>(
    session: &Session,
    file: &ClusterFile,
    name: String,
    options: &BundleOptions,
    describe: &'a (dyn Fn(&Note) -> String + Sync),
) -> Result<Archive<'a>, Failure> {
    logs::check_limits(Some(options.since_ms), options.until_ms, Some(options.lines))?;
    let now_ms = now_ms();
    let (applied, mut fleet) = session.find_applied(file, RequiredHosts::AnyHost, QUICK_LIMITS, false).await?;
    let cluster = &applied.cluster;
    session.report(Level::Progress, Note::new("support-collecting").with("hosts", fleet.links.len()));
    let states = config::states(&mut fleet).await;
    let revisions = config::collect(&mut fleet, &states).await;
    let inspections = hosts::inspect(cluster, &fleet).await;
    let stored = revisions.iter().flat_map(config::Revisions::all);
    let texts: Vec<_> = stored.map(|revision| revision.file.as_str()).chain([file.text.as_str()]).collect();
    let redactor = secrets::gather(session, [file, &applied], &texts, &states, &inspections);

    let mut archive = Archive::new(name, cluster, now_ms, redactor, describe);
    if states.is_empty() {
        archive.omit("secrets", None, Note::new("support-no-state"));
    }
    configuration::add(&mut archive, file, revisions);
    hosts::add_facts(&mut archive, cluster, &fleet, &states, &inspections);
    let health = runner::observe::health::status(cluster, &mut fleet, PROBE_TIMEOUT).await;
    let health = health.with_platform(runner::actions::platform::checks(cluster, &mut fleet).await);
    archive.add_json("status.json", &health.with_placement(runner::observe::placement::read(cluster, &fleet).await));
    // Ignore the start of the period: the cause of a failure is often older than its logs.
    let filter = history::Filter { until_ms: options.until_ms, limit: Some(HISTORY_EVENTS), ..Default::default() };
    let events = history::read(session, file, &filter).await.map(|report| report.content.events);
    // A rotation after the end of the period has also replaced a value that the logs may contain.
    let mut later = Vec::new();
    if options.until_ms.is_some() && events.is_ok() {
        let filter = history::Filter { since_ms: options.until_ms, ..Default::default() };
        match history::read(session, file, &filter).await {
            Ok(report) => later = report.content.events,
            Err(failure) => archive.omit("history.jsonl", None, failure.to_note()),
        }
    }
    let notes = events.iter().flatten().chain(&later).map(|event| (event.at_ms, &event.note));
    if let Some(at_ms) = last_rotation(notes, options.since_ms) {
        archive.warn(Note::new("support-rotated").with("at_ms", at_ms));
    }
    let described = |event: history::Entry| DescribedEvent { message: describe(&event.note), event };
    archive.add_records("history.jsonl", events.map(|events| events.into_iter().map(described).collect()));
    session.check_cancelled()?;

    let window = Window {
        since_ms: Some(options.since_ms),
        until_ms: options.until_ms,
        lines: options.lines,
        bytes: LOG_BYTES / fleet.links.len().max(1),
    };
    hosts::add_logs(&mut archive, cluster, &fleet, &inspections, !states.is_empty(), window).await;
    session.check_cancelled()?;
    Ok(archive)
}

/// The time of the last `secret rotate` among these events since `since_ms`. Even a failed one may have replaced a
/// value.
fn last_rotation<'e>(events: impl Iterator<Item = (i64, &'e Note)>, since_ms: i64) -> Option<i64> {
    // Global options may precede either word.
    let rotates =
        |command: &String| command.split(' ').skip_while(|word| *word != "secret").any(|word| word == "rotate");
    let rotations = events.filter(|(_, note)| note.args.get("command").is_some_and(rotates));
    rotations.map(|(at_ms, _)| at_ms).max().filter(|at_ms| *at_ms >= since_ms)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_secret_rotations_since_the_log_start_time_are_detected() {
        for (command, at_ms, expected) in [
            ("quorate secret rotate platform", 10, Some(10)),
            ("quorate --lang en secret rotate platform --yes", 11, Some(11)),
            ("quorate secret rotate platform", 9, None),
            ("quorate service restart rotate", 11, None),
        ] {
            let note = Note::new("history-action-started").with("command", command);
            assert_eq!(last_rotation([(at_ms, &note)].into_iter(), 10), expected, "{command}");
        }
    }
}
