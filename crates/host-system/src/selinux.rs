//! SELinux labels. Quorate adds no allow rule, and changes no boolean and no mode.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::time::Duration;

use rustix::fs::{XattrFlags, fsetxattr, lgetxattr};

use crate::{Error, command};

const ENFORCE_FILE: &str = "/sys/fs/selinux/enforce";
const LABEL_XATTR: &str = "security.selinux";
const RELABEL_TIMEOUT: Duration = Duration::from_secs(300);

pub(crate) fn is_enabled() -> bool {
    Path::new(ENFORCE_FILE).exists()
}

/// The value of [`wire::Facts::selinux`].
pub fn mode() -> &'static str {
    match fs::read_to_string(ENFORCE_FILE).as_deref().map(str::trim) {
        Ok("1") => "enforcing",
        Ok(_) => "permissive",
        Err(_) if equivalence_file().is_some() => "disabled",
        Err(_) => "",
    }
}

/// The path of `file_contexts.subs` (local path equivalences), if the policy is installed. The file may be missing.
pub(crate) fn equivalence_file() -> Option<PathBuf> {
    let config = fs::read_to_string("/etc/selinux/config").ok()?;
    let directory = Path::new("/etc/selinux").join(policy_name(&config)).join("contexts/files");
    directory.is_dir().then(|| directory.join("file_contexts.subs"))
}

fn policy_name(config: &str) -> &str {
    config.lines().rev().find_map(|line| line.trim().strip_prefix("SELINUXTYPE=")).map_or("targeted", str::trim)
}

pub(crate) fn label(path: &Path) -> Option<String> {
    let mut value = [0_u8; 512];
    let length = lgetxattr(path, LABEL_XATTR, &mut value[..]).ok()?;
    Some(String::from_utf8_lossy(value.get(..length)?).trim_end_matches('\0').to_owned())
}

/// Runs `restorecon` on a tree. Skipped while SELinux is disabled, because enabling it relabels all files.
pub fn relabel(path: &Path) -> Result<(), Error> {
    if !is_enabled() || !path.exists() {
        return Ok(());
    }
    // `-i`: a parallel step may rename its temporary file.
    command::run_checked("restorecon", &["-R", "-i", &path.to_string_lossy()], RELABEL_TIMEOUT).map(drop)
}

/// Additional settings for a unit that runs in the engine image.
pub(crate) fn image_settings() -> Vec<String> {
    let version =
        (!mode().is_empty()).then(|| command::run("systemctl", &["--version"], command::DEFAULT_TIMEOUT).ok());
    version.flatten().map(|output| image_settings_for(&output.stdout)).unwrap_or_default()
}

/// Disables `BindLogSockets` from systemd 257 on: Red Hat's policy denies mounting each journal socket, and the unit
/// already mounts their directory.
fn image_settings_for(version: &str) -> Vec<String> {
    let number = version.split(|c: char| !c.is_ascii_digit()).find_map(|digits| digits.parse::<u32>().ok());
    number.filter(|number| *number >= 257).map(|_| "BindLogSockets=no".to_owned()).into_iter().collect()
}

/// Copies the label of a file to its replacement, which would otherwise inherit that of the directory. NetworkManager, for
/// example, could no longer write `/etc/hosts`.
pub(crate) fn copy_label(from: &Path, to: &File) {
    if let Some(label) = label(from).filter(|_| !from.is_symlink()) {
        // A filesystem with a single label refuses this, and does not need it.
        let _ = fsetxattr(to, LABEL_XATTR, format!("{label}\0").as_bytes(), XattrFlags::empty());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn log_socket_binding_is_disabled_only_where_systemd_has_it() {
        assert!(image_settings_for("systemd 239 (239-82.el8)\n+PAM").is_empty());
        assert_eq!(image_settings_for("systemd 257 (257-9.el10)\n+PAM"), ["BindLogSockets=no"]);
    }

    #[test]
    fn the_policy_name_is_parsed_and_defaults_to_targeted() {
        for (config, name) in [
            ("SELINUX=enforcing\n# SELINUXTYPE= can take one of these values\nSELINUXTYPE=default \n", "default"),
            ("SELINUX=enforcing\n", "targeted"),
        ] {
            assert_eq!(policy_name(config), name);
        }
    }
}
