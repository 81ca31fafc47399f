//! etcd snapshots: streams one from a member, stages it on this host for transfer, and restores a member's data from
//! it.

use std::fs::{self, OpenOptions};
use std::io::{self, BufRead, BufReader, Read, Seek, SeekFrom, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::{Duration, Instant, SystemTime};

use backup::snapshot::SnapshotVerifier;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use host_system::Error;
use host_system::command::{ChildProcess, DEFAULT_TIMEOUT, run_checked};
use serde::Deserialize;
use ureq::BodyReader;
use wire::etcd::snapshot::SnapshotReply;
use wire::{Note, STATE_DIR};

use super::{Client, EtcdError};

/// The chunk size for transfers, in bytes.
const CHUNK_BYTES: u64 = 4 << 20;
/// The age at which a snapshot left by an interrupted process is deleted.
const ORPHAN_AGE: Duration = Duration::from_secs(24 * 3600);
const STATUS_TIMEOUT: Duration = Duration::from_secs(10);
const REVISIONS_PER_MS: u128 = 100;
/// The smallest revision increase in a restore. It applies on a host whose clock is behind.
const MIN_REVISION_BUMP: u128 = 1_000_000;

/// A snapshot streamed from a member. If it is read to the end without an error, it is complete.
pub struct SnapshotStream {
    lines: BufReader<BodyReader<'static>>,
    chunk: io::Cursor<Vec<u8>>,
    verifier: SnapshotVerifier,
}

/// One message of the stream, as etcd's gateway encodes it.
#[derive(Deserialize)]
struct StreamMessage {
    result: Option<StreamChunk>,
    error: Option<serde_json::Value>,
}

#[derive(Deserialize)]
struct StreamChunk {
    #[serde(default)]
    blob: String,
}

impl SnapshotStream {
    pub(super) fn new(body: BodyReader<'static>) -> Self {
        Self { lines: BufReader::new(body), chunk: io::Cursor::default(), verifier: SnapshotVerifier::default() }
    }

    fn next(&mut self) -> io::Result<Option<Vec<u8>>> {
        let mut line = Vec::new();
        if self.lines.read_until(b'\n', &mut line)? == 0 {
            return Ok(None);
        }
        let StreamMessage { result, error } = serde_json::from_slice(&line)?;
        let Some(chunk) = result else {
            return Err(io::Error::other(format!("etcd aborted the snapshot: {}", error.unwrap_or_default())));
        };
        STANDARD.decode(chunk.blob).map(Some).map_err(io::Error::other)
    }
}

impl Read for SnapshotStream {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        loop {
            let read = self.chunk.read(buffer)?;
            if read > 0 || buffer.is_empty() {
                return Ok(read);
            }
            match self.next()? {
                Some(chunk) => {
                    self.verifier.update(&chunk);
                    self.chunk = io::Cursor::new(chunk);
                }
                None if self.verifier.clone().is_intact() => return Ok(0),
                None => {
                    return Err(io::Error::new(
                        io::ErrorKind::UnexpectedEof,
                        "the etcd snapshot is incomplete or corrupt",
                    ));
                }
            }
        }
    }
}

/// The path of this process's staged snapshot.
fn staging_path() -> PathBuf {
    Path::new(STATE_DIR).join(format!("snapshot-{}.db", std::process::id()))
}

/// Stages a snapshot on this host until [`remove_staged`] is called.
pub fn stage(write: impl FnOnce(&mut fs::File) -> Result<(), Error>) -> Result<SnapshotReply, Error> {
    remove_orphans();
    let path = staging_path();
    let mut file = open(&path, true)?;
    write(&mut file)?;
    describe_staged(&path)
}

/// Takes a snapshot of the running etcd, and stages it.
pub fn take(client: &Client) -> Result<SnapshotReply, Error> {
    let failed = |error: &dyn std::fmt::Display| Error::Noted(Note::new("snapshot-failed").with("error", error));
    let mut stream = client.snapshot().map_err(|error| failed(&error))?;
    let mut reply = stage(|file| io::copy(&mut stream, file).map(drop).map_err(|error| failed(&error)))?;
    // Only a warning, because this snapshot may be the last copy of the data.
    if let SnapshotReply::Kept { warning, .. } = &mut reply {
        *warning = may_be_corrupt(client).unwrap_or(false).then(corrupt_alarm_note);
    }
    Ok(reply)
}

