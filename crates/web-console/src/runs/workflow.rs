//! Calls the workflow of a request, and records its result.

use std::any::Any;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::time::Duration;

use messages::Texts;
use ops::Action;
use ops::ChangeTracker;
use ops::drill::{DrillOptions, DrillOutcome, Trials};
use ops::handover::PreparedHandover;
use ops::maintenance::Purpose;
use ops::node::RemoveOptions;
use ops::{ClusterFile, Failure, Kind, RequiredHosts, Session, Settings, Tolerance, UnknownHostKeys, comma_separated};
use planner::health::State;
use report::{Line, Tone};
use wire::Note;
use wire::history::Outcome;

use super::frontend::BrowserFrontend;
use super::request::Request;
use super::restore;
use super::run::Run;
use super::secrets::SecretCache;
use crate::api::{Block, HandoverFile, Message, Operation, RunState};

/// The same size as the CLI's main thread.
const STACK_BYTES: usize = 8 << 20;
/// How long to wait for blocking tasks that outlive a workflow.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(1);

pub struct Context {
    pub session: Session,
    pub file: ClusterFile,
    pub run: Arc<Run>,
}

/// Gives the workflow a thread and a runtime of its own, as in the CLI. It can then block without delaying requests or
/// the renewal of its lock, and none of its tasks or connections outlives it, even after a panic.
pub fn spawn(
    run: Arc<Run>,
    settings: &Settings,
    remembered: Arc<SecretCache>,
    file: ClusterFile,
    workflow: impl AsyncFnOnce(&Context) -> Result<Outcome, Failure> + Send + 'static,
) -> Result<(), Failure> {
    let settings = Settings { unknown_host_keys: UnknownHostKeys::Ask, ..settings.clone() };
    let not_started = |error| Failure::failed(Note::new("console-run-not-started").with("error", error));
    let work = move || {
        // `Connect` always prompts again, so that the operator can correct a password.
        if run.operation == Operation::Connect {
            remembered.distrust();
        }
        let browser = Arc::new(BrowserFrontend::new(Arc::clone(&run), Arc::clone(&remembered)));
        let (action, changes) = (Action::new(&settings, &run.command), ChangeTracker::default());
        let session = Session::new(settings, browser.clone(), run.cancellation.clone());
        let session = session.with_action(action.clone()).with_changes(changes.clone());
        let context = Context { session, file, run: Arc::clone(&run) };
        let result = run_in_new_runtime(async || workflow(&context).await, not_started);
        let outcome = result.as_ref().map_or_else(|failure| outcome_of_failure(failure, &run, &changes), |it| *it);
        if action.has_changed_cluster() {
            let finish = async || {
                action.finish(outcome).await;
                Ok(())
            };
            // The history is best effort.
            let _ = run_in_new_runtime(finish, not_started);
        }
        if result.is_ok() {
            browser.keep_secrets()
        } else {
            remembered.distrust()
        }
        let is_read_only = matches!(run.operation, Operation::Connect | Operation::Handover | Operation::Search { .. });
        let is_unchanged = result.is_err() && !is_read_only && !changes.attempted();
        run.write(|transcript| {
            transcript.end(result.err().map(|failure| reword_for_browser(failure, &run)), is_unchanged)
        });
        run.end(match outcome {
            Outcome::Succeeded => RunState::Succeeded,
            Outcome::Degraded | Outcome::Down => RunState::Degraded,
            Outcome::Failed => RunState::Failed,
            Outcome::Interrupted => RunState::Cancelled,
        });
    };
    std::thread::Builder::new()
        .name("run".to_owned())
        .stack_size(STACK_BYTES)
        .spawn(work)
        .map(drop)
        .map_err(not_started)
}

fn run_in_new_runtime<T>(
    work: impl AsyncFnOnce() -> Result<T, Failure>,
    not_started: fn(std::io::Error) -> Failure,
) -> Result<T, Failure> {
    let runtime = tokio::runtime::Runtime::new().map_err(not_started)?;
    let result = catch_unwind(AssertUnwindSafe(|| runtime.block_on(Box::pin(work()))));
    runtime.shutdown_timeout(SHUTDOWN_TIMEOUT);
    result.unwrap_or_else(|panic| Err(panic_failure(&*panic)))
}

