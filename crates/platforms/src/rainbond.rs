//! Rainbond: 5.1 by grctl (R51-10, R51-12, R51-15, R51-18), and 5.17 by Helm, on RKE's Kubernetes or Quorate's (R517-1
//! to R517-12).

use std::net::{IpAddr, SocketAddr};

use minijinja::{Value, context};
use model::{Cluster, DatabaseMode, Host, Platform, PlatformKind, Role, Storage};
use secret::Secret;
use wire::storage::nfs::Export;
use wire::{Note, shell};

use super::installer::{installer_host, is_node};
use super::network_ranges;
use super::site::{DatabaseLogin, Handover, SSH_KEY_FILE, Site, quoting_warning, yaml_string};
use crate::shared::{addresses, nfs, render};

const GRDATA: &str = "/grdata";
const PASSWORD_FILE: &str = "database-password";
/// The NFS provisioner's chart. Its storage class is `nfs-client`, as Rainbond's install guide requires (R517-8).
const PROVISIONER: &str = "nfs-subdir-external-provisioner";
pub(super) const NFS_CLASS: &str = "nfs-client";
pub(super) const NAMESPACE: &str = "rbd-system";
pub(super) const CHART_REPO_URL: &str = "https://openchart.goodrain.com/goodrain/rainbond";
pub(super) const VALUES_TEMPLATE: &str = include_str!("rainbond-values.yaml.j2");
/// The last release of 5.17.
pub(super) const LATEST_PATCH: u32 = 3;

pub(super) fn prepare(site: Site<'_>, platform: Platform) -> Result<Handover, Note> {
    match platform.version {
        Some((5, 1)) => prepare_grctl(site),
        Some((5, 17)) => prepare_helm(site, platform.patch.unwrap_or(LATEST_PATCH)),
        _ => Err(Note::new("handover-rainbond-version")),
    }
}

/// The export of the external NFS server. The platform's built-in server runs on one host (R517-6).
fn external_export(site: Site<'_>) -> Result<Export, Note> {
    let Some(Storage::External { address, .. }) = &site.cluster.storage else {
        return Err(Note::new("handover-needs-storage"));
    };
    let guide_default =
        || Export { server: address.clone(), path: "/".to_owned(), version: "3".to_owned(), options: vec![] };
    Ok(nfs::mounted_export(site.cluster).unwrap_or_else(guide_default))
}

