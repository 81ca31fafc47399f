//! Mutants: agents and servers that each break one protocol rule, so that every rule has a test that fails without it.
//!
//! The production state machine is unchanged. A mutant alters its events or actions, and the random faults that the
//! original survives must then violate an invariant.

use std::time::Duration;

use failover::{
    Action, BinaryLog, EtcdFacts, Event, LocalState, Member, Node, OnReplicaLoss, Position, Role, Server, ServerStatus,
    Task, Timing, WriteOutcome,
};
use rand::SeedableRng;
use rand::rngs::StdRng;

use crate::scenarios::{check_writes_resume, inbound_blocked};
use crate::simulation::{bootstrapped, random_plan, run};
use crate::world::fault::Fault;
use crate::world::{Setup, host_name, ms};

/// The rule that is broken.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Mutation {
    /// A promoted host keeps receiving.
    KeepsReceiving,
    /// A promoted host does not apply what it received.
    DoesNotDrain,
    /// A restarted server keeps its instance ID.
    KeepsInstanceAfterRestart,
    /// A server keeps its instance ID after it discards its relay log.
    KeepsInstanceAfterPurge,
    /// Commits stop waiting before the replica is removed from the record.
    DegradesFirst,
    /// Every host can replicate, even one that might acknowledge unexpectedly.
    AdmitsAll,
    /// A host acknowledges without being requested to, and reports that it does not.
    AcknowledgesUnannounced,
    /// The client port stays open after the lease's deadline.
    GateOutlivesLease,
    /// One of two synchronous replicas ignores the other's received position.
    IgnoresOtherReplica,
    /// Any host acquires the lease.
    AnyHostLeads,
    /// The unacknowledged tail is committed although a newer epoch exists.
    StartsAsPrimary,
    /// A host becomes synchronous before it has all earlier writes.
    AddsEarly,
    /// Waiting commits are released before the synchronous replica has received them.
    ConfirmsEarly,
    /// A primary treats its last view of etcd as current, however old it is.
    TrustsStaleView,
    /// A primary extends its lease by reads that show a challenge.
    IgnoresChallenge,
    /// A primary extends its lease by a heartbeat that etcd did not confirm.
    CountsUnconfirmedHeartbeat,
    /// A primary extends its lease by a read as far as by a heartbeat.
    OvervaluesReads,
    /// A replica deposes the primary as soon as it challenges it.
    DeposesEarly,
    /// A replica counts its wait from a challenge that is not in etcd.
    DeposesUnannounced,
    /// A replica deposes the primary even if a report has changed since its last read.
    DeposesUnconditionally,
    /// A replica challenges a heartbeat of any age.
    ChallengesLate,
    /// A replica deposes a primary whose release does not support challenges.
    DeposesLegacyPrimary,
    /// A replica dates a heartbeat as early as the previous one.
    BackdatesHeartbeats,
    /// A replica applies a faster timing than the one that the primary has published.
    IgnoresPublishedTerms,
    /// A replica confirms the primary, but still acquires the lease.
    BreaksPromise,
    /// A restarted agent does not know that it has confirmed the primary.
    ForgetsPromise,
    /// A primary without etcd continues although some members have not confirmed it.
    CountsMissingPeers,
    IgnoresFailedLog,
    /// A primary does not notice that its log went backwards.
    IgnoresResetLog,
    /// The log of a new lineage continues the old sequence numbers.
    ReusesPositions,
    IgnoresChangedSettings,
    /// A primary assumes that its commits wait.
    IgnoresFallback,
    /// A primary assumes that its commits have waited if they do so now.
    IgnoresPastFallback,
    IgnoresForeignReplica,
    IgnoresBusy,
    /// A replica is promoted while failover is paused.
    IgnoresPause,
    /// A primary resumes failover while its client port is pinned.
    StaysPinned,
}

