//! What the daemons on each host are told, in `agent.json` and `galera-recover.json`: written by these components, read by
//! the daemons.

use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};

use failover::Settings;
use serde::{Deserialize, Deserializer, Serialize};
use wire::Probe;
use wire::link::MonitoredLink;
use wire::reach::Choice;
use wire::registry::WitnessSettings;

/// The agent's configuration.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Config {
    /// This host's name.
    pub host: String,
    /// The cluster's name, for the metrics.
    #[serde(default)]
    pub cluster: String,
    /// Where the agents, load balancers and operators of other hosts reach it; the loopback address is added.
    pub listen: SocketAddr,
    /// The local database's probe; empty where there is none.
    #[serde(default)]
    pub database: Vec<Probe>,
    /// The hosts among which one writer is agreed on, those first in the list sooner; empty without a group.
    #[serde(default)]
    pub writers: Vec<Writer>,
    /// This host's part in a replicated database; `None` where there is none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replication: Option<Replication>,
    /// What the agents try of each other's published ports; `None` where this one takes no part.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reach: Option<Reach>,
    /// The links of a host with service networks.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub links: Vec<MonitoredLink>,
    /// The agents to which this one measures the network, by host.
    #[serde(default, rename = "networkPeers", skip_serializing_if = "BTreeMap::is_empty")]
    pub network_peers: BTreeMap<String, SocketAddr>,
    /// By which the agent reaches its database when clients have taken all other connections.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reserve: Option<Reserve>,
    /// The bootstrap pair whose uploads this host records.
    #[serde(default, rename = "bootstrapWitness", skip_serializing_if = "Option::is_none")]
    pub bootstrap_witness: Option<WitnessSettings>,
    /// Every other verdict, each under its name.
    #[serde(flatten, deserialize_with = "lists_of_probes")]
    pub verdicts: BTreeMap<String, Vec<Probe>>,
    /// Everything else that runs here, for the metrics that alerts rest on.
    #[serde(default)]
    pub others: Vec<Probe>,
    /// Readings of these probes that are metrics of their own.
    #[serde(default)]
    pub metrics: Vec<Metric>,
}

/// What else there is may be another version's.
fn lists_of_probes<'de, D: Deserializer<'de>>(rest: D) -> Result<BTreeMap<String, Vec<Probe>>, D::Error> {
    let rest = BTreeMap::<String, serde_json::Value>::deserialize(rest)?;
    Ok(rest.into_iter().filter_map(|(name, value)| Some((name, serde_json::from_value(value).ok()?))).collect())
}

/// A number that a component's probes read.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Metric {
    pub component: String,
    pub name: String,
    pub help: String,
    pub reading: String,
}

/// A host whose database may become the writer, and the address under which Galera knows it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Writer {
    pub name: String,
    pub address: IpAddr,
}

/// The way to the local server that its clients cannot take: a port with connections of its own, where whoever comes proves
/// himself by his certificate.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Reserve {
    pub address: SocketAddr,
    pub account: String,
    pub ca: PathBuf,
    pub certificate: PathBuf,
    pub key: PathBuf,
}

/// How etcd is reached, and with which certificate.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Access {
    pub endpoints: Vec<SocketAddr>,
    pub ca: PathBuf,
    pub certificate: PathBuf,
    pub key: PathBuf,
}

impl Access {
    /// The way to one member alone.
    pub fn one(address: SocketAddr, ca: &Path, certificate: &Path, key: &Path) -> Self {
        let [ca, certificate, key] = [ca, certificate, key].map(Path::to_owned);
        Self { endpoints: vec![address], ca, certificate, key }
    }
}

/// A database host's part in the replication.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Replication {
    /// The protocol's own settings.
    pub settings: Settings,
    #[serde(default, skip_serializing_if = "model::Durability::is_default")]
    pub durability: model::Durability,
    /// Each database host's `server_id`.
    pub server_ids: BTreeMap<String, u32>,
    /// Where each database host's server and agent are reached by the others.
    pub addresses: BTreeMap<String, IpAddr>,
    pub etcd: Access,
    /// The address that the primary holds; `None` where clients find it in another way.
    #[serde(default)]
    pub vip: Option<Vip>,
    /// Held beside it until all names have moved on.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub former_vips: Vec<Vip>,
    /// For each of these on a service network, the host's address there.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub service_addresses: BTreeMap<IpAddr, IpAddr>,
    /// Where clients reach the server.
    pub port: u16,
    /// Where replicas reach it.
    pub replication_port: u16,
    /// Where the agents give copies of the data to each other.
    pub copy_port: u16,
    /// The server's unit.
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

/// What the agents try of each other's published ports.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Reach {
    /// Whose agents tell each other what they reach.
    #[serde(default)]
    pub witnesses: Vec<Witness>,
    #[serde(default)]
    pub choices: Vec<Choice>,
    /// Where clients come.
    #[serde(default)]
    pub published: Vec<Place>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Witness {
    pub host: String,
    pub agent: SocketAddr,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Place {
    pub name: String,
    pub address: SocketAddr,
}

impl Reach {
    /// The choices that a host is a candidate of.
    pub fn choices_of(&self, host: &str) -> Vec<Choice> {
        self.choices.iter().filter(|c| c.candidates.iter().any(|c| c.host == host)).cloned().collect()
    }

    /// All that is tried.
    pub fn doors(&self) -> BTreeSet<SocketAddr> {
        let candidates = self.choices.iter().flat_map(|c| &c.candidates).flat_map(|c| &c.doors);
        let places = self.published.iter().map(|p| &p.address);
        candidates.chain(places).chain(self.witnesses.iter().map(|w| &w.agent)).copied().collect()
    }
}

/// What the daemon is told that recovers Galera after a full outage.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Recovery {
    pub host: String,
    /// All members, in the cluster file's order.
    pub members: Vec<String>,
    pub etcd: Access,
    /// The file that makes the unit's next start the first of its group, and what must stand in it.
    pub flag: PathBuf,
    pub lead: String,
}

/// A configuration as its file holds it, by the names of its keys.
pub fn text(configuration: &impl Serialize) -> String {
    let text = serde_json::to_value(configuration).and_then(|value| serde_json::to_string_pretty(&value));
    text.map_or_else(|error| error.to_string(), |text| text + "\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    /// While hosts are brought to another version, its program reads the file of the one before, or after.
    #[test]
    fn verdicts_are_read_beside_what_another_version_writes() {
        let text = r#"{"host":"a","listen":"10.0.0.1:9346","gateway":[],"later":{"x":1}}"#;
        let config: Config = serde_json::from_str(text).unwrap();
        assert_eq!(config.verdicts.keys().collect::<Vec<_>>(), ["gateway"]);
        assert_eq!(serde_json::from_str::<Config>(&super::text(&config)).unwrap(), config);
    }
}
