//! CA rotation in three runs: trust the new root, replace the certificates, distrust the old root.

use std::path::{Path, PathBuf};

use components::kubernetes::authorities::rotation;
use model::Cluster;
use runner::credentials::external_ca;
use runner::credentials::keyring::{self, ROOT_CERTIFICATE_FILE};
use runner::credentials::rotation::{Rotation, RotationPhase};
use wire::Note;
use wire::kubernetes::{CA, ETCD_CA};
use wire::state::Retirement;

use crate::cluster_file::ClusterFile;
use crate::failure::Failure;
use crate::frontend::Event;
use crate::preview::{Level, Preview, Question, Section};
use crate::run::{self, Mode, RunOptions};
use crate::session::Session;
use crate::status;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum RotationCause {
    /// Hosts were removed. CAs whose keys they never had are not rotated.
    Removal,
    Request {
        keep_outside: bool,
    },
}

/// A rotation that is about to start, or to resume where it was interrupted.
pub(crate) struct CaRotation<'a> {
    session: &'a Session,
    file: &'a ClusterFile,
    cause: RotationCause,
    /// `None` if the last run has started.
    phase: Option<RotationPhase>,
    /// Whether the servers for external clients keep their root.
    keeps_external_root: bool,
    external_root: String,
    /// The path of the key that is needed to keep the external root, if this machine lacks it.
    pub missing_key: Option<PathBuf>,
    /// The path of the new root certificate, if external clients need it.
    root_to_distribute: Option<PathBuf>,
    /// Hosts that were removed since the rotation began, and therefore had the new CAs' keys too.
    exposed_to: Vec<String>,
    /// The CAs of Kubernetes that are rotated as well.
    kubernetes_cas: Vec<&'static str>,
}

impl<'a> CaRotation<'a> {
    /// Determines the phase and scope from the cluster state. A pending rotation keeps its original scope.
    pub async fn inspect(session: &'a Session, file: &'a ClusterFile, cause: RotationCause) -> Result<Self, Failure> {
        let keep_outside = cause == RotationCause::Request { keep_outside: true };
        let state = runner::observe::health::stored_state(&mut session.connect(file).await?).await?;
        let phase =
            (!(state.secrets.forgetting && state.lost.is_empty())).then(|| RotationPhase::from_secrets(&state.secrets));
        let (pending_keeps_root, has_external_clients) =
            (external_ca::pending_rotation_keeps_root(&state), file.cluster.has_external_ca_clients());
        if keep_outside && has_external_clients && pending_keeps_root == Some(false) {
            return Err(Failure::input(Note::new("authority-outside-due")));
        }
        let is_starting = phase == Some(RotationPhase::Idle);
        if let Some(path) = external_ca::missing_key_path(&state.secrets, &file.directory)
            .filter(|_| keep_outside && has_external_clients && is_starting)
        {
            return Err(Failure::input(Note::new("authority-outside-needs-key").with("path", path.display())));
        }
        let missing_key =
            external_ca::required_missing_key_path(&state.secrets, &file.directory).filter(|_| is_starting);
        let keeps_root = match is_starting {
            true => pending_keeps_root.unwrap_or(keep_outside) && missing_key.is_none(),
            false => state.secrets.outside.as_ref().is_some_and(|outside| outside.retirement != Retirement::Due),
        };
        Ok(Self {
            session,
            file,
            cause,
            phase,
            keeps_external_root: has_external_clients && keeps_root,
            external_root: external_ca::root(&state.secrets).to_owned(),
            missing_key,
            root_to_distribute: (has_external_clients && !keeps_root)
                .then(|| file.directory.join(ROOT_CERTIFICATE_FILE)),
            kubernetes_cas: rotation::due_for_rotation(&state.secrets, is_starting && cause != RotationCause::Removal),
            exposed_to: if is_starting { vec![] } else { state.lost },
        })
    }

    pub fn describe(&self, preview: &mut Preview) {
        describe_impact(preview, &self.file.cluster, self.missing_key.as_deref(), self.keeps_external_root);
        describe_kubernetes_impact(preview, &self.file.cluster, &self.kubernetes_cas);
    }

    fn next_phase(&self) -> Rotation {
        Rotation::Authorities { outside: !self.keeps_external_root, of_engines: self.cause != RotationCause::Removal }
    }

    /// The first remaining run. The later ones restart the same servers.
    pub fn first_run(&self) -> Rotation {
        if self.phase == Some(RotationPhase::Idle) { self.next_phase() } else { Rotation::RepeatPhase }
    }

    /// Runs the confirmed rotation. `unattended`: no operator is present to distribute the new root certificate.
    pub async fn run(mut self, unattended: bool) -> Result<(), Failure> {
        let (session, file) = (self.session, self.file);
        self.run_remaining(unattended).await?;
        while !self.exposed_to.is_empty() {
            session
                .report(Level::Paragraph, Note::new("authority-once-more").with("hosts", self.exposed_to.join(", ")));
            self = Self::inspect(session, file, RotationCause::Removal).await?;
            let mut preview = Preview::default();
            self.describe(&mut preview);
            session.emit(Event::Preview(&preview));
            self.run_remaining(unattended).await?;
        }
        let key = keyring::root_key_file(&file.directory, &self.external_root);
        let done = match self.keeps_external_root {
            true => Note::new("authority-replaced-inside").with("path", key.display()),
            false => Note::new("authority-replaced"),
        };
        session.report(Level::Paragraph, done);
        if let Some(path) = &self.root_to_distribute {
            session.report(Level::Caution, Note::new("authority-handed-out").with("path", path.display()));
        }
        if file.cluster.kubernetes.is_some() && !self.kubernetes_cas.is_empty() {
            session.report(Level::Caution, Note::new("kubernetes-kubeconfigs-ended"));
        }
        Ok(())
    }

