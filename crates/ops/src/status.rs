//! The health of the cluster as it was applied last.

use std::time::Duration;

use planner::health::Health;
use runner::Fleet;
use ssh::Limits;

use crate::cluster_file::ClusterFile;
use crate::connect::Required;
use crate::failure::Failure;
use crate::session::Session;

/// A dead host must not delay the status of the others, but a distant or slow host must not be considered dead.
pub const LIMITS: Limits = Limits {
    // Allows for one lost SYN, which is repeated after a second, and a round trip between continents.
    connect: Duration::from_millis(1300),
    // The kernel of a frozen host still accepts connections.
    exchange: Duration::from_secs(4),
    // After the key exchange, the host is known to run. sshd, PAM and sudo may each wait for DNS or a directory server.
    login: Duration::from_secs(15),
    start: Duration::from_secs(15),
    keepalive: Duration::from_secs(5),
    keepalive_max: 2,
};
/// Probes limit themselves to about a second.
pub const PROBE_TIMEOUT: Duration = Duration::from_millis(3000);

/// Connects to those hosts of the applied cluster that respond quickly.
pub async fn connect(session: &Session, file: &ClusterFile) -> Result<(ClusterFile, Fleet), Failure> {
    session.connect_applied(file, Required::AnyHost, LIMITS).await
}

/// The same, without a remark if the file differs.
pub(crate) async fn connect_quietly(session: &Session, file: &ClusterFile) -> Result<(ClusterFile, Fleet), Failure> {
    session.find_applied(file, Required::AnyHost, LIMITS, false).await
}

/// The health of everything that Quorate deploys.
pub async fn health(session: &Session, file: &ClusterFile) -> Result<Health, Failure> {
    let (applied, mut fleet) = connect(session, file).await?;
    Ok(runner::observe::health::status(&applied.cluster, &mut fleet, PROBE_TIMEOUT).await)
}

/// The same, with the slower checks of an installed platform.
pub async fn health_with_platform(session: &Session, file: &ClusterFile) -> Result<Health, Failure> {
    let (applied, mut fleet) = connect(session, file).await?;
    let health = runner::observe::health::status(&applied.cluster, &mut fleet, PROBE_TIMEOUT).await;
    let health = health.with_platform(runner::actions::platform::checks(&applied.cluster, &mut fleet).await);
    Ok(health.with_placement(runner::observe::placement::read(&applied.cluster, &fleet).await))
}
