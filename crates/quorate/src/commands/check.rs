//! `quorate check`: the file, and with `--hosts` the preflight of the hosts.

use std::collections::BTreeMap;
use std::process::ExitCode;
use std::time::Duration;

use messages::Texts;
use model::{Cluster, Host, HostName};
use planner::preflight::{self, Room, Severity};
use runner::Fleet;
use runner::engines::Source;
use secret::Secret;
use ssh::Limits;
use wire::{FactQuery, Facts};

use crate::args::CheckArgs;
use crate::commands::engines;
use crate::context::Context;
use crate::failure::{Failure, Message};
use crate::secret_sources::{LocalSecrets, read_local};
use crate::{exit, render};

/// Looks that listen to the segment take a good second.
const LIMIT: Duration = Duration::from_secs(20);

pub fn run(args: &CheckArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let ended = check(args, texts);
    if let Err(failure) = &ended
        && args.json
    {
        println!("{}", failure.json(texts));
    }
    ended
}

fn check(args: &CheckArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let mut context = Context::load(&args.file.file, texts)?;
    // An image that the file names is read as well; where it is somewhere else, hosts may have it all the same.
    let source = engines::wanted(args.engines.as_deref(), &args.file.file, &mut context.cluster, texts)?;
    let (room, elsewhere) = match &source {
        Some(Source::Image(carried)) => (Some(Room { digest: &carried.image.digest, bytes: carried.bytes }), None),
        Some(Source::Elsewhere(note)) => (None, Some(note.clone())),
        Some(Source::Packages) | None => (None, None),
    };
    if let Some(note) = elsewhere.as_ref().filter(|_| !args.hosts) {
        render::warning(note, texts);
    }
    let image = if let Some(Source::Image(carried)) = &source { Some(&carried.image) } else { None };
    if !args.hosts {
        let (refused, mut foreseen) = foreseen(&context, texts);
        let left_out = image
            .map(|image| components::installed::left_out(&context.cluster, image))
            .filter(|names| !names.is_empty());
        foreseen.extend(left_out.map(|names| texts.get("engines-left-out", &[("packages", names.join(", "))])));
        if args.json {
            let mut right =
                serde_json::json!({ "cluster": context.cluster.name, "hosts": context.cluster.hosts.len() });
            let warnings = [render::file::warnings(&context.cluster, texts), foreseen].concat();
            if !warnings.is_empty() {
                right["warnings"] = warnings.into();
            }
            println!("{right}");
        } else if refused {
            render::file::show_warnings(&foreseen, texts);
            println!("{}", texts.get("file-not-deployable", &[("cluster", context.cluster.name.clone())]));
        } else {
            render::file::show_warnings(&foreseen, texts);
            render::file_is_right(&context.cluster, texts);
            render::next::step("next-check", &args.file.file, texts);
        }
        return Ok(ExitCode::SUCCESS);
    }
    let secrets = LocalSecrets::read(&context.cluster)?;
    let (runtime, mut fleet) = context.connect(&args.file, Limits::default(), texts)?;
    let passwords = runtime.block_on(secrets.complete(&context.cluster, &mut fleet, texts))?;
    if source.is_none()
        && runtime.block_on(runner::status::kept(&mut fleet, LIMIT)).0.is_some_and(|state| state.engines.is_some())
    {
        // The cluster remembers its image, so its hosts are not judged by their packages.
        context.cluster.engines = Some(model::Engines::Image { path: Default::default(), signer: None });
    }
    let cluster = &context.cluster;
    let besides = |_: &_| room.into_iter().flat_map(Room::queries).collect();
    let (facts, clocks) = runtime.block_on(ask_hosts(cluster, &mut fleet, &passwords, besides));
    let mut findings = preflight::preflight(cluster, &facts, &fleet.absent, &clocks);
    if let Some(note) = elsewhere {
        let held = facts.values().any(|f| f.state.as_ref().is_some_and(|state| state.engines.is_some()));
        let severity = if held { Severity::Info } else { Severity::Error };
        findings.push(preflight::Finding { severity, host: None, note });
    }
    findings.extend(room.into_iter().flat_map(|room| room.findings(&facts)));
    let state = facts.values().filter_map(|f| f.state.as_ref()).max_by_key(|state| state.version());
    runner::remember_if_current(&context.directory, &context.text, state);
    let remembered =
        state.and_then(|state| state.engines.as_ref()).filter(|_| !matches!(source, Some(Source::Packages)));
    findings.extend(image.or(remembered).into_iter().flat_map(|image| preflight::unsupplied(cluster, &facts, image)));
    findings.sort_by_key(|f| f.severity);
    let worst = findings.iter().map(|f| f.severity).min();
    if args.json {
        println!("{}", render::findings_json(&findings, texts));
    } else {
        render::findings(cluster, &findings, texts);
        if worst != Some(Severity::Error) {
            render::next::step("next-check-hosts", &args.file.file, texts);
        }
    }
    Ok(ExitCode::from(if worst == Some(Severity::Error) { exit::FAILED } else { exit::DONE }))
}

/// Whether `apply` would refuse the file, and its refusals and warnings, as far as they are known without the hosts.
fn foreseen(context: &Context, texts: &Texts) -> (bool, Vec<String>) {
    let clash = components::service_clash(&context.cluster);
    let clash = clash.map(|(host, note)| format!("{}: {}", host.name, texts.note(&note)));
    let certificates = read_local(&context.cluster, model::Endpoint::SECRETS);
    let given = certificates.as_ref().cloned().unwrap_or_default();
    let of_clients = runner::secrets::certificate_warnings(&context.cluster, &given);
    let certificate = certificates.err().and_then(|failure| match failure.message {
        Message::Note(note) => Some(texts.note(&note)),
        _ => None,
    });
    let refused = clash.is_some() || certificate.is_some();
    let refusals = clash.into_iter().chain(certificate).map(|why| texts.get("apply-would-refuse", &[("why", why)]));
    let found = components::all().iter().flat_map(|component| component.preflight().file_findings(&context.cluster));
    let warnings = found.filter(|(severity, _)| *severity != Severity::Info).map(|(_, note)| texts.note(&note));
    (refused, refusals.chain(warnings).chain(of_clients.iter().map(|note| texts.note(note))).collect())
}

/// The hosts' answers to preflight's questions and to some more, and by how many milliseconds each one's clock is ahead.
pub async fn ask_hosts(
    cluster: &Cluster,
    fleet: &mut Fleet,
    passwords: &BTreeMap<String, Secret>,
    besides: impl Fn(&Host) -> Vec<FactQuery>,
) -> (BTreeMap<HostName, Facts>, BTreeMap<HostName, i64>) {
    // Clocks first: the slow questions of the second round would blur the measurement.
    let clocks = runner::observe::facts(cluster, fleet, LIMIT, |_| vec![]).await.skew_ms;
    let queries = |host: &Host| {
        let queries = preflight::queries(cluster, host).into_iter().chain(besides(host));
        queries.map(|query| runner::secrets::fill_query(query, passwords)).collect()
    };
    (runner::observe::facts(cluster, fleet, LIMIT, queries).await.facts, clocks)
}
