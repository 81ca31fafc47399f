//! DCE 5 (DCE-5 to DCE-10, DCE-15): one installer file for the bootstrap host, and a mirrored one for its standby.

use std::net::IpAddr;

use minijinja::context;
use model::{Cluster, EndpointKind, Host, Role};
use secret::Secret;
use wire::{Note, shell};

use super::installer::{installer_host, is_node};
use super::network_ranges;
use super::site::{Handover, Site, yaml_string};
use crate::shared::{addresses, render};

const FILE: &str = "clusterConfig.yaml";
const STANDBY_FILE: &str = "clusterConfig-standby.yaml";
/// The endpoint to which other clusters send their metrics and logs.
pub(super) const INSIGHT_ENDPOINT: &str = "insight";

/// The address that MetalLB announces for an endpoint.
fn announced_address(cluster: &Cluster, endpoint: &str) -> Option<String> {
    let EndpointKind::External { address } = &cluster.endpoint(endpoint)?.kind else { return None };
    let address: IpAddr = address.parse().ok()?;
    Some(yaml_string(format!("{address}/{}", if address.is_ipv4() { 32 } else { 128 })))
}

pub(super) fn prepare(site: Site<'_>) -> Result<Handover, Note> {
    let cluster = site.cluster;
    let (primary, pair) = (installer_host(cluster)?, cluster.with_role(Role::Bootstrap));
    if pair.len() > 2 {
        return Err(Note::new("handover-dce-hosts"));
    }
    if is_node(cluster, primary) {
        return Err(Note::new("handover-dce-primary").with("host", &primary.name));
    }
    let endpoint = site.endpoint(model::BOOTSTRAP)?;
    let [images, charts, files, console] = model::bootstrap_ports(&endpoint.ports).unwrap_or_default();
    let offline = cluster.offline.as_ref().ok_or_else(|| Note::new("handover-dce-offline"))?;
    let balancer = announced_address(cluster, model::PLATFORM).zip(announced_address(cluster, INSIGHT_ENDPOINT));
    if balancer.is_none() && cluster.endpoint(INSIGHT_ENDPOINT).is_some() {
        return Err(Note::new("handover-dce-metallb"));
    }
    let node = |host: &Host| {
        context! { name => yaml_string(&host.name), address => yaml_string(host.address), user => yaml_string(&host.ssh.user), port => yaml_string(host.ssh.port) }
    };
    let (masters, workers): (Vec<&Host>, Vec<&Host>) = cluster
        .hosts
        .iter()
        .filter(|host| is_node(cluster, host))
        .partition(|host| host.roles.contains(&Role::Control));
    let nodes = |hosts: &[&Host]| hosts.iter().map(|host| node(host)).collect::<Vec<_>>();
    let file = |host: &Host, registry_name: String, alias: String| {
        let values = context! {
            cluster => yaml_string(&cluster.name), host => host.name.as_str(), known_as => yaml_string(registry_name), also => yaml_string(alias),
            images, charts, files, console, balancer => balancer.clone(), masters => nodes(&masters), workers => nodes(&workers),
            ranges => network_ranges::alternative_to(network_ranges::DCE, cluster),
            directory => yaml_string(&offline.directory), iso => yaml_string(&offline.iso), packages => yaml_string(&offline.packages),
        };
        Secret::new(render(include_str!("dce.yaml.j2"), values))
    };
    let name = addresses::preferred_name(cluster, endpoint);
    let mut files = vec![(FILE, file(primary, name.clone(), primary.address.to_string()))];
    let directory = shell::quote(&offline.directory);
    let install =
        |file: &str| format!("{directory}/dce5-installer cluster-create -c {file} -m {directory}/sample/manifest.yaml");
    let mut steps = Vec::new();
    if matches!(endpoint.kind, EndpointKind::Dns { .. }) {
        steps.push(Note::new("handover-dce-dns").with("name", &name).with("address", primary.address));
    }
    steps.push(Note::new("handover-dce").with("host", &primary.name).with("lines", install(FILE)));
    let mut upgrades = format!("{} -u tinder", install(FILE));
    if let Some(standby) = pair.get(1) {
        files.push((STANDBY_FILE, file(standby, standby.address.to_string(), name.clone())));
        let (iso, packages) = (shell::quote(&offline.iso), shell::quote(&offline.packages));
        let checksum = format!(
            "find {directory} {iso} {packages} -type f -print0 | LC_ALL=C sort -z | xargs -0 sha256sum | sha256sum"
        );
        steps.insert(
            0,
            Note::new("handover-dce-copy")
                .with("host", &primary.name)
                .with("standby", &standby.name)
                .with("lines", checksum),
        );
        // Without `-j`, which limits its steps, the installer would install the cluster a second time.
        let standby_install = format!("{} -j 1,2,3,4,5", install(STANDBY_FILE));
        steps.push(Note::new("handover-dce-standby").with("host", &standby.name).with("lines", standby_install));
        upgrades += &format!("\n{} -u tinder", install(STANDBY_FILE));
    }
    steps.push(Note::new("handover-dce-upgrade").with("host", &primary.name).with("lines", upgrades));
    Ok(Handover { files, steps })
}
