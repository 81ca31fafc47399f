//! The certificate that identifies each host to the others, and Quorate's directories.

use model::{Cluster, Host, HostName};
use wire::resource::Certificate;
use wire::{Note, Probe, ProbeKind, ProbeReport, Resource, reading};

use crate::component::*;
use crate::shared::ids::IDENTITY as ID;
use crate::shared::{credentials, directory};

pub struct Identity;
declare_component!(Identity, DESCRIPTOR, [Monitoring]);

/// The directory of the host's certificate, for root's use only.
pub const DIR: &str = "/etc/quorate/pki";

const EXPIRY_METRIC: Metric = Metric {
    name: "quorate_certificate_seconds_left",
    help: "Seconds until the earliest expiry of a cluster certificate on this host.",
    reading: reading::SECONDS_LEFT,
};

/// How long before expiry warnings begin. Only `apply` renews certificates, and it may not be run for a year.
const EXPIRY_WARNING_S: u64 = 30 * 86_400;

const DESCRIPTOR: Descriptor = Descriptor {
    messages: Messages { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") },
    order: Order { prepares_host: true, ..Order::ANY },
    metrics: &[EXPIRY_METRIC],
    ..Descriptor::stateless(ID, Rollout::NonDisruptive)
};

impl Component for Identity {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        cluster.hosts.iter().collect()
    }

    fn desired(&self, at: HostFacts<'_>) -> Vec<Resource> {
        let own = credentials::certificate(
            at,
            (DIR, "host"),
            "root",
            format!("{}.{}", at.host.name, at.cluster.name),
            vec![],
        );
        vec![
            directory(wire::CONFIG_DIR, "root", "root", 0o755),
            directory(DIR, "root", "root", 0o755),
            Resource::Certificate(Certificate { trusts_servers: true, ..own }),
        ]
    }
}

impl Monitoring for Identity {
    fn probes(&self, cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        let kubernetes = cluster.kubernetes.as_ref().map(|_| wire::kubernetes::PKI);
        let directories = [wire::CONFIG_DIR].into_iter().chain(kubernetes).map(Into::into).collect();
        let kind = ProbeKind::Certificates { directories };
        vec![Probe { component: ID.to_owned(), name: "expiry".to_owned(), kind }]
    }

    fn readiness_probes(&self, _cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        vec![]
    }

    fn agent_probes(&self, cluster: &Cluster, host: &Host) -> Vec<(Option<HealthCheck>, Probe)> {
        self.probes(cluster, host).into_iter().map(|probe| (None, probe)).collect()
    }

    fn has_member_alerts(&self, _cluster: &Cluster, _host: &Host) -> bool {
        false
    }

    fn alert_rules(&self, _cluster: &Cluster) -> Vec<AlertRule> {
        let expression = format!("{} < {EXPIRY_WARNING_S}", EXPIRY_METRIC.name);
        vec![AlertRule::advisory("certificate", 60, expression)]
    }

    fn remarks(&self, _cluster: &Cluster, reports: &Reports) -> Vec<Note> {
        let expiring = |(host, reports): (&HostName, &Vec<ProbeReport>)| {
            let readings = &reports.iter().find(|report| report.component == ID)?.readings;
            let left_s: u64 = readings.get(EXPIRY_METRIC.reading)?.parse().ok()?;
            let note = Note::new("certificate-expiring").with("host", host).with("path", readings.get(reading::PATH)?);
            (1..EXPIRY_WARNING_S)
                .contains(&left_s)
                .then_some((left_s, note.with("until", readings.get(reading::EXPIRY_DATE)?)))
        };
        reports.iter().filter_map(expiring).min().map(|(_, note)| note).into_iter().collect()
    }
}
