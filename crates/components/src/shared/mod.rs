//! Definitions and helpers that several components use. Nothing here imports a component.

pub(crate) mod addresses;
pub mod agent_config;
pub(crate) mod catalog;
pub(crate) mod cgroups;
pub(crate) mod credentials;
pub(crate) mod files;
pub(crate) mod ids;
pub(crate) mod images;
pub(crate) mod packages;
pub(crate) mod placement;
pub(crate) mod render;
pub(crate) mod room;
pub(crate) mod services;
pub(crate) mod units;
