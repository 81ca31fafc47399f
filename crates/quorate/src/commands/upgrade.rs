//! `quorate upgrade`: newer engines from the hosts' package sources or an image, and reboots, on one host after another.

use std::collections::BTreeSet;
use std::io::IsTerminal;
use std::process::ExitCode;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use messages::Texts;
use model::HostName;
use planner::health::{Health, State};
use planner::preflight::upgrades;
use runner::engines::Source;
use ssh::Limits;
use wire::{Fact, FactQuery, Note, Reply, Request};

use crate::args::{ApplyArgs, FileArgs, Listed, UpgradeArgs};
use crate::commands::apply::{Aim, carry_out, confirm, of_file};
use crate::commands::db::backup;
use crate::commands::node::{known, one_word};
use crate::commands::{maintenance, plan, status};
use crate::context::{self, Context};
use crate::failure::Failure;
use crate::render::WARN;
use crate::{exit, interrupt, render, running};

/// For the package lists of all hosts.
const LISTS: Duration = Duration::from_secs(600);
/// For a host to come back; a server with much memory tests it first.
const BOOT: Duration = Duration::from_secs(1200);
/// For the cluster to recover from a reboot.
const WELL: Duration = Duration::from_secs(600);
/// For how long SSH errors count as part of the reboot: sshd resets connections while it stops and starts.
const SSH_GRACE: Duration = Duration::from_secs(60);
const PAUSE: Duration = Duration::from_secs(2);

pub fn run(args: UpgradeArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let context = Context::load(&args.file.file, texts)?;
    let except = left_out(&context.cluster, &args)?;
    running::is_applied_but_for_engines(&context, &args.file, Limits::default(), texts)?;
    let named = args.engines.is_some() || matches!(context.cluster.engines, Some(model::Engines::Image { .. }));
    let Survey { from_image, wanting, unchecked } = refresh(&context, &args.file, (named, &except), texts)?;
    if from_image && !named && !args.reboot {
        return Err(Failure::note(exit::USAGE, Note::new("upgrade-of-image")));
    }
    let part = !(args.only.is_empty() && except.is_empty());
    if named && part && (args.engines.is_some() || !args.reboot) {
        return Err(Failure::note(exit::USAGE, Note::new("upgrade-image-whole")));
    }
    if named
        && !args.reboot
        && args.engines.is_none()
        && let Some(Source::Elsewhere(note)) =
            super::engines::wanted(None, &args.file.file, &mut context.cluster.clone(), texts)?
    {
        return Err(note.into());
    }
    let hosts: Vec<String> = wanting.iter().map(|(host, _)| host.to_string()).collect();
    let reboots = args.reboot && !hosts.is_empty();
    if let Some(note) = unchecked.as_ref().filter(|_| reboots) {
        return Err(note.clone().into());
    }
    if reboots {
        check_reboots(&hosts, &args.file, texts)?;
    }
    let aim = Aim { upgrade: !named, shown: true, ..Aim::default() };
    let upgrade =
        if !from_image || (named && !part) { plan_engines(&context, &args, &aim, except, texts)? } else { None };
    for (host, why) in &wanting {
        println!("{}", texts.get("upgrade-wants-reboot", &[("host", host.to_string()), ("why", why.clone())]));
    }
    if reboots {
        println!("{}", texts.get("upgrade-plan-reboots", &[("hosts", hosts.join(", "))]));
    }
    if upgrade.is_some() || reboots {
        confirm(args.yes, texts)?;
    }
    if let Some(run) = upgrade {
        if !args.no_backup && !components::backup_keepers(&context.cluster).is_empty() {
            println!("{}", texts.plain("upgrade-backup"));
            back_up(&context.cluster, &args.file, texts)?;
        }
        if carry_out(run, aim, texts)?.is_none_or(|report| !report.complete()) {
            return Err(Failure::note(exit::FAILED, Note::new("upgrade-unfinished")));
        }
    }
    if reboots {
        return reboot_in_turn(&hosts, &args.file, texts);
    }
    if !hosts.is_empty() {
        println!("{}", texts.get("upgrade-then-reboot", &[("hosts", hosts.join(","))]));
    } else if unchecked.is_none() {
        println!("{}", texts.plain("upgrade-no-reboot"));
    }
    unchecked.map_or(Ok(ExitCode::SUCCESS), |note| Err(Failure::note(exit::DEGRADED, note)))
}

