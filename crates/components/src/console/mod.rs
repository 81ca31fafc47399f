//! The read-only web console on the control hosts.
//!
//! It has no rules and feeds no health check, so it counts towards no capability and never moves a virtual IP. Its
//! keys belong to server certificates, which etcd and the database do not accept from a client.

use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use minijinja::context;
use model::{Cluster, Endpoint, Host, HostName, Role, Vip};
use serde::{Deserialize, Serialize};
use wire::resource::Certificate;
use wire::{Note, Probe, ProbeKind, Resource, UnitEffect};

use crate::component::*;
use crate::shared::ids::{self, CONSOLE as ID};
use crate::shared::{
    Catalog, addresses, agent_config, credentials, directory, plain_file, probe, render, secret_resource,
    site_certificate, trigger, unit_with_file,
};
use crate::{identity, notify};

pub(crate) struct Console(pub Catalog);
declare_component!(Console, DESCRIPTOR, [Preflight, Membership, Monitoring]);

const UNIT: &str = "quorate-console.service";
const ACCOUNT: &str = "quorate-console";
const DIRECTORY: &str = "/etc/quorate/console";
const CONFIGURATION: &str = "/etc/quorate/console/config.json";
pub const PASSWORD_FILE: &str = "/etc/quorate/console/password";
/// The certificate with which the console authenticates to agents. It is also served to browsers, unless the operator
/// supplies a certificate.
pub const CERTIFICATE: &str = "/etc/quorate/console/console.crt";
pub const KEY: &str = "/etc/quorate/console/console.key";
/// The operator's certificate for browsers, with its key. It is outside [`DIRECTORY`], from which it would never be
/// removed.
pub const SITE_CERTIFICATE: &str = "/etc/quorate/console-site.pem";
/// The operator's certificate chain, without the key.
pub const SITE_CHAIN: &str = "/etc/quorate/console-site-public.pem";
/// Agents recognise a console's certificate by this prefix of its common name.
pub const COMMON_NAME_PREFIX: &str = "console.";

const SITE_EXPIRY_METRIC: Metric = Metric {
    name: "quorate_console_certificate_seconds",
    help: "Seconds until the user-provided certificate of this web console expires.",
    reading: site_certificate::SECONDS_LEFT,
};

/// The server's configuration. It is world-readable.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Config {
    pub host: HostName,
    pub port: u16,
    /// The names and addresses at which this host serves the console, besides those in the operator's certificate.
    pub names: BTreeSet<String>,
    pub cluster: Cluster,
}

/// The CAs by which consoles and agents verify each other. The engines' CA files omit the CA for external clients.
pub fn trusted_roots() -> PathBuf {
    Path::new(identity::DIR).join("ca.crt")
}

pub fn hosts(cluster: &Cluster) -> Vec<&Host> {
    if cluster.console.is_some() { cluster.with_role(Role::Control) } else { vec![] }
}

fn shared_vip(cluster: &Cluster) -> Option<(&Endpoint, &Vip)> {
    let name = cluster.console.as_ref()?.endpoint.as_ref()?;
    cluster.vips().find(|(endpoint, _)| endpoint.name == *name && !endpoint.former)
}

/// The console's URLs: at the virtual IP first, if there is one, and then at each host.
pub fn urls(cluster: &Cluster) -> Vec<String> {
    let vip = shared_vip(cluster).map(|(_, vip)| vip.address);
    let addresses = vip.into_iter().chain(hosts(cluster).into_iter().map(|host| host.address));
    addresses.map(|address| format!("https://{}", SocketAddr::new(address, port(cluster)))).collect()
}

fn port(cluster: &Cluster) -> u16 {
    cluster.console.as_ref().map_or(model::Console::DEFAULT_PORT, |console| console.port)
}

fn names(at: HostFacts<'_>) -> BTreeSet<String> {
    let mut names = credentials::subject_alt_names(at);
    if let Some((endpoint, vip)) = shared_vip(at.cluster) {
        names.extend([vip.address.to_string(), addresses::endpoint_name(at.cluster, &endpoint.name)]);
        names.extend(endpoint.names.iter().cloned());
    }
    names.iter().map(|name| name.to_lowercase()).collect()
}

/// The first host on which another component listens on the console's port.
pub(crate) fn port_conflict(catalog: Catalog, cluster: &Cluster) -> Option<(&Host, Note)> {
    hosts(cluster).into_iter().find_map(|host| Some((host, port_conflict_on(catalog, cluster, host)?)))
}

fn port_conflict_on(catalog: Catalog, cluster: &Cluster, host: &Host) -> Option<Note> {
    let wanted = port(cluster);
    let is_wanted = |port: &Port| matches!(port, Port::Tcp(port, _) | Port::ExternalTcp(port, _) if *port == wanted);
    let other =
        catalog.on_host(cluster, host).find(|c| c.id() != ID && c.ports(cluster, host).iter().any(is_wanted))?;
    Some(Note::new("console-port-clash").with("port", wanted).with("component", other.id()))
}

