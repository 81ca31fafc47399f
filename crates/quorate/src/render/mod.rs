//! Terminal output. Colour is used only if the terminal supports it, and all text comes from the message catalogue.

pub mod availability;
pub mod backup;
mod builds;
pub mod diagnosis;
pub mod diagnostics;
pub mod drill;
pub mod failure;
pub mod file;
pub mod history;
mod host_groups;
pub mod import;
pub mod instances;
pub mod next_step;
pub mod pager;
pub mod placement;
pub mod plan;
pub mod preview;
pub mod progress;
pub mod registry;
pub mod report;
pub mod status;
pub mod survive;
pub mod time;

use anstyle::{AnsiColor, Style};
pub use backup::BackupProgress;
use messages::Texts;
pub use messages::format_utc;
use model::Cluster;
use planner::preflight::{Finding, Severity};
use wire::Note;

pub const GOOD: Style = Style::new().fg_color(Some(anstyle::Color::Ansi(AnsiColor::Green)));
pub const WARN: Style = Style::new().fg_color(Some(anstyle::Color::Ansi(AnsiColor::Yellow)));
pub const BAD: Style = Style::new().fg_color(Some(anstyle::Color::Ansi(AnsiColor::Red))).bold();
pub const DIM: Style = Style::new().dimmed();
pub const BOLD: Style = Style::new().bold();

/// Prefixes a result line with the symbol of its tone, if any.
pub fn with_symbol(line: &::report::Line) -> String {
    match line.tone {
        ::report::Tone::Good => format!("{GOOD}✔{GOOD:#} {line}"),
        ::report::Tone::Warning => format!("{WARN}!{WARN:#} {line}"),
        ::report::Tone::Bad => format!("{BAD}✘{BAD:#} {line}"),
        ::report::Tone::Plain => line.to_string(),
    }
}

/// Prints the one-line summary of a valid file.
pub fn valid_file(cluster: &Cluster, texts: &Texts) {
    let arguments = [("cluster", cluster.name.clone()), ("hosts", cluster.hosts.len().to_string())];
    println!("{GOOD}✔{GOOD:#} {}", texts.get("file-right", &arguments));
}

/// Prints "No changes were made" if that is true. No other code may print it, because a single step cannot know it.
pub fn report_if_unchanged(texts: &Texts) {
    if !crate::terminal::audit::attempted_change() {
        eprintln!("{}", texts.plain("no-changes"));
    }
}

/// Prints a diff from the deployed cluster file to the local one.
pub fn file_difference(local: &str, deployed: &str, texts: &Texts) {
    eprintln!("--- {}\n+++ {}", texts.plain("diff-deployed"), texts.plain("diff-local"));
    let diff = similar::TextDiff::from_lines(deployed, local);
    for hunk in diff.unified_diff().context_radius(2).iter_hunks() {
        eprint!("{hunk}");
    }
}

/// Prints a note's commands, one per line, ready to be copied.
pub fn print_commands(note: &wire::Note) {
    commands(note).for_each(|line| println!("{line}"));
}

/// A note's commands as indented lines.
pub fn commands(note: &wire::Note) -> impl Iterator<Item = String> {
    note.args.get("lines").into_iter().flat_map(|lines| lines.lines()).map(|line| format!("    {line}"))
}

/// Prints a local warning that does not stop the command.
pub fn warning(note: &Note, texts: &Texts) {
    eprintln!("{WARN}{}{WARN:#} {}", texts.plain("label-warning"), texts.note(note));
}

/// Prints the preflight findings, most severe first.
pub fn findings(cluster: &Cluster, findings: &[Finding], texts: &Texts) {
    for finding in findings {
        let (style, label) = match finding.severity {
            Severity::Error => (BAD, "label-error"),
            Severity::Warning => (WARN, "label-warning"),
            Severity::Info => (DIM, "label-info"),
        };
        let host = finding.host.as_ref().map(|h| format!("{h}: ")).unwrap_or_default();
        println!("{style}{}{style:#} {BOLD}{host}{BOLD:#}{}", texts.plain(label), texts.note(&finding.note));
        print_commands(&finding.note);
    }
    let count = |severity| findings.iter().filter(|f| f.severity == severity).count().to_string();
    let arguments = [
        ("hosts", cluster.hosts.len().to_string()),
        ("errors", count(Severity::Error)),
        ("warnings", count(Severity::Warning)),
    ];
    println!("{}", texts.get("preflight-summary", &arguments));
}

pub fn findings_json(findings: &[Finding], texts: &Texts) -> Vec<serde_json::Value> {
    findings
        .iter()
        .map(|f| {
            serde_json::json!({
                "severity": format!("{:?}", f.severity).to_lowercase(), "host": f.host,
                "code": f.note.code, "args": f.note.args, "message": texts.note(&f.note),
            })
        })
        .collect()
}

pub fn note_json(note: &Note, texts: &Texts) -> serde_json::Value {
    serde_json::json!({ "code": note.code, "args": note.args, "message": texts.note(note) })
}

pub fn json(value: &impl serde::Serialize) {
    crate::output::document(serde_json::to_string_pretty(value).unwrap_or_default());
}

/// Prints the result if the command has `--json`. Its text then goes to standard error.
pub fn result(value: &impl serde::Serialize) {
    if crate::output::is_json() {
        json(value);
    }
}

pub fn now_s() -> i64 {
    ::time::OffsetDateTime::now_utc().unix_timestamp()
}

/// Pads each column to its widest cell, measured in terminal columns instead of bytes.
pub fn table(rows: &[Vec<String>]) -> Vec<String> {
    let width = |s: &str| s.chars().map(|c| if u32::from(c) >= 0x1100 { 2 } else { 1 }).sum::<usize>();
    let columns = rows.iter().map(Vec::len).max().unwrap_or(0);
    let widths: Vec<usize> =
        (0..columns).map(|c| rows.iter().filter_map(|r| r.get(c)).map(|s| width(s)).max().unwrap_or(0)).collect();
    rows.iter()
        .map(|row| {
            let mut line = String::new();
            for (cell, wide) in row.iter().zip(&widths) {
                line.push_str(cell);
                line.push_str(&" ".repeat(wide - width(cell) + 2));
            }
            line.trim_end().to_owned()
        })
        .collect()
}
