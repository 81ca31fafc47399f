//! Stops writes on the source of an import, and publishes the staged data as the live schemas.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use components::Replicas;
use model::{Cluster, DatabaseMode, HostName};
use runner::observe::transfers::Reporter;
use wire::Note;
use wire::database::import::{Phase, Status, WorkerCommand};
use wire::database::replication;

use super::Imported;
use super::client::Client;
use super::describe::{deferred_tables, is_worker_alive, summary};
use super::monitor::Goal;
use super::watch::watch;
use crate::cluster_file::ClusterFile;
use crate::failure::Failure;
use crate::frontend::Event;
use crate::preview::{Level, Preview, Question};
use crate::session::{Session, boxed};

const REPLICA_TIMEOUT: Duration = Duration::from_secs(120);
const REPLICA_POLL_INTERVAL: Duration = Duration::from_millis(500);
/// A replica with less lag takes over without a noticeable delay.
const MAX_REPLICA_LAG_MS: u64 = 2000;

#[derive(Clone, Copy, Debug, Default)]
pub struct CutoverOptions {
    /// Compares every table once more while writes are stopped.
    pub verify_all: bool,
    /// Publishes the staged data without contacting the source.
    pub source_lost: bool,
    /// The operator stops the writes before confirming, and nothing on the source changes.
    pub manual_stop: bool,
}

pub async fn cutover(session: &Session, file: &ClusterFile, options: CutoverOptions) -> Result<Imported, Failure> {
    let mut client = Client::connect(session, file).await?;
    let status = client.find_writer().await?.1.ok_or_else(nothing_to_cut_over)?;
    let status = match next_step(&status, options) {
        Step::Nothing => return Err(nothing_to_cut_over()),
        Step::ReportAlreadyDone => {
            session.report(Level::Notice, Note::new("import-cutover-done-before"));
            status
        }
        Step::Attach => boxed(|| attach(&mut client, status)).await?,
        Step::AwaitCopy => {
            session.report(Level::Progress, Note::new("import-awaits-copy"));
            let status = boxed(|| watch(&mut client, status, Goal::Imported)).await?;
            if status.phase == Phase::Done { status } else { boxed(|| begin(&mut client, status, options)).await? }
        }
        Step::Begin => boxed(|| begin(&mut client, status, options)).await?,
    };
    Ok(Imported::new(&client.file.cluster, status))
}

fn nothing_to_cut_over() -> Failure {
    Failure::input(Note::new("import-nothing-to-cut-over"))
}

#[derive(Debug, PartialEq, Eq)]
enum Step {
    Nothing,
    ReportAlreadyDone,
    Attach,
    AwaitCopy,
    Begin,
}

fn next_step(status: &Status, options: CutoverOptions) -> Step {
    match status.phase {
        Phase::Publishing => Step::Attach,
        Phase::Aborting | Phase::Aborted => Step::Nothing,
        _ if status.is_dump => Step::Nothing,
        Phase::Done => Step::ReportAlreadyDone,
        // The writer decides whether the staged data is complete enough.
        _ if options.source_lost => Step::Begin,
        // An interrupted run may have started only the comparison, which ends without a cutover.
        Phase::Verifying if options.manual_stop => Step::AwaitCopy,
        Phase::Verifying | Phase::CuttingOver => Step::Attach,
        _ if status.has_order => Step::Attach,
        Phase::Copying => Step::AwaitCopy,
        Phase::Following => Step::Begin,
    }
}

async fn attach(client: &mut Client<'_>, mut status: Status) -> Result<Status, Failure> {
    client.session.report(Level::Progress, Note::new("import-attaching").with_note("summary", &summary(&status)));
    if status.has_failed {
        status = client.send_command(&status.id, WorkerCommand::Retry).await?;
    }
    finish(client, status).await
}

async fn begin(client: &mut Client<'_>, status: Status, options: CutoverOptions) -> Result<Status, Failure> {
    if options.manual_stop {
        boxed(|| prepare_manual_stop(client, &status)).await?;
    }
    let is_protected = await_replica(client).await;
    // Read the status again, because the lag has changed during the wait.
    let status =
        client.find_writer().await?.1.filter(|current| current.id == status.id).ok_or_else(nothing_to_cut_over)?;
    let mut preview = preview(&status, options);
    preview.add_cautions((!is_protected).then(|| Note::new("import-no-replica")));
    client.session.confirm(&preview, Question::ChangeDatabase, Note::new("import-declined")).await?;
    let command = match options {
        CutoverOptions { source_lost: true, .. } => WorkerCommand::Publish,
        CutoverOptions { manual_stop: true, verify_all, .. } => WorkerCommand::ManualCutover { verify_all },
        CutoverOptions { verify_all, .. } => WorkerCommand::Cutover { verify_all },
    };
    let status = client.send_command(&status.id, command).await?;
    finish(client, status).await
}

