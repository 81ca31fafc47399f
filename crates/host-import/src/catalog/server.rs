//! Reads a server's settings, the source's replication channels, and the import account's grants.

use std::collections::BTreeMap;

use host_database::mariadb::{Session, SessionError};
use import::{NAMED_TIME_ZONES, UTC_OFFSETS};
use wire::database::import::{Flavor, SourceServer, Upstream};

use super::{Row, field, query_first_supported};

/// A variable's name in some versions, and the name that the pre-import check uses.
const ALIASES: [(&str, &str); 2] =
    [("tx_isolation", "transaction_isolation"), ("log_replica_updates", "log_slave_updates")];

pub(super) fn variables(session: &mut Session) -> Result<BTreeMap<String, String>, SessionError> {
    let names = import::variable_names().collect::<Vec<_>>().join("', '");
    let rows = session.named_rows(&format!("SHOW GLOBAL VARIABLES WHERE Variable_name IN ('{names}')"))?;
    let entry = |row: &Row| {
        let name = field(row, "variable_name");
        let name = ALIASES.into_iter().find(|(alias, _)| *alias == name).map_or(name, |(_, name)| name);
        (name.to_owned(), field(row, "value").to_owned())
    };
    let mut variables: BTreeMap<String, String> = rows.iter().map(entry).collect();

    let [january, july] = [15, 196].map(|day| {
        let date = format!("CAST(MAKEDATE(YEAR(NOW()), {day}) AS DATETIME)");
        format!("TIMESTAMPDIFF(MINUTE, {date}, CONVERT_TZ({date}, '+00:00', @@GLOBAL.time_zone))")
    });
    let derived = session.named_rows(&format!(
        "SELECT CONCAT({january}, ' ', {july}) AS {UTC_OFFSETS}, \
         CONVERT_TZ(NOW(), '+00:00', 'Europe/London') IS NOT NULL AS {NAMED_TIME_ZONES}"
    ))?;
    variables.extend(derived.into_iter().flatten());
    Ok(variables)
}

pub(super) fn identify(session: &mut Session) -> Result<SourceServer, SessionError> {
    let (version, account): (String, String) = session.first("SELECT VERSION(), CURRENT_USER()")?.unwrap_or_default();
    let flavor = if version.contains("MariaDB") { Flavor::MariaDb } else { Flavor::MySql };
    Ok(SourceServer { flavor, version, account, is_live: true, ..SourceServer::default() })
}

pub(super) fn inspect(session: &mut Session, server: &mut SourceServer) -> Result<(), SessionError> {
    server.variables = variables(session)?;
    let cipher = query_first_supported(session, &["SHOW SESSION STATUS LIKE 'Ssl\\_cipher'"])?;
    server.is_encrypted = cipher.iter().any(|row| !field(row, "value").is_empty());
    // This form includes the privileges of active roles.
    server.grants = session.column::<String>("SHOW GRANTS")?.iter().map(|it| import::without_credentials(it)).collect();

    // Amazon RDS purges the log by this setting, where NULL means as soon as possible.
    let retention = "SELECT IFNULL(value, 0) AS rds_log_retention_hours FROM mysql.rds_configuration \
         WHERE name = 'binlog retention hours'";
    server.variables.extend(query_first_supported(session, &[retention])?.into_iter().flatten());

    for log in query_first_supported(session, &["SHOW MASTER STATUS", "SHOW BINARY LOG STATUS"])? {
        let schemas = |name: &str| -> Vec<String> {
            field(&log, name).split(',').filter(|schema| !schema.is_empty()).map(str::to_owned).collect()
        };
        (server.logged_schemas, server.unlogged_schemas) = (schemas("binlog_do_db"), schemas("binlog_ignore_db"));
    }
    for channel in
        query_first_supported(session, &["SHOW ALL SLAVES STATUS", "SHOW REPLICA STATUS", "SHOW SLAVE STATUS"])?
    {
        let either = |old: &str, new: &str| [field(&channel, old), field(&channel, new)].concat();
        server.upstreams.push(Upstream {
            host: either("master_host", "source_host"),
            server_id: either("master_server_id", "source_server_id"),
            is_receiving: either("slave_io_running", "replica_io_running") != "No",
        });
    }
    Ok(())
}
