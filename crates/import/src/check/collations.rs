//! Chooses the target's character sets and collations. The choice depends only on the source's name for them, so columns
//! that were comparable stay comparable. Character sets never change, because that would alter rows.

use std::collections::BTreeMap;
use std::ops::Range;

use wire::Note;
use wire::database::import::Schema;

use super::context::{Context, major_minor};
use super::statement::Statement;

/// The character sets whose default collation depends on the server's version.
const UNICODE_CHARSETS: [&str; 5] = ["utf8mb3", "utf8mb4", "ucs2", "utf16", "utf32"];
/// MySQL's language codes, with MariaDB's names for the same rules.
const LANGUAGES: &str = "cs:czech da:danish de_pb:german2 eo:esperanto es:spanish es_trad:spanish2 et:estonian \
    hr:croatian hu:hungarian is:icelandic la:roman lt:lithuanian lv:latvian nb:danish nn:danish pl:polish ro:romanian \
    sk:slovak sl:slovenian sv:swedish tr:turkish vi:vietnamese gl:spanish bs:croatian sr_latn:croatian";

/// The name of a character set or collation in lower case, with `utf8` spelled `utf8mb3`.
pub(super) fn canonical(name: &str) -> String {
    let name = name.to_ascii_lowercase();
    match name.strip_prefix("utf8") {
        Some(rest) if rest.is_empty() || rest.starts_with('_') => format!("utf8mb3{rest}"),
        _ => name,
    }
}

pub(super) fn default_collation(charset: &str, version: &str) -> String {
    match major_minor(version) {
        (8 | 9, _) if charset == "utf8mb4" => "utf8mb4_0900_ai_ci".to_owned(),
        release if release >= (11, 5) => format!("{charset}_uca1400_ai_ci"),
        _ => format!("{charset}_general_ci"),
    }
}

/// Replacement collations with the same padding, best first. The last is binary, so it cannot make unique keys collide.
fn substitutes(collation: &str) -> Vec<String> {
    let (charset, rules) = collation.split_once('_').unwrap_or((collation, ""));
    let pad = if rules.contains("0900") || rules.contains("nopad") { "nopad_" } else { "" };
    let stated = ["ai_ci", "ai_cs", "as_ci", "as_cs"].into_iter().find(|sensitivity| rules.contains(sensitivity));
    let sensitivity = stated.or(rules.ends_with("_ci").then_some("ai_ci"));
    let code = rules.split_once("_0900").map(|(code, _)| code);
    let language = LANGUAGES.split(' ').filter_map(|pair| pair.split_once(':')).find(|pair| Some(pair.0) == code);
    let mut names = Vec::new();
    if let Some(sensitivity) = sensitivity {
        names.extend(language.map(|(_, language)| format!("{charset}_uca1400_{language}_{pad}{sensitivity}")));
        names.push(format!("{charset}_uca1400_{pad}{sensitivity}"));
        names.extend((sensitivity == "ai_ci").then(|| format!("{charset}_unicode_520_{pad}ci")));
    }
    names.push(format!("{charset}_{pad}bin"));
    names
}

/// Maps a collation to the target's. Without a substitute it is returned unchanged: its character set is then unknown
/// too, and is reported instead.
pub(super) fn convert(context: &mut Context<'_>, collation: &str, subject: &str) -> String {
    let (collation, known) = (canonical(collation), &context.target.collations);
    if known.contains(&collation) {
        return collation;
    }
    let Some(substitute) = substitutes(&collation).into_iter().find(|name| known.contains(name)) else {
        return collation;
    };
    context.report_conversion(
        Note::new("import-check-collation").with("from", collation).with("to", &substitute),
        subject,
    );
    substitute
}

fn check_charset(context: &mut Context<'_>, charset: &str, subject: &str) {
    if charset != "binary" && !context.target.collations.contains(&format!("{charset}_bin")) {
        context.refuse(Note::new("import-check-charset").with("charset", charset), subject);
    }
}

/// The source's default collation for a character set, converted, if the target's default might differ.
pub(super) fn implied_collation(context: &mut Context<'_>, charset: &str, subject: &str) -> Option<String> {
    if !UNICODE_CHARSETS.contains(&charset) {
        return None;
    }
    let default = default_collation(charset, &context.source.version);
    let collation = convert(context, &default, subject);
    if collation == default && default != default_collation(charset, context.target_variable("version")) {
        context.report_conversion(Note::new("import-check-default-collation").with("collation", default), subject);
    }
    Some(collation)
}

