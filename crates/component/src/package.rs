//! A distribution package that a component needs, with the effects of its install scripts.

use model::Cluster;
use wire::engines::{DECLARED, DataInitCommand, Setup};

/// A package of the distribution, and what its scripts do on a host.
#[derive(Clone, Copy, Debug)]
pub struct Package {
    pub name: &'static str,
    /// The units that run its programs: its own, or Quorate's.
    pub units: &'static [&'static str],
    /// Those of its programs that probes and people call on the host.
    pub programs: &'static [&'static str],
    /// As sysusers.d(5) has them.
    pub accounts: &'static str,
    /// As tmpfiles.d(5) has them.
    pub directories: &'static str,
    /// What of its `/etc` is needed.
    pub configuration: &'static [&'static str],
    /// Further files there, which its scripts write, with their text.
    pub written: &'static [(&'static str, &'static str)],
    /// What makes the first data, and the path that is there afterwards.
    pub first: Option<(&'static str, &'static [&'static str])>,
    /// Further settings for some of its units, when they run in an image.
    pub settings: &'static [(&'static str, &'static str)],
    /// For units that cannot have a root of their own: all their settings, by the image's digest.
    pub in_hosts_root: Option<fn(&str) -> String>,
    /// A script that fits its files to an image, run in the image's `/usr`; see `builder/src/engines/tree.sh`.
    pub fit: &'static str,
    /// If few clusters need it: which do. Other images leave it out, and their hosts have it from their own packages.
    pub only_for: Option<fn(&Cluster) -> bool>,
}

impl Package {
    /// One whose programs are all that it brings.
    pub const fn plain(name: &'static str) -> Self {
        Self {
            name,
            units: &[],
            programs: &[],
            accounts: "",
            directories: "",
            configuration: &[],
            written: &[],
            first: None,
            settings: &[],
            in_hosts_root: None,
            fit: "",
            only_for: None,
        }
    }

    /// Whether a host has it from an image, by what Quorate has made there. Only for one with directories.
    pub fn is_taken(&self, owned: &[String]) -> bool {
        is_taken(self.name, owned)
    }

    /// The same for whoever carries it out.
    pub fn setup(&self) -> Setup {
        let words = |words: &[&str]| words.iter().map(|&w| w.to_owned()).collect();
        Setup {
            accounts: self.accounts.to_owned(),
            directories: self.directories.to_owned(),
            configuration: words(self.configuration),
            first: self.first.map(|(unless, run)| DataInitCommand { unless: unless.into(), run: words(run) }),
        }
    }
}

/// Whether a host has a package from an image. Of those that every image has, only one with directories shows it.
pub fn is_taken(package: &str, owned: &[String]) -> bool {
    owned.iter().any(|key| declared_by(key) == Some(package))
}

/// The package whose directories are declared in the file of this key.
pub fn declared_by(key: &str) -> Option<&str> {
    key.strip_prefix("file:")?.strip_prefix(DECLARED)?.strip_suffix(".conf")
}
