//! Validates configuration files before a run, so that an invalid one is never deployed.

use std::collections::BTreeMap;
use std::time::Duration;

use components::validators;
use model::{Cluster, HostName};
use planner::{Plan, Step};
use time::OffsetDateTime;
use wire::state::ClusterSecrets;
use wire::{Note, Resource, code};

use crate::Error;
use crate::connection::call;
use crate::connection::fleet::call_each;
use crate::connection::link::Link;
use crate::credentials::secrets::{self, UuidCache};

pub(crate) const VALIDATION_TIMEOUT: Duration = Duration::from_secs(120);

/// Runs the engines' validators on the files that a plan would write. Changes no host. The plan gets a warning for each
/// validator that cannot run.
pub async fn validate_files(
    cluster: &Cluster,
    links: &BTreeMap<HostName, Link>,
    plan: &mut Plan,
    secrets: &ClusterSecrets,
) -> Result<(), Error> {
    let (uuids, now) = (UuidCache::default(), OffsetDateTime::now_utc());
    let mut steps: BTreeMap<HostName, Vec<Vec<Resource>>> = BTreeMap::new();
    // A validator may need a package or account that its step creates. That step then validates before writing.
    let installs =
        |step: &Step| step.resources.iter().any(|r| matches!(r, Resource::Package { .. } | Resource::User { .. }));
    for step in plan.steps.iter().filter(|step| !installs(step)) {
        let covered = step.resources.iter().filter(|r| validators::is_validated(r));
        let filled: Vec<_> =
            covered.map(|r| secrets::fill_and_issue(r, secrets, &uuids, now)).collect::<Result<_, _>>()?;
        if !filled.is_empty() {
            steps.entry(step.host.clone()).or_default().push(filled);
        }
    }
    let answers = call_each(links, VALIDATION_TIMEOUT, |host| Some(call::validate(steps.get(host)?.clone()))).await;
    for (host, answer) in answers {
        match answer {
            Err(note) if note.code == wire::code::FIREWALL_UNMANAGED => return Err(Error::AtHost { host, note }),
            Err(note) if note.is_rejected_config() => {
                let note = crate::credentials::redact::scrub(
                    explain_certificate(cluster, secrets, note),
                    cluster,
                    secrets,
                    &[],
                );
                return Err(Error::AtHost { host, note });
            }
            // Another step may install the validator. Otherwise, the step that needs the validator warns.
            Ok(warnings) if !plan.steps.iter().any(|step| step.host == host && installs(step)) => {
                plan.remarks.extend(warnings.iter().map(|warning| host_warning(&host, warning)));
            }
            // A host that does not answer is reported by its steps.
            _ => {}
        }
    }
    Ok(())
}

pub(crate) fn host_warning(host: &HostName, warning: &Note) -> Note {
    Note::new("plan-on-host").with("host", host).with_note("warning", warning)
}

/// If the rejected file is a gateway certificate, adds the paths of the operator's files. Also reports a weak signature
/// or key, for which HAProxy reports only that it cannot load the certificate.
fn explain_certificate(cluster: &Cluster, secrets: &ClusterSecrets, error: Note) -> Note {
    let rejected =
        cluster.endpoints.iter().find(|e| error.args.get("file") == Some(&components::gateway_certificate(e)));
    let Some(site) = rejected.and_then(model::Endpoint::site_certificate) else { return error };
    let chain = secrets.passwords.get(&site.secret_names()[0]);
    let problems = chain.map(|pem| pki::client_problems(pem.expose(), OffsetDateTime::now_utc())).unwrap_or_default();
    let note =
        match problems.iter().find(|it| matches!(it.code.as_str(), code::TLS_WEAK_SIGNATURE | code::TLS_WEAK_KEY)) {
            Some(weakness) => Note::new("tls-refused-weak").with_note("weakness", weakness),
            None => Note::new(code::TLS_REFUSED),
        };
    note.with("certificate", site.certificate.display()).with("key", site.key.display()).with_note("why", &error)
}
