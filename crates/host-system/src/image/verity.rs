//! Protects an image with dm-verity on hosts that support it: the image is read-only, and a block that has changed on
//! disk cannot be read.
//!
//! The host builds the filesystem itself from the files whose digest it has just checked, so they carry its SELinux
//! labels. It is mounted once, at the path where other hosts have the unpacked files: `RootImage=` would cover neither
//! the clients nor the engines that run in the host's root. It is ext4 because hardening guides disable squashfs, even
//! on hosts that are already in use.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

use wire::engines::{Condition, IMAGES_DIR};

use super::programs::loader_command;
use super::{ENV_PROGRAM, SETUP_TIMEOUT, create_public_dir, image_roots, sync_filesystem};
use crate::command::{self, DEFAULT_TIMEOUT};
use crate::resources::unit;
use crate::{Error, mounts, selinux, store};

/// The extension of the directory next to an image's root, which contains the filesystem and its hashes.
pub(super) const VERITY_EXTENSION: &str = "verity";
/// Masking this unit disables dm-verity.
const UNIT_TEMPLATE: &str = "quorate-engines@.service";
/// The host's programs that can open an image. The image's own `veritysetup` is not available until it is open.
const SYSTEMD_VERITYSETUP_PATHS: [&str; 2] =
    ["/usr/lib/systemd/systemd-veritysetup", "/lib/systemd/systemd-veritysetup"];
const BLOCK_BYTES: u64 = 4096;

fn unit_of(root: &Path) -> String {
    UNIT_TEMPLATE.replace('@', &format!("@{}", root.file_name().unwrap_or_default().display()))
}

fn unit_file(name: &str) -> PathBuf {
    Path::new(unit::DIRECTORY).join(name)
}

/// The device that is mounted in this root.
fn mounted_device(root: &Path) -> Option<String> {
    let usr = root.join("usr").canonicalize().ok()?;
    mounts::all().into_iter().rfind(|mount| mount.point == usr).map(|mount| mount.source)
}

/// The condition of an existing image. The kernel remembers a block that has failed its check.
pub(super) fn condition(root: &Path) -> Condition {
    let Some(device) = root.with_extension(VERITY_EXTENSION).exists().then(|| mounted_device(root)).flatten() else {
        return Condition::Unpacked;
    };
    // `veritysetup` is in the image itself, so repeated failures mean that the image is damaged.
    let stdout = (0..3).find_map(|_| run(root, "veritysetup", &["status", &device]).ok());
    if stdout.is_some_and(|stdout| !stdout.contains("corrupted")) { Condition::Verified } else { Condition::Unusable }
}

/// Whether a copy of this image that was removed is still in use.
pub(super) fn is_removed_copy_open(root: &Path) -> bool {
    let [data, _] =
        data_and_hash_paths(&Path::new(root.file_name().unwrap_or_default()).with_extension(VERITY_EXTENSION));
    let devices = fs::read_dir("/sys/block").into_iter().flatten().flatten();
    let mut files = devices.filter_map(|device| fs::read_to_string(device.path().join("loop/backing_file")).ok());
    files.any(|file| file.trim_end().ends_with(&format!("{data} (deleted)")))
}

/// The path of `systemd-veritysetup`, if this host can open an image with it early in every boot.
fn usable_veritysetup() -> Option<&'static str> {
    let opener = SYSTEMD_VERITYSETUP_PATHS.into_iter().find(|path| Path::new(path).exists())?;
    let succeeds = |program, args: &[&str]| command::run_checked(program, args, DEFAULT_TIMEOUT).ok();
    if unit_file(UNIT_TEMPLATE).is_symlink() || succeeds("systemd-detect-virt", &["--container"]).is_some() {
        return None;
    }
    let filesystem =
        succeeds("findmnt", &["--mtab", "--noheadings", "--output=FSTYPE,OPTIONS", "--target", IMAGES_DIR])?.stdout;
    let local =
        ["ext", "xfs", "btrfs"].iter().any(|kind| filesystem.starts_with(kind)) && !filesystem.contains("_netdev");
    (local && succeeds("modprobe", &["--all", "loop", "dm-verity", "ext4"]).is_some()).then_some(opener)
}

