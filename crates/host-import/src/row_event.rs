//! Wraps the source's row events in `BINLOG` statements. Only the schema name changes; the target decodes the rows.

use std::io;
use std::ops::Range;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use mysql::binlog::events::{BinlogEventHeader, Event, UpdateRowsEventV1};
use mysql::binlog::{BinlogVersion, EventType};

/// The byte range of the size field in an event header.
const SIZE_FIELD: Range<usize> = 9..13;
/// Table map and row events begin with the table's ID in six bytes and two bytes of flags.
const FLAGS_OFFSET: usize = 6;
const SCHEMA_LENGTH_OFFSET: usize = 8;
const END_OF_STATEMENT: u8 = 1;

pub(crate) fn table_id(rows: &Event) -> Option<u64> {
    let mut id = [0; 8];
    id[..FLAGS_OFFSET].copy_from_slice(rows.data().get(..FLAGS_OFFSET)?);
    Some(u64::from_le_bytes(id))
}

/// Whether the event is an update that omits columns of the new rows, in the format that MariaDB writes.
pub(crate) fn is_partial_mariadb_update(rows: &Event) -> io::Result<bool> {
    if !matches!(rows.header().event_type(), Ok(EventType::UPDATE_ROWS_EVENT_V1)) {
        return Ok(false);
    }
    let update: UpdateRowsEventV1<'_> = rows.read_event()?;
    Ok(!update.columns_after_image().all())
}

/// The `BINLOG` statement with the format description, which must precede the row events.
pub(crate) fn format_statement(description: &Event) -> io::Result<String> {
    Ok(statement(&bytes(description)?))
}

/// The table map event, with its schema name replaced.
pub(crate) fn redirect(map: &Event, schema: &str) -> io::Result<Vec<u8>> {
    let data = map.data();
    let rest =
        data.get(SCHEMA_LENGTH_OFFSET).and_then(|length| data.get(SCHEMA_LENGTH_OFFSET + 1 + usize::from(*length)..));
    let (Some(rest), Ok(length)) = (rest, u8::try_from(schema.len())) else { return Err(damaged()) };
    with_data(map, &[&data[..SCHEMA_LENGTH_OFFSET], &[length], schema.as_bytes(), rest].concat())
}

/// Wraps one row event in its own statement, because the source's statement may also change skipped tables.
pub(crate) fn rows_statement(map: &[u8], rows: &Event) -> io::Result<String> {
    let mut data = rows.data().to_vec();
    *data.get_mut(FLAGS_OFFSET).ok_or_else(damaged)? |= END_OF_STATEMENT;
    Ok(statement(&[map, &with_data(rows, &data)?].concat()))
}

fn with_data(event: &Event, data: &[u8]) -> io::Result<Vec<u8>> {
    // The library recalculates the checksum, so comparing it verifies the received event.
    let mut bytes = bytes(event)?;
    let checksum = event.checksum();
    if checksum.is_some_and(|checksum| !bytes.ends_with(&checksum)) {
        return Err(damaged());
    }
    bytes.truncate(BinlogEventHeader::LEN);
    bytes.extend(data);
    let size = u32::try_from(bytes.len() + checksum.map_or(0, |checksum| checksum.len())).map_err(|_| damaged())?;
    bytes[SIZE_FIELD].copy_from_slice(&size.to_le_bytes());
    if checksum.is_some() {
        let mut crc = flate2::Crc::new();
        crc.update(&bytes);
        bytes.extend(crc.sum().to_le_bytes());
    }
    Ok(bytes)
}

fn bytes(event: &Event) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    event.write(BinlogVersion::Version4, &mut bytes).map(|()| bytes)
}

fn statement(events: &[u8]) -> String {
    format!("BINLOG '{}'", STANDARD.encode(events))
}

fn damaged() -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, "a binary log event is damaged")
}
