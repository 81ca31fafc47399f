//! The mounts of this host, and detection of configured mounts that are missing.

use std::fs;
use std::path::{Path, PathBuf};

pub struct Mount {
    /// The same for all mounts of one filesystem.
    pub device: String,
    /// The directory of the filesystem that is visible at the mount point.
    pub root: PathBuf,
    pub point: PathBuf,
    /// The filesystem's type.
    pub kind: String,
    pub source: String,
}

pub fn all() -> Vec<Mount> {
    of("self")
}

/// The mounts that a process sees.
pub fn of(process: &str) -> Vec<Mount> {
    let mount = |line: &str| {
        let (place, filesystem) = line.split_once(" - ")?;
        let mut paths = place.split(' ').skip(3).map(unescaped);
        let mut words = filesystem.split(' ').map(str::to_owned);
        let device = place.split(' ').nth(2)?.to_owned();
        Some(Mount { device, root: paths.next()?, point: paths.next()?, kind: words.next()?, source: words.next()? })
    };
    String::from_utf8_lossy(&fs::read(format!("/proc/{process}/mountinfo")).unwrap_or_default())
        .lines()
        .filter_map(mount)
        .collect()
}

/// A configured mount point at or above the directory that is not mounted.
pub fn unmounted(directory: &Path) -> Option<PathBuf> {
    let units = fs::read_dir("/etc/systemd/system").into_iter().flatten().flatten();
    let units = units.map(|e| e.path()).filter(|p| p.extension().is_some_and(|e| e == "mount"));
    let units: Vec<String> = units.filter_map(|p| fs::read_to_string(p).ok()).collect();
    let fstab = fs::read_to_string("/etc/fstab").unwrap_or_default();
    // Without the mount table, nothing can be reported.
    let mounted = fs::read_to_string("/proc/self/mountinfo").ok()?;
    let directory = fs::canonicalize(directory).unwrap_or_else(|_| directory.to_owned());
    missing_mount(&fstab, &units, &mounted, &directory)
}

fn missing_mount(fstab: &str, units: &[String], mounted: &str, directory: &Path) -> Option<PathBuf> {
    let named = fstab.lines().filter(|l| !l.trim_start().starts_with('#')).filter_map(|l| l.split_whitespace().nth(1));
    let units = units.iter().flat_map(|u| u.lines()).filter_map(|l| l.trim().strip_prefix("Where="));
    let mounted: Vec<PathBuf> = mounted.lines().filter_map(|l| l.split(' ').nth(4)).map(unescaped).collect();
    let wanted = named.map(unescaped).chain(units.map(PathBuf::from));
    wanted.filter(|w| w.parent().is_some() && directory.starts_with(w)).find(|w| !mounted.contains(w))
}

/// Decodes a path from `fstab` or `mountinfo`, which escape separators in octal.
fn unescaped(field: &str) -> PathBuf {
    let mut path = field.to_owned();
    for (code, character) in [("\\040", " "), ("\\011", "\t"), ("\\012", "\n"), ("\\134", "\\")] {
        path = path.replace(code, character);
    }
    if path.len() > 1 { path.trim_end_matches('/').into() } else { path.into() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_filesystem_that_should_be_mounted_and_is_not_is_found() {
        let fstab =
            "# /backup\nUUID=1 / ext4 defaults 0 1\nUUID=2 none swap sw 0 0\nnas:/x /my\\040backups nfs noauto 0 0\n";
        let units = ["[Mount]\nWhat=/dev/sdb1\nWhere=/srv/disk\n".to_owned()];
        let mounted = "22 1 8:1 / / rw - ext4 /dev/sda1 rw\n30 22 8:17 / /srv/disk rw - ext4 /dev/sdb1 rw\n";
        let of = |mounted: &str, directory: &str| missing_mount(fstab, &units, mounted, Path::new(directory));
        assert_eq!(of(mounted, "/my backups/quorate"), Some("/my backups".into()));
        assert_eq!((of(mounted, "/srv/disk/db"), of(mounted, "/backup"), of(mounted, "/my")), (None, None, None));
        assert_eq!(of("22 1 8:1 / / rw - ext4 /dev/sda1 rw\n", "/srv/disk"), Some("/srv/disk".into()));
    }
}
