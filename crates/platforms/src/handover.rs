//! Generates the input files and commands for a platform's installer.

use std::collections::BTreeMap;

use model::{Cluster, Firewall, Host, PlatformKind};
use secret::Secret;
use wire::query::{self, Output, Query};
use wire::shell;
use wire::{FactQuery, Note};

use super::installer::{self, installer_host};
use super::site::{Handover, SSH_KEY_FILE, Site};
use super::{cloudpods, dce, ports, rainbond, rainbond6, rancher, rancher2};
use crate::shared::{Catalog, placement};

/// Returns the installer's input, or every problem that would make the installer fail. `file` is the path of the
/// cluster file, for commands that need it.
pub fn prepare(catalog: Catalog, site: Site<'_>, file: &str) -> Result<Handover, Vec<Note>> {
    let mut obstacles = ports::port_conflicts(catalog, site.cluster);
    match prepare_for_platform(site) {
        Ok(mut handover) if obstacles.is_empty() => {
            let firewall_step = (site.cluster.firewall == Firewall::Managed).then(|| Note::new("handover-firewall"));
            handover.steps.splice(..0, ssh_access_step(site, file).into_iter().chain(firewall_step));
            return Ok(handover);
        }
        Ok(_) => {}
        Err(note) => obstacles.push(note),
    }
    Err(obstacles)
}

fn prepare_for_platform(site: Site<'_>) -> Result<Handover, Note> {
    match site.cluster.platform.map(|platform| (platform.kind, platform)) {
        Some((_, platform)) if platform.is_rainbond_6() => rainbond6::prepare(site, platform),
        Some((_, platform)) if platform.is_rancher_2() => rancher2::prepare(site, platform),
        Some((PlatformKind::Cloudpods, platform)) => cloudpods::prepare(site, platform),
        Some((PlatformKind::Rainbond, platform)) => rainbond::prepare(site, platform),
        Some((PlatformKind::Rancher, platform)) => rancher::prepare(site, platform),
        Some((PlatformKind::Dce, _)) => dce::prepare(site),
        Some((PlatformKind::Kubernetes, _)) | None => Err(Note::new("handover-no-platform")),
    }
}

/// Reports a setting that the installer needs and the cluster file lacks, before anything is deployed.
pub(super) fn missing_setting(catalog: Catalog, cluster: &Cluster) -> Option<Note> {
    // Rancher needs no endpoint of its own.
    if !placement::prepares_for_installer(cluster) && cluster.platform?.kind != PlatformKind::Rancher {
        return None;
    }
    let users = cluster.database.iter().flat_map(|d| d.logins()).map(|(user, _)| user).chain(catalog.logins(cluster));
    let names = users.chain(rancher2::bootstrap_secret_name(cluster));
    let passwords = names.map(|name| (name.to_owned(), Secret::new(String::new()))).collect();
    let why = prepare_for_platform(Site { cluster, passwords: &passwords, facts: &BTreeMap::new() }).err()?;
    Some(Note::new("platform-lacks").with_note("why", &why))
}

/// Queries in addition to preflight: whether the installer host can log in to the nodes (CP-11).
pub fn queries(cluster: &Cluster, host: &Host) -> Vec<FactQuery> {
    let runs_installer = installer_host(cluster).is_ok_and(|first| first.name == host.name);
    if runs_installer {
        ssh_targets(cluster).map(|target| ssh_login_query(cluster, target).into()).collect()
    } else {
        vec![]
    }
}

/// The hosts that the installer logs in to. Rancher's servers are started manually, and Helm needs only the API.
fn ssh_targets(cluster: &Cluster) -> impl Iterator<Item = &Host> {
    let by_ssh =
        cluster.platform.is_some_and(|platform| platform.kind != PlatformKind::Rancher) && cluster.kubernetes.is_none();
    cluster.hosts.iter().filter(move |host| by_ssh && installer::is_node(cluster, host))
}

fn destination(host: &Host) -> String {
    format!("{}@{}", host.ssh.user, host.address)
}

fn ssh_login_query(cluster: &Cluster, host: &Host) -> Query<Output> {
    let (port, target) = (host.ssh.port.to_string(), destination(host));
    // ocboot uses any key that ssh finds; the other installers use `SSH_KEY`.
    let one_key = cluster.platform.is_some_and(|platform| platform.kind != PlatformKind::Cloudpods);
    // With `-i`, ssh would fall back to its default keys if this one is missing.
    let file = format!("IdentityFile={SSH_KEY_FILE}");
    let key = ["-F", "/dev/null", "-o", &file, "-o", "IdentitiesOnly=yes"].into_iter().filter(|_| one_key);
    let rest = ["-o", "BatchMode=yes", "-o", "ConnectTimeout=3", "-p", &port, "--", &target, "true"];
    query::printed(["ssh"].into_iter().chain(key).chain(rest).map(str::to_owned).collect(), None)
}

fn ssh_access_step(site: Site<'_>, file: &str) -> Option<Note> {
    let first = installer_host(site.cluster).ok()?;
    let refused = |host: &&Host| {
        site.host_facts(first)
            .is_some_and(|host_facts| host_facts.fact(&ssh_login_query(site.cluster, host)).is_some_and(Result::is_err))
    };
    let exec_on = |host: &Host| format!("quorate exec -f {} {} --", shell::quote(file), host.name);
    let on_installer = exec_on(first);
    // Uses `quorate exec`, because the hosts may refuse passwords and Quorate has pinned their host keys. Without
    // `/dev/null`, a command would consume the lines pasted after it.
    let authorize = |host: &Host| {
        let (on_node, user) = (exec_on(host), shell::quote(&host.ssh.user));
        let known_hosts_name = if host.ssh.port == 22 {
            host.address.to_string()
        } else {
            format!("[{}]:{}", host.address, host.ssh.port)
        };
        format!(
            "{on_installer} cat {SSH_KEY_FILE}.pub </dev/null | {on_node} runuser -u {user} -- sh -c 'umask 077; mkdir -p ~/.ssh; (echo; cat) >> ~/.ssh/authorized_keys'\n\
             {on_node} 'sed \"s/^/{known_hosts_name} /\" /etc/ssh/ssh_host_*_key.pub' </dev/null | {on_installer} 'cat >> /root/.ssh/known_hosts'"
        )
    };
    let commands: Vec<_> = ssh_targets(site.cluster).filter(refused).map(authorize).collect();
    let lines = format!(
        "{on_installer} 'test -e {SSH_KEY_FILE} || ssh-keygen -q -t rsa -N \"\" -f {SSH_KEY_FILE}' </dev/null\n{}",
        commands.join("\n")
    );
    (!commands.is_empty()).then(|| Note::new("handover-logins").with("host", &first.name).with("lines", lines))
}
