//! Builds and caches the Debian root filesystem that all hosts share.
//!
//! A root's recipe is [`packages`] and `customize.sh`; changing either yields a new root. A root is built in a work
//! directory and renamed into place under a lock, so concurrent labs build it once and a crash never leaves a partial
//! root.

use std::fs::{self, File};
use std::io::Write;
use std::os::unix::fs::{OpenOptionsExt, PermissionsExt};
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use sha2::{Digest, Sha256};

use crate::command::{self, new_command, run};
use crate::error::IoContext;
use crate::site::{create_dir, lock_dir};
use crate::{Error, Release, Result, Site, state};

const CUSTOMIZE_SCRIPT: &str = include_str!("customize.sh");
/// The packages of every host.
const SYSTEM_PACKAGES: &str = "systemd systemd-sysv dbus libnss-systemd openssh-server sudo iproute2 iputils-arping \
    iputils-ping procps ca-certificates less";
/// The tools that tests use on hosts that are not bare.
const TOOLS: &str = "openssl rsync zstd python3 bind9 bind9-dnsutils skopeo";
const REMOVE_APT_SCRIPT: &str = "\nrm -rf \"$root\"/usr/bin/apt* \"$root\"/usr/bin/dpkg* \"$root/srv/debian\"\n";
/// Part of the recipe hash. Increment it to force a rebuild after a change to the build code.
const BUILD_VERSION: &str = "1";
/// The number of most recently used roots to keep, so that switching the branch, release or profile needs no rebuild.
const MAX_CACHED_ROOTS: usize = 8;
/// Unused paths, excluded to keep the root small.
const EXCLUDED_PATHS: [&str; 4] = ["/usr/share/man/*", "/usr/share/locale/*", "/usr/share/doc/*", "/usr/share/info/*"];

pub fn recipe_hash(release: Release, packages: &str, customize: &str) -> String {
    let mut hash = Sha256::new();
    for part in [BUILD_VERSION, release.suite(), packages, customize] {
        hash.update((part.len() as u64).to_be_bytes());
        hash.update(part);
    }
    for part in EXCLUDED_PATHS {
        hash.update(part);
    }
    hash.finalize().iter().take(6).map(|b| format!("{b:02x}")).collect()
}

/// The packages of hosts that are not bare (minimal). Hosts have no package repository, so this includes every package
/// that components usually need.
pub fn packages() -> Vec<&'static str> {
    let mut names: Vec<_> = components::installed::packages_for(&[]).iter().map(|package| package.name).collect();
    names.extend(SYSTEM_PACKAGES.split_whitespace().chain(TOOLS.split_whitespace()));
    names.sort_unstable();
    names
}

/// The package list and the customization script.
fn recipe(bare: bool) -> (String, String) {
    if bare {
        (format!("{SYSTEM_PACKAGES} kmod"), CUSTOMIZE_SCRIPT.to_owned() + REMOVE_APT_SCRIPT)
    } else {
        (packages().join(" "), CUSTOMIZE_SCRIPT.to_owned())
    }
}

pub(crate) fn path(site: &Site, release: Release, bare: bool) -> PathBuf {
    let (packages, customize) = recipe(bare);
    site.cache.join(format!("root-{}", recipe_hash(release, &packages, &customize)))
}

/// The root filesystem for this binary's recipe, built now if it is not in the cache.
pub fn ensure(site: &Site, release: Release, bare: bool) -> Result<PathBuf> {
    create_dir(&site.cache, 0o755)?;
    let lock = lock_dir(&site.cache)?;
    let root = path(site, release, bare);
    if !root.is_dir() {
        build(site, release, bare, &root)?;
    }
    mark_used(&root)?;
    prune(site, &root);
    drop(lock);
    Ok(root)
}

