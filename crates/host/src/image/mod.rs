//! Engines from Quorate's own image, on hosts that install nothing.
//!
//! An image is unpacked beside others, under a name that its content gives. What a package's scripts would do is done from
//! what the image says of the package: accounts, directories, first data. Its units run in the image; programs that this
//! crate starts itself are loaded out of it.

mod receive;

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::{Path, PathBuf};
use std::sync::{LazyLock, Mutex, PoisonError};
use std::time::Duration;

use wire::engines::{
    CURRENT, DECLARED, DESCRIPTION, ENGINES, Image, PROGRAMS, Packaged, SETTINGS, Setup, directory, settings,
};
use wire::{Difference, Note};

use crate::command;
use crate::error::Error;
use crate::resources::{change, differs, unit};
use crate::store::{self, Before, Store};

pub use receive::{held, receive};

/// Which package comes from which image.
const TAKEN: &str = "engines.json";
/// The programs of an image that can be called on the host.
static TOOLS: LazyLock<Vec<&str>> = LazyLock::new(|| {
    let packages = components::all().iter().flat_map(|component| component.packages());
    packages.flat_map(|package| package.programs).copied().collect::<BTreeSet<_>>().into_iter().collect()
});
/// At the top of a root, these are links into `/usr`.
pub(crate) const INTO_USR: [&str; 4] = ["bin", "lib", "lib64", "sbin"];
/// Starts a program of an image in a transient unit. Before version 247, systemd-run wants to find it on the host too.
pub(crate) const BY_NAME: &str = "/usr/bin/env";
/// First data may be written to a slow disk.
const FIRST: Duration = Duration::from_secs(300);

fn flush(directory: &Path) -> std::io::Result<()> {
    Ok(rustix::fs::syncfs(fs::File::open(directory)?)?)
}

/// Makes a directory that everybody may look into, whatever this process keeps from others.
fn open(path: &Path) -> Result<(), Error> {
    fs::create_dir_all(path).map_err(Error::file("cannot make the directory", path))?;
    for path in path.parent().into_iter().chain([path]) {
        fs::set_permissions(path, fs::Permissions::from_mode(0o755)).map_err(Error::file("cannot open", path))?;
    }
    Ok(())
}

/// Whether a package's programs are those of this image.
pub fn observe(store: &Store, package: &str, digest: &str) -> Result<Difference, Error> {
    let taken: BTreeMap<String, String> = store.read(TAKEN)?.unwrap_or_default();
    let short = |digest: &str| digest.get(..12).unwrap_or(digest).to_owned();
    let missing = missing(package, digest);
    Ok(match taken.get(package) {
        Some(here) if here == digest && !missing.is_empty() => {
            differs(vec![change("directories", "", missing.join(" "))])
        }
        Some(here) if here == digest && directory(digest).exists() => Difference::None,
        Some(here) if here != digest => differs(vec![change("image", short(here), short(digest))]),
        _ => Difference::Missing,
    })
}

/// What an image says of a package; nothing, where the image is not here.
fn packaged(package: &str, digest: &str) -> Packaged {
    let description = fs::read(directory(digest).join(DESCRIPTION)).unwrap_or_default();
    let image: Option<Image> = serde_json::from_slice(&description).ok();
    image.and_then(|mut image| image.packages.remove(package)).unwrap_or_default()
}

/// Directories of a package that are not there any more.
fn missing(package: &str, digest: &str) -> Vec<String> {
    let declared = packaged(package, digest).setup.directories;
    let paths = declared.lines().filter_map(|line| line.strip_prefix("d ")?.split(' ').next());
    paths.filter(|path| !Path::new(path).exists()).map(str::to_owned).collect()
}

/// Makes on the host what the package's scripts would make, so that its units can start from the image.
pub fn apply(store: &Store, cluster: &str, package: &str, digest: &str) -> Result<(), Error> {
    // Accounts and links are made once, whatever steps run side by side.
    static ONE: Mutex<()> = Mutex::new(());
    let one = || ONE.lock().unwrap_or_else(PoisonError::into_inner);
    let root = directory(digest);
    let path = root.join(DESCRIPTION);
    let Ok(text) = fs::read(&path) else { return Err(Error::Noted(Note::new("engines-not-here"))) };
    let image: Image =
        serde_json::from_slice(&text).map_err(|e| Error::Damaged(format!("{} is damaged: {e}", path.display())))?;
    let Some(packaged) = image.packages.get(package) else {
        return Err(Error::Noted(Note::new("engines-lack").with("package", package)));
    };
    let turn = one();
    store.own(cluster, &format!("package:{package}"), || Ok(Before::Nothing))?;
    let before = store.read::<BTreeMap<String, String>>(TAKEN)?.and_then(|taken| taken.get(package).cloned());
    set_up(&root, &packaged.setup, before.map(|digest| directory(&digest)).as_deref())?;
    drop(turn);
    first_data(&packaged.setup, digest)?;
    let _one = one();
    let beside = Path::new(ENGINES).join(".current");
    let _ = fs::remove_file(&beside);
    symlink(&root, &beside).and_then(|()| fs::rename(&beside, CURRENT)).map_err(Error::file("cannot link", CURRENT))?;
    call(&root)?;
    let _turn = store.turn();
    let mut taken: BTreeMap<String, String> = store.read(TAKEN)?.unwrap_or_default();
    taken.insert(package.to_owned(), digest.to_owned());
    store.write(TAKEN, &taken)
}

