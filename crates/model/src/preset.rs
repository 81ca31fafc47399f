//! The example files, embedded in the binary so that `quorate init` and the tests use the same text.

/// An architecture that `quorate init` can start from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Preset {
    /// One host, for evaluation; tolerates no failure.
    Single,
    /// Three hosts that each have all roles; tolerates the loss of any one.
    ThreeNode,
    /// Three control hosts and three database hosts on five machines.
    FiveNode,
    /// Kubernetes with three control plane nodes and two workers.
    Kubernetes,
    /// Three hosts with separate management, cluster and service networks.
    Networks,
    Cloudpods,
    Rainbond6,
    Rainbond517,
    Rancher2,
}

impl Preset {
    /// The presets in which `apply` installs a platform on three hosts.
    pub const PLATFORMS: [Self; 4] = [Self::Cloudpods, Self::Rainbond6, Self::Rainbond517, Self::Rancher2];
}

/// The text of the example, ready to be saved and edited.
pub fn preset(preset: Preset) -> &'static str {
    match preset {
        Preset::Single => include_str!("../../../examples/single.yaml"),
        Preset::ThreeNode => include_str!("../../../examples/three-node.yaml"),
        Preset::FiveNode => include_str!("../../../examples/five-node.yaml"),
        Preset::Kubernetes => include_str!("../../../examples/kubernetes.yaml"),
        Preset::Networks => include_str!("../../../examples/networks.yaml"),
        Preset::Cloudpods => include_str!("../../../examples/install/cloudpods.yaml"),
        Preset::Rainbond6 => include_str!("../../../examples/install/rainbond-6.yaml"),
        Preset::Rainbond517 => include_str!("../../../examples/install/rainbond-5.17.yaml"),
        Preset::Rancher2 => include_str!("../../../examples/install/rancher-2.yaml"),
    }
}

/// The same cluster, with its comments in Chinese.
pub fn preset_in_chinese(preset: Preset) -> &'static str {
    match preset {
        Preset::Single => include_str!("../../../examples/zh-CN/single.yaml"),
        Preset::ThreeNode => include_str!("../../../examples/zh-CN/three-node.yaml"),
        Preset::FiveNode => include_str!("../../../examples/zh-CN/five-node.yaml"),
        Preset::Kubernetes => include_str!("../../../examples/zh-CN/kubernetes.yaml"),
        Preset::Networks => include_str!("../../../examples/zh-CN/networks.yaml"),
        Preset::Cloudpods => include_str!("../../../examples/zh-CN/install/cloudpods.yaml"),
        Preset::Rainbond6 => include_str!("../../../examples/zh-CN/install/rainbond-6.yaml"),
        Preset::Rainbond517 => include_str!("../../../examples/zh-CN/install/rainbond-5.17.yaml"),
        Preset::Rancher2 => include_str!("../../../examples/zh-CN/install/rancher-2.yaml"),
    }
}
