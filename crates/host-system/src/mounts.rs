//! The mounts of this host, and detection of configured mounts that are missing.

use std::fs;
use std::path::{Path, PathBuf};

use ::procfs::process::MountInfo;

pub struct Mount {
    /// The same for all mounts of one filesystem.
    pub device: String,
    /// The directory of the filesystem that is visible at the mount point.
    pub root: PathBuf,
    pub point: PathBuf,
    pub fs_type: String,
    pub source: String,
}

impl Mount {
    /// Parses one line of `mountinfo`.
    pub fn parse(line: &str) -> Option<Self> {
        let info = MountInfo::from_line(line).ok()?;
        Some(Self {
            device: info.majmin,
            root: unescape(&info.root),
            point: unescape(info.mount_point.to_str()?),
            fs_type: info.fs_type,
            source: info.mount_source.unwrap_or_else(|| "none".to_owned()),
        })
    }
}

pub fn all() -> Vec<Mount> {
    of_process("self")
}

/// The mounts that a process sees.
pub fn of_process(process: &str) -> Vec<Mount> {
    read_table(process).unwrap_or_default()
}

fn read_table(process: &str) -> Option<Vec<Mount>> {
    Some(parse_table(&fs::read(format!("/proc/{process}/mountinfo")).ok()?))
}

/// Parses each line separately, because the `procfs` crate rejects the whole table if one path is not UTF-8.
fn parse_table(mountinfo: &[u8]) -> Vec<Mount> {
    String::from_utf8_lossy(mountinfo).lines().filter_map(Mount::parse).collect()
}

/// A configured mount point at or above the directory that is not mounted.
pub fn find_unmounted(directory: &Path) -> Option<PathBuf> {
    let units = fs::read_dir("/etc/systemd/system").into_iter().flatten().flatten();
    let units = units.map(|e| e.path()).filter(|p| p.extension().is_some_and(|e| e == "mount"));
    let units: Vec<String> = units.filter_map(|p| fs::read_to_string(p).ok()).collect();
    let fstab = fs::read_to_string("/etc/fstab").unwrap_or_default();
    // Without the mount table, nothing can be reported.
    let mounted = read_table("self")?;
    let directory = fs::canonicalize(directory).unwrap_or_else(|_| directory.to_owned());
    missing_mount(&fstab, &units, &mounted, &directory)
}

fn missing_mount(fstab: &str, units: &[String], mounted: &[Mount], directory: &Path) -> Option<PathBuf> {
    let fstab_points =
        fstab.lines().filter(|l| !l.trim_start().starts_with('#')).filter_map(|l| l.split_whitespace().nth(1));
    let units = units.iter().flat_map(|u| u.lines()).filter_map(|l| l.trim().strip_prefix("Where="));
    let is_mounted = |point: &PathBuf| mounted.iter().any(|mount| mount.point == *point);
    let wanted = fstab_points.map(unescape).chain(units.map(PathBuf::from));
    wanted.filter(|w| w.parent().is_some() && directory.starts_with(w)).find(|w| !is_mounted(w))
}

/// Decodes a path from `fstab` or `mountinfo`, which escape separators in octal.
fn unescape(field: &str) -> PathBuf {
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
    fn malformed_mountinfo_lines_do_not_hide_other_mounts() {
        let table =
            b"1 0 8:1 / /\xff rw - ext4 /dev/sda1 rw\nrubbish\n2 1 0:9 /a\\040b /c\\011d rw new:1 - tmpfs none rw\n";
        let mounts = parse_table(table);
        assert_eq!(mounts.len(), 2);
        assert_eq!((mounts[1].root.to_str(), mounts[1].point.to_str()), (Some("/a b"), Some("/c\td")));
        assert_eq!(mounts[1].source, "none");
    }

    #[test]
    fn a_missing_mount_from_fstab_or_a_mount_unit_is_detected() {
        let fstab =
            "# /backup\nUUID=1 / ext4 defaults 0 1\nUUID=2 none swap sw 0 0\nnas:/x /my\\040backups nfs noauto 0 0\n";
        let units = ["[Mount]\nWhat=/dev/sdb1\nWhere=/srv/disk\n".to_owned()];
        let mounted = "22 1 8:1 / / rw - ext4 /dev/sda1 rw\n30 22 8:17 / /srv/disk rw - ext4 /dev/sdb1 rw\n";
        let missing = |mounted: &str, directory: &str| {
            missing_mount(fstab, &units, &parse_table(mounted.as_bytes()), Path::new(directory))
        };
        assert_eq!(missing(mounted, "/my backups/quorate"), Some("/my backups".into()));
        assert_eq!(
            (missing(mounted, "/srv/disk/db"), missing(mounted, "/backup"), missing(mounted, "/my")),
            (None, None, None)
        );
        assert_eq!(missing("22 1 8:1 / / rw - ext4 /dev/sda1 rw\n", "/srv/disk"), Some("/srv/disk".into()));
    }
}
