//! Restores on a Galera member. The member loads the tables, and may need the writer to swap them into place.

use std::future::pending;
use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::join_all;
use model::HostName;
use runner::connection::link::Link;
use tokio::sync::watch;
use wire::backup::{AWAITS_WRITER, BackupReply, BackupRequest};

use super::client::BackupClient;
use crate::failure::Failure;
use crate::frontend::{Event, Phase};

const POLL_INTERVAL: Duration = Duration::from_millis(500);

pub(super) async fn restore_on_member(
    client: &BackupClient<'_>,
    link: Link,
    request: BackupRequest,
) -> Result<(HostName, BackupReply), Failure> {
    let (host, link) = (&link.host, &link);
    let (sender, awaits_writer) = watch::channel(false);
    let restore = async {
        let progress = |stage: &str, bytes, total| {
            sender.send_replace(stage == AWAITS_WRITER);
            client.session.emit(Event::BackupProgress { host, stage, bytes, total });
        };
        runner::actions::backup::request_with_progress(link, request, progress).await
    };
    let members = client.file.cluster.database_members();
    let links = members.iter().filter_map(|member| client.fleet.links.get(&member.name));
    let publish = join_all(links.map(|link| keep_requesting_swap(link, awaits_writer.clone())));
    let restore_and_publish = async {
        tokio::select! {
            reply = restore => reply,
            reply = publish.then(|_| pending()) => reply,
        }
    };
    Ok((host.clone(), client.session.phase(Phase::Backup { host: host.clone() }, restore_and_publish).await?))
}

/// Requests the table swap repeatedly, because only the writer performs it and that role can move. The restoring member
/// reports the result, or that no writer has acted.
async fn keep_requesting_swap(link: &Link, mut awaits_writer: watch::Receiver<bool>) {
    while awaits_writer.wait_for(|awaits_writer| *awaits_writer).await.is_ok() {
        drop(runner::actions::backup::request_with_progress(link, BackupRequest::Publish, |_, _, _| ()).await);
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}
