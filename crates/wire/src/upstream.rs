//! etcd, the container runtime and Helm as their projects publish them: the release assets, and where hosts install them.

use std::path::Path;

use serde::{Deserialize, Serialize};

use crate::kubernetes::{Proxy, RELEASES};

/// Where all projects but Helm publish their releases. A mirror has the same paths.
pub const ORIGIN: &str = "https://github.com";
pub const HELM_ORIGIN: &str = "https://get.helm.sh";
/// The directory of the release mirror in an air-gapped bundle.
pub const FOLDER: &str = "kubernetes/upstream";
/// The prefix of the resource key of an [`Install`].
pub const RESOURCE_KIND: &str = "release";

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Project {
    Etcd,
    Containerd,
    Runc,
    CniPlugins,
    Helm,
}

impl Project {
    pub const ALL: [Self; 5] = [Self::Etcd, Self::Containerd, Self::Runc, Self::CniPlugins, Self::Helm];

    pub const fn name(self) -> &'static str {
        match self {
            Self::Etcd => "etcd",
            Self::Containerd => "containerd",
            Self::Runc => "runc",
            Self::CniPlugins => "cni-plugins",
            Self::Helm => "helm",
        }
    }

    /// The programs that a release must contain. The first one accepts [`Self::version_argument`].
    pub const fn programs(self) -> &'static [&'static str] {
        match self {
            Self::Etcd => &["etcd", "etcdctl", "etcdutl"],
            Self::Containerd => &["containerd", "containerd-shim-runc-v2", "ctr"],
            Self::Runc => &["runc"],
            Self::CniPlugins => &["bridge", "host-local", "loopback", "portmap"],
            Self::Helm => &["helm"],
        }
    }

    pub const fn version_argument(self) -> &'static str {
        if matches!(self, Self::Helm) { "version" } else { "--version" }
    }

    /// The directory with the programs of one version.
    pub fn directory(self, version: &str) -> String {
        format!("{}-{version}", self.link())
    }

    /// A link to the directory that containerd was last started with. etcd has none.
    pub fn link(self) -> String {
        format!("{RELEASES}/{}", self.name())
    }

    /// The inverse of [`Self::directory`]. It reads only the last component of the path.
    pub fn version_of(self, directory: &Path) -> Option<String> {
        Some(directory.file_name()?.to_str()?.strip_prefix(self.name())?.strip_prefix('-')?.to_owned())
    }

    /// The release asset of a version. All assets are statically linked, so the host's C library does not matter.
    pub fn asset(self, version: &str, architecture: &str) -> Asset {
        let (repository, name) = match self {
            Self::Etcd => ("etcd-io/etcd", format!("etcd-v{version}-linux-{architecture}.tar.gz")),
            Self::Containerd => {
                ("containerd/containerd", format!("containerd-static-{version}-linux-{architecture}.tar.gz"))
            }
            Self::Runc => ("opencontainers/runc", format!("runc.{architecture}")),
            Self::CniPlugins => {
                ("containernetworking/plugins", format!("cni-plugins-linux-{architecture}-v{version}.tgz"))
            }
            Self::Helm => return Asset::helm(version, "linux", architecture),
        };
        let checksums = match self {
            Self::Etcd => "SHA256SUMS".to_owned(),
            Self::Containerd | Self::Helm => format!("{name}.sha256sum"),
            Self::Runc => "runc.sha256sum".to_owned(),
            Self::CniPlugins => format!("{name}.sha256"),
        };
        let release = format!("{repository}/releases/download/v{version}");
        Asset { path: format!("{release}/{name}"), checksums: format!("{release}/{checksums}") }
    }
}

/// A published file and the file with its checksum, relative to the project's origin.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Asset {
    pub path: String,
    pub checksums: String,
}

impl Asset {
    /// The largest checksum file that is read.
    pub const MAX_CHECKSUMS_BYTES: u64 = 64 << 10;

    /// Helm also runs on the operator's machine, so its operating system is a parameter.
    pub fn helm(version: &str, system: &str, architecture: &str) -> Self {
        let path = format!("helm-v{version}-{system}-{architecture}.tar.gz");
        Self { checksums: format!("{path}.sha256sum"), path }
    }

    /// Finds the asset's SHA-256 in the text of the checksum file, which may list other files and have an OpenPGP
    /// signature.
    pub fn checksum(&self, text: &str) -> Option<String> {
        let name = self.path.rsplit('/').next()?;
        let lines = text.lines().filter_map(|line| line.split_once(' '));
        let mut matching = lines.filter(|(_, file)| file.trim().rsplit(['*', '/']).next() == Some(name));
        matching.next().map(|(sum, _)| sum.to_ascii_lowercase())
    }
}

/// A release that a host must have on its disk. Unit files select the version that runs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Install {
    pub project: Project,
    pub version: String,
    /// [`ORIGIN`], a mirror of it, or a directory on the host.
    pub from: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub proxy: Option<Proxy>,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_checksum_of_the_asset_is_found_among_others() {
        let signed = "-----BEGIN PGP SIGNED MESSAGE-----\nHash: SHA256\n\n01  runc.amd64.asc\nAB  runc.amd64\r\ncd *./runc.arm64\n";
        let sums = ["amd64", "arm64", "s390x"].map(|arch| Project::Runc.asset("1.4.1", arch).checksum(signed));
        assert_eq!(sums, [Some("ab".to_owned()), Some("cd".to_owned()), None]);
    }

    #[test]
    fn the_version_is_parsed_from_a_release_directory() {
        for project in Project::ALL {
            assert_eq!(project.version_of(Path::new(&project.directory("1.2.3"))).as_deref(), Some("1.2.3"));
            assert_eq!(project.version_of(Path::new(&project.link())), None);
            assert_eq!(project.version_of(Path::new("/usr/bin")), None);
        }
    }
}
