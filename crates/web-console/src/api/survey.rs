//! Calculated failure tolerance and the planned topology.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::{Message, Named};

#[derive(Debug, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct WhatIf {
    /// The hosts that are assumed to have failed.
    pub without: Vec<String>,
    /// A cluster file. The default is the observed cluster, or else the saved file.
    #[serde(default)]
    pub text: Option<String>,
}

/// The result of `quorate survive --without`.
#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct SurveyView {
    pub without: Vec<String>,
    pub capabilities: Vec<CapabilityOutlook>,
    /// The rows to show: as `capabilities`, but each service has its own, with the identifier `CAPABILITY/NAME`.
    pub subjects: Vec<CapabilityOutlook>,
    pub single_points: Vec<SinglePointView>,
    pub split_brains: Vec<Message>,
    pub data_loss_risks: Vec<Message>,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct CapabilityOutlook {
    pub id: String,
    pub title: String,
    pub works: bool,
    /// How many more hosts can fail at once. Absent means at least 4.
    pub tolerance: Option<usize>,
    /// The same if they fail one after another.
    pub tolerance_settled: Option<usize>,
    /// The smallest sets of additional losses that end it.
    pub fatal_sets: Vec<Vec<LossView>>,
    pub availability: Option<f64>,
    pub downtime_minutes_per_year: Option<f64>,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct LossView {
    pub title: String,
    /// The hosts that it affects.
    pub hosts: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct SinglePointView {
    pub loss: LossView,
    pub capabilities: Vec<Named>,
    pub remedies: Vec<String>,
}

/// What a cluster file places where.
#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct Topology {
    pub name: String,
    pub hosts: Vec<PlannedHost>,
    pub endpoints: Vec<PlannedEndpoint>,
    /// The titles of the hosts' components.
    pub components: Vec<Named>,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct PlannedHost {
    pub name: String,
    pub address: String,
    pub roles: Vec<String>,
    pub domains: std::collections::BTreeMap<String, String>,
    pub components: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct PlannedEndpoint {
    pub name: String,
    pub address: String,
    pub is_virtual: bool,
    pub candidates: Vec<String>,
}