fn left_out(cluster: &model::Cluster, args: &UpgradeArgs) -> Result<Vec<String>, Failure> {
    let Some(Listed(hosts)) = &args.hosts else { return Ok(vec![]) };
    one_word(hosts, &args.file.file)?;
    known(cluster, &hosts.iter().map(|name| HostName::from(name.as_str())).collect::<Vec<_>>())?;
    Ok(cluster.hosts.iter().map(|host| host.name.to_string()).filter(|name| !hosts.contains(name)).collect())
}

struct Survey {
    /// Whether the engines come from an image.
    from_image: bool,
    /// The hosts that need a reboot, with the reason.
    wanting: Vec<(HostName, String)>,
    /// Set if some of the selected hosts are unreachable.
    unchecked: Option<Note>,
}

/// Refreshes the package lists, unless the engines come from an image, and finds the hosts that need a reboot.
fn refresh(
    context: &Context,
    file: &FileArgs,
    (image_named, except): (bool, &[String]),
    texts: &Texts,
) -> Result<Survey, Failure> {
    let (runtime, mut fleet) = context.connect(file, Limits::default(), texts)?;
    runtime.block_on(async {
        let state = runner::status::kept(&mut fleet, LISTS).await.0;
        let state = state.ok_or_else(|| fleet.no_state())?;
        fleet.links.retain(|host, _| !except.iter().any(|name| name == host.as_str()));
        fleet.absent.retain(|host, _| !except.iter().any(|name| name == host.as_str()));
        let from_image = image_named || state.engines.is_some();
        if !from_image {
            eprintln!("{}", texts.plain("upgrade-looking"));
        }
        let lists = (!from_image).then_some(FactQuery::PackageLists);
        let queries = |_: &model::Host| lists.iter().cloned().chain([FactQuery::Reboot]).collect();
        let seen = runner::observe::facts(&context.cluster, &mut fleet, LISTS, queries).await;
        let mut wanting = Vec::new();
        for host in fleet.links.keys() {
            let answer = |query: &FactQuery| seen.facts.get(host)?.answers.get(&query.key());
            if let Some(query) = &lists {
                printed(host, answer(query), Note::new("upgrade-no-source"))?;
            }
            let why = printed(host, answer(&FactQuery::Reboot), Note::new("upgrade-reboot-unknown"))?;
            wanting.extend((!why.is_empty()).then(|| (host.clone(), why.to_owned())));
        }
        let unchecked = (!fleet.absent.is_empty()).then(|| fleet.explain(Note::new("upgrade-hosts-unchecked")));
        Ok(Survey { from_image, wanting, unchecked })
    })
}

/// The output of a query. A missing or unexpected answer is an error, not empty output.
fn printed<'f>(host: &HostName, answer: Option<&'f Fact>, failed: Note) -> Result<&'f str, Note> {
    match answer {
        Some(Fact::Printed(Ok(output))) => Ok(output),
        Some(Fact::Printed(Err(error))) => Err(failed.with("host", host).with("error", error)),
        _ => Err(Note::new("host-answer").with("host", host)),
    }
}

/// Checks and shows the upgrade of the engines. Returns the run that performs it, unless they are up to date.
fn plan_engines(
    context: &Context,
    args: &UpgradeArgs,
    aim: &Aim,
    except: Vec<String>,
    texts: &Texts,
) -> Result<Option<ApplyArgs>, Failure> {
    let mut wanted = plan::of_file(args.file.clone(), meant(&context.cluster, &args.only)?);
    wanted.select.except = except;
    wanted.engines.clone_from(&args.engines);
    let (_runtime, planned) = plan::dry_run(context, &wanted, aim.clone(), texts, runner::forecast::complete_run)?;
    if planned.is_empty() {
        println!("{}", texts.plain(if aim.upgrade { "upgrade-newest" } else { "upgrade-image-same" }));
        return Ok(None);
    }
    let warnings = upgrades(&context.cluster, &planned).map_err(|(host, note)| runner::Error::AtHost { host, note })?;
    render::plan::show(&context.cluster, &planned, false, texts);
    let saves = !components::backup_keepers(&context.cluster).is_empty();
    let unsaved = !saves && !args.no_backup;
    let warnings = warnings.into_iter().filter(|note| !planned.remarks.contains(note));
    for note in warnings.chain(unsaved.then(|| Note::new("upgrade-unsaved"))) {
        println!("{WARN}!{WARN:#} {}", texts.note(&note));
    }
    if saves && !args.no_backup {
        println!("{}", texts.plain("upgrade-plan-backup"));
    }
    Ok(Some(ApplyArgs { select: wanted.select, engines: wanted.engines, ..of_file(args.file.clone(), true) }))
}

