//! The check, the state and the result of a database import.

use anstyle::Style;
use messages::Texts;
use ops::import::{ImportCheck, Imported, deferred_tables, summary};
use wire::Note;
use wire::database::import::{Outcome, Phase, Severity, Status};
use wire::text::printable;
use wire::transfer::format_size;

use super::{BAD, BOLD, DIM, GOOD, WARN};

/// Escapes control characters, because notes contain names and errors from the source server.
fn sanitize(note: &Note, texts: &Texts) -> Vec<String> {
    let text = texts.note(note);
    let lines = text.lines().map(str::to_owned).chain(super::commands(note));
    lines.map(|line| printable(&line).into_owned()).collect()
}

fn print(note: &Note, texts: &Texts) {
    sanitize(note, texts).iter().for_each(|line| println!("{line}"));
}

fn marked(style: Style, mark: char, note: &Note, texts: &Texts) -> String {
    format!("{style}{mark}{style:#} {}", sanitize(note, texts).join("\n  "))
}

fn schemas(names: &[String]) -> Note {
    Note::new("import-schemas").with("names", if names.is_empty() { "-".to_owned() } else { names.join(", ") })
}

fn downtime_note(seconds: Option<u64>) -> Option<Note> {
    seconds.map(|seconds| Note::new("import-pause").with("seconds", seconds))
}

pub fn check(ImportCheck { source, check }: &ImportCheck, texts: &Texts) -> Vec<String> {
    let title = match &check.version {
        Some(version) => Note::new("import-source-version").with("version", version),
        None => Note::new("import-source"),
    };
    let mut lines = vec![format!("{BOLD}{}{BOLD:#}", sanitize(&title.with("source", source), texts).join(" "))];
    let contents = Note::new("import-contents").with("tables", check.tables).with("size", format_size(check.bytes));
    let mut facts =
        vec![schemas(&check.schemas), contents.with("objects", check.objects).with("accounts", check.accounts)];
    if check.downtime_seconds.is_some() {
        facts.push(if check.follows { Note::new("import-follows") } else { Note::new("import-cannot-follow") });
        facts.extend(deferred_tables(&check.deferred).filter(|_| check.follows));
        facts.extend(downtime_note(check.downtime_seconds));
    }
    lines.extend(facts.iter().flat_map(|note| sanitize(note, texts)));
    for (severity, heading, style, mark) in [
        (Severity::Conversion, "import-heading-conversions", DIM, '-'),
        (Severity::Warning, "import-heading-warnings", WARN, '!'),
        // Errors come last, so that they stay on screen after a long report.
        (Severity::Error, "import-heading-errors", BAD, '✘'),
    ] {
        let found: Vec<_> = check.findings.iter().filter(|finding| finding.severity == severity).collect();
        if !found.is_empty() {
            lines.push(format!("\n{BOLD}{}{BOLD:#}", texts.get(heading, &[("count", found.len().to_string())])));
            lines.extend(found.iter().map(|finding| marked(style, mark, &finding.note, texts)));
        }
    }
    if !check.has_errors() {
        lines.push(format!("\n{GOOD}✔{GOOD:#} {}", texts.plain("import-check-passed")));
    }
    lines
}

/// Prints the check as JSON, and adds each finding's translated text as `message`.
pub fn check_json(checked: &ImportCheck, texts: &Texts) {
    let mut json = serde_json::json!(checked);
    let findings = checked.check.findings.iter().map(|finding| {
        serde_json::json!({ "severity": finding.severity, "note": finding.note, "message": texts.note(&finding.note) })
    });
    json["findings"] = findings.collect();
    super::json(&json);
}

