//! Runs engines (MariaDB, etcd and the other servers) from Quorate's own image, on hosts that install no packages.
//!
//! Images are unpacked next to each other, each under its digest. The work of a package's scripts is done from the
//! image's description of that package: accounts, directories and initial data. Its units run in the image, and
//! programs that this crate starts itself are loaded from the image.
//!
//! An image contains only `/usr`. Units use it as their root, with the host's `/etc`, `/var` and parts of `/run`
//! bind-mounted. Paths and accounts therefore match those of packages, most components are unaware of images, and a
//! running cluster can switch in either direction. The container runtime keeps the host's root and links to the image's
//! libraries. Services keep the host's root with the image's `/usr`. Where possible, dm-verity protects the mount.

pub mod batch;
mod export;
pub mod links;
mod programs;
mod receive;
pub(crate) mod verity;

use std::collections::BTreeMap;
use std::fs;
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use md5::{Digest, Md5};
use wire::engines::{
    BIN_DIR, CURRENT_LINK, Condition, DESCRIPTION_FILE, DROP_IN_NAME, IMAGES_DIR, Image, ImagePackage, Setup,
    TMPFILES_PREFIX, directory, settings,
};
use wire::{Architecture, Difference, Note};

use crate::difference::{change, from_changes};
use crate::resources::unit;
use crate::store::{OriginalState, Store, hex};
use crate::{Error, command};

use programs::{install_wrappers, remove_wrappers};

pub use export::export;
pub use receive::{buffer_chunk, receive, upload_progress};

/// Maps each package to the digest of the image that provides it.
const PACKAGE_IMAGES_FILE: &str = "engines.json";
/// Top-level directories that are symlinks into `/usr`.
pub(crate) const USR_SYMLINKS: [&str; 4] = ["bin", "lib", "lib64", "sbin"];
/// Starts a program of an image in a transient unit. Before version 247, systemd-run requires it on the host too.
pub const ENV_PROGRAM: &str = "/usr/bin/env";
/// Makes account lookups bypass systemd, which does not respond while it reloads for another step.
const WITHOUT_DYNAMIC_USERS: &str = "SYSTEMD_NSS_DYNAMIC_BYPASS=1";
/// Initial data may be written to a slow disk.
const SETUP_TIMEOUT: Duration = Duration::from_secs(300);

fn sync_filesystem(directory: &Path) -> std::io::Result<()> {
    Ok(rustix::fs::syncfs(fs::File::open(directory)?)?)
}

/// Creates a directory, and makes it and its parent world-readable regardless of the umask.
fn create_public_dir(path: &Path) -> Result<(), Error> {
    fs::create_dir_all(path).map_err(Error::file("cannot create the directory", path))?;
    for path in path.parent().into_iter().chain([path]) {
        fs::set_permissions(path, fs::Permissions::from_mode(0o755)).map_err(Error::file("cannot open", path))?;
    }
    Ok(())
}

fn condition(root: &Path) -> Condition {
    if root.join(DESCRIPTION_FILE).exists() { verity::condition(root) } else { Condition::Unusable }
}

/// The condition of the current image, if this host uses one.
pub fn current_condition() -> Option<Condition> {
    fs::read_link(CURRENT_LINK).ok().map(|root| match condition(&root) {
        Condition::Unpacked | Condition::Verified if verity::is_removed_copy_open(&root) => Condition::Replaced,
        other => other,
    })
}

/// The versions of the named packages that come from an image.
pub fn versions(names: &[String]) -> BTreeMap<String, String> {
    let digests: BTreeMap<String, String> =
        Store::new(wire::STATE_DIR).read(PACKAGE_IMAGES_FILE).ok().flatten().unwrap_or_default();
    names
        .iter()
        .filter_map(|name| Some((name.clone(), package_description(name, digests.get(name)?).version)))
        .collect()
}

/// Forgets a package that is no longer needed, so that it does not keep its image from being pruned.
pub fn forget(store: &Store, package: &str) -> Result<(), Error> {
    store.remove_from_manifest(&format!("package:{package}"))?;
    let _guard = store.lock();
    let mut digests: BTreeMap<String, String> = store.read(PACKAGE_IMAGES_FILE)?.unwrap_or_default();
    digests.remove(package).map_or(Ok(()), |_| store.write(PACKAGE_IMAGES_FILE, &digests))
}

