//! Converts Compose keys and `docker run` commands to native cluster file keys. The other checks see only the result.

mod docker_run;
mod health;

use super::Findings;
use super::suspicious::is_shell_operator;
use crate::problem::Span;
use crate::raw::{self, CommandLine, Entries, OrText};
use crate::yaml::{self, At};
use crate::{codes, units};

/// Longest port range that is expanded.
const MAX_PORT_RANGE: i64 = 100;

pub(super) fn expand(service: &mut raw::Service, found: &mut Findings) {
    if service.name.value.is_empty() {
        found.add(codes::MISSING_KEY.at(service.name.span).arg("key", "name"));
    }
    move_keys_into_run(service, found);
    merge_alias("health", &mut service.health, service.healthcheck.take(), found);
    if let Some(At { value: run, .. }) = &mut service.run {
        docker_run::expand(run, found);
        merge_alias("health", &mut service.health, run.healthcheck.take(), found);
        merge_alias("ports", &mut service.ports, run.ports.take(), found);
        expand_arguments(run, found);
        expand_environment(run, found);
        expand_options(run, found);
        for at in run.volumes.iter_mut().flat_map(|at| &mut at.value) {
            at.value = OrText::Text(volume(at, found));
        }
    }
    health::expand(service, found);
}

/// Reports a construct that has no equivalent. `what` selects the advice.
fn report_unsupported(what: &str, span: Span, found: &mut Findings) {
    found.add(codes::COMPOSE_VALUE.at(span.start()).arg("what", what));
}

/// Moves the value of an alias to its canonical key. Reports a duplicate if both are set.
fn merge_alias<T>(key: &str, canonical: &mut Option<At<T>>, alias: Option<At<T>>, found: &mut Findings) {
    match alias {
        Some(at) if canonical.is_some() => found.add(codes::DUPLICATE_KEY.at(at.span.start()).arg("key", key)),
        Some(at) => *canonical = Some(at),
        None => {}
    }
}

/// Moves container keys, which Compose has directly under the service, into `run`.
fn move_keys_into_run(service: &mut raw::Service, found: &mut Findings) {
    macro_rules! gather {
        ($($key:ident),*) => {$(
            if let Some(at) = service.$key.take() {
                let run = service.run.get_or_insert_with(|| At { value: raw::Run::default(), span: at.span });
                merge_alias(stringify!($key), &mut run.value.$key, Some(at), found);
            }
        )*};
    }
    gather!(image, command, entrypoint, environment, volumes, user, mem_limit, restart, network_mode, container_name);
}

/// Splits a command line by the shell's quoting rules. `None`: a quote is not closed.
fn split(line: &str, span: Span) -> Option<Vec<At<String>>> {
    // `{{ name }}` stays one word, and `#` starts no comment.
    let mut pieces = line.split("{{");
    let mut joined = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        let (name, rest) = piece.split_at(piece.find("}}").unwrap_or(0));
        joined.extend(["{{", &name.replace(' ', "\u{1}"), rest]);
    }
    let words = shlex::split(&joined.replace("\\\n", "").replace('#', "\0"))?;
    let word = |word: String| At { value: word.replace('\0', "#").replace('\u{1}', " "), span: span.start() };
    Some(words.into_iter().map(word).collect())
}

