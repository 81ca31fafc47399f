//! Detects whether a host needs a reboot, and reboots it.

use std::fs;
use std::path::Path;

use crate::{Error, command};

/// The software whose update needs a reboot, or the distribution's marker; empty if no reboot is needed.
pub fn pending_reason() -> String {
    if Path::new("/run/reboot-required").exists() {
        let packages = fs::read_to_string("/run/reboot-required.pkgs").unwrap_or_default();
        let mut packages: Vec<_> = packages.lines().collect();
        packages.dedup();
        return if packages.is_empty() { "reboot-required".to_owned() } else { packages.join(", ") };
    }
    let running = fs::read_to_string("/proc/sys/kernel/osrelease").unwrap_or_default();
    let installed = ["/vmlinuz", "/boot/vmlinuz"].iter().find_map(|link| fs::read_link(link).ok());
    if let Some(newer) = installed.and_then(|path| pending_kernel_version(&path, running.trim())) {
        return format!("linux {newer}");
    }
    let mapped = fs::read_to_string("/proc/1/maps").unwrap_or_default();
    if mapped.lines().any(|line| line.contains("/libc.so") && line.ends_with("(deleted)")) {
        return "libc".to_owned();
    }
    String::new()
}

/// The version in a kernel's file name, if it differs from the running one.
fn pending_kernel_version(path: &Path, running: &str) -> Option<String> {
    let version = path.file_name()?.to_str()?.strip_prefix("vmlinuz-")?;
    (version != running).then(|| version.to_owned())
}

/// Schedules the reboot with a delay, so that the caller gets the reply before the connection closes.
pub fn schedule() -> Result<(), Error> {
    let args = ["--quiet", "--collect", "--on-active=1s", "systemctl", "reboot"];
    command::run_checked("systemd-run", &args, command::DEFAULT_TIMEOUT).map(drop)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pending_kernel_update_is_detected_from_the_vmlinuz_symlink() {
        let newer = |link: &str| pending_kernel_version(Path::new(link), "6.1.0-30-amd64");
        assert_eq!(newer("boot/vmlinuz-6.1.0-31-amd64").as_deref(), Some("6.1.0-31-amd64"));
        assert_eq!(newer("boot/vmlinuz-6.1.0-30-amd64"), None);
        assert_eq!(newer("boot/other"), None);
    }
}
