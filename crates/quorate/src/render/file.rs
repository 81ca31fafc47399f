//! Errors and warnings about a cluster file. Only the first few problems of each kind are shown in full, and the rest
//! as line numbers, because one error may be repeated on a hundred hosts.

use std::collections::BTreeMap;
use std::ops::Range;
use std::path::PathBuf;

use annotate_snippets::renderer::DecorStyle;
use annotate_snippets::{AnnotationKind, Group, Level, Renderer, Snippet};
use messages::Texts;
use model::{Cluster, Problem, Problems, Span};
use report::warnings::{MAX_PER_KIND, join_abbreviated};
use report::{Line, Tone};

use super::WARN;

/// A longer line is cut to `CONTEXT_BYTES` on each side of the problem.
const MAX_LINE_BYTES: usize = 600;
const CONTEXT_BYTES: usize = 60;

/// A cluster file that failed validation.
pub struct FileErrors<'a> {
    path: PathBuf,
    text: &'a str,
    problems: &'a Problems,
}

impl<'a> FileErrors<'a> {
    pub fn of(file: &'a ops::InvalidFile, texts: &Texts) -> Self {
        let edited = || texts.get("node-file-then", &[("path", file.path.display().to_string())]).into();
        Self {
            path: if file.edited { edited() } else { file.path.clone() },
            text: &file.text,
            problems: &file.problems,
        }
    }

    /// Prints the problems with their source lines, in which secrets are masked.
    pub fn show(&self, texts: &Texts) {
        let masked = model::mask_secrets(self.text);
        for (first, rest) in by_kind(&self.problems.0) {
            for problem in first {
                eprintln!("{}\n", self.report(problem, &masked, texts));
            }
            if !rest.is_empty() {
                let arguments = [("count", rest.len().to_string()), ("lines", line_numbers(&rest))];
                eprintln!("{}\n", texts.get("file-problems-alike", &arguments));
            }
        }
        let arguments = [("count", self.problems.0.len().to_string()), ("path", self.path.display().to_string())];
        eprintln!("{}", texts.get("file-problems", &arguments));
    }

    fn report(&self, problem: &Problem, masked: &str, texts: &Texts) -> String {
        let (line, at) = line_at(masked, problem.span.offset);
        if line.len() > MAX_LINE_BYTES {
            return self.report_long_line(problem, line, at, texts);
        }
        let [title, why, help] = [None, Some("reason"), Some("hint")].map(|part| texts.problem(problem, part));
        let level =
            |level: Level<'static>, name| level.with_name(texts.plain(name).trim_end_matches([':', '：']).to_owned());
        let related = problem
            .related
            .iter()
            .map(|(span, title)| AnnotationKind::Context.span(byte_range(masked, *span)).label(title.as_str()));
        let snippet = Snippet::source(masked)
            .path(self.path.display().to_string())
            .annotation(AnnotationKind::Primary.span(byte_range(masked, problem.span)).label(why))
            .annotations(related);
        let mut report = Group::with_title(level(Level::ERROR, "label-error").primary_title(title)).element(snippet);
        if !help.is_empty() {
            report = report.element(level(Level::HELP, "label-help").message(help));
        }
        Renderer::styled().decor_style(DecorStyle::Unicode).render(&[report])
    }

    /// Shows only the text around the problem, for generated single-line files.
    fn report_long_line(&self, problem: &Problem, line: &str, at: usize, texts: &Texts) -> String {
        let location = format!("{}:{}:{}", self.path.display(), problem.span.line, problem.span.column);
        let from = line.floor_char_boundary(at.saturating_sub(CONTEXT_BYTES));
        let to = line.ceil_char_boundary((at + CONTEXT_BYTES).min(line.len()));
        let [title, why, help] =
            [None, Some("reason"), Some("hint")].map(|part| shorten(&texts.problem(problem, part)));
        let [error, hint] = ["label-error", "label-help"].map(|name| texts.plain(name));
        format!("{error} {title}\n   ╭▸ {location}\n   │ … {} …\n   │ {why}\n   ╰ {hint} {help}", &line[from..to])
    }

