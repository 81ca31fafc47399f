//! The input and the result of each platform's handover, and quoting for its files.

use std::collections::BTreeMap;

use model::{Cluster, DatabaseMode, Endpoint, Host, HostName};
use secret::Secret;
use wire::{Facts, Note};

use crate::component::At;
use crate::shared::addresses;

/// With which installers log in to the other hosts.
pub(super) const KEY: &str = "/root/.ssh/id_rsa";

/// Everything for the installer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Handover {
    /// By name. They may hold passwords; the steps do not.
    pub files: Vec<(&'static str, Secret)>,
    /// What the operator does, in order; commands stand in the argument `lines`.
    pub steps: Vec<Note>,
}

/// What is known beside the file.
#[derive(Clone, Copy)]
pub struct Site<'a> {
    pub cluster: &'a Cluster,
    /// By account.
    pub passwords: &'a BTreeMap<String, Secret>,
    /// With the answers to [`handover::queries`](crate::handover::queries).
    pub facts: &'a BTreeMap<HostName, Facts>,
}

/// How the platform logs in to its database.
pub(super) struct Login<'a> {
    pub host: String,
    pub port: u16,
    pub user: &'a str,
    pub password: &'a Secret,
}

impl<'a> Site<'a> {
    pub(super) fn at(self, host: &'a Host) -> Option<At<'a>> {
        Some(At { cluster: self.cluster, host, facts: self.facts.get(&host.name)? })
    }

    /// The address or name at which clients reach an endpoint.
    pub(super) fn address(self, endpoint: &Endpoint) -> String {
        addresses::address(self.cluster, endpoint)
    }

    pub(super) fn endpoint(self, name: &str) -> Result<&'a Endpoint, Note> {
        self.cluster.endpoint(name).ok_or_else(|| Note::new("handover-needs-endpoint").with("endpoint", name))
    }

    /// With this account of Quorate's database; an external one has one account for everything.
    pub(super) fn login(self, account: &'a str) -> Result<Login<'a>, Note> {
        let database = self.cluster.database.as_ref().ok_or_else(|| Note::new("handover-needs-database"))?;
        let (host, port, user) = if let DatabaseMode::External { host, port, user, .. } = &database.mode {
            (host.clone(), *port, user.as_str())
        } else {
            let endpoint = self.endpoint(model::DATABASE)?;
            (self.address(endpoint), endpoint.ports.first().copied().unwrap_or(model::DATABASE_PORT), account)
        };
        let password = self.passwords.get(user).ok_or_else(|| Note::new("handover-no-password").with("user", user))?;
        Ok(Login { host, port, user, password })
    }

    /// With the account that owns a schema.
    pub(super) fn login_to(self, schema: &str) -> Result<Login<'a>, Note> {
        let database = self.cluster.database.as_ref().ok_or_else(|| Note::new("handover-needs-database"))?;
        let found = database.schemas.iter().find(|s| s.name == schema);
        self.login(&found.ok_or_else(|| Note::new("handover-needs-schema").with("schema", schema))?.user)
    }
}

/// ocboot and its chart, grctl and Rancher's image put the password into scripts and YAML as it is.
pub(super) fn unquoted(login: &Login<'_>) -> Option<Note> {
    let password = login.password.expose();
    let is_text = !password.starts_with(['@', '%', ',']) && password.parse::<f64>().is_err();
    let harmless = is_text && password.chars().all(|c| c.is_ascii_alphanumeric() || "._-+=@%,".contains(c));
    (!harmless).then(|| Note::new("handover-password").with("user", login.user))
}

/// A text as YAML reads it back, whatever is in it.
pub(super) fn text(value: impl ToString) -> String {
    serde_json::Value::String(value.to_string()).to_string()
}

/// A text as one word of a shell.
pub(super) fn word(value: &str) -> String {
    let plain = !value.is_empty() && value.chars().all(|c| c.is_ascii_alphanumeric() || "._-/:,@=".contains(c));
    if plain { value.to_owned() } else { format!("'{}'", value.replace('\'', r"'\''")) }
}
