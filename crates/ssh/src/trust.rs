//! Host keys, pinned on first use. The file has OpenSSH's known_hosts format, so that it is readable and works with
//! `ssh -o UserKnownHostsFile=…`.
//!
//! An unknown key needs confirmation, or an explicit option to accept it. A changed or revoked key is never accepted.
//! New entries are not hashed, and adding one converts the file to UTF-8 with Unix line endings.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};

use russh::keys::{Algorithm, HashAlg, PublicKey};
use wire::Note;

use crate::config::route_cache::{CachedRoute, RouteCache};
use crate::error::{Error, encoding_error_note, external_note};
use crate::host_key::{HostKey, location};
use crate::known_hosts::{KeyMatch, KnownHosts};
use crate::target::Target;

/// The policy for a host without a pinned key.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OnUnknownKey {
    /// The connection fails with [`Error::UnknownHostKey`].
    Refuse,
    /// Like `Refuse`, but the caller then shows the key to the operator and pins it.
    Ask,
    /// The key is pinned without a prompt, for automation.
    AcceptNew,
}

impl HostKey {
    pub(crate) fn new(target: &Target, key: &PublicKey) -> Self {
        Self {
            host: target.host.clone(),
            address: target.address,
            hostname: target.routing.hostname.clone(),
            port: target.port,
            algorithm: key.algorithm().as_str().to_owned(),
            fingerprint: fingerprint(key),
            key: PublicKey::new(key.key_data().clone(), ""),
        }
    }
}

/// The pinned keys of the hosts of one cluster.
#[derive(Debug)]
pub struct Trust {
    path: PathBuf,
    on_unknown_key: OnUnknownKey,
    known: Mutex<KnownHosts>,
    pub(crate) routes: RouteCache,
}

impl Trust {
    /// Reads `path`, which need not exist yet. Its directory is created when the first key is pinned.
    pub fn open(path: impl Into<PathBuf>, unknown: OnUnknownKey) -> Result<Self, Error> {
        let path = path.into();
        let known = Mutex::new(KnownHosts::parse(&read(&path)?));
        Ok(Self { routes: RouteCache::for_known_hosts(&path), path, on_unknown_key: unknown, known })
    }

    /// Warnings about malformed lines. Such a line trusts no key, and a host that it may refer to is refused.
    pub fn warnings(&self) -> Vec<Note> {
        let note = |line| Note::new("known-hosts-line").with("path", self.path.display()).with("line", line);
        self.lock().malformed_lines().map(note).collect()
    }

    /// Pins keys that the operator has confirmed.
    pub fn pin(&self, keys: &[HostKey]) -> Result<(), Error> {
        self.edit(|text| {
            let mut known = self.lock();
            known.update(text);
            for key in keys {
                // Another process may have pinned a different key in the meantime.
                if self.is_known(&known, key)? {
                    continue;
                }
                let location = key.location();
                let openssh = key.key.to_openssh().map_err(|e| self.file_error(&e))?;
                if !text.is_empty() && !text.ends_with('\n') {
                    text.push('\n');
                }
                text.push_str(&format!("{location} {} {}\n", openssh.trim(), key.host));
            }
            Ok(())
        })
    }

    /// Whether a key is pinned for the target's address and port.
    pub fn has_key_for(&self, target: &Target) -> bool {
        !self.algorithms(target).is_empty()
    }

    /// Whether a route of the operator's SSH configuration has reached the target. That route's keys are then pinned.
    pub fn has_route_for(&self, target: &Target) -> bool {
        matches!(self.routes.get(target.socket()), Some(CachedRoute::Alias(_)))
    }

    pub(crate) fn may_prompt(&self) -> bool {
        self.on_unknown_key == OnUnknownKey::Ask
    }

    /// Whether a key is pinned under this host name, at any address.
    pub fn knows_host(&self, host: &str) -> bool {
        self.lock().entries_with_label(host).next().is_some()
    }

    /// Relabels the pin of a host whose name or address has changed, and removes the pins of its key at other
    /// addresses.
    pub fn relabel_pin(&self, target: &Target, former_name: &str) -> Result<(), Error> {
        self.edit(|text| {
            *text =
                crate::known_hosts::relabel(text, &location(target.address, target.port), former_name, &target.host);
            Ok(())
        })
    }

    /// Copies the keys of a file that only [`Self::pin`] has written. Hosts that already have a pinned key are skipped.
    pub fn import(&self, path: &Path) -> Result<(), Error> {
        let imported = read(path)?;
        self.routes.import(&RouteCache::for_known_hosts(path));
        self.edit(|text| {
            let known = KnownHosts::parse(text);
            let is_new =
                |line: &&str| line.split_once(' ').is_some_and(|(location, _)| known.algorithms(location).is_empty());
            for line in imported.lines().filter(is_new) {
                let separator = if text.is_empty() || text.ends_with('\n') { "" } else { "\n" };
                text.extend([separator, line, "\n"]);
            }
            Ok(())
        })
    }

