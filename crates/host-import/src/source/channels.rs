//! The channels through which the source replicates from other servers.

use std::collections::BTreeMap;

use host_database::mariadb::{Session, SessionError, code};
use wire::database::import::Position;

/// A row of `SHOW REPLICA STATUS`, with the column names of MySQL 8.4.
pub(crate) struct Channel(BTreeMap<String, String>);

impl Channel {
    pub fn read_all(session: &mut Session) -> Result<Vec<Self>, SessionError> {
        let statements = ["SHOW ALL SLAVES STATUS", "SHOW REPLICA STATUS", "SHOW SLAVE STATUS"];
        // Skip only a syntax that this server does not support. A missing privilege must not hide a channel.
        let mut results = statements.iter().map(|statement| session.named_rows(statement));
        let result =
            results.find(|result| !matches!(result, Err(SessionError::Refused(why)) if why.code == code::SYNTAX));
        Ok(result.transpose()?.unwrap_or_default().into_iter().map(Self::new).collect())
    }

    fn new(row: BTreeMap<String, String>) -> Self {
        let rename = |name: String| name.replace("master", "source").replace("slave", "replica");
        Self(row.into_iter().map(|(name, value)| (rename(name), value)).collect())
    }

    fn field(&self, name: &str) -> &str {
        self.0.get(name).map_or("", String::as_str)
    }

    /// `HOST:PORT` of the upstream server.
    pub fn peer(&self) -> String {
        format!("{}:{}", self.field("source_host"), self.field("source_port"))
    }

    pub fn is_running(&self) -> bool {
        self.field("replica_io_running") != "No" || self.field("replica_sql_running") != "No"
    }

    /// Whether it has received events that it has not applied, or has failed to apply one.
    pub fn is_behind(&self) -> bool {
        let position = |file, offset| Position {
            file: self.field(file).to_owned(),
            offset: self.field(offset).parse().unwrap_or(0),
        };
        let received = position("source_log_file", "read_source_log_pos");
        let applied = position("relay_source_log_file", "exec_source_log_pos");
        !["", "0"].contains(&self.field("last_sql_errno"))
            || !(received.file.is_empty() || applied.has_reached(&received))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn channel_with_unapplied_events_or_errors_is_behind() {
        let old = ["master_log_file", "read_master_log_pos", "relay_master_log_file", "exec_master_log_pos"];
        let new = ["source_log_file", "read_source_log_pos", "relay_source_log_file", "exec_source_log_pos"];
        for (values, errno, expected) in [
            (["", "4", "", "0"], "0", false),
            (["bin.000002", "900", "bin.000002", "900"], "0", false),
            (["bin.000002", "900", "bin.000002", "900"], "1062", true),
            (["bin.000002", "36815", "bin.000002", "36254"], "0", true),
            (["bin.000002", "120", "bin.000001", "900"], "0", true),
            (["bin.000001", "900", "", "0"], "0", true),
        ] {
            for names in [old, new] {
                let row = names.into_iter().zip(values).chain([("last_sql_errno", errno)]);
                let channel = Channel::new(row.map(|(name, value)| (name.to_owned(), value.to_owned())).collect());
                assert_eq!(channel.is_behind(), expected, "{values:?} {errno}");
            }
        }
    }
}
