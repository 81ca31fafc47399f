//! The status of the shared storage's mount, for all drivers that use it.
//!
//! The storage driver publishes this status in files. Nothing here accesses the mount, which may hang.

use std::path::{Path, PathBuf};
use std::time::Duration;

use net::probes::ProbeResult;
use serde::{Deserialize, Serialize};
use wire::storage::{LOST_LOCKS, MOUNT_HOLD_FILE, MOUNT_SOURCE, MOUNT_UNIT, MOUNT_WATCH_UNIT};
use wire::{BEHIND, Disk, Note};

use crate::json_file::read;
use crate::mounts::{self, Mount};
use crate::probes::unit;
use crate::{clock, disk};

/// The interval between the mount watcher's probe rounds.
pub const PROBE_INTERVAL: Duration = Duration::from_secs(1);
/// How long a probe round may take, in addition to [`PROBE_INTERVAL`], before the mount counts as hung.
pub const PROBE_TIMEOUT: Duration = Duration::from_secs(2);
pub const STATUS_FILE: &str = "/run/quorate-mount/seen.json";
pub const ATTEMPT_FILE: &str = "/run/quorate-mount/attempt.json";

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MountStatus {
    /// When the probe round ended.
    pub at: Duration,
    /// Why the mount is not writable.
    pub failure: Option<Note>,
    /// The hosts whose GlusterFS bricks are unreachable.
    pub unreached: Vec<String>,
    /// The hosts whose bricks have reconnected, but have lost a file lock that this host holds.
    #[serde(default)]
    pub lost_locks: Vec<String>,
    /// Why the brick names in `/etc/hosts` could not be restored. Reconnecting to a brick needs them.
    pub names: Option<Note>,
    /// The usage of an NFS export. Bricks probe their own disks.
    #[serde(default)]
    pub disk: Option<Disk>,
}

/// An NFS mount attempt, recorded before the mount call. The record identifies Quorate's mount: other programs, such as
/// a kubelet, mount the same export elsewhere, and the export in the cluster file may change before the unmount.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MountAttempt {
    pub source: String,
    /// `None` while something else occupies the mount point.
    pub point: Option<PathBuf>,
    /// Why the last attempt failed.
    pub failure: Option<Note>,
}

impl MountAttempt {
    /// Compares the mount point and type, not the source: the kernel shows the name under which any program first
    /// mounted the export.
    pub fn is_own_mount(&self, mount: &Mount) -> bool {
        self.point.as_ref() == Some(&mount.point) && ["nfs", "nfs4"].contains(&mount.fs_type.as_str())
    }
}

pub fn last_attempt() -> Option<MountAttempt> {
    read(Path::new(ATTEMPT_FILE))
}

/// Whether this is a mount of the shared storage, or of a directory in it.
pub fn is_shared(mount: &Mount) -> bool {
    mount.source.strip_prefix("glusterfs:") == Some(MOUNT_SOURCE)
}

pub fn is_own_mount(mount: &Mount) -> bool {
    is_shared(mount) && mount.root == Path::new("/")
}

pub fn mount_point() -> Option<PathBuf> {
    let attempt = last_attempt();
    let ours =
        |mount: &Mount| is_own_mount(mount) || attempt.as_ref().is_some_and(|attempt| attempt.is_own_mount(mount));
    mounts::all().into_iter().find(ours).map(|mount| mount.point)
}

/// The reason, if the storage is deliberately left unmounted.
pub fn hold_reason() -> Option<Note> {
    Path::new(MOUNT_HOLD_FILE).exists().then(|| Note::new("mount-held"))
}

pub fn probe() -> ProbeResult {
    if let Some(note) = hold_reason() {
        return ProbeResult::failed(note);
    }
    if let Some(stopped) = [MOUNT_UNIT, MOUNT_WATCH_UNIT].into_iter().map(unit::probe_active).find(|result| !result.ok)
    {
        return stopped;
    }
    assess_status(read(Path::new(STATUS_FILE)), clock::now(), last_attempt().map(|attempt| attempt.source))
}

/// Converts the published status to a probe result. `export` is the source of an NFS mount.
fn assess_status(status: Option<MountStatus>, now: Duration, export: Option<String>) -> ProbeResult {
    let Some(status) = status else { return ProbeResult::failed(Note::new("mount-missing")) };
    let age = now.saturating_sub(status.at);
    if age > PROBE_INTERVAL + PROBE_TIMEOUT {
        let hangs = export.map_or(Note::new("mount-hangs"), |export| Note::new("export-hangs").with("export", export));
        ProbeResult::failed(hangs.with("seconds", age.as_secs()))
    } else if let Some(failure) = status.failure {
        ProbeResult::failed(failure)
    } else if let Some(disk) = status.disk {
        disk::assess_usage(&disk.mount, &disk)
    } else {
        let result = ProbeResult { note: status.names, ..ProbeResult::passed() };
        result
            .with_reading("unreached", status.unreached.len())
            .with_reading(BEHIND, status.unreached.join(" "))
            .with_reading(LOST_LOCKS, status.lost_locks.join(", "))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stale_or_failed_mount_status_fails_the_probe() {
        let healthy =
            MountStatus { at: Duration::from_secs(100), unreached: vec!["b".to_owned()], ..MountStatus::default() };
        let assess = |seen: &MountStatus, now: u64| {
            let result = assess_status(Some(seen.clone()), Duration::from_secs(now), None);
            result.note.map_or_else(|| result.readings[BEHIND].clone(), |note| note.to_string())
        };
        assert_eq!(assess(&healthy, 102), "b");
        assert_eq!(assess(&healthy, 104), "mount-hangs seconds=4");
        assert_eq!(assess(&MountStatus { failure: Some(Note::new("mount-fails")), ..healthy }, 100), "mount-fails");
    }

    #[test]
    fn a_hung_or_nearly_full_nfs_export_is_reported() {
        let assess = |free: u64, now: u64| {
            let disk = Some(Disk { size: 100 << 30, free, ..Disk::default() });
            let seen = MountStatus { at: Duration::from_secs(100), disk, ..MountStatus::default() };
            let result = assess_status(Some(seen), Duration::from_secs(now), Some("nas:/data".to_owned()));
            (result.ok, result.note.map(|note| note.code).unwrap_or_default())
        };
        assert_eq!(assess(50 << 30, 101), (true, String::new()));
        assert_eq!(assess(5 << 30, 101), (true, "disk-filling".to_owned()));
        assert_eq!(assess(0, 101), (false, "disk-full".to_owned()));
        assert_eq!(assess(50 << 30, 104), (false, "export-hangs".to_owned()));
    }

    #[test]
    fn only_an_nfs_mount_at_the_recorded_mount_point_is_ours() {
        let attempt = MountAttempt { source: "nas:/a".to_owned(), point: Some("/grdata".into()), failure: None };
        let mount = |kind: &str, point: &str| Mount {
            device: String::new(),
            root: "/".into(),
            point: point.into(),
            fs_type: kind.to_owned(),
            source: "10.0.0.5:/a".to_owned(),
        };
        assert!(attempt.is_own_mount(&mount("nfs4", "/grdata")));
        assert!(
            !attempt.is_own_mount(&mount("nfs4", "/var/lib/kubelet/pods/1"))
                && !attempt.is_own_mount(&mount("ext4", "/grdata"))
        );
        assert!(!MountAttempt { point: None, ..attempt }.is_own_mount(&mount("nfs4", "/grdata")));
    }
}
