//! An external database: creates its missing schemas, and probes it from every control host.
//!
//! [`crate::outside`] models its failure as an event outside the cluster. These probes detect that event.

pub mod version;

use model::{Cluster, DatabaseTls, Host, Role};
use wire::query::{self, Query};
use wire::{ExternalError, ExternalFacts, Note, Probe, ProbeKind, Resource, reading};

use super::mode;
use crate::component::*;
use crate::shared::credentials::AGENT_ACCOUNT;
use crate::shared::ids::{self, EXTERNAL as ID};
use crate::shared::secret_resource;

pub struct External;
declare_component!(External, DESCRIPTOR, [Monitoring]);

/// Read by the probe, as root and as the agent.
const PASSWORD_FILE: &str = "/etc/quorate/external-database.password";
/// Read by the probe if the server's certificate is verified.
pub const CA_FILE: &str = "/etc/quorate/external-database-ca.crt";

/// The state of the server as one host sees it, or why the host cannot use it.
pub type ExternalQueryResult = Result<Box<ExternalFacts>, ExternalError>;

/// The preflight query for a host that uses the external database.
pub(crate) fn query(cluster: &Cluster, host: &Host) -> Option<Query<ExternalQueryResult>> {
    let server = mode::external(cluster)?;
    let runs_here = External.hosts(cluster).iter().any(|h| h.name == host.name);
    let schemas = || cluster.database.iter().flat_map(|d| &d.schemas).map(|s| s.name.clone()).collect();
    runs_here.then(|| query::external(server, schemas()))
}

/// The password and the CA for the probe, readable by the agent and root.
pub(crate) fn probe_files(cluster: &Cluster, host: &Host) -> Vec<Resource> {
    let is_here = || External.hosts(cluster).iter().any(|h| h.name == host.name);
    let Some(server) = mode::external(cluster).filter(|_| is_here()) else { return vec![] };
    let file = |path: &str, secret: &str| secret_resource(path, AGENT_ACCOUNT, 0o640, secret, vec![], vec![]);
    let ca = server.verify.map(|_| file(CA_FILE, DatabaseTls::CA_SECRET));
    [file(PASSWORD_FILE, &server.user)].into_iter().chain(ca).collect()
}

const DESCRIPTOR: Descriptor = Descriptor {
    messages: Messages { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") },
    order: Order { before_everywhere: &[ids::SERVICE], ..Order::ANY },
    ..Descriptor::stateless(ID, Rollout::NonDisruptive)
};

impl Component for External {
    /// The control hosts, or all hosts if there are none.
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        if mode::external(cluster).is_none() {
            return vec![];
        }
        let control = cluster.with_role(Role::Control);
        if control.is_empty() { cluster.hosts.iter().collect() } else { control }
    }

    fn cluster_resources(&self, view: ClusterFacts<'_>) -> Option<ClusterResources> {
        let server = mode::external(view.cluster)?;
        let database = view.cluster.database.as_ref()?;
        let through = self.hosts(view.cluster).into_iter().find(|h| view.facts.contains_key(&h.name))?;
        let resources = database.schemas.iter().map(|schema| Resource::ExternalSchema {
            server: server.clone(),
            name: schema.name.clone(),
            charset: schema.charset.as_str().to_owned(),
            collation: schema.collation.clone(),
        });
        Some(ClusterResources { via_host: through.name.clone(), resources: resources.collect() })
    }
}

impl Monitoring for External {
    fn probes(&self, cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        let kind = |server| ProbeKind::External { server, password_file: PASSWORD_FILE.into() };
        let probe = |server| Probe { component: ID.to_owned(), name: "writable".to_owned(), kind: kind(server) };
        mode::external(cluster).map(probe).into_iter().collect()
    }

    fn remarks(&self, cluster: &Cluster, reports: &Reports) -> Vec<Note> {
        let mut own = reports.values().flatten().filter(|report| report.component == ID);
        let is_unencrypted = own.any(|report| report.flag(reading::ENCRYPTED) == Some(false));
        let server = mode::external(cluster).filter(|server| is_unencrypted && server.tls.is_none());
        server
            .map(|server| Note::new("preflight-external-plain").with("database", server.host_port()))
            .into_iter()
            .collect()
    }
}
