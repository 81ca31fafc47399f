//! Reboots hosts one at a time.

use std::time::{Duration, Instant};

use model::HostName;
use planner::health::{Health, State};
use runner::observe::transfers::{self, Reporter};
use tokio::time::sleep;
use wire::Note;

use crate::cluster_file::{ClusterFile, as_argument};
use crate::connect::RequiredHosts;
use crate::failure::Failure;
use crate::frontend::{Event, Phase};
use crate::maintenance::{self, Purpose};
use crate::pod_network;
use crate::preview::{Level, Preview, Question};
use crate::session::Session;
use crate::settings::QUICK_LIMITS;
use crate::status;

const REPLY_TIMEOUT: Duration = Duration::from_secs(600);
/// The time for a host to boot, which may include a long memory test.
const BOOT_TIMEOUT: Duration = Duration::from_secs(1200);
const RECOVERY_TIMEOUT: Duration = Duration::from_secs(600);
/// How long SSH errors are tolerated during a reboot: sshd resets connections while it stops and starts.
const SSH_GRACE: Duration = Duration::from_secs(60);
const POLL_INTERVAL: Duration = Duration::from_secs(2);

/// Reboots the hosts after confirmation, and returns the cluster's health after the last one.
pub async fn reboot(session: &Session, file: &ClusterFile, hosts: &[HostName]) -> Result<Health, Failure> {
    let preview = check(session, file, hosts).await?;
    session.confirm(&preview, Question::Reboot(hosts.to_vec()), Note::new("reboot-declined")).await?;
    session.phase(Phase::Reboot, reboot_each(session, file, hosts)).await
}

/// Fails unless each of these hosts can be rebooted in sequence.
pub(crate) async fn check(session: &Session, file: &ClusterFile, hosts: &[HostName]) -> Result<Preview, Failure> {
    let (applied, mut fleet) = maintenance::connect(session, file).await?;
    applied.require_hosts(hosts)?;
    if let Some(unreachable) = hosts.iter().find(|host| fleet.absent.contains_key(host)) {
        return Err(Failure::failed(fleet.add_connection_errors(Note::new("stop-is-off").with("host", unreachable))));
    }
    if hosts.len() > 1 && !fleet.absent.is_empty() {
        return Err(fleet.add_connection_errors(Note::new("reboot-needs-all")).into());
    }
    let maintenance_entries = runner::actions::maintenance::entries(&mut fleet).await;
    let mut stoppable: Vec<_> =
        maintenance_entries.iter().filter(|m| m.quiet).map(|m| HostName::from(m.host.as_str())).collect();
    let network = pod_network::check(&applied.cluster, hosts, &mut fleet).await;
    // An earlier reboot may repair a failed worker. The check is repeated before each host.
    let mut may_recover = false;
    for host in hosts {
        // A reboot ends the maintenance of its host.
        stoppable.retain(|other| other != host);
        let host = std::slice::from_ref(host);
        runner::actions::maintenance::require_stoppable_with(&applied.cluster, host, stoppable.clone(), &mut fleet)
            .await?;
        if let Some(network) = network.as_ref().filter(|_| !may_recover) {
            if let Some(refusal) = network.refusal(host, &stoppable) {
                return Err(Failure::failed(Note::new("reboot-pod-network").with_note("why", &refusal)));
            }
            may_recover = network.failed.iter().any(|failed| host.contains(failed));
        }
    }
    let ending_entries = maintenance_entries.iter().filter(|entry| hosts.iter().any(|host| host.0 == entry.host));
    let mut preview = Preview::default();
    preview.add_cautions(ending_entries.map(|entry| Note::new("reboot-ends-maintenance").with("host", &entry.host)));
    let cordoned: Vec<_> = maintenance_entries.iter().map(|entry| HostName::from(entry.host.as_str())).collect();
    preview.add_cautions(network.and_then(|network| pod_network::warning(&network, hosts, &cordoned)));
    if let Some(placement) = runner::observe::placement::read(&applied.cluster, &fleet).await {
        let refusals = hosts.iter().filter_map(|host| placement.impact(std::slice::from_ref(host), &stoppable).refusal);
        preview.add_cautions(refusals);
    }
    Ok(preview)
}

