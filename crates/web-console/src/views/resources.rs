//! Each host's load, memory and disk use, from the metrics that were read for the alerts.

use std::collections::BTreeMap;
use std::time::Duration;

use messages::Texts;
use model::HostName;
use notify::promql::{self, Metrics};

use super::clock::DualClockInstant;
use crate::api::{DiskView, Named, ResourcesView, Usage};

const PREFIXES: [&str; 2] = ["quorate_host_", "quorate_disk_"];

/// The samples about resources in one scrape of all agents. They are parsed only when a client asks for a host.
pub(super) struct Samples {
    received: DualClockInstant,
    lines: BTreeMap<HostName, String>,
}

impl Samples {
    pub fn new(scraped: &BTreeMap<HostName, String>) -> Self {
        let is_used = |line: &&str| PREFIXES.iter().any(|prefix| line.starts_with(prefix));
        let used = |text: &str| text.split_inclusive('\n').filter(is_used).collect::<String>();
        let lines = scraped.iter().map(|(host, text)| (host.clone(), used(text))).collect();
        Self { received: DualClockInstant::now(), lines }
    }

    /// `None` if the scrape is too old, or the host's agent did not answer or is of a release without these metrics.
    pub fn view(&self, host: &HostName, max_age: Duration, texts: &Texts) -> Option<ResourcesView> {
        let text = self.lines.get(host).filter(|_| self.received.age() <= max_age)?;
        let mut metrics = Metrics::default();
        metrics.record([(host.clone(), text.clone())], 0);
        let value = |name: &str, labels: &[(&str, &str)]| metrics.values(&format!("quorate_{name}"), labels).pop();
        let usage = |name: &str, labels: &[(&str, &str)]| {
            let bytes = |part: &str| value(&format!("{name}_{part}_bytes"), labels).map(|bytes| bytes as u64);
            Some(Usage { size_bytes: bytes("size")?, free_bytes: bytes("free")? })
        };
        let root = usage("host_root", &[]).map(|usage| DiskView { component: None, usage });
        let series = promql::parse("quorate_disk_size_bytes").map(|expr| metrics.query(&expr)).unwrap_or_default();
        let data_disks = series.keys().filter_map(|labels| {
            let id = labels.get("component")?.as_str();
            Some(DiskView { component: Some(Named::component(id, texts)), usage: usage("disk", &[("component", id)])? })
        });
        Some(ResourcesView {
            cores: value("host_cores", &[])? as u32,
            load: ["host_load1", "host_load5", "host_load15"].into_iter().filter_map(|it| value(it, &[])).collect(),
            memory: usage("host_memory", &[]),
            disks: root.into_iter().chain(data_disks).collect(),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const EARLIER_AGENT: &str = r#"quorate_disk_size_bytes{component="etcd",cluster="a"} 70
quorate_disk_free_bytes{component="etcd",cluster="a"} 7
"#;
    const HOST: &str = r#"# TYPE quorate_host_cores gauge
quorate_host_cores{cluster="a"} 4
quorate_host_load1{cluster="a"} 0.25
quorate_host_root_size_bytes{cluster="a"} 90
quorate_host_root_free_bytes{cluster="a"} 0
"#;

    #[test]
    fn only_recent_samples_of_an_agent_that_reports_its_host_are_shown() {
        let scraped = [("new".into(), [EARLIER_AGENT, HOST].concat()), ("old".into(), EARLIER_AGENT.to_owned())];
        let (samples, texts) = (Samples::new(&scraped.into()), Texts::choose(Some("en")));
        let view = |host: &str, max_age| samples.view(&host.into(), max_age, &texts);
        let new = view("new", Duration::MAX).unwrap();
        assert_eq!((new.cores, new.load, new.memory), (4, vec![0.25], None));
        let disks: Vec<_> =
            new.disks.into_iter().map(|it| (it.component.map(|it| it.id), it.usage.free_bytes)).collect();
        assert_eq!(disks, [(None, 0), (Some("etcd".to_owned()), 7)]);
        assert_eq!([view("old", Duration::MAX), view("dead", Duration::MAX)], [None, None]);
        assert_eq!(view("new", Duration::ZERO), None);
    }
}
