//! The cluster file: types, identifiers, source positions and validation. No I/O.
//!
//! `yaml` parses the text into the types of `raw`, with positions. `check` turns those into a [`Cluster`], or into a
//! list of every [`Problem`] that it finds. This crate has no messages: a problem has a code and arguments, which the
//! `messages` crate translates.

mod availability;
mod backup;
mod bootstrap;
mod capability;
mod charset;
mod check;
mod codes;
mod console;
mod control_plane;
mod database_tls;
pub mod edit;
mod endpoint;
mod file_source;
mod image_registry;
mod install;
mod keys;
mod kubernetes;
mod load_balancing;
mod manifest;
mod mask;
mod notify;
mod platform;
mod preset;
mod problem;
mod raw;
pub mod reserved;
mod schema;
mod service;
mod service_network;
mod site_certificate;
mod storage;
mod suggest;
mod template;
mod time;
mod types;
mod typos;
mod units;
mod upstream;
mod values;
mod yaml;
mod yaml_errors;

pub use availability::{Availabilities, Availability};
pub use backup::{Backup, BackupDestination, FilesBackup, Schedule, Snapshots};
pub use bootstrap::{Bootstrap, BootstrapDns, DnsServer};
pub use capability::Capability;
pub use charset::Charset;
pub use check::is_database_name;
pub use codes::CODES;
pub use console::Console;
pub use control_plane::{Audit, ComponentSettings, ControlPlane, Oidc};
pub use database_tls::{DatabaseTls, DatabaseTlsMode};
pub use file_source::{FileSource, Listing, SourceContents, SourceEntry};
pub use image_registry::ImageRegistry;
pub use install::{ChartLocation, Install, InstallInputs, ObjectPatch, parse_kubernetes_yaml};
pub use keys::empty_key_warnings;
pub use kubernetes::{Kubernetes, NetworkPlugin, Taint, is_label_value};
pub use load_balancing::{Lvs, Scheduler, Tls};
pub use manifest::{Manifest, ManifestContents, ManifestObject};
pub use mask::mask_secrets;
pub use notify::{Channel, Email, MailTls, Notify, WebhookKind};
pub use platform::{InstallationMedia, Platform, PlatformKind, bootstrap_ports};
pub use preset::{Preset, preset, preset_in_chinese};
pub use problem::{Code, Problem, Problems, Span};
pub use raw::one_or_more;
pub use schema::schema;
pub use service::{
    ACCOUNT_SECRET, BackendTls, BackendTrust, Health, Program, Protocol, Route, Run, Runtime, Service, ServiceAccount,
    ServicePlacement,
};
pub use service_network::ServiceLink;
pub use site_certificate::SiteCertificate;
pub use storage::{Export, Glusterfs, Mount, NfsServer, NfsVersion, ReplicaSet, Storage};
pub use template::{Part, Template, Variable};
pub use time::Time;
pub use types::*;
pub use typos::character::ascii_equivalent;
use typos::source::Source;
pub use upstream::{RuntimeVersions, Upstream, Version};
pub use values::{lint_values, parse_values};

/// Largest cluster file that is read, in bytes.
pub const MAX_BYTES: usize = yaml::MAX_BYTES;

/// Parses and validates a cluster file.
///
/// # Errors
/// All problems with their positions, in file order. An error that prevents parsing (syntax, an unknown key, a value of
/// the wrong type) is reported alone, except that all unknown keys are reported together.
pub fn parse(text: &str) -> Result<Cluster, Problems> {
    // Reject an oversized file before any processing.
    if text.len() > yaml::MAX_BYTES {
        return Err(Problems(vec![yaml::too_large(text.len())]));
    }
    let source = Source::new(text);
    let found = match yaml::read::<raw::File>(&source.text) {
        Ok(mut file) => match check::check(&mut file, &source.text) {
            Ok(cluster) => return Ok(cluster),
            Err(problems) => problems.0,
        },
        Err(problem) => explain_parse_error(problem, &source.text),
    };
    Err(explain_problems(found, &source, text))
}

/// Parses another hand-written file, as leniently as a cluster file. Only its structure is checked.
///
/// # Errors
/// The parse error, with its position.
pub fn read<T: serde::de::DeserializeOwned>(text: &str) -> Result<T, Problems> {
    let source = Source::new(text);
    yaml::read(&source.text).map_err(|problem| explain_problems(vec![problem], &source, text))
}

/// Replaces problems with their root causes, maps their positions to the original text, and masks secrets.
fn explain_problems(found: Vec<Problem>, source: &Source<'_>, text: &str) -> Problems {
    let causes = typos::cause::RootCauseFinder::new(&source.text);
    let explain = |problem: Problem| {
        let mut problem = causes.root_cause(problem);
        problem.span = source.span(problem.span);
        problem.related.iter_mut().for_each(|(span, _)| *span = source.span(*span));
        problem
    };
    let mut found: Vec<Problem> = found.into_iter().map(explain).collect();
    // One typo can cause several problems, which are now identical.
    found.dedup();
    mask::mask_arguments(&mut found, text);
    Problems(found)
}

/// Explains a parse error. An empty file, another tool's file or a wrong header takes precedence over unknown keys.
fn explain_parse_error(problem: Problem, text: &str) -> Vec<Problem> {
    if yaml::is_blank(text) {
        return vec![codes::YAML_EMPTY.at(problem.span)];
    }
    if let Some(other) = typos::other_tool::detect(text) {
        return vec![other];
    }
    let header = check::header_problems(text);
    if !header.is_empty() {
        return header;
    }
    let is_key_error = [codes::UNKNOWN_KEY.id, codes::COMPOSE_KEY.id].contains(&problem.code);
    let unknown = if is_key_error { keys::unknown_keys(text, &problem) } else { Vec::new() };
    if unknown.is_empty() { vec![problem] } else { unknown }
}
