//! The formats of `agent.json` and `galera-recover.json`, which components write and the daemons on each host read.

use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};

use failover::Settings;
use serde::{Deserialize, Deserializer, Serialize};
use wire::Probe;
use wire::link::MonitoredLink;
use wire::reachability::ElectionGroup;
use wire::registry::WitnessSettings;

/// The agent's configuration.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Config {
    /// This host's name.
    pub host: String,
    /// The cluster's name, for the metrics.
    #[serde(default)]
    pub cluster: String,
    /// The address for other agents, load balancers and operators. The agent also listens on loopback.
    pub listen: SocketAddr,
    /// The probes of the local database; empty if there is none.
    #[serde(default)]
    pub database: Vec<Probe>,
    /// The candidates in the writer election, in order of preference; empty without a group.
    #[serde(default)]
    pub writers: Vec<Writer>,
    /// Set on the members of a replicated database.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replication: Option<Replication>,
    /// Set if this agent takes part in the reachability checks.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reach: Option<ReachabilityConfig>,
    /// The links of a host with service networks.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub links: Vec<MonitoredLink>,
    /// The peer agents for network quality measurements, by host.
    #[serde(default, rename = "networkPeers", skip_serializing_if = "BTreeMap::is_empty")]
    pub network_peers: BTreeMap<String, SocketAddr>,
    /// The agent's database connection for when clients have exhausted the connection limit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reserve: Option<ReservedAccess>,
    /// The bootstrap pair whose uploads this host records.
    #[serde(default, rename = "bootstrapWitness", skip_serializing_if = "Option::is_none")]
    pub bootstrap_witness: Option<WitnessSettings>,
    /// Whether the database's clients connect through MaxScale.
    #[serde(default, rename = "behindMaxscale", skip_serializing_if = "std::ops::Not::not")]
    pub behind_maxscale: bool,
    /// Set if this host runs MaxScale.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub maxscale: Option<wire::database::maxscale::MaxscaleSettings>,
    /// All other health checks, by name.
    #[serde(flatten, deserialize_with = "deserialize_health_checks")]
    pub verdicts: BTreeMap<String, Vec<Probe>>,
    /// The probes on this host that feed no health check, for the metrics that alerts use.
    #[serde(default)]
    pub others: Vec<Probe>,
    /// Probe readings that are exported as separate metrics.
    #[serde(default)]
    pub metrics: Vec<Metric>,
}

/// Deserializes the health checks. Ignores values that are not probe lists, which another version may have written.
fn deserialize_health_checks<'de, D: Deserializer<'de>>(rest: D) -> Result<BTreeMap<String, Vec<Probe>>, D::Error> {
    let rest = BTreeMap::<String, serde_json::Value>::deserialize(rest)?;
    Ok(rest.into_iter().filter_map(|(name, value)| Some((name, serde_json::from_value(value).ok()?))).collect())
}

/// A probe reading that is exported as a metric.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Metric {
    pub component: String,
    pub name: String,
    pub help: String,
    pub reading: String,
}

/// A candidate in the writer election, with its address in Galera.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Writer {
    pub name: String,
    pub address: IpAddr,
}

/// Reserved access to the local server, which clients cannot exhaust: a port with its own connection limit and
/// certificate authentication.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReservedAccess {
    pub address: SocketAddr,
    pub account: String,
    pub ca: PathBuf,
    pub certificate: PathBuf,
    pub key: PathBuf,
}

/// The endpoints and client credentials for etcd.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EtcdAccess {
    pub endpoints: Vec<SocketAddr>,
    pub ca: PathBuf,
    pub certificate: PathBuf,
    pub key: PathBuf,
}

impl EtcdAccess {
    /// Access to a single member.
    pub fn for_member(address: SocketAddr, ca: &Path, certificate: &Path, key: &Path) -> Self {
        let [ca, certificate, key] = [ca, certificate, key].map(Path::to_owned);
        Self { endpoints: vec![address], ca, certificate, key }
    }
}

/// The replication configuration of one database host.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Replication {
    pub settings: Settings,
    #[serde(default, skip_serializing_if = "model::Durability::is_default")]
    pub durability: model::Durability,
    /// Each database host's `server_id`.
    pub server_ids: BTreeMap<String, u32>,
    /// The address of each database host's server and agent.
    pub addresses: BTreeMap<String, IpAddr>,
    pub etcd: EtcdAccess,
    /// The primary's virtual IP; `None` if clients find it in another way.
    #[serde(default)]
    pub vip: Option<Vip>,
    /// Former virtual IPs, held until all names point to the new one.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub former_vips: Vec<Vip>,
    /// For each of these virtual IPs on a service network, the host's address there.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub service_addresses: BTreeMap<IpAddr, IpAddr>,
    /// The port for clients.
    pub port: u16,
    /// The port for replicas.
    pub replication_port: u16,
    /// The port on which agents transfer copies of the data.
    pub copy_port: u16,
    pub unit: String,
    pub data_dir: PathBuf,
}

/// A virtual IP of the primary.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Vip {
    pub address: IpAddr,
    pub prefix: u8,
    pub interface: String,
}

/// The reachability checks that agents run against each other's published ports.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReachabilityConfig {
    /// The hosts whose agents exchange their results.
    #[serde(default)]
    pub witnesses: Vec<Witness>,
    /// The elections whose candidates are probed.
    #[serde(default)]
    pub choices: Vec<ElectionGroup>,
    /// The addresses that clients use.
    #[serde(default)]
    pub published: Vec<PublishedAddress>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Witness {
    pub host: String,
    pub agent: SocketAddr,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PublishedAddress {
    pub name: String,
    pub address: SocketAddr,
}

impl ReachabilityConfig {
    /// The elections in which a host is a candidate.
    pub fn elections_of(&self, host: &str) -> Vec<ElectionGroup> {
        self.choices.iter().filter(|c| c.candidates.iter().any(|c| c.host == host)).cloned().collect()
    }

    /// All probed addresses.
    pub fn probe_endpoints(&self) -> BTreeSet<SocketAddr> {
        let candidates = self.choices.iter().flat_map(|c| &c.candidates).flat_map(|c| &c.doors);
        let published = self.published.iter().map(|p| &p.address);
        candidates.chain(published).chain(self.witnesses.iter().map(|w| &w.agent)).copied().collect()
    }
}

/// Configuration of the daemon that recovers Galera after a full outage.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GaleraRecoveryConfig {
    pub host: String,
    /// All members, in the cluster file's order.
    pub members: Vec<String>,
    pub etcd: EtcdAccess,
    /// The flag file that makes the unit's next start bootstrap the group.
    pub flag: PathBuf,
    /// The content of the flag file.
    pub lead: String,
    /// See [`model::Galera::applier_threads`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub applier_threads: Option<u32>,
}

/// A configuration as pretty-printed JSON, sorted by key.
pub fn to_json(configuration: &impl Serialize) -> String {
    let text = serde_json::to_value(configuration).and_then(|value| serde_json::to_string_pretty(&value));
    text.map_or_else(|error| error.to_string(), |text| text + "\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    /// During an upgrade, the binary may read the file of an older or newer version.
    #[test]
    fn health_checks_are_parsed_despite_unknown_keys() {
        let text = r#"{"host":"a","listen":"10.0.0.1:9346","gateway":[],"later":{"x":1}}"#;
        let config: Config = serde_json::from_str(text).unwrap();
        assert_eq!(config.verdicts.keys().collect::<Vec<_>>(), ["gateway"]);
        assert_eq!(serde_json::from_str::<Config>(&super::to_json(&config)).unwrap(), config);
    }
}
