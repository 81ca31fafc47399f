//! Applies the source's binary log to the staged tables.
//!
//! The position is committed together with the rows, so each event is applied exactly once, also after a failover. A change
//! that cannot be applied makes its tables stale: their events are skipped until the tables are synchronized again.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{BuildHasher, RandomState};
use std::time::{Duration, Instant};

use host_database::mariadb::SessionError;
use host_system::Error;
use import::lexer;
use mysql::binlog::EventType;
use mysql::binlog::events::{Event, QueryEvent, RotateEvent, TableMapEvent};
use mysql::{BinlogRequest, BinlogStream};
use wire::database::external::ExternalServer;
use wire::database::import::{Position, TableId};

use crate::record::{self, Cursor, POSITION, STALE};
use crate::statement::{self, Effect};
use crate::worker::ActiveImport;
use crate::{row_event, source};

/// Several of the source's transactions share one on the target, up to these limits.
const BATCH_BYTES: usize = 1 << 20;
const BATCH_TIME: Duration = Duration::from_millis(200);
/// The error code for a binlog that is purged or damaged, or has no such position.
const LOG_UNAVAILABLE: u16 = 1236;
/// MariaDB's annotation, checkpoint, GTID, GTID list and encryption events, and MySQL's second heartbeat and tagged GTID.
const IGNORED_EVENT_TYPES: [u8; 7] = [160, 161, 162, 163, 164, 41, 42];

pub(crate) struct Follower {
    events: BinlogStream,
    /// The end of the last event that was read.
    cursor: Cursor,
    has_format: bool,
    /// The tables of the current transaction by ID, each with its table map event, rewritten for staging.
    maps: BTreeMap<u64, (TableId, Vec<u8>)>,
}

/// Why the log must be read again from the committed position.
enum FollowError {
    Rejected(TableId, String),
    LogLost(String),
    Failed(Error),
}

impl From<Error> for FollowError {
    fn from(error: Error) -> Self {
        Self::Failed(error)
    }
}

impl From<SessionError> for FollowError {
    fn from(error: SessionError) -> Self {
        Self::Failed(error.into())
    }
}

impl From<std::io::Error> for FollowError {
    fn from(error: std::io::Error) -> Self {
        Self::LogLost(error.to_string())
    }
}

impl Follower {
    fn connect(server: &ExternalServer, cursor: &Cursor) -> Result<Self, FollowError> {
        let mut session = source::open_short(server)?;
        if source::identity(&mut session)? != cursor.server {
            return Err(FollowError::LogLost("another server answers at the address".to_owned()));
        }
        // MariaDB would otherwise rewrite its own events, and MySQL 8.4 reads the checksum setting under this name.
        let settings = "SET @mariadb_slave_capability = 4, @source_binlog_checksum = 'ALL'";
        session.execute(settings).map_err(source::error)?;
        // The source disconnects a replica with the same ID, so the ID is random and in a rarely used range.
        let id = u32::try_from(RandomState::new().hash_one(0) >> 35).unwrap_or(0) | 0xE000_0000;
        let Position { file, offset } = &cursor.position;
        let request = BinlogRequest::new(id).with_filename(file.as_bytes()).with_pos(*offset);
        let events = session.into_connection().get_binlog_stream(request).map_err(source::error)?;
        Ok(Self { events, cursor: cursor.clone(), has_format: false, maps: BTreeMap::new() })
    }

    fn next(&mut self) -> Result<Event, FollowError> {
        match self.events.next() {
            Some(Ok(event)) => Ok(event),
            Some(Err(mysql::Error::MySqlError(error))) if error.code == LOG_UNAVAILABLE => {
                Err(FollowError::LogLost(error.message))
            }
            Some(Err(error)) => Err(source::error(error).into()),
            None => {
                Err(source::error(SessionError::Unresponsive("the server closed the connection".to_owned())).into())
            }
        }
    }
}

