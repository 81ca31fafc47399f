//! Finds and repairs differences between copies that GlusterFS does not detect: direct edits on a brick, and bit rot.
//!
//! Scans add suspect paths to a list on the system disk. A suspect that shows the same difference twice is reported,
//! and the other bricks then examine it too. A copy is overwritten only after its own brick has saved ("conceded") it.

mod compare;
mod repair;
pub(super) mod summary;
mod verdict;

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::fs::{self, DirBuilder, Metadata};
use std::io;
use std::os::unix::ffi::{OsStrExt, OsStringExt};
use std::os::unix::fs::{DirBuilderExt, MetadataExt};
use std::path::{Component, Path, PathBuf};
use std::thread::sleep;
use std::time::{Duration, Instant};

use host_system::clock::now_ms;
use host_system::json_file::{publish, read};
use host_system::{Error, store};
use net::hash;
use wire::Note;
use wire::registry::Digest;
use wire::storage::{BRICK_DIR, DATA, WatcherConfig};

use self::compare::{Comparison, MountedSet, walk};
use self::summary::{SUMMARY_FILE, Summary};
use self::verdict::{Replicas, Verdict, classify, positions_where};
use super::{brick, peers, refill};
use crate::read_config;

const SUSPECTS_DIR: &str = "/var/lib/quorate/brick-suspects";
const LAST_CHANGE_SCAN_FILE: &str = "/var/lib/quorate/brick-changes-scanned";
const LAST_FULL_SCAN_FILE: &str = "/var/lib/quorate/brick-all-scanned";
const ROUND_INTERVAL: Duration = Duration::from_secs(2);
const CHANGE_SCAN_INTERVAL: Duration = Duration::from_secs(30);
const FULL_SCAN_INTERVAL_S: i64 = 7 * 86_400;
/// A file that changed more recently is left to the next scan.
const MIN_FILE_AGE_S: i64 = 3;
/// After working this long, a scan is throttled to a tenth of the time.
const BURST: Duration = Duration::from_secs(3);
/// Suspects per round, which bounds the size of a report.
const BATCH_SIZE: usize = 300;
const MAX_REPORTED_NAMES: usize = 5;

fn key(path: &Path) -> String {
    hash::digest_bytes(path.as_os_str().as_bytes()).hex()[..32].to_owned()
}

fn version(path: &Path, digest: &Digest) -> String {
    key(&path.join(digest.hex()))
}

fn read_suspect_path(key: &str) -> Option<PathBuf> {
    fs::read(Path::new(SUSPECTS_DIR).join(key)).ok().map(|bytes| OsString::from_vec(bytes).into())
}

fn add_suspect(path: &Path) -> io::Result<()> {
    DirBuilder::new().recursive(true).mode(0o700).create(SUSPECTS_DIR)?;
    store::replace(&Path::new(SUSPECTS_DIR).join(key(path)), path.as_os_str().as_bytes(), 0o600)
        .map_err(io::Error::other)
}

fn divergence_note(watch: &WatcherConfig, count: usize, paths: impl Iterator<Item = PathBuf>) -> Note {
    let names: Vec<_> =
        paths.take(MAX_REPORTED_NAMES).map(|path| net::sanitize_line(&format!("/{}", path.display()))).collect();
    let note = refill::command_note("brick-divergent").with("count", count).with("files", names.join(", "));
    note.with("path", watch.directory.join(DATA).display())
}

impl Summary {
    /// A warning about divergent files. It includes their paths only for root, which can read the list of suspects.
    pub fn note(&self, watch: &WatcherConfig) -> Option<Note> {
        let paths = self.divergent.iter().filter_map(|key| read_suspect_path(key));
        (!self.divergent.is_empty()).then(|| divergence_note(watch, self.divergent.len(), paths))
    }
}

/// The configuration, if the bricks are in sync. Differences are expected while a brick is offline or healing.
fn when_in_sync() -> Option<WatcherConfig> {
    peers::local().filter(|report| report.in_sync).and_then(|_| read_config(BRICK_DIR).ok())
}

/// Compares the selected paths, and adds those that differ to the suspects.
fn scan(watch: &WatcherConfig, user: &str, select: impl Fn(&Path, &Metadata) -> bool) -> io::Result<()> {
    let (mut mounted, mut since) = (None, Instant::now());
    walk(&watch.directory.join(DATA), |path, metadata| {
        if select(path, metadata) {
            if mounted.is_none() {
                mounted = Some(MountedSet::mount(watch, user)?);
                since = Instant::now();
            }
            if let Some(Comparison::Different(_)) = mounted.as_ref().map(|set| set.compare(path)).transpose()? {
                add_suspect(path)?;
            }
        }
        if since.elapsed() > BURST {
            sleep(since.elapsed() * 9);
            since = Instant::now();
        }
        Ok(())
    })
}

