//! Constructors of common file, directory and unit resources.

use std::path::PathBuf;

use wire::service::SecretPiece;
use wire::{Resource, UnitEffect, UnitTrigger};

/// A world-readable file that root owns.
pub fn plain_file(path: &str, content: String, touches: Vec<UnitTrigger>) -> Resource {
    deferred_file(path, content, touches, vec![])
}

/// A [`plain_file`] whose lines with one of the prefixes in `later` take effect at the next start, and restart nothing.
pub fn deferred_file(path: &str, content: String, touches: Vec<UnitTrigger>, later: Vec<String>) -> Resource {
    let (owner, group) = ("root".to_owned(), "root".to_owned());
    Resource::File { path: path.into(), content, owner, group, mode: 0o644, touches, later }
}

/// A root-owned file that contains a secret, or the `pieces` if there are any.
pub fn secret_resource(
    path: impl Into<PathBuf>,
    group: &str,
    mode: u32,
    secret: &str,
    pieces: Vec<SecretPiece>,
    touches: Vec<UnitTrigger>,
) -> Resource {
    let (path, owner, group, secret) = (path.into(), "root".to_owned(), group.to_owned(), secret.to_owned());
    Resource::SecretFile { path, owner, group, mode, secret, around: None, pieces, touches, value: None }
}

/// A sysctl file that persists the settings, and resources that apply them immediately.
pub fn kernel_settings(path: &str, settings: &str) -> Vec<Resource> {
    let live = settings.lines().filter(|l| !l.starts_with('#')).filter_map(|l| l.split_once(" = "));
    let live = live.map(|(key, value)| Resource::Sysctl { key: key.to_owned(), value: value.to_owned() });
    std::iter::once(plain_file(path, settings.to_owned(), vec![])).chain(live).collect()
}

pub fn directory(path: &str, owner: &str, group: &str, mode: u32) -> Resource {
    Resource::Directory { path: path.into(), owner: owner.to_owned(), group: group.to_owned(), mode }
}

pub fn running_unit(unit: &str) -> Resource {
    Resource::Unit { name: unit.to_owned(), enabled: true, active: true }
}

pub fn trigger(unit: &str, effect: UnitEffect) -> Vec<UnitTrigger> {
    vec![UnitTrigger { unit: unit.to_owned(), effect }]
}

/// A unit file and its running unit. A change of the file triggers `effect`.
pub fn unit_with_file(name: &str, text: String, effect: UnitEffect) -> [Resource; 2] {
    [plain_file(&format!("/etc/systemd/system/{name}"), text, trigger(name, effect)), running_unit(name)]
}
