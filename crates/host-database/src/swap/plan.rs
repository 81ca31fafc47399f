//! Decides which tables of a swap need guards (triggers that reject writes), and which foreign keys are deferred.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::{Swap, TableName, in_schemas, keys_of, triggers};
use crate::mariadb::foreign_keys::ForeignKey;
use crate::mariadb::{Session, SessionError};

/// The two names of a table that enters or leaves a live schema.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Move {
    pub live: TableName,
    /// The name in a staging or archive schema, which clients do not use.
    pub aside: TableName,
}

impl Swap {
    /// Plans a swap. `incomplete` has the live names of the incoming tables that get triggers, defaults or keys after
    /// the commit.
    pub fn plan(
        session: &mut Session,
        incoming: Vec<Move>,
        outgoing: Vec<Move>,
        incomplete: impl IntoIterator<Item = TableName>,
    ) -> Result<Self, SessionError> {
        let ignores_case = session.first("SELECT @@GLOBAL.lower_case_table_names <> 0")? == Some(true);
        let fold = |name: TableName| {
            if ignores_case {
                TableName { schema: name.schema.to_lowercase(), table: name.table.to_lowercase() }
            } else {
                name
            }
        };
        let fold_all = |moves: Vec<Move>| -> Vec<Move> {
            moves.into_iter().map(|table| Move { live: fold(table.live), aside: fold(table.aside) }).collect()
        };
        let (incoming, outgoing) = (fold_all(incoming), fold_all(outgoing));
        let live = |moves: &[Move]| moves.iter().map(|table| table.live.clone()).collect::<BTreeSet<_>>();
        let (new, old) = (live(&incoming), live(&outgoing));

        let with_triggers = triggers(session, old.iter())?.into_iter().map(|(table, _)| fold(table));
        let query = "SELECT table_name, '' FROM information_schema.views WHERE table_schema";
        let views = in_schemas(session, new.iter(), query)?.into_iter().map(|(view, _)| view);
        let mut swap = Self {
            guarded: incomplete.into_iter().map(fold).filter(|table| new.contains(table)).collect(),
            with_triggers: with_triggers.filter(|table| old.contains(table)).collect(),
            views: views.filter(|view| new.contains(view)).collect(),
            deferred_keys: vec![],
            incoming,
            outgoing,
        };
        if !old.is_empty() && swap.changes_triggers() {
            let old_keys = keys_of(session, old.into_iter())?;
            let staged_keys = keys_of(session, swap.incoming.iter().map(|table| table.aside.clone()))?;
            swap.defer_conflicting(staged_keys, &old_keys);
        }
        Ok(swap)
    }

    /// Defers the staged foreign keys whose names are taken. Two keys with one name conflict if their tables are ever
    /// in the schema together: a guarded table arrives before the commit, and an old one with triggers leaves after it.
    /// Both tables of a deferred key are guarded, which can cause more conflicts.
    fn defer_conflicting(&mut self, mut staged_keys: Vec<ForeignKey>, old_keys: &[ForeignKey]) {
        loop {
            let conflicts = |staged: &ForeignKey| {
                let key = self.with_live_names(staged);
                let is_early = self.guarded.contains(&TableName::new(&key.schema, &key.table));
                old_keys.iter().any(|old| {
                    old.schema == key.schema
                        && old.name.to_lowercase() == key.name.to_lowercase()
                        && (is_early || self.with_triggers.contains(&TableName::new(&old.schema, &old.table)))
                })
            };
            let deferred: Vec<_> = staged_keys.extract_if(.., |key| conflicts(key)).collect();
            if deferred.is_empty() {
                return;
            }
            for key in deferred {
                let ends = [TableName::new(&key.schema, &key.table), TableName::new(&key.to_schema, &key.to_table)];
                let tables = self.incoming.iter().filter(|table| ends.contains(&table.aside));
                self.guarded.extend(tables.map(|table| table.live.clone()));
                self.deferred_keys.push(key);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_foreign_key_name_conflict_defers_the_key_and_guards_both_tables() {
        let names = |tables: &[&str]| tables.iter().map(|table| TableName::new("shop", table)).collect::<BTreeSet<_>>();
        let keys = |schema| {
            [("a", "items", "orders"), ("b", "orders", "users"), ("c", "notes", "items")]
                .map(|(name, table, parent)| ForeignKey::between(name, schema, table, parent))
        };
        let moved = |table| Move { live: TableName::new("shop", table), aside: TableName::new("staged", table) };
        let cases: [[&[&str]; 4]; 4] = [
            // Incomplete tables, old tables with triggers; deferred keys, guarded tables.
            [&[], &[], &[], &[]],
            [&["users"], &["users"], &[], &["users"]],
            [&["items"], &[], &["a", "b"], &["items", "orders", "users"]],
            [&[], &["orders"], &["b"], &["orders", "users"]],
        ];
        for [incomplete, with_triggers, deferred, guarded] in cases {
            let mut swap = Swap {
                incoming: ["items", "orders", "users", "notes"].map(moved).to_vec(),
                guarded: names(incomplete),
                with_triggers: names(with_triggers),
                ..Swap::default()
            };
            swap.defer_conflicting(keys("staged").to_vec(), &keys("shop"));
            assert_eq!(swap.deferred_keys.iter().map(|key| &key.name).collect::<Vec<_>>(), deferred);
            assert_eq!(swap.guarded, names(guarded));
        }
    }
}