fn build(site: &Site, release: Release, bare: bool, root: &Path) -> Result<()> {
    let started = SystemTime::now();
    let work = site.cache.join("building");
    if work.exists() {
        fs::remove_dir_all(&work).doing("cannot remove the remains of an interrupted build", &work)?;
    }
    create_dir(&work, 0o755)?;
    tracing::info!(root = %root.display(), "building the lab's root filesystem (about a minute, first use only)");

    let sources = write_sources(&work, release)?;
    let (packages, customize) = recipe(bare);
    let customize = write_script(&work, "customize.sh", &customize)?;
    let tree = work.join("tree");
    let packages = packages.split_whitespace().collect::<Vec<_>>().join(",");
    // An interrupted mmdebstrap leaves /proc and /sys mounted, which would block the next build.
    let mut args =
        ["--mount", "--propagation", "private", "mmdebstrap", "--variant=minbase"].map(String::from).to_vec();
    args.push(format!("--include={packages}"));
    // The result is renamed when it is complete; until then nothing needs to survive a power cut.
    args.push("--dpkgopt=force-unsafe-io".to_owned());
    args.extend(EXCLUDED_PATHS.map(|path| format!("--dpkgopt=path-exclude={path}")));
    args.extend(acquire_options().into_iter().map(|o| format!("--aptopt={o}")));
    args.push(format!("--customize-hook={}", customize.display()));
    args.extend([release.suite().to_owned(), tree.display().to_string(), sources.display().to_string()]);
    let args: Vec<&str> = args.iter().map(String::as_str).collect();
    run("building the lab's root filesystem", "unshare", &args, &[])?;

    fs::set_permissions(&tree, fs::Permissions::from_mode(0o755)).doing("cannot change the mode of", &tree)?;
    fs::rename(&tree, root).doing("cannot move the root filesystem to", root)?;
    fs::remove_dir_all(&work).doing("cannot remove", &work)?;
    tracing::info!(seconds = started.elapsed().unwrap_or_default().as_secs(), "built the lab's root filesystem");
    Ok(())
}

/// Unpacks packages of a release and their dependencies into `tree`, without running maintainer scripts. Then runs the
/// script `text` on the tree, while the package files are still in its `/var/cache/apt/archives`.
///
/// The packages come from this machine's apt sources, or from the source list `list`.
pub fn extract(
    work: &Path,
    (release, list): (Release, Option<&Path>),
    architecture: crate::Architecture,
    packages: &[&str],
    text: &str,
    tree: &Path,
) -> Result<()> {
    command::check_tool("mmdebstrap", "mmdebstrap")?;
    let sources = match list {
        Some(list) => fs::canonicalize(list).doing("cannot read", list)?,
        None => write_sources(work, release)?,
    };
    let customize = write_script(work, "customize.sh", text)?;
    let mut args = vec!["--variant=extract".to_owned(), format!("--include={}", packages.join(","))];
    // No binary from the tree is run, so another architecture needs no emulator.
    args.extend([format!("--architectures={}", architecture.debian_name()), "--skip=check/qemu".to_owned()]);
    args.push("--hook-dir=/usr/share/mmdebstrap/hooks/merged-usr".to_owned());
    args.extend(acquire_options().into_iter().map(|o| format!("--aptopt={o}")));
    args.push(format!("--extract-hook={}", customize.display()));
    args.extend([release.suite().to_owned(), tree.display().to_string(), sources.display().to_string()]);
    let args: Vec<&str> = args.iter().map(String::as_str).collect();
    run("unpacking Debian's packages", "mmdebstrap", &args, &[]).map(|_| ())
}

pub(crate) fn write_sources(work: &Path, release: Release) -> Result<PathBuf> {
    let sources = work.join("lab.sources");
    fs::write(&sources, debian_sources(release)?).doing("cannot write", &sources)?;
    Ok(sources)
}

pub(crate) fn write_script(work: &Path, name: &str, text: &str) -> Result<PathBuf> {
    let path = work.join(name);
    let file = File::options().write(true).create_new(true).mode(0o755).open(&path);
    file.and_then(|mut f| f.write_all(text.as_bytes())).doing("cannot write", &path)?;
    Ok(path)
}

/// This machine's apt options for proxies and verification, to be used in the build.
pub(crate) fn acquire_options() -> Vec<String> {
    let Ok(output) = new_command("apt-config").arg("dump").output() else { return Vec::new() };
    let wanted = |l: &&str| {
        let key = l.split(' ').next().unwrap_or_default();
        key.starts_with("Acquire::")
            && [
                "Proxy",
                "Check-Date",
                "Check-Valid-Until",
                "Verify-Peer",
                "Verify-Host",
                "CaInfo",
                "Retries",
                "Timeout",
            ]
            .iter()
            .any(|end| key.ends_with(&format!("::{end}")))
    };
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    text.lines().filter(wanted).map(|l| l.trim_end_matches(';').to_owned()).collect()
}

