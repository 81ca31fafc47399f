//! A directory with one append-only file of records for each day.

use std::collections::BTreeMap;
use std::fs::{self, File, OpenOptions};
use std::io::{self, BufRead, BufReader, Read, Write};
use std::os::unix::fs::{FileExt, OpenOptionsExt, PermissionsExt};
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use nix::fcntl::OFlag;
use time::macros::format_description;
use time::{Date, OffsetDateTime};
use wire::history::{Line, MAX_LINE_BYTES};

/// Appending fails once a day's file has reached this size.
pub const MAX_DAY_BYTES: u64 = 8 << 20;
const EPOCH: Date = OffsetDateTime::UNIX_EPOCH.date();
const SUFFIX: &str = ".jsonl";

#[derive(Clone, Debug)]
pub struct Log {
    directory: PathBuf,
}

/// Size and modification time, for detecting changes to a day's file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FileStamp {
    pub bytes: u64,
    modified: Option<SystemTime>,
}

impl Log {
    pub fn new(directory: impl Into<PathBuf>) -> Self {
        Self { directory: directory.into() }
    }

    pub fn path(&self, day: i64) -> PathBuf {
        let date = EPOCH.saturating_add(time::Duration::days(day.clamp(0, 1 << 21)));
        self.directory.join(format!("{date}{SUFFIX}"))
    }

    pub fn days(&self) -> BTreeMap<i64, FileStamp> {
        let day = |entry: fs::DirEntry| {
            let name = entry.file_name().into_string().ok()?;
            let date = Date::parse(name.strip_suffix(SUFFIX)?, format_description!("[year]-[month]-[day]")).ok()?;
            let day = (date - EPOCH).whole_days();
            Some((day, self.stamp(day)?))
        };
        fs::read_dir(&self.directory).into_iter().flatten().flatten().filter_map(day).collect()
    }

    pub fn stamp(&self, day: i64) -> Option<FileStamp> {
        let file = fs::symlink_metadata(self.path(day)).ok().filter(fs::Metadata::is_file)?;
        Some(FileStamp { bytes: file.len(), modified: file.modified().ok() })
    }

    /// Visits the intact lines of a day with constant memory, and returns the number of damaged ones.
    pub fn scan(&self, day: i64, mut visit: impl FnMut(Line<'_>)) -> u64 {
        let Ok(file) = open_regular_file(&self.path(day), OpenOptions::new().read(true)) else { return 0 };
        let mut reader = BufReader::with_capacity(MAX_LINE_BYTES, file.take(2 * MAX_DAY_BYTES));
        let (mut bytes, mut damaged) = (Vec::new(), 0);
        loop {
            bytes.clear();
            match reader.by_ref().take(MAX_LINE_BYTES as u64).read_until(b'\n', &mut bytes) {
                Ok(0) => return damaged,
                Ok(_) => {}
                Err(_) => return damaged + 1,
            }
            match std::str::from_utf8(bytes.trim_ascii_end()).ok().and_then(Line::parse) {
                Some(line) => visit(line),
                None => damaged += 1,
            }
        }
    }

    /// Durably appends complete lines.
    pub fn append(&self, day: i64, lines: &str) -> io::Result<()> {
        let mut file = open_regular_file(&self.path(day), OpenOptions::new().read(true).append(true).create(true))?;
        file.lock()?;
        let (length, mut last) = (file.metadata()?.len(), *b"\n");
        match length {
            MAX_DAY_BYTES.. => return Err(io::ErrorKind::FileTooLarge.into()),
            // Independent of the umask: the directory's mode controls access.
            0 => file.set_permissions(fs::Permissions::from_mode(0o644))?,
            _ => file.read_exact_at(&mut last, length - 1)?,
        }
        // A line that a crash truncated must not corrupt the next one.
        let separator = if last == *b"\n" { "" } else { "\n" };
        let written = file.write_all(format!("{separator}{lines}").as_bytes());
        if written.is_err() {
            let _ = file.set_len(length);
        }
        written.and_then(|()| file.sync_data())
    }

    /// Rewrites a day without its damaged lines.
    pub fn drop_damaged(&self, day: i64) -> io::Result<()> {
        let temporary = self.directory.join("repair.tmp");
        let file = open_regular_file(&temporary, OpenOptions::new().write(true).create(true).truncate(true))?;
        let (mut writer, mut written) = (io::BufWriter::new(&file), Ok(()));
        self.scan(day, |line| {
            if written.is_ok() {
                written = writeln!(writer, "{}", line.text);
            }
        });
        let replaced = written
            .and_then(|()| writer.flush())
            .and_then(|()| atomic_file::commit(&file, &temporary, &self.path(day)));
        replaced.inspect_err(|_| drop(fs::remove_file(&temporary)))
    }

    /// Deletes the oldest days beyond either limit, and returns the latest day that it deleted.
    ///
    /// The limits do not refer to the current time, so a wrong clock cannot erase the history.
    pub fn prune(&self, max_days: usize, max_bytes: u64) -> Option<i64> {
        let (mut total, mut latest) = (0, None);
        for (newer, (day, stamp)) in self.days().into_iter().rev().enumerate() {
            total += stamp.bytes.min(MAX_DAY_BYTES);
            if newer > 0 && (newer >= max_days || total > max_bytes) {
                let _ = fs::remove_file(self.path(day));
                latest = latest.or(Some(day));
            }
        }
        latest
    }
}

/// Opens only regular files and does not follow symlinks, because root opens files in the agent's directory.
pub(super) fn open_regular_file(path: &Path, options: &mut OpenOptions) -> io::Result<File> {
    let file = options.custom_flags((OFlag::O_NOFOLLOW | OFlag::O_NONBLOCK).bits()).open(path)?;
    if file.metadata()?.is_file() { Ok(file) } else { Err(io::ErrorKind::InvalidInput.into()) }
}

#[cfg(test)]
mod tests {
    use wire::history::{DAY_MS, Event, Record};