const DESCRIPTOR: Descriptor = Descriptor {
    messages: Messages { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") },
    // The agent's steps install the binary. The console is not part of them, because the guard may refuse to disrupt an
    // agent. Instead, the server restarts itself when the binary changes.
    order: Order { after: &[ids::IDENTITY, ids::AGENT], ..Order::ANY },
    processes: &["quorate"],
    metrics: &[SITE_EXPIRY_METRIC],
    ..Descriptor::stateless(ID, Rollout::OneByOne)
};

impl Component for Console {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        hosts(cluster)
    }

    fn desired(&self, at: HostFacts<'_>) -> Vec<Resource> {
        let restart = || trigger(UNIT, UnitEffect::Restart);
        let (host, port) = (at.host.name.clone(), port(at.cluster));
        let common_name = format!("{COMMON_NAME_PREFIX}{host}.{}", at.cluster.name);
        let certificate = credentials::certificate(at, (DIRECTORY, "console"), ACCOUNT, common_name, restart());
        let config = Config { host, port, names: names(at), cluster: notify::redacted(at.cluster) };
        let subjects = config.names.iter().cloned().collect();
        let unit = render(
            include_str!("quorate-console.service.j2"),
            context! { program => wire::PROGRAM, configuration => CONFIGURATION, account => ACCOUNT, port },
        );
        let mut resources = vec![
            Resource::User { name: ACCOUNT.to_owned() },
            // The agent reads the certificate to report its expiry.
            directory(DIRECTORY, "root", "root", 0o755),
            Resource::Certificate(Certificate { subjects, serves_only: true, ..certificate }),
            secret_resource(PASSWORD_FILE, ACCOUNT, 0o640, model::Console::PASSWORD_SECRET, vec![], restart()),
        ];
        if let Some(site) = at.cluster.console_certificate() {
            resources.extend(site_certificate::files(site, (SITE_CERTIFICATE, SITE_CHAIN), Some(ACCOUNT), restart()));
        }
        resources.push(plain_file(CONFIGURATION, agent_config::to_json(&config), restart()));
        resources.extend(unit_with_file(UNIT, unit, UnitEffect::Restart));
        resources
    }

    fn ports(&self, cluster: &Cluster, _host: &Host) -> Vec<Port> {
        vec![Port::Tcp(port(cluster), Caller::Clients)]
    }

    fn secrets(&self, cluster: &Cluster) -> Vec<&'static str> {
        cluster.console.iter().map(|_| model::Console::PASSWORD_SECRET).collect()
    }
}

impl Preflight for Console {
    fn file_findings(&self, cluster: &Cluster) -> Vec<(Severity, Note)> {
        if hosts(cluster).len() < 2 {
            return vec![];
        }
        let needs_quorum = |endpoint: &Endpoint| match self.0.endpoint_capability(endpoint) {
            Capability::Database | Capability::Reads => true,
            Capability::Control => cluster.kubernetes.is_some(),
            _ => false,
        };
        let note = match shared_vip(cluster) {
            None => Note::new("console-no-vip"),
            Some((endpoint, _)) if needs_quorum(endpoint) => {
                Note::new("console-vip-needs-quorum").with("endpoint", &endpoint.name)
            }
            Some(_) => return vec![],
        };
        vec![(Severity::Warning, note)]
    }
}

impl Membership for Console {
    fn plan(&self, view: ClusterFacts<'_>) -> MembershipPlan {
        let refusal =
            |host: &Host| Some((host.name.clone(), Start::Refused(port_conflict_on(self.0, view.cluster, host)?)));
        MembershipPlan { starts: hosts(view.cluster).into_iter().filter_map(refusal).collect(), ..Default::default() }
    }
}

impl Monitoring for Console {
    fn probes(&self, cluster: &Cluster, host: &Host) -> Vec<Probe> {
        let expiry = |_| probe(ID, "certificate", ProbeKind::Expiry { certificate: SITE_CHAIN.into() });
        self.readiness_probes(cluster, host).into_iter().chain(cluster.console_certificate().map(expiry)).collect()
    }

    /// Omits the expiry probe: an expired certificate must not block the replacement of a host.
    fn readiness_probes(&self, cluster: &Cluster, host: &Host) -> Vec<Probe> {
        vec![
            probe(ID, "runs", ProbeKind::Unit { unit: UNIT.to_owned() }),
            probe(ID, "listens", ProbeKind::Listens { address: SocketAddr::new(host.address, port(cluster)) }),
        ]
    }

    fn agent_probes(&self, cluster: &Cluster, host: &Host) -> Vec<(Option<HealthCheck>, Probe)> {
        self.probes(cluster, host).into_iter().map(|probe| (None, probe)).collect()
    }

    fn has_member_alerts(&self, _cluster: &Cluster, _host: &Host) -> bool {
        false
    }

    fn alert_rules(&self, cluster: &Cluster) -> Vec<AlertRule> {
        let expression = format!("quorate_probe_ok{{component=\"{ID}\",name=\"runs\"}} == 0");
        let rule = AlertRule::warning("down", 120, expression);
        let expiry = cluster.console_certificate().map(|_| site_certificate::alert(&SITE_EXPIRY_METRIC));
        cluster.console.as_ref().map(|_| rule).into_iter().chain(expiry).collect()
    }

    fn remarks(&self, _cluster: &Cluster, reports: &Reports) -> Vec<Note> {
        let own = reports.values().flatten().filter(|report| report.component == ID);
        own.filter_map(|report| site_certificate::expiry_note(report, Note::new("console-tls-expiring"))).collect()
    }
}