    /// Accepts, pins or refuses a host's key.
    pub(crate) fn check(&self, offered: HostKey) -> Result<(), Error> {
        if self.is_known(&self.lock(), &offered)? {
            return Ok(());
        }
        // The same host presents the same key at another address: the machine has moved.
        if self.lock().has_moved(&offered) {
            return self.pin(&[offered]);
        }
        match self.on_unknown_key {
            OnUnknownKey::Refuse | OnUnknownKey::Ask => Err(Error::UnknownHostKey(Box::new(offered))),
            OnUnknownKey::AcceptNew => self.pin(&[offered]),
        }
    }

    /// `true` if the key is pinned, `false` if the host is new, and an error otherwise.
    fn is_known(&self, known: &KnownHosts, key: &HostKey) -> Result<bool, Error> {
        let (offered, file) = (Box::new(key.clone()), self.path.clone());
        Err(match known.match_key(&key.location(), &key.key) {
            KeyMatch::Known => return Ok(true),
            KeyMatch::New => return Ok(false),
            KeyMatch::Changed(pinned) => {
                let pinned = pinned.into_iter().map(|(line, key)| (line, fingerprint(key))).collect();
                Error::HostKeyChanged { offered, pinned, file }
            }
            KeyMatch::Revoked(line) => Error::HostKeyRevoked { offered, file, line },
            KeyMatch::Malformed(line) => Error::HostKeyUnverifiable { offered, file, line },
        })
    }

    /// The host key algorithms to prefer. A server presents only one of its keys, and one of another type would look
    /// like a changed key.
    pub(crate) fn algorithms(&self, target: &Target) -> Vec<Algorithm> {
        let pinned_at = match target.routing.same_key_as {
            Some(known) => location(known.ip(), known.port()),
            None => location(target.hostname(), target.port),
        };
        self.lock().algorithms(&pinned_at)
    }

    /// Locks, rereads and atomically replaces the file, because other processes may pin keys concurrently.
    fn edit(&self, change: impl FnOnce(&mut String) -> Result<(), Error>) -> Result<(), Error> {
        let file_error = |e: std::io::Error| self.file_error(&e);
        if let Some(dir) = self.path.parent() {
            atomic_file::create_dir_all(dir, 0o777).map_err(file_error)?;
        }
        let lock = File::create(self.path.with_added_extension("lock")).map_err(file_error)?;
        lock.lock().map_err(file_error)?;

        let before = read(&self.path)?;
        let mut text = before.clone();
        change(&mut text)?;
        if text != before {
            atomic_file::write(&self.path, text.as_bytes(), atomic_file::PRIVATE_MODE).map_err(file_error)?;
        }
        self.lock().update(&text);
        Ok(())
    }

    fn lock(&self) -> MutexGuard<'_, KnownHosts> {
        self.known.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn file_error(&self, reason: &dyn std::fmt::Display) -> Error {
        Error::KnownHosts { path: self.path.clone(), reason: external_note(reason) }
    }
}

/// Reads the file and normalizes its line endings. A bare carriage return would hide the lines after it.
fn read(path: &Path) -> Result<String, Error> {
    let file_error = |reason| Error::KnownHosts { path: path.to_owned(), reason };
    match fs::read(path) {
        Ok(bytes) => {
            let text = textfile::decode(&bytes).map_err(|e| file_error(encoding_error_note(&e)))?;
            Ok(text.replace("\r\n", "\n").replace('\r', "\n"))
        }
        Err(e) if e.kind() == std::io::ErrorKind::NotFound => Ok(String::new()),
        Err(e) => Err(file_error(external_note(e))),
    }
}

fn fingerprint(key: &PublicKey) -> String {
    key.fingerprint(HashAlg::Sha256).to_string()
}

#[cfg(test)]
mod tests {
    use secret::Secret;

    use super::*;
    use crate::target::Auth;

    const A: &str = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJdD7y3aLq454yWBdwLWbieU1ebz9/cu7/QEXn9OIeZJ";
    const B: &str = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGMsnPEfBPX2I6HG0S5X1Ll1i0cFAGw/R0wCGtzuH7oB";

    fn offered(openssh: &str, port: u16) -> HostKey {
        let target = Target {
            host: "node1".into(),
            address: "10.0.0.1".parse().unwrap(),
            port,
            user: "root".into(),
            auth: Auth::Password(Secret::new(String::new())),
            sudo: None,
            bastion: None,
            routing: Default::default(),
        };
        HostKey::new(&target, &PublicKey::from_openssh(openssh).unwrap())
    }

    #[test]
    fn a_confirmed_key_is_pinned_and_a_changed_key_is_refused() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("state/known_hosts");
        let trust = Trust::open(&path, OnUnknownKey::Refuse).unwrap();

