//! Cloudpods installed by ocboot (CP-2 to CP-5, CP-12, CP-15): one file that lists its primary master, the other
//! masters and the workers.

use minijinja::context;
use model::{EndpointKind, Host, Owner, Platform, Role};
use secret::Secret;
use wire::Note;

use super::installer::installer_host;
use super::site::{Handover, Site, quoting_warning, yaml_string};
use super::{cloudpods_chart, network_ranges};
use crate::shared::database::accounts::INSTALLER as ACCOUNT;
use crate::shared::render;

const FILE: &str = "config.yml";
/// Earlier versions installed each master manually.
const MIN_VERSION: (u32, u32) = (3, 4);
/// The first version that starts ocboot with a shell script.
pub(super) const SHELL_SCRIPT_SINCE: (u32, u32) = (3, 11);

/// Whether ocboot installs k3s instead of Kubernetes 1.15, which is the default after 3.11.7.
pub(super) fn on_k3s(platform: Platform) -> bool {
    release(platform).is_none_or(|release| release > (SHELL_SCRIPT_SINCE, 7))
}

/// The platform's version and patch number. A missing patch number means the newest.
fn release(platform: Platform) -> Option<((u32, u32), u32)> {
    Some((platform.version?, platform.patch.unwrap_or(u32::MAX)))
}

/// The newest Debian that ocboot accepts, for the known releases.
pub(super) fn newest_debian(platform: Platform) -> Option<u32> {
    match release(platform)? {
        (version, _) if version < SHELL_SCRIPT_SINCE => Some(11),
        (SHELL_SCRIPT_SINCE, ..12) => Some(12),
        (version, _) => (version <= (4, 0)).then_some(13),
    }
}

/// Whether ocboot switches Debian and Ubuntu hosts to cgroup v1, which takes a reboot.
pub(super) fn needs_cgroup_v1(platform: Platform) -> bool {
    matches!(release(platform), Some(((3, 10), 14..) | (SHELL_SCRIPT_SINCE, 1..12)))
}

pub(super) fn prepare(site: Site<'_>, platform: Platform) -> Result<Handover, Note> {
    let cluster = site.cluster;
    let Some(((major, minor), patch)) = platform.version.filter(|version| *version >= MIN_VERSION).zip(platform.patch)
    else {
        return Err(Note::new("handover-cloudpods-version"));
    };
    let version = format!("v{major}.{minor}.{patch}");
    if cluster.kubernetes.is_some() {
        return cloudpods_chart::prepare(site, &version);
    }
    let endpoint = cluster.endpoint(model::CONTROL).map_or_else(|| site.endpoint(model::PLATFORM), Ok)?;
    if endpoint.ports_by == Owner::Quorate {
        return Err(Note::new("handover-cloudpods-endpoint").with("endpoint", &endpoint.name));
    }
    // If the platform does not own the address, something else routes to the masters, and ocboot starts no keepalived.
    let owns_vip = match &endpoint.kind {
        EndpointKind::Vip(vip) if endpoint.address_by == Owner::Platform && vip.address.is_ipv6() => {
            return Err(Note::new("handover-cloudpods-ipv6").with("vip", vip.address));
        }
        EndpointKind::Vip(vip) if endpoint.address_by == Owner::Platform && vip.vrid == 0 => {
            return Err(Note::new("handover-cloudpods-vrid").with("vip", vip.address));
        }
        EndpointKind::Vip(_) => endpoint.address_by == Owner::Platform,
        _ => false,
    };
    let database = site.login(ACCOUNT)?;
    let is_compute = |host: &Host| host.roles.contains(&Role::Compute);
    let node = |host: &Host| {
        let interface = site
            .host_facts(host)
            .and_then(|host_facts| Some(host_facts.interface()?.to_owned()))
            .filter(|name| name != "br0");
        let networks =
            interface.filter(|_| is_compute(host)).map(|name| yaml_string(format!("{name}/br0/{}", host.address)));
        let database = cluster.database_members().iter().any(|member| member.name == host.name);
        context! { address => yaml_string(host.address), user => yaml_string(&host.ssh.user), port => host.ssh.port, networks, database }
    };
    let (primary, masters) = (installer_host(cluster)?, cluster.with_role(Role::Control).split_off(1));
    if masters.len() == 1 {
        return Err(Note::new("handover-cloudpods-two"));
    }
    if masters.iter().any(|host| is_compute(host)) && !masters.iter().all(|host| is_compute(host)) {
        return Err(Note::new("handover-cloudpods-masters").with("first", &primary.name));
    }
    let workers = cluster.with_role(Role::Compute).into_iter().filter(|host| !host.roles.contains(&Role::Control));
    let workers: Vec<_> = workers.collect();
    let content = render(
        include_str!("ocboot.yml.j2"),
        context! {
            cluster => cluster.name.as_str(), version => yaml_string(&version),
            endpoint => yaml_string(site.address(endpoint)), moves => owns_vip.to_string(), minio => (!masters.is_empty()).to_string(),
            primary => node(primary), primary_computes => is_compute(primary).to_string(),
            masters => masters.iter().map(|host| node(host)).collect::<Vec<_>>(),
            masters_compute => masters.iter().any(|host| is_compute(host)).to_string(),
            workers => workers.iter().map(|host| node(host)).collect::<Vec<_>>(),
            db_host => yaml_string(&database.host), db_port => yaml_string(database.port), db_user => yaml_string(database.user),
            ranges => network_ranges::alternative_to(network_ranges::OCBOOT, cluster),
            db_password => yaml_string(database.password.expose()),
        },
    );
    let k3s = on_k3s(platform);
    let install = format!("./ocboot.{} install {FILE}", if (major, minor) >= SHELL_SCRIPT_SINCE { "sh" } else { "py" });
    let mut steps: Vec<_> = quoting_warning(&database).into_iter().collect();
    // Virtual machines need their cloud's source address check disabled (CP-8). A host cannot detect that setting.
    steps.push(Note::new("handover-cloudpods-virtual"));
    // ocboot has two series of Git tags. In 3.11, only those with the `master-` prefix install k3s.
    let download = Note::new("handover-cloudpods").with("line", if k3s { "master" } else { "plain" });
    steps.push(download.with("version", version).with("host", &primary.name).with("lines", install));
    if k3s && !owns_vip && site.address(endpoint) != primary.address.to_string() {
        steps.push(Note::new("handover-cloudpods-name").with("address", site.address(endpoint)));
    }
    steps.extend(k3s.then(|| Note::new("handover-cloudpods-token")));
    steps.extend(cluster.time.is_some().then(|| Note::new("handover-cloudpods-time")));
    if cluster.hosts.iter().any(is_compute) {
        steps.push(Note::new("handover-cloudpods-bridge"));
    }
    steps.push(Note::new("handover-cloudpods-after").with("address", site.address(endpoint)));
    steps.extend(
        ((major, minor) >= SHELL_SCRIPT_SINCE)
            .then(|| cloudpods_chart::console_replicas_step("default", masters.len() + 1)),
    );
    Ok(Handover { files: vec![(FILE, Secret::new(content))], steps })
}
