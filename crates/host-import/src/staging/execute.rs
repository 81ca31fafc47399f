//! Runs the import's DDL, in the staging schemas and in the live ones.

pub(crate) use host_database::mariadb::qualified;
use host_database::mariadb::{Session, SessionError, literal, quote};
use host_database::swap::stale_triggers;
use host_system::Error;
use wire::database::import::{Object, ObjectKind};

/// Errors that the statement did not cause: a full disk (1021, 1114), no memory (1037, 1041), a shutdown or a kill
/// (1053, 1317, 1927), a failed commit (1180), a lock conflict (1205, 1213) and a read-only server (1290).
const TRANSIENT_ERRORS: [u16; 11] = [1021, 1037, 1041, 1053, 1114, 1180, 1205, 1213, 1290, 1317, 1927];

/// The server's reason for rejecting a statement, or the error if another attempt might succeed.
pub(crate) fn rejection_reason(error: SessionError) -> Result<String, Error> {
    match error {
        SessionError::Denied(reason) | SessionError::NoSuchTable(reason) => Ok(reason),
        SessionError::Refused(reason) if !TRANSIENT_ERRORS.contains(&reason.code) => Ok(reason.to_string()),
        error => Err(error.into()),
    }
}

/// Runs `work` without foreign key checks, so that table order is irrelevant and adding a key reads no rows.
pub(crate) fn without_key_checks<T>(
    session: &mut Session,
    work: impl FnOnce(&mut Session) -> Result<T, Error>,
) -> Result<T, Error> {
    session.with_settings(&[("foreign_key_checks", "0")], work)
}

/// Runs `statement`, the object's rewritten definition, in `schema` with the object's stored session settings.
pub(crate) fn create_object(
    session: &mut Session,
    schema: &str,
    object: &Object,
    statement: Option<&str>,
) -> Result<(), SessionError> {
    let statement = statement.ok_or_else(|| SessionError::unexpected("unrecognized CREATE statement"))?;
    let value = |setting: Option<&str>| setting.map_or_else(|| "DEFAULT".to_owned(), literal);
    let (sql_mode, time_zone) = (value(object.sql_mode.as_deref()), value(object.time_zone.as_deref()));
    let collation = object.collation_connection.as_deref().map(literal);
    let mut settings = vec![("time_zone", time_zone.as_str())];
    settings.extend(collation.as_deref().map(|collation| ("collation_connection", collation)));
    // A view stores no `sql_mode`, and the server's default mode might parse its text differently.
    if object.sql_mode.is_some() || object.kind != ObjectKind::View {
        settings.push(("sql_mode", sql_mode.as_str()));
    }
    session.execute(&format!("USE {}", quote(schema)))?;
    session.with_settings(&settings, |session| stale_triggers::create(session, statement))
}

/// Runs the tasks in order, and retries the rejected ones while any succeeds, because they may depend on each other.
/// Returns the remaining tasks with their last errors.
pub(crate) fn run_until_stable<T>(
    session: &mut Session,
    mut tasks: Vec<T>,
    attempt: impl Fn(&mut Session, &T) -> Result<(), SessionError>,
) -> Result<Vec<(T, SessionError)>, Error> {
    loop {
        let (count, mut rejected) = (tasks.len(), Vec::new());
        for task in tasks {
            if let Err(error) = attempt(session, &task) {
                rejection_reason(error.clone())?;
                rejected.push((task, error));
            }
        }
        if rejected.len() == count {
            return Ok(rejected);
        }
        tasks = rejected.into_iter().map(|(task, _)| task).collect();
    }
}

pub(crate) fn drop_tables<'t>(
    session: &mut Session,
    schema: &str,
    tables: impl IntoIterator<Item = &'t String>,
) -> Result<(), SessionError> {
    let tables: Vec<_> = tables.into_iter().map(|table| qualified(schema, table)).collect();
    if !tables.is_empty() {
        session.execute(&format!("DROP TABLE IF EXISTS {}", tables.join(", ")))?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn transient_errors_do_not_count_as_a_rejected_statement() {
        for (error, is_rejection) in [
            (SessionError::refused(1064, "syntax"), true),
            (SessionError::NoSuchTable("no table".into()), true),
            (SessionError::Denied("the definer may not".into()), true),
            (SessionError::refused(1205, "lock wait"), false),
            (SessionError::refused(1927, "killed"), false),
            (SessionError::Unresponsive("reset".into()), false),
            (SessionError::NoQuorum, false),
        ] {
            assert_eq!(rejection_reason(error.clone()).is_ok(), is_rejection, "{error}");
        }
    }
}
