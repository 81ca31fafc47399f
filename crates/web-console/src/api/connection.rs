//! How applications connect to the applied cluster.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// Contains no secret.
#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ConnectionDetails {
    pub schemas: Vec<SchemaConnection>,
    pub services: Vec<ServiceUrls>,
    /// The addresses of the read-only console.
    pub console_urls: Vec<String>,
    pub console_password: Option<PasswordReference>,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct SchemaConnection {
    pub name: String,
    pub user: String,
    /// Absent for an external database without a password.
    pub password: Option<PasswordReference>,
    /// Absent if the database has several members and no endpoint.
    pub write: Option<DatabaseAccess>,
    /// The endpoint `database-read`.
    pub read: Option<DatabaseAccess>,
}

/// The connection strings have `PASSWORD` in place of the password. The command prompts for it.
#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct DatabaseAccess {
    pub host: String,
    pub port: u16,
    pub command: String,
    pub url: String,
    pub jdbc: String,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ServiceUrls {
    pub name: String,
    /// A TCP or gRPC route has only `HOST:PORT`.
    pub urls: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct PasswordReference {
    pub name: String,
    /// The command that prints the password.
    pub command: String,
}

#[derive(Debug, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct RevealPassword {
    /// The name in a `PasswordReference`.
    pub name: String,
}

/// Not `Debug`, so that it cannot be logged.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct RevealedPassword {
    pub password: String,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct RootCertificates {
    /// Several certificates during a CA rotation, or if the former root was kept for external clients.
    pub pem: String,
}