/// This machine's Debian sources, without third-party repositories. If it runs another release, the same mirrors are
/// used with the suites of `release`.
pub fn debian_sources(release: Release) -> Result<String> {
    let dir = Path::new("/etc/apt/sources.list.d");
    let mut files: Vec<PathBuf> = fs::read_dir(dir).into_iter().flatten().flatten().map(|e| e.path()).collect();
    files.sort();
    files.insert(0, "/etc/apt/sources.list".into());
    let texts: Vec<(PathBuf, String)> =
        files.into_iter().filter_map(|path| fs::read_to_string(&path).ok().map(|text| (path, text))).collect();
    let sources_from = |installed: Release| -> String {
        let sources = texts.iter().map(|(path, text)| match path.extension().and_then(|e| e.to_str()) {
            Some("list") => one_line_sources(text, installed, release),
            Some("sources") => stanza_sources(text, installed, release),
            _ => String::new(),
        });
        sources.collect()
    };
    let found = std::iter::once(release).chain(Release::ALL).map(sources_from).find(|found| !found.is_empty());
    found.ok_or(Error::NoSources { suite: release.suite() })
}

/// Maps a suite of the release `installed` to the corresponding suite of `wanted`. `None` for any other suite.
fn map_suite(suite: &str, installed: Release, wanted: Release) -> Option<String> {
    let part = suite.strip_prefix(installed.suite())?.trim_end_matches('/');
    ["", "-updates", "-security"].contains(&part).then(|| format!("{}{part}", wanted.suite()))
}

/// The Debian stanzas of a deb822 file, with their suites mapped to the wanted release.
fn stanza_sources(text: &str, installed: Release, wanted: Release) -> String {
    let mut found = String::new();
    let lines: Vec<&str> = text.lines().filter(|l| !l.starts_with('#')).collect();
    for stanza in lines.split(|l| l.trim().is_empty()) {
        let field =
            |name: &str| stanza.iter().find_map(|l| l.strip_prefix(name)?.strip_prefix(':')).unwrap_or_default();
        let has = |name: &str, value: &str| field(name).split_whitespace().any(|v| v == value);
        let suites: Vec<_> =
            field("Suites").split_whitespace().filter_map(|s| map_suite(s, installed, wanted)).collect();
        if suites.is_empty() || !has("Types", "deb") || !has("Components", "main") || has("Enabled", "no") {
            continue;
        }
        for line in stanza {
            match line.split(':').next() {
                Some("Suites") => found.push_str(&format!("Suites: {}\n", suites.join(" "))),
                Some("Architectures") => {}
                Some("Types") => found.push_str("Types: deb\n"),
                Some("Components") => found.push_str("Components: main\n"),
                _ => found.push_str(&format!("{line}\n")),
            }
        }
        found.push('\n');
    }
    found
}

/// The Debian lines of a one-line file, as deb822 stanzas: one file cannot mix both formats.
fn one_line_sources(text: &str, installed: Release, wanted: Release) -> String {
    let mut found = String::new();
    for line in text.lines() {
        let Some(rest) = line.trim().strip_prefix("deb ") else { continue };
        let (options, rest) = match rest.trim().strip_prefix('[').and_then(|r| r.split_once(']')) {
            Some((options, rest)) => (options, rest),
            None => ("", rest),
        };
        let mut words = rest.split_whitespace();
        let (Some(uri), Some(suite)) = (words.next(), words.next()) else { continue };
        let Some(suite) = map_suite(suite, installed, wanted).filter(|_| words.any(|c| c == "main")) else { continue };
        let key = options.split_whitespace().find_map(|o| o.strip_prefix("signed-by="));
        let key = key.map(|k| format!("Signed-By: {k}\n")).unwrap_or_default();
        found.push_str(&format!("Types: deb\nURIs: {uri}\nSuites: {suite}\nComponents: main\n{key}\n"));
    }
    found
}

fn usage_marker(root: &Path) -> PathBuf {
    root.with_extension("used")
}

pub(crate) fn mark_used(root: &Path) -> Result<()> {
    let marker = usage_marker(root);
    fs::write(&marker, "").doing("cannot write", &marker)
}

/// Roots used within this time are kept, because labs with another state directory may need them.
const RECENT_USE_WINDOW: Duration = Duration::from_secs(24 * 3600);

