//! Checks that the import's account can read all objects. A server silently hides objects that an account may not read.

use wire::database::import::{Options, SourceServer};
use wire::sql::quoted_string;

use super::context::major_minor;
use super::grants::{Grants, schema_pattern};

const READ_PRIVILEGES: [&str; 4] = ["SELECT", "SHOW VIEW", "TRIGGER", "EVENT"];

/// The `GRANT` statements that the account needs before these schemas can be read completely.
pub fn missing_privileges(server: &SourceServer, schemas: &[String], options: &Options) -> Vec<String> {
    let grants = Grants::parse(&server.grants);
    let has = |schema: &str, privilege: &str| grants.has_on_schema(server, schema, privilege);
    let mut missing = Vec::new();
    // A partial revoke hides its schema from the list.
    let hidden =
        grants.revoked_schemas().filter(|name| options.schemas.is_empty() && super::is_application_schema(name));
    for schema in schemas.iter().map(String::as_str).chain(hidden) {
        let absent: Vec<&str> = READ_PRIVILEGES.into_iter().filter(|privilege| !has(schema, privilege)).collect();
        let statement = grant_statement(server, &absent, &schema_pattern(schema));
        if !absent.is_empty() && !missing.contains(&statement) {
            missing.push(statement);
        }
    }
    let reads_all = grants.has_global("SELECT");
    if options.schemas.is_empty() && !reads_all && !grants.has_global("SHOW DATABASES") {
        missing.push(grant_statement(server, &["SHOW DATABASES"], "*.*"));
    }
    // Before MySQL 8, routine bodies are in the schema `mysql`, like the accounts.
    let has_dictionary = matches!(major_minor(&server.version), (8 | 9, _));
    if has_dictionary && !reads_all && !grants.has_global("SHOW_ROUTINE") {
        missing.push(grant_statement(server, &["SHOW_ROUTINE"], "*.*"));
    }
    if !(has("mysql", "SELECT") || has_dictionary && options.skip_accounts) {
        missing.push(grant_statement(server, &["SELECT"], "mysql.*"));
    }
    missing
}

pub(super) fn grant_statement(server: &SourceServer, privileges: &[&str], scope: &str) -> String {
    let (user, host) = server.account.rsplit_once('@').unwrap_or((&server.account, "%"));
    format!("GRANT {} ON {scope} TO {}@{};", privileges.join(", "), quoted_string(user), quoted_string(host))
}
