//! Locates and runs GlusterFS's binaries. They load modules from `/usr`, so those of an engine image run in a chroot.

use std::convert::Infallible;
use std::path::Path;

use host_system::chroot::{self, HostMount};
use host_system::{Error, command, image};
use wire::storage::{BRICK_DIR, CLIENT_PROGRAM, IMAGE_COMMAND_PREFIX, PACKAGE};

use crate::read_config;

const BRICK_PROGRAM: &str = "/usr/sbin/glusterfsd";

/// The command line that runs the first of these binaries that exists.
pub(super) fn command_line(paths: &[&'static str]) -> Vec<&'static str> {
    let image = image::root_of_package(PACKAGE);
    let root = image.as_deref().unwrap_or(Path::new("/"));
    let found = paths.iter().find(|path| root.join(path.trim_start_matches('/')).exists()).or(paths.first());
    IMAGE_COMMAND_PREFIX.iter().filter(|_| image.is_some()).chain(found).copied().collect()
}

/// Replaces this process with a binary from the engine image.
pub fn exec_in_image(program: &str, arguments: &[String]) -> Result<Infallible, Error> {
    // In a switch from the image back to packages, the mount's unit is updated last.
    let Some(image) = image::root_of_package(PACKAGE) else { return command::exec(program, arguments) };
    let brick = (program == BRICK_PROGRAM).then(|| read_config(BRICK_DIR)).transpose()?;
    let point = arguments.last().map(Path::new).filter(|last| program == CLIENT_PROGRAM && last.is_absolute());
    let host_mount =
        brick.as_ref().map(|brick| HostMount::Directory(&brick.directory)).or(point.map(HostMount::MountPoint));
    chroot::exec(&image, host_mount.unwrap_or(HostMount::Nothing), program, arguments)
}
