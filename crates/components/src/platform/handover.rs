//! What a platform's installer is given: its input files, and the commands that are run with them.

use std::collections::BTreeMap;

use model::{Cluster, DatabaseMode, Endpoint, Firewall, Host, HostName, PlatformKind, Role};
use secret::Secret;
use wire::query::{self, Output, Query};
use wire::{FactQuery, Facts, Note};

use super::{cloudpods, dce, needs, rainbond, rancher};
use crate::component::At;

/// With which installers log in to the other hosts.
pub(super) const KEY: &str = "/root/.ssh/id_rsa";

/// Everything for the installer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Handover {
    /// By name. They may hold passwords; the steps do not.
    pub files: Vec<(&'static str, Secret)>,
    /// What the operator does, in order; commands stand in the argument `lines`.
    pub steps: Vec<Note>,
}

/// What is known beside the file.
#[derive(Clone, Copy)]
pub struct Site<'a> {
    pub cluster: &'a Cluster,
    /// By account.
    pub passwords: &'a BTreeMap<String, Secret>,
    /// With the answers to [`queries`].
    pub facts: &'a BTreeMap<HostName, Facts>,
}

/// The input of the installer that the file names, or all that keeps it from working. `file` is the path of the cluster
/// file, for commands that need it.
pub fn prepare(site: Site<'_>, file: &str) -> Result<Handover, Vec<Note>> {
    let mut obstacles = needs::overlaps(site.cluster);
    match for_installer(site) {
        Ok(mut handover) if obstacles.is_empty() => {
            let closed = (site.cluster.firewall == Firewall::Managed).then(|| Note::new("handover-firewall"));
            handover.steps.splice(..0, logins_missing(site, file).into_iter().chain(closed));
            return Ok(handover);
        }
        Ok(_) => {}
        Err(note) => obstacles.push(note),
    }
    Err(obstacles)
}

fn for_installer(site: Site<'_>) -> Result<Handover, Note> {
    match site.cluster.platform.map(|platform| (platform.kind, platform)) {
        Some((PlatformKind::Cloudpods, platform)) => cloudpods::prepare(site, platform),
        Some((PlatformKind::Rainbond, platform)) => rainbond::prepare(site, platform),
        Some((PlatformKind::Rancher, platform)) => rancher::prepare(site, platform),
        Some((PlatformKind::Dce, _)) => dce::prepare(site),
        Some((PlatformKind::Kubernetes, _)) | None => Err(Note::new("handover-no-platform")),
    }
}

/// Whether the file is meant for the platform's installer, and does not merely name the platform.
pub(super) fn makes_room(cluster: &Cluster) -> bool {
    cluster.left_to_platform().next().is_some() || cluster.kubernetes.is_some()
}

/// What a file that makes room for an installer lacks for it: better said before anything is deployed.
pub(super) fn lacks(cluster: &Cluster) -> Option<Note> {
    // Rancher needs no endpoint of its own.
    if !makes_room(cluster) && cluster.platform?.kind != PlatformKind::Rancher {
        return None;
    }
    let users = cluster.database.iter().flat_map(|d| d.logins()).map(|(user, _)| user).chain(crate::logins(cluster));
    let passwords = users.map(|user| (user.to_owned(), Secret::new(String::new()))).collect();
    let why = for_installer(Site { cluster, passwords: &passwords, facts: &BTreeMap::new() }).err()?;
    Some(Note::new("platform-lacks").with_note("why", &why))
}

/// What a host is asked beside preflight's questions: whether the installer will get from there to the others (CP-11).
pub fn queries(cluster: &Cluster, host: &Host) -> Vec<FactQuery> {
    let asks = first(cluster).is_ok_and(|first| first.name == host.name);
    if asks { entered(cluster).map(|to| login(cluster, to).into()).collect() } else { vec![] }
}

/// The hosts that the installer logs in to. Rancher's servers are started on each host by hand, and Helm needs the API alone.
fn entered(cluster: &Cluster) -> impl Iterator<Item = &Host> {
    let by_ssh =
        cluster.platform.is_some_and(|platform| platform.kind != PlatformKind::Rancher) && cluster.kubernetes.is_none();
    cluster.hosts.iter().filter(move |host| by_ssh && needs::is_node(cluster, host))
}

fn destination(host: &Host) -> String {
    format!("{}@{}", host.ssh.user, host.address)
}

fn login(cluster: &Cluster, host: &Host) -> Query<Output> {
    let (port, to) = (host.ssh.port.to_string(), destination(host));
    // ocboot takes any key that ssh finds; the others are given this one.
    let one_key = cluster.platform.is_some_and(|platform| platform.kind != PlatformKind::Cloudpods);
    // With `-i` ssh would take its usual keys where this one is missing.
    let file = format!("IdentityFile={KEY}");
    let key = ["-F", "/dev/null", "-o", &file, "-o", "IdentitiesOnly=yes"].into_iter().filter(|_| one_key);
    let rest = ["-o", "BatchMode=yes", "-o", "ConnectTimeout=3", "-p", &port, "--", &to, "true"];
    query::printed(["ssh"].into_iter().chain(key).chain(rest).map(str::to_owned).collect(), None)
}

