//! Filters binary logs to the transactions between a restored backup and the recovery target. Logs are streamed event
//! by event, so a transaction may be of any size.
//!
//! The output is a binary log too, which the server reads as a relay log. Of the format (MariaDB Knowledge Base,
//! "Replication Protocol"), only the event header and the GTID event are needed. Neither has changed since MariaDB
//! 10.0.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Write};

use wire::backup::{BackupRecord, RecoveryTarget};

use crate::replay::UnreachableTarget;

pub(crate) const MAGIC: [u8; 4] = [0xfe, b'b', b'i', b'n'];
/// The fields are: timestamp, event type, server ID, length, offset of the next event, and flags.
pub(crate) const HEADER_BYTES: usize = 19;
/// The header and the GTID.
const GTID_HEADER_BYTES: usize = HEADER_BYTES + 13;

const STOP_EVENT: u8 = 3;
const ROTATE_EVENT: u8 = 4;
pub(crate) const FORMAT_EVENT: u8 = 15;
const CHECKPOINT_EVENT: u8 = 161;
pub(crate) const GTID_EVENT: u8 = 162;
pub(crate) const GTID_LIST_EVENT: u8 = 163;
pub(crate) const ENCRYPTION_EVENT: u8 = 164;

/// The binary log position of a backup, as `mariabackup` records it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Position {
    /// The log's sequence number and the byte offset, valid only in the logs of the host that was backed up.
    pub file_position: Option<(u32, u64)>,
    /// The last transaction of each domain; empty if nothing had been logged.
    pub gtid: String,
}

impl Position {
    /// Reads `file <tab> position <tab> GTIDs`.
    pub fn parse(text: &str) -> Self {
        let mut parts = text.trim().split('\t');
        let sequence = parts.next().and_then(|file| file.rsplit_once('.')?.1.parse().ok());
        let offset = parts.next().and_then(|p| p.parse().ok());
        let gtid = parts.next().unwrap_or_default().to_owned();
        Self { file_position: sequence.zip(offset), gtid }
    }
}

/// `domain-server-number`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Gtid {
    pub domain: u32,
    pub server: u32,
    pub number: u64,
}

impl std::fmt::Display for Gtid {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}-{}-{}", self.domain, self.server, self.number)
    }
}

/// The last transaction of each domain.
pub(crate) type GtidPosition = BTreeMap<u32, Gtid>;

/// Formats a position in the syntax of `--until`.
pub(crate) fn position_text(position: &GtidPosition) -> String {
    position.values().map(Gtid::to_string).collect::<Vec<_>>().join(",")
}

/// Whether a backup's data already includes transactions after a GTID target.
pub(crate) fn is_past_target(record: &BackupRecord, until: &RecoveryTarget) -> bool {
    ReplayRange::new(&Position { file_position: None, gtid: record.gtid.clone() }, false, until).is_err()
}

fn parse_gtids(text: &str) -> impl Iterator<Item = Gtid> {
    text.split(',').filter_map(|entry| {
        let mut parts = entry.trim().splitn(3, '-');
        let (domain, server, number) = (parts.next()?, parts.next()?, parts.next()?);
        Some(Gtid { domain: domain.parse().ok()?, server: server.parse().ok()?, number: number.parse().ok()? })
    })
}

/// The range of transactions to replay, and the progress within it.
#[derive(Debug, Default)]
pub struct ReplayRange {
    /// The backup's last transaction in each domain. An entry is removed when a later transaction is seen.
    in_backup: BTreeMap<u32, u64>,
    target_time_s: Option<i64>,
    /// The target's last transaction in each domain. An entry is removed when it is reached.
    pending_targets: Option<BTreeMap<u32, u64>>,
    /// The target's last transaction in each domain. Unlike in `pending_targets`, entries are never removed.
    limits: BTreeMap<u32, u64>,
    /// Whether the logs had a transaction beyond a limit.
    has_passed_limit: bool,
    /// The domains of the replayed transactions.
    replayed_domains: BTreeSet<u32>,
    last_gtids: GtidPosition,
    ended: bool,
    /// Time of the last transaction, in seconds since 1970.
    pub reached_s: Option<i64>,
    /// Time of the first transaction after the target.
    pub first_omitted_s: Option<i64>,
    pub transactions: u64,
}

impl ReplayRange {
    /// A range that includes every transaction.
    pub fn unbounded() -> Self {
        Self::default()
    }

