//! Definitions and helpers that several components use. Nothing here imports a component.

pub mod agent_config;
pub(crate) mod cgroups;
pub(crate) mod files;
pub(crate) mod render;
pub(crate) mod room;
