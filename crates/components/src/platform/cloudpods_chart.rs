//! Cloudpods by its Helm chart, on Quorate's Kubernetes: the edition that manages other clouds, and runs no virtual machines.

use minijinja::context;
use model::EndpointKind;
use secret::Secret;
use wire::Note;

use super::cloudpods::ACCOUNT;
use super::handover::{Handover, Site, first, text, unquoted};
use super::provisioner;
use crate::render::render;

const FILE: &str = "cloudpods-values.yaml";
pub(super) const NAMESPACE: &str = "onecloud";
/// Of the console's pods. The chart begins all names with that of its release.
pub(super) const WEB: &str = "default-cloudpods-web";

pub(super) fn prepare(site: Site<'_>, version: &str) -> Result<Handover, Note> {
    let cluster = site.cluster;
    let (endpoint, database) = (site.endpoint(model::CONTROL)?, site.login(ACCOUNT)?);
    let (address, export) = (site.address(endpoint), crate::storage::for_containers(cluster));
    // kube-proxy on the master that has the address leads its port 443 to the console, which so needs no ingress controller.
    let direct = matches!(endpoint.kind, EndpointKind::Vip(_) | EndpointKind::Host { .. });
    let content = render(
        include_str!("cloudpods-values.yaml.j2"),
        context! {
            cluster => cluster.name.as_str(), version => text(version), endpoint => text(&address),
            class => export.as_ref().map(|_| provisioner::CLASS), ingress => (!direct).to_string(),
            host => text(&database.host), port => database.port, user => text(database.user),
            password => text(database.password.expose()),
        },
    );
    let install = format!("helm install default charts/cloudpods -n {NAMESPACE} --create-namespace -f {FILE}");
    let kubectl = format!("kubectl -n {NAMESPACE}");
    let expose = format!(
        "until {kubectl} get service {WEB}; do sleep 10; done\n\
        {kubectl} expose service {WEB} --name console --labels app=console --external-ip {address}"
    );
    let admin = format!(
        "{kubectl} exec -it deployment/default-cloudpods-climc -- sh\n\
        climc user-create --enabled --password PASSWORD admin\n\
        climc user-update --allow-web-console admin\n\
        climc project-add-user system admin admin"
    );
    let steps = [
        Note::new("handover-chart-ready").with("host", &first(cluster)?.name).with("version", version),
        export.map_or_else(|| Note::new("handover-chart-local"), |export| provisioner::step(&export, "known")),
        Note::new("handover-chart-install").with("lines", install),
        if direct {
            Note::new("handover-chart-expose").with("lines", expose)
        } else {
            Note::new("handover-chart-ingress")
        }
        .with("address", &address),
        Note::new("handover-chart-admin").with("lines", admin),
    ];
    let steps = unquoted(&database).into_iter().chain(steps).collect();
    Ok(Handover { files: vec![(FILE, Secret::new(content))], steps })
}