pub fn status(status: Option<&Status>, texts: &Texts) {
    let Some(status) = status else { return println!("{}", texts.plain("import-none")) };
    let mut notes = vec![summary(status), schemas(&status.schemas)];
    if !status.phase.is_finished() {
        notes.extend(deferred_tables(&status.deferred).into_iter().chain(downtime_note(status.downtime_seconds)));
        notes.extend(status.position.iter().map(|at| Note::new("import-position").with("position", at)));
        let worker = status.worker.iter();
        notes.extend(worker.map(|(host, age)| Note::new("import-worker").with("host", host).with("seconds", age)));
        notes.extend(
            status.is_source_stopped.then(|| Note::new("import-source-stopped").with("source", &status.source)),
        );
    }
    notes.iter().for_each(|note| print(note, texts));
    last_error(status, texts);
    if status.phase == Phase::Done {
        outcome(status, texts);
        rollback_advice(status, texts);
    } else if !status.phase.is_finished() && (status.has_failed || !ops::import::is_worker_alive(status)) {
        print(&ops::import::resume_hint(status), texts);
    }
}

pub fn aborted(status: Option<&Status>, texts: &Texts) {
    let Some(status) = status else { return println!("{}", texts.plain("import-nothing-to-abort")) };
    println!("{}", marked(GOOD, '✔', &Note::new("import-aborted").with("source", &status.source), texts));
    remarks(&status.outcome, texts);
}

pub fn imported(Imported { status, endpoint, has_backups }: &Imported, texts: &Texts) {
    let success = |note: Note| println!("{}", marked(GOOD, '✔', &note.with("source", &status.source), texts));
    if status.phase != Phase::Done {
        match (&status.error, &status.position) {
            (Some(_), _) => {
                print(&summary(status), texts);
                last_error(status, texts);
            }
            (None, Some(_)) => success(Note::new("import-following")),
            (None, None) => success(Note::new("import-staged")),
        }
        downtime_note(status.downtime_seconds).iter().for_each(|note| print(note, texts));
        return println!("{}", texts.plain("import-next-cutover"));
    }
    success(Note::new("import-published").with("names", status.schemas.join(", ")));
    outcome(status, texts);
    if let Some(endpoint) = endpoint {
        let note = Note::new("import-connect").with("name", &endpoint.name).with("address", &endpoint.address);
        println!();
        print(&note.with("port", endpoint.port), texts);
    }
    if *has_backups {
        println!("{}", texts.plain("import-next-backup"));
    }
    rollback_advice(status, texts);
}

fn last_error(status: &Status, texts: &Texts) {
    if let Some(error) = &status.error {
        println!("{}", marked(WARN, '!', &Note::new("import-last-error").with_note("error", error), texts));
    }
}

fn outcome(status: &Status, texts: &Texts) {
    let Outcome { tables, rows, pause_ms, .. } = &status.outcome;
    let counts = if status.is_dump { Note::new("import-loaded") } else { Note::new("import-verified") };
    print(&counts.with("tables", tables).with("rows", rows), texts);
    if let Some(ms) = pause_ms {
        print(&Note::new("import-paused").with("seconds", format!("{:.1}", *ms as f64 / 1000.0)), texts);
    }
    remarks(&status.outcome, texts);
}

fn remarks(outcome: &Outcome, texts: &Texts) {
    outcome.notes.iter().for_each(|note| println!("{}", marked(WARN, '!', note, texts)));
}

fn rollback_advice(status: &Status, texts: &Texts) {
    if let Some(sql) = &status.outcome.resume_source {
        println!();
        print(&Note::new("import-way-back").with("source", &status.source).with("lines", sql), texts);
    }
}

#[cfg(test)]
mod tests {
    use wire::database::import::{Check, Finding};

    use super::*;

    #[test]
    fn the_check_report_ends_with_errors_or_success_and_escapes_names() {
        let finding = |severity, code: &str| Finding { severity, note: Note::new(code) };
        for texts in ["en", "zh"].map(|language| Texts::choose(Some(language))) {
            for (findings, last) in [
                (vec![finding(Severity::Warning, "doubtful")], texts.plain("import-check-passed")),
                (vec![finding(Severity::Error, "fatal"), finding(Severity::Warning, "doubtful")], "fatal".to_owned()),
            ] {
                let found = Check { schemas: vec!["a\u{7}".into()], findings, ..Check::default() };
                let report = check(&ImportCheck { source: "db:3306".into(), check: found }, &texts).join("\n");
                assert!(report.ends_with(&last) && report.contains("doubtful"), "{report}");
                assert!(!report.contains('\u{7}') && !report.contains("import-"), "{report}");
            }
        }
    }
}
