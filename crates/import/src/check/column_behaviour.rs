//! Reports the columns that MariaDB accepts, but that it fills or reads differently from MySQL.

use std::ops::Range;

use wire::Note;

use super::context::{Context, major_minor};
use super::settings;
use super::statement::Statement;

const TEMPORAL_TYPES: [&str; 3] = ["datetime", "time", "timestamp"];
const SPATIAL_TYPES: [&str; 9] = [
    "geomcollection",
    "geometry",
    "geometrycollection",
    "linestring",
    "multilinestring",
    "multipoint",
    "multipolygon",
    "point",
    "polygon",
];

pub(super) fn check_column(
    context: &mut Context<'_>,
    statement: &Statement<'_>,
    definition: Range<usize>,
    subject: &str,
) {
    if !context.is_from_mysql() {
        return;
    }
    let (kind, attributes) = (definition.start + 1, definition.start + 2..definition.end);
    if settings::is_rounding_lost(context) && statement.is_any(kind, &TEMPORAL_TYPES) && !statement.is(kind + 1, "( 6")
    {
        let note = Note::new("import-check-fractional-seconds").with("modes", settings::recommended_sql_mode(context));
        context.warn(note, subject);
    }
    // Like MariaDB, MySQL 5 uses planar coordinates. Finding the SRIDs that are in use would read the whole table.
    let has_axis_order = major_minor(&context.source.version).0 != 5;
    if has_axis_order && statement.is_any(kind, &SPATIAL_TYPES) && statement.find(attributes.clone(), "SRID").is_none()
    {
        context.warn(Note::new("import-check-axis-order"), subject);
    }
    if let Some(index) = statement.find(attributes, "AS (").filter(|_| !statement.is(kind, "json"))
        && converts_json(statement, statement.inside(index + 1))
    {
        context.warn(Note::new("import-check-generated-json"), subject);
    }
}

/// Whether an extracted JSON value is used as an SQL value. MySQL converts it by its JSON type, and MariaDB by its text.
fn converts_json(statement: &Statement<'_>, expression: Range<usize>) -> bool {
    let is_json_function = |index: usize| statement.text(index).to_ascii_lowercase().starts_with("json_");
    let mut index = expression.start;
    while index < expression.end {
        if statement.is(index, "json_extract (") || statement.is(index, "- >") && !statement.is(index, "- > >") {
            return true;
        }
        // The other JSON functions take their arguments as JSON.
        let is_call = is_json_function(index) && statement.is(index + 1, "(");
        index = if is_call { statement.inside(index + 1).end } else { index + 1 };
    }
    false
}
