//! Rewrites MySQL's functions and operators that MariaDB spells differently, and reports those that it lacks.

mod regexp;

use wire::Note;

use super::context::{Context, major_minor};
use super::statement::Statement;
use crate::lexer::Kind;

/// A function, and the text around its arguments in the equivalent expression.
const EQUIVALENTS: [(&str, &[&str]); 3] = [
    // MySQL 8 prints the REGEXP operator as this function.
    ("regexp_like", &["((", ") REGEXP (", "))"]),
    ("uuid_to_bin", &["unhex(replace(", ",'-',''))"]),
    ("bin_to_uuid", &["lower(insert(insert(insert(insert(hex(", "),9,0,'-'),14,0,'-'),19,0,'-'),24,0,'-'))"]),
];
const NEW_IN_MYSQL_8: [&str; 7] =
    ["bin_to_uuid", "is_uuid", "regexp_instr", "regexp_like", "regexp_replace", "regexp_substr", "uuid_to_bin"];
const NO_RELEASE: (u32, u32) = (u32::MAX, 0);
/// Functions and operators, with the first release of MariaDB that has them.
const MISSING_FUNCTIONS: [(&str, (u32, u32)); 17] = [
    ("any_value (", NO_RELEASE),
    ("bin_to_uuid (", NO_RELEASE),
    ("grouping (", NO_RELEASE),
    ("is_uuid (", NO_RELEASE),
    ("json_overlaps (", (10, 9)),
    ("json_pretty (", (10, 11)),
    ("json_schema_valid (", (11, 1)),
    ("json_storage_size (", NO_RELEASE),
    ("lateral (", NO_RELEASE),
    ("member of (", NO_RELEASE),
    ("regexp_like (", NO_RELEASE),
    ("st_latitude (", NO_RELEASE),
    ("st_longitude (", NO_RELEASE),
    ("string_to_vector (", NO_RELEASE),
    ("uuid_to_bin (", NO_RELEASE),
    ("vector_dim (", NO_RELEASE),
    ("vector_to_string (", NO_RELEASE),
];

/// Rewrites or reports each MySQL-only expression. In a stored program (`is_program`), a missing function causes only a
/// warning, because the server resolves it at run time.
pub(super) fn rewrite(context: &mut Context<'_>, statement: &mut Statement<'_>, subject: &str, is_program: bool) {
    if !context.is_from_mysql() {
        return;
    }
    let target = major_minor(context.target_variable("version"));
    let is_before_8 = major_minor(&context.source.version).0 == 5;
    for index in statement.all().skip(1) {
        if !["(", ".", "-", "of", "OF"].contains(&statement.text(index + 1)) || statement.is_removed(index) {
            continue;
        }
        // A schema can define a stored function with the same name.
        if statement.is_any(index - 1, &[".", "FUNCTION"]) || is_before_8 && statement.is_any(index, &NEW_IN_MYSQL_8) {
            continue;
        }
        regexp::rewrite(context, statement, index, subject);
        if rewrite_call(statement, index) || rewrite_cast(statement, index) || rewrite_arrow(statement, index) {
            context.report_conversion(Note::new("import-check-expression"), subject);
        } else if let Some((phrase, _)) = MISSING_FUNCTIONS.iter().find(|it| target < it.1 && statement.is(index, it.0))
        {
            let name = phrase.trim_end_matches(" (").to_uppercase();
            if is_program && !["LATERAL", "MEMBER OF"].contains(&name.as_str()) {
                context.warn(Note::new("import-check-function-in-program").with("function", name), subject);
            } else {
                context.refuse(Note::new("import-check-function").with("function", name), subject);
            }
        }
    }
}

fn rewrite_call(statement: &mut Statement<'_>, index: usize) -> bool {
    let equivalent = EQUIVALENTS.iter().find(|(name, _)| statement.is(index, name) && statement.is(index + 1, "("));
    let Some((_, texts)) = equivalent else { return false };
    let arguments = statement.split(statement.inside(index + 1));
    if arguments.len() + 1 != texts.len() {
        return false;
    }
    statement.replace(index, "");
    for (at, text) in [index + 1].into_iter().chain(arguments.iter().map(|argument| argument.end)).zip(*texts) {
        statement.replace(at, text);
    }
    true
}

/// Rewrites `CAST(x AS JSON)` as `json_extract(x,'$')`.
fn rewrite_cast(statement: &mut Statement<'_>, index: usize) -> bool {
    if !statement.is(index, "CAST (") {
        return false;
    }
    let Some(at) = statement.find(statement.inside(index + 1), "AS JSON )") else { return false };
    statement.replace(index, "json_extract");
    statement.remove(at..at + 2);
    statement.insert(at + 2, ",'$'");
    true
}

/// Rewrites `column->'path'` and `column->>'path'`. `index` is the start of the possibly qualified column.
fn rewrite_arrow(statement: &mut Statement<'_>, index: usize) -> bool {
    let mut arrow = index + 1;
    while statement.is(arrow, ".") {
        arrow += 2;
    }
    let unquotes = statement.is(arrow, "- > >");
    let path = arrow + 2 + usize::from(unquotes);
    if statement.is_kind(index, Kind::Symbol) || !statement.is(arrow, "- >") || !statement.is_kind(path, Kind::Text) {
        return false;
    }
    let (open, close) = if unquotes { ("json_unquote(json_extract(", "))") } else { ("json_extract(", ")") };
    statement.replace(index, &format!(" {open}{}", statement.text(index)));
    statement.remove(arrow..path);
    statement.replace(path, &format!(",{}{close}", statement.text(path)));
    true
}
