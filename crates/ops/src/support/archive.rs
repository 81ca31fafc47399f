//! The files of a support bundle and its manifest. Every file is redacted here, so no collector can omit that.

use std::fs::OpenOptions;
use std::io::{self, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;

use flate2::Compression;
use flate2::write::GzEncoder;
use model::{Cluster, HostName};
use secret::Redactor;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use wire::Note;
use wire::text::printable;

use crate::failure::Failure;

/// The limit for all files together, before compression.
const MAX_BYTES: usize = 256 << 20;

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Manifest {
    pub cluster: String,
    pub created_at_ms: i64,
    pub files: Vec<String>,
    /// The items that could not be collected.
    pub missing: Vec<Omission>,
    /// Files that lack their older entries because of a limit.
    pub truncated: Vec<String>,
    /// Why the bundle may still contain a secret.
    pub warnings: Vec<Note>,
}

impl Manifest {
    pub fn truncation_warning(&self) -> Option<Note> {
        (!self.truncated.is_empty()).then(|| Note::new("support-truncated").with("files", self.truncated.len()))
    }
}

#[derive(Debug, Serialize)]
pub struct Omission {
    /// A path in the bundle, or `secrets` for the values to redact.
    pub item: String,
    pub host: Option<HostName>,
    pub reason: Note,
}

pub(super) struct Archive<'a> {
    /// The directory that contains all files.
    name: String,
    manifest: Manifest,
    /// In the order of [`Manifest::files`].
    contents: Vec<String>,
    remaining_bytes: usize,
    redactor: Redactor,
    describe: &'a (dyn Fn(&Note) -> String + Sync),
}

impl<'a> Archive<'a> {
    pub fn new(
        name: String,
        cluster: &Cluster,
        created_at_ms: i64,
        redactor: Redactor,
        describe: &'a (dyn Fn(&Note) -> String + Sync),
    ) -> Self {
        let cluster = cluster.name.clone();
        let manifest =
            Manifest { cluster, created_at_ms, files: vec![], missing: vec![], truncated: vec![], warnings: vec![] };
        Self { name, manifest, contents: vec![], remaining_bytes: MAX_BYTES, redactor, describe }
    }

    /// Adds a text file. Control characters are escaped, so that it is safe to print in a terminal.
    pub fn add_text(&mut self, path: &str, text: &str) {
        let redacted = self.redactor.redact(text);
        self.store(path, redacted.lines().map(|line| format!("{}\n", printable(line))).collect());
    }

    pub fn add_json(&mut self, path: &str, value: &impl Serialize) {
        let text = format!("{:#}\n", self.redacted(value));
        self.store(path, text);
    }

    /// Adds one line of JSON for each record, or records the failure.
    pub fn add_records<T: Serialize>(&mut self, path: &str, records: Result<Vec<T>, Failure>) {
        match records {
            Ok(records) => {
                let text = records.iter().map(|record| format!("{}\n", self.redacted(record))).collect();
                self.store(path, text);
            }
            Err(failure) => self.omit(path, None, failure.to_note()),
        }
    }

    pub fn omit(&mut self, item: &str, host: Option<&HostName>, mut reason: Note) {
        reason.args.values_mut().for_each(|text| *text = self.redactor.redact(text));
        self.manifest.missing.push(Omission { item: item.to_owned(), host: host.cloned(), reason });
    }

    pub fn warn(&mut self, warning: Note) {
        self.manifest.warnings.push(warning);
    }

    pub fn mark_truncated(&mut self, path: &str) {
        self.manifest.truncated.push(path.to_owned());
    }

    fn store(&mut self, path: &str, text: String) {
        let Some(capacity) = self.remaining_bytes.checked_sub(text.len()) else {
            return self.omit(path, None, Note::new("support-too-large").with("mib", MAX_BYTES >> 20));
        };
        self.remaining_bytes = capacity;
        self.manifest.files.push(path.to_owned());
        self.contents.push(text);
    }

    /// Strings are redacted one by one: a pattern that spanned the JSON syntax would leave an invalid document.
    fn redacted(&self, value: &impl Serialize) -> Value {
        let mut value = serde_json::to_value(value).unwrap_or_default();
        visit(&mut value, &mut |value| {
            if value.as_object().is_some_and(|fields| fields.keys().all(|key| key == "code" || key == "args"))
                && let (Ok(note), Some(fields)) = (Note::deserialize(&*value), value.as_object_mut())
            {
                fields.insert("message".to_owned(), (self.describe)(&note).into());
            }
            if let Value::String(text) = value {
                *text = self.redactor.redact(text);
            }
        });
        value
    }

    /// Returns the manifest and the size of the file. A failure leaves no file behind.
    pub fn write(self, path: &Path) -> Result<(Manifest, u64), Failure> {
        let file = OpenOptions::new().write(true).create_new(true).mode(0o600).open(path);
        let file = file.map_err(|error| Failure::failed(unwritable(path, &error)))?;
        let written = self.pack(file).and_then(|file| file.sync_all().and_then(|()| file.metadata()));
        let metadata = written.map_err(|error| {
            let _ = std::fs::remove_file(path);
            Failure::failed(unwritable(path, &error))
        })?;
        Ok((self.manifest, metadata.len()))
    }

    pub fn into_bytes(self) -> Result<(Manifest, Vec<u8>), Failure> {
        let bytes = self.pack(Vec::new()).map_err(|error| Failure::failed(error.to_string()))?;
        Ok((self.manifest, bytes))
    }

