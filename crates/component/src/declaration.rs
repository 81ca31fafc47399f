//! Connects a component to its descriptor and to its optional traits.

use super::descriptor::Descriptor;
use super::disruption::Disruption;
use super::failure_model::FailureModel;
use super::markers::Defaults;
use super::membership::Membership;
use super::monitoring::Monitoring;
use super::preflight::Preflight;

/// Implemented by [`declare_component!`](crate::declare_component). The accessor of a trait that the component does not
/// implement returns the defaults.
pub trait Declaration {
    fn descriptor(&self) -> &'static Descriptor;

    fn preflight(&self) -> &dyn Preflight {
        &Defaults
    }

    fn membership(&self) -> &dyn Membership {
        &Defaults
    }

    fn disruption(&self) -> &dyn Disruption {
        &Defaults
    }

    fn failure_model(&self) -> &dyn FailureModel {
        &Defaults
    }

    fn monitoring(&self) -> &dyn Monitoring {
        &Defaults
    }
}

/// Names a component's descriptor and its optional traits: `declare_component!(Cache, DESCRIPTOR, [Monitoring])`. The
/// compiler rejects a list that differs from the implementations. A type with several instances passes a closure that
/// selects the descriptor.
#[macro_export]
macro_rules! declare_component {
    (@ Preflight) => { fn preflight(&self) -> &dyn $crate::Preflight { self } };
    (@ Membership) => { fn membership(&self) -> &dyn $crate::Membership { self } };
    (@ Disruption) => { fn disruption(&self) -> &dyn $crate::Disruption { self } };
    (@ FailureModel) => { fn failure_model(&self) -> &dyn $crate::FailureModel { self } };
    (@ Monitoring) => { fn monitoring(&self) -> &dyn $crate::Monitoring { self } };
    ($type:ident, $descriptor:ident, $traits:tt) => { $crate::declare_component!($type, |_| &$descriptor, $traits); };
    ($type:ident, $select:expr, [$($name:ident),*]) => {
        impl $crate::Declaration for $type {
            fn descriptor(&self) -> &'static $crate::Descriptor {
                let select: fn(&Self) -> &'static $crate::Descriptor = $select;
                select(self)
            }
            $($crate::declare_component!(@ $name);)*
        }
        $(impl $crate::markers::$name for $type {})*
    };
}
