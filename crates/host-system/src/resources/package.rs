//! Distribution packages.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use wire::{Difference, Note};

use super::{change, from_changes};
use crate::store::{OriginalState, Store};
use crate::{Error, command, image, store};

/// Allows for a download over a slow link.
const INSTALL_TIMEOUT: Duration = Duration::from_secs(900);

/// Compares a package with the host. With `newest`, an available upgrade counts as a difference.
pub fn observe(store: &Store, name: &str, newest: bool) -> Result<Difference, Error> {
    if image::provides(store, name)? {
        return Ok(from_changes(vec![change("from", "image", "package")]));
    }
    // Reads dpkg's database directly instead of running `dpkg-query` for each of a host's dozen packages.
    let status =
        fs::read_to_string("/var/lib/dpkg/status").map_err(Error::file("cannot read", "/var/lib/dpkg/status"))?;
    if !is_installed(&status, name) {
        return Ok(Difference::Missing);
    }
    let newer = if newest { version(&status, name).zip(upgrade_version(name)) } else { None };
    Ok(newer.map_or(Difference::None, |(current, newer)| from_changes(vec![change("version", current, newer)])))
}

pub fn update_lists() -> Result<String, String> {
    // Without `Error-Mode=any`, an unreachable source is not an error.
    let arguments = ["-q", "-o", "APT::Update::Error-Mode=any", "-o", "DPkg::Lock::Timeout=120", "update"];
    let output = command::run_checked("apt-get", &arguments, INSTALL_TIMEOUT).map_err(|e| e.to_string())?;
    let lists =
        command::run_checked("apt-get", &["indextargets"], command::DEFAULT_TIMEOUT).map_err(|e| e.to_string())?;
    if lists.stdout.trim().is_empty() {
        return Err("no package source is configured in /etc/apt".to_owned());
    }
    Ok(output.stdout)
}

/// The version that apt would upgrade an installed package to, if any.
fn upgrade_version(name: &str) -> Option<String> {
    let arguments = ["-q", "--simulate", "--no-install-recommends", "install", "--", name];
    let stdout =
        command::run("apt-get", &arguments, command::DEFAULT_TIMEOUT).ok().filter(|output| output.success())?.stdout;
    parse_upgrade_version(&stdout, name)
}

/// Parses the new version from a simulated run:
/// `Inst etcd-server [3.4.23-4+b4] (3.4.23-4+b5 Debian:12/stable [amd64])`.
fn parse_upgrade_version(stdout: &str, name: &str) -> Option<String> {
    let line = stdout.lines().find_map(|l| l.strip_prefix("Inst ")?.strip_prefix(name)?.strip_prefix(" ["))?;
    let (_, new) = line.split_once("] (")?;
    new.split([' ', ')']).next().map(str::to_owned)
}

/// The versions of the named packages that are installed.
pub fn versions(names: &[String]) -> BTreeMap<String, String> {
    let status = fs::read_to_string("/var/lib/dpkg/status").unwrap_or_default();
    let installed = names.iter().filter(|n| is_installed(&status, n));
    installed.filter_map(|name| Some((name.clone(), version(&status, name)?))).collect()
}

/// The installed version of each package, or else its candidate version.
pub fn installed_or_candidate_versions(names: &[String]) -> BTreeMap<String, String> {
    // Builds apt's caches in memory, so that the host's cache files are not changed.
    let in_memory = ["-o", "Dir::Cache::pkgcache=", "-o", "Dir::Cache::srcpkgcache=", "policy"];
    let args: Vec<&str> = in_memory.into_iter().chain(names.iter().map(String::as_str)).collect();
    command::run("apt-cache", &args, command::DEFAULT_TIMEOUT).map(|o| parse_apt_policy(&o.stdout)).unwrap_or_default()
}

/// Parses `apt-cache policy`: each package's name is followed by its installed and candidate versions.
fn parse_apt_policy(text: &str) -> BTreeMap<String, String> {
    let mut versions = BTreeMap::new();
    let mut package = "";
    for line in text.lines() {
        if let Some(name) = line.strip_suffix(':').filter(|name| !name.starts_with(' ')) {
            package = name;
        } else if let Some((_, version)) = line.split_once("Installed: ").or_else(|| line.split_once("Candidate: "))
            && version != "(none)"
        {
            versions.entry(package.to_owned()).or_insert_with(|| version.to_owned());
        }
    }
    versions
}

