//! Drops the replaced objects after the swap.

use host_database::mariadb::{Session, qualified};
use host_database::swap::{self, digest};
use host_system::Error;
use import::Plan;

use super::record::Record;
use crate::staging::contents::Contents;
use crate::staging::state::State;
use crate::staging::{Staging, hidden_name};

impl Record {
    /// Removes the remaining old objects from the destination schemas, once the publication has begun.
    pub(super) fn drop_replaced_objects(
        &mut self,
        session: &mut Session,
        staging: &Staging,
        plan: &Plan,
    ) -> Result<(), Error> {
        if !self.is_finished {
            for schema in &self.schemas {
                schema.objects.iter().try_for_each(|object| object.drop_from(session, &schema.name))?;
            }
            self.swap.iter().try_for_each(|swap| swap.remove_old_tables(session))?;
            self.is_finished = true;
            self.store(session, &State::published(staging.id()))?;
        }
        if self.swap.is_none() { self.finish_legacy_publication(session, staging, plan) } else { Ok(()) }
    }

    /// Completes a publication that an older Quorate (commit 5afc82c0) started. That version hid the old tables first,
    /// and renamed the tables in several steps.
    fn finish_legacy_publication(&self, session: &mut Session, staging: &Staging, plan: &Plan) -> Result<(), Error> {
        let mut moves = Vec::new();
        for schema in &self.schemas {
            let mut live = Contents::read_tables(session, &schema.name)?;
            for table in schema.objects.iter().filter_map(|object| object.table.as_ref()) {
                let hidden = format!("quorate_old_{}", digest(table));
                if live.tables.remove(&hidden) {
                    moves.push((qualified(&schema.name, &hidden), qualified(&schema.kept_in, table)));
                }
            }
        }
        for schema in &plan.schemas {
            crate::staging::set_defaults(session, &schema.name, schema)?;
            let staged_schema = staging.name_of(&schema.name);
            let staged = Contents::read_tables(session, &staged_schema)?;
            let live = Contents::read_tables(session, &schema.name)?;
            for table in schema.tables.iter().map(|table| &table.name) {
                let to = qualified(&schema.name, table);
                if staged.has_table(table) {
                    moves.push((qualified(&staged_schema, table), to));
                } else if live.has_table(&hidden_name(table)) {
                    moves.push((qualified(&schema.name, &hidden_name(table)), to));
                }
            }
        }
        Ok(swap::rename(session, &moves)?)
    }
}
