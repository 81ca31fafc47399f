//! Adds upstream releases of etcd and the container runtime to a bundle, unchanged and with their checksum files.

use std::fs;

use bundle::read_error;
use wire::Note;
use wire::registry::{Digest, FILES};
use wire::upstream::{Asset, FOLDER, ORIGIN, Project};

use crate::bundles::collector::Collector;
use crate::bundles::download::is_url;
use crate::bundles::recipe::Upstream;

/// The projects that the recipe names, each with its version as it is written.
pub fn requested_projects(upstream: &Upstream) -> impl Iterator<Item = (Project, &str)> {
    let versions = [&upstream.etcd, &upstream.containerd, &upstream.runc, &upstream.cni_plugins];
    Project::ALL.into_iter().zip(versions).filter_map(|(project, version)| Some((project, version.as_deref()?)))
}

pub fn add(into: &mut Collector<'_>, project: Project, version: &str, from: Option<&str>) -> Result<(), Note> {
    let version = model::Version::parse(version).ok_or_else(|| Note::new("bundle-upstream-version"))?.to_string();
    let from = from.unwrap_or(ORIGIN).trim_end_matches('/');
    if from.starts_with("http://") {
        return Err(Note::new("bundle-kubernetes-plain"));
    }
    for platform in into.platforms.clone() {
        let asset = project.asset(&version, platform.split('/').nth(1).unwrap_or_default());
        let (source, client) = (format!("{from}/{}", asset.path), into.client.clone());
        let (checksums, sum) = fetch_checksums(into, &asset, from)?;
        let blob = if is_url(from) {
            into.download(&mut |headers| client.get(&source, headers), Some(&sum), u64::MAX)?
        } else {
            into.add_file(&into.resolve_path(&source), Some(&sum))?
        };
        into.register_file(format!("{FILES}{FOLDER}/{}", asset.path), blob)?;
        let blob = into.add_bytes(&checksums)?;
        into.register_file(format!("{FILES}{FOLDER}/{}", asset.checksums), blob)?;
    }
    Ok(())
}

/// An asset's checksum file, and its checksum in that file.
pub fn fetch_checksums(into: &Collector<'_>, asset: &Asset, from: &str) -> Result<(Vec<u8>, Digest), Note> {
    let source = format!("{from}/{}", asset.checksums);
    let checksums = if is_url(from) {
        into.fetch(&mut |headers| into.client.get(&source, headers), None, Asset::CHECKSUMS_LIMIT)?
    } else {
        fs::read(into.resolve_path(&source)).map_err(read_error(&into.resolve_path(&source)))?
    };
    let sum = asset.checksum(&String::from_utf8_lossy(&checksums)).and_then(|hex| Digest::from_hex(&hex));
    Ok((checksums, sum.ok_or_else(|| Note::new("bundle-upstream-unlisted").with("file", &asset.path))?))
}
