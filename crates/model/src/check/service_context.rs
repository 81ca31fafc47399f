//! The input that all checks of a service share.

use super::hosts::CheckedHost;
use crate::raw;
use crate::types::{Database, Endpoint};

/// The other sections of the file, as far as they are valid.
#[derive(Clone, Copy)]
pub(super) struct ServiceContext<'a> {
    pub spec: &'a raw::Spec,
    pub hosts: &'a [CheckedHost<'a>],
    pub endpoints: &'a [Endpoint],
    pub database: Option<&'a Database>,
}
