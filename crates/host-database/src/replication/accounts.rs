//! The objects that the agents maintain in the database: the replication account, and the heartbeat table.
//!
//! The account has no password: a replica authenticates with its host's certificate, from its host's address.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::time::Duration;

use components::agent_config::ReservedAccess;
use wire::database::replication::AGENT_ACCOUNT;

use super::{ReplicationHost, binary_log, route};
use crate::mariadb::{DATA_DIR, Session, SessionError, foreign_schemas, literal};

/// The replication account's user name. There is one account for each host's address.
pub(super) const REPLICA_USER: &str = "quorate_replica";
const QUERY_TIMEOUT: Duration = Duration::from_secs(5);

/// Creates the agent's account for when clients have taken all other connections. It has root's privileges, is valid
/// only from the host itself, and requires a cluster key that only the host's own services can read.
const CREATE_AGENT_ACCOUNT: [&str; 2] = [
    "CREATE USER IF NOT EXISTS 'quorate_agent'@'127.0.0.1' REQUIRE X509",
    "GRANT ALL PRIVILEGES ON *.* TO 'quorate_agent'@'127.0.0.1' WITH GRANT OPTION",
];

/// Counts the heartbeat table, which exists once the data has belonged to a primary. The schema alone proves nothing:
/// backups have a table there too.
const COUNT_HEARTBEAT_TABLE: &str =
    "SELECT COUNT(*) FROM information_schema.TABLES WHERE TABLE_SCHEMA = 'quorate' AND TABLE_NAME = 'canary'";

/// Creates the missing accounts and the heartbeat table. Only for the primary, because the statements are logged.
pub fn ensure_accounts(site: &ReplicationHost) -> Result<(), SessionError> {
    let mut session = Session::open(QUERY_TIMEOUT)?;
    let existing: Vec<String> = session
        .column(&format!("SELECT Host FROM mysql.user WHERE User = {} AND Select_priv = 'Y'", literal(REPLICA_USER)))?;
    // A running cluster whose heartbeat table was dropped keeps its log.
    if existing.is_empty() || !session.is_writable()? {
        initialize_binlog(&mut session)?;
    }
    for address in site.addresses.values().filter(|a| !existing.contains(&a.to_string())) {
        for statement in account_statements(*address) {
            session.execute(&statement)?;
        }
    }
    let agent_query = format!("SELECT COUNT(*) FROM mysql.user WHERE User = {}", literal(AGENT_ACCOUNT));
    if session.first::<u64>(&agent_query)? == Some(0) {
        for statement in CREATE_AGENT_ACCOUNT {
            session.execute(statement)?;
        }
    }
    if session.first::<u64>(COUNT_HEARTBEAT_TABLE)? != Some(1) {
        session.execute("CREATE DATABASE IF NOT EXISTS quorate")?;
        session.execute(
            "CREATE TABLE IF NOT EXISTS quorate.canary (id TINYINT PRIMARY KEY, host VARCHAR(255) NOT NULL, \
             beat BIGINT UNSIGNED NOT NULL, at TIMESTAMP(6) NOT NULL) ENGINE=InnoDB",
        )?;
    }
    Ok(())
}

/// The first primary may have been a standalone server, with data that is not in its log. The log is therefore reset to
/// start after a gap in the GTIDs, which makes every replica clone the data.
fn initialize_binlog(session: &mut Session) -> Result<(), SessionError> {
    if session.first::<u64>(COUNT_HEARTBEAT_TABLE)? != Some(0) || foreign_schemas().is_empty() {
        return Ok(());
    }
    let last: Option<u64> = session.first("SELECT MAX(seq_no) FROM mysql.gtid_slave_pos")?.flatten();
    let log: String = session.first("SELECT @@GLOBAL.gtid_binlog_pos")?.unwrap_or_default();
    let numbers = log.split(',').filter_map(|gtid| gtid.rsplit('-').next()?.parse::<u64>().ok());
    let next = numbers.chain(last).max().unwrap_or(0) + 1;
    binary_log::restart_after(session, next)
}

fn account_statements(address: IpAddr) -> [String; 2] {
    let name = format!("{}@{}", literal(REPLICA_USER), literal(&address.to_string()));
    // One transaction each: the account never exists without `REQUIRE X509`. SELECT is for table checksums.
    [
        format!("CREATE USER IF NOT EXISTS {name} REQUIRE X509"),
        format!("GRANT REPLICATION SLAVE, SELECT ON *.* TO {name}"),
    ]
}

/// The login that a replica uses at its source, from a row of `SHOW SLAVE STATUS`.
pub fn source_login(source: &BTreeMap<String, String>) -> Option<ReservedAccess> {
    Some(ReservedAccess {
        address: route::source(source, DATA_DIR.as_ref())?,
        account: source.get("master_user")?.clone(),
        ca: source.get("master_ssl_ca_file")?.into(),
        certificate: source.get("master_ssl_cert")?.into(),
        key: source.get("master_ssl_key")?.into(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_replica_account_requires_a_certificate_and_an_address() {
        let [user, grant] = account_statements("10.0.0.2".parse().unwrap());
        assert_eq!(user, "CREATE USER IF NOT EXISTS 'quorate_replica'@'10.0.0.2' REQUIRE X509");
        assert_eq!(grant, "GRANT REPLICATION SLAVE, SELECT ON *.* TO 'quorate_replica'@'10.0.0.2'");
    }
}
