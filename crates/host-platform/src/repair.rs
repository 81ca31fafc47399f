//! The node daemon's repair of an installed platform.

use wire::Note;
use wire::platform::Check;

use crate::kubernetes::Client;

/// Every control host does this, so a pod may already be gone.
pub fn delete_stuck_pods(check: &Check) -> Result<(), Note> {
    let Check::Login { platform, .. } = check else { return Ok(()) };
    let (definition, client) = (crate::definition(platform)?, Client::new()?);
    let namespace = definition.profile().namespace;
    for pod in definition.stuck_pods(&client)? {
        tracing::warn!("deleting the pod {namespace}/{pod}, so that the platform's operator replaces it");
        client.api.ask("DELETE", &format!("/api/v1/namespaces/{namespace}/pods/{pod}"), None, &[404])?;
    }
    Ok(())
}
