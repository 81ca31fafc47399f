//! Kernel settings that the other components rely on.

use model::{Cluster, Host};
use wire::Resource;

use crate::component::{Addresses, At, Component, Words};
use crate::shared::files::kernel_settings;
use crate::shared::ids::KERNEL as ID;

pub struct Kernel;

impl Component for Kernel {
    fn id(&self) -> &'static str {
        ID
    }

    fn words(&self) -> Words {
        Words { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") }
    }

    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        cluster.hosts.iter().collect()
    }

    fn desired(&self, _at: At<'_>) -> Vec<Resource> {
        kernel_settings("/etc/sysctl.d/90-quorate.conf", include_str!("90-quorate.conf"))
    }

    fn addresses(&self, _cluster: &Cluster) -> Addresses {
        // Servers listen at an address before their host holds it.
        Addresses { serves: true, ..Addresses::default() }
    }
}