impl ActiveImport<'_> {
    /// Applies the log up to `end`, which is the end of a transaction. Afterwards every table is either stale or at `end`.
    pub fn follow(&mut self, end: &Cursor) -> Result<(), Error> {
        loop {
            let Err(cause) = self.try_follow(end) else { return Ok(()) };
            self.reload()?;
            match cause {
                FollowError::Rejected(table, error) => {
                    tracing::warn!(%table, error, "cannot apply a change; the table will be synchronized");
                    if !self.rejected.insert(table.clone()) {
                        self.defer([table.clone()])?;
                    }
                    self.mark_stale([table])?;
                }
                FollowError::LogLost(error) => {
                    tracing::warn!(error, "cannot continue in the binary log; all tables will be synchronized");
                    self.mark_all_stale()?;
                }
                FollowError::Failed(error) => return Err(error),
            }
        }
    }

    fn try_follow(&mut self, end: &Cursor) -> Result<(), FollowError> {
        let Some(cursor) = self.cursor.clone().filter(|_| !self.is_all_stale()) else {
            self.follower = None;
            return Ok(self.save_cursor(Some(end.clone()))?);
        };
        if cursor.server != end.server || !end.position.has_reached(&cursor.position) {
            return Err(FollowError::LogLost("the log was reset, or belongs to another server".to_owned()));
        }
        while self.cursor.as_ref().is_some_and(|cursor| !cursor.position.has_reached(&end.position)) {
            let mut follower = match self.follower.take() {
                Some(follower) => follower,
                None => Follower::connect(self.source()?, &cursor)?,
            };
            self.apply_batch(&mut follower, &end.position)?;
            self.follower = Some(follower);
        }
        Ok(())
    }

    fn apply_batch(&mut self, follower: &mut Follower, end: &Position) -> Result<(), FollowError> {
        let (started, mut bytes) = (Instant::now(), 0);
        self.session.execute("BEGIN")?;
        while !follower.cursor.position.has_reached(end) {
            self.control.check_cancelled()?;
            let event = follower.next()?;
            bytes += event.data().len();
            if self.apply(follower, &event)? && (bytes > BATCH_BYTES || started.elapsed() > BATCH_TIME) {
                break;
            }
        }
        follower.maps.clear();
        self.save_cursor(Some(follower.cursor.clone()))?;
        self.session.execute("COMMIT")?;
        self.report_lag();
        Ok(())
    }

    /// Returns whether the event ends a transaction.
    fn apply(&mut self, follower: &mut Follower, event: &Event) -> Result<bool, FollowError> {
        use EventType::*;
        let (header, position) = (event.header(), &mut follower.cursor.position);
        // Artificial and repeated events have no position.
        if follower.has_format {
            position.offset = position.offset.max(header.log_pos().into());
        }
        match header.event_type() {
            Ok(XID_EVENT) => return Ok(true),
            Ok(QUERY_EVENT) => {
                let query: QueryEvent<'_> = event.read_event()?;
                match statement::effect(query.query_raw(), &query.schema(), &self.plan) {
                    Effect::None => {}
                    Effect::Commit => return Ok(true),
                    Effect::Tables(tables) => self.mark_stale(tables)?,
                    Effect::AllTables => self.skip_event(event, position)?,
                }
            }
            // The first Rotate event only repeats the requested position.
            Ok(ROTATE_EVENT) if follower.has_format => {
                let rotate: RotateEvent<'_> = event.read_event()?;
                *position = Position { file: rotate.name().into_owned(), offset: rotate.position() };
            }
            Ok(FORMAT_DESCRIPTION_EVENT) => {
                position.offset = position.offset.max(header.log_pos().into());
                follower.has_format = true;
                match self.session.execute(&row_event::format_statement(event)?) {
                    Err(SessionError::Refused(error)) => return Err(FollowError::LogLost(error.to_string())),
                    result => result.map(drop)?,
                }
            }
            Ok(TABLE_MAP_EVENT) => self.record_table_map(follower, event)?,
            Ok(
                WRITE_ROWS_EVENT_V1
                | UPDATE_ROWS_EVENT_V1
                | DELETE_ROWS_EVENT_V1
                | WRITE_ROWS_EVENT
                | UPDATE_ROWS_EVENT
                | DELETE_ROWS_EVENT
                | PARTIAL_UPDATE_ROWS_EVENT,
            ) => self.apply_rows(follower, event)?,
            Ok(
                ROTATE_EVENT | STOP_EVENT | HEARTBEAT_EVENT | IGNORABLE_EVENT | ROWS_QUERY_EVENT | GTID_EVENT
                | ANONYMOUS_GTID_EVENT | PREVIOUS_GTIDS_EVENT,
            ) => {}
            _ if IGNORED_EVENT_TYPES.contains(&header.event_type_raw()) => {}
            _ => self.skip_event(event, position)?,
        }
        Ok(false)
    }

    /// Skips an event that may have changed any table. Its text is not logged, because it can contain secrets.
    fn skip_event(&mut self, event: &Event, end: &Position) -> Result<(), Error> {
        if !self.is_all_stale() {
            let event_type = event.header().event_type_raw();
            tracing::warn!(event_type, ?end, "cannot follow a statement or event; all tables will be synchronized");
        }
        self.mark_all_stale()
    }

    fn record_table_map(&mut self, follower: &mut Follower, event: &Event) -> Result<(), FollowError> {
        let map: TableMapEvent<'_> = event.read_event()?;
        let table = TableId { schema: map.database_name().into_owned(), table: map.table_name().into_owned() };
        // With `lower_case_table_names=2`, the log spells a name differently from the definitions.
        if !self.tables.contains(&table) {
            let is_same = |id: &&TableId| {
                id.schema.eq_ignore_ascii_case(&table.schema) && id.table.eq_ignore_ascii_case(&table.table)
            };
            let same: Vec<_> = self.tables.iter().filter(is_same).cloned().collect();
            self.mark_stale(same)?;
        }
        // A table that was created after the plan is copied when the definitions are read again.
        match self.staging.schema(&table.schema).filter(|_| self.tables.contains(&table)) {
            Some(schema) => follower.maps.insert(map.table_id(), (table, row_event::redirect(event, &schema)?)),
            None => follower.maps.remove(&map.table_id()),
        };
        Ok(())
    }

    fn apply_rows(&mut self, follower: &Follower, event: &Event) -> Result<(), FollowError> {
        let Some((table, map)) = row_event::table_id(event).and_then(|id| follower.maps.get(&id)) else {
            return Ok(());
        };
        if self.stale.contains(table) {
            return Ok(());
        }
        if self.is_deferred(table) {
            return Ok(self.mark_stale([table.clone()])?);
        }
        // In a partial row image, MariaDB (unlike MySQL) omits stored generated columns, and the target would keep
        // their old values.
        if row_event::is_partial_mariadb_update(event)? && self.has_stored_generated_column(table) {
            let error = "the update may omit a stored generated column, because binlog_row_image is not FULL";
            return Err(FollowError::Rejected(table.clone(), error.to_owned()));
        }
        self.unverified.insert(table.clone());
        match self.session.execute(&row_event::rows_statement(map, event)?) {
            // A lock conflict does not mean that the event is invalid.
            Err(error) if error.is_lock_conflict() => Err(error.into()),
            Err(SessionError::Refused(error)) => Err(FollowError::Rejected(table.clone(), error.to_string())),
            Err(SessionError::NoSuchTable(error)) => Err(FollowError::Rejected(table.clone(), error)),
            result => Ok(result.map(drop)?),
        }
    }

    fn has_stored_generated_column(&self, id: &TableId) -> bool {
        let schema = self.plan.schemas.iter().find(|schema| schema.name == id.schema);
        let table = schema.and_then(|schema| schema.tables.iter().find(|table| table.name == id.table));
        table
            .is_some_and(|table| lexer::tokens(&table.create).any(|token| token.is("STORED") || token.is("PERSISTENT")))
    }

    /// Marks these tables stale, and also those linked by foreign keys, which cascade without log events and are
    /// checked against other tables.
    pub fn mark_stale(&mut self, tables: impl IntoIterator<Item = TableId>) -> Result<(), Error> {
        let new: Vec<_> = tables.into_iter().filter(|table| !self.stale.contains(table)).collect();
        if new.is_empty() {
            return Ok(());
        }
        for table in &new {
            tracing::info!(%table, "the table is stale until it is synchronized");
        }
        let stale = &self.stale | &import::connected_tables(&self.plan, new);
        self.save_stale(stale)
    }

    pub fn mark_all_stale(&mut self) -> Result<(), Error> {
        if self.is_all_stale() { Ok(()) } else { self.save_stale(self.tables.clone()) }
    }

    fn is_all_stale(&self) -> bool {
        self.stale.is_superset(&self.tables)
    }

    pub fn save_stale(&mut self, stale: BTreeSet<TableId>) -> Result<(), Error> {
        record::write(&mut self.session, self.token, STALE, &stale)?;
        self.stale = stale;
        Ok(())
    }

    pub fn save_cursor(&mut self, cursor: Option<Cursor>) -> Result<(), Error> {
        if cursor != self.cursor {
            record::write(&mut self.session, self.token, POSITION, &cursor)?;
            self.cursor = cursor;
        }
        Ok(())
    }
}
