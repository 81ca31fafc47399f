//! The probes of the platform.

use std::path::Path;

use host_system::Error;
use net::probes::{LIMIT, ProbeResult};
use secret::Secret;
use wire::Note;
use wire::platform::{Account, Check, HttpRequest};

pub fn probe(check: &Check) -> ProbeResult {
    let result = match check {
        Check::Idle => crate::unit::stage().map_or(Ok(()), Err),
        Check::Login { platform, url, password_file } => log_in(platform, url, password_file),
    };
    result.map_or_else(ProbeResult::bad, |()| ProbeResult::good())
}

fn log_in(platform: &str, url: &str, password_file: &Path) -> Result<(), Note> {
    let password = std::fs::read_to_string(password_file)
        .map_err(|error| Error::file("cannot read", password_file)(error).note())?;
    let account = Account { user: platforms::release::MONITOR.to_owned(), password: Secret::new(password) };
    let (definition, http) = (crate::definition(platform)?, |request: &HttpRequest| net::web::exchange(request, LIMIT));
    let session = definition.log_in(&http, url, &account)?;
    let _ = definition.log_out(&http, url, &session);
    Ok(())
}
