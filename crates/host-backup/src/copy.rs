//! Copies tables from the restored server into the staging schemas of the live one, and verifies every row.

use host_database::copy::target::{MAX_PACKET_BYTES, NOT_WRITER, Target};
use host_database::copy::{self, CopyError, Monitor, Policy, TableError, TablePair};
use host_database::mariadb::{SOCKET, Session, applier_zone, literal, quote};
use host_system::Error;
use wire::Note;
use wire::database::import::TableId;

use super::progress;
use super::scratch::{STATEMENT_TIMEOUT, ScratchServer};

/// Few parallel jobs, because the live server keeps serving clients.
const JOBS: usize = 2;
/// The long write timeout lets the live server delay reading a result while its replicas catch up.
const SETTINGS: &str = "SET NAMES utf8mb4, SESSION sql_mode = '', net_write_timeout = 3600";

struct Progress;

impl Monitor for Progress {
    fn checkpoint(&self) -> Result<(), Error> {
        Ok(())
    }

    fn advance(&self, _tables: u64, bytes: u64) {
        progress::advance(bytes);
    }
}

/// Copies each schema of the restored server, without its views, into the staging schema that is paired with it.
/// Returns the tables whose stored generated columns now have other values.
pub(super) fn copy(host: &str, scratch: &ScratchServer, schemas: &[(&str, String)]) -> Result<Vec<TableId>, Error> {
    let target = Target { socket: SOCKET.to_owned(), host: host.to_owned() };
    let open = |_| -> Result<Session, Error> {
        let mut session = Session::open_with_packet(&scratch.socket(), STATEMENT_TIMEOUT, MAX_PACKET_BYTES)?;
        session.execute(SETTINGS)?;
        Ok(session)
    };
    let mut sources = (0..JOBS).map(open).collect::<Result<Vec<_>, _>>()?;
    progress::start_stage("load");
    let copied = create_tables(&mut sources[0], &target, schemas).map_err(CopyError::Other).and_then(|pairs| {
        progress::start_stage_with_total("load", pairs.iter().map(|pair| pair.data_bytes).sum());
        copy::synchronize(&mut sources, &target, &pairs, Policy::Tolerant, &Progress)
    });
    copied.map(|report| report.recomputed).map_err(to_restore_error)
}

/// Creates the empty tables in the staging schemas, and returns those that store rows.
fn create_tables(source: &mut Session, target: &Target, schemas: &[(&str, String)]) -> Result<Vec<TablePair>, Error> {
    let (mut live, mut pairs) = (target.bulk_writer()?, Vec::new());
    // Definitions are printed and parsed in the live server's time zone, which its other members use too.
    let zone: String = live.first("SELECT @@SESSION.time_zone")?.unwrap_or_default();
    source.execute(&format!("SET SESSION time_zone = {}", literal(&zone)))?;
    applier_zone::reset(&mut live)?;
    live.execute("SET SESSION foreign_key_checks = 0")?;
    for (schema, staging_schema) in schemas {
        live.execute(&format!("CREATE DATABASE IF NOT EXISTS {}", quote(staging_schema)))?;
        live.execute(&format!("USE {}", quote(staging_schema)))?;
        source.execute(&format!("USE {}", quote(schema)))?;
        let tables: Vec<(String, String, Option<String>, Option<u64>)> = source.rows(&format!(
            "SELECT table_name, table_type, engine, data_length FROM information_schema.tables \
             WHERE table_schema = {} AND table_type <> 'VIEW'",
            literal(schema)
        ))?;
        for (table, kind, engine, bytes) in tables {
            live.execute(&definition(source, &table, if kind == "SEQUENCE" { "SEQUENCE" } else { "TABLE" })?)?;
            // A MERGE table only exposes the rows of other tables.
            if engine.as_deref() != Some("MRG_MyISAM") {
                let id = TableId { schema: (*schema).to_owned(), table };
                let (staging_schema, data_bytes) = (staging_schema.clone(), bytes.unwrap_or(0));
                pairs.push(TablePair { id, staging_schema, data_bytes, is_stable: true });
            }
        }
    }
    Ok(pairs)
}

fn definition(source: &mut Session, table: &str, keyword: &str) -> Result<String, Error> {
    let name = quote(table);
    let (_, create): (Vec<u8>, Vec<u8>) = source.first(&format!("SHOW CREATE {keyword} {name}"))?.unwrap_or_default();
    let query = |sql: &str| source.first::<Option<String>>(sql).map(Option::flatten);
    Ok(import::restore_literals(String::from_utf8_lossy(&create).into_owned(), &name, query)?)
}

fn to_restore_error(error: CopyError) -> Error {
    let (table, fault) = match error {
        CopyError::Table(table, fault) => (table, fault),
        CopyError::Source(error) => return error.into(),
        CopyError::Other(error) if error.note().code == NOT_WRITER => {
            return Error::Noted(Note::new("backup-load-not-writable"));
        }
        CopyError::Other(error) => return error,
    };
    let differs = |names: &[String]| Note::new("restore-rows-differ").with("names", names.join(", "));
    let note = match fault {
        TableError::Rejected(error) => Note::new("restore-rows-rejected").with("error", error),
        TableError::TransactionHistory => Note::new("restore-rows-transaction-history"),
        TableError::ValuesDiffer { columns: names, .. } | TableError::IndexesDiffer(names) => differs(&names),
        TableError::ColumnsDiffer | TableError::RowCountMismatch { .. } => Note::new("restore-rows-incomplete"),
    };
    Error::Noted(note.with("table", table))
}