fn panic_failure(panic: &(dyn Any + Send)) -> Failure {
    let text = panic.downcast_ref::<&str>().copied().or_else(|| panic.downcast_ref::<String>().map(String::as_str));
    Failure::failed(Note::new("console-run-crashed").with("error", text.unwrap_or("panic")))
}

fn outcome_of_failure(failure: &Failure, run: &Run, changes: &ChangeTracker) -> Outcome {
    match failure.kind {
        Kind::Cancelled => Outcome::Interrupted,
        _ if run.refusal.get().is_some() || (run.cancellation.is_cancelled() && !changes.attempted()) => {
            Outcome::Interrupted
        }
        // If nothing was changed, poor health caused a refusal, so the run counts as failed.
        Kind::Degraded if changes.attempted() => Outcome::Degraded,
        Kind::Lost if changes.attempted() => Outcome::Down,
        _ => Outcome::Failed,
    }
}

pub fn is_unanswered(failure: &Failure) -> bool {
    failure.note().is_some_and(|note| note.code.ends_with("-declined") || note.code == "secret-prompt-failed")
}

/// Replaces the errors for a missing answer, whose advice applies only to a terminal.
fn reword_for_browser(failure: Failure, run: &Run) -> Failure {
    let is_implied = is_unanswered(&failure) || failure.note().is_some_and(|note| note.code == "workflow-stopped");
    match run.refusal.get().cloned() {
        Some(refusal) if is_implied => Failure::cancelled(refusal),
        Some(refusal) => Failure { cause: Some(Box::new(Failure::cancelled(refusal))), ..failure },
        None if is_unanswered(&failure) => Failure::cancelled(Note::new("console-run-stopped")),
        None => failure,
    }
}

fn outcome_of_run(report: &ops::run::Report) -> Outcome {
    match report.health.state {
        _ if !report.is_complete() && report::run::only_stopped(&report.outcomes) => Outcome::Interrupted,
        _ if !report.is_complete() => Outcome::Failed,
        State::Healthy => Outcome::Succeeded,
        State::Degraded => Outcome::Degraded,
        State::Lost => Outcome::Down,
    }
}

/// Runs the workflow of a request. `texts` sets the language of the files that it writes.
pub async fn perform(request: Request, context: &Context, texts: &Texts) -> Result<Outcome, Failure> {
    let Context { session, file, run } = context;
    if !report::warnings::file_warnings(&file.cluster, texts).is_empty() {
        run.write(|transcript| transcript.add_warnings(file.cluster.clone()));
    }
    match request {
        Request::Connect => return connect(context).await,
        Request::Apply => {
            return match ops::apply::apply(session, file, &Default::default()).await? {
                ops::apply::Outcome::Applied(report) => {
                    if report.is_complete() {
                        describe_console(context);
                    }
                    Ok(outcome_of_run(&report))
                }
                _ => Err(Failure::cancelled(Note::new("console-run-stopped"))),
            };
        }
        Request::Handover => handover(context).await?,
        Request::EnterMaintenance(hosts) => {
            ops::maintenance::enter(session, file, &hosts, Purpose::Stop).await?;
            let listed = comma_separated(&hosts);
            let arguments = vec![("word", listed.replace(' ', "")), ("hosts", listed)];
            run.write(|transcript| transcript.add_text(Tone::Good, "maintenance-entered", arguments));
        }
        Request::ExitMaintenance(hosts) => {
            for (id, hosts) in ops::maintenance::exit(session, file, &hosts).await?.messages(&hosts, Purpose::Stop) {
                run.write(|transcript| transcript.add_text(Tone::Plain, id, vec![("hosts", hosts)]));
            }
        }
        Request::Switchover(to) => {
            ops::database::switchover(session, file, to.as_ref().map(model::HostName::as_str)).await?;
        }
        Request::AddHost(host, roles) => {
            let (next, planned) = ops::node::add(session, file, &[host], &roles).await?;
            let tolerance = Tolerance::calculate(planned.applied.as_ref(), &next.cluster)?;
            run.write(|transcript| {
                transcript.add_plan(&planned.plan, next.cluster.hosts.len());
                transcript.add_tolerance(&tolerance);
                transcript.add_text(Tone::Good, "node-added", vec![("path", file.path.display().to_string())]);
            });
            if !planned.plan.absent.is_empty() {
                return Ok(Outcome::Degraded);
            }
        }
        Request::ReplaceHost { old, new, lost } => {
            let options = RemoveOptions { lost, ..RemoveOptions::default() };
            let removed = ops::node::replace(session, file, &old, &new, options).await?;
            return Ok(removed
                .report
                .as_ref()
                .filter(|_| !removed.ca_rotated)
                .map_or(Outcome::Succeeded, outcome_of_run));
        }
        Request::Backup => drop(ops::backup::take(session, file, Default::default()).await?),
        Request::Restore(request) => return restore::restore(context, request).await,
        Request::Search(options) => restore::search(context, &options).await?,
        Request::StopServices(names) => drop(ops::service::stop(session, file, &names).await?),
        Request::StartServices(names) => return start_services(context, &names).await,
        Request::RestartService(name) => {
            return Ok(degraded_unless(ops::service::restart(session, file, &name, &[]).await?.is_complete()));
        }
        Request::Drill { faults, expect_loss } => return drill(context, faults, expect_loss, texts).await,
    }
    Ok(Outcome::Succeeded)
}

