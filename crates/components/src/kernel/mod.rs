//! Kernel settings that the other components rely on.

use model::{Cluster, Host};
use wire::Resource;

use crate::component::*;
use crate::shared::ids::KERNEL as ID;
use crate::shared::kernel_settings;

pub struct Kernel;
declare_component!(Kernel, DESCRIPTOR, [Disruption]);

const DESCRIPTOR: Descriptor = Descriptor {
    messages: Messages { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") },
    ..Descriptor::stateless(ID, Rollout::NonDisruptive)
};

impl Component for Kernel {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        cluster.hosts.iter().collect()
    }

    fn desired(&self, _at: HostFacts<'_>) -> Vec<Resource> {
        kernel_settings("/etc/sysctl.d/90-quorate.conf", include_str!("90-quorate.conf"))
    }
}

impl Disruption for Kernel {
    fn vip_roles(&self, _cluster: &Cluster) -> VipRoles {
        // Servers bind an address before their host holds it.
        VipRoles { serves: true, ..VipRoles::default() }
    }
}