/// Compares all tables before the operator is asked to stop the writes.
async fn prepare_manual_stop(client: &mut Client<'_>, status: &Status) -> Result<(), Failure> {
    // Replaces the workers of an older release, which cannot parse these commands.
    client.start_workers(&status.id).await?;
    client.session.report(Level::Progress, Note::new("import-compares-before-stop"));
    let status = client.send_command(&status.id, WorkerCommand::Verify).await?;
    match watch(client, status, Goal::Imported).await?.error {
        Some(error) => Err(Failure::from(Note::new("import-manual-not-ready")).caused_by(error.into())),
        None => Ok(()),
    }
}

async fn finish(client: &mut Client<'_>, status: Status) -> Result<Status, Failure> {
    if !status.phase.is_finished() && !is_worker_alive(&status) {
        client.start_workers(&status.id).await?;
    }
    watch(client, status, Goal::CutOver).await
}

fn preview(status: &Status, options: CutoverOptions) -> Preview {
    let mut preview = Preview::of(Level::Info, summary(status));
    let schemas = wire::text::printable(&status.schemas.join(", ")).into_owned();
    preview.add(Level::Info, Note::new("import-schemas").with("names", schemas));
    deferred_tables(&status.deferred).into_iter().for_each(|note| preview.add(Level::Info, note));
    let login_warning = |warning| Note::new("import-login-warning").with_note("warning", warning);
    preview.add_cautions(status.login_warnings.iter().map(login_warning));
    let with_source = |note: Note| note.with("source", &status.source);
    if options.source_lost {
        preview.add(Level::Paragraph, with_source(Note::new("import-will-publish")));
        let position = status.position.as_ref().map(|at| Note::new("import-loses-after").with("position", at));
        let deferred = (position.is_some() && !status.deferred.is_empty()).then(|| Note::new("import-loses-deferred"));
        preview.add_cautions([position.unwrap_or_else(|| Note::new("import-loses-since-copy"))]);
        preview.add_cautions(deferred.into_iter().chain([with_source(Note::new("import-keep-source-off"))]));
        let is_followed = status.position.is_some() && status.error.is_none() && is_worker_alive(status);
        preview.add_cautions(is_followed.then(|| with_source(Note::new("import-source-not-lost"))));
        return preview;
    }
    match (options.verify_all, status.downtime_seconds) {
        (true, _) => preview.add(Level::Info, Note::new("import-pause-verify-all")),
        // The pause depends on the operator.
        (false, _) if options.manual_stop => {}
        (false, Some(seconds)) => preview.add(Level::Info, Note::new("import-pause").with("seconds", seconds)),
        (false, None) => {}
    }
    let (plan, caution) = if options.manual_stop {
        (Note::new("import-will-cut-over-manually"), Note::new("import-stop-writes-now"))
    } else {
        (Note::new("import-will-cut-over"), Note::new("import-cutover-warning"))
    };
    preview.add(Level::Paragraph, with_source(plan));
    preview.add_cautions([with_source(caution)]);
    preview.add_cautions(status.error.iter().map(|error| Note::new("import-last-error").with_note("error", error)));
    preview
}

/// Waits until a replicated database could fail over with the imported data, and returns whether it can.
async fn await_replica(client: &Client<'_>) -> bool {
    let (session, cluster, started) = (client.session, &client.file.cluster, Instant::now());
    if !matches!(cluster.database.as_ref().map(|database| &database.mode), Some(DatabaseMode::Replication(_))) {
        return true;
    }
    let mut progress = Reporter::new(None, |event| session.emit(Event::Step(event)));
    loop {
        let (members, _) = runner::actions::database::statuses(cluster, &client.fleet).await;
        let lag_ms = synchronous_lag_ms(cluster, &members);
        if lag_ms.is_some_and(|lag| lag < MAX_REPLICA_LAG_MS) {
            return true;
        }
        if members.len() < 2 || started.elapsed() >= REPLICA_TIMEOUT || session.is_cancelled() {
            return false;
        }
        progress.update(vec![match lag_ms {
            Some(lag) => Note::new("import-awaits-replica-lag").with("seconds", lag / 1000),
            None => Note::new("import-awaits-replica").with("seconds", started.elapsed().as_secs()),
        }]);
        tokio::time::sleep(REPLICA_POLL_INTERVAL).await;
    }
}

