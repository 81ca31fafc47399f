//! SELinux labels. Quorate adds no allow rule, and changes no boolean and no mode.
//!
//! systemd runs a binary of type `bin_t` in the domain that the policy has for third-party services. The engine image gets
//! that type from the policy's rules for `/opt`. The other directories are declared equivalent to one that has it, in the
//! file that `semanage fcontext --equal` writes. That needs neither `semanage` nor a rebuild of the policy, and both a
//! relabel and a policy update respect it.

use std::fs::{self, File};
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::time::Duration;

use rustix::fs::{XattrFlags, fsetxattr, lgetxattr};
use wire::{Difference, Note, Resource};

use crate::difference::{change, differs};
use crate::image::verity;
use crate::store::{self, Before, Store};
use crate::{Error, command};

const ENFORCE: &str = "/sys/fs/selinux/enforce";
const ATTRIBUTE: &str = "security.selinux";
const LIMIT: Duration = Duration::from_secs(300);

/// A path that gets the label of another.
struct Equivalence {
    path: &'static str,
    original: &'static str,
    /// The type that the policies of Red Hat and Debian give to `original`.
    expected: &'static str,
}

const fn binaries(path: &'static str) -> Equivalence {
    Equivalence { path, original: "/usr/libexec/quorate", expected: "bin_t" }
}

const EQUIVALENCES: [Equivalence; 2] = [binaries(wire::HELPER_DIR), binaries(wire::kubernetes::RELEASES)];

impl Equivalence {
    fn line(&self) -> String {
        format!("{} {}", self.path, self.original)
    }

    /// The first file at or below the path that has another type, with its label.
    fn mislabelled(&self) -> Option<(PathBuf, String)> {
        let mut pending = vec![PathBuf::from(self.path)];
        while let Some(path) = pending.pop() {
            let Some(label) = label(&path) else { continue };
            if label.split(':').nth(2) != Some(self.expected) {
                return Some((path, label));
            }
            if !path.is_symlink() {
                pending.extend(fs::read_dir(&path).into_iter().flatten().flatten().map(|entry| entry.path()));
            }
        }
        None
    }
}

fn is_enabled() -> bool {
    Path::new(ENFORCE).exists()
}

/// The value of [`wire::Facts::selinux`].
pub fn mode() -> &'static str {
    match fs::read_to_string(ENFORCE).as_deref().map(str::trim) {
        Ok("1") => "enforcing",
        Ok(_) => "permissive",
        Err(_) if equivalence_file().is_some() => "disabled",
        Err(_) => "",
    }
}

/// The administrator's equivalences of the configured policy, if that is installed. The file itself may be missing.
fn equivalence_file() -> Option<PathBuf> {
    let config = fs::read_to_string("/etc/selinux/config").ok()?;
    let directory = Path::new("/etc/selinux").join(policy_name(&config)).join("contexts/files");
    directory.is_dir().then(|| directory.join("file_contexts.subs"))
}

fn policy_name(config: &str) -> &str {
    config.lines().rev().find_map(|line| line.trim().strip_prefix("SELINUXTYPE=")).map_or("targeted", str::trim)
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

fn label(path: &Path) -> Option<String> {
    let mut value = [0_u8; 512];
    let length = lgetxattr(path, ATTRIBUTE, &mut value[..]).ok()?;
    Some(String::from_utf8_lossy(value.get(..length)?).trim_end_matches('\0').to_owned())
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
    Ok(differs(changes))
}

pub fn apply(store: &Store, cluster: &str) -> Result<(), Error> {
    let Some(file) = equivalence_file() else { return Ok(()) };
    store.own(cluster, &Resource::SelinuxLabels.key(), || Ok(Before::Nothing))?;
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

/// Gives a tree the labels that the policy defines. While SELinux is disabled this is left to the relabel that enabling it
/// requires.
pub fn relabel(path: &Path) -> Result<(), Error> {
    if !is_enabled() || !path.exists() {
        return Ok(());
    }
    // `-i`: a parallel step may rename its temporary file.
    command::succeed("restorecon", &["-R", "-i", &path.to_string_lossy()], LIMIT).map(drop)
}

/// Additional settings for a unit that runs in the engine image.
pub(crate) fn image_settings() -> Vec<String> {
    let version = (!mode().is_empty()).then(|| command::run("systemctl", &["--version"], command::SHORT).ok());
    version.flatten().map(|output| image_settings_for(&output.stdout)).unwrap_or_default()
}

/// The unit has the journal's directory. systemd 257 would also mount each socket in it, which Red Hat's policy denies.
fn image_settings_for(version: &str) -> Vec<String> {
    let number = version.split(|c: char| !c.is_ascii_digit()).find_map(|digits| digits.parse::<u32>().ok());
    number.filter(|number| *number >= 257).map(|_| "BindLogSockets=no".to_owned()).into_iter().collect()
}

/// Copies the label of a file to its replacement, which would otherwise inherit that of the directory. NetworkManager, for
/// example, could no longer write `/etc/hosts`.
pub(crate) fn copy_label(from: &Path, to: &File) {
    if let Some(label) = label(from).filter(|_| !from.is_symlink()) {
        // A filesystem with a single label refuses this, and does not need it.
        let _ = fsetxattr(to, ATTRIBUTE, format!("{label}\0").as_bytes(), XattrFlags::empty());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_equivalences_of_the_administrator_are_kept() {
        for (before, after) in [("", ""), ("/web /var/www", "/web /var/www\n"), ("# a\n/b /c\n", "# a\n/b /c\n")] {
            assert_eq!(missing_lines(before).len(), EQUIVALENCES.len());
            let applied = with_own_lines(before);
            assert!(applied.starts_with(after) && missing_lines(&applied).is_empty(), "{applied}");
            assert_eq!(with_own_lines(&applied), applied);
            assert_eq!(without_own_lines(&applied), after);
        }
    }

    #[test]
    fn only_a_systemd_that_binds_log_sockets_is_told_not_to() {
        assert!(image_settings_for("systemd 239 (239-82.el8)\n+PAM").is_empty());
        assert_eq!(image_settings_for("systemd 257 (257-9.el10)\n+PAM"), ["BindLogSockets=no"]);
    }

    #[test]
    fn the_policy_is_the_configured_one() {
        for (config, name) in [
            ("SELINUX=enforcing\n# SELINUXTYPE= can take one of these values\nSELINUXTYPE=default \n", "default"),
            ("SELINUX=enforcing\n", "targeted"),
        ] {
            assert_eq!(policy_name(config), name);
        }
    }
}