    use super::*;

    fn line(at_ms: i64) -> String {
        Record { at_ms, host: "a".into(), event: Event::Booted }.to_line().unwrap() + "\n"
    }

    fn times(log: &Log, day: i64) -> (Vec<i64>, u64) {
        let mut times = Vec::new();
        let damaged = log.scan(day, |line| times.push(line.at_ms));
        (times, damaged)
    }

    #[test]
    fn a_corrupt_history_file_loses_only_its_damaged_lines() {
        let directory = tempfile::tempdir().unwrap();
        let log = Log::new(directory.path());
        let truncated = &line(3)[..30];
        let content =
            [line(1).as_bytes(), &[0xff; MAX_LINE_BYTES + 9], b"\n", line(2).as_bytes(), truncated.as_bytes()].concat();
        fs::write(directory.path().join("1970-01-01.jsonl"), content).unwrap();
        log.append(0, &line(4)).unwrap();
        assert_eq!(times(&log, 0), (vec![1, 2, 4], 3));
        log.drop_damaged(0).unwrap();
        assert_eq!(times(&log, 0), (vec![1, 2, 4], 0));
    }

    #[test]
    fn symlinks_and_fifos_are_not_opened() {
        let directory = tempfile::tempdir().unwrap();
        let log = Log::new(directory.path());
        log.append(0, &line(1)).unwrap();
        std::os::unix::fs::symlink(log.path(0), log.path(1)).unwrap();
        nix::unistd::mkfifo(&log.path(2), nix::sys::stat::Mode::S_IRWXU).unwrap();
        for day in [1, 2] {
            assert_eq!(times(&log, day), (vec![], 0));
            assert!(log.append(day, &line(2)).is_err());
        }
        assert_eq!(log.days().into_keys().collect::<Vec<_>>(), [0]);
    }

    #[test]
    fn prune_deletes_the_oldest_days_first() {
        let directory = tempfile::tempdir().unwrap();
        let log = Log::new(directory.path());
        (2..7).for_each(|day| log.append(day, &line(day * DAY_MS)).unwrap());
        assert_eq!((log.prune(5, u64::MAX), log.prune(4, u64::MAX)), (None, Some(2)));
        assert_eq!(log.prune(4, 2 * line(2 * DAY_MS).len() as u64), Some(4));
        assert_eq!(log.prune(4, 0), Some(5), "the newest day always stays");
    }
}
