//! A source whose answers the test controls. Its health is calculated by the rules that `status` uses.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use futures_util::future::BoxFuture;
use history::read::{Filter, Records, Timeline, timeline};
use messages::Texts;
use model::HostName;
use ops::Failure;
use ops::backup::Listing;
use ops::history::Report;
use planner::health::{ClusterReports, health, probes};
use tokio::sync::watch;
use web_console::api::Live;
use web_console::source::{Observation, ObserveError, Source};
use web_console::views::Monitor;
use wire::history::Record;
use wire::{Note, ProbeReport};

pub const GALERA: &str = include_str!("../../../../examples/three-node.yaml");
pub const NOW_MS: i64 = 1_800_000_000_000;

#[derive(Clone, Default)]
pub struct Scenario {
    pub file: String,
    pub dead: Vec<&'static str>,
    pub remarks: Vec<Note>,
    /// Changes a probe's report on a host.
    pub adjust: Option<fn(&str, &mut ProbeReport)>,
    pub fails: bool,
    pub hangs: bool,
    pub lacks_keys: bool,
    pub is_undeployed: bool,
    /// Whether the source omits records of the history.
    pub truncates_history: bool,
    /// If `None`, reads of the history never return.
    pub history: Option<Vec<(u64, Record)>>,
}

impl Scenario {
    pub fn new(file: &str, dead: &[&'static str]) -> Self {
        Self { file: file.to_owned(), dead: dead.to_vec(), ..Self::default() }
    }

    /// The first live host leads everything. etcd and Galera need two hosts.
    fn observation(&self) -> Observation {
        let cluster = model::parse(&self.file).unwrap();
        let live: Vec<_> = cluster.hosts.iter().filter(|host| !self.dead.contains(&host.name.as_str())).collect();
        let has_quorum = 2 * live.len() > cluster.hosts.len();
        let host_reports = |(index, host): (usize, &&model::Host)| {
            let report = |wire::Probe { component, name, .. }| {
                let ok = has_quorum || !["etcd", "galera"].contains(&component.as_str());
                let mut readings = BTreeMap::new();
                if name.starts_with("holds-") {
                    readings.insert("holds".to_owned(), if index == 0 { "yes" } else { "no" }.to_owned());
                }
                if component == "galera" && ok && index == 0 {
                    readings.insert(wire::LEADS.to_owned(), "writer".to_owned());
                }
                let mut report = ProbeReport { component, name, ok, note: None, readings, took_ms: 1 };
                if let Some(adjust) = self.adjust {
                    adjust(host.name.as_str(), &mut report);
                }
                report
            };
            (host.name.clone(), probes(&cluster, host).into_iter().map(report).collect::<Vec<_>>())
        };
        let reports = live.iter().enumerate().map(host_reports).collect();
        let unreachable = Note::new("host-unreachable").with("error", "timeout");
        let absent = self.dead.iter().map(|host| (HostName::from(*host), unreachable.clone())).collect();
        let mut health =
            health(ClusterReports { cluster: &cluster, reports: &reports, absent: &absent, overlap: None });
        health.remarks.extend(self.remarks.iter().cloned());
        Observation { cluster: Arc::new(cluster), health, reports, at_ms: NOW_MS }
    }
}

pub struct ScriptedSource {
    pub scenario: watch::Sender<Scenario>,
    pub observations: AtomicUsize,
}

impl Source for ScriptedSource {
    fn interval(&self) -> Duration {
        Duration::from_millis(20)
    }

    fn observe(&self) -> BoxFuture<'_, Result<Observation, ObserveError>> {
        Box::pin(async {
            let mut scenes = self.scenario.subscribe();
            let scene = Scenario::clone(&scenes.wait_for(|scene| !scene.hangs).await.unwrap());
            self.observations.fetch_add(1, Ordering::SeqCst);
            if scene.lacks_keys {
                Err(ObserveError::NotConnected(Failure::failed("no keys".to_owned())))
            } else if scene.is_undeployed {
                Err(ObserveError::NotDeployed)
            } else if scene.fails {
                Err(ObserveError::Failed(Failure::failed("broken".to_owned())))
            } else {
                Ok(scene.observation())
            }
        })
    }

    fn metrics(&self) -> BoxFuture<'_, Result<BTreeMap<HostName, String>, Failure>> {
        let sample = |it: &ProbeReport| {
            format!("quorate_probe_ok{{component=\"{}\",name=\"{}\"}} {}\n", it.component, it.name, u8::from(it.ok))
        };
        let reports = self.scenario.borrow().observation().reports.into_iter();
        let response = |(host, all): (HostName, Vec<ProbeReport>)| {
            let text =
                format!("quorate_agent_info{{host=\"{host}\"}} 1\n") + &all.iter().map(sample).collect::<String>();
            (host, text)
        };
        Box::pin(std::future::ready(Ok(reports.map(response).collect())))
    }

    fn history(&self, filter: Filter) -> BoxFuture<'_, Result<Report<Timeline>, Failure>> {
        let Some(records) = self.scenario.borrow().history.clone() else { return Box::pin(std::future::pending()) };
        let mut content = timeline(&Records::new(&records, BTreeMap::new()), &filter);
        content.truncated |= self.scenario.borrow().truncates_history;
        Box::pin(std::future::ready(Ok(Report { cluster: "demo".to_owned(), content, unreachable: BTreeMap::new() })))
    }

    fn backups(&self) -> BoxFuture<'_, Result<Option<Listing>, Failure>> {
        Box::pin(std::future::ready(Ok(None)))
    }
}

pub fn scripted(scene: Scenario) -> Arc<ScriptedSource> {
    Arc::new(ScriptedSource { scenario: watch::Sender::new(scene), observations: AtomicUsize::new(0) })
}

pub fn start(scene: Scenario) -> (Arc<ScriptedSource>, Arc<Monitor>) {
    start_with_idle_time(scene, Duration::from_secs(3600))
}

pub fn start_with_idle_time(scene: Scenario, idle_after: Duration) -> (Arc<ScriptedSource>, Arc<Monitor>) {
    let source = scripted(scene);
    (source.clone(), Monitor::start_with_idle_time(source, "node1".to_owned(), idle_after))
}

pub fn english() -> Texts {
    Texts::choose(Some("en"))
}

pub async fn eventually(monitor: &Monitor, holds: impl Fn(&Live) -> bool) -> Live {
    for _ in 0..3000 {
        let live = monitor.live(&english()).await;
        if holds(&live) {
            return live;
        }
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    panic!("{:#?}", monitor.live(&english()).await)
}
