//! Shared definitions of the engine image, which provides the servers (such as etcd and MariaDB) without packages.
//!
//! An image has only `/usr`. Everything else (configuration, data, sockets, logs, accounts) is the host's, where operators
//! look for it. Units run with the image as their root, into which the host's other directories are bound.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize, Serializer};

use crate::Architecture;
use crate::note::Note;

mod set;

pub use set::ImageSet;

/// Where images are unpacked, each under its own name.
pub const IMAGES_DIR: &str = "/opt/quorate/engines";
/// The link to the image whose programs this host uses.
pub const CURRENT_LINK: &str = "/opt/quorate/engines/current";
/// The directory from which Quorate and operators can run the image's programs on the host.
pub const BIN_DIR: &str = "/opt/quorate/bin";
/// Inside an image: its [`Image`] as JSON.
pub const DESCRIPTION_FILE: &str = "usr/share/quorate/image.json";
/// Inside an image: every package that contributed a file, one per line with its version.
pub const PACKAGE_LIST_FILE: &str = "usr/share/quorate-packages";
/// Inside an image: a second root, with the packages of the operator's services.
pub const SERVICES_ROOT: &str = "usr/quorate-services";

/// The name of the drop-in that makes a unit run in the image.
pub const DROP_IN_NAME: &str = "quorate-engines.conf";
/// The path prefix of the file that declares a package's boot-time directories. The package name follows.
pub const TMPFILES_PREFIX: &str = "/etc/tmpfiles.d/quorate-";

/// The host directories that are bound into an image. Under `/run`, only those that other processes access; systemd
/// provides the rest to each unit.
pub const BIND_MOUNTS: [&str; 5] = ["/etc", "/var", "/run/haproxy", "/run/mysqld", "/run/quorate"];

/// The settings that systemd 248 and later apply automatically to a unit in an image: a private `/run`, and the sockets
/// for readiness notification and logging. A parent directory that systemd created would have the unit's umask.
pub const PRIVATE_RUN_SETTINGS: [&str; 2] =
    ["TemporaryFileSystem=/run /run/systemd", "BindReadOnlyPaths=-/run/systemd/notify -/run/systemd/journal"];

/// Host files that the dynamic loader must not read in an image: they name the host's libraries.
pub const LOADER_FILES: [&str; 2] = ["/etc/ld.so.cache", "/etc/ld.so.preload"];

/// Host files that a unit in an image needs in addition to [`BIND_MOUNTS`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct HostLinks {
    /// Paths to bind so that links in `/etc` resolve.
    pub targets: BTreeSet<PathBuf>,
    /// Mount points that read-only images lack. A unit that used one would not start.
    pub unmountable: BTreeSet<PathBuf>,
    /// The host's trusted CAs in one file.
    pub ca_bundle: Option<PathBuf>,
    /// Unit settings that the host's SELinux policy requires.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub selinux_settings: Vec<String>,
}

impl HostLinks {
    /// The targets that can be bound into this root.
    pub fn mountable(&self, root: &Path) -> Vec<&Path> {
        let fits = |path: &&Path| !self.unmountable.contains(&root.join(path.strip_prefix("/").unwrap_or(path)));
        self.targets.iter().map(PathBuf::as_path).filter(fits).collect()
    }

    /// Unit settings in addition to [`settings`].
    pub fn settings(&self, digest: &str) -> Vec<String> {
        let targets = self.mountable(&directory(digest));
        // Older versions of systemd would create the parent directories with the unit's umask.
        let parents = targets.iter().flat_map(|path| path.ancestors().skip(1));
        let parents: BTreeSet<_> =
            parents.filter(|path| !path.starts_with("/usr") && !Path::new("/run/systemd").starts_with(path)).collect();
        let parents = parents.into_iter().map(|path| format!("TemporaryFileSystem={}", path.display()));
        let binds = targets.iter().map(|path| format!("BindReadOnlyPaths=-{}", path.display()));
        let bundle = self.ca_bundle.iter().map(|path| format!("Environment=SSL_CERT_FILE={}", path.display()));
        parents.chain(binds).chain(bundle).chain(self.selinux_settings.clone()).collect()
    }
}

/// Makes the loader prefer the image's libraries. Hiding the cache is not enough: `ldconfig` replaces the file, which
/// removes the mount over it.
pub fn library_path_setting(architecture: Architecture) -> String {
    format!("Environment=LD_LIBRARY_PATH=/usr/lib/{architecture}-linux-gnu")
}

