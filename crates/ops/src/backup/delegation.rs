//! Restores on a Galera member, which may need the writer to swap the tables that it has loaded.

use futures_util::future::join_all;
use model::HostName;
use runner::link::Link;
use tokio::sync::watch;
use wire::backup::{AWAITS_WRITER, BackupReply, BackupRequest};

use super::client::Client;
use crate::failure::Failure;
use crate::frontend::{Event, Phase};

pub(super) async fn restore_on_member(
    client: &Client<'_>,
    link: Link,
    request: BackupRequest,
) -> Result<(HostName, BackupReply), Failure> {
    let (host, link) = (&link.host, &link);
    let (offers, mut offered) = watch::channel(false);
    let restore = async move {
        let progress = |stage: &str, bytes, total| {
            if stage == AWAITS_WRITER {
                offers.send_replace(true);
            }
            client.session.emit(Event::BackupProgress { host, stage, bytes, total });
        };
        runner::backup::ask(link, request, progress).await
    };
    // Only the writer acts. The restoring member reports the result, and takes over if the writer does not finish.
    let publish = async {
        if offered.wait_for(|offered| *offered).await.is_ok() {
            let members = client.file.cluster.database_members();
            let others = members.iter().filter(|it| it.name != *host).filter_map(|it| client.fleet.links.get(&it.name));
            join_all(others.map(|link| runner::backup::ask(link, BackupRequest::Publish, |_, _, _| ()))).await;
        }
    };
    let both = async { tokio::join!(restore, publish).0 };
    Ok((host.clone(), client.session.phase(Phase::Backup { host: host.clone() }, both).await?))
}