    /// From a backup's position to the recovery target. `is_same_host` means that the logs are from the host that was
    /// backed up, and start at that position.
    pub fn new(position: &Position, is_same_host: bool, until: &RecoveryTarget) -> Result<Self, UnreachableTarget> {
        let in_backup: BTreeMap<u32, u64> = parse_gtids(&position.gtid).map(|g| (g.domain, g.number)).collect();
        let mut last = match until {
            RecoveryTarget::Gtid(wanted) => {
                Some(parse_gtids(wanted).map(|g| (g.domain, g.number)).collect::<BTreeMap<_, _>>())
            }
            _ => None,
        };
        let limits = last.clone().unwrap_or_default();
        if let Some(last) = &mut last {
            if last.iter().any(|(domain, number)| in_backup.get(domain).is_some_and(|in_backup| in_backup > number)) {
                return Err(UnreachableTarget::BeforeBackup);
            }
            last.retain(|domain, number| in_backup.get(domain) != Some(number));
        }
        Ok(Self {
            ended: *until == RecoveryTarget::Backup || last.as_ref().is_some_and(BTreeMap::is_empty),
            last_gtids: parse_gtids(&position.gtid).map(|g| (g.domain, g)).collect(),
            in_backup: if is_same_host && position.file_position.is_some() { BTreeMap::new() } else { in_backup },
            target_time_s: if let RecoveryTarget::Time(at_s) = until { Some(*at_s) } else { None },
            pending_targets: last,
            limits,
            has_passed_limit: false,
            replayed_domains: BTreeSet::new(),
            reached_s: None,
            first_omitted_s: None,
            transactions: 0,
        })
    }

    /// Whether the recovery target has been reached.
    pub fn ended(&self) -> bool {
        self.ended
    }

    /// Whether the target names a transaction that the logs did not contain.
    ///
    /// A position may name the local domain of a Galera member, which the other members' logs lack. Such a domain is
    /// ignored once the logs have passed the target in another domain.
    pub fn missed_target(&self) -> bool {
        let is_required = |domain: &u32| !self.has_passed_limit || self.replayed_domains.contains(domain);
        !self.ended && self.pending_targets.iter().flat_map(BTreeMap::keys).any(is_required)
    }

    /// The last transaction of each domain, including those in the backup.
    pub fn gtid(&self) -> String {
        position_text(&self.last_gtids)
    }

    /// Whether this transaction is to be applied. Updates the progress.
    fn should_apply(&mut self, at_s: i64, gtid: Gtid) -> bool {
        self.ended |= self.target_time_s.is_some_and(|before_s| at_s >= before_s);
        if self.ended {
            self.first_omitted_s.get_or_insert(at_s);
            return false;
        }
        if self.in_backup.get(&gtid.domain).is_some_and(|has| gtid.number <= *has) {
            return false;
        }
        // From here on the log's order decides: group members may number a few transactions in a different order.
        self.in_backup.remove(&gtid.domain);
        let limit = self.limits.get(&gtid.domain).copied();
        if let Some(last) = &mut self.pending_targets
            && limit.is_some_and(|limit| gtid.number >= limit)
        {
            last.remove(&gtid.domain);
            self.ended = last.is_empty();
        }
        // A domain that is absent from the target ends as soon as any other domain passes its limit.
        if limit.map_or(self.has_passed_limit, |limit| gtid.number > limit) {
            self.has_passed_limit = true;
            self.first_omitted_s.get_or_insert(at_s);
            return false;
        }
        self.replayed_domains.insert(gtid.domain);
        self.last_gtids.insert(gtid.domain, gtid);
        self.reached_s = Some(at_s);
        self.transactions += 1;
        true
    }
}

/// Forwards the events of a binary log that are within a [`ReplayRange`].
pub struct BinlogFilter<'a, W> {
    output: W,
    range: &'a mut ReplayRange,
    /// Transactions that start before this offset are already in the backup.
    start_offset: u64,
    offset: u64,
    /// The start of the current event, buffered until it can be classified.
    head: Vec<u8>,
    head_bytes_needed: usize,
    /// The remaining bytes of the event, and whether they are forwarded.
    remaining: u64,
    is_forwarded: bool,
    forwards_transaction: bool,
}

impl<'a, W: Write> BinlogFilter<'a, W> {
    pub fn new(to: W, window: &'a mut ReplayRange, from: u64) -> Self {
        let head = Vec::with_capacity(GTID_HEADER_BYTES);
        Self {
            output: to,
            range: window,
            start_offset: from,
            offset: 0,
            head,
            head_bytes_needed: MAGIC.len(),
            remaining: 0,
            is_forwarded: false,
            forwards_transaction: false,
        }
    }

    /// Flushes the output. Fails if the log is truncated.
    pub fn finish(mut self) -> io::Result<W> {
        if self.offset == 0 || !self.head.is_empty() || self.remaining > 0 {
            return Err(invalid_log("the file is truncated"));
        }
        self.output.flush()?;
        Ok(self.output)
    }

