//! GlusterFS's programs as this host has them. They load their modules from `/usr`, so those of an image run with it as their root.

use std::convert::Infallible;
use std::path::Path;

use host_system::chroot::{self, HostMount};
use host_system::{Error, command, image};
use wire::storage::{BRICK_DIR, CLIENT_PROGRAM, IMAGE_COMMAND_PREFIX, PACKAGE};

use crate::told;

const BRICK_PROGRAM: &str = "/usr/sbin/glusterfsd";

/// The words that run the first of these programs that is there.
pub(super) fn words(paths: &[&'static str]) -> Vec<&'static str> {
    let image = image::of(PACKAGE);
    let root = image.as_deref().unwrap_or(Path::new("/"));
    let found = paths.iter().find(|path| root.join(path.trim_start_matches('/')).exists()).or(paths.first());
    IMAGE_COMMAND_PREFIX.iter().filter(|_| image.is_some()).chain(found).copied().collect()
}

/// Becomes one of the image.
///
/// # Errors
/// When it cannot be started.
pub fn inside(program: &str, arguments: &[String]) -> Result<Infallible, Error> {
    // On the way back to packages, the mount's unit is the last to learn of them.
    let Some(image) = image::of(PACKAGE) else { return command::exec(program, arguments) };
    let brick = (program == BRICK_PROGRAM).then(|| told(BRICK_DIR)).transpose()?;
    let point = arguments.last().map(Path::new).filter(|last| program == CLIENT_PROGRAM && last.is_absolute());
    let needs = brick.as_ref().map(|brick| HostMount::Directory(&brick.directory)).or(point.map(HostMount::MountPoint));
    chroot::exec(&image, needs.unwrap_or(HostMount::Nothing), program, arguments)
}
