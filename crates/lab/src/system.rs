//! Selects the root filesystems of a lab's containers and virtual machines.

use std::path::{Path, PathBuf};

use crate::derived_cache::Recipe;
use crate::kernel::{self, Kernel};
use crate::{Architecture, Error, Options, Profile, Release, Result, Site, rootfs};

const FOREIGN_ARCH_SCRIPT: &str = include_str!("foreign.sh");

/// The operating system of a host.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct System {
    release: Release,
    bare: bool,
    profile: Profile,
    architecture: Architecture,
}

impl System {
    /// The root filesystem, which is built now if the cache lacks it.
    pub(crate) fn root(self, site: &Site) -> Result<PathBuf> {
        let base = rootfs::ensure(site, self.release, self.bare)?;
        let Some((recipe, entry)) = self.derived_root(site, &base) else { return Ok(base) };
        // Mark the cache entry as used before building it, so that no other process prunes it.
        rootfs::mark_used(&entry)?;
        recipe.ensure(site, &entry)?;
        Ok(entry)
    }

    /// The kernel of a virtual machine with this system.
    pub(crate) fn kernel(self, site: &Site) -> Result<Kernel> {
        kernel::ensure(site, &rootfs::ensure(site, self.release, self.bare)?, self.release, self.architecture)
    }

    fn is_built(self, site: &Site) -> bool {
        let base = rootfs::path(site, self.release, self.bare);
        base.is_dir() && self.derived_root(site, &base).is_none_or(|(_, entry)| entry.is_dir())
    }

    /// The build recipe and cache path of a root filesystem derived from `base`. `None` if `base` is used unchanged.
    fn derived_root(self, site: &Site, base: &Path) -> Option<(Recipe, PathBuf)> {
        let Self { release, architecture, .. } = self;
        let script =
            if architecture == Architecture::NATIVE { self.profile.script()? } else { FOREIGN_ARCH_SCRIPT.to_owned() };
        let hash = rootfs::recipe_hash(release, &base.file_name().unwrap_or_default().to_string_lossy(), &script);
        let doing = "adapting the lab's root filesystem";
        let recipe = Recipe { operation: doing, release, architecture, base: base.to_owned(), script };
        Some((recipe, site.cache.join(format!("root-{hash}"))))
    }
}

impl Options {
    /// Whether the cache has the root filesystems. Building one takes a minute or two.
    pub fn has_cached_roots(&self) -> bool {
        self.container_system().is_built(&self.site) && self.vm_system().is_none_or(|it| it.is_built(&self.site))
    }

    pub(crate) fn container_system(&self) -> System {
        System {
            release: self.release,
            bare: self.bare || self.profile == Profile::Rocky,
            profile: if self.profile == Profile::Selinux { Profile::Debian } else { self.profile },
            architecture: Architecture::NATIVE,
        }
    }

    /// `None` if the lab has no virtual machines.
    pub(crate) fn vm_system(&self) -> Option<System> {
        let containers = self.container_system();
        let bare = containers.bare || self.profile == Profile::Selinux || self.vm_architecture != Architecture::X86_64;
        let system = System { bare, profile: self.profile, architecture: self.vm_architecture, ..containers };
        (!self.vms.is_empty()).then_some(system)
    }

    /// Refuses a profile or an architecture that would have no effect, or that cannot be built.
    pub(crate) fn check_systems(&self) -> Result<()> {
        let arm = self.vm_architecture == Architecture::Aarch64;
        let profile = self.profile.name();
        match self.profile {
            _ if Architecture::NATIVE != Architecture::X86_64 && !self.vms.is_empty() => Err(Error::CannotEmulate),
            _ if arm && self.vms.is_empty() => Err(Error::NeedsVm("--vm-arch aarch64")),
            Profile::Debian => Ok(()),
            Profile::Selinux if self.vms.is_empty() => Err(Error::NeedsVm("--profile selinux")),
            _ if arm => Err(Error::ProfileConflict { profile, option: "--vm-arch" }),
            _ if self.release != Release::Bookworm => Err(Error::ProfileConflict { profile, option: "--release" }),
            _ => Ok(()),
        }
    }
}

#[cfg(all(test, target_arch = "x86_64"))]
mod tests {
    use super::*;
    use crate::Architecture::{Aarch64, X86_64};
    use crate::Profile::{Debian, Rocky, Selinux, Ubuntu};

    fn options(profile: Profile, vm: Option<Architecture>) -> Options {
        let vms = vm.iter().map(|_| "node1".to_owned()).collect();
        Options { profile, vms, vm_architecture: vm.unwrap_or_default(), ..Options::new("lab", 2) }
    }

    #[test]
    fn profile_and_architecture_select_the_container_and_vm_systems() {
        let summary = |system: System| (system.profile, system.bare, system.architecture);
        let cases = [
            (Debian, X86_64, (Debian, false), (Debian, false)),
            (Debian, Aarch64, (Debian, false), (Debian, true)),
            (Rocky, X86_64, (Rocky, true), (Rocky, true)),
            (Ubuntu, X86_64, (Ubuntu, false), (Ubuntu, false)),
            (Selinux, X86_64, (Debian, false), (Selinux, true)),
        ];
        for (profile, architecture, containers, vms) in cases {
            let options = options(profile, Some(architecture));
            options.check_systems().unwrap();
            assert_eq!(summary(options.container_system()), (containers.0, containers.1, X86_64));
            assert_eq!(options.vm_system().map(summary), Some((vms.0, vms.1, architecture)));
        }
        assert_eq!(options(Rocky, None).vm_system(), None);
    }

    #[test]
    fn incompatible_profile_architecture_and_vm_options_are_refused() {
        let cases = [
            (options(Selinux, None), "--vm HOST"),
            (Options { vm_architecture: Aarch64, ..options(Debian, None) }, "--vm HOST"),
            (options(Rocky, Some(Aarch64)), "--vm-arch"),
            (options(Selinux, Some(Aarch64)), "--vm-arch"),
            (Options { release: Release::Trixie, ..options(Ubuntu, None) }, "--release"),
        ];
        for (options, expected) in cases {
            let error = options.check_systems().unwrap_err().to_string();
            assert!(error.contains(expected), "{error}");
        }
    }
}
