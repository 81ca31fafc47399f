//! The input and output of `quorate handover`, which generates files for a platform's installer, and quoting helpers.

use std::collections::BTreeMap;

use model::{Cluster, DatabaseMode, Endpoint, Host, HostName};
use secret::Secret;
use wire::{Facts, Note};

use crate::component::HostFacts;
use crate::shared::addresses;

/// The path of the SSH key with which installers log in to the other hosts.
pub(super) const SSH_KEY_FILE: &str = "/root/.ssh/id_rsa";

/// The files and steps for a platform's installer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Handover {
    /// File names and contents. They may contain passwords; the steps do not.
    pub files: Vec<(&'static str, Secret)>,
    /// The operator's steps, in order. Commands are in each note's `lines` argument.
    pub steps: Vec<Note>,
}

/// The cluster with its passwords and host facts.
#[derive(Clone, Copy)]
pub struct Site<'a> {
    pub cluster: &'a Cluster,
    /// Keyed by account name.
    pub passwords: &'a BTreeMap<String, Secret>,
    /// Includes the answers to [`handover::queries`](crate::handover::queries).
    pub facts: &'a BTreeMap<HostName, Facts>,
}

/// The platform's database address and credentials.
pub(super) struct DatabaseLogin<'a> {
    pub host: String,
    pub port: u16,
    pub user: &'a str,
    pub password: &'a Secret,
}

impl<'a> Site<'a> {
    pub(super) fn host_facts(self, host: &'a Host) -> Option<HostFacts<'a>> {
        Some(HostFacts { cluster: self.cluster, host, facts: self.facts.get(&host.name)? })
    }

    /// The address or name at which clients reach an endpoint.
    pub(super) fn address(self, endpoint: &Endpoint) -> String {
        addresses::address(self.cluster, endpoint)
    }

    pub(super) fn endpoint(self, name: &str) -> Result<&'a Endpoint, Note> {
        self.cluster.endpoint(name).ok_or_else(|| Note::new("handover-needs-endpoint").with("endpoint", name))
    }

    /// The login for `account`. An external database has a single account for everything.
    pub(super) fn login(self, account: &'a str) -> Result<DatabaseLogin<'a>, Note> {
        let database = self.cluster.database.as_ref().ok_or_else(|| Note::new("handover-needs-database"))?;
        let (host, port, user) = if let DatabaseMode::External { host, port, user, .. } = &database.mode {
            (host.clone(), *port, user.as_str())
        } else {
            let endpoint = self.endpoint(model::DATABASE)?;
            (self.address(endpoint), endpoint.ports.first().copied().unwrap_or(model::DATABASE_PORT), account)
        };
        let password = self.passwords.get(user).ok_or_else(|| Note::new("handover-no-password").with("user", user))?;
        Ok(DatabaseLogin { host, port, user, password })
    }

    /// The login of the account that owns `schema`.
    pub(super) fn login_for_schema(self, schema: &str) -> Result<DatabaseLogin<'a>, Note> {
        let database = self.cluster.database.as_ref().ok_or_else(|| Note::new("handover-needs-database"))?;
        let found = database.schemas.iter().find(|s| s.name == schema);
        self.login(&found.ok_or_else(|| Note::new("handover-needs-schema").with("schema", schema))?.user)
    }
}

/// Warns about a password that needs quoting. ocboot, its chart, grctl and Rancher's image insert it unquoted into
/// scripts and YAML.
pub(super) fn quoting_warning(login: &DatabaseLogin<'_>) -> Option<Note> {
    let password = login.password.expose();
    let is_text = !password.starts_with(['@', '%', ',']) && password.parse::<f64>().is_err();
    let harmless = is_text && password.chars().all(|c| c.is_ascii_alphanumeric() || "._-+=@%,".contains(c));
    (!harmless).then(|| Note::new("handover-password").with("user", login.user))
}

/// Quotes any text as a YAML string.
pub(super) fn yaml_string(value: impl ToString) -> String {
    serde_json::Value::String(value.to_string()).to_string()
}