fn run(root: &Path, program: &str, arguments: &[&str]) -> Result<String, Error> {
    let argv = loader_command(root, program).ok_or_else(|| Error::Other(format!("the image has no {program}")))?;
    // The host's settings may name features that this mke2fs does not know.
    let argv = std::iter::once("MKE2FS_CONFIG=/dev/null").chain(argv.iter().map(String::as_str));
    command::run_checked("env", &argv.chain(arguments.iter().copied()).collect::<Vec<_>>(), SETUP_TIMEOUT)
        .map(|output| output.stdout)
}

fn count_inodes_and_blocks(path: &Path) -> io::Result<(u64, u64)> {
    let own = fs::symlink_metadata(path)?;
    let (mut inodes, mut blocks) = (1, own.len().div_ceil(BLOCK_BYTES) + 1);
    if own.is_dir() {
        for entry in fs::read_dir(path)? {
            let below = count_inodes_and_blocks(&entry?.path())?;
            (inodes, blocks) = (inodes + below.0, blocks + below.1);
        }
    }
    Ok((inodes, blocks))
}

/// Writes a filesystem with the `/usr` of `unpacked`, and its hashes, into `files`. Returns the root hash, or `None` if
/// there is not enough space.
fn build_verity_files(unpacked: &Path, files: &Path, free: u64, throttle: bool) -> Result<Option<String>, Error> {
    let tree = unpacked.join("usr");
    let (inodes, blocks) = count_inodes_and_blocks(&tree).map_err(Error::file("cannot read", &tree))?;
    // Require twice the size, because a database may be on the same disk.
    if free < 2 * blocks * BLOCK_BYTES {
        return Ok(None);
    }
    create_public_dir(files)?;
    let ([data, hashes], tree) = (data_and_hash_paths(files), tree.display().to_string());
    File::create(&data)
        .and_then(|file| file.set_len(blocks * BLOCK_BYTES))
        .map_err(Error::file("cannot write", &data))?;
    let layout =
        format!("-q -F -b {BLOCK_BYTES} -I 256 -m 0 -N {} -O none,extent,ext_attr,filetype,sparse_super", inodes + 64);
    let args: Vec<_> = layout.split(' ').chain(throttle.then_some("-D")).chain(["-d", &tree, &data]).collect();
    run(unpacked, "mke2fs", &args)?;
    let stdout = run(unpacked, "veritysetup", &["format", &data, &hashes])?;
    Ok(stdout.lines().find_map(|line| line.strip_prefix("Root hash:")).map(|hash| hash.trim().to_owned()))
}

fn data_and_hash_paths(files: &Path) -> [String; 2] {
    ["data", "hashes"].map(|name| files.join(name).display().to_string())
}

/// Mounts a copy of the `/usr` of `unpacked` in `root`, now and at every boot; `false` if this host cannot do that.
/// `throttle`: bypasses the page cache, so that a database's flushes do not wait behind these writes.
pub(super) fn mount(unpacked: &Path, root: &Path, free: u64, throttle: bool) -> Result<bool, Error> {
    let Some((closer, opener)) = loader_command(unpacked, "veritysetup").zip(usable_veritysetup()) else {
        return Ok(false);
    };
    let (fresh, files) = (unpacked.join(VERITY_EXTENSION), root.with_extension(VERITY_EXTENSION));
    let Some(hash) = build_verity_files(unpacked, &fresh, free, throttle)? else { return Ok(false) };
    sync_filesystem(&fresh).map_err(Error::file("cannot sync", &fresh))?;
    // A damaged copy stays in use until this point, because most of its programs still work.
    remove(root)?;
    fs::rename(&fresh, &files).map_err(Error::file("cannot move the image to", &files))?;
    let [data, hashes] = data_and_hash_paths(&files);
    let [tree, usr] = [unpacked, root].map(|path| path.join("usr").display().to_string());
    create_public_dir(Path::new(&usr))?;
    sync_filesystem(&files).map_err(Error::file("cannot sync", &files))?;
    let text = format!(
        include_str!("verity.service"),
        opener = opener,
        closer = closer.join(" ").replace(&tree, &usr),
        // Named by root hash, not by image: engines may still hold the device of a damaged copy.
        name = format!("quorate_{hash:.16}"),
        data = data,
        hashes = hashes,
        hash = hash,
        usr = usr,
    );
    let text = if selinux::mode().is_empty() { text } else { for_selinux(&text) };
    let name = unit_of(root);
    store::replace(&unit_file(&name), text.as_bytes(), 0o644)?;
    command::run_checked("systemctl", &["enable", "--now", &name], SETUP_TIMEOUT)?;
    sync_filesystem(Path::new(unit::DIRECTORY)).map_err(Error::file("cannot sync", unit::DIRECTORY)).map(|()| true)
}

