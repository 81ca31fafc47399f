//! The entries of a service's `files`: inline content, and sources on the operator's machine.

use std::collections::BTreeMap;
use std::path::Path;

use super::fields::{check_format, is_alphanumeric_or};
use super::paths::is_safe_path;
use super::{Findings, paths};
use crate::file_source::{FileSource, SourceContents};
use crate::raw::{self, FileEntry, FileValue};
use crate::yaml::At;

/// Quorate's own directories, and those that do not survive a reboot.
const RESERVED_DIRS: [&str; 7] =
    ["/etc/quorate/", "/var/lib/quorate/", "/usr/local/lib/quorate/", "/run/", "/proc/", "/sys/", "/dev/"];

/// Sorts the entries into `files` and `sources`.
pub(super) fn split_entries(run: &mut raw::Run, found: &Findings) {
    for (path, FileEntry { value: At { value, span }, definition_span: defined }) in
        std::mem::take(&mut run.file_entries)
    {
        let written = found.source_text(defined);
        // The parser turns `12e4567` and `.Inf` into the string `.inf`, so use the original text for those.
        let is_normalized_float =
            |text: &str| [".inf", "-.inf", ".nan"].contains(&text) && is_alphanumeric_or(written, "+-._");
        match value {
            FileValue::Text(value) if !is_normalized_float(&value) => drop(run.files.insert(path, At { value, span })),
            FileValue::Text(_) | FileValue::NonStringScalar => {
                run.files.insert(path, At { value: written.to_owned(), span });
            }
            FileValue::Source(value) => drop(run.sources.insert(path, At { value, span })),
        }
    }
}

/// Whether a service may have a file at this path. A container has its own filesystem.
pub(super) fn is_allowed(run: &raw::Run, path: &str) -> bool {
    is_safe_path(path) && (run.image.is_some() || !RESERVED_DIRS.iter().any(|reserved| path.starts_with(reserved)))
}

pub(super) fn sources(run: &raw::Run, found: &mut Findings) -> BTreeMap<String, FileSource> {
    let mut sources = BTreeMap::new();
    for (target, At { value: raw, span }) in &run.sources {
        let contains = |path: &str| Path::new(path).starts_with(target);
        // An uploaded directory could contain files for a reserved path below it.
        let avoids_reserved = run.image.is_some() || !RESERVED_DIRS.into_iter().any(contains);
        check_format("file", target, *span, is_allowed(run, target) && avoids_reserved, found);
        // A container runtime cannot create a mount point inside a read-only mount.
        let others = run.files.keys().chain(run.sources.keys()).filter(|path| run.image.is_some() && *path != target);
        for path in others.filter(|path| contains(path)) {
            check_format("nested", path, *span, false, found);
        }
        check_format("source", &raw.source.value, raw.source.span, !raw.source.value.trim().is_empty(), found);
        let path = paths::local_path(&raw.source, found);
        sources.insert(target.clone(), FileSource { path, private: raw.private, contents: SourceContents::Unknown });
    }
    sources
}