/// Whether the root appears in a process's command line, as it does for a running host.
fn is_used_by_process(root: &Path) -> bool {
    let root = root.as_os_str().as_encoded_bytes();
    // The `procfs` crate rejects a command line that is not UTF-8, and the root would then be deleted while in use.
    let processes = fs::read_dir("/proc").into_iter().flatten().flatten();
    let lines = processes.filter_map(|process| fs::read(process.path().join("cmdline")).ok());
    lines.into_iter().any(|line| line.windows(root.len()).any(|part| part == root))
}

/// Removes the roots that are neither in use nor recently used.
fn prune(site: &Site, current: &Path) {
    let Ok(entries) = fs::read_dir(&site.cache) else { return };
    let is_root =
        |p: &PathBuf| p.is_dir() && p.file_name().and_then(|n| n.to_str()).is_some_and(|n| n.starts_with("root-"));
    let mut roots: Vec<PathBuf> = entries.flatten().map(|e| e.path()).filter(is_root).collect();
    let last_used =
        |root: &PathBuf| fs::metadata(usage_marker(root)).and_then(|m| m.modified()).unwrap_or(SystemTime::UNIX_EPOCH);
    roots.sort_by_key(|r| std::cmp::Reverse(last_used(r)));
    let in_use = state::roots_in_use(site);
    let is_recent = |root: &PathBuf| last_used(root).elapsed().is_ok_and(|age| age < RECENT_USE_WINDOW);
    let needed =
        |root: &PathBuf| root == current || in_use.contains(root) || is_recent(root) || is_used_by_process(root);
    for root in roots.into_iter().skip(MAX_CACHED_ROOTS).filter(|root| !needed(root)) {
        let _ = fs::remove_file(usage_marker(&root));
        if let Err(error) = fs::remove_dir_all(&root) {
            tracing::warn!(root = %root.display(), %error, "cannot remove an old lab root filesystem");
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_recipe_hash_depends_on_release_packages_and_script() {
        let recipe_hash = |packages, customize| recipe_hash(Release::Bookworm, packages, customize);
        let base = recipe_hash("a b", "c");
        assert_eq!(base.len(), 12);
        assert_eq!(base, recipe_hash("a b", "c"));
        for other in [recipe_hash("a", "c"), recipe_hash("a b", "d"), recipe_hash("a bc", "")] {
            assert_ne!(base, other);
        }
        assert_ne!(base, super::recipe_hash(Release::Trixie, "a b", "c"));
    }

    #[test]
    fn only_debian_main_stanzas_are_kept_from_deb822_sources() {
        let text = "\
Types: deb deb-src
# a comment
URIs: mirror-a
Suites: bookworm bookworm-updates bookworm-backports
Components: main contrib
Signed-By: /usr/share/keyrings/debian-archive-keyring.gpg

Types: deb
URIs: mirror-b
Suites: nodistro
Components: main

Types: deb
URIs: mirror-c
Suites: bookworm-pgdg
Components: main

Types: deb
URIs: mirror-d
Suites: bookworm
Components: stable

Enabled: no
Types: deb
URIs: mirror-e
Suites: bookworm
Components: main
";
        let expected = "\
Types: deb
URIs: mirror-a
Suites: bookworm bookworm-updates
Components: main
Signed-By: /usr/share/keyrings/debian-archive-keyring.gpg

";
        assert_eq!(stanza_sources(text, Release::Bookworm, Release::Bookworm), expected);
        assert_eq!(stanza_sources(text, Release::Trixie, Release::Trixie), "");
        let expected = expected.replace("bookworm", "trixie");
        assert_eq!(stanza_sources(text, Release::Bookworm, Release::Trixie), expected);
    }

    #[test]
    fn only_debian_main_lines_are_kept_from_one_line_sources() {
        let text = "\
# deb mirror-x bookworm main
deb mirror-a bookworm main contrib
deb [arch=amd64 signed-by=/k.gpg] mirror-b bookworm-security main
deb-src mirror-a bookworm main
deb mirror-c trixie main
";
        let expected = "\
Types: deb
URIs: mirror-a
Suites: bookworm
Components: main

Types: deb
URIs: mirror-b
Suites: bookworm-security
Components: main
Signed-By: /k.gpg

";
        assert_eq!(one_line_sources(text, Release::Bookworm, Release::Bookworm), expected);
    }
}
