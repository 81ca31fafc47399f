//! Definitions and helpers that several components use. Nothing here imports a component.

pub(crate) mod addresses;
pub mod agent_config;
mod catalog;
pub(crate) mod cgroups;
pub(crate) mod credentials;
pub(crate) mod files;
pub(crate) mod forwarding;
pub(crate) mod ids;
pub(crate) mod images;
pub(crate) mod links;
pub(crate) mod memo;
pub(crate) mod packages;
pub(crate) mod placement;
mod probes;
mod render;
pub(crate) mod room;
pub(crate) mod services;
pub(crate) mod site_certificate;
pub(crate) mod units;

pub(crate) use catalog::Catalog;
pub(crate) use files::{deferred_file, kernel_settings, own_unit, running, secret_resource, touch};
pub use files::{directory, plain_file};
pub(crate) use probes::probe;
pub use render::render;
