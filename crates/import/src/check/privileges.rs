//! Narrows an account's privileges to the imported schemas. Administrative privileges would let an application write to a
//! read-only replica, and global ones would expose the cluster's other schemas and its password hashes.

use std::collections::{BTreeMap, BTreeSet};

use wire::database::import::{Catalog, ObjectKind, Schema};

use super::grants::{ALL, Grants, ObjectGrant, schema_pattern};
use crate::lexer::quote;

pub(super) const GLOBAL_SCOPE: &str = "*.*";
/// `ALL PRIVILEGES` on a schema, in every supported server.
const SCHEMA_PRIVILEGES: &str = "SELECT,INSERT,UPDATE,DELETE,CREATE,DROP,REFERENCES,INDEX,ALTER,CREATE VIEW,SHOW VIEW,\
    TRIGGER,CREATE TEMPORARY TABLES,LOCK TABLES,EXECUTE,CREATE ROUTINE,ALTER ROUTINE,EVENT";
/// Global privileges that neither change anything nor read rows.
const MONITORING_PRIVILEGES: [&str; 5] =
    ["PROCESS", "SHOW DATABASES", "REPLICATION CLIENT", "BINLOG MONITOR", "SLAVE MONITOR"];

#[derive(Debug, Default)]
pub(super) struct Privileges {
    /// The privileges to grant, by their `ON` target.
    pub kept: BTreeMap<String, BTreeSet<String>>,
    pub dropped: BTreeSet<String>,
    /// The source's grants also covered schemas that are not imported.
    pub is_narrowed: bool,
}

fn schema_privileges() -> impl Iterator<Item = &'static str> {
    SCHEMA_PRIVILEGES.split(',').chain(["DELETE HISTORY"])
}

fn is_schema_privilege(privilege: &str) -> bool {
    privilege == ALL || schema_privileges().any(|name| name == privilege)
}

impl Privileges {
    pub fn add(&mut self, catalog: &Catalog, grants: &Grants) {
        for privilege in &grants.global {
            if privilege == ALL {
                self.kept
                    .entry(GLOBAL_SCOPE.to_owned())
                    .or_default()
                    .extend(MONITORING_PRIVILEGES[..3].iter().map(|&it| it.to_owned()));
                self.dropped.insert("SUPER".to_owned());
            }
            if MONITORING_PRIVILEGES.contains(&privilege.as_str()) {
                self.keep(GLOBAL_SCOPE, privilege);
            } else if is_schema_privilege(privilege) {
                self.is_narrowed = true;
            } else {
                self.dropped.insert(privilege.clone());
            }
        }
        for schema in &catalog.schemas {
            let granted = grants.schema_privileges(&catalog.server, &schema.name);
            if granted.is_empty() && grants.global.is_empty() {
                continue;
            }
            for privilege in schema_privileges().filter(|it| grants.has_on_schema(&catalog.server, &schema.name, it)) {
                self.keep(&schema_pattern(&schema.name), privilege);
            }
            self.dropped.extend(granted.into_iter().filter(|privilege| !is_schema_privilege(privilege)));
        }
        let find = |name: &str| catalog.schemas.iter().find(|schema| schema.name == name);
        self.is_narrowed |= grants.schemas.iter().any(|(pattern, _)| find(&pattern.replace('\\', "")).is_none());
        for grant in &grants.objects {
            match find(&grant.schema) {
                Some(schema) => self.add_object(schema, grant),
                None => self.is_narrowed = true,
            }
        }
    }

    /// Adds a grant on a table, view or routine. Skips dropped tables and columns: servers keep such grants, but refuse
    /// to create them.
    fn add_object(&mut self, schema: &Schema, grant: &ObjectGrant) {
        let kind = match grant.routine.as_deref() {
            None => ObjectKind::View,
            Some("FUNCTION") => ObjectKind::Function,
            Some(_) => ObjectKind::Procedure,
        };
        let is_routine = kind != ObjectKind::View;
        let is_named = |name: &str| name == grant.name || is_routine && name.eq_ignore_ascii_case(&grant.name);
        let tables = schema.tables.iter().filter(|it| !is_routine && is_named(&it.name)).map(|it| &it.create);
        let objects = schema.objects.iter().filter(|it| it.kind == kind && is_named(&it.name)).map(|it| &it.create);
        let Some(create) = tables.chain(objects).next().map(|create| create.to_lowercase()) else { return };
        let prefix = grant.routine.as_ref().map(|routine| format!("{routine} ")).unwrap_or_default();
        let scope = format!("{prefix}{}.{}", quote(&schema.name), quote(&grant.name));
        for (privilege, columns) in &grant.privileges {
            if !is_schema_privilege(privilege) {
                self.dropped.insert(privilege.clone());
            } else if columns.is_empty() {
                self.keep(&scope, privilege);
            }
            for column in columns.iter().map(|name| quote(name)).filter(|name| create.contains(&name.to_lowercase())) {
                self.keep(&scope, &format!("{privilege} ({column})"));
            }
        }
    }

    fn keep(&mut self, scope: &str, privilege: &str) {
        self.kept.entry(scope.to_owned()).or_default().insert(privilege.to_owned());
    }

    pub fn statements(&self, grantee: &str) -> Vec<String> {
        let statement = |(scope, privileges): (&String, &BTreeSet<String>)| {
            let has_all = privileges.contains(ALL) || SCHEMA_PRIVILEGES.split(',').all(|it| privileges.contains(it));
            let list = if has_all { ALL.to_owned() } else { Vec::from_iter(privileges.iter().cloned()).join(", ") };
            format!("GRANT {list} ON {scope} TO {grantee}")
        };
        self.kept.iter().map(statement).collect()
    }
}
