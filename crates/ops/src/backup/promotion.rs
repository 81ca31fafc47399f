//! Temporarily promotes the host that stores the backups in a local directory. Only that host can read the backups, and
//! only a primary can load data.

use std::time::Duration;

use model::HostName;
use retry::Retry;
use runner::actions::backup::HostPurpose;
use tokio::sync::watch;
use wire::backup::{BackupReply, BackupRequest};
use wire::{Note, code};

use super::client::{BackupClient, unexpected_reply};
use crate::database::{SWITCHOVER_TIMEOUT, await_primary, request_switchover, warn_unless_synchronous};
use crate::failure::Failure;
use crate::frontend::{Event, Phase};
use crate::preview::Level;

const RETRY_INTERVAL: Duration = Duration::from_secs(1);
/// The stage in which a restore has passed all checks and waits to become the primary.
const AWAITS_PROMOTION: &str = "lead";

/// The host that must be promoted for a load, if any. Fails if it cannot be promoted now.
pub(super) async fn candidate(client: &mut BackupClient<'_>) -> Result<Option<HostName>, Failure> {
    let host = match client.host_for(HostPurpose::Writing).await {
        Ok(_) => return Ok(None),
        Err(runner::Error::Noted(note)) if note.code == code::BACKUP_LOAD_ELSEWHERE => note.args.get("host").cloned(),
        Err(error) => return Err(error.into()),
    };
    let successor =
        runner::actions::database::plan_switchover(&client.file.cluster, &client.fleet, host.as_deref()).await;
    successor.map(|(_, to)| Some(to)).map_err(|why| cannot_promote(client, why))
}

/// Reports the context separately, so that the failure keeps the code of the cause.
fn cannot_promote(client: &BackupClient<'_>, why: Note) -> Failure {
    client.session.report(Level::Progress, Note::new("restore-cannot-promote"));
    Failure::failed(why)
}

/// Restores on `host`, promotes it once the restore is ready to load, and switches back afterwards.
pub(super) async fn restore_as_primary(
    client: &BackupClient<'_>,
    host: &HostName,
    request: BackupRequest,
) -> Result<BackupReply, Failure> {
    let link = client.fleet.links.get(host).ok_or_else(|| unexpected_reply(host))?;
    let (sender, mut wants_promotion) = watch::channel(false);
    let restore = async move {
        let progress = |stage: &str, bytes, total| {
            if stage == AWAITS_PROMOTION {
                sender.send_replace(true);
            }
            client.session.emit(Event::BackupProgress { host, stage, bytes, total });
        };
        runner::actions::backup::request_with_progress(link, request, progress).await
    };
    // A started promotion is awaited even if the restore fails, because only a primary can hand its role back.
    let promote = async {
        wants_promotion.wait_for(|wants_promotion| *wants_promotion).await.ok()?;
        Some(switch_to(client, host).await)
    };
    let phase = async {
        match tokio::join!(restore, promote) {
            (reply, Some(Ok(former))) => {
                switch_back(client, host, &former).await;
                Ok(reply?)
            }
            // The reason for the failed promotion is more useful than the restore's error that the host is not the
            // primary.
            (Err(_), Some(Err(why))) => Err(cannot_promote(client, why)),
            (reply, _) => Ok(reply?),
        }
    };
    client.session.phase(Phase::RestoreAsPrimary { host: host.clone() }, phase).await
}

/// Switches over to `host`, and returns the former primary.
async fn switch_to(BackupClient { file, fleet, .. }: &BackupClient<'_>, host: &HostName) -> Result<HostName, Note> {
    let (from, to) = request_switchover(&file.cluster, fleet, Some(host.as_str())).await?;
    await_primary(&file.cluster, fleet, &to, SWITCHOVER_TIMEOUT).await.map(|_| from)
}

/// Switches back once the former primary is eligible again. If that fails, the database still works, and a message says
/// that `promoted` stays the primary, unless that host is unreachable.
async fn switch_back(client: &BackupClient<'_>, promoted: &HostName, former: &HostName) {
    let BackupClient { session, file, fleet } = client;
    let retry = Retry::new(SWITCHOVER_TIMEOUT, RETRY_INTERVAL);
    while let Err(why) = switch_to(client, former).await {
        if !runner::actions::database::statuses(&file.cluster, fleet).await.0.contains_key(promoted) {
            return;
        }
        if [code::DB_SUCCESSOR_RESTS, code::DB_SUCCESSOR_LINK_DOWN].contains(&why.code.as_str())
            || !retry.pause_async().await
        {
            let note = Note::new("restore-lead-stays").with("host", promoted).with("before", former);
            return session.report(Level::Progress, note);
        }
    }
    warn_unless_synchronous(session, &file.cluster, fleet, former).await;
}
