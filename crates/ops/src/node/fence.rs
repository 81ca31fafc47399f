//! Releases the pods and volumes of a Kubernetes node that is known to have stopped.

use std::time::Duration;

use model::{Cluster, HostName};
use runner::Fleet;
use runner::connection::call;
use wire::Note;

use crate::cluster_file::ClusterFile;
use crate::failure::Failure;
use crate::maintenance;
use crate::preview::{Level, Preview, Question};
use crate::session::Session;

const REPLY_TIMEOUT: Duration = Duration::from_secs(330);

/// Fences a node after the operator confirms that it is powered off. `host` may be a former node that still holds
/// volumes.
pub async fn fence(session: &Session, file: &ClusterFile, host: &HostName) -> Result<(), Failure> {
    let (applied, fleet) = maintenance::connect(session, file).await?;
    // The name becomes part of API paths.
    let is_name =
        !host.0.is_empty() && host.0.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-.".contains(&byte));
    if applied.cluster.kubernetes.is_none() || !is_name {
        return Err(Failure::input(Note::new("kubernetes-fence-unknown").with("node", host.0.escape_debug())));
    }
    if fleet.links.contains_key(host) {
        return Err(Failure::failed(Note::new("kubernetes-fence-reachable").with("node", host)));
    }
    let preview = Preview::of(Level::Caution, Note::new("kubernetes-fence-caution").with("node", host));
    session.confirm(&preview, Question::Proceed, Note::new("kubernetes-fence-declined")).await?;
    session.check_cancelled()?;
    release(&applied.cluster, &fleet, host, false).await.map_err(Failure::failed)?;
    session.report(Level::Info, Note::new("kubernetes-fenced").with("node", host));
    Ok(())
}

/// Releases the volumes of removed hosts, whose pods were stopped or which the operator declared lost. A failure does
/// not stop the removal.
pub(super) async fn release_removed(
    session: &Session,
    before: &Cluster,
    after: &Cluster,
    fleet: &Fleet,
    hosts: &[HostName],
) {
    for node in before.nodes().into_iter().filter(|node| hosts.contains(&node.name)) {
        if let Err(why) = release(after, fleet, &node.name, true).await {
            let note = Note::new("kubernetes-volumes-held").with("node", &node.name).with_note("why", &why);
            session.report(Level::Warning, note);
        }
    }
}

async fn release(cluster: &Cluster, fleet: &Fleet, node: &HostName, removed: bool) -> Result<(), Note> {
    let link = cluster.control_plane_nodes().into_iter().find_map(|host| fleet.links.get(&host.name));
    let link = link.ok_or_else(|| Note::new("kubernetes-fence-no-control-plane"))?;
    link.call(call::fence_node(node.to_string(), removed), REPLY_TIMEOUT).await
}