fn version(status: &str, name: &str) -> Option<String> {
    let first = format!("Package: {name}");
    let paragraph = status.split("\n\n").find(|p| p.lines().next() == Some(&first))?;
    paragraph.lines().find_map(|l| l.strip_prefix("Version: ")).map(str::to_owned)
}

fn is_installed(status: &str, name: &str) -> bool {
    status.split("\n\n").any(|paragraph| {
        paragraph.lines().next() == Some(&format!("Package: {name}"))
            && paragraph.lines().any(|l| l == "Status: install ok installed" || l == "Status: hold ok installed")
    })
}

/// Installs a package, without letting it start anything.
///
/// # Errors
/// If apt cannot find, fetch or configure it. The error includes the last lines of apt's output.
pub fn apply(store: &Store, cluster: &str, name: &str) -> Result<(), Error> {
    // Steps on one host run in parallel, but share apt and the policy file.
    static INSTALL_LOCK: Mutex<()> = Mutex::new(());
    let _guard = INSTALL_LOCK.lock().unwrap_or_else(PoisonError::into_inner);
    store.record_original(cluster, &format!("package:{name}"), || Ok(OriginalState::Nothing))?;
    let _no_start = NoStartGuard::new(Path::new("/usr/sbin/policy-rc.d"))?;
    let failed = |error: Error| Error::Noted(Note::new("package-failed").with("package", name).with("error", error));
    // Packages that a power failure left half configured block apt.
    if fs::read_dir("/var/lib/dpkg/updates").is_ok_and(|mut entries| entries.next().is_some()) {
        command::run_checked("dpkg", &["--configure", "-a", "--force-confdef", "--force-confold"], INSTALL_TIMEOUT)
            .map_err(failed)?;
    }
    if install(name).is_err() {
        // The package lists may be empty, or list versions that the archive no longer has.
        let update = command::run_checked("apt-get", &["-q", "update"], INSTALL_TIMEOUT);
        install(name).map_err(|error| failed(update.err().unwrap_or(error)))?;
    }
    image::hand_over_to_distribution(store, name)
}

fn install(name: &str) -> Result<(), Error> {
    const OPTIONS: [&str; 9] = [
        "-y",
        "-q",
        "--no-install-recommends",
        "-o",
        "DPkg::Lock::Timeout=120",
        "-o",
        "DPkg::Options::=--force-confdef",
        "-o",
        "DPkg::Options::=--force-confold",
    ];
    // Installing a new package must not remove an existing one.
    let no_remove = versions(&[name.to_owned()]).is_empty().then_some("--no-remove");
    // `apt-mark hold` keeps system upgrades from restarting an engine. Installing clears the hold, so set it again.
    let held = command::run("apt-mark", &["showhold", name], command::DEFAULT_TIMEOUT)
        .is_ok_and(|o| !o.stdout.trim().is_empty());
    let allow_held = held.then_some("--allow-change-held-packages");
    let args: Vec<&str> =
        OPTIONS.into_iter().chain(no_remove).chain(allow_held).chain(["install", "--", name]).collect();
    let installed = command::run_checked("apt-get", &args, INSTALL_TIMEOUT).map(drop);
    let held_again = if held {
        command::run_checked("apt-mark", &["hold", name], command::DEFAULT_TIMEOUT).map(drop)
    } else {
        Ok(())
    };
    installed.and(held_again)
}

/// The packages that apt would remove in order to install this one.
pub fn displaced_by(name: &str) -> Vec<String> {
    let args = ["--simulate", "--no-install-recommends", "install", "--", name];
    let stdout =
        command::run("apt-get", &args, command::DEFAULT_TIMEOUT).map(|output| output.stdout).unwrap_or_default();
    stdout.lines().filter_map(|line| Some(line.strip_prefix("Remv ")?.split(' ').next()?.to_owned())).collect()
}