    /// Classifies the buffered start of an event, or waits for more of it.
    fn classify(&mut self) -> io::Result<()> {
        if self.offset == 0 {
            if self.head != MAGIC {
                return Err(invalid_log("the file is not a binary log"));
            }
            return self.begin_event(MAGIC.len() as u64, true);
        }
        let number = |from: usize, bytes: usize| {
            let field = self.head.get(from..from + bytes).unwrap_or_default();
            field.iter().rev().fold(0u64, |number, byte| number << 8 | u64::from(*byte))
        };
        let read_u32 = |from| u32::try_from(number(from, 4)).unwrap_or_default();
        let (kind, length) = (self.head.get(4).copied(), number(9, 4));
        if length < self.head.len() as u64 {
            return Err(invalid_log("an event is shorter than its header"));
        }
        let is_forwarded = match kind {
            Some(GTID_EVENT) if self.head.len() < GTID_HEADER_BYTES => {
                self.head_bytes_needed = GTID_HEADER_BYTES;
                return Ok(());
            }
            Some(GTID_EVENT) => {
                let gtid = Gtid { number: number(19, 8), domain: read_u32(27), server: read_u32(5) };
                self.forwards_transaction =
                    self.offset >= self.start_offset && self.range.should_apply(i64::from(read_u32(0)), gtid);
                self.forwards_transaction
            }
            Some(FORMAT_EVENT) => true,
            // These describe the log itself.
            Some(STOP_EVENT | ROTATE_EVENT | CHECKPOINT_EVENT | GTID_LIST_EVENT) => false,
            Some(ENCRYPTION_EVENT) => return Err(invalid_log("the server encrypted it (encrypt_binlog)")),
            _ => self.forwards_transaction,
        };
        self.begin_event(length, is_forwarded)
    }

    /// Starts to forward or skip an event of this length.
    fn begin_event(&mut self, length: u64, is_forwarded: bool) -> io::Result<()> {
        if is_forwarded {
            self.output.write_all(&self.head)?;
        }
        self.remaining = length - self.head.len() as u64;
        self.offset += length;
        self.is_forwarded = is_forwarded;
        self.head.clear();
        self.head_bytes_needed = HEADER_BYTES;
        Ok(())
    }
}

impl<W: Write> Write for BinlogFilter<'_, W> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.remaining > 0 {
            let taken = bytes.len().min(usize::try_from(self.remaining).unwrap_or(usize::MAX));
            if self.is_forwarded {
                self.output.write_all(&bytes[..taken])?;
            }
            self.remaining -= taken as u64;
            return Ok(taken);
        }
        let taken = bytes.len().min(self.head_bytes_needed - self.head.len());
        self.head.extend_from_slice(&bytes[..taken]);
        if self.head.len() == self.head_bytes_needed {
            self.classify()?;
        }
        Ok(taken)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.output.flush()
    }
}