/// Whether a package's programs are those of this image.
pub fn observe(store: &Store, package: &str, digest: &str) -> Result<Difference, Error> {
    let digests: BTreeMap<String, String> = store.read(PACKAGE_IMAGES_FILE)?.unwrap_or_default();
    let short = |digest: &str| digest.get(..12).unwrap_or(digest).to_owned();
    let missing = missing_directories(package, digest);
    Ok(match digests.get(package) {
        Some(installed) if installed == digest && !missing.is_empty() => {
            from_changes(vec![change("directories", "", missing.join(" "))])
        }
        Some(installed) if installed == digest && condition(&directory(digest)) != Condition::Unusable => {
            Difference::None
        }
        Some(installed) if installed == digest => {
            from_changes(vec![change("image", "missing or damaged", short(digest))])
        }
        Some(installed) => from_changes(vec![change("image", short(installed), short(digest))]),
        None => Difference::Missing,
    })
}

/// The image's description of a package; empty if the image is not on this host.
fn package_description(package: &str, digest: &str) -> ImagePackage {
    let description = fs::read(directory(digest).join(DESCRIPTION_FILE)).unwrap_or_default();
    let image: Option<Image> = serde_json::from_slice(&description).ok();
    image.and_then(|mut image| image.packages.remove(package)).unwrap_or_default()
}

/// The package's directories that are missing on the host.
fn missing_directories(package: &str, digest: &str) -> Vec<String> {
    let declared = package_description(package, digest).setup.directories;
    let paths = declared.lines().filter_map(|line| line.strip_prefix("d ")?.split(' ').next());
    paths.filter(|path| !Path::new(path).exists()).map(str::to_owned).collect()
}

/// Does the work of the package's install scripts, so that its units can start from the image.
pub fn apply(store: &Store, cluster: &str, package: &str, digest: &str) -> Result<(), Error> {
    // Serialises the creation of accounts and links across parallel steps.
    static APPLY_LOCK: Mutex<()> = Mutex::new(());
    let lock = || APPLY_LOCK.lock().unwrap_or_else(PoisonError::into_inner);
    let root = directory(digest);
    let path = root.join(DESCRIPTION_FILE);
    let Ok(text) = fs::read(&path) else { return Err(Error::Noted(Note::new("engines-not-here"))) };
    let image: Image =
        serde_json::from_slice(&text).map_err(|e| Error::Other(format!("{} is damaged: {e}", path.display())))?;
    let Some(packaged) = image.packages.get(package) else {
        return Err(Error::Noted(Note::new("engines-lack").with("package", package)));
    };
    let guard = lock();
    store.record_original(cluster, &format!("package:{package}"), || Ok(OriginalState::Nothing))?;
    record_owners(store, cluster, &packaged.setup)?;
    let before =
        store.read::<BTreeMap<String, String>>(PACKAGE_IMAGES_FILE)?.and_then(|digests| digests.get(package).cloned());
    set_up(&root, &packaged.setup, before.map(|digest| directory(&digest)).as_deref())?;
    drop(guard);
    initialize_data(&packaged.setup, digest)?;
    let _guard = lock();
    let new_link = Path::new(IMAGES_DIR).join(".current");
    let _ = fs::remove_file(&new_link);
    symlink(&root, &new_link)
        .and_then(|()| fs::rename(&new_link, CURRENT_LINK))
        .map_err(Error::file("cannot link", CURRENT_LINK))?;
    install_wrappers()?;
    let _guard = store.lock();
    let mut digests: BTreeMap<String, String> = store.read(PACKAGE_IMAGES_FILE)?.unwrap_or_default();
    digests.insert(package.to_owned(), digest.to_owned());
    store.write(PACKAGE_IMAGES_FILE, &digests)
}

/// Records the owners of directories that the package takes over from another service account, so that `destroy`
/// restores them. On RHEL, for example, `/var/lib/chrony` belongs to `chrony`, not to `_chrony`.
fn record_owners(store: &Store, cluster: &str, setup: &Setup) -> Result<(), Error> {
    for line in setup.directories.lines() {
        let ["d", path, _, new_owner, ..] = line.split(' ').collect::<Vec<_>>()[..] else { continue };
        let Ok(metadata) = fs::metadata(path) else { continue };
        let (owner, group) = crate::resources::owner_of(&metadata);
        if path.starts_with("/var/lib/") && owner != new_owner && owner != "root" {
            let mode = metadata.permissions().mode() & 0o7777;
            store.record_original(cluster, &format!("owner:{path}"), || {
                Ok(OriginalState::Directory { mode, owner, group })
            })?;
        }
    }
    Ok(())
}

/// Whether a package comes from an image.
pub fn provides(store: &Store, package: &str) -> Result<bool, Error> {
    Ok(store
        .read::<BTreeMap<String, String>>(PACKAGE_IMAGES_FILE)?
        .is_some_and(|digests| digests.contains_key(package)))
}

