//! A client for the REST API of the local MaxScale.

use std::fs;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use net::http::{client, direct_config};
use net::probes::PROBE_TIMEOUT;
use secret::Secret;
use serde_json::{Value, json};
use ureq::http::{Method, Request};
use wire::Note;
use wire::database::maxscale::MaxscaleSettings;

/// MaxScale's accounts are in a runtime directory, so each start resets the password to this documented default.
const DEFAULT_PASSWORD: &str = "mariadb";
/// The response for a few servers is a few kilobytes.
const MAX_BODY: u64 = 1 << 20;

/// A database server in MaxScale's server list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Server {
    pub name: String,
    pub priority: u64,
    pub is_writer: bool,
    pub in_maintenance: bool,
}

pub(super) enum AdminError {
    Unauthorized,
    Failed(Note),
}

impl From<AdminError> for Note {
    fn from(error: AdminError) -> Self {
        match error {
            AdminError::Unauthorized => Note::new("maxscale-password"),
            AdminError::Failed(note) => note,
        }
    }
}

pub(super) struct Admin<'a> {
    settings: &'a MaxscaleSettings,
    password: Secret,
}

impl<'a> Admin<'a> {
    /// Reads the password for each use, because a rotation does not restart the agent.
    pub(super) fn new(settings: &'a MaxscaleSettings) -> Result<Self, AdminError> {
        let password = fs::read_to_string(&settings.password_file).map_err(failed)?;
        Ok(Self { settings, password: Secret::new(password.trim_end().to_owned()) })
    }

    /// Lists the members. After a start of MaxScale, this also replaces its default password.
    pub(super) fn servers(&self) -> Result<Vec<Server>, AdminError> {
        let list = || self.send(Method::GET, "servers", None);
        let listed = match list() {
            Err(AdminError::Unauthorized) => {
                let default = Self { settings: self.settings, password: Secret::new(DEFAULT_PASSWORD.to_owned()) };
                // If this fails, a concurrent probe may have set the password.
                let _ = default.send(
                    Method::PATCH,
                    "users/inet/admin",
                    Some(json!({ "password": self.password.expose() })),
                );
                list()
            }
            listed => listed,
        };
        Ok(parse_servers(&listed?))
    }

    pub(super) fn set_priority(&self, server: &str, priority: u64) -> Result<(), AdminError> {
        let attributes = json!({ "parameters": { "priority": priority } });
        self.send(Method::PATCH, &format!("servers/{server}"), Some(attributes)).map(drop)
    }

    /// Without `force`, open sessions would keep using the member.
    pub(super) fn set_maintenance(&self, server: &str, is_on: bool) -> Result<(), AdminError> {
        let action = if is_on { "set?force=yes&" } else { "clear?" };
        self.send(Method::PUT, &format!("servers/{server}/{action}state=maintenance"), None).map(drop)
    }

    fn send(&self, method: Method, path: &str, attributes: Option<Value>) -> Result<Value, AdminError> {
        let credentials = STANDARD.encode(format!("admin:{}", self.password.expose()));
        let body = attributes.map(|attributes| json!({ "data": { "attributes": attributes } }).to_string());
        let request = Request::builder()
            .method(method)
            .uri(format!("http://{}/v1/{path}", self.settings.admin))
            .header("authorization", format!("Basic {credentials}"))
            .body(body.unwrap_or_default())
            .map_err(failed)?;
        let mut response = client(direct_config(PROBE_TIMEOUT).build()).run(request).map_err(failed)?;
        let text = response.body_mut().with_config().limit(MAX_BODY).read_to_string().map_err(failed)?;
        match response.status().as_u16() {
            200..300 => Ok(serde_json::from_str(&text).unwrap_or_default()),
            401 => Err(AdminError::Unauthorized),
            status => Err(failed(format!("{status} {}", net::sanitize_line(&text)))),
        }
    }
}

fn failed(error: impl std::fmt::Display) -> AdminError {
    AdminError::Failed(Note::new("maxscale-admin-failed").with("error", error))
}

fn parse_servers(response: &Value) -> Vec<Server> {
    let server = |server: &Value| {
        let attributes = &server["attributes"];
        let has_state = |state| attributes["state"].as_str().unwrap_or_default().split(", ").any(|it| it == state);
        Server {
            name: server["id"].as_str().unwrap_or_default().to_owned(),
            priority: attributes["parameters"]["priority"].as_u64().unwrap_or_default(),
            is_writer: has_state("Master"),
            in_maintenance: has_state("Maintenance"),
        }
    };
    response["data"].as_array().into_iter().flatten().map(server).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn writer_and_maintenance_flags_are_parsed_from_the_server_state() {
        for (state, is_writer, in_maintenance) in [
            ("Master, Synced, Running", true, false),
            ("Slave, Synced, Running", false, false),
            ("Maintenance, Running", false, true),
            ("Auth Error, Down", false, false),
        ] {
            let response =
                json!({ "data": [{ "id": "a", "attributes": { "state": state, "parameters": { "priority": 3 } } }] });
            assert_eq!(
                parse_servers(&response),
                [Server { name: "a".to_owned(), priority: 3, is_writer, in_maintenance }]
            );
        }
    }
}
