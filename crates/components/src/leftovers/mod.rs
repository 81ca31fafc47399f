//! Resources that Quorate created and the cluster file no longer needs, such as the gateway of a host that lost that
//! role. Each host's manifest lists them, and the planner creates the steps that remove them.

use model::{Cluster, Host};

use crate::component::*;
use crate::shared::ids::LEFTOVERS as ID;

pub struct Leftovers;
declare_component!(Leftovers, DESCRIPTOR, []);

const DESCRIPTOR: Descriptor = Descriptor {
    messages: Messages { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") },
    ..Descriptor::stateless(ID, Rollout::OneByOne)
};

impl Component for Leftovers {
    fn hosts<'c>(&self, _cluster: &'c Cluster) -> Vec<&'c Host> {
        vec![]
    }
}