fn logins_missing(site: Site<'_>, file: &str) -> Option<Note> {
    let first = first(site.cluster).ok()?;
    let refused =
        |host: &&Host| site.at(first).is_some_and(|at| at.fact(&login(site.cluster, host)).is_some_and(Result::is_err));
    let on = |host: &Host| format!("quorate exec -f {} {} --", word(file), host.name);
    let there = on(first);
    // By Quorate's own way to the hosts: they may take no password, and their keys are known by it. Without `/dev/null` a command
    // would take the lines that were pasted after it.
    let admit = |host: &Host| {
        let (here, user) = (on(host), word(&host.ssh.user));
        let known = if host.ssh.port == 22 {
            host.address.to_string()
        } else {
            format!("[{}]:{}", host.address, host.ssh.port)
        };
        format!(
            "{there} cat {KEY}.pub </dev/null | {here} runuser -u {user} -- sh -c 'umask 077; mkdir -p ~/.ssh; (echo; cat) >> ~/.ssh/authorized_keys'\n\
             {here} 'sed \"s/^/{known} /\" /etc/ssh/ssh_host_*_key.pub' </dev/null | {there} 'cat >> /root/.ssh/known_hosts'"
        )
    };
    let admitted: Vec<_> = entered(site.cluster).filter(refused).map(admit).collect();
    let lines =
        format!("{there} 'test -e {KEY} || ssh-keygen -q -t rsa -N \"\" -f {KEY}' </dev/null\n{}", admitted.join("\n"));
    (!admitted.is_empty()).then(|| Note::new("handover-logins").with("host", &first.name).with("lines", lines))
}

/// The host on which the installer runs.
pub(super) fn first(cluster: &Cluster) -> Result<&Host, Note> {
    let (role, lacks) = match cluster.platform.map(|platform| platform.kind) {
        Some(PlatformKind::Dce) => (Role::Bootstrap, "handover-dce-hosts"),
        _ => (Role::Control, "handover-no-platform"),
    };
    cluster.hosts.iter().find(|host| host.roles.contains(&role)).ok_or_else(|| Note::new(lacks))
}

/// How the platform logs in to its database.
pub(super) struct Login<'a> {
    pub host: String,
    pub port: u16,
    pub user: &'a str,
    pub password: &'a Secret,
}

impl<'a> Site<'a> {
    pub(super) fn at(self, host: &'a Host) -> Option<At<'a>> {
        Some(At { cluster: self.cluster, host, facts: self.facts.get(&host.name)? })
    }

    /// The address or name at which clients reach an endpoint.
    pub(super) fn address(self, endpoint: &Endpoint) -> String {
        crate::names::address(self.cluster, endpoint)
    }

    pub(super) fn endpoint(self, name: &str) -> Result<&'a Endpoint, Note> {
        self.cluster.endpoint(name).ok_or_else(|| Note::new("handover-needs-endpoint").with("endpoint", name))
    }

    /// With this account of Quorate's database; an external one has one account for everything.
    pub(super) fn login(self, account: &'a str) -> Result<Login<'a>, Note> {
        let database = self.cluster.database.as_ref().ok_or_else(|| Note::new("handover-needs-database"))?;
        let (host, port, user) = if let DatabaseMode::External { host, port, user, .. } = &database.mode {
            (host.clone(), *port, user.as_str())
        } else {
            let endpoint = self.endpoint(model::DATABASE)?;
            (self.address(endpoint), endpoint.ports.first().copied().unwrap_or(model::DATABASE_PORT), account)
        };
        let password = self.passwords.get(user).ok_or_else(|| Note::new("handover-no-password").with("user", user))?;
        Ok(Login { host, port, user, password })
    }

    /// With the account that owns a schema.
    pub(super) fn login_to(self, schema: &str) -> Result<Login<'a>, Note> {
        let database = self.cluster.database.as_ref().ok_or_else(|| Note::new("handover-needs-database"))?;
        let found = database.schemas.iter().find(|s| s.name == schema);
        self.login(&found.ok_or_else(|| Note::new("handover-needs-schema").with("schema", schema))?.user)
    }
}

/// ocboot and its chart, grctl and Rancher's image put the password into scripts and YAML as it is.
pub(super) fn unquoted(login: &Login<'_>) -> Option<Note> {
    let password = login.password.expose();
    let is_text = !password.starts_with(['@', '%', ',']) && password.parse::<f64>().is_err();
    let harmless = is_text && password.chars().all(|c| c.is_ascii_alphanumeric() || "._-+=@%,".contains(c));
    (!harmless).then(|| Note::new("handover-password").with("user", login.user))
}

/// A text as YAML reads it back, whatever is in it.
pub(super) fn text(value: impl ToString) -> String {
    serde_json::Value::String(value.to_string()).to_string()
}

/// A text as one word of a shell.
pub(super) fn word(value: &str) -> String {
    let plain = !value.is_empty() && value.chars().all(|c| c.is_ascii_alphanumeric() || "._-/:,@=".contains(c));
    if plain { value.to_owned() } else { format!("'{}'", value.replace('\'', r"'\''")) }
}
