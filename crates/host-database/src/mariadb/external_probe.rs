//! Probes whether an external database accepts the account's login and is writable.

use std::fs;
use std::path::Path;

use components::EXTERNAL_CA_FILE;
use net::probes::{PROBE_TIMEOUT, ProbeResult};
use secret::Secret;
use wire::{ExternalServer, Note, reading};

use super::{allows_writes, external, first};

pub fn probe_writable(server: &ExternalServer, password_file: &Path) -> ProbeResult {
    let note = |code: &str| Note::new(code).with("database", server.host_port());
    let password = match fs::read_to_string(password_file) {
        Ok(password) => Secret::new(password),
        Err(error) => {
            let note = note("external-no-password").with("path", password_file.display()).with("error", error);
            return ProbeResult::failed(note);
        }
    };
    let mut server = ExternalServer { password: Some(password), ..server.clone() };
    if let Some(verification) = &mut server.verify {
        match fs::read_to_string(EXTERNAL_CA_FILE) {
            Ok(ca) => verification.ca = ca,
            Err(error) => {
                return ProbeResult::failed(note("external-no-ca").with("path", EXTERNAL_CA_FILE).with("error", error));
            }
        }
    }
    let (mut connection, encrypted) = match external::connect(&server, PROBE_TIMEOUT) {
        Ok(session) => session,
        Err(error) => return ProbeResult::failed(error.note(&server.host_port(), &server.user)),
    };
    match first::<(String, String)>(&mut connection, "SELECT @@version, @@GLOBAL.read_only") {
        Ok(Some((version, read_only))) if allows_writes(&read_only) => ProbeResult::passed()
            .with_reading("version", version)
            .with_reading(reading::ENCRYPTED, reading::yes_or_no(encrypted)),
        Ok(Some(_)) => ProbeResult::failed(note("external-read-only")),
        Ok(None) => ProbeResult::failed(note("external-refuses").with("error", "no answer")),
        Err(error) => ProbeResult::failed(note("external-refuses").with("error", error)),
    }
}
