//! A schema that is loaded under a new name gets the grants of the original. Otherwise only root could read it.

use std::collections::BTreeMap;

use host_database::mariadb::{Session, literal, quote};
use host_system::Error;

/// The statements that copy the schema-level grants of `schema` to `new_name`. Empty if `new_name` has grants.
pub(super) fn copy_statements(session: &mut Session, schema: &str, new_name: &str) -> Result<Vec<String>, Error> {
    if schema == new_name || !schema_privileges(session, new_name)?.is_empty() {
        return Ok(vec![]);
    }
    let accounts = schema_privileges(session, schema)?;
    Ok(accounts.into_iter().map(|(account, privileges)| grant_statement(&account, &privileges, new_name)).collect())
}

/// The accounts with privileges on a whole schema, in SQL notation.
pub(super) fn schema_privileges(session: &mut Session, schema: &str) -> Result<BTreeMap<String, Vec<String>>, Error> {
    let rows: Vec<(String, String)> = session.rows(&format!(
        "SELECT grantee, privilege_type FROM information_schema.schema_privileges WHERE table_schema IN ({}, {})",
        literal(schema),
        literal(&escape_pattern(schema))
    ))?;
    let mut accounts: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for (account, privilege) in rows {
        // A role has no host, and is written without one.
        let account = account.strip_suffix("@''").map_or(account.clone(), str::to_owned);
        accounts.entry(account).or_default().push(privilege);
    }
    Ok(accounts)
}

fn escape_pattern(schema: &str) -> String {
    schema.replace('\\', "\\\\").replace('_', "\\_").replace('%', "\\%")
}

fn grant_statement(account: &str, privileges: &[String], schema: &str) -> String {
    format!("GRANT {} ON {}.* TO {account}", privileges.join(", "), quote(&escape_pattern(schema)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_new_name_is_escaped_in_the_grant() {
        let granted = grant_statement("'shop'@'%'", &["SELECT".into(), "DELETE HISTORY".into()], "shop_old");
        assert_eq!(granted, "GRANT SELECT, DELETE HISTORY ON `shop\\_old`.* TO 'shop'@'%'");
    }
}