/// Alters an event before the state machine receives it.
pub fn mutate_event(mutation: Mutation, now: Duration, me: &str, node: &Node, event: &mut Event) {
    let promoting = node.view().is_some_and(|v| {
        let epoch = v.leader.as_ref().filter(|l| l.host == me).map(|l| l.epoch);
        epoch.is_some_and(|epoch| v.current_record().is_some_and(|r| r.epoch != epoch))
    });
    match (mutation, event) {
        (Mutation::KeepsReceiving, Event::ServerFacts { local, .. }) if promoting => {
            if let Server::Up(status) = &mut local.server
                && let Some(source) = &mut status.source
            {
                source.io_running = false;
            }
        }
        (Mutation::DoesNotDrain, Event::ServerFacts { local, .. }) if promoting => {
            if let Server::Up(status) = &mut local.server
                && let Some(source) = &mut status.source
            {
                source.received = status.written.clone();
            }
        }
        (Mutation::AcknowledgesUnannounced, Event::ServerFacts { local, .. }) => {
            if let Server::Up(status) = &mut local.server {
                status.semi_sync_replica = false;
            }
        }
        (Mutation::IgnoresOtherReplica, Event::EtcdFacts { view, .. }) => {
            if let Some((record, _)) = &mut view.record
                && record.member(me).is_some()
            {
                record.sync.retain(|m| m.host == me);
            }
        }
        (Mutation::AnyHostLeads, Event::EtcdFacts { view, .. }) => {
            let owned = view.current_record().zip(view.leader.as_ref()).is_some_and(|(r, l)| r.epoch == l.epoch);
            if let (Some((record, _)), Some(local)) = (&mut view.record, node.local())
                && let Server::Up(status) = &local.server
                && record.primary.host != me
                && !owned
            {
                record.sync = vec![Member { host: me.to_owned(), instance: status.instance.clone() }];
            }
        }
        (Mutation::ConfirmsEarly, Event::EtcdFacts { view, .. }) => {
            let sync = view.current_record().map(|record| record.sync.clone()).unwrap_or_default();
            for member in sync.iter().filter(|m| m.host != me && !promoting) {
                if let Some((report, _)) = view.reports.get_mut(&member.host) {
                    report.received = Position::at(1, 1_000_000);
                }
            }
        }
        (Mutation::TrustsStaleView, event @ Event::Tick) => {
            if let Some(view) = node.view().cloned() {
                *event = Event::EtcdFacts { view, as_of: now };
            }
        }
        (Mutation::AddsEarly, Event::EtcdFacts { view, .. }) => {
            for (host, (report, _)) in &mut view.reports {
                if host != me && !promoting {
                    report.received = Position::at(1, 1_000_000);
                }
            }
        }
        (Mutation::CountsUnconfirmedHeartbeat, Event::ReportPublished(stored @ WriteOutcome::Unknown)) => {
            *stored = WriteOutcome::Done(0)
        }
        (Mutation::CountsMissingPeers, Event::PeersAnswered { confirmed, .. }) => {
            if let Some(valid_for) = confirmed.values().next().copied() {
                confirmed.extend((0..3).map(|host| (host_name(host), valid_for)));
            }
        }
        (Mutation::IgnoresPause, Event::EtcdFacts { view, .. }) => {
            view.record.iter_mut().for_each(|(record, _)| record.paused &= record.primary.host == me);
        }
        (Mutation::IgnoresBusy, Event::ServerFacts { local, .. }) => local.busy = false,
        (_, Event::ServerFacts { local: LocalState { server: Server::Up(status), .. }, .. }) => {
            mutate_server_status(mutation, node, status)
        }
        (_, Event::EtcdFacts { view, as_of }) => mutate_takeover_view(mutation, me, view, as_of),
        _ => {}
    }
}

fn mutate_server_status(mutation: Mutation, node: &Node, status: &mut ServerStatus) {
    let Some(LocalState { server: Server::Up(before), .. }) = node.local() else { return };
    match mutation {
        Mutation::IgnoresFailedLog => status.log = BinaryLog::Complete,
        Mutation::IgnoresResetLog if status.writable => {
            status.written = before.written.clone().max_per_domain(&status.written)
        }
        Mutation::IgnoresChangedSettings => status.settings_changed = false,
        Mutation::IgnoresFallback => {
            (status.semi_sync_primary, status.fallbacks) = (status.semi_sync_primary || before.semi_sync_primary, 0)
        }
        Mutation::IgnoresPastFallback => status.fallbacks = 0,
        Mutation::IgnoresForeignReplica => status.foreign_replica = false,
        _ => {}
    }
}