    fn pack<W: Write>(&self, output: W) -> io::Result<W> {
        let mut manifest = self.redacted(&self.manifest);
        // These must name the archive's members, whose paths are public.
        manifest["files"] = self.manifest.files.clone().into();
        manifest["truncated"] = self.manifest.truncated.clone().into();
        let manifest = format!("{manifest:#}\n");
        let files = self.manifest.files.iter().map(String::as_str).zip(&self.contents);
        let mut tar = tar::Builder::new(GzEncoder::new(output, Compression::default()));
        for (path, content) in std::iter::once(("manifest.json", &manifest)).chain(files) {
            let mut header = tar::Header::new_gnu();
            header.set_size(content.len() as u64);
            header.set_mode(0o600);
            header.set_uid(0);
            header.set_gid(0);
            header.set_mtime(u64::try_from(self.manifest.created_at_ms / 1000).unwrap_or(0));
            tar.append_data(&mut header, Path::new(&self.name).join(path), content.as_bytes())?;
        }
        tar.into_inner()?.finish()
    }
}

/// Calls `change` on a value, and then on everything inside it.
pub(super) fn visit(value: &mut Value, change: &mut impl FnMut(&mut Value)) {
    change(value);
    match value {
        Value::Array(items) => items.iter_mut().for_each(|item| visit(item, change)),
        Value::Object(fields) => fields.values_mut().for_each(|field| visit(field, change)),
        _ => {}
    }
}

/// Fails before anything is collected if the archive could not be created.
pub(super) fn check_destination(path: &Path) -> Result<(), Failure> {
    let probe = OpenOptions::new().write(true).create_new(true).mode(0o600).open(path);
    probe.and_then(|_| std::fs::remove_file(path)).map_err(|error| Failure::input(unwritable(path, &error)))
}

fn unwritable(path: &Path, error: &io::Error) -> Note {
    match error.kind() {
        io::ErrorKind::AlreadyExists => Note::new("support-exists").with("path", path.display()),
        _ => Note::new("file-unwritable").with("path", path.display()).with("error", error),
    }
}

#[cfg(test)]
mod tests {
    use std::fs::File;
    use std::io::Read;
    use std::os::unix::fs::PermissionsExt;

    use super::*;

    fn archive() -> Archive<'static> {
        let mut redactor = Redactor::default();
        redactor.add("hun\"ter2");
        let cluster = model::parse(model::preset(model::Preset::Single)).unwrap();
        Archive::new("top".into(), &cluster, 0, redactor, &Note::to_string)
    }

    #[test]
    fn every_file_is_redacted_and_omissions_are_in_the_manifest() {
        let directory = tempfile::tempdir().unwrap();
        let (path, mut archive) = (directory.path().join("a.tar.gz"), archive());
        let note = Note::new("host-error").with("error", "hun\"ter2");
        archive.add_text("a.log", "hun\"ter2 \u{1b}[2J");
        archive.add_json("b.json", &[&note]);
        archive.add_records("c.jsonl", Ok(vec![&note]));
        archive.add_records::<()>("d.jsonl", Err(note.clone().into()));
        archive.remaining_bytes = 3;
        archive.add_text("e.log", "too long");
        let (manifest, _) = archive.write(&path).unwrap();
        let missing: Vec<_> = manifest.missing.iter().map(|omission| omission.item.as_str()).collect();
        assert_eq!(missing, ["d.jsonl", "e.log"]);
        assert_eq!(path.metadata().unwrap().permissions().mode() & 0o777, 0o600);

        let mut tar = tar::Archive::new(flate2::read::GzDecoder::new(File::open(&path).unwrap()));
        let mut names = Vec::new();
        for mut entry in tar.entries().unwrap().map(Result::unwrap) {
            let mut text = String::new();
            entry.read_to_string(&mut text).unwrap();
            assert!(text.contains(secret::REDACTED) && !text.contains("ter2") && !text.contains('\u{1b}'), "{text}");
            names.push(entry.path().unwrap().display().to_string());
        }
        assert_eq!(names, ["top/manifest.json", "top/a.log", "top/b.json", "top/c.jsonl"]);
    }

    #[test]
    fn the_manifest_lists_the_real_paths() {
        let mut archive = archive();
        archive.redactor.add("console");
        archive.add_text("logs/console.log", "");
        let bytes = archive.into_bytes().unwrap().1;
        let mut tar = tar::Archive::new(flate2::read::GzDecoder::new(bytes.as_slice()));
        let manifest: Value = serde_json::from_reader(tar.entries().unwrap().next().unwrap().unwrap()).unwrap();
        assert_eq!(manifest["files"][0], "logs/console.log");
    }

    #[test]
    fn a_support_bundle_overwrites_no_file_or_symlink() {
        let directory = tempfile::tempdir().unwrap();
        let [file, link, free] = ["file", "link", "free"].map(|name| directory.path().join(name));
        std::fs::write(&file, "mine").unwrap();
        std::os::unix::fs::symlink(&free, &link).unwrap();
        for path in [&file, &link] {
            assert_eq!(check_destination(path).unwrap_err().note().unwrap().code, "support-exists");
            assert!(archive().write(path).is_err());
        }
        check_destination(&free).unwrap();
        assert_eq!((std::fs::read_to_string(&file).unwrap().as_str(), free.exists()), ("mine", false));
    }
}