pub(crate) async fn reboot_each(session: &Session, file: &ClusterFile, hosts: &[HostName]) -> Result<Health, Failure> {
    let mut health = status::health(session, file).await?;
    for (done, host) in hosts.iter().enumerate() {
        let with_hint = |failure| with_remaining(failure, hosts, done);
        if done > 0 {
            pod_network::await_recovery(session, file, host).await.map_err(with_hint)?;
        }
        if session.is_cancelled() {
            return Err(Failure::cancelled(
                Note::new("reboot-stopped").with("hosts", as_argument(hosts.iter().skip(done))),
            ));
        }
        // Cancellation takes effect between hosts, so that no host stays in maintenance.
        let uninterruptible = session.ignoring_cancellation();
        maintenance::enter(&uninterruptible, file, std::slice::from_ref(host), Purpose::Stop)
            .await
            .map_err(with_hint)?;
        reboot_and_wait(session, file, host).await?;
        maintenance::exit(&uninterruptible, file, std::slice::from_ref(host)).await?;
        health = await_recovery(session, file, &health, host).await?;
        let note =
            if health.state == State::Healthy { Note::new("reboot-done") } else { Note::new("reboot-done-degraded") };
        session.report(Level::Info, note.with("host", host));
    }
    Ok(health)
}

/// Lists the remaining hosts, because repeating the original command would reboot the first `done` hosts again.
fn with_remaining(failure: Failure, hosts: &[HostName], done: usize) -> Failure {
    if done == 0 {
        return failure;
    }
    let note = Note::new("reboot-remaining").with("hosts", as_argument(hosts.iter().skip(done)));
    Failure::new(failure.kind, note).caused_by(failure)
}

/// Requests the reboot, and waits until the host has a new boot ID.
async fn reboot_and_wait(session: &Session, file: &ClusterFile, host: &HostName) -> Result<(), Failure> {
    let (mut former_boot, mut failing_since) = (None, None);
    let started = Instant::now();
    loop {
        let (applied, mut fleet) = match session.connect_applied(file, RequiredHosts::AllHosts, QUICK_LIMITS).await {
            Ok(connected) => connected,
            Err(_) if former_boot.is_some() && failing_since.get_or_insert_with(Instant::now).elapsed() < SSH_GRACE => {
                sleep(POLL_INTERVAL).await;
                continue;
            }
            Err(failure) => {
                session.report(Level::Warning, Note::new("reboot-stays-in-maintenance").with("host", host));
                return Err(failure);
            }
        };
        failing_since = None;
        let mut host_facts =
            runner::observe::facts::collect(&applied.cluster, &mut fleet, REPLY_TIMEOUT, |_| vec![]).await.facts;
        match (&former_boot, host_facts.remove(host).map(|facts| facts.boot_id).zip(fleet.links.get(host))) {
            (None, Some((boot, link))) => {
                link.call(runner::connection::call::reboot(), REPLY_TIMEOUT).await.map_err(Failure::failed)?;
                former_boot = Some(boot);
                session.report(Level::Info, Note::new("reboot-begun").with("host", host));
            }
            (None, None) => return Err(Failure::failed(Note::new("host-absent").with("host", host))),
            (Some(former), Some((boot, _))) if boot != *former => return Ok(()),
            _ if started.elapsed() > BOOT_TIMEOUT => {
                return Err(Failure::failed(Note::new("reboot-no-return").with("host", host)));
            }
            _ => {}
        }
        drop(fleet);
        sleep(POLL_INTERVAL).await;
    }
}

/// Waits until the cluster is no worse than `before` the reboot of `host`, and returns its health.
async fn await_recovery(
    session: &Session,
    file: &ClusterFile,
    before: &Health,
    host: &HostName,
) -> Result<Health, Failure> {
    let started = Instant::now();
    let mut progress = Reporter::new(None, |event| session.emit(Event::Step(event)));
    loop {
        let current = status::health(session, file).await?;
        let regressions = planner::regression::after_reboot(before, &current, host);
        if regressions.is_empty() {
            return Ok(current);
        }
        if started.elapsed() > RECOVERY_TIMEOUT {
            return Err(Failure::failed(
                Note::new("reboot-not-well").with("host", host).with("worse", regressions.join(", ")),
            ));
        }
        progress.update(transfers::from_health(&current));
        sleep(POLL_INTERVAL).await;
    }
}

#[cfg(test)]
mod tests {
    use wire::code::LOCK_HELD;

    use super::*;

    #[test]
    fn a_failure_between_two_reboots_lists_the_remaining_hosts() {
        let hosts = ["a", "b", "c"].map(HostName::from);
        let [first, later] = [0, 1].map(|done| with_remaining(Note::new(LOCK_HELD).into(), &hosts, done));
        assert_eq!(first.to_note().code, LOCK_HELD);
        assert_eq!((later.kind, later.to_note()), (first.kind, Note::new("reboot-remaining").with("hosts", "b,c")));
        assert_eq!(later.cause.unwrap().to_note().code, LOCK_HELD);
    }
}