/// The lowest lag among the synchronous replicas that follow the primary, if there are any.
fn synchronous_lag_ms(cluster: &Cluster, members: &BTreeMap<HostName, replication::Status>) -> Option<u64> {
    let replicas = Replicas::new(cluster, members);
    let synchronous = &replicas.record()?.sync;
    let following = members.iter().filter(|(host, _)| synchronous.contains(&host.0) && replicas.follows(host));
    following.filter_map(|(_, status)| status.server.lag_ms).min()
}

#[cfg(test)]
mod tests {
    use wire::database::import::{Position, TableId};

    use super::*;
    use crate::preview::Section;

    const SOURCE_LOST: CutoverOptions = CutoverOptions { verify_all: false, source_lost: true, manual_stop: false };

    #[test]
    fn the_next_cutover_step_depends_on_the_phase_and_options() {
        let (defaults, server) = (CutoverOptions::default(), |phase| Status { phase, ..Status::default() });
        let dump = |phase| Status { is_dump: true, ..server(phase) };
        for (status, options, expected) in [
            (server(Phase::Following), defaults, Step::Begin),
            (server(Phase::Copying), defaults, Step::AwaitCopy),
            (server(Phase::Copying), SOURCE_LOST, Step::Begin),
            (Status { has_order: true, ..server(Phase::Following) }, defaults, Step::Attach),
            (server(Phase::Verifying), CutoverOptions { manual_stop: true, ..defaults }, Step::AwaitCopy),
            (server(Phase::CuttingOver), defaults, Step::Attach),
            (server(Phase::Publishing), SOURCE_LOST, Step::Attach),
            (server(Phase::Done), SOURCE_LOST, Step::ReportAlreadyDone),
            (server(Phase::Aborting), defaults, Step::Nothing),
            (dump(Phase::Copying), SOURCE_LOST, Step::Nothing),
            (dump(Phase::Publishing), defaults, Step::Attach),
        ] {
            assert_eq!(next_step(&status, options), expected, "{status:?} {options:?}");
        }
    }

    #[test]
    fn every_cutover_preview_includes_the_login_warnings() {
        let warning = Note::new("import-check-account-proxy");
        let status = Status { login_warnings: vec![warning.clone()], ..Status::default() };
        for options in [CutoverOptions::default(), SOURCE_LOST] {
            let is_repetition = |section: &Section| matches!(section, Section::Message(it) if it.note.inner("warning").as_ref() == Some(&warning));
            assert!(preview(&status, options).sections.iter().any(is_repetition), "{options:?}");
        }
    }

    #[test]
    fn source_lost_preview_warns_if_the_source_is_still_replicating() {
        let position = Some(Position { file: "binlog.000002".into(), offset: 4 });
        let followed = Status { position, worker: Some(("node1".into(), 1)), ..Status::default() };
        for (status, expected) in [
            (Status { error: Some(Note::new("error")), ..followed.clone() }, false),
            (Status { worker: None, ..followed.clone() }, false),
            (Status { position: None, ..followed.clone() }, false),
            (followed, true),
        ] {
            let sections = preview(&status, SOURCE_LOST).sections;
            let warns = sections
                .iter()
                .any(|section| matches!(section, Section::Message(it) if it.note.code == "import-source-not-lost"));
            assert_eq!(warns, expected, "{status:?}");
        }
    }

    #[test]
    fn source_lost_preview_reports_the_lost_writes() {
        let position = Some(Position { file: "binlog.000002".into(), offset: 4 });
        let deferred = vec![TableId { schema: "shop".into(), table: "log".into() }];
        for (position, deferred, expected) in [
            (position.clone(), vec![], vec!["import-loses-after"]),
            (position, deferred.clone(), vec!["import-loses-after", "import-loses-deferred"]),
            (None, deferred, vec!["import-loses-since-copy"]),
        ] {
            let sections = preview(&Status { position, deferred, ..Status::default() }, SOURCE_LOST).sections;
            let losses = sections.iter().filter_map(|section| match section {
                Section::Message(it) if it.note.code.starts_with("import-loses-") => Some(it.note.code.as_str()),
                _ => None,
            });
            assert_eq!(losses.collect::<Vec<_>>(), expected);
        }
    }
}
