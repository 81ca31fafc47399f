//! Editing the cluster file.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::{Message, SurveyView, Topology};

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct Templates {
    pub templates: Vec<Template>,
    /// The roles that a host can have.
    pub roles: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct Template {
    pub id: String,
    pub title: String,
    pub description: String,
    /// Whether it implements a vendor's guide.
    pub is_guide: bool,
    pub hosts: usize,
    pub text: String,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct SavedFile {
    pub path: String,
    /// Absent if the file does not exist.
    pub text: Option<String>,
    /// Identifies `text`.
    pub version: Option<String>,
}

#[derive(Debug, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SaveFile {
    pub text: String,
    /// The version that was edited; absent for a new file. If the file has another version, the answer is 409.
    #[serde(default)]
    pub based_on: Option<String>,
}

#[derive(Debug, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Draft {
    pub text: String,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct DraftAnalysis {
    pub problems: Vec<FileProblem>,
    pub warnings: Vec<Message>,
    /// Absent while there are problems.
    pub topology: Option<Topology>,
    pub survey: Option<SurveyView>,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct FileProblem {
    pub code: String,
    /// Counted from 1.
    pub line: usize,
    /// The range in the text, in UTF-16 code units.
    pub from: usize,
    pub to: usize,
    pub message: String,
    pub reason: String,
    pub hint: String,
}
