//! Adds local files and directories, downloaded files and engine images to a bundle.

use std::fs;
use std::os::unix::fs::MetadataExt;
use std::path::Path;

use bundle::read_error;
use percent_encoding::percent_decode_str;
use wire::Note;
use wire::registry::{Digest, FILES_PREFIX};

use crate::bundles::collector::Collector;
use crate::bundles::download::{is_url, redact_url};
use crate::bundles::recipe::File;

pub fn add(collector: &mut Collector<'_>, File { from, name, sha256 }: &File) -> Result<(), Note> {
    let normalized = sha256.as_ref().map(|hex| hex.trim().trim_start_matches("sha256:").to_ascii_lowercase());
    let expected =
        normalized.map(|hex| Digest::from_hex(&hex).ok_or_else(|| Note::new("bundle-sha256"))).transpose()?;
    let source = redact_url(from);
    let base_name = source.trim_end_matches('/').rsplit('/').next().unwrap_or_default();
    let base_name = if is_url(from) { percent_decode_str(base_name).decode_utf8_lossy() } else { base_name.into() };
    let path = match name.as_deref() {
        Some(folder) if folder.ends_with('/') && (is_url(from) || !collector.resolve_path(from).is_dir()) => {
            format!("{FILES_PREFIX}{folder}{base_name}")
        }
        name => format!("{FILES_PREFIX}{}", name.unwrap_or(&base_name).trim_end_matches('/')),
    };
    if !is_url(from) {
        return add_local(collector, &collector.resolve_path(from), path, expected.as_ref(), &mut vec![]);
    }
    if expected.is_none() && from.starts_with("http://") {
        return Err(Note::new("bundle-sha256"));
    }
    collector.check_path(&path)?;
    let client = collector.client.clone();
    let blob = collector.download(&mut |headers| client.get(from, headers), expected.as_ref(), u64::MAX)?;
    collector.register_file(path, blob)
}

/// Adds a file or directory, following symlinks. `ancestors` has each parent's device and inode, to detect loops.
fn add_local(
    collector: &mut Collector<'_>,
    from: &Path,
    path: String,
    expected: Option<&Digest>,
    ancestors: &mut Vec<(u64, u64)>,
) -> Result<(), Note> {
    let identity = |path: &Path| fs::metadata(path).map(|file| (file.dev(), file.ino()));
    let (file, file_id) = fs::metadata(from).and_then(|file| Ok((file, identity(from)?))).map_err(read_error(from))?;
    // Skip the work directory, or the bundle would contain itself.
    if identity(&collector.work_dir).is_ok_and(|work| work == file_id) {
        return Ok(());
    }
    if identity(collector.options.key_file).is_ok_and(|key| key == file_id) {
        return Err(Note::new("bundle-own-key").with("path", from.display()));
    }
    if file.is_file() {
        collector.check_path(&path)?;
        return collector.add_file(from, expected).and_then(|blob| collector.register_file(path, blob));
    }
    if !file.is_dir() || ancestors.contains(&file_id) || expected.is_some() {
        return Err(Note::new("bundle-no-file").with("path", from.display()));
    }
    let names =
        fs::read_dir(from).and_then(|all| all.map(|entry| Ok(entry?.file_name())).collect::<Result<Vec<_>, _>>());
    let mut names = names.map_err(read_error(from))?;
    names.sort();
    if names.is_empty() && ancestors.is_empty() {
        (collector.options.on_warning)(Note::new("bundle-empty-directory").with("path", from.display()));
    }
    ancestors.push(file_id);
    for name in names {
        let refused = || Note::new("bundle-name-refused").with("name", from.join(&name).display());
        add_local(
            collector,
            &from.join(&name),
            format!("{path}/{}", name.to_str().ok_or_else(refused)?),
            None,
            ancestors,
        )?;
    }
    ancestors.pop();
    Ok(())
}

pub fn add_engine_images(collector: &mut Collector<'_>, from: &[String]) -> Result<(), Note> {
    let paths: Vec<_> = from.iter().map(|path| collector.resolve_path(path)).collect();
    for file in engine_image::open_all(&paths).map_err(|error| error.note())? {
        let blob = collector.add_file(&file.path, Digest::from_hex(&file.image.digest).as_ref())?;
        collector.register_file(wire::registry::engine_image(file.image.architecture).to_owned(), blob)?;
    }
    Ok(())
}
