//! Renews the node's lease while Quorate has stopped the kubelet, so that its running pods are not evicted.

use std::fs;
use std::path::Path;
use std::time::Duration;

use host_system::Error;
use host_system::resources::unit::systemctl;
use serde_json::json;
use time::OffsetDateTime;
use wire::kubernetes::{KUBELET, Node};

use super::{api, read, write};

/// Stores the monotonic time until which the lease is renewed.
const MARKER: &str = "/run/quorate-kubelet-stopped.json";
/// After an interrupted run, the node must eventually count as failed.
const MAX_STOP_DURATION: Duration = Duration::from_secs(1800);

/// Stops the kubelet, and makes the daemon renew its lease. The caller or a later `apply` step must start it again.
pub(super) fn stop_kubelet() -> Result<(), Error> {
    systemctl("stop", KUBELET)?;
    write(Path::new(MARKER), &(host_system::clock::now() + MAX_STOP_DURATION))
}

/// Renews the lease if Quorate has stopped the kubelet. The node daemon calls this periodically.
pub(super) fn renew(node: &Node) -> Result<(), Error> {
    let Some(deadline) = read::<Duration>(MARKER) else { return Ok(()) };
    if host_system::clock::now() > deadline || host_system::systemd::unit(KUBELET).active == "active" {
        return fs::remove_file(MARKER).map_err(Error::file("cannot remove", MARKER));
    }
    let path = format!("/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/{}", node.name);
    let patch = json!({ "spec": { "renewTime": micro_time(OffsetDateTime::now_utc()) } });
    api::node_client(None).and_then(|api| api.merge_patch(&path, &patch)).map_err(Error::Noted)
}

/// Formats a Kubernetes `MicroTime`, which has exactly six decimal places.
fn micro_time(utc: OffsetDateTime) -> String {
    let (hour, minute, second, micro) = utc.to_hms_micro();
    format!("{}T{hour:02}:{minute:02}:{second:02}.{micro:06}Z", utc.date())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn micro_time_keeps_trailing_zeros() {
        assert_eq!(
            micro_time(OffsetDateTime::UNIX_EPOCH + Duration::from_millis(61_500)),
            "1970-01-01T00:01:01.500000Z"
        );
    }
}
