//! The per-host files of a disk: hostname, address, machine-id and keys.
//!
//! A host's disk is an overlay whose upper directory is an ordinary directory on the machine. An fsync in a host
//! therefore reaches the machine's disk, unless the lab is volatile, and a killed host keeps its files. The overlay is
//! mounted only in the host's mount namespace, so a crash cannot leak a mount, and these files are written to the upper
//! directory before the host starts. A size-limited filesystem is an ext4 image that is mounted in the same namespace.

use std::fs;
use std::io::Write;
use std::os::unix::fs::{OpenOptionsExt, chown};
use std::path::{Path, PathBuf};

use rand::RngExt;
use rand::distr::Alphanumeric;

use crate::command::run;
use crate::error::IoContext;
use crate::site::create_dir;
use crate::state::{HostState, State, key_file, password_file};
use crate::{Result, links, names};

/// The account with a password, created by the root filesystem's recipe.
pub const OPS_USER: &str = "ops";
const OPS_ID: u32 = 1000;

/// The directories of one host's overlay, and its console log.
#[derive(Clone, Debug)]
pub struct Disk {
    pub upper: PathBuf,
    pub work: PathBuf,
    /// The overlay's mount point. It is mounted only in the host's mount namespace.
    pub mount: PathBuf,
    pub console: PathBuf,
}

impl Disk {
    /// The disk of the host with this index.
    pub fn of(lab_dir: &Path, index: usize) -> Self {
        let dir = names::host_dir(lab_dir, index);
        let [upper, work, mount, console] = ["upper", "work", "root", "console.log"].map(|n| dir.join(n));
        Self { upper, work, mount, console }
    }

    /// Creates the empty directories.
    pub fn create(&self) -> Result<()> {
        [&self.upper, &self.work, &self.mount].into_iter().try_for_each(|dir| create_dir(dir, 0o755))
    }

    /// Removes the marker of a volatile mount. The kernel refuses to mount such an overlay again, because the machine
    /// may have crashed since, but a lab never survives a reboot of the machine.
    pub fn clear_volatile_marker(&self) -> Result<()> {
        let mark = self.work.join("work/incompat");
        if mark.exists() { fs::remove_dir_all(&mark).doing("cannot remove", &mark) } else { Ok(()) }
    }

    /// The image of a size-limited filesystem, and its mount point in the host's mount namespace, from which it is
    /// bind-mounted to its directory.
    pub fn filesystem(&self, number: usize) -> (PathBuf, PathBuf) {
        (self.mount.with_file_name(format!("fs{number}.img")), self.mount.with_file_name(format!("fs{number}")))
    }
}

/// The credentials that all hosts of a lab accept.
pub struct Credentials {
    /// The content of every `authorized_keys`.
    public_keys: String,
    /// The password hash of the user `ops`.
    password_hash: String,
}

impl Credentials {
    /// Generates the lab's key and password, and stores them in its directory, readable by root only. `additional` are
    /// public keys that may also log in.
    pub fn create(lab_dir: &Path, root: &Path, additional: &[String]) -> Result<Self> {
        let mut public_keys = keygen(&key_file(lab_dir), "quorate-lab")?;
        public_keys.extend(additional.iter().map(|k| format!("{}\n", k.trim())));
        let password: String = rand::rng().sample_iter(Alphanumeric).take(20).map(char::from).collect();
        write(&password_file(lab_dir), 0o600, format!("{password}\n").as_bytes())?;
        let root_path = root.to_string_lossy();
        let openssl = [&*root_path, "openssl", "passwd", "-6", "-stdin"];
        let hash = run("hashing the password of the lab's user", "chroot", &openssl, password.as_bytes())?.stdout;
        Ok(Self { public_keys, password_hash: hash.trim().to_owned() })
    }

    /// The `/etc/shadow` of a root filesystem, with the lab's password for ops.
    fn shadow(&self, root: &Path) -> Result<String> {
        let path = root.join("etc/shadow");
        Ok(with_password(&fs::read_to_string(&path).doing("cannot read", &path)?, OPS_USER, &self.password_hash))
    }
}

