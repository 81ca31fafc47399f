//! The example files, carried inside the program so that `quorate init` and the tests use the same text.

/// An architecture that `quorate init` can start from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Preset {
    /// One host: to try things out; survives nothing.
    Single,
    /// Three hosts that each do everything; survives any one host.
    ThreeNode,
    /// Three control hosts and three database hosts on five machines.
    FiveNode,
    /// Kubernetes with three masters and two workers.
    Kubernetes,
    /// Three hosts with separate management, cluster and service networks.
    Networks,
}

/// The text of the example, ready to be saved and edited.
pub fn preset(preset: Preset) -> &'static str {
    match preset {
        Preset::Single => include_str!("../../../examples/single.yaml"),
        Preset::ThreeNode => include_str!("../../../examples/three-node.yaml"),
        Preset::FiveNode => include_str!("../../../examples/five-node.yaml"),
        Preset::Kubernetes => include_str!("../../../examples/kubernetes.yaml"),
        Preset::Networks => include_str!("../../../examples/networks.yaml"),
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
    }
}
