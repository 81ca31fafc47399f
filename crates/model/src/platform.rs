//! The platform that runs on top of the cluster.
//!
//! The platform's own installer deploys most of it. The cluster file still names the platform, because capabilities
//! depend on it.

use serde::{Deserialize, Serialize};

/// The platform that runs on the control hosts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Platform {
    pub kind: PlatformKind,
    /// Major and minor version, if the file sets one.
    pub version: Option<(u32, u32)>,
    /// Patch version, which installers need.
    #[serde(default)]
    pub patch: Option<u32>,
}

impl Platform {
    /// The name of Rainbond's built-in registry, which its gateway serves.
    pub const RAINBOND_REGISTRY: &str = "goodrain.me";

    /// Whether the platform has its own installer.
    pub fn has_installer(self) -> bool {
        self.kind != PlatformKind::Kubernetes
    }

    /// Whether Helm can install the platform on an existing Kubernetes cluster.
    pub fn has_chart(self) -> bool {
        match self.kind {
            PlatformKind::Rainbond => self.version == Some((5, 17)) || self.is_rainbond_6(),
            PlatformKind::Cloudpods => self.version >= Some((3, 11)),
            PlatformKind::Rancher => self.is_rancher_2(),
            PlatformKind::Dce | PlatformKind::Kubernetes => false,
        }
    }

    /// The default image registries of the platform's Helm chart and Kubernetes operator.
    pub fn image_registries(self) -> &'static [&'static str] {
        match self.kind {
            PlatformKind::Cloudpods => &["docker.io", "registry.cn-beijing.aliyuncs.com"],
            PlatformKind::Rainbond => &["docker.io", "registry.cn-hangzhou.aliyuncs.com"],
            PlatformKind::Rancher => &["docker.io"],
            PlatformKind::Dce | PlatformKind::Kubernetes => &[],
        }
    }

    /// Whether it is Rainbond 6, which has a different chart than 5.17 and needs no etcd.
    pub fn is_rainbond_6(self) -> bool {
        self.kind == PlatformKind::Rainbond && matches!(self.version, Some((6, _)))
    }

    /// Whether it is Rancher 2, which runs on Kubernetes. Without a version, `rancher` means 1.6.
    pub fn is_rancher_2(self) -> bool {
        self.kind == PlatformKind::Rancher && matches!(self.version, Some((2, _)))
    }

    /// Whether its control plane keeps its state in a database.
    pub fn uses_database(self) -> bool {
        match self.kind {
            PlatformKind::Cloudpods | PlatformKind::Rainbond => true,
            PlatformKind::Rancher => !self.is_rancher_2(),
            PlatformKind::Kubernetes | PlatformKind::Dce => false,
        }
    }

    /// Whether the platform stores its own data in the Kubernetes etcd, and needs a certificate for it.
    pub fn is_etcd_client(self) -> bool {
        self.kind == PlatformKind::Rainbond && !self.is_rainbond_6()
    }

    /// Whether its installer is grctl (Rainbond 5.1).
    pub fn is_installed_by_grctl(self) -> bool {
        self.kind == PlatformKind::Rainbond && self.version == Some((5, 1))
    }
}

/// Paths of the DaoCloud Enterprise (DCE) installation media on each bootstrap host.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct InstallationMedia {
    pub directory: String,
    pub iso: String,
    pub packages: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum PlatformKind {
    /// Cloudpods, which runs on Kubernetes.
    Cloudpods,
    /// Rainbond, as of version 5.1 or on Kubernetes (5.17 and 6).
    Rainbond,
    /// Rancher 1.6, which stores all state in its database, or Rancher 2 on Kubernetes.
    Rancher,
    /// Kubernetes without another platform.
    Kubernetes,
    /// DaoCloud Enterprise 5, whose installer deploys Kubernetes and the bootstrap hosts.
    Dce,
}

impl PlatformKind {
    /// Every kind, in the order of the documentation.
    pub const ALL: [Self; 5] = [Self::Cloudpods, Self::Rainbond, Self::Rancher, Self::Kubernetes, Self::Dce];

    /// The name in the cluster file.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Cloudpods => "cloudpods",
            Self::Rainbond => "rainbond",
            Self::Rancher => "rancher",
            Self::Kubernetes => "kubernetes",
            Self::Dce => "dce",
        }
    }

    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|k| k.as_str() == name)
    }

    /// Whether its control plane keeps its state in etcd.
    pub const fn uses_etcd(self) -> bool {
        match self {
            Self::Cloudpods | Self::Rainbond | Self::Kubernetes | Self::Dce => true,
            Self::Rancher => false,
        }
    }
}

/// Derives four ports from those of the `bootstrap` endpoint: images, charts, files, and the file server's console.
pub fn bootstrap_ports(ports: &[u16]) -> Option<[u16; 4]> {
    let [images, charts, files] = *ports else { return None };
    let console = files.checked_add(1).filter(|console| !ports.contains(console))?;
    Some([images, charts, files, console])
}
