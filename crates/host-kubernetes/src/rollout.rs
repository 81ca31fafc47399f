//! Waits for the control plane pods of a new revision, and detects those that crash.

use std::net::SocketAddr;
use std::time::Duration;

use components::kubernetes::HEALTH_PORTS;
use host_system::Error;
use wire::Note;

use super::static_pod::{PODS, StaticPod};
use super::{api, healthz, retry_until};

const START_TIMEOUT: Duration = Duration::from_secs(300);
/// The kubelet restarts a container at once, and then after 10 s, so the third exit comes after about 15 s.
const MAX_RESTARTS_WITH_ROLLBACK: u32 = 2;
/// Without a rollback configuration, waiting longer costs nothing, and etcd may still be starting.
const MAX_RESTARTS_WITHOUT_ROLLBACK: u32 = 4;

/// Waits until the API server is ready. With `can_roll_back` (a new configuration), the controller manager and the
/// scheduler must be healthy too.
pub(super) fn await_pods(revision: &str, address: SocketAddr, can_roll_back: bool) -> Result<(), Error> {
    let mut found: Vec<(StaticPod, u32)> = Vec::new();
    let crash = retry_until(START_TIMEOUT, || {
        let sandboxes = PODS.into_iter().skip(found.len()).try_for_each(|name| {
            let pod = StaticPod::find(name, revision)?;
            let limit = if can_roll_back {
                MAX_RESTARTS_WITH_ROLLBACK
            } else {
                pod.restarts().unwrap_or(0) + MAX_RESTARTS_WITHOUT_ROLLBACK
            };
            found.push((pod, limit));
            Ok(())
        });
        match sandboxes.and_then(|()| check_health(address, can_roll_back)) {
            Ok(()) => Ok(None),
            Err(why) => found.iter().find_map(|(pod, limit)| pod.crash(*limit)).map(Some).ok_or(why),
        }
    })?;
    crash.map_or(Ok(()), |note| Err(Error::Noted(note)))
}

fn check_health(address: SocketAddr, all_components: bool) -> Result<(), Note> {
    api::admin(address, Duration::from_secs(5))?.check_ready()?;
    HEALTH_PORTS
        .iter()
        .filter(|_| all_components)
        .try_for_each(|(component, port)| healthz::check_component(component, *port))
}
