//! `quorate apply`: brings the hosts to what the file says.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::io::IsTerminal;
use std::process::ExitCode;
use std::sync::Arc;
use std::time::Duration;

use components::kubernetes::authorities::Authorities;
use messages::Texts;
use model::{Cluster, HostName};
use planner::Plan;
use planner::health::State;
use planner::select::{Selection, parse_numbers};
use runner::Report;
use runner::execute::{HoldAt, HoldPoint};
use runner::renew::Renew;
use ssh::Limits;
use wire::message::Hold;
use wire::{Note, code};

use crate::args::{ApplyArgs, FileArgs, SelectArgs};
use crate::commands::leave;
use crate::context::{self, Context};
use crate::failure::Failure;
use crate::interrupt::Interrupt;
use crate::render::report::{Told, read_as_one};
use crate::secret_sources::LocalSecrets;
use crate::{commands, exit, files, render};

/// What is brought about beside what the file says.
#[derive(Clone, Debug, Default)]
pub struct Aim {
    pub upgrade: bool,
    pub renew: Renew,
    /// The operator has seen the plan already.
    pub shown: bool,
    /// The rest follows at once, so what does not work yet is not reported.
    pub first_part: bool,
    /// The command pushes a bundle if this run completes.
    pub push_follows: bool,
    /// The command rotates the CAs after this run, or explains why it cannot.
    pub rotation_follows: bool,
    /// Those of a snapshot, in the place of Kubernetes' own.
    pub authorities: Option<Authorities>,
}

pub fn run(args: ApplyArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let (file, json) = (args.file.file.clone(), args.json);
    let report = match carry_out(args.clone(), Aim::default(), texts) {
        Err(refusal) if args.remove_hosts && leave::only_drops_hosts(&refusal) => {
            return leave::by_file(args, refusal, texts);
        }
        other => other?,
    };
    let Some(report) = report else {
        render::report_if_unchanged(texts);
        return Ok(ExitCode::from(exit::INTERRUPTED));
    };
    if !json && report.complete() && !report.outcomes.is_empty() {
        render::next::step("next-apply", &file, texts);
        let ours = report.health.components.iter().any(|c| c.component == components::kubernetes::ID);
        let first = report.generation == 1
            && report.health.capabilities.iter().any(|c| c.capability == model::Capability::Control);
        if first && ours {
            render::next::step("next-kubeconfig", &file, texts);
        }
        if (first && !ours) || report.health.remarks.iter().any(|note| note.code == code::PLATFORM_AWAITED) {
            render::next::step("next-handover", &file, texts);
        }
    }
    Ok(ended(&report))
}

/// What a run comes to, as an exit code.
pub fn ended(report: &Report) -> ExitCode {
    ExitCode::from(match (report.complete(), report.health.state) {
        (false, _) => exit::FAILED,
        (true, State::Healthy) => exit::DONE,
        (true, State::Degraded) => exit::DEGRADED,
        (true, State::Lost) => exit::LOST,
    })
}

/// The host of `--recover-with`, if it can have such data.
pub fn recovered(host: Option<&str>, cluster: &Cluster) -> Result<Option<HostName>, Failure> {
    let Some(host) = host else { return Ok(None) };
    if components::hosts_with_data(cluster).any(|member| member.name.as_str() == host) {
        return Ok(Some(HostName::from(host)));
    }
    Err(Failure::note(exit::USAGE, Note::new("galera-recover-with-unfit").with("host", host)))
}

/// Brings the hosts to the file, and shows what became of it. `None`: Ctrl-C came before anything was changed.
pub fn carry_out(args: ApplyArgs, aim: Aim, texts: &Texts) -> Result<Option<Report>, Failure> {
    bring_to(&Context::load(&args.file.file, texts)?, args, aim, texts)
}

