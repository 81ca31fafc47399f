//! Cloudpods installed by its Helm chart on Quorate's Kubernetes. This edition manages other clouds and runs no virtual
//! machines.

use minijinja::context;
use model::{Cluster, EndpointKind};
use secret::Secret;
use serde_json::json;
use wire::{Note, shell};

use super::installer::installer_host;
use super::replicas::anti_affinity;
use super::site::{Handover, Site, quoting_warning, yaml_string};
use crate::shared::database::accounts::INSTALLER as ACCOUNT;
use crate::shared::render;

const FILE: &str = "cloudpods-values.yaml";
const CHART: &str = "charts/cloudpods";
pub(super) const NAMESPACE: &str = "onecloud";
/// The name of the console's Service. The chart prefixes all names with the release name.
pub(super) const WEB_SERVICE: &str = "default-cloudpods-web";

pub(super) fn prepare(site: Site<'_>, version: &str) -> Result<Handover, Note> {
    let cluster = site.cluster;
    let (endpoint, database) = (site.endpoint(model::CONTROL)?, site.login(ACCOUNT)?);
    let address = site.address(endpoint);
    // kube-proxy on the node that holds the address forwards port 443 to the console, so no ingress controller is
    // needed.
    let direct = matches!(endpoint.kind, EndpointKind::Vip(_) | EndpointKind::Host { .. });
    let content = render(
        include_str!("cloudpods-values.yaml.j2"),
        context! {
            cluster => cluster.name.as_str(), version => yaml_string(version), endpoint => yaml_string(&address),
            ingress => (!direct).to_string(),
            host => yaml_string(&database.host), port => database.port, user => yaml_string(database.user),
            password => yaml_string(database.password.expose()),
        },
    );
    let (release, values) =
        (format!("default {CHART} -n {NAMESPACE}"), format!("-f {CHART}/values-prod.yaml -f {FILE}"));
    let install = format!("helm install {release} --create-namespace \\\n  {values}");
    let kubectl = format!("kubectl -n {NAMESPACE}");
    // The OnecloudCluster is a hook, which Helm would delete and recreate together with everything that it owns.
    let upgrade = format!(
        "helm upgrade {release} --no-hooks \\\n  {values}\n\
        helm template {release} --show-only templates/cluster.yaml \\\n  {values} |\n  \
        {kubectl} apply --server-side --force-conflicts -f -"
    );
    let expose = format!(
        "until {kubectl} get service {WEB_SERVICE}; do sleep 10; done\n\
        {kubectl} expose service {WEB_SERVICE} --name console --labels app=console --port 443 --external-ip {address}"
    );
    let climc = [
        "user-create --enabled --password PASSWORD admin",
        "user-update --allow-web-console admin",
        "project-add-user system admin admin",
    ];
    let admin =
        climc.map(|args| format!("{kubectl} exec deployment/default-cloudpods-climc -- climc {args}")).join("\n");
    let steps = [
        Note::new("handover-chart-ready").with("host", &installer_host(cluster)?.name).with("version", version),
        etcd_step(cluster),
        Note::new("handover-chart-install").with("lines", install),
        if direct {
            Note::new("handover-chart-expose").with("lines", expose)
        } else {
            Note::new("handover-chart-ingress")
        }
        .with("address", &address),
        Note::new("handover-chart-admin").with("lines", admin),
        console_replicas_step("default-cloudpods", cluster.workers().len()),
        Note::new("handover-chart-upgrade").with("lines", upgrade),
    ];
    let steps = quoting_warning(&database).into_iter().chain(steps).collect();
    Ok(Handover { files: vec![(FILE, Secret::new(content))], steps })
}

/// The step that replicates Cloudpods' web server and API gateway. Its operator reverts changes to the Deployments, but
/// follows the OnecloudCluster called `name`.
pub(super) fn console_replicas_step(name: &str, nodes: usize) -> Note {
    if nodes < 2 {
        return Note::new("handover-console-one-node");
    }
    let patch = |(key, app): (&str, &str)| {
        let spec = json!({ "spec": { key: { "affinity": anti_affinity("app", app, nodes), "replicas": 2 } } });
        format!(
            "kubectl -n {NAMESPACE} patch onecloudcluster {name} --type merge -p {}",
            shell::quote(&spec.to_string())
        )
    };
    let lines = [("web", "web"), ("apiGateway", "apigateway")].map(patch).join("\n");
    Note::new("handover-cloudpods-console").with("lines", lines)
}

/// The step for Cloudpods' own etcd. Its operator counts nodes by a label that Kubernetes no longer sets, and its
/// members do not tolerate the control plane taint.
fn etcd_step(cluster: &Cluster) -> Note {
    let workers: Vec<_> = cluster.workers().into_iter().map(|host| host.name.as_str()).collect();
    let label = |three: &[&str]| format!("kubectl label node {} node-role.kubernetes.io/master=", three.join(" "));
    match workers.get(..3) {
        Some(three) => Note::new("handover-chart-etcd").with("lines", label(three)),
        None => Note::new("handover-chart-one-etcd"),
    }
}