fn mutate_takeover_view(mutation: Mutation, me: &str, view: &mut EtcdFacts, as_of: &mut Duration) {
    let Some(leader) = view.leader.clone() else { return };
    let heartbeat = view.report_revision(&leader.host);
    match (mutation, leader.host == me) {
        (Mutation::IgnoresChallenge, true) => {
            view.reports.values_mut().for_each(|(report, _)| report.challenges = None)
        }
        (Mutation::OvervaluesReads, true) => *as_of += 2 * Timing::SAFE.renew,
        (Mutation::ChallengesLate, false) => *as_of += Duration::from_secs(3600),
        (Mutation::DeposesUnannounced, false) => {
            view.reports.entry(me.to_owned()).and_modify(|(report, _)| report.challenges = Some(heartbeat));
        }
        (Mutation::BackdatesHeartbeats, false) => {
            view.reports.entry(leader.host).and_modify(|(report, _)| report.sent = Some(Duration::ZERO));
        }
        (Mutation::DeposesLegacyPrimary, false) => {
            view.reports.entry(leader.host).and_modify(|(report, _)| {
                (report.leads, report.sent) = (Some(Timing::SAFE.lease_parameters(leader.epoch)), Some(*as_of))
            });
        }
        (Mutation::IgnoresPublishedTerms, false) => {
            view.reports
                .entry(leader.host)
                .and_modify(|(report, _)| report.leads = Some(Timing::FAST.lease_parameters(leader.epoch)));
        }
        _ => {}
    }
}

/// Alters the actions that the state machine returns.
pub fn mutate_actions(mutation: Mutation, node: &Node, actions: &mut Vec<Action>) {
    let extension = Duration::from_secs(3600);
    let mut prepended = None;
    let is_first_primary =
        node.view().and_then(EtcdFacts::current_record).is_some_and(|record| record.primary.host == host_name(0));
    for action in actions.iter_mut() {
        match (mutation, action) {
            (
                Mutation::GateOutlivesLease,
                Action::OpenGate { until } | Action::RunTask(Task::AcceptWrites { until }),
            ) => *until += extension,
            (Mutation::ReusesPositions, Action::RunTask(Task::RestartLog { after })) => *after -= 1_000_000,
            (Mutation::StaysPinned, action @ Action::OpenGate { .. }) if is_first_primary && !node.is_pinned() => {
                *action = Action::ReleaseVip
            }
            (Mutation::StartsAsPrimary, Action::RunTask(Task::Start(role))) => *role = Role::Primary,
            (Mutation::DegradesFirst, Action::UpdateRecord(update)) => {
                let has_sync_replica = node.view().and_then(|v| v.current_record()).is_some_and(|r| !r.sync.is_empty());
                if has_sync_replica && update.record.sync.is_empty() && update.epoch.is_some() {
                    prepended = Some(Action::RunTask(Task::SetSemiSyncPrimary(false)));
                }
            }
            (Mutation::AcknowledgesUnannounced, Action::RunTask(task @ Task::StartIo)) => {
                *task = Task::SetSemiSyncReplica(true)
            }
            (Mutation::AcknowledgesUnannounced, Action::RunTask(Task::Follow(_))) => {
                prepended = Some(Action::RunTask(Task::SetSemiSyncReplica(true)));
            }
            (Mutation::AcknowledgesUnannounced, Action::PublishReport { report, .. }) => report.semi = false,
            (Mutation::DeposesUnannounced, Action::PublishReport { report, .. }) => report.challenges = None,
            (Mutation::DeposesUnconditionally, Action::Depose { unchanged, .. }) => unchanged.clear(),
            (Mutation::DeposesEarly, Action::PublishReport { report, .. }) if report.challenges.is_some() => {
                let leader = node.view().and_then(|view| view.leader.as_ref());
                prepended = leader.map(|leader| Action::Depose { epoch: leader.epoch, unchanged: [].into() });
            }
            _ => {}
        }
    }
    if let Some(action) = prepended {
        actions.insert(0, action);
    }
}

/// Each mutant, the invariant that it must violate, the number of hosts, and seeds that reproduce the violation.
const CASES: &[(Mutation, &str, usize, &[u64])] = &[
    (Mutation::DoesNotDrain, "I2", 2, &[64, 91, 170]),
    (Mutation::KeepsInstanceAfterRestart, "I2", 2, &[54, 72, 79]),
    (Mutation::KeepsInstanceAfterPurge, "I2", 2, &[35]),
    (Mutation::DegradesFirst, "I2", 2, &[25]),
    (Mutation::AdmitsAll, "I2", 3, &[129, 180, 286]),
    (Mutation::AcknowledgesUnannounced, "I2", 3, &[83, 103, 109]),
    (Mutation::GateOutlivesLease, "I1", 2, &[1, 52, 64]),
    (Mutation::IgnoresOtherReplica, "I2", 3, &[2972]),
    (Mutation::AnyHostLeads, "I2", 3, &[21, 29, 168]),
    (Mutation::AddsEarly, "I2", 2, &[1, 6, 9]),
    (Mutation::ConfirmsEarly, "I2", 2, &[1, 6, 9]),
];

