//! Generates the input for the platform's own installer, once the cluster is healthy (R51-16).

use std::time::{Duration, Instant};

use components::{Handover, Site};
use model::{Cluster, Platform};
use planner::health::{Health, State};
use planner::preflight::{Finding, Severity, preflight};
use planner::slow_hosts::SlowHosts;
use runner::Fleet;
use runner::actions::platform::Regions;
use wire::Note;

use crate::cluster_file::ClusterFile;
use crate::failure::{Failure, Kind};
use crate::frontend::Event;
use crate::preflight::query_hosts;
use crate::preview::{Level, Preview, Question};
use crate::session::Session;
use crate::{secrets, status};

/// How long probes that time out are retried.
const SLOW_PROBE_GRACE: Duration = Duration::from_secs(5);
const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// Not serializable, because the files contain passwords.
#[derive(Debug)]
pub struct PreparedHandover {
    pub handover: Handover,
    /// The warnings of preflight.
    pub findings: Vec<Finding>,
}

/// Fails unless the cluster is for a platform with an installer.
pub fn require_platform(cluster: &Cluster) -> Result<(), Failure> {
    let has_installer = cluster.platform.is_some_and(Platform::has_installer);
    if has_installer { Ok(()) } else { Err(Failure::input(Note::new("handover-no-platform"))) }
}

/// Generates the installer's files and the operator's steps. Changes and writes nothing.
pub async fn prepare(session: &Session, file: &ClusterFile) -> Result<PreparedHandover, Failure> {
    let (cluster, mut fleet) = (&file.cluster, connect_healthy(session, file).await?);
    let passwords = runner::observe::health::stored_secrets(&mut fleet).await?.passwords;
    let changed = secrets::changed_passwords(session, cluster, &passwords);
    if !changed.is_empty() {
        return Err(Failure::failed(Note::new("handover-password-changed").with("names", changed.join(", "))));
    }
    let additional = |host: &_| components::handover_queries(cluster, host);
    let (facts, clocks) = query_hosts(cluster, &mut fleet, &passwords, additional).await;
    let site = Site { cluster, passwords: &passwords, facts: &facts };
    let handover = components::handover(site, &file.path.to_string_lossy()).map_err(|notes| {
        runner::Error::NotReady(
            notes.into_iter().map(|note| Finding { severity: Severity::Error, host: None, note }).collect(),
        )
    })?;
    let mut findings = preflight(cluster, &facts, &fleet.absent, &clocks);
    findings.retain(|finding| finding.severity != Severity::Info);
    if findings.iter().any(|finding| finding.severity == Severity::Error) {
        return Err(runner::Error::NotReady(findings).into());
    }
    Ok(PreparedHandover { handover, findings })
}

/// Replaces single-host addresses in the platform's region records with the cluster's endpoints. Returns the number of
/// updated records.
pub async fn update_regions(session: &Session, file: &ClusterFile) -> Result<usize, Failure> {
    let mut fleet = connect_healthy(session, file).await?;
    let (regions, host_bound) = Regions::host_bound_addresses(&file.cluster, &mut fleet).await?;
    if host_bound.is_empty() {
        return Ok(0);
    }
    let mut preview = Preview::default();
    host_bound.iter().for_each(|record| preview.add(Level::Info, record.note("region-tied")));
    session.confirm(&preview, Question::UpdateRegions, Note::new("region-declined")).await?;
    for record in &host_bound {
        regions.update(&mut fleet, record).await?;
    }
    Ok(host_bound.len())
}

async fn connect_healthy(session: &Session, file: &ClusterFile) -> Result<Fleet, Failure> {
    require_platform(&file.cluster)?;
    session.require_applied(file).await?;
    let mut fleet = session.connect(file).await?;
    // The installer's files are needed most while the platform is missing or down.
    let mut without_platform = file.cluster.clone();
    without_platform.kubernetes.iter_mut().for_each(|kubernetes| kubernetes.install = None);
    let health = session.cancellable(steady_health(&without_platform, &mut fleet)).await?;
    if health.state == State::Healthy {
        return Ok(fleet);
    }
    session.emit(Event::Unhealthy(&health));
    let kind = if health.state == State::Lost { Kind::Lost } else { Kind::Degraded };
    Err(Failure::new(kind, Note::new("handover-not-healthy")))
}

/// Probes again while a slow host explains why the cluster is not healthy.
async fn steady_health(cluster: &Cluster, fleet: &mut Fleet) -> Health {
    let (started, mut slow_hosts) = (Instant::now(), SlowHosts::new(SLOW_PROBE_GRACE));
    loop {
        let records = runner::observe::health::stored_records(fleet, status::PROBE_TIMEOUT).await;
        let (health, reports) =
            runner::observe::health::status_with_reports(cluster, fleet, records, &mut None, status::PROBE_TIMEOUT)
                .await;
        let is_slow = slow_hosts.observe(started.elapsed(), &reports).is_some() && fleet.absent.is_empty();
        if health.state == State::Healthy || !is_slow {
            return health;
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}
