//! Builds an engine image: a signed archive of server software such as MariaDB. Debian packages are fetched and
//! unpacked next to the output. No maintainer script runs, and this machine's own packages are not touched.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io::{self, BufWriter, Write};
use std::path::Path;
use std::process::{ChildStdout, Command, Stdio};

use components::installed;
use engine_image::{Error, ImageFile, Key, append_signature_and_trailer, content_digest, open, write_header};
use lab::Release;
use model::Cluster;
use wire::engines::{CURRENT_LINK, DESCRIPTION_FILE, Image, ImagePackage, PACKAGE_LIST_FILE, SERVICES_ROOT};
use wire::{Architecture, Note};

/// Packages that the hooks in a service's unit need.
const HOOK_PACKAGES: [&str; 2] = ["coreutils", "dash"];
/// The directory with the tools that the build scripts run.
const TOOLS: &str = "tools";
/// Higher zstd levels are slower and hardly smaller.
const ZSTD_LEVEL: i32 = 12;
/// A larger image is compressed again at a higher level, which takes some minutes.
const LARGE_IMAGE_BYTES: u64 = 100_000_000;
const LARGE_IMAGE_ZSTD_LEVEL: i32 = 18;
/// MariaDB's binaries share much content, but are far apart in the archive. A host needs 2^`WINDOW_LOG` bytes of memory
/// to unpack the image.
const WINDOW_LOG: u32 = 26;

/// The inputs and signing key of an image.
pub struct Recipe<'a> {
    pub release: Release,
    pub architecture: Architecture,
    /// An apt source list, instead of this machine's.
    pub sources: Option<&'a Path>,
    pub key: &'a Key,
    /// The image also gets the packages that only these clusters need.
    pub clusters: &'a [Cluster],
}

/// Builds an image from Debian packages at `output`, which must not exist.
pub fn build(output: &Path, recipe: &Recipe<'_>) -> Result<ImageFile, Error> {
    if output.exists() {
        return Err(Error::Noted(Note::new("engines-exists").with("path", output.display())));
    }
    if !rustix::process::geteuid().is_root() {
        return Err(Error::Noted(Note::new("engines-needs-root")));
    }
    let name = output.file_name().unwrap_or_default().to_string_lossy();
    let work_dir = output.with_file_name(format!(".{name}.quorate-building"));
    // An interrupted build may have left it.
    let _ = fs::remove_dir_all(&work_dir);
    fs::create_dir(&work_dir).map_err(Error::file("cannot create the directory", &work_dir))?;
    let built = build_in(&work_dir, recipe).and_then(|file| {
        fs::rename(&file, output).map_err(Error::file("cannot move the image to", output))?;
        open(output)
    });
    let _ = fs::remove_dir_all(&work_dir);
    built
}

fn build_in(work_dir: &Path, recipe: &Recipe<'_>) -> Result<std::path::PathBuf, Error> {
    let tree = work_dir.join("tree");
    let packages = installed::packages_for(recipe.clusters);
    let names: Vec<&str> = packages.iter().map(|p| p.name).chain(installed::BASE_PACKAGES.iter().copied()).collect();
    let script: String = packages.iter().map(|p| p.adapt_script).chain([include_str!("prune.sh")]).collect();
    if packages.iter().any(|package| !package.adapt_script.is_empty()) {
        extract(&Recipe { architecture: Architecture::NATIVE, ..*recipe }, &["patchelf"], "", &work_dir.join(TOOLS))?;
    }
    let mut versions = extract(recipe, &names, &script, &tree)?;
    let service_packages: BTreeSet<String> = recipe.clusters.iter().flat_map(components::service_packages).collect();
    if !service_packages.is_empty() {
        versions.extend(add_services(recipe, &service_packages, &tree)?);
    }
    let contents: String = versions.iter().map(|(name, version)| format!("{name} {version}\n")).collect();
    fs::write(tree.join(PACKAGE_LIST_FILE), contents)
        .map_err(Error::file("cannot write", &tree.join(PACKAGE_LIST_FILE)))?;

    let version = |name: &str| versions.get(name).cloned().unwrap_or_default();
    let service_entry =
        |name: &String| (name.clone(), ImagePackage { version: version(name), ..ImagePackage::default() });
    let package = |package: &installed::Package| {
        let units = package.units.iter().map(|unit| {
            let text = fs::read_to_string(tree.join("usr/lib/systemd/system").join(unit)).ok();
            ((*unit).to_owned(), text)
        });
        let version = version(package.name);
        (package.name.to_owned(), ImagePackage { version, units: units.collect(), setup: package.setup() })
    };
    let mut image = Image {
        architecture: recipe.architecture,
        packages: service_packages.iter().map(service_entry).chain(packages.iter().map(package)).collect(),
        of_services: service_packages,
        ..Image::default()
    };
    let description = tree.join(DESCRIPTION_FILE);
    let text = serde_json::to_vec_pretty(&image).unwrap_or_default();
    let _ = description.parent().map(fs::create_dir_all);
    fs::write(&description, text).map_err(Error::file("cannot write", &description))?;
    // Default files for /etc, for hosts that lack them.
    for name in image.packages.values().flat_map(|p| &p.setup.configuration) {
        let (from, to) = (tree.join("etc").join(name), tree.join("usr/share/quorate/etc").join(name));
        // Not every release has all of these files.
        if !from.exists() {
            continue;
        }
        let _ = to.parent().map(fs::create_dir_all);
        fs::rename(from, &to).map_err(Error::file("cannot keep", &to))?;
    }
    for (name, text) in packages.iter().flat_map(|p| p.generated_files) {
        let to = tree.join("usr/share/quorate/etc").join(name);
        fs::write(&to, text).map_err(Error::file("cannot write", &to))?;
    }
    image.content_digest = Some(archive(&tree, |tar| content_digest(tar)).map_err(Error::file("cannot read", &tree))?);
    let file = pack(work_dir, &tree, &image, recipe.key, ZSTD_LEVEL)?;
    let is_large = fs::metadata(&file).is_ok_and(|file| file.len() > LARGE_IMAGE_BYTES);
    if is_large { pack(work_dir, &tree, &image, recipe.key, LARGE_IMAGE_ZSTD_LEVEL) } else { Ok(file) }
}