    /// All problems with their positions, as JSON.
    pub fn json(&self, texts: &Texts) -> Vec<serde_json::Value> {
        let entry = |problem: &Problem| {
            serde_json::json!({
                "host": null,
                "file": self.path.display().to_string(), "line": problem.span.line, "column": problem.span.column,
                "code": problem.code, "args": problem.args, "message": texts.problem(problem, None),
                "reason": texts.problem(problem, Some("reason")), "hint": texts.problem(problem, Some("hint")),
            })
        };
        self.problems.0.iter().map(entry).collect()
    }
}

/// The byte range of a span. It is empty only at the end of the text.
fn byte_range(text: &str, span: Span) -> Range<usize> {
    let from = text.floor_char_boundary(span.offset);
    from..text.ceil_char_boundary((span.offset + span.len.max(1)).min(text.len())).max(from)
}

/// The line that contains `offset`, and the offset within that line.
fn line_at(text: &str, offset: usize) -> (&str, usize) {
    let offset = text.floor_char_boundary(offset);
    let begin = text[..offset].rfind('\n').map_or(0, |end| end + 1);
    let end = text[offset..].find('\n').map_or(text.len(), |end| offset + end);
    (&text[begin..end], offset - begin)
}

/// Shortens a message, which may quote a value as long as the line.
fn shorten(message: &str) -> String {
    if message.len() <= MAX_LINE_BYTES {
        return message.to_owned();
    }
    let (from, to) = (
        message.floor_char_boundary(MAX_LINE_BYTES / 2),
        message.ceil_char_boundary(message.len() - MAX_LINE_BYTES / 4),
    );
    format!("{} … {}", &message[..from], &message[to..])
}

/// Groups the problems by code, in order of first occurrence. Each group has those shown in full, and the rest.
fn by_kind(problems: &[Problem]) -> Vec<(Vec<&Problem>, Vec<&Problem>)> {
    let mut kinds: Vec<(Vec<&Problem>, Vec<&Problem>)> = Vec::new();
    let mut indices: BTreeMap<&str, usize> = BTreeMap::new();
    for problem in problems {
        let index = *indices.entry(problem.code).or_insert(kinds.len());
        if index == kinds.len() {
            kinds.push(Default::default());
        }
        let (first, rest) = &mut kinds[index];
        if first.len() < MAX_PER_KIND { first.push(problem) } else { rest.push(problem) }
    }
    kinds
}

fn line_numbers(problems: &[&Problem]) -> String {
    let mut lines: Vec<u32> = problems.iter().map(|problem| problem.span.line).collect();
    lines.dedup();
    join_abbreviated(lines.iter().map(ToString::to_string))
}

/// The warnings about a valid file, including those that depend on this machine.
pub fn warnings(cluster: &Cluster, texts: &Texts) -> Vec<Line> {
    let missing_key = missing_public_key(cluster)
        .map(|path| Line::new(Tone::Warning, "key-public-missing", &[("path", path)], texts));
    report::warnings::file_warnings(cluster, texts).into_iter().chain(missing_key).collect()
}

/// A public key selects a key in ssh-agent. If the file does not exist, the private key was probably meant.
fn missing_public_key(cluster: &Cluster) -> Option<String> {
    let public = cluster.hosts.iter().filter_map(|host| match &host.ssh.auth {
        model::SshAuth::KeyFile(path) => path.extension()?.eq_ignore_ascii_case("pub").then_some(path),
        _ => None,
    });
    let home = ops::Settings::from_environment().home;
    public.into_iter().find(|path| !ops::files::expand_home(path, &home).exists()).map(|p| p.display().to_string())
}

/// Prints the warnings. Those about plain-text passwords do not affect what a command does, so only the commands that
/// `review` the file print them.
pub fn warn(cluster: &Cluster, review: bool, texts: &Texts) {
    let mut cluster = cluster.clone();
    cluster.warnings.retain(|it| review || !matches!(it, model::FileWarning::Misread { kind: "plain-secret", .. }));
    show_warnings(&warnings(&cluster, texts), texts);
}

pub fn show_warnings(warnings: &[impl std::fmt::Display], texts: &Texts) {
    for warning in warnings {
        eprintln!("{WARN}{}{WARN:#} {warning}", texts.plain("label-warning"));
    }
}