/// `/etc/shadow` with a user's password replaced.
fn with_password(shadow: &str, user: &str, hash: &str) -> String {
    let line = |l: &str| match l.split(':').collect::<Vec<_>>().as_mut_slice() {
        [name, password, ..] if *name == user => {
            let rest = &l[name.len() + password.len() + 2..];
            format!("{name}:{hash}:{rest}\n")
        }
        _ => format!("{l}\n"),
    };
    shadow.lines().map(line).collect()
}

/// Writes the per-host files of a new host.
pub fn prepare(lab_dir: &Path, state: &State, host: &HostState, root: &Path, logins: &Credentials) -> Result<()> {
    let disk = Disk::of(lab_dir, host.index);
    disk.create()?;
    for (number, filesystem) in state.filesystems.iter().enumerate() {
        let (image, mount_point) = disk.filesystem(number);
        create_dir(&mount_point, 0o755)?;
        let file = fs::File::create_new(&image).doing("cannot write", &image)?;
        // The image is sparse.
        file.set_len(filesystem.mib << 20).doing("cannot write", &image)?;
        run("creating a host's filesystem", "mkfs.ext4", &["-q", "-F", &image.to_string_lossy()], &[])?;
    }
    // Owners and modes must match the root filesystem's, because an overlay shows those of the upper directory.
    let dirs = ["etc", "etc/ssh", "home", "home/ops", "root", "root/.ssh", "home/ops/.ssh"];
    for (dir, mode) in dirs.into_iter().zip([0o755, 0o755, 0o755, 0o755, 0o700, 0o700, 0o700]) {
        create_dir(&disk.upper.join(dir), mode)?;
    }
    let etc = disk.upper.join("etc");
    let HostState { name, address, .. } = host;
    let machine_id: String = rand::random::<[u8; 16]>().iter().map(|b| format!("{b:02x}")).collect();
    let prefix = state.subnet.prefix_len();
    let files = [
        ("hostname", 0o644, format!("{name}\n")),
        // As Debian's installer writes it.
        (
            "hosts",
            0o644,
            format!("127.0.0.1\tlocalhost\n127.0.1.1\t{name}\n\n::1\tlocalhost ip6-localhost ip6-loopback\n"),
        ),
        ("machine-id", 0o444, format!("{machine_id}\n")),
        ("lab-network", 0o644, format!("ADDRESS={address}/{prefix}\nGATEWAY={}\n", state.operator)),
        ("shadow", 0o640, logins.shadow(root)?),
    ];
    for (file, mode, text) in files {
        write(&etc.join(file), mode, text.as_bytes())?;
    }
    links::configure(&etc, state, host)?;
    let shadow = etc.join("shadow");
    // The group `shadow` has GID 42 on every Debian release.
    chown(&shadow, Some(0), Some(42)).doing("cannot change the owner of", &shadow)?;
    keygen(&etc.join("ssh/ssh_host_ed25519_key"), name)?;
    for home in ["root", "home/ops"] {
        write(&disk.upper.join(home).join(".ssh/authorized_keys"), 0o600, logins.public_keys.as_bytes())?;
    }
    for path in ["home/ops", "home/ops/.ssh", "home/ops/.ssh/authorized_keys"] {
        let path = disk.upper.join(path);
        chown(&path, Some(OPS_ID), Some(OPS_ID)).doing("cannot change the owner of", &path)?;
    }
    Ok(())
}

/// Generates an ed25519 key pair and returns the public key.
fn keygen(key: &Path, comment: &str) -> Result<String> {
    let path = key.to_string_lossy();
    run("generating an SSH key", "ssh-keygen", &["-q", "-t", "ed25519", "-N", "", "-C", comment, "-f", &path], &[])?;
    let public = key.with_extension("pub");
    fs::read_to_string(&public).doing("cannot read", &public)
}

/// Writes a new file with exactly this mode.
fn write(path: &Path, mode: u32, bytes: &[u8]) -> Result<()> {
    let open = fs::OpenOptions::new().write(true).create_new(true).mode(mode).open(path);
    open.and_then(|mut f| f.write_all(bytes)).doing("cannot write", path)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_given_users_shadow_entry_changes() {
        let shadow = "root:*:19000:0:99999:7:::\nops:!:19000:0:99999:7:::\nopsy:!:1::::::\n";
        let expected = "root:*:19000:0:99999:7:::\nops:$6$x$y:19000:0:99999:7:::\nopsy:!:1::::::\n";
        assert_eq!(with_password(shadow, "ops", "$6$x$y"), expected);
    }
}
