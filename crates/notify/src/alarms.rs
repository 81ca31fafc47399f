//! What is wrong by the agents' metrics, and when that has become an event. No I/O.

use std::collections::{BTreeMap, BTreeSet};

use components::Published;
use model::{Cluster, HostName, Owner};
use survival::alerts::Alert;
use wire::Note;

/// Seconds that a loss must last at least: longer than a failover, in which no member counts.
const LOST_S: u64 = 15;
/// And anything less.
const REBOOT_S: u64 = 60;
/// Seconds for which a failure must be over.
const OVER_S: u64 = 30;

/// What one agent exports.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Metrics {
    /// Component, name, and whether it is well.
    probes: Vec<(String, String, bool)>,
    /// The names of those whose server is not installed yet.
    awaited: BTreeSet<String>,
    maintained: BTreeSet<String>,
}

impl Metrics {
    pub fn parse(text: &str) -> Self {
        let label =
            |line: &str, name: &str| Some(line.split_once(&format!("{name}=\""))?.1.split_once('"')?.0.to_owned());
        let of = |metric: &'static str| text.lines().filter(move |line| line.starts_with(metric));
        let probe = |line| Some((label(line, "component")?, label(line, "name")?, line.ends_with(" 1")));
        Self {
            probes: of("quorate_probe_ok{").filter_map(probe).collect(),
            awaited: of("quorate_probe_awaited{").filter_map(|line| label(line, "name")).collect(),
            maintained: of("quorate_maintenance{").filter_map(|line| label(line, "host")).collect(),
        }
    }

    fn has_worked(&self, probe: &str) -> bool {
        self.probes.iter().any(|(_, name, _)| name == probe) && !self.awaited.contains(probe)
    }

    fn works(&self, component: &str) -> bool {
        let mut probes = self.probes.iter().filter(|(of, ..)| of == component).peekable();
        probes.peek().is_some() && probes.all(|(.., ok)| *ok)
    }
}

/// Something that is wrong now.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Alarm {
    pub down: bool,
    hold_s: u64,
    pub note: Note,
}

/// By their names.
pub type Alarms = BTreeMap<String, Alarm>;

/// Of each component the gravest of `alerts` that fires, and the published ports that nobody reaches. A host that is missing
/// from `metrics` did not answer.
pub fn alarms(cluster: &Cluster, alerts: &[Alert], metrics: &BTreeMap<HostName, Metrics>) -> Alarms {
    let maintenance = metrics.values().any(|m| !m.maintained.is_empty());
    let fires = |alert: &&Alert| {
        alert.fires(metrics.values().filter(|m| m.works(&alert.component)).count()) && (alert.outage || !maintenance)
    };
    // They come mildest first, so the gravest stays.
    let gravest: BTreeMap<&str, &Alert> =
        alerts.iter().filter(fires).map(|alert| (alert.component.as_str(), alert)).collect();
    let alarm = |alert: &Alert| Alarm {
        down: alert.outage,
        hold_s: alert.hold_s.max(if alert.outage { LOST_S } else { REBOOT_S }),
        note: alert.note(),
    };
    let mut alarms: Alarms = gravest.into_values().map(|alert| (alert.name(), alarm(alert))).collect();
    // Another program at one of its ports is not the platform yet.
    let expected = |Published { endpoint, address, .. }: &Published<'_>| {
        let worked = |port: &&u16| metrics.values().any(|m| m.has_worked(&components::listener(endpoint, **port)));
        let installed = || 2 * endpoint.ports.iter().filter(worked).count() > endpoint.ports.len();
        endpoint.ports_by == Owner::Quorate || (worked(&&address.port) && installed())
    };
    for place in components::published(cluster).into_iter().filter(expected) {
        let mut tried =
            metrics.values().flat_map(|m| &m.probes).filter(|(_, name, _)| *name == place.probe.name).peekable();
        if tried.peek().is_some() && tried.all(|(.., ok)| !ok) {
            let note =
                Note::new("event-unreached").with("endpoint", &place.endpoint.name).with("address", &place.address);
            alarms.insert(format!("QuorateUnreached:{}", place.address), Alarm { down: true, hold_s: LOST_S, note });
        }
    }
    alarms
}

/// What a message says of them. Beside an outage the rest is only counted: it would hide that one.
pub fn said(alarms: &Alarms) -> Vec<Note> {
    let (down, rest): (Vec<_>, Vec<_>) = alarms.values().partition(|alarm| alarm.down);
    let further = (!down.is_empty() && !rest.is_empty()).then(|| Note::new("event-further").with("count", rest.len()));
    let named = if down.is_empty() { rest } else { down };
    let advice = (!named.is_empty()).then(|| Note::new("event-advice"));
    named.into_iter().map(|alarm| alarm.note.clone()).chain(further).chain(advice).collect()
}

/// The hosts that did not answer and were expected to.
pub fn silent(cluster: &Cluster, metrics: &BTreeMap<HostName, Metrics>) -> Vec<String> {
    let maintained = |host: &str| metrics.values().any(|m| m.maintained.contains(host));
    let silent =
        cluster.hosts.iter().filter(|host| !metrics.contains_key(&host.name) && !maintained(host.name.as_str()));
    silent.map(|host| host.name.to_string()).collect()
}

/// Since when what is wrong differs from what people were told.
#[derive(Debug, Default)]
pub struct Patience {
    /// By the alarm's name, in seconds.
    since: BTreeMap<String, u64>,
    /// Since when nothing has come or gone.
    steady: (BTreeSet<String>, u64),
}

