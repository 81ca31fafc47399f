//! Selects the accounts and roles to import, and writes the statements that create them.

use std::collections::{BTreeMap, BTreeSet};
use std::net::Ipv4Addr;

use secret::Secret;
use wire::Note;
use wire::database::import::{Account, Catalog, Options, Schema};

use super::context::{Context, abbreviate};
use super::grants::{ALL, AccountId, Grants, account_sql, schema_pattern};
use super::logins::{self, LOCAL_HOSTS};
use super::privileges::{GLOBAL_SCOPE, Privileges};
use crate::PlannedAccount;
use crate::lexer::quote;

/// The definer of objects whose original definer is not imported. With root, they could write to a read-only replica.
pub(super) const SUBSTITUTE_DEFINER: (&str, &str) = ("quorate_definer", "localhost");
/// MariaDB's hash that no password matches. Unlike `ACCOUNT LOCK`, setting a password in any way enables the login.
const NO_PASSWORD: &str = "*THISISNOTAVALIDPASSWORDTHATCANBEUSEDHERE";
const SYSTEM_USERS: [&str; 7] = ["", "PUBLIC", "debian-sys-maint", "mariadb.sys", "mysql", "quorate", "rdsadmin"];
const SYSTEM_PREFIXES: [&str; 4] = ["mysql.", "mysql_innodb_", "quorate-", "quorate_"];

struct Source<'c> {
    catalog: &'c Catalog,
    accounts: BTreeMap<AccountId, (&'c Account, Grants)>,
}

/// Returns the planned accounts, and the accounts that can remain the definers of their objects.
pub(super) fn convert(
    context: &mut Context<'_>,
    catalog: &Catalog,
    options: &Options,
    definers: &BTreeSet<AccountId>,
) -> (Vec<PlannedAccount>, BTreeSet<AccountId>) {
    let existing = &context.target.accounts;
    let is_declared = |user: &String| options.declared_accounts.contains(user);
    let mut usable: BTreeSet<AccountId> = existing.iter().filter(|(user, _)| is_declared(user)).cloned().collect();
    let accounts = catalog.accounts.iter().filter(|account| !options.skip_accounts && !is_system(account));
    let accounts = accounts.map(|it| ((it.user.clone(), it.host.clone()), (it, Grants::parse(&it.grants)))).collect();
    let source = Source { catalog, accounts };

    let mut ordered: Vec<_> = source.accounts.iter().collect();
    ordered.sort_by_key(|(_, (account, _))| !account.is_role);
    let (mut planned, mut new_roles) = (Vec::new(), BTreeMap::new());
    for (id, (account, grants)) in ordered {
        let subject = if id.1.is_empty() { id.0.clone() } else { format!("{}@{}", id.0, id.1) };
        let reachable = source.privileges(id, &grants.roles);
        let name = if account.is_role { (role_name(id), String::new()) } else { (id.0.clone(), host_pattern(&id.1)) };
        let exists = existing.contains(&name);
        if reachable.kept.is_empty() || account.is_role && exists {
            continue;
        }
        if !account.is_role && is_declared(&account.user) {
            context.warn(Note::new("import-check-account-declared"), &subject);
            continue;
        }
        report_changes(context, &reachable, &subject);
        if !account.is_role && !account.is_locked {
            let equivalents = source.equivalent_hosts(account, &reachable);
            logins::check_host(context, &account.host, &equivalents, &options.proxy_addresses, &subject);
        }

        let statements = if account.is_role {
            new_roles.insert(id, quote(&name.0));
            let grantee = quote(&name.0);
            [vec![format!("CREATE ROLE IF NOT EXISTS {grantee}")], reachable.statements(&grantee)].concat()
        } else if exists {
            context.warn(Note::new("import-check-account-exists"), &subject);
            let mut privileges = source.privileges(id, &account.default_roles);
            privileges.kept.remove(GLOBAL_SCOPE);
            privileges.statements(&account_sql(&name.0, &name.1))
        } else {
            let grantee = account_sql(&name.0, &name.1);
            let create = create_user(context, account, &grantee, &subject);
            [vec![create], source.grants_of_new_user(id, &grantee, &new_roles, definers.contains(id))].concat()
        };
        if name == *id {
            usable.insert(id.clone());
        }
        planned.push(planned_account(name, statements));
    }
    (planned, usable)
}

