//! Who may use a schema that is loaded under a new name: the accounts that have the original. Otherwise nobody but root could
//! look at it.

use std::collections::BTreeMap;

use host_database::mariadb::{Session, literal, quote};
use host_system::Error;

/// The statements that let in whoever has privileges on all of `schema`; none where somebody has them for `under` already.
pub(super) fn like(session: &mut Session, schema: &str, under: &str) -> Result<Vec<String>, Error> {
    if schema == under || !of(session, under)?.is_empty() {
        return Ok(vec![]);
    }
    let of = of(session, schema)?;
    Ok(of.into_iter().map(|(account, privileges)| statement(&account, &privileges, under)).collect())
}

/// The accounts with privileges on a whole schema, written as SQL takes them.
pub(super) fn of(session: &mut Session, schema: &str) -> Result<BTreeMap<String, Vec<String>>, Error> {
    let rows: Vec<(String, String)> = session.rows(&format!(
        "SELECT grantee, privilege_type FROM information_schema.schema_privileges WHERE table_schema IN ({}, {})",
        literal(schema),
        literal(&pattern(schema))
    ))?;
    let mut accounts: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for (account, privilege) in rows {
        // A role is of no host, and is called without one.
        let account = account.strip_suffix("@''").map_or(account.clone(), str::to_owned);
        accounts.entry(account).or_default().push(privilege);
    }
    Ok(accounts)
}

/// A schema's name where a pattern is read.
fn pattern(schema: &str) -> String {
    schema.replace('\\', "\\\\").replace('_', "\\_").replace('%', "\\%")
}

fn statement(account: &str, privileges: &[String], schema: &str) -> String {
    format!("GRANT {} ON {}.* TO {account}", privileges.join(", "), quote(&pattern(schema)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_new_name_is_no_pattern() {
        let granted = statement("'shop'@'%'", &["SELECT".into(), "DELETE HISTORY".into()], "shop_old");
        assert_eq!(granted, "GRANT SELECT, DELETE HISTORY ON `shop\\_old`.* TO 'shop'@'%'");
    }
}