/// The same for a file that need not be the saved one.
pub fn bring_to(context: &Context, args: ApplyArgs, aim: Aim, texts: &Texts) -> Result<Option<Report>, Failure> {
    if let Some(note) = later(&context.cluster, texts) {
        return Err(Failure::note(exit::FAILED, note));
    }
    let recover_with = recovered(args.recover_with.as_deref(), &context.cluster)?;
    let saved = args.plan.as_deref().map(read_plan).transpose()?;
    let (events, receiver) = tokio::sync::mpsc::unbounded_channel();
    let mut cluster = context.cluster.clone();
    let engines = commands::engines::wanted(args.engines.as_deref(), &args.file.file, &mut cluster, texts)?;
    let (stopper, stop) = tokio::sync::watch::channel(false);
    let interrupt = Interrupt::new(stopper);
    let part_of_more = aim.renew.is_of_authorities();
    let mut options = runner::ApplyOptions {
        cluster,
        text: context.text.clone(),
        directory: context.directory.clone(),
        selection: selection(&args.select, &context.cluster)?,
        saved,
        from_generation: args.from_generation,
        recover_with,
        engines,
        upgrade: aim.upgrade,
        renew: aim.renew,
        passwords: aim.authorities.iter().flat_map(Authorities::given).collect(),
        holder: context::holder(),
        hold: args.hold_at.as_deref().map(hold).transpose()?,
        events,
        stop,
    };
    let (runtime, fleet) = connect(context, &args.file, &mut options, texts)?;
    let progress = render::progress::Progress::new(!args.json);
    let follow = if aim.first_part { components::after_the_push(&context.cluster) } else { vec![] };
    let told =
        RefCell::new(Told { absent: BTreeSet::new(), follow, failures: !args.json && read_as_one(), part_of_more });
    let unsaved = RefCell::new(None);
    let confirm = |plan: &Plan| {
        told.borrow_mut().absent.extend(plan.absent.keys().cloned());
        let whole = args.json || aim.shown || render::plan::show(&context.cluster, plan, args.details, texts);
        if aim.first_part && !args.json {
            println!("{}", texts.plain("apply-first-part"));
        }
        let agreed = args.yes || (std::io::stdin().is_terminal() && agrees(plan, whole, &interrupt, texts));
        if agreed && !interrupt.came() && !args.no_backup {
            unsaved.replace(commands::snapshot::before_upgrade(&context.cluster, plan, &args.file, texts).err());
        }
        let agreed = agreed && !interrupt.came() && unsaved.borrow().is_none();
        if agreed {
            progress.begin(plan.steps.len());
        }
        agreed
    };
    let report = runtime.block_on(async {
        let ctrl_c = tokio::spawn(Arc::clone(&interrupt).listen(progress.clone(), texts.clone()));
        let shown = tokio::spawn(progress.clone().follow(receiver, aim.rotation_follows, texts.clone()));
        let report = runner::apply(options, fleet, confirm).await;
        ctrl_c.abort();
        // What happened last may not have been shown yet.
        let _ = tokio::time::timeout(Duration::from_secs(1), shown).await;
        report
    });
    progress.end();
    let mut report = report.map_err(|e| Failure::of_run(e, &context.text, texts))?;
    if report.declined && interrupt.came() {
        // The runs before it have changed something, and the command says what is left.
        if !part_of_more {
            eprintln!("{}", texts.plain("apply-stopped-before"));
        }
        return Ok(None);
    }
    if let Some(why) = unsaved.take() {
        why.print(texts);
        return Err(Failure::note(exit::FAILED, Note::new("apply-no-snapshot")));
    }
    if report.declined {
        return Err(Failure::note(exit::USAGE, Note::new(code::APPLY_DECLINED)));
    }
    if aim.first_part && report.complete() {
        return Ok(Some(report));
    }
    commands::bootstrap::after_run(context, &args.file, &mut report, texts);
    if aim.push_follows && report.complete() {
        report.health.remarks.retain(|note| note.code != code::BOOTSTRAP_EMPTY);
    }
    if args.json {
        println!("{}", serde_json::to_string_pretty(&report).unwrap_or_default());
    } else {
        render::report::show(&report, &told.borrow(), texts);
    }
    Ok(Some(report))
}

/// Connects to the hosts, and adds the secrets that the file refers to to `options`.
pub fn connect(
    context: &Context,
    file: &FileArgs,
    options: &mut runner::ApplyOptions,
    texts: &Texts,
) -> Result<(tokio::runtime::Runtime, runner::Fleet), Failure> {
    let secrets = LocalSecrets::read(&context.cluster)?;
    let (runtime, mut fleet) = context.connect(file, Limits::default(), texts)?;
    options.passwords.extend(runtime.block_on(secrets.complete(&context.cluster, &mut fleet, texts))?);
    Ok((runtime, fleet))
}

/// Asks the one question of a multi-step command, after its plan.
pub fn confirm(yes: bool, texts: &Texts) -> Result<(), Failure> {
    let agreed = yes || (std::io::stdin().is_terminal() && context::ask_yes(&texts.plain("apply-question")));
    if agreed { Ok(()) } else { Err(Failure::note(exit::USAGE, Note::new(code::APPLY_DECLINED))) }
}

