//! What Quorate once made on a host and the file no longer asks for, such as the gateway of a host that has lost that
//! role. Which things these are stands in the manifest of each host; the planner makes the steps that take them back.

use model::{Cluster, Host};

use crate::component::{Component, Rollout, Words};
use crate::shared::ids::LEFTOVERS as ID;

pub struct Leftovers;

impl Component for Leftovers {
    fn id(&self) -> &'static str {
        ID
    }

    fn words(&self) -> Words {
        Words { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") }
    }

    fn hosts<'c>(&self, _cluster: &'c Cluster) -> Vec<&'c Host> {
        vec![]
    }

    fn rollout(&self) -> Rollout {
        Rollout::OneByOne
    }
}
