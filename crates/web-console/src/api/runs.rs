//! The progress of operations.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::{Message, Named, Operation, SearchView, Tone};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub enum RunState {
    Running,
    /// It waits for the answer to `question`.
    Waiting,
    Succeeded,
    /// It completed, and the cluster is degraded or down.
    Degraded,
    Failed,
    /// It was declined or stopped.
    Cancelled,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct RunSummary {
    pub id: u64,
    pub operation: Operation,
    pub command: String,
    pub state: RunState,
    pub started_ms: i64,
    pub ended_ms: Option<i64>,
}

/// The complete state of a run. Its event stream sends it on every change.
#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct RunView {
    pub summary: RunSummary,
    /// A stop was requested, and takes effect at the next safe point.
    pub stopping: bool,
    /// The phases that have started and not ended, outermost first.
    pub phases: Vec<Named>,
    /// In the order in which they are to be read.
    pub blocks: Vec<Block>,
    /// The indexes of the messages in `blocks` that explain the question, or why the run has not succeeded.
    pub reasons: Vec<usize>,
    pub question: Option<QuestionView>,
    pub errors: Vec<Message>,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(tag = "type", rename_all = "camelCase")]
pub enum Block {
    Title {
        text: String,
    },
    Message {
        tone: Tone,
        message: Message,
    },
    /// A unified diff from the applied cluster file to the new one, without secrets.
    FileDiff {
        diff: String,
    },
    /// Its steps show their progress once it runs.
    Plan {
        steps: Vec<StepView>,
        remarks: Vec<PlanRemark>,
    },
    Tolerance {
        capabilities: Vec<ToleranceChange>,
    },
    /// Observations are added as the trials end.
    #[serde(rename_all = "camelCase")]
    Drill {
        trials: Vec<TrialView>,
        not_tested: Vec<Message>,
    },
    Transfer {
        text: String,
        bytes: u64,
        total: Option<u64>,
    },
    /// The result of a search for destructive statements.
    Search {
        result: SearchView,
    },
    /// The files may contain passwords.
    Handover {
        steps: Vec<Message>,
        files: Vec<HandoverFile>,
    },
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
pub struct PlanRemark {
    pub tone: Tone,
    #[serde(flatten)]
    pub message: Message,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub enum StepState {
    Pending,
    Running,
    Done,
    Failed,
    Skipped,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct StepView {
    pub id: String,
    /// What it does, such as "Restart etcd".
    pub name: String,
    pub component: Named,
    pub host: String,
    pub disruptive: bool,
    pub state: StepState,
    /// What it is doing or waiting for, or why it failed.
    pub detail: Option<String>,
    pub took_ms: Option<u64>,
    pub changes: Vec<ChangeView>,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ChangeView {
    /// `create`, `change`, `start`, `stop`, `restart`, `reload`, `enable` or `remove`.
    pub kind: Named,
    pub resource: String,
    /// It was changed on the host, outside Quorate.
    pub drift: bool,
    pub details: Vec<String>,
    /// A unified diff.
    pub diff: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ToleranceChange {
    pub capability: Named,
    pub before: Option<String>,
    pub after: Option<String>,
    pub tone: Tone,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct TrialView {
    pub fault: String,
    pub state: StepState,
    pub detail: Option<String>,
    pub capabilities: Vec<TrialCapability>,
    pub differences: Vec<String>,
    pub recovered_after_ms: Option<u64>,
    pub acknowledged_writes: Option<u64>,
    pub lost_writes: Option<u64>,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct TrialCapability {
    pub capability: Named,
    pub predicted: String,
    pub observed: Option<String>,
    pub gap_ms: Option<f64>,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct HandoverFile {
    pub name: String,
    pub content: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub enum QuestionKind {
    Confirm,
    /// It causes an outage or replaces data.
    ConfirmDangerous,
    HostKeys,
    Secret,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct QuestionView {
    /// An answer must repeat it, so that it cannot confirm anything but what was shown.
    pub id: u64,
    pub kind: QuestionKind,
    pub text: String,
    pub host_keys: Vec<HostKeyView>,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct HostKeyView {
    pub host: String,
    pub algorithm: String,
    pub fingerprint: String,
}

#[derive(Deserialize, ToSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Answer {
    pub question: u64,
    pub confirmed: bool,
    /// For a question of the kind `secret`.
    #[serde(default)]
    pub secret: Option<String>,
}
