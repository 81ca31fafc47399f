//! Translates usage errors. English uses clap's own text; other languages insert clap's error context into messages of
//! the catalogue.

use std::error::Error;
use std::ffi::OsString;
use std::num::ParseIntError;

use clap::error::{ContextKind, ContextValue, ErrorKind};
use messages::Texts;
use wire::{Architecture, ParseArchitectureError};

use crate::render::BAD;

/// In a list this short, clap's guess adds nothing and can mislead, as with `files` for `latest`.
const FEW_SUBCOMMANDS: usize = 3;

/// Formats the error, and lists the subcommands if something else is in the place of one.
pub fn explain(mut error: clap::Error, args: &[OsString], texts: &Texts) -> String {
    let is_unexpected = matches!(error.kind(), ErrorKind::InvalidSubcommand | ErrorKind::UnknownArgument);
    let Some((command, names)) = is_unexpected.then(|| expected_subcommands(args)).flatten() else {
        return format_error(&error, texts);
    };
    if names.len() <= FEW_SUBCOMMANDS {
        error.remove(ContextKind::SuggestedSubcommand);
    }
    let hint = texts.get("subcommand-expected", &[("command", command), ("names", texts.list(names))]);
    // The first paragraph is also the message of the JSON error.
    format_error(&error, texts).replacen("\n\n", &format!("\n{} {hint}\n\n", texts.plain("label-help")), 1)
}

/// The command at which parsing stopped, and its subcommands. `None` at the top level, which has too many.
fn expected_subcommands(args: &[OsString]) -> Option<(String, Vec<String>)> {
    let definition = super::definition();
    let matches = definition.clone().ignore_errors(true).try_get_matches_from(args).ok()?;
    let path: Vec<_> = super::levels(&matches).filter_map(clap::ArgMatches::subcommand_name).collect();
    let command = path.iter().try_fold(&definition, |command, name| command.find_subcommand(name))?;
    let names: Vec<_> =
        command.get_subcommands().filter(|it| !it.is_hide_set()).map(|it| it.get_name().to_owned()).collect();
    (!path.is_empty() && command.is_subcommand_required_set() && !names.is_empty()).then(|| (path.join(" "), names))
}

fn format_error(error: &clap::Error, texts: &Texts) -> String {
    let english = error.render().ansi().to_string();
    if texts.is_english() {
        return english;
    }
    let Some(message) = translate(error, texts) else { return english };
    let mut lines = vec![format!("{BAD}{}{BAD:#} {message}", texts.plain("label-error"))];
    let suggested = [
        ContextKind::SuggestedArg,
        ContextKind::SuggestedSubcommand,
        ContextKind::SuggestedValue,
        ContextKind::SuggestedCommand,
    ];
    if let Some(values) = suggested.into_iter().find_map(|kind| context(error, kind)) {
        lines.push(texts.get("usage-suggestion", &[("values", values)]));
    }
    if let Some(ContextValue::StyledStr(usage)) = error.get(ContextKind::Usage) {
        let usage = usage.to_string();
        let usage = usage.trim_start_matches("Usage:").trim();
        lines.push(format!("\n{}{usage}", texts.plain("usage-label")));
    }
    lines.push(texts.plain("usage-more"));
    lines.join("\n") + "\n"
}

fn context(error: &clap::Error, kind: ContextKind) -> Option<String> {
    match error.get(kind)? {
        ContextValue::String(value) => Some(value.clone()),
        ContextValue::Strings(values) if !values.is_empty() => Some(values.join(", ")),
        ContextValue::Number(value) => Some(value.to_string()),
        _ => None,
    }
}

/// `None` if clap's text is the help itself, or if the error kind has no translation.
fn translate(error: &clap::Error, texts: &Texts) -> Option<String> {
    let part = |kind| context(error, kind).unwrap_or_default();
    let (argument, value) = (part(ContextKind::InvalidArg), part(ContextKind::InvalidValue));
    let id = match error.kind() {
        ErrorKind::UnknownArgument => "usage-unknown-argument",
        ErrorKind::InvalidSubcommand => "usage-unknown-command",
        ErrorKind::InvalidValue if value.is_empty() => "usage-value-missing",
        ErrorKind::InvalidValue | ErrorKind::ValueValidation => "usage-value-wrong",
        ErrorKind::MissingRequiredArgument => "usage-argument-missing",
        ErrorKind::MissingSubcommand => "usage-command-missing",
        ErrorKind::ArgumentConflict if part(ContextKind::PriorArg) == argument => "usage-argument-twice",
        ErrorKind::ArgumentConflict => "usage-argument-conflict",
        ErrorKind::TooManyValues | ErrorKind::TooFewValues | ErrorKind::WrongNumberOfValues => "usage-value-number",
        ErrorKind::InvalidUtf8 => "usage-not-text",
        _ => return None,
    };
    let arguments = [
        ("argument", argument),
        ("value", value),
        ("command", part(ContextKind::InvalidSubcommand)),
        ("other", part(ContextKind::PriorArg)),
    ];
    let mut message = texts.get(id, &arguments);
    if error.source().is_some_and(|reason| reason.is::<ParseIntError>()) {
        message.push_str(&texts.plain("usage-whole-number"));
    } else if error.source().is_some_and(|reason| reason.is::<ParseArchitectureError>()) {
        let values = Architecture::ALL.map(Architecture::name).join(", ");
        message.push_str(&format!(" {}", texts.get("usage-possible", &[("values", values)])));
    } else if let Some(reason) = error.source() {
        message.push_str(&format!(" ({reason})"));
    }
    for (kind, id) in [(ContextKind::ValidValue, "usage-possible"), (ContextKind::ValidSubcommand, "usage-possible")] {
        if let Some(values) = context(error, kind) {
            message.push_str(&format!(" {}", texts.get(id, &[("values", values)])));
        }
    }
    Some(message)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn usage_errors_are_translated_into_chinese() {
        let texts = Texts::choose(Some("zh-CN"));
        for (line, expected) in [
            ("plan --bogus", &["--bogus", "未知"][..]),
            ("plan --detail", &["--details"]),
            ("applly", &["applly", "apply"]),
            ("apply --from-generation x", &["from-generation", "x"]),
            ("init --preset nine", &["nine", "three-node"]),
            ("bundle create --arch x86", &["--arch", "x86_64, aarch64"]),
            ("init --preset", &["--preset"]),
            ("secret show", &["<NAME>"]),
            ("survive --html a --html b", &["--html"]),
            ("survive --open-psa --html b", &["--html", "--open-psa"]),
        ] {
            let args = std::iter::once("quorate").chain(line.split(' '));
            let error = crate::usage::command(&texts).try_get_matches_from(args).unwrap_err();
            let message = super::format_error(&error, &texts);
            for part in expected {
                assert!(message.contains(part), "{line}: {part} is not in {message}");
            }
            for english in ["error:", "Usage:", "tip:", "possible values", "For more", "invalid digit", "expected"] {
                assert!(!message.contains(english), "{line}: {message}");
            }
        }
    }
}