/// Whether a snapshot could contain damaged data.
pub fn may_be_corrupt(client: &Client) -> Result<bool, EtcdError> {
    Ok(client.status(Instant::now() + STATUS_TIMEOUT)?.has_corrupt_alarm())
}

pub fn corrupt_alarm_note() -> Note {
    Note::new("snapshot-corrupt-alarm")
}

/// Reads a chunk of the staged snapshot.
pub fn read(offset: u64) -> Result<SnapshotReply, Error> {
    let path = staging_path();
    let mut chunk = Vec::new();
    let mut file = fs::File::open(&path).map_err(Error::file("cannot open", &path))?;
    file.seek(SeekFrom::Start(offset))
        .and_then(|_| file.take(CHUNK_BYTES).read_to_end(&mut chunk))
        .map_err(Error::file("cannot read", &path))?;
    Ok(SnapshotReply::Piece { data: STANDARD.encode(chunk) })
}

/// Writes a chunk of the staged snapshot.
pub fn write(offset: u64, data: &str) -> Result<SnapshotReply, Error> {
    if offset == 0 {
        remove_orphans();
    }
    let path = staging_path();
    let data = STANDARD.decode(data).map_err(|e| Error::Other(e.to_string()))?;
    let mut file = open(&path, offset == 0)?;
    file.seek(SeekFrom::Start(offset))
        .and_then(|_| file.write_all(&data))
        .map_err(Error::file("cannot write", &path))?;
    describe_staged(&path)
}

pub fn remove_staged() -> Result<SnapshotReply, Error> {
    host_system::store::remove_if_present(&staging_path())?;
    Ok(SnapshotReply::Dropped)
}

/// Opens the file for writing, with mode 0600, because a snapshot may hold secrets.
fn open(path: &Path, truncate: bool) -> Result<fs::File, Error> {
    OpenOptions::new()
        .create(true)
        .truncate(truncate)
        .write(true)
        .mode(0o600)
        .open(path)
        .map_err(Error::file("cannot open", path))
}

fn describe_staged(path: &Path) -> Result<SnapshotReply, Error> {
    let bytes = fs::metadata(path).map_err(Error::file("cannot inspect", path))?.len();
    Ok(SnapshotReply::Kept { path: path.to_owned(), bytes, warning: None })
}

/// Removes old snapshots that interrupted processes left behind.
pub fn remove_orphans() {
    let now = SystemTime::now();
    for entry in fs::read_dir(STATE_DIR).into_iter().flatten().flatten() {
        let name = entry.file_name().to_string_lossy().into_owned();
        let written = entry.metadata().and_then(|m| m.modified());
        let old = written.is_ok_and(|at| now.duration_since(at).is_ok_and(|age| age > ORPHAN_AGE));
        if old && name.starts_with("snapshot-") && name.ends_with(".db") {
            let _ = fs::remove_file(entry.path());
        }
    }
}

/// The directory for restored data, until the member switches to it.
fn restored_path(data: &Path) -> PathBuf {
    data.with_extension("restored")
}

/// Restores a snapshot as a single-member cluster, into a separate directory. Nothing else changes, so any failure
/// happens while etcd still works.
pub(crate) fn restore(data: &Path, name: &str, snapshot: &Path, peer_url: &str) -> Result<(), Error> {
    let new = restored_path(data);
    match fs::remove_dir_all(&new) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(Error::file("cannot remove", &new)(error)),
        _ => {}
    }
    let (from, to) = (snapshot.display().to_string(), new.display().to_string());
    let initial_cluster = format!("{name}={peer_url}");
    // Without a unique token, members of two clusters with the same initial configuration would accept each other.
    let token = format!("restored-{}", SystemTime::UNIX_EPOCH.elapsed().map_or(0, |t| t.as_secs()));
    let tool = restore_tool(data);
    let bump = revision_bump(data, &tool, &from).map(|amount| format!("--bump-revision={amount}"));
    let invalidation: Vec<_> = bump.iter().flat_map(|bump| [bump.as_str(), "--mark-compacted"]).collect();
    let arguments = [
        ["snapshot", "restore"].as_slice(),
        &[&from, "--data-dir", &to, "--name", name, "--initial-cluster", &initial_cluster],
        &["--initial-advertise-peer-urls", peer_url, "--initial-cluster-token", &token],
        &invalidation,
    ];
    ChildProcess::start(&tool, &arguments.concat(), &[("ETCDCTL_API", "3")], Stdio::null(), Stdio::null())?
        .wait_checked()?;
    run_checked("chown", &["--recursive", "etcd:etcd", &to], DEFAULT_TIMEOUT).map(drop)
}