/// `apply` for a whole file, as other commands end with it.
pub fn of_file(file: FileArgs, yes: bool) -> ApplyArgs {
    let select = SelectArgs { only: vec![], except: vec![], numbers: None };
    ApplyArgs {
        file,
        select,
        plan: None,
        details: false,
        yes,
        from_generation: None,
        recover_with: None,
        engines: None,
        from: None,
        no_backup: false,
        remove_hosts: false,
        keep_authorities: false,
        json: false,
        hold_at: None,
    }
}

/// Asks until there is a yes or a no; meanwhile every change can be read.
fn agrees(plan: &Plan, whole: bool, interrupt: &Interrupt, texts: &Texts) -> bool {
    let question = texts.plain(if whole { "apply-question" } else { "apply-question-details" });
    while let Some(answer) = interrupt.ask(question.clone()) {
        if !answer.trim().eq_ignore_ascii_case("d") {
            return context::is_yes(&answer);
        }
        render::pager::show(&render::plan::detailed(plan, true, texts));
    }
    false
}

/// What the file asks for and this version cannot deploy, with the hosts: half a cluster would be no use to anybody.
pub fn later(cluster: &model::Cluster, texts: &Texts) -> Option<Note> {
    if let Some(why) = &cluster.kubernetes_lacks {
        return Some(Note::new("kubernetes-lacks").with("why", why));
    }
    let listed: Vec<String> = components::later(cluster)
        .iter()
        .map(|(component, hosts)| {
            let hosts: Vec<&str> = hosts.iter().map(|h| h.name.as_str()).collect();
            format!("{} ({})", texts.plain(&format!("component-{}", component.id())), hosts.join(", "))
        })
        .collect();
    (!listed.is_empty()).then(|| Note::new("not-deployable-yet").with("what", listed.join("; ")))
}

/// Reads `--only`, `--except` and `-j`.
pub fn selection(args: &SelectArgs, cluster: &model::Cluster) -> Result<Selection, Failure> {
    let unknown = |name: &str| {
        let components: Vec<_> = components::all().iter().map(|c| c.id()).collect();
        let hosts: Vec<_> = cluster.hosts.iter().map(|h| h.name.as_str()).collect();
        let note = Note::new("selection-unknown").with("name", name).with("components", components.join(", "));
        Failure::note(exit::USAGE, note.with("hosts", hosts.join(", ")))
    };
    let is_host = |name: &str| cluster.hosts.iter().any(|h| h.name.as_str() == name);
    for name in args.only.iter().chain(&args.except) {
        let known = match name.split('/').collect::<Vec<_>>().as_slice() {
            [name] => components::by_id(name).is_some() || is_host(name),
            [component, host] => components::by_id(component).is_some() && is_host(host),
            [component, host, "configure" | "run" | "once"] => components::by_id(component).is_some() && is_host(host),
            _ => false,
        };
        if !known {
            return Err(unknown(name));
        }
    }
    let numbers = match args.numbers.as_deref() {
        Some(text) => parse_numbers(text).map_err(|e| Failure::plain(exit::USAGE, e.to_string()))?,
        None => vec![],
    };
    if let Some((from, _)) = numbers.iter().find(|(from, _)| *from > components::all().len()) {
        return Err(unknown(&from.to_string()));
    }
    Ok(Selection { only: args.only.clone(), except: args.except.clone(), numbers })
}

fn read_plan(path: &std::path::Path) -> Result<Plan, Failure> {
    let wrong = |error: String| {
        Failure::note(exit::USAGE, Note::new("plan-unreadable").with("path", path.display()).with("error", error))
    };
    serde_json::from_str(&files::saved(path, "plan-unreadable")?).map_err(|e| wrong(e.to_string()))
}

fn hold(text: &str) -> Result<HoldAt, Failure> {
    let (step, point) = text.rsplit_once(':').unwrap_or((text, ""));
    let point = match point {
        "operator" => HoldPoint::Operator,
        "before-action" => HoldPoint::Helper(Hold::BeforeAction),
        "before-result" => HoldPoint::Helper(Hold::BeforeResult),
        _ => return Err(Failure::plain(exit::USAGE, format!("`{text}` is not STEP:POINT"))),
    };
    Ok(HoldAt { step: step.to_owned(), point })
}
