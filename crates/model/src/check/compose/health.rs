//! Converts health checks in Compose syntax.

use super::{Findings, merge_alias, report_unsupported, split, unescape};
use crate::check::fields::is_alphanumeric_or;
use crate::raw::{self, OrText};
use crate::service::DEFAULT_START_S;
use crate::units;
use crate::yaml::At;

pub(super) fn expand(service: &mut raw::Service, found: &mut Findings) {
    let Some(At { value: health, .. }) = &mut service.health else { return };
    let name = &service.name.value;
    if health.interval.is_some() || health.timeout.is_some() || health.retries.is_some() {
        found.warn("health-timing", &[("service", name)]);
    }
    if let Some((At { value, span }, run)) = health.start_period.take().zip(service.run.as_mut()) {
        // Docker only starts counting failures after `start_period`, so add the default startup timeout to it.
        match units::seconds(&value).map(|seconds| At { value: seconds.saturating_add(DEFAULT_START_S.into()), span }) {
            Some(limit) => merge_alias("startSeconds", &mut run.value.start_seconds, Some(limit), found),
            None => report_unsupported("duration", span, found),
        }
    }
    if let Some(url) = health.http.clone() {
        set_url(health, &url, found);
    }
    let is_compose_syntax = health.test.is_some();
    merge_alias("command", &mut health.command, health.test.take(), found);
    let Some(At { value, span }) = health.command.take() else { return };
    let arg = |text: &str| At { value: text.to_owned(), span };
    let mut list = match value {
        OrText::Text(line) => vec![arg("CMD-SHELL"), arg(&line)],
        OrText::Full(list) => list,
    };
    list.iter_mut().filter(|_| is_compose_syntax).for_each(unescape);
    let (argv, script) = match list.split_first().map(|(first, rest)| (first.value.as_str(), rest)) {
        Some(("NONE", _)) => return report_unsupported("disabled", span, found),
        Some(("CMD", rest @ [_, ..])) => (rest.to_vec(), None),
        Some(("CMD-SHELL", rest @ [_, ..])) => {
            let script = rest.iter().map(|at| at.value.as_str()).collect::<Vec<_>>().join(" ");
            (split(script.trim_end().trim_end_matches("|| exit 1"), span).unwrap_or_default(), Some(script))
        }
        _ => {
            health.command = Some(At { value: OrText::Full(list), span });
            return;
        }
    };
    // Prefer a native HTTP check, because the hosts may have neither curl nor wget.
    if health.http.is_none() && fetched_url(&argv).is_some_and(|url| set_url(health, url, found)) {
        return;
    }
    if service.run.as_ref().is_some_and(|run| run.value.image.is_some()) {
        found.warn("health-on-host", &[("service", name)]);
    }
    let list = match script {
        Some(script) if script.trim().is_empty() => Vec::new(),
        Some(script) => ["/bin/sh", "-c", &script].map(arg).into(),
        None if argv.first().is_some_and(|program| program.value.starts_with('/')) => argv,
        None => [vec![arg("/usr/bin/env")], argv].concat(),
    };
    health.command = Some(At { value: OrText::Full(list), span });
}

/// The URL of a command that does nothing but fetch it and fail on an error status.
fn fetched_url(args: &[At<String>]) -> Option<&At<String>> {
    let (program, rest) = args.split_first()?;
    let (options, urls): (Vec<_>, Vec<_>) = rest.iter().partition(|arg| arg.value.starts_with('-'));
    let mut options = options.into_iter().map(|option| option.value.as_str());
    let is_plain_fetch = match program.value.rsplit('/').next()? {
        "curl" => {
            let known =
                |o: &str| ["--fail", "--silent", "--show-error"].contains(&o) || o.chars().all(|c| "-fsS".contains(c));
            options.clone().all(known) && options.any(|option| option.contains('f'))
        }
        "wget" => {
            options.all(|o| ["-q", "--quiet", "--no-verbose", "--spider", "--tries=1", "-O-", "-qO-"].contains(&o))
        }
        _ => false,
    };
    urls.first().copied().filter(|_| is_plain_fetch && urls.len() == 1)
}

/// Turns the check into a request for `url`; `false` unless that is plain HTTP on the host itself.
fn set_url(health: &mut raw::Health, url: &At<String>, found: &mut Findings) -> bool {
    let text = url.value.trim_start_matches("http://");
    let (authority, path) = text.split_once('/').unwrap_or((text, ""));
    let (host, port) = authority.split_once(':').unwrap_or((authority, "80"));
    let path = format!("/{path}");
    let local = ["localhost", "127.0.0.1", "0.0.0.0"].contains(&host) && is_alphanumeric_or(&path, "/._~-?=&%+,:");
    let Some(port) = port.parse::<i64>().ok().filter(|_| local) else { return false };
    health.http = Some(At { value: path, span: url.span });
    merge_alias("port", &mut health.port, Some(At { value: port, span: url.span }), found);
    true
}
