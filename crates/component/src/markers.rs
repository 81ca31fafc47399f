//! Markers that only [`declare_component!`](crate::declare_component) implements. Each optional trait requires its
//! marker, so implementing a trait without listing it in that macro is a compile error.

/// The default implementation of each optional trait.
pub(super) struct Defaults;

macro_rules! markers {
    ($($name:ident),*) => {$(
        #[diagnostic::on_unimplemented(message = "list this trait in the `declare_component!` of `{Self}`")]
        pub trait $name {}
        impl $name for Defaults {}
    )*};
}

markers!(Preflight, Membership, Disruption, FailureModel, Monitoring);
