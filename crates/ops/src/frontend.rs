//! The interface between a workflow and its front end.

use std::path::Path;

use futures_util::future::BoxFuture;
use model::HostName;
use planner::Plan;
use planner::health::Health;
use runner::Report;
use secret::Secret;
use serde::Serialize;
use wire::backup::{ListedBackup, ListedFiles, ListedSnapshot};

use crate::failure::Failure;
use crate::preview::{Message, Preview, Question};

/// The pending answer to a [`Question`].
pub type Answer<'a> = BoxFuture<'a, bool>;

/// Presents workflows to an operator.
pub trait Frontend: Send + Sync {
    /// Receives progress, possibly on several threads.
    fn event(&self, event: Event<'_>);

    /// Shows the preview and asks the question. A front end that always declines gets a dry run.
    fn confirm<'a>(&'a self, preview: &'a Preview, question: &'a Question) -> Answer<'a>;

    /// Asks for a secret that neither a file nor the environment provides.
    fn secret(&self, prompt: SecretPrompt<'_>) -> std::io::Result<Secret>;
}

/// Identifies a prompt, for a front end that caches answers.
#[derive(Clone, Copy, Debug)]
pub struct SecretOrigin<'a> {
    pub cluster: &'a str,
    /// The key in the cluster file.
    pub key: &'a str,
    /// The number of earlier prompts for this login: a passphrase was wrong, or belongs to another SSH key.
    pub repetition: usize,
}

#[derive(Clone, Copy, Debug)]
pub enum SecretPrompt<'a> {
    /// The text of a `prompt:` in the cluster file. Prompts for different secrets may have the same text.
    Question { text: &'a str, origin: SecretOrigin<'a> },
    /// The passphrase of an SSH key; `retry` after a wrong one.
    Passphrase { key: &'a Path, retry: bool },
}

/// A named part of a workflow. Phases nest: most workflows contain [`Phase::Run`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum Phase {
    /// One run of a plan, from observation to verification.
    Run,
    /// The steps of a confirmed run. After cancellation, running steps finish and no new step starts.
    Execute {
        steps: usize,
    },
    /// Takes backups before an upgrade or a platform restore, or after the host that stored them was removed.
    SafetyBackup,
    UpgradeEngines,
    /// Cancellation takes effect before the next host.
    Reboot,
    /// Copies the engine image to the new hosts before any host is removed.
    CopyImage,
    JoinSuccessors,
    /// Cancellation takes effect before the next host.
    RemoveHosts,
    /// The remaining hosts get the cluster file without the removed ones.
    Reconfigure,
    RotatePasswords,
    RotateBackupKey,
    RotateEncryptionKey,
    /// Consists of three runs. Cancellation takes effect before the next one.
    RotateCa,
    ListBackups,
    /// A host creates or restores a backup. It cannot be cancelled, and continues if the operator disconnects.
    Backup {
        host: HostName,
    },
    /// A host restores a backup, and is the primary while it loads it. It cannot be cancelled.
    RestoreAsPrimary {
        host: HostName,
    },
    /// A worker on the writer imports a database. Cancellation only ends the wait for it.
    WatchImport,
    /// A replica clones the primary. Cancellation only ends the wait for it.
    WatchClone,
    /// The rows of a dump are sent to the writer. Cancellation rolls the import back.
    LoadDump,
    /// etcd's data is replaced. Cancellation takes effect afterwards.
    RestoreEtcd,
    /// Cancellation takes effect at once; a later push resumes the transfer.
    Push,
    /// Cancellation takes effect when the current fault has been undone.
    Drill,
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Event<'a> {
    PhaseStarted(&'a Phase),
    /// Emitted even if the phase failed.
    PhaseEnded(&'a Phase),
    Message(&'a Message),
    /// A preview that needs no confirmation.
    Preview(&'a Preview),
    /// A phase has failed, and the workflow continues.
    Failed(&'a Failure),
    /// The health that explains why the workflow is about to refuse.
    Unhealthy(&'a Health),
    /// The plan whose steps start now. It was confirmed, alone or as part of the workflow.
    Executing(&'a Plan),
    Step(runner::Event),
    RunEnded {
        report: &'a Report,
        /// Unreachable hosts that the plan has already reported.
        announced: &'a [HostName],
        /// Components that a later run of the workflow deploys.
        deferred: &'a [&'static str],
        /// Whether the workflow itself explains how to resume an incomplete run.
        explains_resumption: bool,
    },
    /// `total` is an estimate.
    BackupProgress {
        host: &'a HostName,
        stage: &'a str,
        bytes: u64,
        total: Option<u64>,
    },
    DatabaseBackedUp {
        backup: &'a ListedBackup,
        /// Backups that retention has deleted.
        removed: &'a [String],
    },
    FilesBackedUp(&'a [ListedFiles]),
    SnapshotSelected(&'a ListedSnapshot),
    PushProgress(runner::actions::registry::PushEvent<'a>),
    Pushed(&'a runner::actions::registry::PairStatus),
    Drill(&'a drill::conduct::ProgressEvent),
}