/// The value for `--bump-revision`, if the tool supports it. Kubernetes controllers resume their watches at the last
/// revision that they saw. A higher, compacted revision makes them list again instead of keeping objects that the
/// snapshot lacks.
fn revision_bump(data: &Path, tool: &str, snapshot: &str) -> Option<u128> {
    if data != Path::new(components::reserved::KUBE_ETCD_DATA_DIR) {
        return None;
    }
    let help = run_checked(tool, &["snapshot", "restore", "--help"], DEFAULT_TIMEOUT).ok()?;
    help.stdout.contains("--bump-revision").then(|| {
        let status = run_checked(tool, &["snapshot", "status", "--write-out=json", snapshot], DEFAULT_TIMEOUT).ok();
        let revision =
            status.and_then(|it| serde_json::from_str::<serde_json::Value>(&it.stdout).ok()?["revision"].as_u64());
        bump_towards_clock(revision.unwrap_or(0), SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default())
    })
}

/// The bump to a revision that is derived from the time. That revision grows faster than etcd can write, so it also
/// exceeds the revisions after an earlier restore.
fn bump_towards_clock(revision: u64, since_epoch: Duration) -> u128 {
    (since_epoch.as_millis() * REVISIONS_PER_MS).saturating_sub(revision.into()).max(MIN_REVISION_BUMP)
}

/// The tool of the version that will open the data. 3.4 has only etcdctl, and from 3.6 on only etcdutl can restore.
fn restore_tool(data: &Path) -> String {
    let is_kubernetes = data == Path::new(components::reserved::KUBE_ETCD_DATA_DIR);
    match host_system::upstream::configured_etcd().filter(|_| is_kubernetes) {
        Some(version) => format!("{}/etcdutl", wire::upstream::Project::Etcd.directory(&version)),
        None if run_checked("etcdutl", &["version"], DEFAULT_TIMEOUT).is_ok() => "etcdutl".to_owned(),
        None => "etcdctl".to_owned(),
    }
}

/// Switches a stopped member to the restored data. Its previous data is kept in a sibling directory.
pub(crate) fn activate_restored(data: &Path) -> Result<(), Error> {
    set_aside(data)?;
    fs::rename(restored_path(data), data).map_err(Error::file("cannot move etcd's data to", data))
}

impl Client {
    /// Streams a full snapshot from the first member that provides one.
    pub fn snapshot(&self) -> Result<SnapshotStream, EtcdError> {
        self.stream("/v3/maintenance/snapshot").map(SnapshotStream::new)
    }
}

/// Moves a member's data from another cluster, or from before its removal, to a sibling directory.
pub(super) fn set_aside(data: &Path) -> Result<(), Error> {
    if !data.join("member").exists() {
        return Ok(());
    }
    let free = (1..).map(|n| data.with_extension(format!("former-{n}"))).find(|path| !path.exists());
    free.map_or(Ok(()), |sibling| fs::rename(data, &sibling).map_err(Error::file("cannot move away", data)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_later_restore_has_a_higher_revision_whichever_snapshot_it_uses() {
        let restored = |revision: u64, seconds: u64| {
            let now = Duration::from_secs(1_800_000_000 + seconds);
            revision + u64::try_from(bump_towards_clock(revision, now)).unwrap()
        };
        let (old, writes) = (500, 60_000);
        let first = restored(old, 0);
        let second = restored(first + writes, 60);
        assert!(second > first + 2 * writes);
        assert!(restored(old, 120) > second + writes);
        assert_eq!(bump_towards_clock(first, Duration::ZERO), MIN_REVISION_BUMP);
    }
}
