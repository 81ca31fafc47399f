//! Definitions and helpers that several components use. Nothing here imports a component.

pub mod addresses;
pub mod agent_config;
pub mod capacity;
mod catalog;
pub mod cgroups;
pub mod credentials;
pub mod database;
pub mod files;
pub mod forwarding;
pub mod gateway_page;
pub mod ids;
pub mod images;
pub mod links;
pub mod memo;
pub mod nfs;
pub mod packages;
pub mod placement;
mod probes;
mod render;
pub mod services;
pub mod site_certificate;
pub mod units;

pub use catalog::Catalog;
pub use files::{
    deferred_file, directory, kernel_settings, plain_file, running_unit, secret_resource, trigger, unit_with_file,
};
pub use probes::probe;
pub use render::render;
