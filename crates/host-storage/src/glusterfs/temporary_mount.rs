//! Temporary GlusterFS mounts alongside the host's own: to read a single brick, or to mark a brick for healing.

use std::fs::{self, DirBuilder};
use std::io;
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::Duration;

use host_system::command::ChildProcess;
use nix::mount::{MntFlags, umount2};
use retry::Retry;
use rustix::fs::{XattrFlags, lsetxattr};
use wire::storage::{BRICK_DIR, CLIENT_PROGRAM, JOIN_VOLFILE, single_brick_volfile};

use super::{binaries, connected};

/// Only a client with this PID may blame a brick, as glusterd's does in `replace-brick`.
const REPLACE_BRICK_PID: &str = "--client-pid=-12";
/// Disables caching, so that every lookup reaches the brick.
const UNCACHED_READ_ONLY: [&str; 4] =
    ["--read-only", "--entry-timeout=0", "--attribute-timeout=0", "--use-readdirp=no"];
const CONNECT_TIMEOUT: Duration = Duration::from_secs(30);

/// Unmounted when it is dropped.
pub(super) struct TemporaryMount {
    pub point: PathBuf,
    client: Option<ChildProcess>,
}

impl TemporaryMount {
    /// Mounts this host's replica set, without a quorum.
    pub fn of_set(point: &Path) -> Result<Self, String> {
        Self::mount(JOIN_VOLFILE, &[REPLACE_BRICK_PID], point)
    }

    /// Mounts a single brick of the set, read-only.
    pub fn of_brick(position: usize, point: &Path) -> Result<Self, String> {
        Self::mount(&single_brick_volfile(position), &UNCACHED_READ_ONLY, point)
    }

    fn mount(volfile: &str, options: &[&str], point: &Path) -> Result<Self, String> {
        // A killed process may have left it mounted.
        let _ = umount2(point, MntFlags::MNT_DETACH);
        DirBuilder::new().recursive(true).mode(0o700).create(point).map_err(|e| e.to_string())?;
        let (volfile, mount_point) = (format!("--volfile={BRICK_DIR}/{volfile}"), point.to_string_lossy());
        let common = ["--no-daemon", "--log-file=-", "--log-level=ERROR", &volfile];
        let argv = [&binaries::command_line(&[CLIENT_PROGRAM])[..], &common, options, &[&mount_point]].concat();
        let client =
            ChildProcess::start(argv[0], &argv[1..], &[], Stdio::null(), Stdio::null()).map_err(|e| e.to_string())?;
        Ok(Self { point: point.to_owned(), client: Some(client) })
    }

    pub fn check_connected(&self, subvolumes: &[String]) -> Result<(), String> {
        let missing = subvolumes.iter().find(|subvolume| connected(&self.point, subvolume) != Some(true));
        missing.map_or(Ok(()), |subvolume| Err(format!("no connection to {subvolume}")))
    }

    pub fn wait_for(&self, subvolumes: &[String]) -> Result<(), String> {
        Retry::new(CONNECT_TIMEOUT, Duration::from_millis(200)).until_ok(|| self.check_connected(subvolumes))
    }

    /// Makes the connected bricks record, even without quorum, that `subvolume` needs a full entry heal of a directory.
    pub fn blame(&self, subvolume: &str, directory: &Path) -> io::Result<()> {
        Ok(lsetxattr(self.point.join(directory), "trusted.replace-brick", subvolume.as_bytes(), XattrFlags::empty())?)
    }
}

impl Drop for TemporaryMount {
    fn drop(&mut self) {
        let _ = umount2(&self.point, MntFlags::MNT_DETACH);
        drop(self.client.take());
        let _ = fs::remove_dir(&self.point);
    }
}
