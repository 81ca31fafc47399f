//! Reads the source's accounts and roles.

use host_database::mariadb::sql::native_hash;
use host_database::mariadb::{Session, SessionError, code, quote};
use secret::Secret;
use wire::database::external::ExternalServer;
use wire::database::import::{Account, Flavor, SourceServer};

use super::{Row, field, query_batch, query_first_supported};

const NATIVE_PLUGIN: &str = "mysql_native_password";
/// Columns of `mysql.user`, with their keywords in `CREATE USER`.
const TLS_COLUMNS: [(&str, &str); 3] =
    [("x509_subject", "SUBJECT"), ("x509_issuer", "ISSUER"), ("ssl_cipher", "CIPHER")];
const LIMIT_COLUMNS: [(&str, &str); 5] = [
    ("max_questions", "MAX_QUERIES_PER_HOUR"),
    ("max_updates", "MAX_UPDATES_PER_HOUR"),
    ("max_connections", "MAX_CONNECTIONS_PER_HOUR"),
    ("max_user_connections", "MAX_USER_CONNECTIONS"),
    ("max_statement_time", "MAX_STATEMENT_TIME"),
];
/// MariaDB's `mysql.user` does not show locks.
const LOCKED_ACCOUNTS_QUERY: &str =
    "SELECT user, host FROM mysql.global_priv WHERE JSON_VALUE(priv, '$.account_locked') IN ('1', 'true')";
/// MySQL's granted roles, and those that are active after a login.
const ROLES_QUERY: &str =
    "SELECT to_user AS user, to_host AS host, from_user AS role_user, from_host AS role_host FROM mysql.role_edges";
const DEFAULT_ROLES_QUERY: &str =
    "SELECT user, host, default_role_user AS role_user, default_role_host AS role_host FROM mysql.default_roles";

pub(super) fn read(
    session: &mut Session,
    server: &SourceServer,
    login: &ExternalServer,
) -> Result<Vec<Account>, SessionError> {
    let users = session.named_rows("SELECT * FROM mysql.user ORDER BY user, host")?;
    let locked = query_first_supported(session, &[LOCKED_ACCOUNTS_QUERY])?;
    let roles = query_first_supported(session, &[ROLES_QUERY])?;
    let activates_all = server.variables.get("activate_all_roles_on_login").is_some_and(|value| value == "ON");
    let default_roles =
        if activates_all { roles.clone() } else { query_first_supported(session, &[DEFAULT_ROLES_QUERY])? };
    let mandatory = server.variables.get("mandatory_roles").filter(|roles| !roles.is_empty());

    let mut accounts = Vec::new();
    for row in &users {
        let mut account = parse(row);
        let id = (account.user.clone(), account.host.clone());
        account.is_locked |= locked.iter().any(|row| user_and_host(row, "") == id);
        if server.flavor == Flavor::MySql {
            // MySQL's roles are locked accounts without a password, which expires at their creation.
            let is_granted = roles.iter().any(|edge| user_and_host(edge, "role_") == id);
            let cannot_log_in = account.is_locked && row.get("authentication_string").is_some_and(String::is_empty);
            account.is_role = cannot_log_in && (is_granted || field(row, "password_expired") == "Y");
        }
        let defaults = default_roles.iter().filter(|edge| user_and_host(edge, "") == id);
        account.default_roles.extend(defaults.map(|edge| user_and_host(edge, "role_")));
        // Only the import account's own password is known in plain text.
        let password = login.password.as_ref().map(Secret::expose).filter(|password| !password.is_empty());
        if let Some(password) = password.filter(|_| server.account == format!("{}@{}", id.0, id.1)) {
            account.authentication = Some(Secret::new(native_hash(password)));
        }
        accounts.push(account);
    }

    let show = |account: &Account| match (server.flavor, account.is_role) {
        (Flavor::MariaDb, true) => format!("SHOW GRANTS FOR {}", quote(&account.user)),
        _ => format!("SHOW GRANTS FOR {}@{}", quote(&account.user), quote(&account.host)),
    };
    let statements: Vec<String> = accounts.iter().map(show).collect();
    for (account, rows) in accounts.iter_mut().zip(grants(session, &statements)?) {
        account.grants = rows.iter().flat_map(Row::values).map(|line| import::without_credentials(line)).collect();
        account.grants.extend(mandatory.map(|roles| format!("GRANT {roles} TO CURRENT_USER")));
    }
    Ok(accounts)
}

