//! One run of a plan, or its dry run. Every workflow that changes the hosts' configuration goes through here.

use std::time::Duration;

use model::{Cluster, HostName};
use planner::Plan;
use runner::execution::apply::{Planned, PreparedRun};
pub use runner::execution::context::{PauseLocation, PausePoint};
use runner::{ApplyOptions, Fleet};
pub use runner::{Event as StepEvent, Report, StepOutcome};
use ssh::Limits;
use tokio::sync::mpsc::{UnboundedReceiver, unbounded_channel};
use wire::backup::SetReason;
use wire::{Note, code};

use crate::cluster_file::{ClusterFile, comma_separated};
use crate::connect::RequiredHosts;
use crate::failure::Failure;
use crate::frontend::{Event, Phase};
use crate::preview::{Level, Preview, Question};
pub(crate) use crate::run_options::{Approval, Mode};
pub use crate::run_options::{RunOptions, StepFilter};
use crate::session::Session;
use crate::session::boxed;
use crate::{backup, inputs, platform};

/// Applies `file`. Returns `None` if the workflow was cancelled before this run changed anything.
pub(crate) async fn run(
    session: &Session,
    file: &ClusterFile,
    options: &RunOptions,
    mode: Mode,
) -> Result<Option<Report>, Failure> {
    if let Some(note) = undeployable_reason(&file.cluster) {
        return Err(Failure::failed(note));
    }
    let (mut inputs, fleet) = inputs::load(session, file, options, &mode).await?;
    let (sender, receiver) = unbounded_channel();
    inputs.events = sender;
    let mut announced = Vec::new();
    let locked = async {
        // A slow front end must not delay the steps or the renewal of the lock.
        let forwarding = tokio::spawn(forward_events(session.clone(), receiver, mode.rotation_follows));
        let report = boxed(|| run_locked(session, file, (inputs, fleet), (options, &mode), &mut announced)).await;
        let _ = tokio::time::timeout(Duration::from_secs(1), forwarding).await;
        report
    };
    let mut report = session.phase(Phase::Run, locked).await?;
    let explains_resumption = mode.explains_resumption || mode.rotation.is_ca_rotation();
    if report.declined && session.is_cancelled() {
        if !explains_resumption {
            session.report(Level::Progress, Note::new("apply-stopped-before"));
        }
        return Ok(None);
    }
    if report.declined {
        return Err(Failure::input(Note::new(code::APPLY_DECLINED)));
    }
    if mode.defers_kubernetes && report.is_complete() {
        return Ok(Some(report));
    }
    fail_back_registry(session, file, &mut report).await;
    if mode.push_follows && report.is_complete() {
        report.health.remarks.retain(|note| note.code != code::BOOTSTRAP_EMPTY);
    }
    let deferred = if mode.defers_kubernetes { components::needing_bundle(&file.cluster) } else { vec![] };
    session.emit(Event::RunEnded { report: &report, announced: &announced, deferred: &deferred, explains_resumption });
    Ok(Some(report))
}

/// The phases that hold the run lock: plan, confirm, take the safety backup, execute.
async fn run_locked(
    session: &Session,
    file: &ClusterFile,
    (inputs, fleet): (ApplyOptions, Fleet),
    (options, mode): (&RunOptions, &Mode),
    announced: &mut Vec<HostName>,
) -> Result<Report, Failure> {
    let failure = |error| file.failure(error);
    let upgrade = platform::Upgrade::of(&inputs.cluster);
    let prepared = boxed(|| runner::execution::apply::prepare(inputs, fleet)).await.map_err(failure)?;
    let plan = prepared.plan();
    if plan.is_empty() {
        return boxed(|| prepared.execute()).await.map_err(failure);
    }
    announced.extend(plan.absent.keys().cloned());
    let upgrade = upgrade.filter(|_| !options.no_backup && platform::has_release_step(plan));
    let announcement = match upgrade.as_ref().map(|upgrade| upgrade.announcement(&file.cluster)).transpose() {
        Ok(announcement) => announcement,
        Err(refusal) => {
            boxed(|| prepared.decline()).await.map_err(failure)?;
            return Err(Failure::input(refusal));
        }
    };
    let approved = approve(session, file, &prepared, announcement, mode).await && !session.is_cancelled();
    if approved && !options.no_backup {
        match boxed(|| back_up(session, file, plan, upgrade.is_some())).await {
            Err(why) if !session.is_cancelled() => {
                boxed(|| prepared.decline()).await.map_err(failure)?;
                return Err(why);
            }
            _ => {}
        }
    }
    if !approved || session.is_cancelled() {
        return boxed(|| prepared.decline()).await.map_err(failure);
    }
    session.emit(Event::Executing(plan));
    session.phase(Phase::Execute { steps: plan.steps.len() }, boxed(|| prepared.execute())).await.map_err(failure)
}

/// Takes the backup before an upgrade. The platform's backup set includes the etcd snapshot that Kubernetes needs.
async fn back_up(session: &Session, file: &ClusterFile, plan: &Plan, upgrades_platform: bool) -> Result<(), Failure> {
    if upgrades_platform {
        let taken = session
            .phase(Phase::SafetyBackup, platform::backup_sets::take_for(session, file, SetReason::Upgrade))
            .await;
        taken.map_err(|why| Failure::new(why.kind, Note::new("platform-upgrade-set-failed")).caused_by(why))?;
    } else if needs_snapshot(&file.cluster, plan) {
        let taken = session.phase(Phase::SafetyBackup, backup::request_snapshots(session, file)).await;
        taken.map_err(|why| Failure::failed(Note::new("apply-no-snapshot")).caused_by(why))?;
        session.report(Level::Progress, Note::new("snapshot-before-upgrade"));
    }
    Ok(())
}

