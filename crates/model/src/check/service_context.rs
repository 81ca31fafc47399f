//! The input that all checks of a service share.

use super::hosts::Checked;
use crate::raw;
use crate::types::{Database, Endpoint};

/// The other sections of the file, as far as they are valid.
#[derive(Clone, Copy)]
pub(super) struct Context<'a> {
    pub spec: &'a raw::Spec,
    pub hosts: &'a [Checked<'a>],
    pub endpoints: &'a [Endpoint],
    pub database: Option<&'a Database>,
}
