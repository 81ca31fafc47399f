//! The capability `platform`: a user can log in.
//!
//! Kubernetes places the platform's pods, so the members of this component are the control hosts that probe the login.
//! One successful login proves that the platform works.

use model::{Cluster, Endpoint, Host};
use wire::platform::Check;
use wire::{Note, Probe, ProbeKind};

use super::component::{PASSWORD_FILE, Release};
use crate::component::*;
use crate::shared::ids::RELEASE as ID;
use crate::shared::{addresses, probe};

/// The file in which the node daemon publishes the result of its logins.
pub const LOGIN_RESULT_FILE: &str = "/run/quorate-platform-login.json";

/// The host name or address in a URL.
pub fn url_host(url: &str) -> &str {
    let authority = url.split('/').nth(2).unwrap_or_default();
    let bracketed = authority.strip_prefix('[').and_then(|rest| rest.split(']').next());
    bracketed.or_else(|| authority.split(':').next()).unwrap_or_default()
}

/// The endpoint at which users log in.
pub fn login_endpoint(cluster: &Cluster) -> Option<&Endpoint> {
    let url = super::definition_of(cluster)?.0.url(cluster).ok()?;
    let host = url_host(&url);
    let matches_host =
        |it: &&Endpoint| it.names.iter().any(|name| name == host) || addresses::address(cluster, it) == host;
    let candidates = || [model::CONTROL, model::PLATFORM].into_iter().filter_map(|name| cluster.endpoint(name));
    candidates().find(matches_host).or_else(|| candidates().next())
}

fn login_probe_kind(cluster: &Cluster) -> Option<ProbeKind> {
    let (definition, _) = super::definition_of(cluster)?;
    // A cluster file without a URL fails preflight. The probe must still exist, or the member would count as healthy.
    let (platform, url) = (definition.profile().id.to_owned(), definition.url(cluster).unwrap_or_default());
    Some(ProbeKind::Platform(Check::Login { platform, url, password_file: PASSWORD_FILE.into() }))
}

impl Monitoring for Release {
    fn probes(&self, cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        login_probe_kind(cluster).map(|kind| probe(ID, "login", kind)).into_iter().collect()
    }

    /// The installation job verifies the login itself. This probe only reports the job's stage while the step waits.
    fn readiness_probes(&self, _cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        vec![probe(ID, "job", ProbeKind::Platform(Check::Idle))]
    }

    fn agent_probes(&self, cluster: &Cluster, _host: &Host) -> Vec<(Option<HealthCheck>, Probe)> {
        let delegated = |kind| ProbeKind::Delegated { path: LOGIN_RESULT_FILE.into(), kind: Box::new(kind) };
        login_probe_kind(cluster).map(|kind| (None, probe(ID, "login", delegated(kind)))).into_iter().collect()
    }
}

impl FailureModel for Release {
    fn rules(&self, cluster: &Cluster) -> Vec<(Capability, Rule)> {
        let up: Vec<_> = self.hosts(cluster).iter().map(|host| Rule::up(ID, &host.name)).collect();
        if up.is_empty() { vec![] } else { vec![(Capability::Platform, Rule::Any(up))] }
    }

    fn dependencies(&self, cluster: &Cluster) -> Vec<(Capability, Capability)> {
        let Some(platform) = super::definition_of(cluster).and(cluster.platform) else { return vec![] };
        let entry_point = match login_endpoint(cluster) {
            Some(endpoint) if endpoint.name == model::PLATFORM => Capability::Ingress,
            _ => Capability::Control,
        };
        let database = platform.uses_database().then_some(Capability::Database);
        let dependencies = [entry_point, Capability::Workloads].into_iter().chain(database);
        dependencies.map(|dependency| (Capability::Platform, dependency)).collect()
    }

    fn single_parts(&self, cluster: &Cluster) -> Vec<Note> {
        let Some((definition, _)) = super::definition_of(cluster) else { return vec![] };
        let parts = definition.single_parts(cluster);
        let note = Note::new("platform-single-parts").with("title", definition.profile().title);
        if parts.is_empty() { vec![] } else { vec![note.with("parts", parts.join(", "))] }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_host_of_a_url_has_no_port_or_brackets() {
        for (url, host) in [
            ("https://rancher.example.com", "rancher.example.com"),
            ("http://10.0.0.1:7070/console", "10.0.0.1"),
            ("https://[fd00::1]:443", "fd00::1"),
        ] {
            assert_eq!(url_host(url), host);
        }
    }
}
