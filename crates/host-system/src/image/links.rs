//! Finds the targets of symbolic links in `/etc` that a unit in an image would not see.

use std::collections::{BTreeSet, HashSet};
use std::ffi::OsString;
use std::os::unix::fs::PermissionsExt;
use std::path::{Component, Path, PathBuf};
use std::{fs, io};

use wire::engines::{BIND_MOUNTS, HostLinks, IMAGES_DIR, SERVICES_ROOT};

use super::{USR_SYMLINKS, image_roots, verity};
use crate::mounts;

/// Directories of `/etc` that engines or their libraries read. Links directly in `/etc` are searched too.
const SEARCHED_DIRECTORIES: [&str; 13] = [
    "bind",
    "ca-certificates",
    "chrony",
    "crypto-policies",
    "default",
    "haproxy",
    "keepalived",
    "letsencrypt",
    "mysql",
    "nginx",
    "pki",
    "quorate",
    "ssl",
];
/// Directories of `/usr` with data that belongs to the host, not to a version of a program.
const HOST_DATA: [&str; 4] =
    ["/usr/share/ca-certificates", "/usr/share/crypto-policies", "/usr/share/pki", wire::database::time_zone::ZONEINFO];
const CA_BUNDLES: [&str; 3] =
    ["/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/certs/ca-certificates.crt", "/etc/ssl/ca-bundle.pem"];
const MAX_DEPTH: usize = 8;

pub fn gather() -> HostLinks {
    let targets = hidden_targets();
    let verity_images = image_roots(Path::new(IMAGES_DIR))
        .into_iter()
        .filter(|root| root.with_extension(verity::VERITY_EXTENSION).exists());
    let points = verity_images.flat_map(|root| mount_points(&root, &targets));
    HostLinks {
        unmountable: points.map(|(_, point)| point).filter(|point| !point.exists()).collect(),
        ca_bundle: CA_BUNDLES.into_iter().map(PathBuf::from).find(|path| path.exists()),
        selinux_settings: crate::selinux::image_settings(),
        targets,
    }
}

pub(crate) fn hidden_targets() -> BTreeSet<PathBuf> {
    // A network filesystem may hang, and no engine may depend on one.
    let is_remote = |kind: &str| ["fuse.", "nfs", "cifs", "ceph", "autofs"].iter().any(|start| kind.starts_with(start));
    let remote = mounts::all().into_iter().filter(|mount| is_remote(&mount.fs_type) && mount.point.parent().is_some());
    Search {
        root: Path::new("/"),
        remote: remote.map(|mount| mount.point).collect(),
        found: BTreeSet::new(),
        followed: HashSet::new(),
    }
    .run()
}

/// Each target in `/usr` with its mount points in an image.
fn mount_points(image: &Path, targets: &BTreeSet<PathBuf>) -> Vec<(PathBuf, PathBuf)> {
    let roots = [image.join("usr"), image.join(SERVICES_ROOT).join("usr")];
    let relative = targets.iter().filter_map(|target| Some((target, target.strip_prefix("/usr").ok()?)));
    relative.flat_map(|(target, relative)| roots.iter().map(move |usr| (target.clone(), usr.join(relative)))).collect()
}

/// Creates the mount points in an unpacked image, before dm-verity makes it read-only.
pub(super) fn create_mount_points(image: &Path) -> io::Result<()> {
    let targets = hidden_targets().into_iter().chain(HOST_DATA.map(PathBuf::from)).collect();
    for (target, point) in mount_points(image, &targets) {
        let inside: Vec<_> = point.ancestors().take_while(|path| *path != image).collect();
        // A link could lead out of the image.
        if inside.iter().any(|path| path.is_symlink()) {
            continue;
        }
        for path in inside.into_iter().rev().filter(|path| !path.exists()) {
            if path == point && target.is_file() { fs::write(path, "") } else { fs::create_dir(path) }?;
            fs::set_permissions(path, fs::Permissions::from_mode(0o755))?;
        }
    }
    Ok(())
}

fn is_visible(path: &Path) -> bool {
    BIND_MOUNTS
        .iter()
        .chain(&["/dev", "/proc", "/sys", "/tmp", "/usr/local"])
        .any(|directory| path.starts_with(directory))
}

struct Search<'r> {
    root: &'r Path,
    remote: Vec<PathBuf>,
    found: BTreeSet<PathBuf>,
    followed: HashSet<(OsString, bool)>,
}