/// Whether a package's programs are out of an image.
pub fn has(store: &Store, package: &str) -> Result<bool, Error> {
    Ok(store.read::<BTreeMap<String, String>>(TAKEN)?.is_some_and(|taken| taken.contains_key(package)))
}

/// The image that they are out of.
pub(crate) fn of(package: &str) -> Option<PathBuf> {
    let taken: BTreeMap<String, String> = Store::new(wire::STATE_DIR).read(TAKEN).ok()??;
    taken.get(package).map(|digest| directory(digest))
}

/// Leaves a package's units to the distribution, whose programs are installed by now. Those that run go on in the image
/// until they are started anew.
pub fn leave(store: &Store, package: &str) -> Result<(), Error> {
    let mut taken: BTreeMap<String, String> = store.read(TAKEN)?.unwrap_or_default();
    let Some(digest) = taken.remove(package) else { return Ok(()) };
    unit::note_change()?;
    for (name, text) in packaged(package, &digest).units {
        let own = text.map(|_| format!("{}/{name}", unit::DIRECTORY));
        let settings = format!("{}/{name}.d/{SETTINGS}", unit::DIRECTORY);
        for path in own.into_iter().chain([settings]) {
            let _ = fs::remove_file(&path);
            store.disown(&format!("file:{path}"))?;
        }
    }
    let declared = format!("{DECLARED}{package}.conf");
    let _ = fs::remove_file(&declared);
    store.disown(&format!("file:{declared}"))?;
    if taken.is_empty() {
        uncall(Path::new(PROGRAMS));
        let _ = fs::remove_file(CURRENT);
    }
    let _turn = store.turn();
    store.write(TAKEN, &taken)
}

fn set_up(root: &Path, setup: &Setup, before: Option<&Path>) -> Result<(), Error> {
    let declared = |program: &str, flag: &[&str], text: &str| -> Result<(), Error> {
        if text.is_empty() {
            return Ok(());
        }
        let file = Path::new(wire::RUNTIME_DIR).join("engines.conf");
        fs::create_dir_all(wire::RUNTIME_DIR).map_err(Error::file("cannot make the directory", wire::RUNTIME_DIR))?;
        fs::write(&file, text).map_err(Error::file("cannot write", &file))?;
        let name = file.display().to_string();
        let arguments: Vec<&str> = flag.iter().copied().chain([name.as_str()]).collect();
        let done = command::succeed(program, &arguments, command::SHORT);
        let _ = fs::remove_file(&file);
        done.map(|_| ())
    };
    declared("systemd-sysusers", &[], &setup.accounts)?;
    for name in &setup.configuration {
        let original = |root: &Path| root.join("usr/share/quorate/etc").join(name);
        if !original(root).exists() {
            continue;
        }
        copy(&original(root), &Path::new("/etc").join(name), before.map(original).as_deref())?;
    }
    declared("systemd-tmpfiles", &["--create"], &setup.directories)
}

/// It takes seconds, for which other engines do not wait.
fn first_data(setup: &Setup, digest: &str) -> Result<(), Error> {
    static ONE: Mutex<()> = Mutex::new(());
    let _one = setup.first.as_ref().map(|_| ONE.lock().unwrap_or_else(PoisonError::into_inner));
    if let Some(first) = setup.first.as_ref().filter(|f| !f.unless.exists()) {
        run_in(digest, &first.run)?;
        flush(&first.unless).map_err(Error::file("cannot sync", &first.unless))?;
    }
    Ok(())
}

/// Runs a program as units do in an image.
fn run_in(digest: &str, program: &[String]) -> Result<(), Error> {
    let settings: Vec<String> = settings(digest).into_iter().map(|s| format!("--property={s}")).collect();
    // The start of a oneshot is waited for without D-Bus, which `--wait` needs.
    let mut run = vec!["--collect", "--service-type=oneshot", "--property=BindPaths=-/tmp"];
    run.extend(settings.iter().map(String::as_str));
    run.extend(["--", BY_NAME].into_iter().chain(program.iter().map(String::as_str)));
    command::succeed("systemd-run", &run, FIRST).map(drop)
}

/// Copies what is not there yet, and what is there as the image `before` brought it, or a package its script;
/// everything else is the operator's.
fn copy(from: &Path, to: &Path, before: Option<&Path>) -> Result<(), Error> {
    let unreadable = || Error::file("cannot read", from);
    let kind = fs::symlink_metadata(from).map_err(unreadable())?.file_type();
    if kind.is_dir() {
        fs::create_dir_all(to).map_err(Error::file("cannot make the directory", to))?;
        for entry in fs::read_dir(from).map_err(unreadable())?.flatten() {
            let name = entry.file_name();
            copy(&entry.path(), &to.join(&name), before.map(|b| b.join(&name)).as_deref())?;
        }
        return Ok(());
    }
    if let Ok(there) = fs::symlink_metadata(to) {
        let untouched = before.is_some_and(|before| fs::read(before).ok() == fs::read(to).ok());
        // A package's script looks for its own version's files, such as the one that upgrades a server's tables.
        let untouched =
            untouched || (there.permissions().mode() & 0o100 != 0 && crate::resources::package::as_installed(to));
        if !(there.is_file() && kind.is_file() && untouched) {
            return Ok(());
        }
    }
    let made = if kind.is_symlink() {
        fs::read_link(from).and_then(|target| symlink(target, to))
    } else {
        fs::copy(from, to).map(|_| ())
    };
    made.map_err(Error::file("cannot write", to))
}

