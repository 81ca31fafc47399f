//! Adds local files and directories, downloaded files and engine images to a bundle.

use std::fs;
use std::os::unix::fs::MetadataExt;
use std::path::Path;

use bundle::read_error;
use percent_encoding::percent_decode_str;
use wire::Note;
use wire::registry::{Digest, FILES};

use crate::bundles::collector::Collector;
use crate::bundles::download::{is_url, redact_url};
use crate::bundles::recipe::File;

pub fn add(into: &mut Collector<'_>, File { from, name, sha256 }: &File) -> Result<(), Note> {
    let written = sha256.as_ref().map(|hex| hex.trim().trim_start_matches("sha256:").to_ascii_lowercase());
    let expected = written.map(|hex| Digest::from_hex(&hex).ok_or_else(|| Note::new("bundle-sha256"))).transpose()?;
    let place = redact_url(from);
    let own = place.trim_end_matches('/').rsplit('/').next().unwrap_or_default();
    let own = if is_url(from) { percent_decode_str(own).decode_utf8_lossy() } else { own.into() };
    let path = match name.as_deref() {
        Some(folder) if folder.ends_with('/') && (is_url(from) || !into.resolve_path(from).is_dir()) => {
            format!("{FILES}{folder}{own}")
        }
        name => format!("{FILES}{}", name.unwrap_or(&own).trim_end_matches('/')),
    };
    if !is_url(from) {
        return add_local(into, &into.resolve_path(from), path, expected.as_ref(), &mut vec![]);
    }
    if expected.is_none() && from.starts_with("http://") {
        return Err(Note::new("bundle-sha256"));
    }
    into.check_path(&path)?;
    let client = into.client.clone();
    let blob = into.download(&mut |headers| client.get(from, headers), expected.as_ref(), u64::MAX)?;
    into.register_file(path, blob)
}

/// Follows symlinks. `ancestors` has the ancestor directories, to detect loops.
fn add_local(
    into: &mut Collector<'_>,
    from: &Path,
    path: String,
    expected: Option<&Digest>,
    ancestors: &mut Vec<(u64, u64)>,
) -> Result<(), Note> {
    let identity = |path: &Path| fs::metadata(path).map(|file| (file.dev(), file.ino()));
    let (file, this) = fs::metadata(from).and_then(|file| Ok((file, identity(from)?))).map_err(read_error(from))?;
    // The bundle would hold itself.
    if identity(&into.work).is_ok_and(|work| work == this) {
        return Ok(());
    }
    if identity(into.options.key_file).is_ok_and(|key| key == this) {
        return Err(Note::new("bundle-own-key").with("path", from.display()));
    }
    if file.is_file() {
        into.check_path(&path)?;
        return into.add_file(from, expected).and_then(|blob| into.register_file(path, blob));
    }
    if !file.is_dir() || ancestors.contains(&this) || expected.is_some() {
        return Err(Note::new("bundle-no-file").with("path", from.display()));
    }
    let names =
        fs::read_dir(from).and_then(|all| all.map(|entry| Ok(entry?.file_name())).collect::<Result<Vec<_>, _>>());
    let mut names = names.map_err(read_error(from))?;
    names.sort();
    if names.is_empty() && ancestors.is_empty() {
        (into.options.on_warning)(Note::new("bundle-empty-directory").with("path", from.display()));
    }
    ancestors.push(this);
    for name in names {
        let refused = || Note::new("bundle-name-refused").with("name", from.join(&name).display());
        add_local(into, &from.join(&name), format!("{path}/{}", name.to_str().ok_or_else(refused)?), None, ancestors)?;
    }
    ancestors.pop();
    Ok(())
}

pub fn engines(into: &mut Collector<'_>, from: &[String]) -> Result<(), Note> {
    let paths: Vec<_> = from.iter().map(|path| into.resolve_path(path)).collect();
    for file in engine_image::open_all(&paths).map_err(|error| error.note())? {
        let blob = into.add_file(&file.path, Digest::from_hex(&file.image.digest).as_ref())?;
        into.register_file(wire::registry::engine_image(file.image.architecture).to_owned(), blob)?;
    }
    Ok(())
}
