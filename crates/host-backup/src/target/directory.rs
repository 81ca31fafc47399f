//! A local directory as the target, typically a mounted network share.

use std::fmt;
use std::fs;
use std::io::{self, ErrorKind, Read, Write};
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt};
use std::path::{Path, PathBuf};

use wire::Note;

use super::{Object, unavailable_reason};

/// The prefix of incomplete objects, which listings hide.
const PARTIAL_PREFIX: &str = ".partial-";

pub struct Directory {
    root: PathBuf,
    /// The target was used before, so an empty directory means that the share is not mounted.
    was_used_before: bool,
}

fn partial_path(path: &Path) -> PathBuf {
    path.with_file_name(format!("{PARTIAL_PREFIX}{}", path.file_name().unwrap_or_default().to_string_lossy()))
}

impl Directory {
    pub fn new(root: PathBuf, was_used_before: bool) -> Self {
        Self { root, was_used_before }
    }

    pub fn unavailable_reason(&self) -> Option<Note> {
        unavailable_reason(&self.root, self.was_used_before)
    }

    fn require_present(&self) -> io::Result<()> {
        self.unavailable_reason().map_or(Ok(()), |note| Err(io::Error::new(ErrorKind::NotFound, note.to_string())))
    }

    pub fn root(&self) -> &Path {
        &self.root
    }

    pub fn list(&self, prefix: &str) -> io::Result<Vec<String>> {
        // An unmounted target must not be reported as having no backups.
        self.require_present()?;
        let mut names = Vec::new();
        let mut pending = vec![self.root.join(prefix.trim_end_matches('/'))];
        while let Some(directory) = pending.pop() {
            let entries = match fs::read_dir(&directory) {
                Err(e) if e.kind() == ErrorKind::NotFound => continue,
                entries => entries?,
            };
            for entry in entries {
                let path = entry?.path();
                let hidden = path.file_name().is_some_and(|n| n.to_string_lossy().starts_with('.'));
                if path.is_dir() {
                    pending.push(path);
                } else if !hidden && let Ok(name) = path.strip_prefix(&self.root) {
                    names.push(name.to_string_lossy().into_owned());
                }
            }
        }
        names.sort();
        Ok(names)
    }

    pub fn read(&self, name: &str) -> io::Result<Box<dyn Read>> {
        Ok(Box::new(fs::File::open(self.root.join(name))?))
    }

    pub fn write(&self, name: &str) -> io::Result<Box<dyn Object>> {
        let path = self.root.join(name);
        let parent = path.parent().unwrap_or(&self.root);
        // The operator or another resource creates the directory itself. Only subdirectories are created here.
        self.require_present()?;
        fs::DirBuilder::new().recursive(true).mode(0o700).create(parent)?;
        let partial = partial_path(&path);
        let file = fs::OpenOptions::new().create(true).truncate(true).write(true).mode(0o600).open(&partial)?;
        Ok(Box::new(PartialFile { file, partial, path, finished: false }))
    }

    /// Removes the partial file of a process that was killed.
    pub fn remove_partial(&self, name: &str) {
        let _ = fs::remove_file(partial_path(&self.root.join(name)));
    }

    pub fn remove(&self, name: &str) -> io::Result<()> {
        match fs::remove_file(self.root.join(name)) {
            Err(e) if e.kind() == ErrorKind::NotFound => Ok(()),
            outcome => outcome,
        }
    }
}

impl fmt::Display for Directory {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.root.display().fmt(f)
    }
}

struct PartialFile {
    file: fs::File,
    partial: PathBuf,
    path: PathBuf,
    finished: bool,
}

impl Write for PartialFile {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.file.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.file.flush()
    }
}

impl Object for PartialFile {
    fn finish(mut self: Box<Self>) -> io::Result<()> {
        self.file.sync_all()?;
        fs::rename(&self.partial, &self.path)?;
        self.finished = true;
        fs::File::open(self.path.parent().unwrap_or(Path::new("/")))?.sync_all()
    }
}

impl Drop for PartialFile {
    fn drop(&mut self) {
        if !self.finished {
            let _ = fs::remove_file(&self.partial);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn objects_are_written_atomically() {
        let root = std::env::temp_dir().join(format!("quorate-directory-{}", std::process::id()));
        fs::create_dir_all(&root).unwrap();
        let directory = Directory::new(root.join("demo"), false);
        assert!(directory.list("base/").unwrap().is_empty());
        let mut object = directory.write("base/one.age").unwrap();
        object.write_all(b"half").unwrap();
        assert!(directory.list("base/").unwrap().is_empty());
        drop(object);
        assert_eq!(fs::read_dir(root.join("demo/base")).unwrap().count(), 0, "nothing is left");
        let mut object = directory.write("base/one.age").unwrap();
        object.write_all(b"whole").unwrap();
        object.finish().unwrap();
        assert_eq!(directory.list("base/").unwrap(), ["base/one.age"]);
        let mut content = String::new();
        directory.read("base/one.age").unwrap().read_to_string(&mut content).unwrap();
        assert_eq!(content, "whole");
        directory.remove("base/one.age").unwrap();
        directory.remove("base/one.age").unwrap();
        fs::remove_dir_all(&root).unwrap();
        // An unmounted share must not look empty.
        assert!(directory.list("base/").is_err() && directory.write("base/two.age").is_err());
    }
}
