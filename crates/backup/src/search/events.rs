//! Extracts the statements from the bytes of a binary log as they arrive. Row events are skipped without being read, so
//! memory is bounded and row data can never match.
//!
//! The layout is that of the MariaDB Knowledge Base: `QUERY_EVENT`, `GTID_EVENT`, `GTID_LIST_EVENT` and
//! `FORMAT_DESCRIPTION_EVENT`.

use std::io::{self, Read, Write};

use flate2::read::ZlibDecoder;

use super::tokens::Quoting;
use crate::replay_range::{
    ENCRYPTION_EVENT, FORMAT_EVENT, GTID_EVENT, GTID_LIST_EVENT, Gtid, GtidPosition, HEADER_BYTES, MAGIC, invalid_log,
};

const QUERY_EVENT: u8 = 2;
/// A query event that was written with `log_bin_compress`.
const COMPRESSED_QUERY_EVENT: u8 = 165;
/// The fields are: thread ID, duration, schema name length, error code and status variables length.
const QUERY_HEADER_BYTES: usize = 13;
const CHECKSUM_BYTES: usize = 4;
/// The upper four bits of a GTID list's count are flags.
const LIST_COUNT_MASK: u64 = (1 << 28) - 1;
/// The fields are: domain ID, server ID and sequence number.
const LIST_ENTRY_BYTES: usize = 16;
/// Only this much of an event is examined. That is enough for a `DROP TABLE` of thousands of tables.
const MAX_EXAMINED_BYTES: usize = 1 << 20;

const ANSI_QUOTES: u64 = 1 << 2;
const NO_BACKSLASH_ESCAPES: u64 = 1 << 20;

/// The transaction that an event belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Transaction {
    pub at_s: i64,
    pub gtid: Gtid,
}

pub(super) struct Query<'e> {
    pub transaction: Transaction,
    /// The GTID position just before the transaction. In the transaction's domain, the sequence number is one lower. A
    /// replay stops there, even if no transaction has that number.
    pub before: &'e GtidPosition,
    pub schema: &'e str,
    pub sql: &'e str,
    pub quoting: Quoting,
}

/// Calls `on_query` for each statement in the log that is written to it.
pub(super) struct Scanner<F> {
    on_query: F,
    /// The part of the current event that is examined, and its final length.
    event: Vec<u8>,
    bytes_needed: usize,
    /// The bytes of the last event that remain to be skipped.
    bytes_to_skip: usize,
    has_magic: bool,
    has_checksums: bool,
    transaction: Option<Transaction>,
    before: GtidPosition,
}

fn read_le(bytes: &[u8], from: usize, length: usize) -> Option<u64> {
    Some(bytes.get(from..from + length)?.iter().rev().fold(0, |number, byte| number << 8 | u64::from(*byte)))
}