/// Returns the schema's character set and collation on the target.
pub(super) fn convert_schema_defaults(context: &mut Context<'_>, schema: &Schema) -> (Option<String>, Option<String>) {
    let charset = schema.charset.as_deref().map(canonical);
    if let Some(charset) = &charset {
        check_charset(context, charset, &schema.name);
    }
    let is_determined = match charset.as_deref() {
        Some(charset) => charset != "utf8mb4" || !context.source.version.is_empty(),
        None => context.source.is_live,
    };
    if schema.collation.is_none()
        && !is_determined
        && let Some(inferred) = infer_schema_collation(schema, &context.source.version)
    {
        let collation = convert(context, &inferred, &schema.name);
        context
            .report_conversion(Note::new("import-check-schema-collation").with("collation", &collation), &schema.name);
        return (Some("utf8mb4".to_owned()), Some(collation));
    }
    let collation = match (&schema.collation, &charset) {
        (Some(collation), _) => Some(convert(context, collation, &schema.name)),
        (None, Some(charset)) => implied_collation(context, charset, &schema.name),
        (None, None) => None,
    };
    (charset, collation)
}

/// The collation of a schema whose dump states none: that of most of its tables, or else the default of the source.
///
/// The parameters of routines inherit it, and must be comparable with the columns. Only different collations of one character
/// set conflict, unless one is binary. So `utf8mb4`, which loses no characters, also suits tables in other character sets.
fn infer_schema_collation(schema: &Schema, version: &str) -> Option<String> {
    let mut counts = BTreeMap::<String, usize>::new();
    for collation in schema.tables.iter().filter_map(|table| table_collation(&table.create, version)) {
        if collation.starts_with("utf8mb4_") && !collation.ends_with("_bin") {
            *counts.entry(collation).or_default() += 1;
        }
    }
    let most_common = counts.into_iter().max_by_key(|(_, count)| *count).map(|(collation, _)| collation);
    most_common.or_else(|| (!version.is_empty()).then(|| default_collation("utf8mb4", version)))
}

/// A table's default collation as the source names it; `None` if the table states no collation or character set.
fn table_collation(create: &str, version: &str) -> Option<String> {
    let statement = Statement::new(create, "");
    let option = |phrase: &str| {
        let end = statement.find(statement.all(), phrase)? + phrase.split(' ').count();
        Some(canonical(&statement.name(statement.value_index(end))))
    };
    option("COLLATE")
        .or_else(|| Some(default_collation(&option("CHARSET").or_else(|| option("CHARACTER SET"))?, version)))
}

/// Converts every `COLLATE` clause, and adds one to each character set that lacks it.
pub(super) fn rewrite(context: &mut Context<'_>, statement: &mut Statement<'_>, subject: &str, is_table: bool) {
    for index in statement.all().skip(1) {
        if statement.is_removed(index) {
            continue;
        }
        if statement.is(index, "COLLATE") {
            let at = statement.value_index(index + 1);
            let collation = convert(context, &statement.name(at), subject);
            if collation != "binary" && context.target.collations.contains(&collation) {
                statement.replace(at, &collation);
            }
        } else if statement.is_any(index, &["CHARSET", "CHARACTER SET"]) {
            let at = statement.value_index(index + 1 + usize::from(statement.is(index, "CHARACTER")));
            let charset = canonical(&statement.name(at));
            // In a stored program, `charset` can be a column, and `SET CHARACTER SET` takes no collation.
            let before = statement.text(index - 1).to_ascii_lowercase();
            let follows_type = [")", "char", "text"].iter().any(|end| before.ends_with(end));
            let table = if is_table { Some(statement.all()) } else { table_statement(statement, index) };
            let is_option = table.clone().is_some_and(|table| statement.top_level(table).any(|other| other == index));
            let is_clause = if is_table { before != "," && before != "(" } else { follows_type || is_option };
            if !is_clause || charset.is_empty() {
                continue;
            }
            if is_table || charset == "gb18030" {
                check_charset(context, &charset, subject);
            }
            let rest = at + 1..table.as_ref().map_or(at + 2, |table| table.end);
            // Table options come in any order.
            let earlier = table.filter(|_| is_option).and_then(|table| statement.find(table.start..index, "COLLATE"));
            let has_collation = earlier.is_some_and(|start| statement.find(start..index, ",").is_none())
                || statement
                    .top_level(rest)
                    .take_while(|&next| !statement.is_any(next, &[",", ")"]))
                    .any(|next| statement.is_any(next, &["COLLATE", "BINARY"]));
            if !has_collation && let Some(collation) = implied_collation(context, &charset, subject) {
                statement.replace(at, &format!("{charset} COLLATE {collation}"));
            }
        }
    }
}

/// The `CREATE TABLE` or `ALTER TABLE` statement in a stored program that contains `index`, without its `SELECT`.
fn table_statement(statement: &Statement<'_>, index: usize) -> Option<Range<usize>> {
    const STARTS: [&str; 3] = ["CREATE TABLE", "CREATE TEMPORARY TABLE", "ALTER TABLE"];
    let is_inside = |at: &usize| !statement.is_any(*at, &[";", "SELECT"]);
    let start = (0..index).rev().take_while(is_inside).find(|&at| statement.is_any(at, &STARTS))?;
    Some(start..(index..statement.all().end).take_while(is_inside).last()? + 1)
}
