//! The administrator's login, and the wait until the platform accepts logins.

use std::time::Duration;

use model::{Cluster, HostName, Install};
use retry::Retry;
use runner::FACTS_TIMEOUT;
use runner::connection::call;
use secret::Secret;
use wire::platform::Check;
use wire::{Note, Probe, ProbeKind};

use crate::cluster_file::ClusterFile;
use crate::connect::RequiredHosts;
use crate::failure::Failure;
use crate::session::Session;

const POLL_INTERVAL: Duration = Duration::from_secs(3);

pub struct Administrator {
    pub user: &'static str,
    pub url: String,
    /// The generated password. A user may have changed it in the platform.
    pub password: Secret,
}

pub async fn administrator(session: &Session, file: &ClusterFile) -> Result<Administrator, Failure> {
    let (definition, _) = super::require_managed(&file.cluster)?;
    let (profile, url) = (definition.profile(), definition.url(&file.cluster).map_err(Failure::input)?);
    let mut fleet = session.connect_with(file, RequiredHosts::AnyHost, ssh::Limits::default()).await?;
    let password =
        runner::observe::health::stored_secrets(&mut fleet).await?.passwords.remove(profile.admin_secret_name);
    let password = password.ok_or_else(|| Failure::input(Note::new("platform-set-not-installed")))?;
    Ok(Administrator { user: profile.administrator, url, password })
}

/// The probe with which `status` logs in from this host.
fn login_probe(cluster: &Cluster, host: &HostName) -> Option<Probe> {
    let host = cluster.host(host)?;
    let mut probes = components::components_on_host(cluster, host)
        .flat_map(|component| component.monitoring().probes(cluster, host));
    probes.find(|probe| matches!(probe.kind, ProbeKind::Platform(Check::Login { .. })))
}

/// Polls the login probe until it passes or the install timeout expires.
pub(super) async fn await_login(session: &Session, file: &ClusterFile) -> Result<(), Failure> {
    let timeout_s = file.cluster.install().map_or(Install::DEFAULT_TIMEOUT_S, |install| install.timeout_s);
    let (fleet, retry) = (session.connect(file).await?, Retry::new(Duration::from_secs(timeout_s), POLL_INTERVAL));
    loop {
        let request = |host: &HostName| login_probe(&file.cluster, host).map(|probe| call::probe(vec![probe]));
        let mut last_error = Note::new("platform-no-control-host");
        for answer in session
            .cancellable(runner::connection::fleet::call_each(&fleet.links, FACTS_TIMEOUT, request))
            .await?
            .into_values()
        {
            match answer.map(|mut reports| reports.pop()) {
                // `ok` with a note means that the login failed or is pending.
                Ok(Some(report)) if report.ok && report.note.is_none() => return Ok(()),
                Ok(report) => last_error = report.and_then(|report| report.note).unwrap_or(last_error),
                Err(note) => last_error = note,
            }
        }
        if !session.cancellable(retry.pause_async()).await? {
            return Err(last_error.into());
        }
    }
}
