//! Rotates generated passwords, the backup key, the Kubernetes encryption key and the CAs.

mod ca;
mod encryption_key;

use std::collections::BTreeMap;

use components::release;
use model::{Cluster, Console, HostName, Role};
use runner::credentials::rotation::Rotation;
use serde::Serialize;
use wire::Note;

pub(crate) use self::ca::{CaRotation, RotationCause, describe_impact, describe_kubernetes_impact};
use crate::cluster_file::{ClusterFile, comma_separated};
use crate::failure::Failure;
use crate::frontend::{Event, Phase};
use crate::preview::{Level, Preview, Section};
use crate::run::{self, Mode, RunOptions};
use crate::secrets;
use crate::session::Session;

#[derive(Clone, Debug, Default)]
pub struct RotateOptions {
    /// Every generated password, the backup key and the encryption key if they exist, and all CAs.
    pub all: bool,
    pub accounts: Vec<String>,
    pub backup_key: bool,
    /// The key of Kubernetes Secrets.
    pub encryption_key: bool,
    pub cas: bool,
    /// Keep the root CA that external clients trust.
    pub keep_external_root: bool,
    /// No operator is present to distribute a new root certificate to external clients.
    pub unattended: bool,
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Rotated {
    pub accounts: Vec<String>,
    pub backup_key: bool,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub encryption_key: bool,
    pub authorities: bool,
}

pub async fn rotate(session: &Session, file: &ClusterFile, options: &RotateOptions) -> Result<Rotated, Failure> {
    let supplied = secrets::supplied_names(&file.cluster);
    if let Some(account) = options.accounts.iter().find(|account| supplied.contains(*account)) {
        return Err(Failure::input(Note::new("secret-given").with("name", account)));
    }
    if let Some(account) = options.accounts.iter().find(|it| release::is_administrator_secret(&file.cluster, it)) {
        return Err(Failure::input(Note::new("platform-administrator-fixed").with("name", account)));
    }
    let all = options.all;
    let scope = Rotated {
        accounts: if all {
            runner::credentials::rotation::generated_password_names(&file.cluster, &supplied)
        } else {
            options.accounts.clone()
        },
        backup_key: options.backup_key || (all && file.cluster.backup_destination().is_some()),
        encryption_key: options.encryption_key || (all && file.cluster.kubernetes.is_some()),
        authorities: all || options.cas,
    };
    // `--all` follows a compromise, which may have exposed the key of an interrupted rotation too.
    let resumes = scope.encryption_key && encryption_key::check(session, file).await? && !all;
    let mut rotation = None;
    if scope.authorities {
        let cause = RotationCause::Request { keep_outside: options.keep_external_root && !all };
        rotation = Some(CaRotation::inspect(session, file, cause).await?);
        ca::refuse_foreign_members(session, file).await?;
    }
    confirm(session, file, &scope, rotation.as_ref(), resumes).await?;

    if !scope.accounts.is_empty() {
        let passwords = Rotation::Passwords(scope.accounts.clone());
        session.phase(Phase::RotatePasswords, rotate_on_all_hosts(session, file, passwords)).await?;
        session.report(Level::Info, Note::new("secret-rotated").with("accounts", scope.accounts.join(", ")));
    }
    if scope.backup_key {
        session.phase(Phase::RotateBackupKey, rotate_on_all_hosts(session, file, Rotation::BackupKey)).await?;
        session.report(Level::Info, Note::new("secret-backup-key-rotated"));
    }
    if let Some(rotation) = rotation {
        session.phase(Phase::RotateCa, rotation.run(options.unattended)).await?;
    }
    // Rotate this key last, so that etcd already rejects a removed node's certificates when the Secrets are rewritten.
    if scope.encryption_key {
        session.phase(Phase::RotateEncryptionKey, encryption_key::rotate(session, file, resumes)).await?;
    }
    Ok(scope)
}

/// Checks all runs, and has their plans confirmed together.
async fn confirm(
    session: &Session,
    file: &ClusterFile,
    scope: &Rotated,
    rotation: Option<&CaRotation<'_>>,
    resumes_key: bool,
) -> Result<(), Failure> {
    let mut runs = Vec::new();
    if !scope.accounts.is_empty() {
        let title = Note::new("rotate-plan-passwords").with("accounts", scope.accounts.join(", "));
        runs.push((title, Rotation::Passwords(scope.accounts.clone())));
    }
    runs.extend(scope.backup_key.then(|| (Note::new("rotate-plan-backup-key"), Rotation::BackupKey)));
    runs.extend(rotation.map(|rotation| (Note::new("rotate-plan-authorities"), rotation.first_run())));
    runs.extend(
        scope.encryption_key.then(|| (Note::new("rotate-plan-encryption-key"), encryption_key::first_run(resumes_key))),
    );
    let (mut preview, mut has_steps, has_several_runs) = (Preview::default(), false, runs.len() > 1);
    for (title, run_rotation) in runs {
        let mode = run_mode(file, run_rotation);
        // Without its local values files and chart, the platform would keep a password that no longer works.
        if mode.includes_release
            && let Some(missing) = crate::platform::inputs::read(session, &file.path, &mut file.cluster.clone())?
        {
            return Err(missing.failure());
        }
        let (inputs, mut fleet) = crate::inputs::load(session, file, &RunOptions::default(), &mode).await?;
        // Each run must reach every host before the next one starts.
        if has_several_runs && !fleet.absent.is_empty() {
            return Err(fleet.add_connection_errors(Note::new("rotate-needs-all")).into());
        }
        let plan = runner::execution::forecast::plan_complete_run(&inputs, &mut fleet)
            .await
            .map_err(|error| file.failure(error))?;
        has_steps |= !plan.is_empty();
        preview.sections.push(Section::Title(title));
        preview.add_plan(&file.cluster, plan);
        preview.sections.push(Section::Separator);
    }
    rotation.iter().for_each(|rotation| rotation.describe(&mut preview));
    let caution =
        if resumes_key { Note::new("kubernetes-key-rotation-resumes") } else { Note::new("kubernetes-key-rotation") };
    preview.add_cautions(scope.encryption_key.then_some(caution));
    // The run that retires the old key restarts the control plane, even if the first run has no steps.
    if has_steps || rotation.is_some() || resumes_key {
        return session.confirm_workflow(&preview).await;
    }
    session.emit(Event::Preview(&preview));
    Ok(())
}

/// Includes the platform's release if it uses a rotated password, so that it is updated in the same run.
fn run_mode(file: &ClusterFile, rotation: Rotation) -> Mode {
    let is_used = |name: &String| release::uses_secret(&file.cluster, name);
    Mode {
        includes_release: matches!(&rotation, Rotation::Passwords(names) if names.iter().any(is_used)),
        ..Mode::confirmed(rotation)
    }
}

/// Rotates secrets that a single run distributes to all hosts.
async fn rotate_on_all_hosts(session: &Session, file: &ClusterFile, rotation: Rotation) -> Result<(), Failure> {
    match run::run(session, file, &RunOptions::default(), run_mode(file, rotation.clone())).await? {
        None => Err(Failure::cancelled(Note::new("secret-as-before"))),
        Some(report) if run::reached_all_hosts(&report) => Ok(()),
        Some(report) => {
            if let Some(warning) = stale_console_warning(&file.cluster, &rotation, &report.absent) {
                session.report(Level::Warning, warning);
            }
            Err(Failure::failed(Note::new("secret-not-everywhere")))
        }
    }
}

/// Warns that consoles on unreachable hosts still accept the old password, because each checks its own copy.
fn stale_console_warning(cluster: &Cluster, rotation: &Rotation, absent: &BTreeMap<HostName, Note>) -> Option<Note> {
    let is_rotated =
        matches!(rotation, Rotation::Passwords(accounts) if accounts.iter().any(|it| it == Console::PASSWORD_SECRET));
    let control = cluster.with_role(Role::Control).into_iter().map(|host| &host.name);
    let hosts = comma_separated(control.filter(|host| absent.contains_key(*host)));
    (is_rotated && !hosts.is_empty()).then(|| Note::new("console-password-stale").with("hosts", hosts))
}