/// The root of the image that a package comes from.
pub fn root_of_package(package: &str) -> Option<PathBuf> {
    let digests: BTreeMap<String, String> = Store::new(wire::STATE_DIR).read(PACKAGE_IMAGES_FILE).ok()??;
    digests.get(package).map(|digest| directory(digest))
}

/// Hands a package's units over to the distribution's package, which is already installed. Running units stay in the
/// image until they are restarted.
pub(crate) fn hand_over_to_distribution(store: &Store, package: &str) -> Result<(), Error> {
    let mut digests: BTreeMap<String, String> = store.read(PACKAGE_IMAGES_FILE)?.unwrap_or_default();
    let Some(digest) = digests.remove(package) else { return Ok(()) };
    unit::mark_reload_pending()?;
    for (name, text) in package_description(package, &digest).units {
        let unit_file = text.map(|_| format!("{}/{name}", unit::DIRECTORY));
        let settings = format!("{}/{name}.d/{DROP_IN_NAME}", unit::DIRECTORY);
        for path in unit_file.into_iter().chain([settings]) {
            let _ = fs::remove_file(&path);
            store.remove_from_manifest(&format!("file:{path}"))?;
        }
    }
    let tmpfiles_conf = format!("{TMPFILES_PREFIX}{package}.conf");
    let _ = fs::remove_file(&tmpfiles_conf);
    store.remove_from_manifest(&format!("file:{tmpfiles_conf}"))?;
    if digests.is_empty() {
        remove_wrappers(Path::new(BIN_DIR));
        let _ = fs::remove_file(CURRENT_LINK);
    }
    let _guard = store.lock();
    store.write(PACKAGE_IMAGES_FILE, &digests)
}

fn set_up(root: &Path, setup: &Setup, previous_root: Option<&Path>) -> Result<(), Error> {
    let run_with_config = |program: &str, flag: &[&str], text: &str| -> Result<(), Error> {
        if text.is_empty() {
            return Ok(());
        }
        let file = Path::new(wire::RUNTIME_DIR).join("engines.conf");
        fs::create_dir_all(wire::RUNTIME_DIR).map_err(Error::file("cannot create the directory", wire::RUNTIME_DIR))?;
        fs::write(&file, text).map_err(Error::file("cannot write", &file))?;
        let name = file.display().to_string();
        let arguments: Vec<&str> = [&[WITHOUT_DYNAMIC_USERS, program], flag, &[&name]].concat();
        let result = command::run_checked("env", &arguments, command::DEFAULT_TIMEOUT);
        let _ = fs::remove_file(&file);
        result.map(|_| ())
    };
    run_with_config("systemd-sysusers", &[], &setup.accounts)?;
    for name in &setup.configuration {
        let original = |root: &Path| root.join("usr/share/quorate/etc").join(name);
        if !original(root).exists() {
            continue;
        }
        copy_configuration(&original(root), &Path::new("/etc").join(name), previous_root.map(original).as_deref())?;
    }
    run_with_config("systemd-tmpfiles", &["--create"], &setup.directories)
}

/// Creates the engine's initial data. This takes seconds, so it has its own lock and other engines do not wait.
fn initialize_data(setup: &Setup, digest: &str) -> Result<(), Error> {
    static INITIALIZE_LOCK: Mutex<()> = Mutex::new(());
    let _guard = setup.first.as_ref().map(|_| INITIALIZE_LOCK.lock().unwrap_or_else(PoisonError::into_inner));
    if let Some(first) = setup.first.as_ref().filter(|f| !f.unless.exists()) {
        run_in_image(digest, &first.run)?;
        sync_filesystem(&first.unless).map_err(Error::file("cannot sync", &first.unless))?;
    }
    Ok(())
}

/// Runs a program in an image, with the same settings as its units.
fn run_in_image(digest: &str, program: &[String]) -> Result<(), Error> {
    let settings = unit_properties_of(digest);
    // `systemd-run` waits for a oneshot without D-Bus, which `--wait` would need.
    let mut run = vec!["--collect", "--service-type=oneshot", "--property=BindPaths=-/tmp"];
    run.extend(settings.iter().map(String::as_str));
    run.extend(["--", ENV_PROGRAM].into_iter().chain(program.iter().map(String::as_str)));
    command::run_checked("systemd-run", &run, SETUP_TIMEOUT).map(drop)
}