impl Source<'_> {
    /// The account's own privileges, and those of these roles and of all roles that they include.
    fn privileges(&self, id: &AccountId, roles: &[AccountId]) -> Privileges {
        let (mut privileges, mut seen) = (Privileges::default(), BTreeSet::new());
        let mut pending: Vec<&AccountId> = roles.iter().chain([id]).collect();
        while let Some(next) = pending.pop() {
            if let Some((_, grants)) = self.accounts.get(next).filter(|_| seen.insert(next)) {
                privileges.add(self.catalog, grants);
                pending.extend(grants.roles.iter().filter(|_| next != id));
            }
        }
        privileges
    }

    /// The hosts from which the account's user logs in with the same password, and has the same privileges.
    fn equivalent_hosts(&self, account: &Account, privileges: &Privileges) -> Vec<String> {
        let equivalents = self.accounts.iter().filter(|(id, (other, grants))| {
            (&other.user, &other.authentication) == (&account.user, &account.authentication)
                && !other.is_locked
                && self.privileges(id, &grants.roles).statements("") == privileges.statements("")
        });
        equivalents.map(|((_, host), _)| host_pattern(host)).collect()
    }

    /// MariaDB allows only one default role and activates none for a definer, and a role that already exists on the
    /// target may have other privileges. In these cases, the account gets the privileges of its default roles directly.
    fn grants_of_new_user(
        &self,
        id: &AccountId,
        grantee: &str,
        new_roles: &BTreeMap<&AccountId, String>,
        is_definer: bool,
    ) -> Vec<String> {
        let Some((account, grants)) = self.accounts.get(id) else { return Vec::new() };
        let defaults: Vec<AccountId> =
            account.default_roles.iter().filter(|it| grants.roles.contains(it)).cloned().collect();
        let default = match defaults.as_slice() {
            [role] if !is_definer => new_roles.get(role),
            _ => None,
        };
        let mut statements = self.privileges(id, if default.is_some() { &[] } else { &defaults }).statements(grantee);
        let roles = grants.roles.iter().filter_map(|role| new_roles.get(role));
        statements.extend(roles.map(|role| format!("GRANT {role} TO {grantee}")));
        statements.extend(default.map(|role| format!("SET DEFAULT ROLE {role} FOR {grantee}")));
        statements
    }
}

fn is_system(account: &Account) -> bool {
    SYSTEM_USERS.contains(&account.user.as_str())
        || SYSTEM_PREFIXES.iter().any(|prefix| account.user.starts_with(prefix))
        || account.user == "root" && LOCAL_HOSTS.contains(&account.host.as_str())
}

/// MySQL's roles have a host, and MariaDB's do not.
fn role_name((user, host): &AccountId) -> String {
    if host.is_empty() || host == "%" { user.clone() } else { format!("{user}@{host}") }
}

/// MariaDB needs a netmask where MySQL 8 also accepts a prefix length.
fn host_pattern(host: &str) -> String {
    let network = host.split_once('/').and_then(|(base, length)| {
        let mask = u32::MAX.checked_shl(32_u32.checked_sub(length.parse().ok()?)?)?;
        Some(format!("{base}/{}", Ipv4Addr::from(mask)))
    });
    network.unwrap_or_else(|| if host.is_empty() { "%" } else { host }.to_owned())
}

fn report_changes(context: &mut Context<'_>, privileges: &Privileges, subject: &str) {
    if privileges.is_narrowed {
        context.warn(Note::new("import-check-privileges-narrowed"), subject);
    }
    if !privileges.dropped.is_empty() {
        // MySQL's dozens of dynamic privileges would hide the familiar ones.
        let familiar: BTreeSet<String> = privileges.dropped.iter().filter(|it| !it.contains('_')).cloned().collect();
        let shown = if familiar.is_empty() { &privileges.dropped } else { &familiar };
        let name = format!("{subject} ({})", abbreviate(shown));
        context.warn(Note::new("import-check-privileges-dropped"), &name);
    }
}

fn create_user(context: &mut Context<'_>, account: &Account, grantee: &str, subject: &str) -> String {
    let is_hash = |text: &&str| {
        text.strip_prefix('*').is_some_and(|hex| hex.len() == 40 && hex.bytes().all(|byte| byte.is_ascii_hexdigit()))
    };
    let hash = account.authentication.as_ref().map(Secret::expose).filter(is_hash);
    if hash.is_none() && !account.is_locked {
        let note = match account.plugin.as_str() {
            "" | "mysql_native_password" => Note::new("import-check-empty-password"),
            plugin => Note::new("import-check-password").with("plugin", plugin),
        };
        context.warn(note, subject);
    }
    if account.has_secondary_password && !account.is_locked {
        context.warn(Note::new("import-check-secondary-password"), subject);
    }
    if account.clauses.starts_with("REQUIRE") && !account.clauses.starts_with("REQUIRE SSL") {
        context.warn(Note::new("import-check-client-certificate"), subject);
    }
    let identified = format!("IDENTIFIED BY PASSWORD '{}'", hash.unwrap_or(NO_PASSWORD));
    let lock = if account.is_locked { "ACCOUNT LOCK" } else { "" };
    let parts = ["CREATE USER IF NOT EXISTS", grantee, &identified, &account.clauses, lock];
    parts.into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join(" ")
}

pub(super) fn substitute_definer(schemas: &[Schema]) -> PlannedAccount {
    let (user, host) = SUBSTITUTE_DEFINER;
    let grantee = account_sql(user, host);
    let create = format!("CREATE USER IF NOT EXISTS {grantee} IDENTIFIED BY PASSWORD '{NO_PASSWORD}' ACCOUNT LOCK");
    let grants = schemas.iter().map(|schema| format!("GRANT {ALL} ON {} TO {grantee}", schema_pattern(&schema.name)));
    planned_account((user.to_owned(), host.to_owned()), [create].into_iter().chain(grants).collect())
}

fn planned_account((user, host): AccountId, statements: Vec<String>) -> PlannedAccount {
    PlannedAccount { user, host, statements: statements.into_iter().map(Secret::new).collect() }
}