impl Search<'_> {
    fn run(mut self) -> BTreeSet<PathBuf> {
        self.visit(Path::new("/etc"), 0);
        let is_outermost = |path: &&PathBuf| !path.ancestors().skip(1).any(|above| self.found.contains(above));
        self.found.iter().filter(is_outermost).cloned().collect()
    }

    fn on_disk(&self, path: &Path) -> PathBuf {
        self.root.join(path.strip_prefix("/").unwrap_or(path))
    }

    fn visit(&mut self, directory: &Path, depth: usize) {
        for entry in fs::read_dir(self.on_disk(directory)).into_iter().flatten().flatten() {
            let (path, Ok(kind)) = (directory.join(entry.file_name()), entry.file_type()) else { continue };
            let searched = depth > 0 || SEARCHED_DIRECTORIES.iter().any(|name| entry.file_name() == *name);
            if kind.is_symlink() {
                self.follow(&path, searched);
            } else if kind.is_dir() && searched && depth < MAX_DEPTH && !self.remote.contains(&path) {
                self.visit(&path, depth + 1);
            }
        }
    }

    /// Records each target in a chain of symlinks that is not visible in the image.
    fn follow(&mut self, link: &Path, searched: bool) {
        let mut path = link.to_owned();
        for _ in 0..MAX_DEPTH {
            // In a CA directory, most links point to other links.
            if !self.followed.insert((path.clone().into_os_string(), searched)) {
                return;
            }
            let Ok(target) = fs::read_link(self.on_disk(&path)) else { return };
            path = normalize(&path.with_file_name("").join(target));
            if self.remote.iter().any(|mount| path.starts_with(mount)) {
                return;
            }
            // A CA directory has hundreds of links into the same directory.
            let is_covered = self.found.iter().any(|found| path.starts_with(found) && path != *found);
            if !is_covered && !is_visible(&path) {
                self.found.extend(self.mount_for(&path, searched));
            }
        }
    }

    /// The path to bind so that `target` is visible.
    fn mount_for(&self, target: &Path, searched: bool) -> Option<PathBuf> {
        let metadata = fs::symlink_metadata(self.on_disk(target)).ok()?;
        if let Some(directory) = HOST_DATA.iter().find(|directory| target.starts_with(directory)) {
            return Some(PathBuf::from(directory));
        }
        let is_bindable = |path: &&Path| {
            let plain = |text: &str| text.chars().all(|c| c.is_alphanumeric() || "/._-+@".contains(c));
            let mut reserved =
                [IMAGES_DIR, "/run/systemd"].map(Path::new).into_iter().chain(self.remote.iter().map(|p| &**p));
            path.to_str().is_some_and(plain) && !reserved.any(|other| other.starts_with(path))
        };
        let choices = if target.starts_with("/usr") {
            // Programs, and an engine's own files such as the modules of nginx, must come from the image.
            [(!searched && metadata.permissions().mode() & 0o111 == 0).then_some(target), None]
        } else if metadata.is_dir() {
            [searched.then_some(target), None]
        } else {
            // The directory, because files such as resolv.conf are replaced by renaming.
            [target.parent(), Some(target)]
        };
        choices.into_iter().flatten().find(is_bindable).map(Path::to_owned)
    }
}

/// Resolves `..`, and the directory links that every image has.
fn normalize(path: &Path) -> PathBuf {
    let mut normal = PathBuf::new();
    for part in path.components() {
        if part == Component::ParentDir {
            normal.pop();
        } else {
            normal.push(part);
        }
        let below_root = normal.to_str().and_then(|text| text.strip_prefix('/')).unwrap_or_default();
        if below_root == "var/run" {
            normal = "/run".into();
        } else if let Some(name) = USR_SYMLINKS.into_iter().find(|name| *name == below_root) {
            normal = Path::new("/usr").join(name);
        }
    }
    normal
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn symlink_targets_invisible_in_the_image_are_found() {
        for (link, target, expected) in [
            ("/etc/resolv.conf", "../run/systemd/resolve/stub-resolv.conf", Some("/run/systemd/resolve")),
            ("/etc/resolv.conf", "/var/run/netconfig/resolv.conf", Some("/run/netconfig")),
            ("/etc/resolv.conf", "/lib/systemd/resolv.conf", Some("/usr/lib/systemd/resolv.conf")),
            ("/etc/hosts", "/run/hosts", Some("/run/hosts")),
            ("/etc/ssl/certs/a.pem", "/usr/share/ca-certificates/mozilla/a.crt", Some("/usr/share/ca-certificates")),
            ("/etc/mysql/conf.d/a.cnf", "/opt/site/a.cnf", Some("/opt/site")),
            ("/etc/nginx/modules-enabled/a.conf", "/usr/share/nginx/a.conf", None),
            ("/etc/a", "/var/lib/a", None),
            ("/etc/a", "/shared/a", None),
        ] {
            let root = tempfile::tempdir().unwrap();
            let search = Search {
                root: root.path(),
                remote: vec!["/shared".into()],
                found: BTreeSet::new(),
                followed: HashSet::new(),
            };
            let [link, file] = [link.into(), normalize(&Path::new("/etc").join(target))].map(|p| search.on_disk(&p));
            for path in [&link, &file] {
                fs::create_dir_all(path.parent().unwrap()).unwrap();
            }
            fs::write(file, "").unwrap();
            std::os::unix::fs::symlink(target, link).unwrap();
            assert_eq!(search.run(), expected.into_iter().map(PathBuf::from).collect(), "{target}");
        }
    }
}