fn repeat(pause: Duration, mut work: impl FnMut(&WatcherConfig) -> io::Result<()> + Send + 'static) {
    std::thread::spawn(move || {
        loop {
            sleep(pause);
            if let Some(Err(error)) = when_in_sync().map(|watch| work(&watch)) {
                tracing::warn!(%error, "the comparison of the bricks was interrupted and will be repeated");
                sleep(CHANGE_SCAN_INTERVAL);
            }
        }
    });
}

/// Starts the scans and repairs on separate threads, because a full scan can take days.
pub(super) fn start() {
    repeat(2 * CHANGE_SCAN_INTERVAL, |watch| {
        let now = now_ms() / 1000;
        let is_recent = read::<i64>(Path::new(LAST_FULL_SCAN_FILE))
            .is_some_and(|at| (0..FULL_SCAN_INTERVAL_S).contains(&(now - at)));
        // The data bricks compare the arbiter's entries too.
        if is_recent || watch.place().is_some_and(|position| watch.arbiters.contains(&position)) {
            return Ok(());
        }
        scan(watch, "all", |_, _| true).and_then(|()| publish(LAST_FULL_SCAN_FILE, &now).map_err(io::Error::other))
    });
    let mut since = read(Path::new(LAST_CHANGE_SCAN_FILE)).unwrap_or(now_ms() / 1000);
    let (mut scanned, mut examined) = (Instant::now(), BTreeSet::new());
    repeat(ROUND_INTERVAL, move |watch| {
        let reported: BTreeSet<_> = peer_summaries(watch).into_values().flat_map(|peer| peer.divergent).collect();
        if scanned.elapsed() < CHANGE_SCAN_INTERVAL && reported.is_subset(&examined) {
            return Ok(());
        }
        let until = now_ms() / 1000 - MIN_FILE_AGE_S;
        let is_reported = |path: &Path| !reported.is_empty() && reported.contains(&key(path));
        scan(watch, "changes", |path, metadata| (since..until).contains(&metadata.ctime()) || is_reported(path))?;
        (since, scanned, examined) = (until, Instant::now(), reported);
        publish(LAST_CHANGE_SCAN_FILE, &since).map_err(io::Error::other)
    });
    repeat(ROUND_INTERVAL, resolve_suspects);
}

fn peer_summaries(watch: &WatcherConfig) -> BTreeMap<usize, Summary> {
    watch.peers().into_iter().filter_map(|position| Some((position, peers::fetch(watch, position)?.scrub))).collect()
}

/// Runs until no suspect is left or healing begins.
fn resolve_suspects(watch: &WatcherConfig) -> io::Result<()> {
    let batch = || {
        let entries = fs::read_dir(SUSPECTS_DIR).into_iter().flatten().flatten();
        let keys: BTreeSet<_> = entries.filter_map(|entry| entry.file_name().into_string().ok()).collect();
        keys.iter()
            .filter(|key| !key.starts_with('.'))
            .filter_map(|key| read_suspect_path(key))
            .take(BATCH_SIZE)
            .collect::<Vec<_>>()
    };
    repair::clean_index(watch)?;
    if batch().is_empty() {
        let _ = fs::remove_file(SUMMARY_FILE);
        return Ok(());
    }
    let (set, mut previous) = (MountedSet::mount(watch, "suspects")?, BTreeMap::new());
    while !batch().is_empty() && when_in_sync().as_ref() == Some(watch) {
        let (started, peers, before, mut summary) =
            (Instant::now(), peer_summaries(watch), Summary::load(), Summary::default());
        for path in batch() {
            let (comparison, key) = (set.compare(&path)?, key(&path));
            let is_stable = previous.remove(&path).as_ref() == Some(&comparison);
            match &comparison {
                Comparison::Equal => {
                    fs::remove_file(Path::new(SUSPECTS_DIR).join(key))?;
                    continue;
                }
                Comparison::Different(replicas) if is_stable => {
                    summary.divergent.insert(key);
                    match resolve(&set, &path, replicas, &peers) {
                        Ok(conceded) => summary.conceded.extend(conceded),
                        Err(error) => tracing::warn!(%error, ?path, "cannot repair the copies"),
                    }
                }
                _ => summary.divergent.extend(before.divergent.get(&key).cloned()),
            }
            previous.insert(path, comparison);
        }
        publish(SUMMARY_FILE, &summary).map_err(io::Error::other)?;
        sleep(ROUND_INTERVAL + started.elapsed().saturating_sub(BURST) * 9);
    }
    Ok(())
}

