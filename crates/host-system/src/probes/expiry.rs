//! Probes of certificate expiry.

use std::fs;
use std::path::{Path, PathBuf};

use net::probes::ProbeResult;
use time::OffsetDateTime;
use wire::{Note, reading};

pub fn probe_certificate(certificate: &Path) -> ProbeResult {
    assess_expiry(vec![certificate.to_owned()], OffsetDateTime::now_utc())
}

pub fn probe_earliest(directories: &[PathBuf]) -> ProbeResult {
    assess_expiry(find_certificates(directories), OffsetDateTime::now_utc())
}

fn find_certificates(directories: &[PathBuf]) -> Vec<PathBuf> {
    let (mut pending, mut found) = (directories.to_vec(), Vec::new());
    while let Some(directory) = pending.pop() {
        for entry in fs::read_dir(directory).into_iter().flatten().flatten() {
            let path = entry.path();
            // The files of services belong to the operator, and the agent cannot read them.
            if entry.file_type().is_ok_and(|kind| kind.is_dir()) && path != Path::new(wire::service::DIRECTORY) {
                pending.push(path);
            } else if path.extension().is_some_and(|end| end == "crt") && path.with_extension("key").exists() {
                found.push(path);
            }
        }
    }
    found
}

fn assess_expiry(chains: Vec<PathBuf>, now: OffsetDateTime) -> ProbeResult {
    let expiry = |path: PathBuf| {
        // Only the leaf and its issuer: clients ignore an expired cross-signature further up.
        let until =
            pki::split_certificates(&fs::read_to_string(&path).ok()?).take(2).filter_map(pki::valid_until).min()?;
        Some((until, path))
    };
    let Some((until, path)) = chains.into_iter().filter_map(expiry).min() else { return ProbeResult::passed() };
    let expired = Note::new("certificate-expired").with("path", path.display()).with("until", until.date());
    ProbeResult { note: (until <= now).then_some(expired), ..ProbeResult::passed() }
        .with_reading(reading::SECONDS_LEFT, (until - now).whole_seconds().max(0))
        .with_reading(reading::EXPIRY_DATE, until.date())
        .with_reading(reading::PATH, path.display())
}