/// A program of an engine as this host has it: from the image, or from its own packages.
pub fn program(name: &str) -> PathBuf {
    let file = Path::new(name).file_name().and_then(|file| file.to_str()).filter(|file| TOOLS.contains(file));
    let of_image = file.map(|file| Path::new(PROGRAMS).join(file)).filter(|path| path.exists());
    of_image.unwrap_or_else(|| name.into())
}

/// Makes programs of the image callable on the host, with the image's own libraries and the host's files.
fn call(root: &Path) -> Result<(), Error> {
    let known = [("x86_64-linux-gnu", "ld-linux-x86-64.so.2"), ("aarch64-linux-gnu", "ld-linux-aarch64.so.1")];
    let place = |(triplet, loader)| Path::new("usr/lib").join(triplet).join(loader);
    let Some(loader) = known.into_iter().map(place).find(|loader| root.join(loader).exists()) else { return Ok(()) };
    let libraries = loader.parent().unwrap_or(&loader);
    open(Path::new(PROGRAMS))?;
    for &name in TOOLS.iter() {
        let Some(path) =
            ["usr/bin", "usr/sbin"].map(|d| Path::new(d).join(name)).into_iter().find(|p| root.join(p).exists())
        else {
            continue;
        };
        // The server finds its messages and plugins by itself only where it was made for.
        let beside = match name {
            "mariadbd" => format!(
                " --lc-messages-dir={CURRENT}/usr/share/mysql --character-sets-dir={CURRENT}/usr/share/mysql/charsets \
                 --plugin-dir={CURRENT}/usr/lib/mysql/plugin"
            ),
            _ => String::new(),
        };
        let text = format!(
            "#!/bin/sh\nexec {CURRENT}/{} --inhibit-cache --library-path {CURRENT}/{} --argv0 {name} {CURRENT}/{} \"$@\"{beside}\n",
            loader.display(),
            libraries.display(),
            path.display()
        );
        let place = Path::new(PROGRAMS).join(name);
        if !fs::read(&place).is_ok_and(|there| there == text.as_bytes()) {
            store::replace(&place, text.as_bytes(), 0o755)?;
        }
    }
    Ok(())
}

/// Takes all images away, when nothing runs in them any more.
pub fn remove() -> Result<(), Error> {
    uncall(Path::new(PROGRAMS));
    clear(Path::new(ENGINES))?;
    let _ = Path::new(ENGINES).parent().map(fs::remove_dir);
    Ok(())
}

/// Somebody else may keep programs there too.
fn uncall(programs: &Path) {
    for &name in TOOLS.iter() {
        let _ = fs::remove_file(programs.join(name));
    }
    let _ = fs::remove_dir(programs);
}

/// Removes images, whole and in part, and leaves everything else.
fn clear(engines: &Path) -> Result<(), Error> {
    for path in fs::read_dir(engines).into_iter().flatten().flatten().map(|entry| entry.path()) {
        let part = path.extension().is_some_and(|e| e == "part" || e == "new");
        let removed = if path.is_symlink() || path.is_file() && part {
            fs::remove_file(&path)
        } else if part || path.join(DESCRIPTION).exists() {
            fs::remove_dir_all(&path)
        } else {
            Ok(())
        };
        removed.map_err(Error::file("cannot remove", path))?;
    }
    let _ = fs::remove_dir(engines);
    Ok(())
}

/// What a transient unit needs to run a program of an engine; nothing on a host with packages.
pub fn properties() -> Vec<String> {
    let digest = fs::read_link(CURRENT).ok().and_then(|root| Some(root.file_name()?.to_str()?.to_owned()));
    digest.iter().flat_map(|digest| settings(digest)).map(|s| format!("--property={s}")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_what_is_of_an_image_is_removed() {
        let directory = std::env::temp_dir().join(format!("quorate-image-{}", std::process::id()));
        let (programs, engines) = (directory.join("bin"), directory.join("engines"));
        fs::create_dir_all(engines.join("0123").join(DESCRIPTION)).unwrap();
        fs::create_dir_all(&programs).unwrap();
        for path in [programs.join("mariadb"), programs.join("quorate"), engines.join("4567.part")] {
            fs::write(path, "").unwrap();
        }
        uncall(&programs);
        clear(&engines).unwrap();
        assert!(!engines.exists() && !programs.join("mariadb").exists());
        assert!(programs.join("quorate").exists(), "the operator's own");
        fs::remove_dir_all(directory).unwrap();
    }
}