/// Does this brick's part of a repair. Returns the version that it has saved and allows to be overwritten.
fn resolve(
    set: &MountedSet,
    path: &Path,
    replicas: &Replicas,
    peers: &BTreeMap<usize, Summary>,
) -> io::Result<Option<String>> {
    let own = &replicas[&set.own_position];
    // Wait for all bricks, because self-heal may choose any unblamed copy as its source.
    let have_conceded = |positions: &[usize]| {
        positions.iter().all(|position| {
            let copy = peers.get(position).zip(replicas[position].fingerprint());
            copy.is_some_and(|(peer, digest)| peer.conceded.contains(&version(path, &digest)))
        })
    };
    match (classify(own, replicas, repair::was_edited_directly(&set.data.join(path))), own.fingerprint()) {
        (Verdict::Damaged, Some(digest)) => return set.save(path, &digest).map(|()| Some(version(path, &digest))),
        (Verdict::Incomplete, Some(digest)) => {
            // Healing the directory would delete its replaced entries, so they must be moved out first.
            let entries = own.names.iter().flatten().map(|name| path.join(name));
            let replaced: Vec<_> = entries.filter(|entry| set.is_replaced(entry)).collect();
            replaced.iter().try_for_each(|entry| add_suspect(entry))?;
            return Ok(replaced.is_empty().then(|| version(path, &digest)));
        }
        (Verdict::EntriesMissing(positions), _) if have_conceded(&positions) => set.heal_entries(path, &positions)?,
        (Verdict::Foreign, _) => set.move_out(path).and_then(|()| path.parent().map_or(Ok(()), add_suspect))?,
        (Verdict::ContentDiffers(positions), _) if have_conceded(&positions) => {
            positions.into_iter().try_for_each(|position| set.heal_content(path, position))?;
        }
        _ => {}
    }
    Ok(None)
}

fn mount_for_operator() -> Result<MountedSet, Error> {
    let watch = brick::configuration()?;
    when_in_sync().ok_or_else(|| Error::Noted(Note::new("brick-not-in-sync")))?;
    MountedSet::mount(&watch, &std::process::id().to_string()).map_err(Error::file("cannot compare", &watch.directory))
}

/// Compares every file now, at full speed. Fails if copies differ.
pub fn verify() -> Result<(), Error> {
    let (set, mut found) = (mount_for_operator()?, Vec::new());
    let compared = walk(&set.data, |path, _| {
        let comparison = set.compare(path)?;
        if matches!(comparison, Comparison::Different(_)) && set.compare(path)? == comparison {
            found.push(path.to_owned());
            add_suspect(path)?;
        }
        Ok(())
    });
    compared.map_err(Error::file("cannot compare", &set.data))?;
    if found.is_empty() {
        Ok(())
    } else {
        Err(Error::Noted(divergence_note(&set.config, found.len(), found.into_iter())))
    }
}

/// Overwrites the other copies of a file, or of a directory's list of entries, with the local one.
pub fn keep_copy(given_path: &Path) -> Result<(), Error> {
    let set = mount_for_operator()?;
    let path = given_path.strip_prefix(&set.data).or_else(|_| given_path.strip_prefix("/")).unwrap_or(given_path);
    let is_inside = path.components().all(|part| matches!(part, Component::Normal(_)));
    let comparison =
        is_inside.then(|| set.compare(path)).transpose().map_err(Error::file("cannot compare", given_path))?;
    let Some(Comparison::Different(replicas)) = comparison else {
        return Err(Error::Noted(Note::new("brick-not-divergent").with("path", given_path.display())));
    };
    let own = &replicas[&set.own_position];
    let healed = if set.config.arbiters.contains(&set.own_position) {
        return Err(Error::Noted(Note::new("brick-has-no-data")));
    } else if replicas.values().all(|other| other.names.is_some()) {
        set.heal_entries(path, &positions_where(&replicas, |other| other != own))
    } else if replicas.values().all(|other| other.inode == own.inode) {
        let others = positions_where(&replicas, |other| other.digest.is_some() && other != own);
        others.into_iter().try_for_each(|position| set.heal_content(path, position))
    } else {
        return Err(Error::Noted(refill::command_note("brick-file-replaced").with("path", given_path.display())));
    };
    healed.map_err(Error::file("cannot repair", given_path))
}
