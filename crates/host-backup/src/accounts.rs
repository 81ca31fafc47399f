//! The accounts that a platform creates for its own schemas. The cluster file cannot recreate them.

use host_database::mariadb::{SYSTEM_SCHEMAS, Session, literal, quote};
use host_system::Error;
use wire::backup::SchemaUsers;

use super::live_server;

/// The users of each live schema that has tables.
pub(super) fn users_by_schema() -> Result<SchemaUsers, Error> {
    let mut session = live_server::session()?;
    let schemas: Vec<String> = session.rows(&format!(
        "SELECT DISTINCT table_schema FROM information_schema.tables \
         WHERE table_type IN ('BASE TABLE', 'SYSTEM VERSIONED') AND table_schema NOT IN ('{}')",
        SYSTEM_SCHEMAS.join("', '")
    ))?;
    let grants: Vec<(String, String)> =
        session.rows("SELECT Db, User FROM mysql.db WHERE User <> '' AND Host <> ''")?;
    let with_users = |schema: String| {
        // A grant may escape the underscores in the name.
        let schema_grants = grants.iter().filter(|(pattern, _)| pattern.replace('\\', "") == schema);
        let users = schema_grants.map(|(_, user)| user.clone()).collect();
        (schema, users)
    };
    Ok(schemas.into_iter().map(with_users).collect())
}

/// Gives the live accounts of these users the passwords and privileges that they have on the restored server.
pub(super) fn restore(restored: &mut Session, users: &[String]) -> Result<(), Error> {
    for user in users {
        let mut live = live_server::session()?;
        let query = format!("SELECT Host FROM mysql.global_priv WHERE User = {} AND Host <> ''", literal(user));
        for host in restored.rows::<String>(&query)? {
            let account = format!("{}@{}", quote(user), quote(&host));
            let definition: Vec<String> = restored.rows(&format!("SHOW CREATE USER {account}"))?;
            let grants: Vec<String> = restored.rows(&format!("SHOW GRANTS FOR {account}"))?;
            let definition = definition.iter().map(|text| text.replacen("CREATE USER", "CREATE OR REPLACE USER", 1));
            for statement in definition.chain(grants) {
                live.execute(&statement)?;
            }
        }
    }
    Ok(())
}
