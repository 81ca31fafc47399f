//! A chart on the operator's machine: an archive, or a directory that is packed as by `helm package`.

use std::collections::BTreeMap;
use std::fs;
use std::io::Read;
use std::path::Path;

use components::release::Definition;
use glob::{MatchOptions, Pattern};
use helm::archive::{self, ChartFiles};
use model::Version;
use walkdir::WalkDir;
use wire::Note;
use wire::platform::Source;

use crate::files;

/// A local chart is sent to a host in one message.
const MAX_BYTES: usize = 4 << 20;

fn invalid(path: &Path, error: impl ToString) -> Note {
    Note::new("chart-invalid").with("url", path.display()).with("error", error)
}

fn unreadable(path: &Path, error: impl ToString) -> Note {
    Note::new("source-unreadable").with("path", path.display()).with("error", error)
}

fn too_large(path: &Path) -> Note {
    Note::new("platform-chart-large").with("path", path.display()).with("mib", MAX_BYTES >> 20)
}

/// The chart as a compressed archive.
pub(super) fn read(
    path: &Path,
    definition: &dyn Definition,
    version: Version,
    warnings: &mut Vec<Note>,
) -> Result<Vec<u8>, Note> {
    let mut archive = Vec::new();
    if path.is_dir() {
        archive = pack(path)?;
    } else {
        let file = fs::File::open(path).map_err(|error| invalid(path, error))?;
        file.take(MAX_BYTES as u64 + 1).read_to_end(&mut archive).map_err(|error| invalid(path, error))?;
    }
    if archive.len() > MAX_BYTES {
        return Err(too_large(path));
    }
    let vendor = definition.chart(version);
    let chart = helm::fetch::unpack(&vendor, &path.display().to_string(), &archive)?;
    let expected =
        if let Source::Repository { name, .. } = &vendor.source { name.as_str() } else { definition.profile().id };
    if let Some(name) = chart.metadata("name").filter(|name| name != expected) {
        let note = Note::new("platform-chart-name").with("path", path.display());
        warnings.push(note.with("name", name.escape_debug()).with("expected", expected));
    }
    Ok(archive)
}

/// A line of `.helmignore`, whose rules differ from Git's.
struct IgnoreRule {
    pattern: Pattern,
    /// A negated rule excludes every path that does not match.
    is_negated: bool,
    directories_only: bool,
    /// An anchored rule matches the path in the chart instead of the file name.
    is_anchored: bool,
}

impl IgnoreRule {
    fn parse(line: &str) -> Result<Self, glob::PatternError> {
        let text = line.strip_prefix('!').unwrap_or(line).trim_end_matches('/');
        Ok(Self {
            pattern: Pattern::new(&text.trim_start_matches('/').replace("[^", "[!"))?,
            is_negated: line.starts_with('!'),
            directories_only: line.ends_with('/'),
            is_anchored: text.contains('/'),
        })
    }

    fn excludes(&self, path: &Path, is_directory: bool) -> bool {
        let subject = path.file_name().filter(|_| !self.is_anchored).map_or(path, Path::new);
        let options = MatchOptions { require_literal_separator: true, ..MatchOptions::new() };
        let matches = (is_directory || !self.directories_only) && self.pattern.matches_path_with(subject, options);
        matches != self.is_negated
    }
}

/// The rules of the chart's `.helmignore`, and one for `.git/`.
fn ignore_rules(root: &Path) -> Result<Vec<IgnoreRule>, Note> {
    let path = root.join(".helmignore");
    let text = path.is_file().then(|| files::read_saved(&path, "source-unreadable")).transpose();
    let text = text.map_err(|failure| failure.to_note())?.unwrap_or_default();
    let lines = text.lines().map(str::trim).filter(|line| !line.is_empty() && !line.starts_with('#'));
    let parse = |line: &str| {
        IgnoreRule::parse(line).map_err(|error| invalid(root, format!(".helmignore: {line}: {}", error.msg)))
    };
    lines.chain([".git/"]).map(parse).collect()
}

/// Follows symbolic links. The same files always yield the same archive.
fn pack(root: &Path) -> Result<Vec<u8>, Note> {
    if !root.join(archive::METADATA_FILE).is_file() {
        return Err(invalid(root, archive::no_chart_error()));
    }
    let rules = ignore_rules(root)?;
    let is_ignored = |path: &Path| {
        let (relative, is_directory) = (path.strip_prefix(root).unwrap_or(path), path.is_dir());
        path != root && rules.iter().any(|rule| rule.excludes(relative, is_directory))
    };
    let (mut files, mut total) = (BTreeMap::new(), 0_u64);
    let walk = WalkDir::new(root).follow_links(true).sort_by_file_name();
    for entry in walk.into_iter().filter_entry(|entry| !is_ignored(entry.path())) {
        let entry = match entry {
            Ok(entry) if entry.file_type().is_file() => entry,
            Ok(_) => continue,
            Err(error) => match error.path() {
                Some(path) if is_ignored(path) => continue,
                Some(path) if path.is_symlink() => {
                    return Err(Note::new("platform-chart-link").with("path", path.display()));
                }
                path => return Err(unreadable(path.unwrap_or(root), &error)),
            },
        };
        let path = entry.path();
        total = total.saturating_add(entry.metadata().map_err(|error| unreadable(path, error))?.len());
        if total > archive::MAX_BYTES {
            return Err(too_large(root));
        }
        let bytes = fs::read(path).map_err(|error| unreadable(path, error))?;
        files.insert(path.strip_prefix(root).unwrap_or(path).to_owned(), bytes);
    }
    ChartFiles(files).pack().map_err(|error| invalid(root, error))
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::symlink;

    use super::*;

    fn chart(paths: &[&str]) -> tempfile::TempDir {
        let root = tempfile::tempdir().unwrap();
        for path in paths.iter().map(|path| root.path().join(path)) {
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, "x").unwrap();
        }
        fs::write(root.path().join(".helmignore"), "# comment\n*.bak\ndocs/\n/top\nci/*.yaml\n").unwrap();
        root
    }

    #[test]
    fn ignored_files_are_not_packed() {
        let kept = ["Chart.yaml", "templates/docs", "templates/top", "ci/a/b.yaml"];
        let ignored = [".git/HEAD", "templates/a.bak", "docs/a.md", "top", "ci/a.yaml"];
        let (plain, cluttered) = (chart(&kept), chart(&[&kept[..], &ignored[..]].concat()));
        symlink("absent", cluttered.path().join("link.bak")).unwrap();
        let packed = pack(cluttered.path()).unwrap();
        assert_eq!(packed, pack(plain.path()).unwrap());
        assert_eq!(ChartFiles::unpack(&packed, None).unwrap().0.len(), kept.len() + 1);
    }

    #[test]
    fn a_dangling_or_looping_symlink_is_reported() {
        for target in ["absent", "link", "."] {
            let root = chart(&["Chart.yaml"]);
            let link = root.path().join("link");
            symlink(target, &link).unwrap();
            assert_eq!(pack(root.path()), Err(Note::new("platform-chart-link").with("path", link.display())));
        }
    }
}
