//! Parses the output of `SHOW GRANTS`.

use std::ops::Range;

use wire::database::import::SourceServer;

use super::statement::Statement;
use crate::lexer::quote;

pub(super) const ALL: &str = "ALL PRIVILEGES";
const GRANT_OPTION: &str = "GRANT OPTION";

/// User and host. The host of a MariaDB role is empty.
pub(super) type AccountId = (String, String);

#[derive(Debug, Default)]
pub(super) struct Grants {
    pub global: Vec<String>,
    /// Schema privileges, by the `LIKE` pattern of the schema's name.
    pub schemas: Vec<(String, Vec<String>)>,
    pub objects: Vec<ObjectGrant>,
    /// MySQL's exceptions to global privileges, by schema.
    revokes: Vec<(String, Vec<String>)>,
    pub roles: Vec<AccountId>,
}

#[derive(Debug)]
pub(super) struct ObjectGrant {
    /// `FUNCTION` or `PROCEDURE`; `None` for a table or a view.
    pub routine: Option<String>,
    pub schema: String,
    pub name: String,
    /// Each privilege with its columns. No columns means the whole object.
    pub privileges: Vec<(String, Vec<String>)>,
}

impl Grants {
    pub fn parse(lines: &[String]) -> Self {
        let mut grants = Self::default();
        for line in lines {
            grants.add(&Statement::new(line, "NO_BACKSLASH_ESCAPES"));
        }
        grants
    }

    fn add(&mut self, line: &Statement<'_>) {
        let is_revoke = line.is(0, "REVOKE");
        let grantee = line.find(line.all(), if is_revoke { "FROM" } else { "TO" });
        let Some(grantee) = grantee.filter(|_| is_revoke || line.is(0, "GRANT")) else { return };
        let Some(on) = line.find(1..grantee, "ON") else {
            self.roles.extend(line.split(1..grantee).into_iter().map(|role| parse_account(line, role)));
            return;
        };
        let mut privileges: Vec<_> = line.split(1..on).into_iter().map(|range| parse_privilege(line, range)).collect();
        if line.find(grantee..line.all().end, GRANT_OPTION).is_some() {
            privileges.push((GRANT_OPTION.to_owned(), Vec::new()));
        }
        privileges.retain(|(name, _)| name != "USAGE");
        let names: Vec<String> = privileges.iter().map(|(name, _)| name.clone()).collect();
        match line.find(on..grantee, ".") {
            Some(dot) if !line.is(dot - 1, "*") => {
                let schema = line.name(dot - 1);
                if is_revoke {
                    self.revokes.push((schema, names));
                } else if line.is(dot + 1, "*") {
                    self.schemas.push((schema, names));
                } else {
                    let routine = (dot > on + 2 && !line.is(on + 1, "TABLE")).then(|| line.text(on + 1).to_uppercase());
                    self.objects.push(ObjectGrant { routine, schema, name: line.name(dot + 1), privileges });
                }
            }
            // `*.*`, or the account of a PROXY grant.
            _ => self.global.extend(names),
        }
    }

    pub fn has_global(&self, privilege: &str) -> bool {
        includes(&self.global, privilege)
    }

    pub fn revoked_schemas(&self) -> impl Iterator<Item = &str> {
        self.revokes.iter().map(|(schema, _)| schema.as_str())
    }

    pub fn has_on_schema(&self, server: &SourceServer, schema: &str, privilege: &str) -> bool {
        let is_revoked = self.revokes.iter().any(|(name, revoked)| name == schema && includes(revoked, privilege));
        self.has_global(privilege) && !is_revoked || includes(&self.schema_privileges(server, schema), privilege)
    }

    /// The privileges of the most specific matching pattern, because servers apply only that one.
    pub fn schema_privileges(&self, server: &SourceServer, schema: &str) -> Vec<String> {
        let has_wildcards = server.variables.get("partial_revokes").is_none_or(|value| value != "ON");
        let is_exact = |pattern: &str| pattern == schema || pattern.replace('\\', "") == schema;
        let rank = |pattern: &str| {
            let specificity =
                || (has_wildcards && like_matches(pattern, schema)).then(|| pattern.replace('%', "").len());
            is_exact(pattern).then_some(usize::MAX).or_else(specificity)
        };
        let best = self.schemas.iter().filter_map(|(pattern, _)| rank(pattern)).max();
        let chosen = self.schemas.iter().filter(|(pattern, _)| best.is_some() && rank(pattern) == best);
        chosen.flat_map(|(_, privileges)| privileges.clone()).collect()
    }
}

fn includes(privileges: &[String], privilege: &str) -> bool {
    privileges.iter().any(|name| name == privilege || name == ALL)
}

fn join(line: &Statement<'_>, range: Range<usize>, separator: &str) -> String {
    let part = |index| line.token(index).and_then(|token| token.name()).unwrap_or_else(|| line.text(index).to_owned());
    range.map(part).collect::<Vec<_>>().join(separator)
}

fn parse_account(line: &Statement<'_>, range: Range<usize>) -> AccountId {
    let at = line.find(range.clone(), "@").unwrap_or(range.end);
    (join(line, range.start..at, ""), join(line, at + 1..range.end, ""))
}

fn parse_privilege(line: &Statement<'_>, range: Range<usize>) -> (String, Vec<String>) {
    let open = line.find(range.clone(), "(");
    let columns = open.map(|open| line.split(line.inside(open))).unwrap_or_default();
    let name = join(line, range.start..open.unwrap_or(range.end), " ").to_uppercase();
    // MySQL 5.7 does not quote columns.
    let columns = columns.into_iter().map(|column| join(line, column, " ")).collect();
    (if name == "ALL" { ALL.to_owned() } else { name }, columns)
}

/// Matches `name` against an SQL `LIKE` pattern.
pub(super) fn like_matches(pattern: &str, name: &str) -> bool {
    let (mut pattern, mut rest) = (pattern.chars(), name.chars());
    let is_equal = match pattern.next() {
        None => return name.is_empty(),
        Some('%') => {
            return (0..=name.len()).filter_map(|at| name.get(at..)).any(|end| like_matches(pattern.as_str(), end));
        }
        Some('_') => rest.next().is_some(),
        Some('\\') => pattern.next() == rest.next(),
        literal => literal == rest.next(),
    };
    is_equal && like_matches(pattern.as_str(), rest.as_str())
}

/// The `ON` target of a grant on exactly this schema, with wildcards escaped.
pub(super) fn schema_pattern(schema: &str) -> String {
    format!("{}.*", quote(&schema.replace('\\', "\\\\").replace('_', "\\_").replace('%', "\\%")))
}

pub(super) fn account_sql(user: &str, host: &str) -> String {
    format!("{}@{}", quote(user), quote(host))
}

/// A line of `SHOW GRANTS` without the password hash that MariaDB includes.
pub fn without_credentials(line: &str) -> String {
    let statement = Statement::new(line, "NO_BACKSLASH_ESCAPES");
    let Some(token) = statement.find(statement.all(), "IDENTIFIED").and_then(|index| statement.token(index)) else {
        return line.to_owned();
    };
    let option = if line[token.start..].contains(" WITH GRANT OPTION") { " WITH GRANT OPTION" } else { "" };
    format!("{}{option}", line[..token.start].trim_end())
}