        let Err(Error::UnknownHostKey(key)) = trust.check(offered(A, 22)) else { panic!("accepted") };
        trust.pin(&[*key]).unwrap();
        trust.check(offered(A, 22)).unwrap();
        assert!(
            matches!(trust.check(offered(A, 2222)), Err(Error::UnknownHostKey(_))),
            "another port is another server"
        );

        for trust in
            [Trust::open(&path, OnUnknownKey::Refuse).unwrap(), Trust::open(&path, OnUnknownKey::AcceptNew).unwrap()]
        {
            let error = trust.check(offered(B, 22)).unwrap_err();
            assert!(matches!(&error, Error::HostKeyChanged { pinned, .. } if pinned.len() == 1), "{error}");
        }
    }

    /// Pinning a key also normalizes the file.
    #[test]
    fn a_changed_host_key_is_detected_in_every_file_encoding() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("known_hosts");
        let clean = format!("10.0.0.1 {A} node1\n[10.0.0.1]:2222 {A} node1\n");
        let utf16 = |order: fn(u16) -> [u8; 2]| clean.encode_utf16().flat_map(order).collect::<Vec<u8>>();
        for (name, bytes) in [
            ("byte order mark", [b"\xef\xbb\xbf", clean.as_bytes()].concat()),
            ("UTF-16", [b"\xff\xfe".to_vec(), utf16(u16::to_le_bytes)].concat()),
            ("UTF-16, the other order, no mark", utf16(u16::to_be_bytes)),
            ("Windows", clean.replace('\n', "\r\n").into_bytes()),
            ("carriage returns alone", clean.replace('\n', "\r").into_bytes()),
            ("no end", clean.trim_end().as_bytes().to_vec()),
        ] {
            fs::write(&path, bytes).unwrap();
            let trust = Trust::open(&path, OnUnknownKey::AcceptNew).unwrap();
            for port in [22, 2222] {
                trust.check(offered(A, port)).unwrap();
                let error = trust.check(offered(B, port)).unwrap_err();
                assert!(matches!(error, Error::HostKeyChanged { .. }), "{name}, {port}: {error}");
            }
            trust.check(offered(B, 2200)).unwrap();
            assert_eq!(fs::read_to_string(&path).unwrap(), format!("{clean}[10.0.0.1]:2200 {B} node1\n"), "{name}");
        }
    }

    #[test]
    fn importing_known_hosts_skips_hosts_with_a_pinned_key() {
        let dir = tempfile::tempdir().unwrap();
        let (path, other) = (dir.path().join("known_hosts"), dir.path().join("other"));
        fs::write(&path, format!("10.0.0.1 {A} node1")).unwrap();
        fs::write(&other, format!("10.0.0.1 {B} x\n10.0.0.2 {B} y\n")).unwrap();
        Trust::open(&path, OnUnknownKey::Refuse).unwrap().import(&other).unwrap();
        assert_eq!(fs::read_to_string(&path).unwrap(), format!("10.0.0.1 {A} node1\n10.0.0.2 {B} y\n"));
    }

    #[test]
    fn revoked_and_malformed_lines_are_reported() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("known_hosts");
        fs::write(&path, format!("# ours\n@revoked * {B}\n10.0.0.1 ssh-ed25519 AAAA\n")).unwrap();
        let trust = Trust::open(&path, OnUnknownKey::AcceptNew).unwrap();
        assert!(matches!(trust.check(offered(B, 22)), Err(Error::HostKeyRevoked { line: 2, .. })));
        assert!(matches!(trust.check(offered(A, 22)), Err(Error::HostKeyUnverifiable { line: 3, .. })));
        let remarks: Vec<_> = trust.warnings().iter().map(|n| n.args["line"].clone()).collect();
        assert_eq!(remarks, ["3"]);
        fs::write(&path, b"# \xbc\xaf\n").unwrap();
        assert!(matches!(Trust::open(&path, OnUnknownKey::AcceptNew), Err(Error::KnownHosts { .. })));
    }

    #[test]
    fn accepting_a_host_key_preserves_concurrently_pinned_keys() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("known_hosts");
        let one = Trust::open(&path, OnUnknownKey::AcceptNew).unwrap();
        let other = Trust::open(&path, OnUnknownKey::AcceptNew).unwrap();
        one.check(offered(A, 22)).unwrap();
        other.check(offered(B, 2222)).unwrap();
        one.check(offered(A, 22)).unwrap();
        assert!(matches!(one.check(offered(A, 2222)), Err(Error::HostKeyChanged { .. })), "the other one was first");
        let text = fs::read_to_string(&path).unwrap();
        assert_eq!(text, format!("10.0.0.1 {A} node1\n[10.0.0.1]:2222 {B} node1\n"));
    }
}
