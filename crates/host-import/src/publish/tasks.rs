//! The statements that run after the staged tables go live. A rejected one is reported, and does not stop the import.

use host_database::mariadb::foreign_keys::ForeignKey;
use host_database::mariadb::{Session, SessionError, quote};
use host_system::Error;
use import::PlannedAccount;
use secret::Secret;
use wire::Note;
use wire::database::import::Object;

use crate::staging::execute::{create_object, qualified, rejection_reason, run_until_stable};
use crate::staging::rewrite::{self, SequenceDefault};

pub(super) enum Task<'p> {
    Account {
        account: &'p PlannedAccount,
        statement: &'p Secret,
    },
    Object {
        schema: &'p str,
        object: &'p Object,
        /// The table of a trigger.
        table: Option<&'p str>,
    },
    SequenceDefault {
        schema: &'p str,
        table: &'p str,
        default: SequenceDefault,
    },
    /// A foreign key of a table outside the import. The rename has redirected it to the replaced table.
    ForeignKey(&'p ForeignKey),
}

/// Returns a note for each task that the server rejects.
pub(super) fn run(session: &mut Session, tasks: Vec<Task<'_>>) -> Result<Vec<Note>, Error> {
    let rejected = run_until_stable(session, tasks, |session, task| task.attempt(session))?;
    rejected.into_iter().map(|(task, error)| Ok(task.note(&rejection_reason(error)?))).collect()
}

impl Task<'_> {
    fn attempt(&self, session: &mut Session) -> Result<(), SessionError> {
        match self {
            // In any other mode, a grant to an account that could not be created would create it without a password.
            Self::Account { statement, .. } => session
                .with_settings(&[("sql_mode", "'NO_AUTO_CREATE_USER'")], |session| {
                    session.execute(statement.expose()).map(drop)
                }),
            Self::Object { schema, object, table } => {
                create_object(session, schema, object, rewrite::in_default_schema(object, *table).as_deref())
            }
            Self::SequenceDefault { schema, table, default: SequenceDefault { column, expression } } => {
                let (table, column) = (qualified(schema, table), quote(column));
                session.execute(&format!("USE {}", quote(schema)))?;
                session
                    .execute(&format!("ALTER TABLE {table} ALTER COLUMN {column} SET DEFAULT ({expression})"))
                    .map(drop)
            }
            Self::ForeignKey(key) => key.ensure(session),
        }
    }

    fn note(&self, reason: &str) -> Note {
        let failed = |kind: &str, name: String| {
            Note::new("import-publish-object-failed").with("kind", kind).with("name", name).with("error", reason)
        };
        match self {
            Self::Account { account, .. } => {
                // A syntax error quotes the statement, which may hold a password hash.
                let reason = reason.split(" near '").next().unwrap_or_default();
                let name = format!("'{}'@'{}'", account.user, account.host);
                Note::new("import-publish-account-failed").with("account", name).with("error", reason)
            }
            Self::Object { schema, object, .. } => {
                failed(rewrite::keyword(object.kind), format!("{schema}.{}", object.name))
            }
            Self::SequenceDefault { schema, table, default } => {
                failed("DEFAULT", format!("{schema}.{table}.{}", default.column))
            }
            Self::ForeignKey(key) => failed("FOREIGN KEY", format!("{}.{}.{}", key.schema, key.table, key.name)),
        }
    }
}
