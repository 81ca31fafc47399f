//! The schemas, tables and accounts that an import creates in the cluster's database.

use std::collections::BTreeSet;

use secret::Secret;
use serde::{Deserialize, Serialize};
use wire::database::import::{Check, Object, TableId};

/// The result of the import check. Every statement is valid on the target, and uses the final schema names.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Plan {
    pub check: Check,
    pub schemas: Vec<PlannedSchema>,
    /// Roles come first.
    pub accounts: Vec<PlannedAccount>,
    /// All names that the check's errors refer to. A stored plan has no errors.
    #[serde(skip)]
    pub refused: BTreeSet<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PlannedSchema {
    pub name: String,
    pub charset: Option<String>,
    pub collation: Option<String>,
    pub tables: Vec<PlannedTable>,
    pub objects: Vec<Object>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PlannedTable {
    pub name: String,
    /// `CREATE TABLE` without the `AUTO_INCREMENT` option, so that it changes only with the structure.
    pub create: String,
    /// The time zone of the TIMESTAMP literals in `create`; `None` for that of the target.
    pub time_zone: Option<String>,
    pub auto_increment: Option<u64>,
    pub data_bytes: u64,
    /// Whether a snapshot of the source includes the table. False for MyISAM tables and sequences.
    pub is_transactional: bool,
    /// The tables that its foreign keys refer to.
    pub parents: Vec<TableId>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PlannedAccount {
    pub user: String,
    pub host: String,
    /// `CREATE USER IF NOT EXISTS` or `CREATE ROLE IF NOT EXISTS`, followed by the grants. All are idempotent.
    pub statements: Vec<Secret>,
}

impl Plan {
    /// Whether a check error refers to this `SCHEMA.OBJECT`, or one of its columns or indexes.
    pub fn refuses(&self, name: &str) -> bool {
        let mut suffixes = self.refused.iter().filter_map(|refused| refused.strip_prefix(name));
        suffixes.any(|rest| rest.is_empty() || rest.starts_with('.'))
    }

    pub fn tables(&self) -> impl Iterator<Item = (TableId, &PlannedTable)> {
        self.schemas.iter().flat_map(|schema| {
            let id = |table: &PlannedTable| TableId { schema: schema.name.clone(), table: table.name.clone() };
            schema.tables.iter().map(move |table| (id(table), table))
        })
    }
}
