//! The health of the last applied cluster.

use std::time::Duration;

use model::Cluster;
use planner::health::Health;
use runner::Fleet;
pub use runner::maintenance_remarks;
pub use runner::observe::health::NOT_DEPLOYED;

use crate::cluster_file::ClusterFile;
use crate::connect::RequiredHosts;
use crate::failure::Failure;
use crate::session::Session;
use crate::settings::QUICK_LIMITS;

/// Each probe has its own timeout of about a second.
pub const PROBE_TIMEOUT: Duration = Duration::from_millis(3000);

/// Connects to those hosts of the applied cluster that respond quickly.
pub async fn connect(session: &Session, file: &ClusterFile) -> Result<(ClusterFile, Fleet), Failure> {
    session.connect_applied(file, RequiredHosts::AnyHost, QUICK_LIMITS).await
}

/// Like [`connect`], but does not report that the file differs from the applied one.
pub(crate) async fn connect_quietly(session: &Session, file: &ClusterFile) -> Result<(ClusterFile, Fleet), Failure> {
    session.find_applied(file, RequiredHosts::AnyHost, QUICK_LIMITS, false).await
}

/// The health of everything that Quorate deploys.
pub async fn health(session: &Session, file: &ClusterFile) -> Result<Health, Failure> {
    let (applied, mut fleet) = connect(session, file).await?;
    Ok(runner::observe::health::status(&applied.cluster, &mut fleet, PROBE_TIMEOUT).await)
}

/// Like [`health`], with the slower checks of an installed platform. Also returns the applied cluster.
pub async fn health_with_platform(session: &Session, file: &ClusterFile) -> Result<(Cluster, Health), Failure> {
    let (applied, mut fleet) = connect(session, file).await?;
    let health = runner::observe::health::status(&applied.cluster, &mut fleet, PROBE_TIMEOUT).await;
    let health = health.with_platform(runner::actions::platform::checks(&applied.cluster, &mut fleet).await);
    let health = health.with_placement(runner::observe::placement::read(&applied.cluster, &fleet).await);
    Ok((applied.cluster, health))
}