pub async fn start_services(Context { session, file, .. }: &Context, names: &[String]) -> Result<Outcome, Failure> {
    let started = Box::pin(ops::service::start(session, file, names)).await?;
    Ok(degraded_unless(ops::service::are_healthy(&started.instances)))
}

fn degraded_unless(complete: bool) -> Outcome {
    if complete { Outcome::Succeeded } else { Outcome::Degraded }
}

fn describe_console(Context { file, run, .. }: &Context) {
    let (cluster, path) = (file.cluster.clone(), file.path.clone());
    run.write(|transcript| transcript.add_lines(move |texts| report::console::access(&cluster, &path, texts)));
}

async fn connect(Context { session, file, run }: &Context) -> Result<Outcome, Failure> {
    let (_, fleet) = session.connect_applied(file, RequiredHosts::AllHosts, Default::default()).await?;
    if fleet.links.is_empty() {
        return Err(Failure::failed(fleet.add_connection_errors(Note::new("console-run-unreachable"))));
    }
    let connected = Note::new("console-run-connected").with("hosts", comma_separated(fleet.links.keys()));
    let (outcome, absent) =
        (if fleet.absent.is_empty() { Outcome::Succeeded } else { Outcome::Degraded }, fleet.absent);
    run.write(|transcript| {
        transcript.add_lines(move |texts| {
            let absent =
                absent.iter().map(|(host, note)| Line::from_note(Tone::Warning, note, texts).with_subject(host));
            absent.chain([Line::from_note(Tone::Good, &connected, texts)]).collect()
        });
    });
    Ok(outcome)
}

async fn handover(Context { session, file, run }: &Context) -> Result<(), Failure> {
    let PreparedHandover { handover, findings } = ops::handover::prepare(session, file).await?;
    run.write(|transcript| {
        transcript.add_lines(move |texts| {
            let lines = findings.iter().map(|finding| Line {
                subject: finding.host.as_ref().map(ToString::to_string),
                ..Line::from_note(Tone::Warning, &finding.note, texts)
            });
            lines.collect()
        });
        transcript.add(move |texts| {
            let steps = handover.steps.iter().map(|step| Message::from_note(step, texts)).collect();
            let files = handover.files.iter();
            let files = files.map(|(name, text)| HandoverFile { name: (*name).into(), content: text.expose().into() });
            vec![Block::Handover { steps, files: files.collect() }]
        });
    });
    Ok(())
}

async fn drill(context: &Context, faults: Vec<String>, expect_loss: bool, texts: &Texts) -> Result<Outcome, Failure> {
    let Context { session, file, run } = context;
    let trials = if faults.is_empty() { Trials::All { order: 1, hosts_only: false } } else { Trials::Named(faults) };
    let options = DrillOptions { allow_outage: expect_loss, ..DrillOptions::new(trials) };
    let DrillOutcome { report, directory, interrupted } = ops::drill::drill(session, file, options).await?;
    let (path, page) = (directory.join("report.html"), report::drill::page(&report, texts));
    let outcome = match report.passed() {
        true => Outcome::Succeeded,
        false if interrupted => Outcome::Interrupted,
        false => Outcome::Failed,
    };
    run.write(|transcript| transcript.end_drill(report));
    ops::files::write_html(&path, &page)?;
    run.write(|transcript| {
        transcript.add_text(Tone::Plain, "survive-page", vec![("path", path.display().to_string())])
    });
    Ok(outcome)
}
