//! Self-contained HTML reports, the Grafana dashboard, and wording that the CLI and the web console share.
//!
//! The reports are pure functions of a failure tolerance analysis or a finished drill. CSS and SVG are inline, and
//! there are no scripts or external resources. maud escapes the names that come from files.

mod architecture;
pub mod backup;
pub mod console;
pub mod diagnosis;
pub mod drill;
pub mod duration;
pub mod end_of_life;
mod line;
pub mod monitoring;
pub mod numbers;
pub mod phrases;
pub mod placement;
pub mod plan;
pub mod run;
pub mod runbook;
pub mod shell;
pub mod status;
pub mod survive;
mod svg;
#[cfg(test)]
mod tests;
pub mod timeline;
pub mod tolerance;
mod tree;
pub mod versions;
pub mod warnings;

use maud::{DOCTYPE, Markup, PreEscaped, html};
use messages::Texts;

pub use self::line::Line;

const STYLE: &str = include_str!("page.css");

/// A complete HTML document.
fn document(title: &str, content: &Markup, texts: &Texts) -> String {
    html! {
        (DOCTYPE)
        html lang=(texts.language_tag()) {
            head {
                meta charset="utf-8";
                meta name="viewport" content="width=device-width, initial-scale=1";
                meta name="color-scheme" content="light dark";
                title { (title) }
                style { (PreEscaped(STYLE)) }
            }
            body {
                main { (content) }
                footer { (texts.get("page-footer", &[("version", env!("CARGO_PKG_VERSION").to_owned())])) }
            }
        }
    }
    .into_string()
}

/// A section with a heading and an anchor.
fn section(id: &str, heading: &str, content: &Markup) -> Markup {
    let heading_id = format!("{id}-heading");
    html! { section id=(id) aria-labelledby=(heading_id) { h2 id=(heading_id) { (heading) } (content) } }
}

/// A column header of a table.
struct Column {
    name: String,
    numeric: bool,
}

/// Creates columns from message IDs. A trailing `#` marks a numeric column, which is right-aligned.
fn columns(ids: &[&str], texts: &Texts) -> Vec<Column> {
    let column = |id: &&str| Column { name: texts.plain(id.trim_end_matches('#')), numeric: id.ends_with('#') };
    ids.iter().map(column).collect()
}

/// A table that scrolls horizontally if it is wider than the page.
fn table(caption: &str, columns: &[Column], rows: &[Markup]) -> Markup {
    html! {
        div class="table" role="region" tabindex="0" aria-label=(caption) {
            table {
                caption { (caption) }
                thead {
                    tr {
                        @for column in columns {
                            th scope="col" class=[column.numeric.then_some("number")] { (column.name) }
                        }
                    }
                }
                tbody { @for row in rows { tr { (row) } } }
            }
        }
    }
}

/// A status, which is shown as a symbol and a colour.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tone {
    Good,
    Warning,
    Bad,
    Plain,
}

impl Tone {
    fn class(self) -> &'static str {
        match self {
            Self::Good => "good",
            Self::Warning => "warning",
            Self::Bad => "bad",
            Self::Plain => "plain",
        }
    }

    fn symbol(self) -> &'static str {
        match self {
            Self::Good => "✓",
            Self::Warning => "▲",
            Self::Bad => "✗",
            Self::Plain => "–",
        }
    }
}

/// A label with the symbol of its status.
fn badge(tone: Tone, label: &str) -> Markup {
    let class = format!("badge {}", tone.class());
    html! { span class=(class) { span class="sign" aria-hidden="true" { (tone.symbol()) } " " (label) } }
}
