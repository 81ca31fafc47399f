//! What Quorate once made on a host and the file no longer asks for, such as the gateway of a host that has lost that
//! role. Which things these are stands in the manifest of each host; the planner makes the steps that take them back.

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
