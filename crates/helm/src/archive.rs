//! The files of a chart, and their archive.

use std::collections::BTreeMap;
use std::fs;
use std::io::{self, Read};
use std::path::{Component, Path, PathBuf};

use flate2::Compression;
use flate2::read::GzDecoder;
use flate2::write::GzEncoder;

/// The size limit for a chart's unpacked files.
pub const MAX_BYTES: u64 = 64 << 20;
pub const METADATA_FILE: &str = "Chart.yaml";

/// File contents, keyed by their paths relative to the chart's directory.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ChartFiles(pub BTreeMap<PathBuf, Vec<u8>>);

pub fn sha256(bytes: &[u8]) -> String {
    net::hash::digest_bytes(bytes).hex().to_owned()
}

/// Replaces the decoder's error. The message catalogues translate this fixed text and that of `no_chart_error`.
fn damaged_archive_error(_: io::Error) -> io::Error {
    io::Error::other("damaged archive")
}

pub fn no_chart_error() -> io::Error {
    io::Error::other("no chart metadata")
}

/// `None` if the path could lead out of its directory.
fn safe_relative_path(path: &Path) -> Option<PathBuf> {
    let parts = path.components().filter(|part| *part != Component::CurDir);
    parts.map(|part| matches!(part, Component::Normal(_)).then_some(part)).collect()
}

impl ChartFiles {
    /// Extracts the chart whose path ends with `directory`, or else the outermost one.
    pub fn unpack(archive: &[u8], directory: Option<&str>) -> io::Result<Self> {
        let (mut files, mut bytes) = (BTreeMap::new(), 0_u64);
        for entry in tar::Archive::new(GzDecoder::new(archive)).entries().map_err(damaged_archive_error)? {
            let mut entry = entry.map_err(damaged_archive_error)?;
            bytes = bytes.saturating_add(entry.size()).saturating_add(512);
            if bytes > MAX_BYTES {
                return Err(io::ErrorKind::FileTooLarge.into());
            }
            if let Some(path) = safe_relative_path(&entry.path().map_err(damaged_archive_error)?)
                .filter(|_| entry.header().entry_type().is_file())
            {
                entry.read_to_end(files.entry(path).or_default()).map_err(damaged_archive_error)?;
            }
        }
        let roots = files.keys().filter(|path| path.ends_with(METADATA_FILE)).filter_map(|path| path.parent());
        let rank = |root: &&Path| (!directory.is_some_and(|it| root.ends_with(it)), root.components().count());
        let root = roots.min_by_key(rank).ok_or_else(no_chart_error)?.to_owned();
        let inside = |(path, bytes): (PathBuf, _)| Some((path.strip_prefix(&root).ok()?.to_owned(), bytes));
        Ok(Self(files.into_iter().filter_map(inside).collect()))
    }

    /// A field of the chart's metadata.
    pub fn metadata(&self, key: &str) -> Option<String> {
        let metadata =
            model::parse_kubernetes_yaml(&String::from_utf8_lossy(self.0.get(Path::new(METADATA_FILE))?)).ok()?;
        metadata.get(key).map(|value| value.as_str().map_or_else(|| value.to_string(), str::to_owned))
    }

    /// Builds a reproducible `.tgz` archive.
    pub fn pack(&self) -> io::Result<Vec<u8>> {
        let mut builder = tar::Builder::new(GzEncoder::new(Vec::new(), Compression::default()));
        for (path, bytes) in &self.0 {
            let mut header = tar::Header::new_gnu();
            header.set_mode(0o644);
            header.set_size(bytes.len() as u64);
            builder.append_data(&mut header, Path::new("chart").join(path), bytes.as_slice())?;
        }
        builder.into_inner()?.finish()
    }

    pub fn write(&self, root: &Path) -> io::Result<()> {
        for (path, bytes) in &self.0 {
            let path = root.join(path);
            fs::create_dir_all(path.parent().unwrap_or(root))?;
            fs::write(path, bytes)?;
        }
        Ok(())
    }

    /// The output of `find * -type f | LC_ALL=C sort | xargs sha256sum | sha256sum`, with hidden files too.
    pub fn digest(&self) -> String {
        let by_name: BTreeMap<_, _> = self.0.iter().map(|(path, bytes)| (path.to_string_lossy(), bytes)).collect();
        let lines: Vec<_> = by_name.iter().map(|(path, bytes)| format!("{}  {path}\n", sha256(bytes))).collect();
        sha256(lines.concat().as_bytes())
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;

    pub fn files(paths: &[&str]) -> ChartFiles {
        ChartFiles(paths.iter().map(|path| (PathBuf::from(path), b"x".to_vec())).collect())
    }

    #[test]
    fn the_named_chart_is_preferred_to_the_outermost() {
        let tree =
            files(&["a/Chart.yaml", "a/charts/b/Chart.yaml", "a/charts/b/values.yaml", "README"]).pack().unwrap();
        let unpack = |directory| ChartFiles::unpack(&tree, directory).unwrap();
        assert_eq!(unpack(Some("charts/b")), files(&["Chart.yaml", "values.yaml"]));
        assert_eq!(unpack(Some("charts/c")), files(&["Chart.yaml", "charts/b/Chart.yaml", "charts/b/values.yaml"]));
        assert!(ChartFiles::unpack(&files(&["README"]).pack().unwrap(), None).is_err());
        assert!(ChartFiles::unpack(b"<html>", None).is_err());
    }

    #[test]
    fn path_traversal_in_archive_entries_is_rejected() {
        for (path, expected) in [("./a/b", Some("a/b")), ("a/../../b", None), ("/etc/passwd", None)] {
            assert_eq!(safe_relative_path(Path::new(path)), expected.map(PathBuf::from));
        }
    }

    #[test]
    fn the_digest_survives_packing_and_depends_on_file_paths() {
        let chart = files(&["Chart.yaml", "templates/a.yaml"]);
        assert_eq!(ChartFiles::unpack(&chart.pack().unwrap(), None).unwrap().digest(), chart.digest());
        assert_ne!(files(&["Chart.yaml", "templates/b.yaml"]).digest(), chart.digest());
    }
}
