//! Bringing a restored copy to a moment: its own server applies the binary logs as a replica applies what it received.
//!
//! So there is no client in between, no text made of data, and no limit to what one statement may have changed. One log
//! is applied while the next one is fetched: at most two are on the disk.

use std::fs;
use std::io::{self, BufWriter, Write};
use std::path::PathBuf;
use std::time::Duration;

use backup::{Binlog, Position, Sieve, Window, seal};
use host_database::mariadb::{Session, literal};
use host_system::{Error, resources};
use net::tame;
use secret::Secret;
use wire::Note;
use wire::backup::{BackupRecord, Until};

use super::context::Context;
use super::progress::{self, Counted};
use super::scratch::{RELAY, Scratch, spare_room};
use super::{sealing, whose};

const PAUSE: Duration = Duration::from_millis(50);
/// For a log whose last event changed nothing that the server tells of.
const READ_ALL: &str = "has read all relay log";

/// Applies what the copy lacks of these logs, all of one host; how many of them it took.
pub(super) fn replay(
    context: &Context,
    (scratch, session): (&Scratch, &mut Session),
    (record, logs): (&BackupRecord, &[Binlog]),
    until: &Until,
    keys: &Secret,
) -> Result<(Window, usize), Error> {
    let position = position(scratch, record);
    let own = logs.first().is_some_and(|l| l.host == record.host);
    let begin = position.at.filter(|(sequence, _)| own && logs.iter().any(|l| l.sequence == *sequence));
    let before = || Error::Noted(Note::new("backup-before").with("backup", &record.name).with("ended", &position.gtid));
    let mut window = Window::new(&position, begin.is_some(), until).map_err(|_| before())?;
    let (mut applying, mut taken): (Option<Applying>, _) = (None, 0);
    for log in logs.iter().filter(|l| begin.is_none_or(|(first, _)| l.sequence >= first)) {
        if window.ended() {
            break;
        }
        let from = begin.filter(|(first, _)| *first == log.sequence).map_or(0, |(_, offset)| offset);
        taken += 1;
        let before = window.transactions;
        let path = Applying::file(scratch, log);
        let file = fs::File::create(&path).map_err(Error::file("cannot write", &path))?;
        resources::set_owner(&file, "mysql", "mysql")?;
        let object = log.object();
        let mut sieve = Sieve::new(BufWriter::new(Sparing { file, since: 0 }), &mut window, from);
        let identity = whose::opener_of(context, &object, keys)?.unwrap_or_else(|| keys.clone());
        let opened = seal::open(context.target.read(&object)?, &object, &identity, &mut sieve);
        // The mark at the object's end is looked at before anything is applied.
        opened.map_err(|e| spare_room().err().unwrap_or_else(|| sealing::broken(context, &object, e)))?;
        sieve.finish().map_err(Error::file("cannot use", &path))?;
        if let Some(earlier) = applying.take() {
            earlier.end(session)?;
        }
        if window.transactions > before {
            applying = Some(Applying::start(session, log, path)?);
        } else {
            fs::remove_file(&path).map_err(Error::file("cannot remove", &path))?;
        }
    }
    if let Some(last) = applying {
        last.end(session)?;
    }
    if window.missed() {
        return Err(Error::Noted(Note::new("backup-no-such-transaction").with("reached", window.gtid())));
    }
    Ok((window, taken))
}

/// Reads logs to their ends and applies nothing. What an earlier key of the cluster closed is left to whoever has that.
pub(super) fn read(context: &Context, logs: &[Binlog], keys: &Secret) -> Result<(), Error> {
    for log in logs {
        let object = log.object();
        let Some(identity) = whose::opener_of(context, &object, keys)? else { continue };
        let mut window = Window::everything();
        let mut sieve = Sieve::new(Counted(io::sink()), &mut window, 0);
        let opened = context.target.read(&object).map(|from| seal::open(from, &object, &identity, &mut sieve));
        let read = match opened? {
            Ok(_) => sieve.finish().map(|_| ()).map_err(|e| Error::Damaged(e.to_string())),
            Err(error) => Err(sealing::broken(context, &object, error)),
        };
        read.map_err(|e| Error::Noted(Note::new("backup-log-unreadable").with("object", &object).with("error", e)))?;
    }
    Ok(())
}

