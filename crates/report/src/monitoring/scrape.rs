//! The Prometheus configuration that scrapes a cluster's agents.

use std::net::SocketAddr;

use messages::Texts;
use model::{Cluster, Host};
use wire::AGENT_PORT;

pub(super) fn job(cluster: &Cluster) -> String {
    format!("quorate-{}", cluster.name)
}

/// A complete `prometheus.yml`. Names of clusters and hosts are DNS labels, so they need quotes but no escaping.
pub fn prometheus(cluster: &Cluster, texts: &Texts) -> String {
    let (name, job) = (&cluster.name, job(cluster));
    let comment = |id: &str, indent: &str| {
        let text = texts.get(id, &[("cluster", name.clone()), ("port", AGENT_PORT.to_string())]);
        text.lines().map(|line| format!("{indent}# {line}")).collect::<Vec<_>>().join("\n")
    };
    let target = |host: &Host| {
        let (address, host) = (SocketAddr::new(host.address, AGENT_PORT), &host.name);
        format!("      - targets: [\"{address}\"]\n        labels: {{ cluster: \"{name}\", host: \"{host}\" }}\n")
    };
    let targets: String = cluster.hosts.iter().map(target).collect();
    let (header, rules, labels) =
        (comment("scrape-header", ""), comment("scrape-rules", ""), comment("scrape-labels", "    "));
    // The first scrape takes up to 10 s, which is less than the evaluation interval, so starting Prometheus fires no
    // alert. `rule_files` has a glob, because a glob may match nothing, whereas a named file must exist.
    format!(
        r#"{header}
global:
  evaluation_interval: 15s

{rules}
rule_files: ["quorate-*.rules.yml"]

scrape_configs:
  - job_name: "{job}"
    scrape_interval: 5s
    scrape_timeout: 4s
{labels}
    honor_labels: true
    static_configs:
{targets}"#
    )
}
