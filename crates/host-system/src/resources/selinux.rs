//! The SELinux labels of the directories with Quorate's binaries.
//!
//! systemd runs a binary of type `bin_t` in the domain that the policy has for third-party services. The engine image
//! gets that type from the policy's rules for `/opt`. The other directories are declared equivalent to a `bin_t`
//! directory, in the file that `semanage fcontext --equal` writes. That needs neither `semanage` nor a rebuild of the
//! policy, and both a relabel and a policy update respect it.

use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use wire::{Difference, Note, Resource};

use crate::Error;
use crate::difference::{change, from_changes};
use crate::image::verity;
use crate::selinux::{equivalence_file, is_enabled, label, relabel};
use crate::store::{self, OriginalState, Store};

/// Gives `path` the SELinux label of `original`.
struct Equivalence {
    path: &'static str,
    original: &'static str,
    /// The type that the policies of Red Hat and Debian give to `original`.
    expected_type: &'static str,
}

const fn bin_t_equivalence(path: &'static str) -> Equivalence {
    Equivalence { path, original: "/usr/libexec/quorate", expected_type: "bin_t" }
}

const EQUIVALENCES: [Equivalence; 2] =
    [bin_t_equivalence(wire::HELPER_DIR), bin_t_equivalence(wire::kubernetes::RELEASES)];

impl Equivalence {
    fn line(&self) -> String {
        format!("{} {}", self.path, self.original)
    }

    /// The first file at or below the path whose type is not `expected_type`, with its label.
    fn mislabelled(&self) -> Option<(PathBuf, String)> {
        let mut pending = vec![PathBuf::from(self.path)];
        while let Some(path) = pending.pop() {
            let Some(label) = label(&path) else { continue };
            if label.split(':').nth(2) != Some(self.expected_type) {
                return Some((path, label));
            }
            if !path.is_symlink() {
                pending.extend(fs::read_dir(&path).into_iter().flatten().flatten().map(|entry| entry.path()));
            }
        }
        None
    }
}

fn read(file: &Path) -> Result<String, Error> {
    match fs::read_to_string(file) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(String::new()),
        read => read.map_err(Error::file("cannot read", file)),
    }
}

/// Quorate's lines are not marked, because `semanage` drops comments when it rewrites the file.
fn without_own_lines(text: &str) -> String {
    let is_own = |line: &str| EQUIVALENCES.iter().any(|own| own.line() == line.trim());
    text.lines().filter(|line| !is_own(line)).flat_map(|line| [line, "\n"]).collect()
}

fn with_own_lines(text: &str) -> String {
    EQUIVALENCES.iter().fold(without_own_lines(text), |text, own| text + &own.line() + "\n")
}

fn missing_lines(text: &str) -> Vec<String> {
    EQUIVALENCES.iter().map(Equivalence::line).filter(|own| !text.lines().any(|line| line.trim() == own)).collect()
}

fn mislabelled() -> Option<(PathBuf, String)> {
    EQUIVALENCES.iter().filter(|_| is_enabled()).find_map(Equivalence::mislabelled)
}

pub fn observe() -> Result<Difference, Error> {
    let Some(file) = equivalence_file() else { return Ok(Difference::None) };
    let missing = missing_lines(&read(&file)?);
    let mut changes: Vec<_> = missing.iter().map(|line| change("equivalence", "", line)).collect();
    changes.extend(mislabelled().map(|(path, label)| change(&path.to_string_lossy(), label, "restorecon")));
    changes.extend(verity::unadapted_units().iter().map(|(path, _)| change("unit", "", path.display())));
    Ok(from_changes(changes))
}

pub fn apply(store: &Store, cluster: &str) -> Result<(), Error> {
    let Some(file) = equivalence_file() else { return Ok(()) };
    store.record_original(cluster, &Resource::SelinuxLabels.key(), || Ok(OriginalState::Nothing))?;
    store::replace(&file, with_own_lines(&read(&file)?).as_bytes(), 0o644)?;
    EQUIVALENCES.iter().try_for_each(|own| relabel(Path::new(own.path)))?;
    for (path, text) in verity::unadapted_units() {
        store::replace(&path, text.as_bytes(), 0o644)?;
    }
    mislabelled().map_or(Ok(()), |(path, label)| {
        Err(Error::Noted(Note::new("selinux-label-wrong").with("path", path.display()).with("label", label)))
    })
}

/// Removes the equivalences. Returns whether there were any.
pub fn remove() -> Result<bool, Error> {
    let Some(file) = equivalence_file() else { return Ok(false) };
    let text = read(&file)?;
    if missing_lines(&text).len() == EQUIVALENCES.len() {
        return Ok(false);
    }
    store::replace(&file, without_own_lines(&text).as_bytes(), 0o644).map(|()| true)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn administrator_selinux_equivalences_are_preserved() {
        for (before, after) in [("", ""), ("/web /var/www", "/web /var/www\n"), ("# a\n/b /c\n", "# a\n/b /c\n")] {
            assert_eq!(missing_lines(before).len(), EQUIVALENCES.len());
            let applied = with_own_lines(before);
            assert!(applied.starts_with(after) && missing_lines(&applied).is_empty(), "{applied}");
            assert_eq!(with_own_lines(&applied), applied);
            assert_eq!(without_own_lines(&applied), after);
        }
    }
}
