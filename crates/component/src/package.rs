//! The distribution packages that components need.

use model::Cluster;
use wire::engines::{DataInitCommand, Setup, TMPFILES_PREFIX};

/// A distribution package, and the effects of its install scripts.
#[derive(Clone, Copy, Debug)]
pub struct Package {
    pub name: &'static str,
    /// The units that run the package's binaries: packaged ones, or Quorate's.
    pub units: &'static [&'static str],
    /// The binaries that probes and operators run on the host.
    pub programs: &'static [&'static str],
    /// The system accounts to create, in sysusers.d(5) format.
    pub accounts: &'static str,
    /// The directories to create, in tmpfiles.d(5) format.
    pub directories: &'static str,
    /// The required paths under the package's `/etc`.
    pub configuration: &'static [&'static str],
    /// Additional files in `/etc` that its scripts write, with their contents.
    pub generated_files: &'static [(&'static str, &'static str)],
    /// The path that exists once its data is initialized, and the command that initializes it.
    pub data_init: Option<(&'static str, &'static [&'static str])>,
    /// Additional settings for units that run in an image.
    pub settings: &'static [(&'static str, &'static str)],
    /// Generates all settings of units that cannot use the image as their root directory, from the image's digest.
    pub host_root_settings: Option<fn(&str) -> String>,
    /// A script that adapts its files to an image, run in the image's `/usr`; see `builder/src/engines/tree.sh`.
    pub adapt_script: &'static str,
    /// Selects the clusters that need an optional package. Images for other clusters omit it, and their hosts install
    /// it from their package source.
    pub only_for: Option<fn(&Cluster) -> bool>,
}

impl Package {
    /// A package that provides only binaries.
    pub const fn plain(name: &'static str) -> Self {
        Self {
            name,
            units: &[],
            programs: &[],
            accounts: "",
            directories: "",
            configuration: &[],
            generated_files: &[],
            data_init: None,
            settings: &[],
            host_root_settings: None,
            adapt_script: "",
            only_for: None,
        }
    }

    /// See [`is_from_image`].
    pub fn is_from_image(&self, owned: &[String]) -> bool {
        is_from_image(self.name, owned)
    }

    /// The accounts, directories, configuration and data initialization, in serializable form.
    pub fn setup(&self) -> Setup {
        let to_strings = |items: &[&str]| items.iter().map(|&item| item.to_owned()).collect();
        Setup {
            accounts: self.accounts.to_owned(),
            directories: self.directories.to_owned(),
            configuration: to_strings(self.configuration),
            first: self.data_init.map(|(unless, run)| DataInitCommand { unless: unless.into(), run: to_strings(run) }),
        }
    }
}

/// Whether a host gets a package from an image, based on the resources that Quorate owns there. A package that every
/// image has is detected only if it declares directories.
pub fn is_from_image(package: &str, owned: &[String]) -> bool {
    owned.iter().any(|key| package_of_tmpfiles_key(key) == Some(package))
}

/// The package whose tmpfiles.d file has this resource key.
pub fn package_of_tmpfiles_key(key: &str) -> Option<&str> {
    key.strip_prefix("file:")?.strip_prefix(TMPFILES_PREFIX)?.strip_suffix(".conf")
}