async fn approve(session: &Session, file: &ClusterFile, run: &PreparedRun, remark: Option<Note>, mode: &Mode) -> bool {
    if mode.approval == Approval::Given {
        return true;
    }
    let (mut preview, mut plan) = (Preview::default(), run.plan().clone());
    if let Some(applied) = run.applied_file() {
        preview.add_file_change(applied, &file.text);
    }
    plan.remarks.extend(remark);
    preview.add_plan(&file.cluster, plan);
    if mode.defers_kubernetes {
        preview.add(Level::Info, Note::new("apply-first-part"));
    }
    if mode.approval == Approval::ShowOnly {
        session.emit(Event::Preview(&preview));
        return true;
    }
    session.frontend.confirm(&preview, &Question::ExecutePlan).await
}

/// A snapshot is the only way to roll back a minor upgrade of Kubernetes or its etcd. It needs a backup target.
fn needs_snapshot(cluster: &Cluster, plan: &Plan) -> bool {
    let raises_minor = |note: &Note| {
        let [from, to] =
            ["from", "to"].map(|key| note.args.get(key).and_then(|version| wire::kubernetes::minor(version)));
        from < to
    };
    let upgrades = |(code, component): (&str, &str)| {
        plan.remarks.iter().any(|note| note.code == code && raises_minor(note))
            && plan.steps.iter().any(|step| step.component == component)
    };
    let announcements = [
        (code::PLAN_KUBERNETES_VERSION, components::kubernetes::ID),
        (code::PLAN_KUBERNETES_ETCD_VERSION, components::kubernetes::ETCD),
    ];
    announcements.into_iter().any(upgrades) && !components::backup_control_plane_nodes(cluster).is_empty()
}

pub(crate) async fn forward_events(
    session: Session,
    mut events: UnboundedReceiver<runner::Event>,
    rotation_follows: bool,
) {
    while let Some(event) = events.recv().await {
        match event {
            runner::Event::Noted { note } if rotation_follows && note.code == code::CA_ROTATION_PENDING => {}
            event => session.emit(Event::Step(event)),
        }
    }
}

/// Fails back to the primary bootstrap host, which must be active when a run ends (DCE-1). The standby may have taken
/// the address first, or during the primary's restart.
async fn fail_back_registry(session: &Session, file: &ClusterFile, report: &mut Report) {
    let run_s = report.elapsed_ms.div_ceil(1000);
    let moved_in_run = |note: &Note| {
        let seconds = note.args.get("seconds").and_then(|seconds| seconds.parse::<u64>().ok());
        note.code == code::BOOTSTRAP_ON_STANDBY && seconds.unwrap_or(0) <= run_s
    };
    if report.is_complete()
        && !report.outcomes.is_empty()
        && report.health.remarks.iter().any(moved_in_run)
        && let Ok(mut fleet) = session.connect_with(file, RequiredHosts::AnyHost, Limits::default()).await
        && runner::actions::registry::fail_back(&file.cluster, &mut fleet).await
    {
        report.health.remarks.retain(|note| note.code != code::BOOTSTRAP_ON_STANDBY);
        // Before the first push, the move is part of the deployment and affects no client.
        if !report.health.remarks.iter().any(|note| note.code == code::BOOTSTRAP_EMPTY) {
            session.report(Level::Progress, Note::new("bootstrap-brought-back"));
        }
    }
}

/// Whether every step of a run was done on every host.
pub(crate) fn reached_all_hosts(report: &Report) -> bool {
    report.is_complete() && !report.was_cut_short && report.absent.is_empty()
}

/// Why this version of Quorate cannot deploy the cluster file, if it cannot. A partially deployed cluster would be
/// useless.
pub(crate) fn undeployable_reason(cluster: &Cluster) -> Option<Note> {
    if let Some(why) = &cluster.kubernetes_lacks {
        return Some(Note::new("kubernetes-lacks").with("why", why));
    }
    if cluster.bootstrap.as_ref().is_some_and(model::Bootstrap::lacks_signer) {
        return Some(Note::new("bootstrap-signer-pending"));
    }
    let placements: Vec<_> = components::undeployable(cluster)
        .iter()
        .map(|(component, hosts)| format!("{} ({})", component.id(), comma_separated(hosts.iter().map(|h| &h.name))))
        .collect();
    (!placements.is_empty()).then(|| Note::new("not-deployable-yet").with("placements", placements.join("; ")))
}

/// Computes the current plan. Changes nothing.
pub(crate) async fn plan(
    session: &Session,
    file: &ClusterFile,
    options: &RunOptions,
    mode: &Mode,
) -> Result<Planned, Failure> {
    let (inputs, mut fleet) = inputs::load(session, file, options, mode).await?;
    let mut planned =
        runner::execution::apply::plan_only(&inputs, &mut fleet).await.map_err(|error| file.failure(error))?;
    if let Some(upgrade) = platform::Upgrade::of(&inputs.cluster)
        .filter(|_| !options.no_backup && platform::has_release_step(&planned.plan))
    {
        // The backup set is taken before the file is applied, so the applied file must support it too.
        let applied = planner::preflight::applied(planned.facts.values());
        let remark = upgrade
            .announcement(&file.cluster)
            .and_then(|_| upgrade.announcement(applied.as_ref().unwrap_or(&file.cluster)));
        planned.plan.remarks.push(remark.unwrap_or_else(|refusal| refusal));
    }
    Ok(planned)
}
