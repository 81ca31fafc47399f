//! Adds a Kubernetes release to a bundle: its binaries with their checksums, and the images that its kubeadm lists.
#![allow(clippy::disallowed_methods, reason = "only kubeadm knows the images of its release")]

use std::fs::{self, File};
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::process::Command;

use bundle::read_error;
use wire::Note;
use wire::kubernetes::{BINARIES, BUNDLE_DIR, binary_path, images, list_images_arguments};
use wire::registry::{Digest, FILES_PREFIX};

use crate::bundles::collector::Collector;
use crate::bundles::download::{self, is_url};
use crate::bundles::recipe::Kubernetes;
use crate::bundles::reference::Reference;
use crate::bundles::write_error;

/// Adds the binaries, and returns the images that the caller must add.
pub fn add(collector: &mut Collector<'_>, wanted: &Kubernetes) -> Result<Vec<String>, Note> {
    let version = format!("v{}", wanted.version.trim().trim_start_matches('v'));
    let numbers: Vec<_> = version[1..].split('.').map(str::parse::<u32>).collect();
    if !matches!(numbers[..], [Ok(1), Ok(minor), Ok(_)] if model::Kubernetes::MINORS.contains(&minor)) {
        return Err(Note::new("kubernetes-lacks").with("why", "version"));
    }
    let from = wanted.programs.as_deref().unwrap_or(model::Kubernetes::BINARIES_URL).trim_end_matches('/');
    if from.starts_with("http://") {
        return Err(Note::new("bundle-kubernetes-plain"));
    }
    let repository =
        wanted.image_repository.as_deref().unwrap_or(model::Kubernetes::DEFAULT_IMAGE_REPOSITORY).trim_end_matches('/');
    Reference::parse(&format!("{repository}/{}", wire::kubernetes::PAUSE_IMAGE))?;
    for platform in collector.platforms.clone() {
        for name in BINARIES {
            let path = binary_path(&version, platform.split('/').nth(1).unwrap_or_default(), name);
            let (source, client) = (format!("{from}/{path}"), collector.client.clone());
            let checksum = fetch_checksum(collector, &source)?;
            let blob = if is_url(from) {
                collector.download(&mut |headers| client.get(&source, headers), Some(&checksum), u64::MAX)?
            } else {
                collector.add_file(&collector.resolve_path(&source), Some(&checksum))?
            };
            collector.register_file(format!("{FILES_PREFIX}{BUNDLE_DIR}/{path}"), blob)?;
            let blob = collector.add_bytes(checksum.hex().as_bytes())?;
            collector.register_file(format!("{FILES_PREFIX}{BUNDLE_DIR}/{path}.sha256"), blob)?;
        }
    }
    let listed = list_images(
        collector,
        &format!("{from}/{}", binary_path(&version, wire::Architecture::NATIVE.debian_name(), "kubeadm")),
        &version,
        repository,
    )?;
    Ok(images(&listed, repository, true)
        .into_iter()
        .filter(|image| !collector.options.recipe.has_archive_of(image))
        .collect())
}

/// Reads a binary's published `.sha256` file.
fn fetch_checksum(collector: &Collector<'_>, binary: &str) -> Result<Digest, Note> {
    let source = format!("{binary}.sha256");
    let text = if is_url(binary) {
        collector.fetch(&mut |headers| collector.client.get(&source, headers), None, 1024)?
    } else {
        fs::read(collector.resolve_path(&source)).map_err(read_error(&collector.resolve_path(&source)))?
    };
    let hex = String::from_utf8_lossy(&text).split_whitespace().next().unwrap_or_default().to_ascii_lowercase();
    Digest::from_hex(&hex).ok_or_else(|| Note::new("bundle-sha256"))
}

/// Verifies the kubeadm for this machine, and runs it to list the images.
fn list_images(collector: &Collector<'_>, source: &str, version: &str, repository: &str) -> Result<String, Note> {
    let (expected, kubeadm) = (fetch_checksum(collector, source)?, collector.work_dir.join("kubeadm"));
    let _ = fs::remove_file(&kubeadm);
    if is_url(source) {
        download::to_file(&mut |headers| collector.client.get(source, headers), &kubeadm, false, u64::MAX)?;
    } else {
        fs::copy(collector.resolve_path(source), &kubeadm).map_err(read_error(&collector.resolve_path(source)))?;
    }
    let (found, _) =
        File::open(&kubeadm).and_then(|mut file| net::hash::digest_reader(&mut file)).map_err(write_error)?;
    if found != expected {
        return Err(Note::new("bundle-digest").with("expected", expected).with("found", found));
    }
    let failed = |error: &dyn std::fmt::Display| Note::new("bundle-kubeadm").with("said", error.to_string().trim());
    let run = |path: &Path| {
        fs::set_permissions(path, fs::Permissions::from_mode(0o700))?;
        Command::new(path).args(list_images_arguments(version, repository)).output()
    };
    let output = run(&kubeadm).map_err(|error| failed(&error))?;
    if !output.status.success() {
        return Err(failed(&String::from_utf8_lossy(&output.stderr)));
    }
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}