/// Unpacks the services' packages into a separate root. It is not pruned, because the files they need are unknown.
fn add_services(recipe: &Recipe<'_>, names: &BTreeSet<String>, tree: &Path) -> Result<BTreeMap<String, String>, Error> {
    let (services_tree, destination) = (tree.with_file_name("services"), tree.join(SERVICES_ROOT));
    let names: Vec<&str> = names.iter().map(String::as_str).chain(HOOK_PACKAGES).collect();
    let versions = extract(recipe, &names, include_str!("services.sh"), &services_tree)?;
    let moved =
        fs::create_dir(&destination).and_then(|()| fs::rename(services_tree.join("usr"), destination.join("usr")));
    moved.map_err(Error::file("cannot move the services' packages to", &destination)).map(|()| versions)
}

/// Unpacks packages into a tree, and runs a script in it. Returns the version of each package.
fn extract(recipe: &Recipe<'_>, names: &[&str], script: &str, tree: &Path) -> Result<BTreeMap<String, String>, Error> {
    let work = tree.with_extension("work");
    fs::create_dir(&work).map_err(Error::file("cannot create the directory", &work))?;
    let architecture = recipe.architecture;
    let variables = format!("ON_HOSTS={CURRENT_LINK}/usr ARCHITECTURE={architecture} TOOLS=$1/../{TOOLS}/usr");
    let script = format!("#!/bin/sh\n{variables}\n{}{script}", include_str!("tree.sh"));
    lab::rootfs::extract(&work, (recipe.release, recipe.sources), architecture, names, &script, tree)
        .map_err(|error| explain_apt_error(error, recipe.release))?;
    let path = tree.join(PACKAGE_LIST_FILE);
    let text = fs::read_to_string(&path).map_err(Error::file("cannot read", &path))?;
    Ok(text.lines().filter_map(|l| l.split_once(' ')).map(|(n, v)| (n.to_owned(), v.to_owned())).collect())
}

/// Extracts the unknown packages from apt's verbose output.
fn explain_apt_error(error: lab::Error, release: Release) -> Error {
    let message = error.to_string();
    let unknown: Vec<_> =
        message.split("Unable to locate package ").skip(1).filter_map(|rest| rest.split_whitespace().next()).collect();
    if unknown.is_empty() {
        return Error::Packages(message);
    }
    Error::Noted(
        Note::new("engines-unknown-packages").with("release", release.suite()).with("packages", unknown.join(", ")),
    )
}

fn pack(work_dir: &Path, tree: &Path, image: &Image, key: &Key, level: i32) -> Result<std::path::PathBuf, Error> {
    let path = work_dir.join("image");
    let failed = || Error::file("cannot write", &path);
    let mut file = BufWriter::new(File::create(&path).map_err(failed())?);
    write_header(&mut file, image).map_err(failed())?;
    let mut packed = zstd::Encoder::new(file, level).map_err(failed())?;
    packed.long_distance_matching(true).and_then(|()| packed.window_log(WINDOW_LOG)).map_err(failed())?;
    archive(tree, |tar| io::copy(tar, &mut packed)).map_err(failed())?;
    packed.finish().and_then(|mut file| file.flush()).map_err(failed())?;
    append_signature_and_trailer(&path, key).map_err(failed())?;
    Ok(path)
}

/// Passes a tar archive of the tree to `read`. It is reproducible: sorted names, a fixed time and a fixed owner.
fn archive<T>(tree: &Path, read: impl FnOnce(&mut ChildStdout) -> io::Result<T>) -> io::Result<T> {
    let mut tar = Command::new("tar")
        .args(["--create", "--sort=name", "--mtime=@0", "--owner=0", "--group=0", "--numeric-owner"])
        // Independent of the builder's umask.
        .args(["--mode=a+rX,go-w", "--directory"])
        .arg(tree)
        .arg("usr")
        .stdout(Stdio::piped())
        .spawn()?;
    let result = tar.stdout.take().map(|mut output| -> io::Result<T> {
        let value = read(&mut output)?;
        // Padding follows the last entry.
        io::copy(&mut output, &mut io::sink())?;
        Ok(value)
    });
    let succeeded = tar.wait()?.success();
    result.transpose()?.filter(|_| succeeded).ok_or_else(|| io::Error::other("tar failed"))
}
