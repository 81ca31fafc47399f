//! Resource types that belong to the operating system: files, accounts, packages, units and kernel settings.

pub mod account;
pub mod backup_credentials;
pub mod block;
pub mod certificate;
pub mod command;
pub mod container_image;
pub mod file;
pub mod kernel;
pub mod package;
pub mod program;
pub mod selinux;
pub mod unit;
pub mod upload;

pub(crate) use block::rendered as with_block;
pub use block::{has_block, put as put_block, remove as remove_block};
pub use file::{owner_of, set_attributes, set_owner};
pub use kernel::set as set_kernel;

pub use crate::difference::{change, from_changes};
