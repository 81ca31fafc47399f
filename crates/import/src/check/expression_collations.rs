//! Prevents "illegal mix of collations" errors in the strings that views and stored programs compute.
//!
//! Two collations of one character set conflict (error 1267) if they have the same coercibility. On the source,
//! strings, conversions and columns share one default collation. On the target, the columns keep it, but the server's
//! default differs.

use wire::Note;
use wire::database::import::{Object, ObjectKind};

use super::collations::{self, canonical, default_collation};
use super::context::Context;
use super::statement::Statement;
use crate::lexer::Kind;

const CHARSET: &str = "utf8mb4";

/// Returns the collation of the connection that must create the object.
pub(super) fn rewrite(
    context: &mut Context<'_>,
    statement: &mut Statement<'_>,
    object: &Object,
    subject: &str,
) -> Option<String> {
    let original = object.collation_connection.as_deref().map(canonical);
    if object.kind == ObjectKind::View {
        check_conversions(context, statement, subject);
        return original.map(|original| view_collation(context, statement, &original, subject));
    }
    let connection = original.map(|original| collations::convert(context, &original, subject));
    rewrite_stored_program(context, statement, connection.as_deref(), subject);
    connection
}

fn target_default(context: &Context<'_>, charset: &str) -> String {
    default_collation(charset, context.target_variable("version"))
}

/// The converted default collation of the source, if the target's default differs.
fn differing_default(context: &mut Context<'_>, subject: &str) -> Option<String> {
    let default = target_default(context, CHARSET);
    let is_known = !context.source.version.is_empty();
    let differs = is_known && default_collation(CHARSET, &context.source.version) != default;
    differs.then(|| collations::implied_collation(context, CHARSET, subject)).flatten()
}

/// Chooses the collation with which a view is created. A view's strings keep the collation of its creator, whereas
/// functions such as `DATE_FORMAT` use that of the querying client. No `utf8mb4` collation suits all clients: MySQL 8's
/// libraries get `collation_server` or `utf8mb4_0900_ai_ci`, and others get the default of the character set. A
/// `utf8mb3` string is coerced to any of them, and to any column's.
fn view_collation(context: &mut Context<'_>, statement: &mut Statement<'_>, original: &str, subject: &str) -> String {
    let default = target_default(context, CHARSET);
    let was_default =
        original == "utf8mb4_0900_ai_ci" || original == default_collation(CHARSET, &context.source.version);
    let is_affected = was_default && original != default;
    if is_affected && !needs_utf8mb4(statement) {
        for index in statement.all() {
            if statement.is(index, "_utf8mb4") && statement.is_kind(index + 1, Kind::Text) {
                statement.replace(index, "");
            }
        }
        let collation = target_default(context, "utf8mb3");
        context.report_conversion(Note::new("import-check-view-strings").with("collation", &collation), subject);
        return collation;
    }
    let collation = if is_affected { default } else { collations::convert(context, original, subject) };
    let has_strings =
        statement.all().skip(1).any(|at| statement.is_kind(at, Kind::Text) && !statement.is(at - 1, "AS"));
    if has_strings && collation != original && !collation.ends_with("_bin") {
        let note =
            if is_affected { Note::new("import-check-view-client") } else { Note::new("import-check-view-collation") };
        context.warn(note.with("collation", &collation), subject);
    }
    collation
}

/// Whether the view would lose characters, or be invalid, if its strings were `utf8mb3`.
fn needs_utf8mb4(statement: &Statement<'_>) -> bool {
    statement.all().skip(1).any(|index| {
        let text = statement.text(index).to_ascii_lowercase();
        // Such a function returns the character set of its first argument.
        let extends_json = ["json_set", "json_insert", "json_replace", "json_array_", "json_merge"]
            .iter()
            .any(|name| text.starts_with(name) && statement.is_kind(index + 2, Kind::Text));
        extends_json
            || statement.is(index, "COLLATE")
            || text.chars().any(|character| character.len_utf8() == 4)
            || cast_end(statement, index).is_some_and(|end| statement.is(end, ")"))
    })
}

/// The token after `CHAR` or `CHAR(n)`, if `index` is that type in a `CAST` or `CONVERT`.
fn cast_end(statement: &Statement<'_>, index: usize) -> Option<usize> {
    let end = index + if statement.is(index + 1, "(") { 4 } else { 1 };
    let is_type = statement.is(index, "CHAR") && statement.is_any(index - 1, &["AS", ","]);
    // After a comma, `CHAR(n)` is more often the function.
    (is_type && (end == index + 1 || statement.is(index - 1, "AS"))).then_some(end)
}

/// Warns about conversions to `utf8mb4` in a view, which cannot be fixed. MariaDB stores a view without the `COLLATE`
/// inside a `CAST`. A `COLLATE` after the `CAST` would override the collation of any column.
fn check_conversions(context: &mut Context<'_>, statement: &Statement<'_>, subject: &str) {
    let ends = ["USING utf8mb4 )", "CHARSET utf8mb4 )", "CHARACTER SET utf8mb4 )"];
    let is_conversion = |index: usize| {
        let bare_cast = cast_end(statement, index).filter(|&end| statement.is(end, ")"));
        let named = ends.iter().find(|end| statement.is(index, end)).map(|end| index + end.matches(' ').count());
        named.or(bare_cast).is_some_and(|close| !statement.is(close + 1, "COLLATE"))
    };
    if statement.all().skip(1).any(is_conversion)
        && let Some(collation) = differing_default(context, subject)
    {
        let note = Note::new("import-check-view-conversion").with("collation", collation);
        context.warn(note.with("original", default_collation(CHARSET, &context.source.version)), subject);
    }
}

/// Converts the expressions that specify `utf8mb4` and take no `COLLATE` clause, without changing their coercibility.
fn rewrite_stored_program(
    context: &mut Context<'_>,
    statement: &mut Statement<'_>,
    connection: Option<&str>,
    subject: &str,
) {
    let prepares = statement.all().any(|index| statement.is(index, "PREPARE"));
    for index in statement.all().skip(1) {
        let is_using = statement.is(index, "USING utf8mb4 )") && !statement.is(index + 3, "COLLATE");
        let is_introducer = statement.is(index, "_utf8mb4") && !statement.is(index + 2, "COLLATE");
        let text = statement.text(index).to_ascii_lowercase();
        let is_dynamic =
            prepares && statement.is_kind(index, Kind::Text) && text.contains(CHARSET) && !text.contains("collate");
        let is_affected = (is_using || is_introducer || is_dynamic) && !statement.is_removed(index);
        let Some(collation) = is_affected.then(|| differing_default(context, subject)).flatten() else { continue };
        let is_call = |at: usize| statement.is(at, "CONVERT (") && statement.inside(at + 1).end == index + 2;
        if is_using && (0..index).any(is_call) {
            statement.replace(index, ", CHAR CHARACTER SET");
            statement.replace(index + 1, &format!("{CHARSET} COLLATE {collation}"));
        } else if is_introducer && statement.is_kind(index + 1, Kind::Text) && connection == Some(&collation) {
            statement.replace(index, "");
        } else {
            context.warn(Note::new("import-check-program-collation").with("collation", collation), subject);
        }
    }
}