/// Operators call engines by their own names: `mariadb` is whichever component runs it here. Hosts and steps stay as they are.
fn meant(cluster: &model::Cluster, words: &[String]) -> Result<Vec<String>, Failure> {
    let here: Vec<_> = components::all().iter().filter(|c| !c.hosts(cluster).is_empty()).collect();
    let name = |package: &'static str| package.trim_end_matches("-server");
    let mut meant = Vec::new();
    for word in words {
        let called = |package: &'static str| [package, name(package)].contains(&word.to_lowercase().as_str());
        let runs_it = here.iter().filter(|c| c.descriptor().engine.is_some_and(|engine| called(engine.package)));
        let runs_it: Vec<_> = runs_it.map(|c| c.id().to_owned()).collect();
        if !runs_it.is_empty() {
            meant.extend(runs_it);
        } else if components::by_id(word).is_some_and(|c| c.hosts(cluster).is_empty()) {
            let known: BTreeSet<_> =
                here.iter().filter_map(|c| c.descriptor().engine).map(|engine| name(engine.package)).collect();
            let note = Note::new("upgrade-no-such-engine")
                .with("engine", word)
                .with("known", Vec::from_iter(known).join(", "));
            return Err(Failure::note(exit::USAGE, note));
        } else {
            meant.push(word.clone());
        }
    }
    Ok(meant)
}

pub fn back_up(cluster: &model::Cluster, file: &FileArgs, texts: &Texts) -> Result<(), Failure> {
    let by_master = !components::backup_masters(cluster).is_empty();
    if by_master {
        super::snapshot::take(file, texts)?;
    }
    if cluster.database.as_ref().is_some_and(|database| database.backup.is_some()) {
        let args =
            backup::BackupArgs { file: file.clone(), list: false, no_verify: false, json: false, etcd: !by_master };
        backup::run(&args, texts)?;
    }
    Ok(())
}

/// Fails unless each of these hosts can be rebooted in its turn.
fn check_reboots(hosts: &[String], file: &FileArgs, texts: &Texts) -> Result<(), Failure> {
    let context = Context::load(&file.file, texts)?;
    let (context, runtime, mut fleet) = running::connect(context, file, Limits::default(), texts)?;
    let names: Vec<_> = hosts.iter().map(|name| HostName::from(name.as_str())).collect();
    known(&context.cluster, &names)?;
    if let Some(off) = names.iter().find(|host| fleet.absent.contains_key(host)) {
        return Err(Failure::note(exit::FAILED, fleet.explain(Note::new("stop-is-off").with("host", off))));
    }
    if hosts.len() > 1 && !fleet.absent.is_empty() {
        return Err(fleet.explain(Note::new("reboot-needs-all")).into());
    }
    let listed = runtime.block_on(runner::maintenance::listed(&mut fleet));
    let mut stoppable: Vec<_> = listed.iter().filter(|m| m.quiet).map(|m| HostName::from(m.host.as_str())).collect();
    for host in &names {
        // A reboot ends the maintenance of its host.
        stoppable.retain(|other| other != host);
        let host = std::slice::from_ref(host);
        runtime.block_on(runner::maintenance::spare_with(&context.cluster, host, stoppable.clone(), &mut fleet))?;
    }
    for resting in listed.iter().filter(|m| hosts.contains(&m.host)) {
        println!("{WARN}!{WARN:#} {}", texts.get("reboot-ends-maintenance", &[("host", resting.host.clone())]));
    }
    Ok(())
}

/// Reboots hosts one after another: others take over, the host comes back, the cluster recovers, then the next one.
pub fn reboot(hosts: &[String], file: &FileArgs, yes: bool, texts: &Texts) -> Result<ExitCode, Failure> {
    check_reboots(hosts, file, texts)?;
    let agreed = yes
        || (std::io::stdin().is_terminal()
            && context::ask_yes(&texts.get("reboot-question", &[("hosts", hosts.join(", "))])));
    if !agreed {
        return Err(Failure::note(exit::USAGE, Note::new("reboot-declined")));
    }
    reboot_in_turn(hosts, file, texts)
}

