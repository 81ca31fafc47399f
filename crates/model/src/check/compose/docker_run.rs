//! Parses a `docker run` or `podman run` command line under `command`.

use super::{Findings, merge_alias, parse_assignment, set_variable, split_arguments};
use crate::raw::{self, OrText};
use crate::yaml::At;
use crate::{codes, suggest};

/// Options that only concern the terminal, or that the systemd unit makes unnecessary.
const IGNORED_OPTIONS: [&str; 4] = ["--detach", "--interactive", "--rm", "--tty"];

/// Converts the command line to `run` keys. Only the string form is converted: a list that starts Docker by its path is
/// an ordinary command.
pub(super) fn expand(run: &mut raw::Run, found: &mut Findings) {
    let Some(At { value: OrText::Text(line), span }) = run.command.as_ref().filter(|_| run.image.is_none()) else {
        return;
    };
    let mut start = line.split_whitespace().filter(|arg| !["sudo", "container"].contains(arg));
    let program = start.next().and_then(|path| path.rsplit('/').next());
    let (Some(runtime @ ("docker" | "podman")), Some("run")) = (program, start.next()) else { return };
    let span = span.start();
    run.runtime.get_or_insert(At { value: runtime.to_owned(), span });
    let list = run.command.take().map(|at| split_arguments(at, found)).unwrap_or_default();
    let mut rest = list.into_iter().skip_while(|arg| arg.value != "run").skip(1);
    while let Some(arg) = rest.next() {
        let Some(letters) = arg.value.strip_prefix('-') else {
            run.image = Some(arg);
            let args: Vec<_> = rest.collect();
            let args = (!args.is_empty()).then_some(At { value: OrText::Full(args), span });
            return merge_alias("args", &mut run.args, args, found);
        };
        if IGNORED_OPTIONS.contains(&arg.value.as_str()) || letters.chars().all(|c| "dit".contains(c)) {
            continue;
        }
        let attached = match letters.starts_with('-') {
            true => arg.value.split_once('='),
            false => arg.value.split_at_checked(2).filter(|(_, value)| !value.is_empty()),
        };
        let (name, value) = match attached {
            Some((name, value)) => (name, At { value: value.trim_start_matches('=').to_owned(), span }),
            None => (arg.value.as_str(), rest.next().unwrap_or(At { value: String::new(), span })),
        };
        if !apply_option(run, name, value, found) {
            let advice = suggest::compose_advice(&name.trim_start_matches('-').replace('-', "_"));
            return found.add(codes::COMPOSE_KEY.at(span).arg("key", name).arg("advice", advice.unwrap_or("other")));
        }
    }
}

/// Stores one option; `false` if it has no equivalent.
fn apply_option(run: &mut raw::Run, name: &str, at: At<String>, found: &mut Findings) -> bool {
    fn push<T>(list: &mut Option<At<Vec<At<OrText<T>>>>>, At { value, span }: At<String>) {
        list.get_or_insert(At { value: Vec::new(), span }).value.push(At { value: OrText::Text(value), span });
    }
    fn health<'r>(run: &'r mut raw::Run, at: &At<String>) -> &'r mut raw::Health {
        &mut run.healthcheck.get_or_insert(At { value: raw::Health::default(), span: at.span }).value
    }
    let span = at.span;
    match name {
        "-e" | "--env" => parse_assignment(&at, found).into_iter().for_each(|pair| set_variable(run, pair, found)),
        "-v" | "--volume" => push(&mut run.volumes, at),
        "-p" | "--publish" | "--expose" => push(&mut run.ports, at),
        "-u" | "--user" => merge_alias(name, &mut run.user, Some(at), found),
        "-m" | "--memory" => merge_alias(name, &mut run.mem_limit, Some(at), found),
        "--name" => merge_alias(name, &mut run.container_name, Some(at), found),
        "--restart" => merge_alias(name, &mut run.restart, Some(at), found),
        "--net" | "--network" => merge_alias(name, &mut run.network_mode, Some(at), found),
        "--entrypoint" => {
            merge_alias(name, &mut run.entrypoint, Some(At { value: OrText::Full(vec![at]), span }), found)
        }
        "--health-cmd" => health(run, &at).test = Some(At { value: OrText::Text(at.value.clone()), span }),
        "--health-interval" => health(run, &at).interval = Some(at.clone()),
        "--health-timeout" => health(run, &at).timeout = Some(at.clone()),
        "--health-retries" => health(run, &at).retries = Some(at.clone()),
        "--health-start-period" => health(run, &at).start_period = Some(at.clone()),
        _ => return false,
    }
    true
}
