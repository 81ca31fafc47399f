//! Runs one step under client traffic, and compares the data, `status`, alerts and the history with the clients' view.

use std::collections::BTreeSet;
use std::ops::Range;
use std::time::{Duration, Instant};

use serde_json::Value;

use super::site::{Operator, Site};
use crate::everyday::checks::{self, Expect, ServerIds, outages, overlap_ms};
use crate::everyday::client::{Client, Recording};
use crate::everyday::{HOST_DOWN, catch_panic};
use crate::support::{HOSTS, eventually, timed};

/// Services are measured by periodic checks, which are less precise than the database's heartbeat.
const TOLERANCE_MS: i64 = 6000;
/// Only the agent on a singleton's own host sees its mount hang. Without that agent, the peers report the faulty link
/// this much later.
const LATE_DETECTION_MS: i64 = 13_000;
/// A longer outage of the database must fire a critical alert.
const ALERT_THRESHOLD_MS: i64 = 25_000;
/// The longest interruption of any client when a role moves. It includes the start of the singleton.
const HANDOVER_MS: i64 = 15_000;
/// The members that Galera's flow control is pausing now.
const FLOW_CONTROL: &str = "irate(quorate_galera_flow_control_paused_nanoseconds_total[1m]) > 1e8";

/// The disruption that a step may cause for clients.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Impact {
    /// No pause.
    Seamless,
    /// Short pauses, because roles move.
    Handover,
    /// The step announces an outage, or stops a host. It must still end with a healthy cluster.
    Outage,
    /// One of the `everyday` scenarios. The fault is removed after the step.
    Fault(&'static [Expect]),
}

impl Site {
    /// Returns whether the step passed. On failure, prints the problems and diagnostics.
    pub fn observe(&mut self, name: &str, operator: Operator, impact: Impact, step: impl FnOnce(&mut Self)) -> bool {
        println!("=== {name} ({operator:?})");
        let problems = timed(name, || catch_panic(|| self.find_problems(name, operator, impact, step)));
        let problems = problems.unwrap_or_else(|panic| vec![panic]);
        if problems.is_empty() {
            println!("=== {name} passed");
        } else {
            println!("=== {name} FAILED: {}", problems.join("; "));
            let _ = catch_panic(|| self.print_diagnostics());
        }
        problems.is_empty()
    }

    fn find_problems(
        &mut self,
        name: &str,
        operator: Operator,
        impact: Impact,
        step: impl FnOnce(&mut Self),
    ) -> Vec<String> {
        self.await_no_alert();
        if matches!(impact, Impact::Fault(_)) {
            self.has_had_fault = true;
            self.await_quiet();
        }
        self.begin();
        let (servers, started, notified) = (ServerIds::read(self), Instant::now(), self.notifications.received().len());
        let store = format!("{}105:8081", self.demo.vip_prefix());
        let is_unobserved = name == "loss-without-agent"
            && self.demo.holders(&HOSTS, &(self.demo.vip_prefix() + "105")) == [self.member];
        let clients = [Client::start(self), http_client(&self.gateway()), http_client(&store)];
        clients.iter().for_each(Client::await_writes);
        if let Err(panic) = self.operate_as(operator, step) {
            return vec![panic];
        }
        if matches!(impact, Impact::Fault(_)) {
            self.remove_faults();
            self.await_health();
        }
        let mut problems = Vec::from_iter(catch_panic(|| self.run("status")).err());
        clients.iter().for_each(Client::await_writes);
        self.demo.assert_plan_is_empty();
        assert_eq!(self.responses("HOST"), ["node1", self.service_host]);
        self.await_no_alert();

        let recordings = clients.map(Client::stop);
        let [database, web, store] = &recordings;
        let (expected, limit_ms) = match impact {
            Impact::Seamless => (&[Expect::NoKill, Expect::NoClone][..], 3000),
            Impact::Handover => (&[][..], HANDOVER_MS),
            Impact::Outage => (&[][..], i64::MAX),
            Impact::Fault(expected) => (expected, i64::MAX),
        };
        for (name, recording) in ["database", "web", "store"].iter().zip(&recordings) {
            println!("{name} client gaps: {}", self.describe(&recording.gaps(1000)));
            problems.extend(self.problem(&format!("the {name} client paused"), &recording.gaps(limit_ms)));
        }
        // These sites have recorders that outlive a power failure of the database hosts, and observe it.
        let observed = |it: &Expect| if *it == HOST_DOWN { Expect::Cause("history-host-unreachable") } else { *it };
        problems.extend(checks::find_problems(
            self,
            database,
            &servers,
            &Vec::from_iter(expected.iter().map(observed)),
        ));
        problems.extend(self.lost_files(store));
        let history = self.history();
        problems
            .extend(history.to_string().contains("brick-not-prepared").then(|| "a brick is reported as lost".into()));
        problems.extend(self.disagreements(&history, web, &["ingress", "service/web"], 0));
        let late_ms = if is_unobserved { LATE_DETECTION_MS } else { 0 };
        problems.extend(self.disagreements(&history, store, &["storage", "service/store"], late_ms));

        let alarms = self.alarms(started.elapsed(), notified);
        let is_planned = matches!(impact, Impact::Seamless | Impact::Handover);
        if is_planned && !alarms.is_empty() && recordings.iter().all(|it| it.gaps(3000).is_empty()) {
            problems.push(format!("no client paused, but there were alarms: {alarms:?}"));
        }
        if alarms.is_empty() {
            problems.extend(self.problem("no alarm for a database outage", &database.gaps(ALERT_THRESHOLD_MS)));
        }
        problems
    }

