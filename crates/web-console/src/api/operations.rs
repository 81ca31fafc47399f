//! The operations that the console can run, and the choices for their forms.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// A workflow to run on the saved cluster file.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(tag = "type", rename_all = "camelCase")]
pub enum Operation {
    /// Confirms host keys and asks for passphrases, so that the views can connect. Changes nothing.
    Connect,
    /// Confirms host keys, runs preflight, shows the plan, and executes that plan once it is confirmed.
    Apply,
    /// The files and steps for the platform's installer.
    Handover,
    EnterMaintenance {
        hosts: Vec<String>,
    },
    ExitMaintenance {
        hosts: Vec<String>,
    },
    Switchover {
        to: Option<String>,
    },
    AddHost {
        name: String,
        address: String,
        roles: Vec<String>,
    },
    /// `lost` if the old host is permanently unreachable.
    ReplaceHost {
        old: String,
        name: String,
        address: String,
        lost: bool,
    },
    Backup,
    #[serde(rename_all = "camelCase")]
    Restore {
        backup: String,
        until: Option<String>,
        schemas: Vec<String>,
        /// Each as `SCHEMA.TABLE`. Not together with `schemas`.
        #[serde(default)]
        tables: Vec<String>,
        new_name: Option<String>,
        replace: bool,
        /// The services to stop once the restore is checked and confirmed.
        #[serde(default)]
        stop_services: Vec<String>,
        /// Start those services again if the restore succeeds.
        #[serde(default)]
        start_services: bool,
    },
    /// Finds the latest statements that destroyed data. Changes nothing.
    Search {
        schema: Option<String>,
        table: Option<String>,
    },
    StopServices {
        services: Vec<String>,
    },
    StartServices {
        services: Vec<String>,
    },
    RestartService {
        service: String,
    },
    /// Without `faults`, all single faults are tried.
    #[serde(rename_all = "camelCase")]
    Drill {
        faults: Vec<String>,
        expect_loss: bool,
    },
}

/// The CLI command that is equivalent to an operation.
#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct CommandLine {
    pub command: String,
}

/// The choices for the forms of operations.
#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct OperationChoices {
    pub roles: Vec<String>,
    /// Such as `stop etcd node1`.
    pub faults: Vec<String>,
    /// Empty if the database has no switchover.
    pub switchover_targets: Vec<String>,
    pub has_backups: bool,
    pub has_platform: bool,
    /// The services that Quorate runs.
    pub services: Vec<ServiceChoice>,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ServiceChoice {
    pub name: String,
    /// The schemas that its definition refers to.
    pub schemas: Vec<String>,
}
