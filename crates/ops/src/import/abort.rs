//! Abandons an unfinished import.

use wire::Note;
use wire::database::import::{Phase, Status, WorkerCommand};

use super::client::Client;
use super::describe::{is_worker_alive, summary};
use super::monitor::Goal;
use super::watch::watch;
use crate::cluster_file::ClusterFile;
use crate::failure::Failure;
use crate::preview::{Level, Preview, Question};
use crate::session::Session;

/// Drops the staged data, and lets the source accept writes again. Returns `None` if no import is unfinished.
pub async fn abort(session: &Session, file: &ClusterFile) -> Result<Option<Status>, Failure> {
    let mut client = Client::connect(session, file).await?;
    let Some(status) = client.find_writer().await?.1.filter(|status| !status.phase.is_finished()) else {
        return Ok(None);
    };
    if status.phase == Phase::Publishing {
        return Err(Note::new("import-job-too-late").into());
    }
    if status.phase != Phase::Aborting {
        let mut preview = Preview::of(Level::Info, summary(&status));
        preview.add(Level::Info, Note::new("import-abort-warning"));
        preview.add_cautions(status.is_source_stopped.then(|| Note::new("import-abort-resumes-source")));
        session.confirm(&preview, Question::ChangeDatabase, Note::new("import-declined")).await?;
    }
    roll_back(&mut client, &status.id).await.map(Some)
}

pub(super) async fn roll_back(client: &mut Client<'_>, id: &str) -> Result<Status, Failure> {
    let status = client.send_command(id, WorkerCommand::Abort).await?;
    if !status.phase.is_finished() && !is_worker_alive(&status) {
        client.start_workers(id).await?;
    }
    watch(client, status, Goal::Aborted).await
}