/// Copies missing files, and replaces those that are unchanged from the image `before` or are a package's unmodified
/// scripts. All other files belong to the operator.
fn copy_configuration(from: &Path, to: &Path, before: Option<&Path>) -> Result<(), Error> {
    let unreadable = || Error::file("cannot read", from);
    let kind = fs::symlink_metadata(from).map_err(unreadable())?.file_type();
    if kind.is_dir() {
        fs::create_dir_all(to).map_err(Error::file("cannot create the directory", to))?;
        for entry in fs::read_dir(from).map_err(unreadable())?.flatten() {
            let name = entry.file_name();
            copy_configuration(&entry.path(), &to.join(&name), before.map(|b| b.join(&name)).as_deref())?;
        }
        return Ok(());
    }
    if let Ok(existing) = fs::symlink_metadata(to) {
        let untouched = before.is_some_and(|before| fs::read(before).ok() == fs::read(to).ok());
        // A package's script, such as the one that upgrades a server's tables, refers to files of its own version.
        let untouched = untouched || (existing.permissions().mode() & 0o100 != 0 && is_unmodified(to));
        if !(existing.is_file() && kind.is_file() && untouched) {
            return Ok(());
        }
    }
    let copied = if kind.is_symlink() {
        fs::read_link(from).and_then(|target| symlink(target, to))
    } else {
        fs::copy(from, to).map(|_| ())
    };
    copied.map_err(Error::file("cannot write", to))
}

/// Whether a file under `/etc` is unchanged since its package installed it.
fn is_unmodified(path: &Path) -> bool {
    let Ok(content) = fs::read(path) else { return false };
    let sum = hex(&Md5::digest(content));
    let dpkg_entry = format!(" {} {sum}", path.display());
    fs::read_to_string("/var/lib/dpkg/status").is_ok_and(|status| status.lines().any(|line| line == dpkg_entry))
}

/// Removes all images. No process may be running in them.
pub fn remove() -> Result<(), Error> {
    remove_wrappers(Path::new(BIN_DIR));
    clear(Path::new(IMAGES_DIR))?;
    let _ = Path::new(IMAGES_DIR).parent().map(fs::remove_dir);
    Ok(())
}

/// The roots of the complete and partial images in a directory. Other entries do not belong to Quorate.
fn image_roots(engines: &Path) -> Vec<PathBuf> {
    let is_image = |path: &PathBuf| {
        let is_auxiliary =
            path.extension().is_some_and(|end| ["part", "new", verity::VERITY_EXTENSION].iter().any(|own| end == *own));
        !path.is_symlink() && (is_auxiliary || path.join(DESCRIPTION_FILE).exists())
    };
    let paths = fs::read_dir(engines).into_iter().flatten().flatten().map(|entry| entry.path());
    paths.filter(is_image).map(|path| path.with_extension("")).collect()
}

/// Removes an image, including its partial files.
fn remove_image(root: &Path) -> Result<(), Error> {
    verity::remove(root)?;
    let _ = fs::remove_file(root.with_extension("part"));
    let trees = [root.with_extension("new"), root.to_owned()];
    trees
        .iter()
        .filter(|tree| tree.exists())
        .try_for_each(|tree| fs::remove_dir_all(tree).map_err(Error::file("cannot remove", tree)))
}

fn clear(engines: &Path) -> Result<(), Error> {
    image_roots(engines).iter().try_for_each(|root| remove_image(root))?;
    let paths = fs::read_dir(engines).into_iter().flatten().flatten().map(|entry| entry.path());
    for link in paths.filter(|path| path.is_symlink()) {
        fs::remove_file(&link).map_err(Error::file("cannot remove", link))?;
    }
    let _ = fs::remove_dir(engines);
    Ok(())
}

/// The properties that a transient unit needs to run an engine's program; empty on a host with packages.
pub fn unit_properties() -> Vec<String> {
    let digest = fs::read_link(CURRENT_LINK).ok().and_then(|root| Some(root.file_name()?.to_str()?.to_owned()));
    digest.as_deref().map(unit_properties_of).unwrap_or_default()
}

fn unit_properties_of(digest: &str) -> Vec<String> {
    let all = settings(digest, Architecture::NATIVE).into_iter().chain(crate::selinux::image_settings());
    all.map(|setting| format!("--property={setting}")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn removing_images_keeps_unrelated_binaries() {
        let directory = std::env::temp_dir().join(format!("quorate-image-{}", std::process::id()));
        let (programs, engines) = (directory.join("bin"), directory.join("engines"));
        fs::create_dir_all(engines.join("0123").join(DESCRIPTION_FILE)).unwrap();
        fs::create_dir_all(&programs).unwrap();
        for path in [programs.join("mariadb"), programs.join("quorate"), engines.join("4567.part")] {
            fs::write(path, "").unwrap();
        }
        remove_wrappers(&programs);
        clear(&engines).unwrap();
        assert!(!engines.exists() && !programs.join("mariadb").exists());
        assert!(programs.join("quorate").exists(), "the operator's own");
        fs::remove_dir_all(directory).unwrap();
    }
}