    fn problem(&self, text: &str, periods: &[Range<i64>]) -> Option<String> {
        (!periods.is_empty()).then(|| format!("{text}: {}", self.describe(periods)))
    }

    fn lost_files(&self, recording: &Recording) -> Option<String> {
        HOSTS.iter().find_map(|host| {
            let text = self.demo.sh(host, "cat /shared/values");
            let stored: BTreeSet<u64> = text.lines().filter_map(|line| line.parse().ok()).collect();
            let lost = recording.acknowledged.iter().filter(|value| !stored.contains(value)).count();
            (lost > 0).then(|| format!("the shared storage on {host} lacks {lost} acknowledged writes"))
        })
    }

    /// The history may record an outage `late_ms` after its start.
    fn disagreements(&self, history: &Value, recording: &Recording, components: &[&str], late_ms: i64) -> Vec<String> {
        let (outages, gaps) = (outages(history, components, &recording.period()), recording.gaps(500));
        let unmatched = |periods: &[Range<i64>], others: &[Range<i64>], text: &str| {
            let differs = |it: &&Range<i64>| it.end - it.start - overlap_ms(it, others) > TOLERANCE_MS;
            self.problem(&format!("{text} of {components:?}"), &Vec::from_iter(periods.iter().filter(differs).cloned()))
        };
        let extended = Vec::from_iter(outages.iter().map(|outage| outage.start - late_ms..outage.end));
        let omitted = unmatched(&gaps, &extended, "the history omits an outage");
        omitted.into_iter().chain(unmatched(&outages, &gaps, "the client was served during an outage")).collect()
    }

    /// The critical alerts of a recent period, and the notifications of an outage since the first `skipped` ones.
    fn alarms(&self, period: Duration, skipped: usize) -> Vec<String> {
        let seconds = period.as_secs();
        let fired =
            self.alerts(&format!("max_over_time(ALERTS{{alertstate='firing',severity='critical'}}[{seconds}s])"));
        let sent = self.notifications.received().into_iter().skip(skipped);
        let outages = sent.filter(|body| serde_json::from_str::<Value>(body).unwrap()["state"] == "lost");
        fired.into_iter().chain(outages).collect()
    }

    fn alerts(&self, query: &str) -> BTreeSet<String> {
        let series = self.prometheus.series(query).unwrap();
        series.iter().map(|it| it["metric"]["alertname"].as_str().unwrap().to_owned()).collect()
    }

    /// Pending alerts count too, so the test need not wait for their rules' durations.
    #[track_caller]
    pub fn await_no_alert(&self) {
        let mut last = BTreeSet::new();
        eventually("no alert is pending or firing", Duration::from_secs(60), || {
            let mut alerts = self.alerts("ALERTS");
            // This alert averages five minutes, so it outlasts a fault by design.
            if self.has_had_fault && self.prometheus.series(FLOW_CONTROL).unwrap().is_empty() {
                alerts.remove("QuorateGaleraPaused");
            }
            if alerts != last {
                println!("alerts: {alerts:?}");
                last = alerts;
            }
            last.is_empty()
        });
    }
}

fn http_client(address: &str) -> Client {
    Client::with_sessions(|timeout| {
        let config = ureq::Agent::config_builder().proxy(None).max_idle_connections(0).timeout_global(Some(timeout));
        let agent = ureq::Agent::from(config.timeout_connect(Some(Duration::from_millis(500))).build());
        let address = address.to_owned();
        move |value| agent.post(format!("http://{address}/{value}")).send("").is_ok()
    })
}
