//! Log entries, support bundles, and the hosts that could not be read. All text from hosts is escaped.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use anstyle::Style;
use messages::Texts;
use model::HostName;
use ops::logs::{LogLine, Logs, Update};
use ops::support::Bundle;
use serde_json::{Value, json};
use wire::Note;
use wire::text::printable;

use super::time::format_time;
use super::{BAD, BOLD, DIM, GOOD, WARN, note_json};

pub fn logs(logs: &Logs, json: bool, texts: &Texts) {
    if json {
        let entries: Vec<_> = logs.entries.iter().map(entry_json).collect();
        let unreachable = unreachable_json(&logs.unreachable, texts);
        let mut document = json!({ "entries": entries, "unreachable": unreachable, "truncated": logs.truncated });
        if let Some(since_ms) = logs.searched_since_ms {
            document["searchedSinceMs"] = since_ms.into();
        }
        return print_json(&document);
    }
    logs.entries.iter().for_each(|line| print!("{}", entry_text(line)));
    if let Some(note) = logs.incomplete_search().or_else(|| logs.truncated.then(|| Note::new("logs-truncated"))) {
        super::warning(&note, texts);
    } else if logs.entries.is_empty() {
        eprintln!("{}", texts.plain("logs-empty"));
    }
    unreachable_hosts(&logs.unreachable, texts);
}

pub fn update(update: &Update, json: bool, texts: &Texts) {
    let print_line = |value: Value| crate::output::document(escape_json(&value.to_string()));
    match (update, json) {
        (Update::Entries(lines), true) => lines.iter().map(entry_json).for_each(print_line),
        (Update::Entries(lines), false) => lines.iter().for_each(|line| print!("{}", entry_text(line))),
        (Update::Unreachable(host, why), true) => {
            print_line(json!({ "event": "unreachable", "host": host, "reason": note_json(why, texts) }));
        }
        (Update::Unreachable(host, why), false) => {
            // The advice to rerun the command does not apply here.
            let why = why.inner("error").unwrap_or_else(|| why.clone());
            warn(host.as_str(), &Note::new("logs-retrying").with_note("error", &why), texts);
        }
        (Update::Resumed(host), true) => print_line(json!({ "event": "resumed", "host": host })),
        (Update::Resumed(host), false) => eprintln!("{GOOD}✔{GOOD:#} {host}: {}", texts.plain("logs-resumed")),
    }
}

/// Prefixes each line of a message with its time and host, so that no message can imitate another host's.
fn entry_text(LogLine { host, entry }: &LogLine) -> String {
    let style = match entry.priority {
        Some(0..=3) => BAD,
        Some(4) => WARN,
        _ => Style::new(),
    };
    let (time, unit) = (format_time(entry.at_ms), printable(entry.unit.trim_end_matches(".service")));
    let pid = entry.pid.map(|pid| format!("[{pid}]")).unwrap_or_default();
    let mut text = String::new();
    for line in entry.message.lines().chain(entry.message.is_empty().then_some("")) {
        let line = printable(line);
        let _ = writeln!(text, "{DIM}{time}{DIM:#} {BOLD}{host}{BOLD:#} {unit}{pid}: {style}{line}{style:#}");
    }
    text
}

fn entry_json(line: &LogLine) -> Value {
    let mut value = json!(line);
    value["time"] = format_time(line.entry.at_ms).into();
    value
}

pub fn bundle(bundle: &Bundle, json: bool, texts: &Texts) {
    let manifest = &bundle.manifest;
    if json {
        let mut value = json!(bundle);
        for (index, omission) in manifest.missing.iter().enumerate() {
            value["missing"][index]["reason"] = note_json(&omission.reason, texts);
        }
        value["warnings"] = manifest.warnings.iter().map(|warning| note_json(warning, texts)).collect();
        return print_json(&value);
    }
    manifest.warnings.iter().for_each(|warning| super::warning(warning, texts));
    for omission in &manifest.missing {
        warn(&omission.item, &Note::new("support-missing").with_note("error", &omission.reason), texts);
    }
    manifest.truncation_warning().iter().for_each(|warning| super::warning(warning, texts));
    let arguments = [("path", bundle.path.display().to_string()), ("kib", bundle.bytes.div_ceil(1024).to_string())];
    println!("{GOOD}✔{GOOD:#} {}", texts.get("support-written", &arguments));
    println!("{}", texts.plain("support-review"));
}

pub fn unreachable_hosts(hosts: &BTreeMap<HostName, Note>, texts: &Texts) {
    hosts.iter().for_each(|(host, why)| warn(host.as_str(), why, texts));
}

pub fn unreachable_json(hosts: &BTreeMap<HostName, Note>, texts: &Texts) -> Value {
    hosts.iter().map(|(host, why)| (host.to_string(), note_json(why, texts))).collect()
}

fn warn(subject: &str, note: &Note, texts: &Texts) {
    let text = texts.note(note).replace("\n ", ";");
    eprintln!("{WARN}{}{WARN:#} {subject}: {}", texts.plain("label-warning"), printable(&text));
}

pub fn print_json(value: &Value) {
    crate::output::document(escape_json(&format!("{value:#}")));
}

/// Also escapes the control characters that JSON permits but terminals interpret, such as C1 and bidi controls.
fn escape_json(json: &str) -> String {
    let mut escaped = String::with_capacity(json.len());
    for c in json.chars() {
        if c > '~' && printable(c.encode_utf8(&mut [0; 4])).len() != c.len_utf8() {
            let _ = write!(escaped, "\\u{:04x}", u32::from(c));
        } else {
            escaped.push(c);
        }
    }
    escaped
}

#[cfg(test)]
mod tests {
    use wire::logs::LogEntry;

    use super::*;

    #[test]
    fn log_messages_cannot_inject_escape_sequences_or_forge_lines() {
        let message = "主\u{1b}]0;x\u{7}\u{9b}2J\u{202e}\u{7f}\nforged".to_owned();
        let entry = LogEntry { at_ms: 0, unit: "a.service".into(), pid: Some(7), priority: Some(6), message };
        let line = LogLine { host: "node1".into(), entry };
        let text = anstream::adapter::strip_str(&entry_text(&line)).to_string();
        let prefix = "1970-01-01T00:00:00.000Z node1 a[7]:";
        assert_eq!(text, format!("{prefix} 主\\u{{1b}}]0;x\\u{{7}}\\u{{9b}}2J\\u{{202e}}\\u{{7f}}\n{prefix} forged\n"));

        let json = escape_json(&entry_json(&line).to_string());
        assert_eq!(printable(&json), json);
        assert_eq!(serde_json::from_str::<Value>(&json).unwrap()["message"], line.entry.message.as_str());
    }
}
