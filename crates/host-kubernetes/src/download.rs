//! Downloads files through the configured proxy, with retries and checksum verification.

use std::fs::{self, File};
use std::io::{self, Read, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;
use std::time::Duration;

use host_system::Error;
use net::{hash, web};
use retry::Retry;
use wire::Note;
use wire::kubernetes::Proxy;

const RESPONSE_TIMEOUT: Duration = Duration::from_secs(15);
pub(super) const PULL_TIMEOUT: Duration = Duration::from_secs(900);
/// Several attempts, because the bootstrap pair, which may serve the download, can be failing over.
const ATTEMPTS: usize = 5;

pub(super) fn proxy() -> Option<Proxy> {
    super::settings().ok()?.proxy
}

/// Opens a local file or a URL.
pub fn open(location: &str) -> io::Result<Box<dyn Read>> {
    open_through(location, proxy().as_ref())
}

pub(super) fn open_through(location: &str, proxy: Option<&Proxy>) -> io::Result<Box<dyn Read>> {
    if location.starts_with('/') {
        return Ok(Box::new(File::open(location)?));
    }
    let registry_ca = fs::read(wire::registry::CA_FILE).unwrap_or_default();
    let proxies = proxy.map(|proxy| web::ProxyRules::fixed(&proxy.url, &proxy.except)).unwrap_or_default();
    let downloader = web::Downloader::new(RESPONSE_TIMEOUT, web::TrustStore::new(&registry_ca), proxies);
    let response =
        downloader.request(&ureq::http::Method::GET, location.parse().map_err(io::Error::other)?, &[], None)?;
    if response.status() != 200 {
        return Err(io::Error::other(format!("HTTP {}", response.status())));
    }
    Ok(Box::new(web::IdleTimeoutReader::new(response.into_body().into_reader(), RESPONSE_TIMEOUT)))
}

pub(super) fn fetch_error(location: &str) -> impl FnOnce(io::Error) -> Error + use<> {
    let note = Note::new("kubernetes-unfetched").with("from", location);
    move |error| Error::Noted(note.with("error", error))
}

pub(super) fn with_retries<T, E>(attempt: impl FnMut() -> Result<T, E>) -> Result<T, E> {
    let mut retries = 1..ATTEMPTS;
    // Stop retrying before the step's own timeout, whose error would give no cause.
    Retry::new(PULL_TIMEOUT / 4, Duration::from_secs(2)).while_err(attempt, |_| retries.next().is_some())
}

/// Downloads a binary, and verifies it against its `.sha256` file.
pub(super) fn download(location: &str, to: &Path) -> io::Result<()> {
    let mut sum = String::new();
    let sum_file = format!("{location}.sha256");
    open(&sum_file)
        .map_err(|error| io::Error::other(format!("its .sha256: {error}")))?
        .take(1024)
        .read_to_string(&mut sum)?;
    save_verified(&mut open(location)?, sum.split_whitespace().next().unwrap_or_default(), to)
}

/// Saves an executable at `to` only if its SHA-256 is `sum`.
pub(super) fn save_verified(reader: &mut dyn Read, sum: &str, to: &Path) -> io::Result<()> {
    let partial = to.with_extension("part");
    let mut file = File::options().write(true).create(true).truncate(true).mode(0o755).open(&partial)?;
    let (digest, _) = hash::digest_with(reader, &mut |chunk| file.write_all(chunk))?;
    if !sum.eq_ignore_ascii_case(digest.hex()) {
        return Err(io::Error::other(format!(
            "checksum mismatch: SHA-256 {} differs from the published checksum",
            digest.hex()
        )));
    }
    atomic_file::commit(&file, &partial, to)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_binary_is_installed_only_with_a_matching_checksum() {
        let directory = tempfile::tempdir().unwrap();
        let (from, to) = (directory.path().join("published"), directory.path().join("kubelet"));
        let fetch = || download(from.to_str().unwrap(), &to).map_err(|error| error.to_string());
        fs::write(&from, "program").unwrap();
        assert!(fetch().unwrap_err().contains(".sha256"));
        fs::write(from.with_extension("sha256"), hash::digest_bytes(b"another").hex()).unwrap();
        assert!(fetch().unwrap_err().contains(hash::digest_bytes(b"program").hex()) && !to.exists());
        fs::write(
            from.with_extension("sha256"),
            format!("{}  kubelet\r\n", hash::digest_bytes(b"program").hex().to_uppercase()),
        )
        .unwrap();
        assert_eq!((fetch(), fs::read_to_string(&to).unwrap().as_str()), (Ok(()), "program"));
    }
}