/// The first `limit` seeds with which the mutant violates `rule`.
fn failing_seeds(
    mutation: Mutation,
    rule: &str,
    hosts: usize,
    seeds: impl Iterator<Item = u64>,
    limit: usize,
) -> Vec<u64> {
    let setup = Setup { hosts, timing: Timing::FAST, policy: OnReplicaLoss::Degrade, mutation: Some(mutation) };
    let world = bootstrapped(setup);
    let violates_rule = |seed: &u64| {
        let plan = random_plan(setup, &mut StdRng::seed_from_u64(*seed));
        run(&world, *seed, &plan, false).is_err_and(|f| f.violation.rule == rule)
    };
    seeds.filter(violates_rule).take(limit).collect()
}

#[test]
fn every_mutant_violates_its_invariant() {
    let missed: Vec<_> = CASES
        .iter()
        .filter(|(mutation, rule, hosts, seeds)| {
            failing_seeds(*mutation, rule, *hosts, seeds.iter().copied(), 1).is_empty()
        })
        .map(|(mutation, ..)| mutation)
        .collect();
    assert!(missed.is_empty(), "no seed shows {missed:?}; look for others with find_mutant_seeds");
}

/// Random faults rarely show this: the old primary must acknowledge a write during the few milliseconds of a promotion.
#[test]
fn the_mutant_that_keeps_replicating_after_promotion_loses_a_write() {
    let loses = |broken| {
        let world =
            bootstrapped(Setup { hosts: 2, timing: Timing::SAFE, policy: OnReplicaLoss::Degrade, mutation: broken });
        let plan = vec![(ms(100), Fault::Pause(0)), (ms(100), Fault::LoseLease), (ms(2000), Fault::Resume(0))];
        (0..1000).any(|seed| run(&world, seed, &plan, false).is_err_and(|f| f.violation.rule == "I2"))
    };
    assert_eq!((loses(None), loses(Some(Mutation::KeepsReceiving))), (false, true));
}

/// Committing the tail loses no write, but requires a clone that truncating it avoids.
#[test]
fn the_mutant_that_commits_unacknowledged_writes_on_restart_needs_a_clone() {
    let clones = |broken| {
        let world =
            bootstrapped(Setup { hosts: 2, timing: Timing::SAFE, policy: OnReplicaLoss::Degrade, mutation: broken });
        // The last writes reach no replica, and the primary fails before it considers the replica lost.
        let plan = vec![
            (ms(0), Fault::Cut(0, 1)),
            (ms(1000), Fault::PowerOff(0)),
            (ms(1100), Fault::Join(0, 1)),
            (ms(12_000), Fault::PowerOn(0)),
        ];
        run(&world, 0, &plan, false).map(|run| run.world.hosts[0].rebuilds).ok()
    };
    assert_eq!((clones(None), clones(Some(Mutation::StartsAsPrimary))), (Some(0), Some(1)));
}

/// No write is lost, but no host can succeed an isolated primary that has removed its replica from the record.
#[test]
fn the_mutant_that_trusts_a_stale_view_prevents_failover() {
    let missed = |broken| {
        let world =
            bootstrapped(Setup { hosts: 2, timing: Timing::SAFE, policy: OnReplicaLoss::Degrade, mutation: broken });
        (0..10).filter(|seed| check_writes_resume(&world, &inbound_blocked(0, 2), *seed).is_err()).count()
    };
    assert_eq!(missed(None), 0);
    assert!(missed(Some(Mutation::TrustsStaleView)) > 0);
}

/// Finds new seeds for `CASES` after the schedules have changed.
#[test]
#[ignore = "a tool"]
fn find_mutant_seeds() {
    for (mutation, rule, hosts, seeds) in CASES {
        if failing_seeds(*mutation, rule, *hosts, seeds.iter().copied(), 1).is_empty() {
            println!("{mutation:?}: {:?}", failing_seeds(*mutation, rule, *hosts, 0..20_000, 1));
        }
    }
}