/// Whether the export's path in the steps is `known` from the cluster file, or `guessed` from the guide.
fn export_path_origin(site: Site<'_>) -> &'static str {
    let external = matches!(site.cluster.storage, Some(Storage::External { .. }));
    if external && nfs::mounted_export(site.cluster).is_none() { "guessed" } else { "known" }
}

fn mount_options(export: &Export) -> String {
    nfs::options(export).join(",")
}

/// The line that grctl adds to /etc/fstab before it runs `mount -a`. It must be a no-op if Quorate has mounted the
/// directory. Without a line, grctl would create an NFS server on one host.
fn fstab_line(site: Site<'_>) -> Result<String, Note> {
    let mounts = |host: &&Host| site.cluster.storage.as_ref().and_then(|s| s.mount_on(&host.name)) == Some(GRDATA);
    let users =
        site.cluster.hosts.iter().filter(|h| [Role::Control, Role::Compute].iter().any(|r| h.roles.contains(r)));
    let (mounted, unmounted): (Vec<_>, Vec<_>) = users.partition(mounts);
    if unmounted.is_empty() {
        return Ok(format!("quorate-mount {GRDATA} none noauto 0 0"));
    }
    if !mounted.is_empty() {
        let hosts: Vec<_> = unmounted.iter().map(|host| host.name.as_str()).collect();
        return Err(Note::new("handover-grctl-mounts").with("hosts", hosts.join(", ")));
    }
    let export = nfs::for_containers(site.cluster).map_or_else(|| external_export(site), Ok)?;
    Ok(format!("{} {GRDATA} nfs {} 0 0", export.source(), mount_options(&export)))
}

/// An installer's names for a host's roles.
fn roles(host: &Host, names: &[(&[Role], &'static str)]) -> Vec<&'static str> {
    names
        .iter()
        .filter(|(roles, _)| roles.iter().any(|role| host.roles.contains(role)))
        .map(|(_, name)| *name)
        .collect()
}

/// The error if grctl would overwrite the unit of Quorate's etcd. It can be fixed only before the first `apply`.
pub(super) fn etcd_overwrite_error(cluster: &Cluster) -> Option<Note> {
    cluster.platform.filter(|platform| platform.kind == PlatformKind::Rainbond && platform.version == Some((5, 1)))?;
    let shared: Vec<_> =
        cluster.etcd_members().into_iter().filter(|h| is_node(cluster, h)).map(|h| h.name.as_str()).collect();
    (!shared.is_empty()).then(|| Note::new("handover-rainbond-etcd").with("hosts", shared.join(", ")))
}

fn prepare_grctl(site: Site<'_>) -> Result<Handover, Note> {
    let cluster = site.cluster;
    if !matches!(cluster.database.as_ref().map(|d| &d.mode), Some(DatabaseMode::External { .. })) {
        return Err(Note::new("handover-rainbond-mysql"));
    }
    if let Some(why) = etcd_overwrite_error(cluster) {
        return Err(why);
    }
    if let Some(host) = cluster.hosts.iter().find(|h| is_node(cluster, h) && (h.ssh.user != "root" || h.ssh.port != 22))
    {
        return Err(Note::new("handover-grctl-login").with("host", &host.name));
    }
    let (first, database, fstab) = (installer_host(cluster)?, site.login("")?, fstab_line(site)?);
    let gateway = site.address(site.endpoint(model::PLATFORM)?);
    let roles = |host: &Host| {
        roles(host, &[(&[Role::Control], "manage"), (&[Role::Gateway], "gateway"), (&[Role::Compute], "compute")])
            .join(",")
    };
    let init = [
        format!(
            "./grctl init --role {} --iip {} --eip {2} --vip {2}",
            roles(first),
            first.address,
            shell::quote(&gateway)
        ),
        format!(
            "  --enable-exdb true --exdb-host {} --exdb-port {} --exdb-user {} --exdb-passwd \"$(cat {PASSWORD_FILE})\"",
            shell::quote(&database.host),
            database.port,
            shell::quote(database.user)
        ),
        format!("  --storage nas --storage-args {}", shell::quote(&fstab)),
    ];
    // Managers first, so that etcd never stays at two members. The guide wrongly passes the public key here.
    let mut others: Vec<_> =
        cluster.hosts.iter().filter(|host| host.name != first.name && !roles(host).is_empty()).collect();
    others.sort_by_key(|host| !host.roles.contains(&Role::Control));
    let add = |host: &&Host| {
        format!("./grctl node add --iip {} --key {SSH_KEY_FILE} --role {} --install", host.address, roles(host))
    };
    let adds: Vec<_> = others.iter().map(add).chain(["./grctl cluster".to_owned()]).collect();
    let members = cluster.with_role(Role::Control).into_iter();
    let members: Vec<_> =
        members.map(|host| format!("http://{}", SocketAddr::new(host.address, model::ETCD_PORTS[0]))).collect();
    let steps = [
        Note::new("handover-grctl")
            .with("host", &first.name)
            .with("path", export_path_origin(site))
            .with("lines", init.join(" \\\n")),
        Note::new("handover-grctl-add").with("lines", adds.join("\n")),
        Note::new("handover-grctl-region").with("lines", "quorate handover --update-region"),
        Note::new("handover-grctl-etcd").with("lines", members.join(",")),
        Note::new("handover-grctl-console"),
    ];
    let steps = quoting_warning(&database).into_iter().chain(steps).collect();
    Ok(Handover { files: vec![(PASSWORD_FILE, database.password.clone())], steps })
}

/// The step that creates a storage class over an NFS export.
pub(super) fn provisioner_step(site: Site<'_>) -> Result<Note, Note> {
    let storage = nfs::for_containers(site.cluster).map_or_else(|| external_export(site), Ok)?;
    let lines = format!(
        "helm repo add {PROVISIONER} https://kubernetes-sigs.github.io/{PROVISIONER}\n\
         helm install nfs {PROVISIONER}/{PROVISIONER} -n kube-system \\\n  --set-literal {} --set-literal {} --set {}",
        shell::quote(&format!("nfs.server={}", storage.server)),
        shell::quote(&format!("nfs.path={}", storage.path)),
        shell::quote(&format!("nfs.mountOptions={{{}}}", mount_options(&storage))),
    );
    Ok(Note::new("handover-rainbond-storage").with("path", export_path_origin(site)).with("lines", lines))
}

/// The user and password of the external registry.
fn registry_account(site: Site<'_>) -> Option<(&str, &str)> {
    let (service, _) = super::registry::registry_service(site.cluster)?;
    let password = site.passwords.get(&service.secret_name(model::ACCOUNT_SECRET))?;
    Some((&service.account.as_ref()?.user, password.expose()))
}

pub(super) fn storage_class(cluster: &Cluster) -> Option<&str> {
    cluster.kubernetes.as_ref()?.storage_class.as_deref()
}

pub(super) fn has_built_in_registry(cluster: &Cluster) -> bool {
    super::registry::registry_service(cluster).is_none()
}

/// The highly available address of the built-in registry. It is set as the first gateway's `internalIP`, because
/// Rainbond's operator maps the registry's name to that field, on nodes and in pods, and selects gateways only by name.
pub(super) fn registry_address(cluster: &Cluster) -> Option<IpAddr> {
    // With `handover`, a hook of 5.17 checks for free ports at each `internalIP`.
    let applies = cluster.install().is_some() || cluster.platform.is_some_and(Platform::is_rainbond_6);
    let endpoint = cluster.endpoint(model::PLATFORM).filter(|_| applies && has_built_in_registry(cluster))?;
    addresses::address(cluster, endpoint).parse().ok()
}

/// The template variables that the charts of 5.17 and 6 have in common.
pub(super) fn chart_context(site: Site<'_>) -> Result<Value, Note> {
    let (cluster, endpoint) = (site.cluster, site.endpoint(model::PLATFORM)?);
    let (region, console) = (site.login_for_schema("region")?, site.login_for_schema("console")?);
    let node = |host: &Host| {
        let role_names: [(&[Role], _); 3] = [
            (&[Role::Control], "controlplane"),
            (&[Role::Control], "etcd"),
            (&[Role::Gateway, Role::Compute, Role::Build], "worker"),
        ];
        context! {
            name => yaml_string(&host.name), address => yaml_string(host.address), outside => yaml_string(host.ssh_address()),
            user => yaml_string(&host.ssh.user), port => yaml_string(host.ssh.port), roles => roles(host, &role_names).join(", "),
        }
    };
    let nodes = |hosts: Vec<&Host>| hosts.into_iter().map(node).collect::<Vec<_>>();
    let login = |login: &DatabaseLogin<'_>| {
        context! { host => yaml_string(&login.host), port => login.port, user => yaml_string(login.user), password => yaml_string(login.password.expose()) }
    };
    let registry = super::registry::registry_service(cluster).map(|(_, address)| address);
    let (user, password) = registry_account(site).unwrap_or_default();
    let builders = [Role::Build, Role::Compute, Role::Gateway].map(|role| cluster.with_role(role));
    Ok(context! {
        cluster => cluster.name.as_str(), endpoint => yaml_string(site.address(endpoint)),
        registry_address => registry_address(cluster).map(yaml_string),
        registry => registry.map(yaml_string), user => yaml_string(user), password => yaml_string(password),
        nodes => nodes(cluster.hosts.iter().filter(|host| is_node(cluster, host)).collect()), gateways => nodes(cluster.gateways()),
        builders => nodes(builders.into_iter().find(|hosts| !hosts.is_empty()).unwrap_or_default()),
        region => login(&region), console => login(&console),
    })
}

/// Warnings about the registry and the database, for both charts.
pub(super) fn install_warnings(site: Site<'_>) -> impl Iterator<Item = Note> + use<> {
    let anonymous = super::registry::registry_service(site.cluster).filter(|_| registry_account(site).is_none());
    let registry = anonymous.map(|(_, address)| Note::new("handover-rainbond-registry").with("registry", address));
    // Version 6 has been tested on MariaDB.
    let is_untested = !site.cluster.platform.is_some_and(model::Platform::is_rainbond_6);
    let mariadb =
        (is_untested && !site.cluster.database_members().is_empty()).then(|| Note::new("handover-rainbond-mariadb"));
    registry.into_iter().chain(mariadb)
}

/// The template variables of 5.17.
fn v5_template_context(site: Site<'_>, patch: u32, class: Option<&str>) -> Result<Value, Note> {
    let (cluster, common) = (site.cluster, chart_context(site)?);
    let is_managed = cluster.kubernetes.is_some();
    let port = if is_managed { model::reserved::KUBE_ETCD_PORTS[0] } else { model::ETCD_PORTS[0] };
    let members = cluster.with_role(Role::Control).into_iter().map(|host| SocketAddr::new(host.address, port));
    Ok(context! {
        six => false, containerd => is_managed, secret => wire::kubernetes::ETCD_SECRET[1],
        class => class.map_or_else(|| NFS_CLASS.to_owned(), yaml_string), version => yaml_string(format!("v5.17.{patch}-release")),
        ranges => network_ranges::alternative_to(network_ranges::RKE, cluster), members => members.map(yaml_string).collect::<Vec<_>>(), ..common
    })
}

/// The values for the chart of 5.17, as YAML.
pub(super) fn values(site: Site<'_>, patch: u32, class: Option<&str>) -> Result<String, Note> {
    Ok(render(VALUES_TEMPLATE, v5_template_context(site, patch, class)?))
}

fn prepare_helm(site: Site<'_>, patch: u32) -> Result<Handover, Note> {
    let (cluster, class) = (site.cluster, storage_class(site.cluster));
    let (first, context) = (installer_host(cluster)?, v5_template_context(site, patch, class)?);
    let provisioner = class.is_none().then(|| provisioner_step(site)).transpose()?;
    let is_managed = cluster.kubernetes.is_some();
    let file = |template| Secret::new(render(template, context.clone()));
    let rke = (!is_managed).then(|| ("cluster.yml", file(include_str!("rke.yml.j2"))));
    let files = rke.into_iter().chain([("values.yaml", file(VALUES_TEMPLATE))]).collect();
    // The guide misspells one of these files, and gives two directories for them.
    let kubernetes = "rke up --config cluster.yml\nexport KUBECONFIG=$PWD/kube_config_cluster.yml\nkubectl create namespace rbd-system\n\
        kubectl create secret generic rbd-etcd-secret -n rbd-system --from-file=ca-file=/etc/kubernetes/ssl/kube-ca.pem \\\n  \
        --from-file=cert-file=/etc/kubernetes/ssl/kube-node.pem --from-file=key-file=/etc/kubernetes/ssl/kube-node-key.pem";
    let mut steps = vec![
        if is_managed {
            Note::new("handover-rainbond-ready")
        } else {
            Note::new("handover-rke").with("lines", kubernetes)
        }
        .with("host", &first.name),
    ];
    steps.extend(provisioner);
    steps.extend(install_warnings(site));
    // The charts of version 6 do not read these values.
    let install = format!(
        "helm repo add rainbond {CHART_REPO_URL}\nhelm install rainbond rainbond/rainbond-cluster --version '<6' -n rbd-system -f values.yaml"
    );
    steps.push(Note::new("handover-helm").with("lines", install));
    steps.push(Note::new("handover-rainbond-one-console"));
    Ok(Handover { files, steps })
}