impl Patience {
    /// Whether there is news. One message then names all that is wrong, also what has not lasted long enough by itself: it
    /// makes no second one later.
    pub fn is_news(&mut self, alarms: &Alarms, told: &BTreeSet<String>, now_s: u64) -> bool {
        self.since.retain(|name, _| alarms.contains_key(name));
        let names: BTreeSet<String> = alarms.keys().cloned().collect();
        if names != self.steady.0 {
            self.steady = (names, now_s);
        }
        let mut news = false;
        for (name, alarm) in alarms {
            let lasted = now_s - *self.since.entry(name.clone()).or_insert(now_s);
            news |= !told.contains(name) && lasted >= alarm.hold_s;
        }
        // What comes back does so piece by piece.
        news || (!told.is_subset(&self.steady.0) && now_s - self.steady.1 >= OVER_S)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The alarms of three hosts of which so many answer; Galera and etcd work where they have their quorum.
    fn with(answer: usize, more: &str) -> Alarms {
        let cluster = model::parse(model::preset(model::Preset::ThreeNode)).unwrap();
        let line = |component: &str| {
            let ok = u8::from(answer > 1 || !["etcd", "galera"].contains(&component));
            format!("quorate_probe_ok{{component=\"{component}\",name=\"x\",cluster=\"demo\"}} {ok}\n")
        };
        let text = ["etcd", "galera", "agent", "balancer", "gateway", "vip"].map(line).concat() + more;
        let metrics =
            cluster.hosts.iter().take(answer).map(|host| (host.name.clone(), Metrics::parse(&text))).collect();
        alarms(&cluster, &survival::alerts::alerts(&cluster), &metrics)
    }

    /// The seconds at which there is news, where so many hosts answer from each second on.
    fn news(course: &[(u64, usize)]) -> Vec<u64> {
        let (mut patience, mut told) = (Patience::default(), BTreeSet::new());
        let states = [1, 2, 3].map(|answer| with(answer, ""));
        let is_news = |second: &u64| {
            let alarms = &states[course.iter().rfind(|(from, _)| from <= second).map_or(3, |(_, answer)| *answer) - 1];
            let news = patience.is_news(alarms, &told, *second);
            if news {
                told = alarms.keys().cloned().collect();
            }
            news
        };
        (0..1000).filter(is_news).collect()
    }

    #[test]
    fn one_failure_is_one_event_and_its_end_another() {
        assert_eq!(news(&[(100, 1)]), [115], "two of three at once (RA16-11)");
        assert_eq!(news(&[(100, 1), (500, 2), (510, 3)]), [115, 540]);
        assert_eq!(news(&[(100, 2), (600, 1)]), [160, 615], "one, and later another");
        assert_eq!(news(&[(100, 2), (150, 3), (300, 1), (310, 3)]), [0; 0], "a reboot, a failover");
    }

    #[test]
    fn an_outage_is_not_hidden_among_lesser_things() {
        let codes = |answer| said(&with(answer, "")).into_iter().map(|note| note.code).collect::<Vec<_>>();
        assert_eq!(codes(1), ["alert-lost", "alert-lost", "event-further", "event-advice"]);
        assert_eq!(codes(2).len(), with(2, "").len() + 1);
        assert_eq!(codes(3), [""; 0]);
    }

    #[test]
    fn maintenance_holds_back_all_but_outages() {
        let maintenance = "quorate_maintenance{host=\"node3\",cluster=\"demo\"} 1\n";
        assert!(with(2, "").contains_key("QuorateGaleraNoMargin") && with(2, maintenance).is_empty());
        assert_eq!(with(1, maintenance).keys().collect::<Vec<_>>(), ["QuorateEtcdLost", "QuorateGaleraLost"]);
    }

    #[test]
    fn backups_that_stop_are_no_outage() {
        let backup = "    backup: { to: { directory: { path: /mnt/backup } } }\n    schemas:";
        let cluster = model::parse(&model::preset(model::Preset::ThreeNode).replace("    schemas:", backup)).unwrap();
        let alarms = alarms(&cluster, &survival::alerts::alerts(&cluster), &BTreeMap::new());
        assert_eq!((alarms["QuorateBackupLost"].down, alarms["QuorateGaleraLost"].down), (false, true));
    }

    #[test]
    fn a_port_that_nobody_reaches_is_an_outage() {
        let unreached = with(3, "quorate_probe_ok{component=\"endpoint\",name=\"reach-database-3306\"} 0\n");
        assert!(unreached["QuorateUnreached:10.88.0.101:3306"].down);
    }

    #[test]
    fn a_port_of_the_platform_is_missed_once_it_has_listened() {
        let cluster = model::parse(include_str!("../../../examples/cloudpods-3.yaml")).unwrap();
        let missed = |awaited: &[u16]| {
            let line = |metric: &str, port: &u16| {
                format!("quorate_probe_{metric}{{component=\"listeners\",name=\"listens-platform-{port}\"}} 1\n")
            };
            let mut text = "quorate_probe_ok{component=\"endpoint\",name=\"reach-platform-80\"} 0\n".to_owned();
            text.extend(
                [80, 443, 6443]
                    .iter()
                    .map(|port| line("ok", port))
                    .chain(awaited.iter().map(|port| line("awaited", port))),
            );
            alarms(&cluster, &[], &[("node1".into(), Metrics::parse(&text))].into())
                .contains_key("QuorateUnreached:10.88.0.100:80")
        };
        assert!(missed(&[]) && missed(&[443]));
        assert!(!missed(&[80]) && !missed(&[443, 6443]), "not yet; a stranger");
    }
}
