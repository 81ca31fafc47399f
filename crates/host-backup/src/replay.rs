//! Point-in-time recovery: the scratch server applies the binary logs as relay logs, like a replica.
//!
//! No client is involved, data is not converted to text, and the size of a statement is unlimited. One log is applied
//! while the next is fetched, so at most two are on disk.

use std::fs;
use std::io::{self, BufWriter, Write};
use std::path::PathBuf;
use std::time::Duration;

use backup::{Binlog, BinlogFilter, Position, ReplayRange, encryption};
use host_database::mariadb::{Session, literal};
use host_system::{Error, resources};
use net::sanitize_line;
use secret::Secret;
use wire::Note;
use wire::backup::{BackupRecord, RecoveryTarget};

use super::context::Context;
use super::progress::{self, ProgressWriter};
use super::scratch::{RELAY_LOG_PREFIX, ScratchServer, require_reserve};
use super::{backup_keys, encrypted_objects};

const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// Detects the end of a log whose last event does not advance the reported position.
const END_OF_LOG_STATE: &str = "has read all relay log";

/// Applies the transactions of one host's logs that the backup lacks. Also returns the number of logs read.
pub(super) fn replay(
    context: &Context,
    (scratch, session): (&ScratchServer, &mut Session),
    (record, logs): (&BackupRecord, &[Binlog]),
    until: &RecoveryTarget,
    keys: &Secret,
) -> Result<(ReplayRange, usize), Error> {
    let position = position(scratch, record);
    let is_same_host = logs.first().is_some_and(|l| l.host == record.host);
    let begin =
        position.file_position.filter(|(sequence, _)| is_same_host && logs.iter().any(|l| l.sequence == *sequence));
    let mut window =
        ReplayRange::new(&position, begin.is_some(), until).map_err(|_| before_backup_error(record, &position))?;
    let (mut applying, mut logs_read): (Option<RelayLog>, _) = (None, 0);
    for log in logs.iter().filter(|l| begin.is_none_or(|(first, _)| l.sequence >= first)) {
        if window.ended() {
            break;
        }
        let from = begin.filter(|(first, _)| *first == log.sequence).map_or(0, |(_, offset)| offset);
        logs_read += 1;
        let before = window.transactions;
        let path = RelayLog::file(scratch, log);
        let file = fs::File::create(&path).map_err(Error::file("cannot write", &path))?;
        resources::set_owner(&file, "mysql", "mysql")?;
        let object = log.object_name();
        let mut filter =
            BinlogFilter::new(BufWriter::new(SpaceCheckedFile { file, unchecked_bytes: 0 }), &mut window, from);
        let identity = backup_keys::find_object_key(context, &object, keys)?.unwrap_or_else(|| keys.clone());
        let opened = encryption::decrypt(context.target.read(&object)?, &object, &identity, &mut filter);
        // The MAC at the end of the object is verified before anything is applied.
        opened.map_err(|e| {
            require_reserve().err().unwrap_or_else(|| encrypted_objects::encryption_error(context, &object, e))
        })?;
        filter.finish().map_err(Error::file("cannot use", &path))?;
        if let Some(earlier) = applying.take() {
            earlier.wait_and_remove(session)?;
        }
        if window.transactions > before {
            applying = Some(RelayLog::start(session, log, path)?);
        } else {
            fs::remove_file(&path).map_err(Error::file("cannot remove", &path))?;
        }
    }
    if let Some(last) = applying {
        last.wait_and_remove(session)?;
    }
    if window.missed_target() {
        return Err(Error::Noted(Note::new("backup-no-such-transaction").with("reached", window.gtid())));
    }
    Ok((window, logs_read))
}

/// Verifies logs by reading them, without applying anything. Skips logs that are encrypted with an earlier key.
pub(super) fn verify_readable(context: &Context, logs: &[Binlog], keys: &Secret) -> Result<(), Error> {
    logs.iter().try_for_each(|log| scan(context, log, keys, &mut ReplayRange::unbounded()))
}

/// The time of the first transaction in the logs that a replay would omit.
pub(super) fn first_omitted_time(
    context: &Context,
    (record, logs): (&BackupRecord, &[Binlog]),
    until: &RecoveryTarget,
    keys: &Secret,
) -> Result<Option<i64>, Error> {
    let position = Position { file_position: None, gtid: record.gtid.clone() };
    let mut window = ReplayRange::new(&position, false, until).map_err(|_| before_backup_error(record, &position))?;
    for log in logs {
        scan(context, log, keys, &mut window)?;
        if window.first_omitted_s.is_some() {
            break;
        }
    }
    Ok(window.first_omitted_s)
}