fn reboot_in_turn(hosts: &[String], file: &FileArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let stopped = interrupt::noted(texts.plain("reboot-stopping"));
    let mut health = status::look(file, texts)?;
    for (place, host) in hosts.iter().enumerate() {
        if stopped.load(Ordering::SeqCst) {
            let left = hosts.get(place..).unwrap_or_default().join(",");
            return Err(Failure::note(exit::INTERRUPTED, Note::new("reboot-stopped").with("hosts", left)));
        }
        let (one, name) = (std::slice::from_ref(host), HostName::from(host.as_str()));
        maintenance::free(one, file, true, texts)?;
        restart(&name, file, texts)?;
        maintenance::end(one, file, texts)?;
        health = await_recovery(&health, &name, file, texts)?;
        let done = if health.state == State::Healthy { "reboot-done" } else { "reboot-done-degraded" };
        println!("{}", texts.get(done, &[("host", host.clone())]));
    }
    Ok(ExitCode::SUCCESS)
}

/// Waits until the cluster is no worse than `before` the reboot of `host`, and returns its health.
fn await_recovery(before: &Health, host: &HostName, file: &FileArgs, texts: &Texts) -> Result<Health, Failure> {
    let begun = Instant::now();
    loop {
        let now = status::look(file, texts)?;
        let worse = planner::regression::after_reboot(before, &now, host);
        if worse.is_empty() {
            return Ok(now);
        }
        if begun.elapsed() > WELL {
            let note = Note::new("reboot-not-well").with("host", host).with("worse", worse.join(", "));
            return Err(Failure::note(exit::FAILED, note));
        }
        std::thread::sleep(PAUSE);
    }
}

/// Orders the reboot, and waits until the host has booted again.
fn restart(host: &HostName, file: &FileArgs, texts: &Texts) -> Result<(), Failure> {
    let (mut before, mut failing_since) = (None, None);
    let begun = Instant::now();
    loop {
        let context = Context::load(&file.file, texts)?;
        let (context, runtime, mut fleet) = match running::connect(context, file, status::LIMITS, texts) {
            Ok(connected) => connected,
            Err(_) if before.is_some() && failing_since.get_or_insert_with(Instant::now).elapsed() < SSH_GRACE => {
                std::thread::sleep(PAUSE);
                continue;
            }
            Err(failure) => {
                render::warning(&Note::new("reboot-stays-in-maintenance").with("host", host), texts);
                return Err(failure);
            }
        };
        failing_since = None;
        let seen = runtime.block_on(runner::observe::facts(&context.cluster, &mut fleet, LISTS, |_| vec![])).facts;
        let boot = seen.get(host).map(|facts| facts.boot_id.clone());
        match (&before, boot) {
            (None, Some(boot)) => {
                let link = fleet.links.get(host);
                let link =
                    link.ok_or_else(|| Failure::note(exit::FAILED, Note::new("host-absent").with("host", host)))?;
                match runtime.block_on(link.request(Request::Reboot, LISTS)) {
                    Ok(Reply::Noted) => before = Some(boot),
                    Ok(_) => return Err(Failure::note(exit::FAILED, Note::new("host-answer").with("host", host))),
                    Err(note) => return Err(Failure::note(exit::FAILED, note)),
                }
                println!("{}", texts.get("reboot-begun", &[("host", host.to_string())]));
            }
            (None, None) => return Err(Failure::note(exit::FAILED, Note::new("host-absent").with("host", host))),
            (Some(before), Some(boot)) if boot != *before => return Ok(()),
            _ if begun.elapsed() > BOOT => {
                return Err(Failure::note(exit::FAILED, Note::new("reboot-no-return").with("host", host)));
            }
            _ => {}
        }
        drop((fleet, runtime));
        std::thread::sleep(PAUSE);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_engine_is_known_by_its_own_name() {
        let cluster = model::parse(include_str!("../../../../examples/replication.yaml")).unwrap();
        let of = |word: &str| meant(&cluster, &[word.to_owned()]).ok().map(|meant| meant.join(" "));
        let words = ["MariaDB", "mariadb-server", "replication", "keepalived", "node2", "galera"].map(of);
        let expected =
            [Some("replication"), Some("replication"), Some("replication"), Some("vip"), Some("node2"), None];
        assert_eq!(words.each_ref().map(Option::as_deref), expected);
    }

    #[test]
    fn only_an_empty_answer_means_that_no_reboot_is_needed() {
        let read = |answer: Option<Fact>| {
            printed(&"node1".into(), answer.as_ref(), Note::new("failed")).map(str::len).map_err(|note| note.code)
        };
        assert_eq!(read(Some(Fact::Printed(Ok(String::new())))), Ok(0));
        assert_eq!(read(Some(Fact::Printed(Err("I/O error".into())))), Err("failed".into()));
        for unexpected in [None, Some(Fact::Exists(false))] {
            assert_eq!(read(unexpected), Err("host-answer".into()));
        }
    }
}