    async fn run_remaining(&self, unattended: bool) -> Result<(), Failure> {
        let (session, file) = (self.session, self.file);
        let titles = [Note::new("authority-announce"), Note::new("authority-replace"), Note::new("authority-forget")];
        // A run that has begun is repeated until it has reached all hosts.
        let first = match self.phase {
            Some(RotationPhase::Idle | RotationPhase::NewCaTrusted) => 0,
            Some(RotationPhase::NewCaIssuing) => 1,
            None => 2,
        };
        let unfinished = |cancelled| Failure::incomplete(cancelled, Note::new("authority-unfinished"));
        for (number, title) in titles.into_iter().enumerate().skip(first) {
            if !session.is_cancelled() {
                refuse_foreign_members(session, file).await?;
            }
            // Nothing is pending yet, unless a removal has made the rotation necessary.
            if number == 0 && self.phase == Some(RotationPhase::Idle) && self.cause != RotationCause::Removal {
                session.check_cancelled()?;
            }
            if session.is_cancelled() {
                return Err(unfinished(true));
            }
            session.report(Level::Paragraph, title);
            let rotation = if number == first { self.first_run() } else { self.next_phase() };
            let report = run::run(session, file, &RunOptions::default(), Mode::confirmed(rotation)).await?;
            if !report.as_ref().is_some_and(run::reached_all_hosts) {
                return Err(unfinished(report.is_none_or(|report| report.stopped)));
            }
            if let Some(path) = self.root_to_distribute.as_ref().filter(|_| number == 0) {
                self.await_distribution(path, unattended).await?;
            }
        }
        Ok(())
    }

    /// External clients must trust the new root before any server presents it.
    async fn await_distribution(&self, root: &Path, unattended: bool) -> Result<(), Failure> {
        let mut preview = Preview { sections: vec![Section::Separator] };
        preview.add(Level::Caution, Note::new("authority-hand-out").with("path", root.display()));
        if unattended {
            self.session.emit(Event::Preview(&preview));
            return Ok(());
        }
        let paused = Note::new("authority-paused").with("path", root.display());
        self.session.confirm(&preview, Question::RootDistributed, paused).await
    }
}

/// Fails if a member that the cluster file does not list is running, such as a lost host that was powered on again. It
/// would drop out of its cluster just when another member restarts.
pub(super) async fn refuse_foreign_members(session: &Session, file: &ClusterFile) -> Result<(), Failure> {
    let health = status::health(session, file).await?;
    let notes = || health.components.iter().flat_map(|component| &component.notes).map(|(_, note)| note);
    let reported = |(code, argument): (&str, &str)| notes().find(|note| note.code == code)?.args.get(argument);
    match [(wire::FOREIGN_MEMBER_AT_ADDRESS, "address"), (wire::FOREIGN_MEMBER, "addresses")]
        .into_iter()
        .find_map(reported)
    {
        Some(addresses) => Err(Failure::failed(Note::new("authority-foreign-member").with("addresses", addresses))),
        None => Ok(()),
    }
}

/// Describes the client-visible effects of a new root CA.
pub(crate) fn describe_impact(
    preview: &mut Preview,
    cluster: &Cluster,
    missing_key: Option<&Path>,
    keeps_external_root: bool,
) {
    preview.add_cautions(missing_key.map(|path| Note::new("authority-outside-no-key").with("path", path.display())));
    let has_single_member = cluster.database_members().len() == 1 || cluster.etcd_members().len() == 1;
    let effects = [
        has_single_member.then(|| Note::new("authority-pauses")),
        cluster.glusterfs().filter(|volume| volume.tls).map(|_| Note::new("authority-locks")),
        (cluster.has_external_ca_clients() && !keeps_external_root).then(|| Note::new("authority-outside")),
    ];
    preview.add_cautions(effects.into_iter().flatten());
    if keeps_external_root {
        preview.add(Level::Info, Note::new("authority-outside-stays"));
    }
}

/// The effects of rotating these CAs of Kubernetes.
pub(crate) fn describe_kubernetes_impact(preview: &mut Preview, cluster: &Cluster, rotated: &[&str]) {
    let effects = [
        (!rotated.is_empty()).then(|| Note::new("kubernetes-authorities-go")),
        rotated.contains(&CA).then(|| Note::new("kubernetes-tokens-go")),
        (rotated.contains(&ETCD_CA) && components::wants_etcd_secret(cluster))
            .then(|| Note::new("kubernetes-etcd-secret-goes")),
    ];
    preview.add_cautions(effects.into_iter().flatten().filter(|_| cluster.kubernetes.is_some()));
}
