//! Types that several routes share.

use serde::Serialize;
use utoipa::ToSchema;

/// An identifier with its translated title.
#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct Named {
    pub id: String,
    pub title: String,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct Message {
    /// Empty if the text comes from another library.
    pub code: String,
    pub text: String,
    pub host: Option<String>,
    /// Commands that fix the problem.
    pub commands: Vec<String>,
    /// The last log lines of the service that failed.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub log: Vec<String>,
}

/// The body of every error response.
#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct Errors {
    /// Causes come first.
    pub errors: Vec<Message>,
}