pub(crate) fn invalid_log(reason: &str) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, format!("the binary log cannot be read: {reason}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn event(at_s: u32, kind: u8, server: u32, body: &[u8]) -> Vec<u8> {
        let mut event = at_s.to_le_bytes().to_vec();
        event.push(kind);
        event.extend(server.to_le_bytes());
        event.extend((HEADER_BYTES as u32 + body.len() as u32).to_le_bytes());
        event.extend([0; 6]);
        event.extend(body);
        event
    }

    /// A transaction whose data are its own name.
    fn transaction(at_s: u32, domain: u32, server: u32, number: u64) -> Vec<u8> {
        let name = format!("<{domain}-{server}-{number}>");
        let begin = [&number.to_le_bytes()[..], &domain.to_le_bytes(), &[0; 7]].concat();
        [
            event(at_s, GTID_EVENT, server, &begin),
            event(at_s, 23, server, name.as_bytes()),
            event(at_s, 16, server, b"x"),
        ]
        .concat()
    }

    fn log() -> Vec<u8> {
        let events = [
            MAGIC.to_vec(),
            event(100, FORMAT_EVENT, 1, b"format"),
            event(100, GTID_LIST_EVENT, 1, b"list"),
            transaction(100, 0, 1, 7),
            transaction(101, 0, 1, 8),
            transaction(102, 1, 2, 3),
            transaction(103, 0, 2, 9),
            event(104, ROTATE_EVENT, 1, b"next"),
        ];
        events.concat()
    }

    /// Returns the forwarded transactions, the final GTID position and the replay range.
    fn run_filter(
        position: &str,
        is_same_host: bool,
        until: &RecoveryTarget,
        from: u64,
    ) -> (Vec<String>, String, ReplayRange) {
        let mut window = ReplayRange::new(&Position::parse(position), is_same_host, until).unwrap();
        let mut filter = BinlogFilter::new(Vec::new(), &mut window, from);
        // The chunks do not align with events.
        for chunk in log().chunks(7) {
            filter.write_all(chunk).unwrap();
        }
        let forwarded = filter.finish().unwrap();
        assert!(forwarded.starts_with(&MAGIC) && !forwarded.ends_with(b"next"));
        let text = String::from_utf8_lossy(&forwarded).into_owned();
        let names = text.split('<').skip(1).filter_map(|t| Some(t.split_once('>')?.0.to_owned())).collect();
        (names, window.gtid(), window)
    }

    #[test]
    fn transactions_in_the_backup_are_not_replayed() {
        let latest = RecoveryTarget::Latest;
        let (names, gtid, window) = run_filter("mariadb-bin.000004\t500\t0-1-7", false, &latest, 0);
        assert_eq!((names.join(" "), gtid.as_str()), ("0-1-8 1-2-3 0-2-9".to_owned(), "0-2-9,1-2-3"));
        assert_eq!((window.reached_s, window.transactions, window.ended()), (Some(103), 3, false));
        let third = log().windows(5).position(|w| w == b"<1-2-").unwrap() as u64 - 60;
        let (names, ..) = run_filter("mariadb-bin.000004\t500\t0-1-7", true, &latest, third);
        assert_eq!(names, ["1-2-3", "0-2-9"], "the byte offset applies to the host's own logs");
        assert_eq!(run_filter("", false, &latest, 0).0.len(), 4, "nothing was logged before the backup");
    }

    #[test]
    fn replay_stops_at_the_recovery_target() {
        let until = |until: RecoveryTarget| run_filter("a.000004\t500\t0-1-7", false, &until, 0);
        let (names, gtid, window) = until(RecoveryTarget::Time(102));
        assert_eq!((names, gtid.as_str(), window.ended()), (vec!["0-1-8".to_owned()], "0-1-8", true));
        let (names, _, window) = until(RecoveryTarget::Gtid("0-1-8".into()));
        assert_eq!((names, window.missed_target()), (vec!["0-1-8".to_owned()], false));
        assert_eq!(until(RecoveryTarget::Gtid("0-1-8,1-2-3".into())).0, ["0-1-8", "1-2-3"]);
        assert_eq!(until(RecoveryTarget::Gtid("0-1-7".into())).0.len(), 0, "the backup already has it");
        assert!(until(RecoveryTarget::Gtid("0-1-70".into())).2.missed_target());
        let before =
            ReplayRange::new(&Position::parse("a.000004\t500\t0-1-7"), true, &RecoveryTarget::Gtid("0-1-6".into()));
        assert_eq!(before.err(), Some(UnreachableTarget::BeforeBackup));
    }

    #[test]
    fn no_domain_is_replayed_beyond_its_target() {
        for (target, expected, missed) in [
            ("0-1-7,1-2-3", "1-2-3", false),
            ("0-1-8,1-2-2", "0-1-8", false),
            ("0-1-8,1-2-4", "0-1-8 1-2-3", true),
            // Domain 5 is local to another member.
            ("0-1-7,5-1-2", "", false),
            ("0-1-8,1-2-3,5-1-2", "0-1-8 1-2-3", false),
            ("0-2-9,5-1-2", "0-1-8 1-2-3 0-2-9", true),
            ("5-1-2", "0-1-8 1-2-3 0-2-9", true),
        ] {
            let (names, _, window) = run_filter("a.000004\t500\t0-1-7", false, &RecoveryTarget::Gtid(target.into()), 0);
            assert_eq!((names.join(" ").as_str(), window.missed_target()), (expected, missed), "{target}");
        }
    }

    #[test]
    fn truncated_encrypted_and_invalid_logs_are_rejected() {
        let read = |bytes: &[u8]| {
            let mut window = ReplayRange::new(&Position::default(), false, &RecoveryTarget::Latest).unwrap();
            let mut filter = BinlogFilter::new(io::sink(), &mut window, 0);
            filter.write_all(bytes).and_then(|()| filter.finish().map(|_| ()))
        };
        read(&log()).unwrap();
        let encrypted = [&log()[..], &event(1, ENCRYPTION_EVENT, 1, b"key")].concat();
        for bytes in [&b""[..], b"text", &log()[..log().len() - 1], &encrypted, &[&MAGIC[..], &[0; 19]].concat()] {
            assert_eq!(read(bytes).unwrap_err().kind(), io::ErrorKind::InvalidData);
        }
    }
}