impl<F: FnMut(Query<'_>)> Scanner<F> {
    pub fn new(on_query: F) -> Self {
        let (event, needed, before) = (Vec::new(), MAGIC.len(), GtidPosition::new());
        Self {
            on_query,
            event,
            bytes_needed: needed,
            bytes_to_skip: 0,
            has_magic: false,
            has_checksums: false,
            transaction: None,
            before,
        }
    }

    pub fn finish(self) -> io::Result<()> {
        let complete = self.has_magic && self.event.is_empty() && self.bytes_to_skip == 0;
        if complete { Ok(()) } else { Err(invalid_log("the file is truncated")) }
    }

    /// Examines the gathered bytes, or waits for more of the event.
    fn advance(&mut self) -> io::Result<()> {
        if self.has_magic {
            let length = read_le(&self.event, 9, 4).and_then(|length| usize::try_from(length).ok());
            let length = length.filter(|length| *length >= HEADER_BYTES);
            let (length, kind) = length
                .zip(self.event.get(4).copied())
                .ok_or_else(|| invalid_log("an event is shorter than its header"))?;
            let wanted = match kind {
                FORMAT_EVENT | GTID_LIST_EVENT | GTID_EVENT | QUERY_EVENT | COMPRESSED_QUERY_EVENT => {
                    length.min(MAX_EXAMINED_BYTES)
                }
                ENCRYPTION_EVENT => return Err(invalid_log("the server encrypted it (encrypt_binlog)")),
                _ => HEADER_BYTES,
            };
            if self.event.len() < wanted {
                self.bytes_needed = wanted;
                return Ok(());
            }
            self.examine(kind, length).ok_or_else(|| invalid_log("an event is malformed"))?;
            self.bytes_to_skip = length - wanted;
        } else if self.event != MAGIC {
            return Err(invalid_log("the file is not a binary log"));
        }
        self.event.clear();
        (self.has_magic, self.bytes_needed) = (true, HEADER_BYTES);
        Ok(())
    }

    fn examine(&mut self, kind: u8, length: usize) -> Option<()> {
        let event = self.event.as_slice();
        let read_u32 = |from| u32::try_from(read_le(event, from, 4)?).ok();
        match kind {
            // This event ends with the checksum algorithm and a checksum, even if the other events have none.
            FORMAT_EVENT => self.has_checksums = *event.get(length - CHECKSUM_BYTES - 1)? == 1,
            // The state at the start of the log. Of a domain's servers, the one that wrote last is listed last.
            GTID_LIST_EVENT => {
                for index in 0..usize::try_from(read_le(event, HEADER_BYTES, 4)? & LIST_COUNT_MASK).ok()? {
                    let at = HEADER_BYTES + 4 + index * LIST_ENTRY_BYTES;
                    let gtid =
                        Gtid { domain: read_u32(at)?, server: read_u32(at + 4)?, number: read_le(event, at + 8, 8)? };
                    self.before.insert(gtid.domain, gtid);
                }
            }
            GTID_EVENT => {
                let gtid = Gtid {
                    domain: read_u32(HEADER_BYTES + 8)?,
                    server: read_u32(5)?,
                    number: read_le(event, HEADER_BYTES, 8)?,
                };
                self.before.extend(self.transaction.map(|last| (last.gtid.domain, last.gtid)));
                self.before.entry(gtid.domain).or_insert(gtid).number = gtid.number.saturating_sub(1);
                self.transaction = Some(Transaction { at_s: read_u32(0)?.into(), gtid });
            }
            QUERY_EVENT | COMPRESSED_QUERY_EVENT => {
                let Some(transaction) = self.transaction else { return Some(()) };
                let end = if self.has_checksums { length - CHECKSUM_BYTES } else { length };
                let body = event.get(HEADER_BYTES..end.min(event.len()))?;
                let variables_length = usize::try_from(read_le(body, 11, 2)?).ok()?;
                let (variables, rest) = body.get(QUERY_HEADER_BYTES..)?.split_at_checked(variables_length)?;
                let (schema, rest) = rest.split_at_checked(usize::from(*body.get(8)?))?;
                // The schema's name ends with a zero byte.
                let logged = rest.get(1..)?;
                let inflated = if kind == COMPRESSED_QUERY_EVENT { Some(inflate(logged)?) } else { None };
                let sql = String::from_utf8_lossy(inflated.as_deref().unwrap_or(logged));
                let schema = String::from_utf8_lossy(schema);
                (self.on_query)(Query {
                    transaction,
                    before: &self.before,
                    schema: &schema,
                    sql: &sql,
                    quoting: quoting(variables),
                });
            }
            _ => {}
        }
        Some(())
    }
}

/// The first byte gives the size of the length field. A zlib stream follows that field.
fn inflate(compressed: &[u8]) -> Option<Vec<u8>> {
    let stream = compressed.get(1 + usize::from(compressed.first()? & 0x07)..)?;
    let mut sql = Vec::new();
    // The stream of a long statement is truncated, but its beginning is enough.
    let _ = ZlibDecoder::new(stream).take(MAX_EXAMINED_BYTES as u64).read_to_end(&mut sql);
    (!sql.is_empty()).then_some(sql)
}

/// The server writes the flags (code 0, four bytes) first, and `sql_mode` (code 1, eight bytes) second.
fn quoting(variables: &[u8]) -> Quoting {
    let mode = match variables {
        [0, _, _, _, _, 1, mode @ ..] | [1, mode @ ..] => read_le(mode, 0, 8).unwrap_or(0),
        _ => 0,
    };
    Quoting { ansi_quotes: mode & ANSI_QUOTES != 0, no_backslash_escapes: mode & NO_BACKSLASH_ESCAPES != 0 }
}

impl<F: FnMut(Query<'_>)> Write for Scanner<F> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.bytes_to_skip > 0 {
            let skipped = bytes.len().min(self.bytes_to_skip);
            self.bytes_to_skip -= skipped;
            return Ok(skipped);
        }
        let taken = bytes.len().min(self.bytes_needed - self.event.len());
        self.event.extend_from_slice(&bytes[..taken]);
        if self.event.len() == self.bytes_needed {
            self.advance()?;
        }
        Ok(taken)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