/// Adapts the unit of an image to a host with an SELinux policy, which may be enforced now or later.
///
/// Through `env`, veritysetup runs as a third-party service, and not in systemd's own domain. It must not wait for udev,
/// whose `dmsetup` may be denied the semaphore that signals completion. A filesystem that was created while SELinux was
/// disabled has no labels, and being read-only it never gets any.
fn for_selinux(unit: &str) -> String {
    let adapt = |line: &str| match line.split_once('/') {
        Some((key, command))
            if key.starts_with("Exec") && line.contains("veritysetup") && !line.contains(ENV_PROGRAM) =>
        {
            format!("{key}{ENV_PROGRAM} DM_DISABLE_UDEV=1 /{command}\n")
        }
        _ => line.replace(" -o ro,nodev ", " -o ro,nodev,defcontext=system_u:object_r:bin_t:s0 ") + "\n",
    };
    unit.lines().map(adapt).collect()
}

/// The units that were written before the host had an SELinux policy, each with its adapted text.
pub(crate) fn unadapted_units() -> Vec<(PathBuf, String)> {
    let files: BTreeSet<_> = image_roots(Path::new(IMAGES_DIR)).iter().map(|root| unit_file(&unit_of(root))).collect();
    let adapted = |file: PathBuf| {
        let text = fs::read_to_string(&file).ok()?;
        Some((file, for_selinux(&text))).filter(|(_, adapted)| *adapted != text)
    };
    files.into_iter().filter_map(adapted).collect()
}

/// Reverts [`mount`]. Running programs continue, and the device is removed when its last user exits.
pub(super) fn remove(root: &Path) -> Result<(), Error> {
    let (name, files) = (unit_of(root), root.with_extension(VERITY_EXTENSION));
    let file = unit_file(&name);
    if file.exists() {
        command::run_checked("systemctl", &["disable", "--now", &name], SETUP_TIMEOUT)?;
        let _ = command::run("systemctl", &["reset-failed", &name], DEFAULT_TIMEOUT);
        fs::remove_file(&file).map_err(Error::file("cannot remove", &file))?;
    }
    if files.exists() {
        fs::remove_dir_all(&files).map_err(Error::file("cannot remove", &files))?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn adapting_a_unit_to_selinux_is_idempotent() {
        let unit = include_str!("verity.service")
            .replace("{opener}", SYSTEMD_VERITYSETUP_PATHS[0])
            .replace("{closer}", "/opt/ld.so --argv0 veritysetup /opt/veritysetup");
        let adapted = for_selinux(&unit);
        assert!(
            adapted.contains("\nExecStart=/usr/bin/env DM_DISABLE_UDEV=1 /usr/lib/systemd/systemd-veritysetup attach")
        );
        assert!(adapted.contains("\nExecStop=-/usr/bin/env DM_DISABLE_UDEV=1 /opt/ld.so --argv0"));
        assert!(adapted.contains(",defcontext="));
        assert_eq!(for_selinux(&adapted), adapted);
    }
}