fn has_unquoted_operator(line: &str, span: Span) -> bool {
    // Splitting removes quotes and backslashes. Add `_` to each, so that a quoted operator is not recognised.
    let escapes = line.replace("\\\n", "").replace(r"\\", "_").replace('\\', r"_\");
    let marked = escapes.replace('\'', "'_").replace('"', "\"_");
    split(&marked, span).is_some_and(|words| words.iter().any(|word| is_shell_operator(&word.value)))
}

fn split_arguments(at: At<CommandLine>, found: &mut Findings) -> Vec<At<String>> {
    let line = match at.value {
        OrText::Full(list) => return list,
        OrText::Text(line) => line,
    };
    // YAML has joined the lines of a command that was continued with backslashes.
    let line = line.replace(" \\ ", " ");
    let list = split(&line, at.span);
    match &list {
        None => report_unsupported("quote", at.span, found),
        Some(_) if has_unquoted_operator(&line, at.span) => report_unsupported("shell", at.span, found),
        Some(_) => {}
    }
    list.unwrap_or_default()
}

/// Converts Compose's `$$` to a literal dollar sign.
fn unescape(at: &mut At<String>) {
    at.value = at.value.replace("$$", "$");
}

fn expand_arguments(run: &mut raw::Run, found: &mut Findings) {
    let container = run.image.is_some();
    for (key, is_compose_syntax) in [(&mut run.command, container), (&mut run.entrypoint, true), (&mut run.args, false)]
    {
        let Some(at) = key.take() else { continue };
        let (span, mut list) = (at.span, split_arguments(at, found));
        list.iter_mut().filter(|_| is_compose_syntax).for_each(unescape);
        *key = Some(At { value: OrText::Full(list), span });
    }
    if container {
        merge_alias("args", &mut run.args, run.command.take(), found);
    }
}

fn expand_environment(run: &mut raw::Run, found: &mut Findings) {
    for (entries, is_compose_syntax) in [(run.env.take(), false), (run.environment.take(), true)] {
        let pairs: Vec<_> = match entries.map(|at| at.value) {
            Some(Entries::Map(map)) => map.into_iter().collect(),
            Some(Entries::List(list)) => list.iter().filter_map(|at| parse_assignment(at, found)).collect(),
            None => continue,
        };
        for (name, mut at) in pairs {
            if is_compose_syntax {
                unescape(&mut at);
            }
            set_variable(run, (name, at), found);
        }
    }
}

fn parse_assignment(at: &At<String>, found: &mut Findings) -> Option<(String, At<String>)> {
    let Some((name, value)) = at.value.split_once('=') else {
        report_unsupported("inherited", at.span, found);
        return None;
    };
    Some((name.to_owned(), At { value: value.to_owned(), span: at.span }))
}

fn set_variable(run: &mut raw::Run, (name, at): (String, At<String>), found: &mut Findings) {
    if let Some(other) = run.variables.insert(name.clone(), at) {
        found.add(codes::DUPLICATE_KEY.at(other.span.start()).arg("key", name));
    }
}

fn expand_options(run: &mut raw::Run, found: &mut Findings) {
    if let Some(At { value, span }) = run.mem_limit.take() {
        // A number without a unit is in bytes.
        match units::mib(&value).or_else(|| units::mib(&format!("{value}b"))) {
            Some(value) => merge_alias("memoryMib", &mut run.memory_mib, Some(At { value, span }), found),
            None => report_unsupported("size", span, found),
        }
    }
    if let Some(at) = run.restart.as_ref().filter(|at| !["always", "unless-stopped"].contains(&at.value.as_str())) {
        report_unsupported("restart", at.span, found);
    }
    if let Some(at) = run.network_mode.as_ref().filter(|at| at.value != "host") {
        report_unsupported("network", at.span, found);
    }
}

/// A volume as `host:container[:options]`, without options that are the default on Linux.
fn volume(at: &At<OrText<raw::Volume>>, found: &mut Findings) -> String {
    let text = match &at.value {
        OrText::Text(text) => text.clone(),
        OrText::Full(long) => {
            let source = long.source.as_deref().filter(|_| long.kind.as_deref().is_none_or(|kind| kind == "bind"));
            format!("{}:{}:{}", source.unwrap_or_default(), long.target, if long.read_only { "ro" } else { "rw" })
        }
    };
    if !text.starts_with('/') || !text.contains(':') {
        report_unsupported("volume", at.span, found);
    }
    let mut parts = text.splitn(3, ':');
    let paths: Vec<_> = parts.by_ref().take(2).map(|path| path.strip_suffix('/').unwrap_or(path)).collect();
    let mut options: Vec<_> = parts.flat_map(|options| options.split(',')).collect();
    options.retain(|option| !["rw", "cached", "delegated", "consistent"].contains(option));
    if options.is_empty() { paths.join(":") } else { format!("{}:{}", paths.join(":"), options.join(",")) }
}

/// The ports of one entry under `ports`. Services use the host's network, so a port cannot be mapped to another one.
pub(super) fn ports(at: &At<OrText<raw::Port>>, found: &mut Findings) -> Vec<u16> {
    let text = match &at.value {
        OrText::Text(text) => text.clone(),
        OrText::Full(raw::Port { target, published, protocol }) => {
            format!("{}:{target}/{}", published.as_ref().unwrap_or(target), protocol.as_deref().unwrap_or("tcp"))
        }
    };
    let text = text.trim_start_matches("0.0.0.0:").trim_end_matches("/tcp");
    let (outer, inner) = text.split_once(':').unwrap_or((text, text));
    let range = |text: &str| {
        let (first, last) = text.split_once('-').filter(|(first, _)| !first.is_empty()).unwrap_or((text, text));
        let (first, last) = (yaml::read::<i64>(first).ok()?, yaml::read::<i64>(last).ok()?);
        (0..MAX_PORT_RANGE).contains(&last.checked_sub(first)?).then_some(first..=last)
    };
    match range(outer).zip(range(inner)) {
        Some((outer, inner)) if outer == inner => {
            return inner.map_while(|value| found.port(&At { value, span: at.span })).collect();
        }
        Some((outer, inner)) => {
            found.add(codes::PORT_MAPPING.at(at.span).arg("outer", outer.start()).arg("inner", inner.start()));
        }
        None => report_unsupported("port", at.span, found),
    }
    Vec::new()
}
