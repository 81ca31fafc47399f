//! The cluster as it runs: what was applied last, whatever the file in the operator's hand says by now.

use std::time::Duration;

use messages::Texts;
use model::Cluster;
use runner::Fleet;
use ssh::Limits;
use wire::{ClusterState, Note};

use crate::args::FileArgs;
use crate::context::{Context, Who};
use crate::exit;
use crate::failure::Failure;
use crate::render::WARN;

/// For a host to say what it keeps.
const LIMIT: Duration = Duration::from_secs(3);

/// Connects to the hosts of the cluster as it was applied last. Where the file differs from that, it is said, and the
/// context that comes back speaks of the applied one.
pub fn connect(
    context: Context,
    file: &FileArgs,
    limits: Limits,
    texts: &Texts,
) -> Result<(Context, tokio::runtime::Runtime, Fleet), Failure> {
    connect_to(Who::All, context, file, limits, texts)
}

/// The same, with those that `who` asks for.
pub fn connect_to(
    who: Who,
    context: Context,
    file: &FileArgs,
    limits: Limits,
    texts: &Texts,
) -> Result<(Context, tokio::runtime::Runtime, Fleet), Failure> {
    let differs = |generation: u64| {
        eprintln!("{WARN}!{WARN:#} {}", texts.get("file-differs", &[("generation", generation.to_string())]));
    };
    as_applied(who, context, (file, limits), differs, texts)
}

/// The same, for whoever has his own words for a file that differs.
pub fn as_applied(
    who: Who,
    context: Context,
    (file, limits): (&FileArgs, Limits),
    differs: impl FnOnce(u64),
    texts: &Texts,
) -> Result<(Context, tokio::runtime::Runtime, Fleet), Failure> {
    let (runtime, mut fleet) = context.connect_to(who, file, limits, texts)?;
    let Some((cluster, state)) = runtime.block_on(other_than(&context, &mut fleet)) else {
        return Ok((context, runtime, fleet));
    };
    differs(state.generation);
    let same_hosts = hosts(&cluster).eq(hosts(&context.cluster));
    let cluster = with_logins_of(cluster, &context.cluster);
    let running = context.with_file(cluster, state.file, same_hosts);
    if same_hosts {
        return Ok((running, runtime, fleet));
    }
    drop((fleet, runtime));
    let (runtime, fleet) = running.connect_to(who, file, limits, texts)?;
    Ok((running, runtime, fleet))
}

/// Refuses a file that is not what was applied last: what is calculated from it is not true of the cluster that runs.
pub fn is_applied(context: &Context, file: &FileArgs, limits: Limits, texts: &Texts) -> Result<(), Failure> {
    let (runtime, mut fleet) = context.connect(file, limits, texts)?;
    let other = runtime.block_on(other_than(context, &mut fleet)).map(|(_, state)| state);
    other
        .filter(|state| !runner::state::is_equivalent(&context.text, &state.file))
        .map_or(Ok(()), |state| Err(not_applied(&state)))
}

/// The same, except that the file may name other engines.
pub fn is_applied_but_for_engines(
    context: &Context,
    file: &FileArgs,
    limits: Limits,
    texts: &Texts,
) -> Result<(), Failure> {
    let (runtime, mut fleet) = context.connect(file, limits, texts)?;
    let differs = |(applied, _): &(Cluster, _)| {
        Cluster { engines: context.cluster.engines.clone(), ..with_logins_of(applied.clone(), &context.cluster) }
            != context.cluster
    };
    runtime
        .block_on(other_than(context, &mut fleet))
        .filter(differs)
        .map_or(Ok(()), |(_, state)| Err(not_applied(&state)))
}

fn not_applied(state: &ClusterState) -> Failure {
    Failure::note(exit::USAGE, Note::new("file-not-applied").with("generation", state.generation))
}

/// The cluster as it was applied last, where the file means another one.
async fn other_than(context: &Context, fleet: &mut Fleet) -> Option<(Cluster, ClusterState)> {
    let state = runner::status::kept(fleet, LIMIT).await.0;
    runner::remember_if_current(&context.directory, &context.text, state.as_ref());
    let state = state.filter(|s| s.file != context.text)?;
    let applied = model::parse(&state.file).ok()?;
    (applied != context.cluster).then_some((applied, state))
}

fn hosts(cluster: &Cluster) -> impl Iterator<Item = (&model::HostName, std::net::IpAddr)> {
    cluster.hosts.iter().map(|h| (&h.name, h.address))
}

/// How one logs in may have changed since, and the file knows it.
pub fn with_logins_of(mut applied: Cluster, file: &Cluster) -> Cluster {
    for host in &mut applied.hosts {
        if let Some(now) = file.hosts.iter().find(|h| h.address == host.address) {
            host.ssh = now.ssh.clone();
        }
    }
    applied
}