/// The ratio of an image's unpacked size to its file size, with headroom.
const UNPACKED_SIZE_FACTOR: u64 = 6;

/// An engine image, as recorded in the cluster state.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Image {
    /// SHA-256 of the whole file, in hexadecimal. Empty inside the image itself.
    #[serde(default)]
    pub digest: String,
    /// The public key that has signed it. Empty inside the image itself.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub signer: Option<String>,
    /// SHA-256 of the files in it, against which a copy from a host is checked. Missing inside the image itself, and in
    /// images of earlier releases.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub content_digest: Option<String>,
    #[serde(serialize_with = "debian_name")]
    pub architecture: Architecture,
    pub packages: BTreeMap<String, ImagePackage>,
    /// The packages that are in [`SERVICES_ROOT`].
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub of_services: BTreeSet<String>,
}

/// Writes Debian's architecture name, which earlier releases expect.
#[allow(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
fn debian_name<S: Serializer>(architecture: &Architecture, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(architecture.debian_name())
}

/// The state of an image on a host.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Condition {
    /// Unpacked as ordinary files.
    Unpacked,
    /// Read-only, and dm-verity checks every block that is read.
    Verified,
    /// The image is missing, or dm-verity has found a corrupted block.
    Unusable,
    /// A damaged copy was replaced, and processes still run from it.
    Replaced,
}

impl Image {
    pub fn has(&self, package: &str) -> bool {
        self.packages.contains_key(package)
    }

    pub fn version(&self, package: &str) -> Option<String> {
        Some(self.packages.get(package)?.version.clone())
    }
}

/// A package of the distribution whose programs are in the image.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ImagePackage {
    pub version: String,
    /// Units by name: the package's own with their text, and Quorate's units that run its programs with `None`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub units: BTreeMap<String, Option<String>>,
    /// Replaces the package's installation scripts.
    #[serde(default)]
    pub setup: Setup,
}

/// The accounts, directories, configuration and data that a package's installation creates on a host.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Setup {
    /// Accounts, in sysusers.d(5) format.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub accounts: String,
    /// Directories and links, in tmpfiles.d(5) format. Those under `/run` are created at every boot.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub directories: String,
    /// The paths in the package's `/etc` that are copied to the host if they are missing there.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub configuration: Vec<String>,
    /// Creates the initial data, unless [`DataInitCommand::unless`] exists.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub first: Option<DataInitCommand>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct DataInitCommand {
    pub unless: PathBuf,
    pub run: Vec<String>,
}

/// The default file name of an image that is built for an explicit architecture.
pub fn file_name(architecture: Architecture) -> String {
    format!("quorate-engines-{architecture}.img")
}

/// The directory of the image with this digest on a host.
pub fn directory(digest: &str) -> PathBuf {
    Path::new(IMAGES_DIR).join(digest.get(..16).unwrap_or(digest))
}

/// The error if `free` bytes are not enough to unpack an image of `size` bytes.
pub fn space_error(size: u64, free: u64) -> Option<Note> {
    let needed = size.saturating_mul(UNPACKED_SIZE_FACTOR);
    let note = || Note::new("engines-no-room").with("directory", IMAGES_DIR);
    (free < needed).then(|| note().with("free", free >> 20).with("needed", needed >> 20))
}

/// The `[Service]` settings that make a unit run in the image with this digest.
pub fn settings(digest: &str, architecture: Architecture) -> Vec<String> {
    let bound: Vec<_> = BIND_MOUNTS.iter().map(|path| format!("-{path}")).collect();
    let settings = [
        format!("RootDirectory={}", directory(digest).display()),
        "MountAPIVFS=yes".to_owned(),
        format!("BindPaths={}", bound.join(" ")),
        // Contains the Quorate binary.
        "BindReadOnlyPaths=-/usr/local".to_owned(),
        // Bound even if no link points there yet: the operator may change zone or resolver without an `apply`.
        "BindReadOnlyPaths=-/usr/share/zoneinfo -/run/systemd/resolve -/run/resolvconf -/run/NetworkManager".to_owned(),
        format!("InaccessiblePaths=-+{}", LOADER_FILES.join(" -+")),
        library_path_setting(architecture),
        "Environment=PATH=/usr/sbin:/usr/bin:/sbin:/bin:/usr/local/sbin:/usr/local/bin".to_owned(),
    ];
    settings.into_iter().chain(PRIVATE_RUN_SETTINGS.map(str::to_owned)).collect()
}