/// The position that a copy is as of, by the copy itself or, failing that, by its record.
fn position(scratch: &Scratch, record: &BackupRecord) -> Position {
    // Named again in MariaDB 11.1.
    let names = ["mariadb_backup_binlog_info", "xtrabackup_binlog_info"];
    let text = names.iter().find_map(|n| fs::read_to_string(scratch.data().join(n)).ok()).unwrap_or_default();
    let mut position = Position::parse(&text);
    if position.gtid.is_empty() {
        position.gtid.clone_from(&record.gtid);
    }
    position
}

/// A log that the scratch server is applying: as what it received from a source of its own, to which it never connects.
struct Applying {
    source: String,
    path: PathBuf,
    bytes: u64,
}

impl Applying {
    /// Where the server looks for the first file of that source.
    fn file(scratch: &Scratch, log: &Binlog) -> PathBuf {
        scratch.data().join(format!("{}-log{}.000001", RELAY, log.sequence))
    }

    fn start(session: &mut Session, log: &Binlog, path: PathBuf) -> Result<Self, Error> {
        let name = path.file_name().map(|n| n.to_string_lossy().into_owned()).unwrap_or_default();
        let index = path.with_extension("index");
        fs::write(&index, format!("./{name}\n")).map_err(Error::file("cannot write", &index))?;
        let file = fs::File::open(&index).map_err(Error::file("cannot open", &index))?;
        resources::set_owner(&file, "mysql", "mysql")?;
        let source = format!("log{}", log.sequence);
        let bytes = fs::metadata(&path).map_err(Error::file("cannot inspect", &path))?.len();
        session.change(&format!(
            "CHANGE MASTER {} TO MASTER_HOST='none', MASTER_USER='none', RELAY_LOG_FILE={}, RELAY_LOG_POS=4",
            literal(&source),
            literal(&name)
        ))?;
        session.change(&format!("START SLAVE {} SQL_THREAD", literal(&source)))?;
        Ok(Self { source, path, bytes })
    }

    /// Waits until everything is applied; then nothing of it is left.
    fn end(self, session: &mut Session) -> Result<(), Error> {
        let source = literal(&self.source);
        let done = progress::bytes();
        loop {
            let status = session.named(&format!("SHOW SLAVE {source} STATUS"))?.pop().unwrap_or_default();
            let told = |name: &str| status.get(name).map(String::as_str).unwrap_or_default();
            if told("slave_sql_running") != "Yes" {
                let note = Note::new("backup-replay-failed").with("log", &self.source);
                return Err(Error::Noted(note.with("error", tame(told("last_sql_error")))));
            }
            let at: u64 = told("relay_log_pos").parse().unwrap_or_default();
            let here = self.path.file_name().is_some_and(|n| n.to_string_lossy() == told("relay_log_file"));
            progress::set(done + if here { at.min(self.bytes) } else { self.bytes });
            spare_room()?;
            if !here || at >= self.bytes || told("slave_sql_running_state").contains(READ_ALL) {
                break;
            }
            std::thread::sleep(PAUSE);
        }
        session.change(&format!("STOP SLAVE {source}"))?;
        session.change(&format!("RESET SLAVE {source} ALL"))?;
        Ok(())
    }
}

/// A file that ends growing before the disk is full.
struct Sparing {
    file: fs::File,
    /// Bytes since the last look at the disk.
    since: usize,
}

impl Write for Sparing {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.since > 32 << 20 {
            spare_room().map_err(|_| io::ErrorKind::StorageFull)?;
            self.since = 0;
        }
        self.since += bytes.len();
        self.file.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.file.flush()
    }
}
