//! TLS from a gateway to the servers of one route.

use model::{BackendTls, BackendTrust};
use wire::{Resource, UnitTrigger};

use super::certificates::DIRECTORY;
use crate::component::HostFacts;
use crate::shared::{credentials, plain_file};

fn ca_path(backend: &str) -> String {
    format!("{DIRECTORY}/{backend}.ca.crt")
}

/// The file with the route's own CAs, if it has any.
pub(super) fn ca_file(backend: &str, tls: &BackendTls, reload: &UnitTrigger) -> Option<Resource> {
    let BackendTrust::Ca(pem) = &tls.trust else { return None };
    Some(plain_file(&ca_path(backend), pem.clone(), vec![reload.clone()]))
}

/// HAProxy's server options.
pub(super) fn options(at: HostFacts<'_>, backend: &str, tls: &BackendTls) -> String {
    let ca = match &tls.trust {
        // `@system-ca` would resolve to the compiled-in directory of HAProxy's TLS library, even with the engine image.
        BackendTrust::System => Some(credentials::ca_bundle(at).display().to_string()),
        BackendTrust::Ca(_) => Some(ca_path(backend)),
        BackendTrust::Any => None,
    };
    let mut options = "ssl ssl-min-ver TLSv1.2".to_owned();
    options += &ca.as_ref().map_or_else(|| " verify none".to_owned(), |ca| format!(" verify required ca-file {ca}"));
    if let Some(name) = &tls.server_name {
        // HAProxy verifies the certificate against the name that it has sent.
        options += &format!(" sni str({name}) check-sni {name}");
    }
    options
}