/// Runs the `SHOW GRANTS` statements. A server with `skip_name_resolve` lists the accounts with host names, but ignores
/// them and has no grants for them.
fn grants(session: &mut Session, statements: &[String]) -> Result<Vec<Vec<Row>>, SessionError> {
    let is_ignored = |error: &SessionError| error.code() == Some(code::NO_SUCH_GRANT);
    match query_batch(session, statements) {
        Err(error) if is_ignored(&error) => {}
        result => return result,
    }
    let query_grants = |statement: &String| match session.named_rows(statement) {
        Err(error) if is_ignored(&error) => Ok(Vec::new()),
        result => result,
    };
    statements.iter().map(query_grants).collect()
}

fn user_and_host(row: &Row, prefix: &str) -> (String, String) {
    (field(row, &format!("{prefix}user")).to_owned(), field(row, &format!("{prefix}host")).to_owned())
}

fn parse(row: &Row) -> Account {
    let (user, host) = user_and_host(row, "");
    let plugin = field(row, "plugin");
    // Before 10.4, MariaDB can keep the hash in either column.
    let hash = [field(row, "authentication_string"), field(row, "password")].into_iter().find(|it| !it.is_empty());
    let default_role = Some(field(row, "default_role")).filter(|role| !role.is_empty());
    Account {
        user,
        host,
        is_role: field(row, "is_role") == "Y",
        plugin: plugin.to_owned(),
        authentication: hash
            .filter(|_| plugin.is_empty() || plugin == NATIVE_PLUGIN)
            .map(|hash| Secret::new(hash.to_owned())),
        has_secondary_password: field(row, "user_attributes").contains("\"additional_password\""),
        is_locked: field(row, "account_locked") == "Y",
        grants: Vec::new(),
        default_roles: default_role.map(|role| (role.to_owned(), String::new())).into_iter().collect(),
        clauses: clauses(row),
    }
}

fn clauses(row: &Row) -> String {
    let value =
        |column: &str| Some(field(row, column)).filter(|value| !value.is_empty() && value.parse() != Ok(0.0_f64));
    let tls: Vec<String> = TLS_COLUMNS
        .into_iter()
        .filter_map(|(column, keyword)| Some(format!("{keyword} {}", wire::sql::quoted_string(value(column)?))))
        .collect();
    let limits: Vec<String> = LIMIT_COLUMNS
        .into_iter()
        .filter_map(|(column, keyword)| Some(format!("{keyword} {}", value(column)?)))
        .collect();
    let require = match field(row, "ssl_type") {
        "" => None,
        "ANY" => Some("REQUIRE SSL".to_owned()),
        _ if tls.is_empty() => Some("REQUIRE X509".to_owned()),
        _ => Some(format!("REQUIRE {}", tls.join(" AND "))),
    };
    let with = (!limits.is_empty()).then(|| format!("WITH {}", limits.join(" ")));
    let expiry = (field(row, "password_expired") == "Y").then(|| "PASSWORD EXPIRE".to_owned());
    [require, with, expiry].into_iter().flatten().collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tls_requirements_and_resource_limits_become_create_user_clauses() {
        for (columns, expected) in [
            ("ssl_type=;max_questions=0;max_statement_time=0.000000", ""),
            ("ssl_type=ANY;max_user_connections=5", "REQUIRE SSL WITH MAX_USER_CONNECTIONS 5"),
            ("ssl_type=X509;password_expired=Y", "REQUIRE X509 PASSWORD EXPIRE"),
            ("ssl_type=SPECIFIED;x509_subject=/CN=o'x;ssl_cipher=AES", "REQUIRE SUBJECT '/CN=o''x' AND CIPHER 'AES'"),
        ] {
            let columns = columns.split(';').filter_map(|column| column.split_once('='));
            let row: Row = columns.map(|(name, value)| (name.to_owned(), value.to_owned())).collect();
            assert_eq!(clauses(&row), expected);
        }
    }
}
