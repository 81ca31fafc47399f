//! Adds upstream releases of etcd and the container runtime to a bundle, unchanged and with their checksum files.

use std::fs;

use bundle::read_error;
use wire::Note;
use wire::registry::{Digest, FILES_PREFIX};
use wire::upstream::{Asset, FOLDER, ORIGIN, Project};

use crate::bundles::collector::Collector;
use crate::bundles::download::is_url;
use crate::bundles::recipe::Upstream;

/// The projects that the recipe lists, each with its unparsed version.
pub fn requested_projects(upstream: &Upstream) -> impl Iterator<Item = (Project, &str)> {
    let versions = [&upstream.etcd, &upstream.containerd, &upstream.runc, &upstream.cni_plugins];
    Project::ALL.into_iter().zip(versions).filter_map(|(project, version)| Some((project, version.as_deref()?)))
}

pub fn add(collector: &mut Collector<'_>, project: Project, version: &str, from: Option<&str>) -> Result<(), Note> {
    let version = model::Version::parse(version).ok_or_else(|| Note::new("bundle-upstream-version"))?.to_string();
    let from = from.unwrap_or(ORIGIN).trim_end_matches('/');
    if from.starts_with("http://") {
        return Err(Note::new("bundle-kubernetes-plain"));
    }
    for platform in collector.platforms.clone() {
        let asset = project.asset(&version, platform.split('/').nth(1).unwrap_or_default());
        let (source, client) = (format!("{from}/{}", asset.path), collector.client.clone());
        let (checksums, checksum) = fetch_checksums(collector, &asset, from)?;
        let blob = if is_url(from) {
            collector.download(&mut |headers| client.get(&source, headers), Some(&checksum), u64::MAX)?
        } else {
            collector.add_file(&collector.resolve_path(&source), Some(&checksum))?
        };
        collector.register_file(format!("{FILES_PREFIX}{FOLDER}/{}", asset.path), blob)?;
        let blob = collector.add_bytes(&checksums)?;
        collector.register_file(format!("{FILES_PREFIX}{FOLDER}/{}", asset.checksums), blob)?;
    }
    Ok(())
}

/// An asset's checksum file, and its checksum in that file.
pub fn fetch_checksums(collector: &Collector<'_>, asset: &Asset, from: &str) -> Result<(Vec<u8>, Digest), Note> {
    let source = format!("{from}/{}", asset.checksums);
    let checksums = if is_url(from) {
        collector.fetch(&mut |headers| collector.client.get(&source, headers), None, Asset::MAX_CHECKSUMS_BYTES)?
    } else {
        fs::read(collector.resolve_path(&source)).map_err(read_error(&collector.resolve_path(&source)))?
    };
    let checksum = asset.checksum(&String::from_utf8_lossy(&checksums)).and_then(|hex| Digest::from_hex(&hex));
    Ok((checksums, checksum.ok_or_else(|| Note::new("bundle-upstream-unlisted").with("file", &asset.path))?))
}
