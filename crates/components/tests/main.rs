//! The integration tests, as one executable, because each executable compiles and links the shared code again.

#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, reason = "helpers of tests")]

mod agreement;
mod backup;
mod bricks;
mod common;
mod console;
mod control_plane;
mod etcd_membership;
mod export;
mod growth;
mod handover;
mod inspection;
mod installers;
mod kubeadm;
mod networks;
mod nfs_server;
mod placement;
mod plans;
mod presets;
mod rendered;
mod service_inputs;
mod singleton;