/// Advances `window` over a log without applying it. A log that no key decrypts is skipped.
fn scan(context: &Context, log: &Binlog, keys: &Secret, window: &mut ReplayRange) -> Result<(), Error> {
    let object = log.object_name();
    let Some(identity) = backup_keys::find_object_key(context, &object, keys)? else { return Ok(()) };
    let mut filter = BinlogFilter::new(ProgressWriter(io::sink()), window, 0);
    let opened = context.target.read(&object).map(|from| encryption::decrypt(from, &object, &identity, &mut filter));
    let read = match opened? {
        Ok(_) => filter.finish().map(|_| ()).map_err(|e| Error::Other(e.to_string())),
        Err(error) => Err(encrypted_objects::encryption_error(context, &object, error)),
    };
    read.map_err(|e| Error::Noted(Note::new("backup-log-unreadable").with("object", &object).with("error", e)))
}

fn before_backup_error(record: &BackupRecord, position: &Position) -> Error {
    Error::Noted(Note::new("backup-before").with("backup", &record.name).with("ended", &position.gtid))
}

/// The backup's binary log position, from its data directory or else from its record.
fn position(scratch: &ScratchServer, record: &BackupRecord) -> Position {
    // Renamed in MariaDB 11.1.
    let names = ["mariadb_backup_binlog_info", "xtrabackup_binlog_info"];
    let text = names.iter().find_map(|n| fs::read_to_string(scratch.data_dir().join(n)).ok()).unwrap_or_default();
    let mut position = Position::parse(&text);
    if position.gtid.is_empty() {
        position.gtid.clone_from(&record.gtid);
    }
    position
}

/// A log that the scratch server applies as the relay log of a dummy source, to which it never connects.
struct RelayLog {
    source: String,
    path: PathBuf,
    bytes: u64,
}

impl RelayLog {
    /// The path at which the server expects the dummy source's first relay log.
    fn file(scratch: &ScratchServer, log: &Binlog) -> PathBuf {
        scratch.data_dir().join(format!("{}-log{}.000001", RELAY_LOG_PREFIX, log.sequence))
    }

    fn start(session: &mut Session, log: &Binlog, path: PathBuf) -> Result<Self, Error> {
        let name = path.file_name().map(|n| n.to_string_lossy().into_owned()).unwrap_or_default();
        let index = path.with_extension("index");
        fs::write(&index, format!("./{name}\n")).map_err(Error::file("cannot write", &index))?;
        let file = fs::File::open(&index).map_err(Error::file("cannot open", &index))?;
        resources::set_owner(&file, "mysql", "mysql")?;
        let source = format!("log{}", log.sequence);
        let bytes = fs::metadata(&path).map_err(Error::file("cannot inspect", &path))?.len();
        session.execute(&format!(
            "CHANGE MASTER {} TO MASTER_HOST='none', MASTER_USER='none', RELAY_LOG_FILE={}, RELAY_LOG_POS=4",
            literal(&source),
            literal(&name)
        ))?;
        session.execute(&format!("START SLAVE {} SQL_THREAD", literal(&source)))?;
        Ok(Self { source, path, bytes })
    }

    /// Waits until the log is applied, and then removes the source and its files.
    fn wait_and_remove(self, session: &mut Session) -> Result<(), Error> {
        let source = literal(&self.source);
        let bytes_before = progress::bytes();
        loop {
            let status = session.named_rows(&format!("SHOW SLAVE {source} STATUS"))?.pop().unwrap_or_default();
            let field = |name: &str| status.get(name).map(String::as_str).unwrap_or_default();
            if field("slave_sql_running") != "Yes" {
                let note = Note::new("backup-replay-failed").with("log", &self.source);
                return Err(Error::Noted(note.with("error", sanitize_line(field("last_sql_error")))));
            }
            let offset: u64 = field("relay_log_pos").parse().unwrap_or_default();
            let is_current_file = self.path.file_name().is_some_and(|n| n.to_string_lossy() == field("relay_log_file"));
            progress::set_bytes(bytes_before + if is_current_file { offset.min(self.bytes) } else { self.bytes });
            require_reserve()?;
            if !is_current_file || offset >= self.bytes || field("slave_sql_running_state").contains(END_OF_LOG_STATE) {
                break;
            }
            std::thread::sleep(POLL_INTERVAL);
        }
        session.execute(&format!("STOP SLAVE {source}"))?;
        session.execute(&format!("RESET SLAVE {source} ALL"))?;
        Ok(())
    }
}

/// A file whose writes fail before the disk is full.
struct SpaceCheckedFile {
    file: fs::File,
    /// Bytes written since the last check of the free space.
    unchecked_bytes: usize,
}

impl Write for SpaceCheckedFile {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.unchecked_bytes > 32 << 20 {
            require_reserve().map_err(|_| io::ErrorKind::StorageFull)?;
            self.unchecked_bytes = 0;
        }
        self.unchecked_bytes += bytes.len();
        self.file.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.file.flush()
    }
}
