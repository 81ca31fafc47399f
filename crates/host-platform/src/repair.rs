//! The node daemon's repair of an installed platform.

use platforms::release::{SpreadDeployment, spread};
use wire::Note;
use wire::platform::Check;

use crate::kubernetes::Client;

/// Deletes stuck pods, and spreads replicas across nodes. Every control host does this, so a pod may already be gone.
pub fn repair(check: &Check) -> Result<(), Note> {
    let Check::Login { platform, .. } = check else { return Ok(()) };
    let (definition, client) = (crate::definition(platform)?, Client::new()?);
    let namespace = definition.profile().namespace;
    for pod in definition.stuck_pods(&client)? {
        tracing::warn!("deleting the pod {namespace}/{pod}, so that the platform's operator replaces it");
        client.api.request("DELETE", &format!("/api/v1/namespaces/{namespace}/pods/{pod}"), None, &[404])?;
    }
    // An eviction adds a disruption, so it waits until logins work.
    if !crate::latest_login(check).ok {
        return Ok(());
    }
    let replicas = [vec![SpreadDeployment::DNS], definition.replicas()].concat();
    spread(&replicas, &client).map(drop)
}