/// Prevents packages from starting services until it is dropped. Debian starts services on installation, and an etcd or
/// MariaDB that ran with the distribution's defaults would leave data that is not the cluster's.
struct NoStartGuard<'a> {
    /// `None` if the host has its own policy file, which is left in place.
    created_file: Option<&'a Path>,
}

const NO_START_POLICY: &str = "#!/bin/sh\n# quorate: nothing starts while its packages are being installed\nexit 101\n";

impl<'a> NoStartGuard<'a> {
    fn new(path: &'a Path) -> Result<Self, Error> {
        // A file left by a killed helper also counts as ours.
        if path.exists() && !fs::read(path).is_ok_and(|bytes| bytes == NO_START_POLICY.as_bytes()) {
            return Ok(Self { created_file: None });
        }
        store::replace(path, NO_START_POLICY.as_bytes(), 0o755)?;
        Ok(Self { created_file: Some(path) })
    }
}

impl Drop for NoStartGuard<'_> {
    fn drop(&mut self) {
        if let Some(path) = self.created_file {
            let _ = fs::remove_file(path);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_upgrade_version_is_parsed_from_an_apt_simulation() {
        let stdout = "Inst libx [1] (2 Debian [amd64])\nInst etcd-server [3.4.23-4+b4] (3.4.23-4+b5 Debian:12/stable [amd64])\n\
                    Conf etcd-server (3.4.23-4+b5 Debian:12/stable [amd64])\n";
        assert_eq!(parse_upgrade_version(stdout, "etcd-server").as_deref(), Some("3.4.23-4+b5"));
        assert_eq!(parse_upgrade_version(stdout, "etcd"), None);
        assert_eq!(
            parse_upgrade_version("0 upgraded, 0 newly installed, 0 to remove and 0 not upgraded.\n", "etcd-server"),
            None
        );
    }

    #[test]
    fn dpkg_status_parsing_ignores_removed_packages() {
        let status = "Package: etcd-server\nStatus: deinstall ok config-files\n\nPackage: haproxy\nStatus: install ok installed\n";
        assert!(!is_installed(status, "etcd-server"));
        assert!(is_installed(status, "haproxy"));
        assert!(!is_installed(status, "hap"));
        let status = "Package: a\nStatus: install ok installed\nVersion: 1:2.2.7-1+b2\n\nPackage: ab\nVersion: 3\n";
        assert_eq!(version(status, "a").as_deref(), Some("1:2.2.7-1+b2"));
    }

    #[test]
    fn the_installed_version_takes_precedence_over_the_candidate() {
        let text = "\
etcd-server:
  Installed: (none)
  Candidate: 3.3.25+dfsg-7
  Version table:
     3.3.25+dfsg-7 500
haproxy:
  Installed: 2.6.12-1
  Candidate: 2.6.12-1+deb12u4
  Version table:
keepalived:
  Installed: (none)
  Candidate: (none)
  Version table:
";
        let expected = [("etcd-server", "3.3.25+dfsg-7"), ("haproxy", "2.6.12-1")];
        assert_eq!(parse_apt_policy(text), expected.map(|(n, v)| (n.to_owned(), v.to_owned())).into());
    }

    #[test]
    fn a_policy_rc_d_file_is_removed_only_if_quorate_created_it() {
        let dir = std::env::temp_dir().join(format!("quorate-policy-{}", std::process::id()));
        fs::create_dir_all(&dir).unwrap();
        let path = dir.join("policy-rc.d");
        drop(NoStartGuard::new(&path).unwrap());
        assert!(!path.exists());
        std::mem::forget(NoStartGuard::new(&path).unwrap());
        drop(NoStartGuard::new(&path).unwrap());
        assert!(!path.exists(), "left by a helper that was killed");
        for policy in [&b"#!/bin/sh\nexit 0\n"[..], b"#!/bin/sh\n# GBK: \xbd\xfb\xd6\xb9\nexit 101\n"] {
            fs::write(&path, policy).unwrap();
            drop(NoStartGuard::new(&path).unwrap());
            assert_eq!(fs::read(&path).unwrap(), policy);
        }
        fs::remove_dir_all(dir).unwrap();
    }
}
