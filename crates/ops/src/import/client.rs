//! Requests to the database hosts about an import. The writer can change at any time.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use futures_util::future::join_all;
use model::{Cluster, DatabaseMode, HostName};
use runner::Fleet;
use runner::connection::fleet::call_hosts;
use ssh::Limits;
use wire::database::import::{ImportReply, ImportRequest, Status, WorkerCommand};
use wire::{ExternalServer, Note};

use crate::cluster_file::ClusterFile;
use crate::connect::RequiredHosts;
use crate::failure::Failure;
use crate::preview::Level;
use crate::session::{Session, boxed};

const STATUS_TIMEOUT: Duration = Duration::from_secs(10);
const COMMAND_TIMEOUT: Duration = Duration::from_secs(90);
/// The timeout for requests whose duration depends on the data. SSH keepalives detect a lost host earlier.
const WORK_TIMEOUT: Duration = Duration::from_secs(24 * 3600);
/// Equals the probe timeout, so that a hung server does not delay `db status` further.
const QUICK_STATUS_TIMEOUT: Duration = Duration::from_millis(1500);
/// Long enough for a failover.
const WRITER_TIMEOUT: Duration = Duration::from_secs(30);
const WRITER_POLL_INTERVAL: Duration = Duration::from_millis(500);
const RECONNECT_INTERVAL: Duration = Duration::from_secs(5);

pub(crate) async fn call(fleet: &Fleet, host: &HostName, request: ImportRequest) -> Result<ImportReply, Failure> {
    let timeout = match request {
        ImportRequest::Status => STATUS_TIMEOUT,
        ImportRequest::StartWorker { .. } | ImportRequest::Order { .. } => COMMAND_TIMEOUT,
        _ => WORK_TIMEOUT,
    };
    let absent = || fleet.absent.get(host).cloned().unwrap_or_else(|| Note::new("db-host-silent").with("host", host));
    let link = fleet.links.get(host).ok_or_else(absent)?;
    Ok(link.call(runner::connection::call::import(request), timeout).await?)
}

/// The unfinished import, if any member reports one quickly.
pub(crate) async fn unfinished(cluster: &Cluster, fleet: &Fleet) -> Option<Status> {
    let status = MemberStatuses::query(cluster, &mut fleet.clone(), QUICK_STATUS_TIMEOUT).await.status;
    status.filter(|status| !status.phase.is_finished())
}

#[derive(Default)]
struct MemberStatuses {
    writer: Option<HostName>,
    /// The status from the writer, or else from the first member that has one.
    status: Option<Status>,
    errors: BTreeMap<HostName, Note>,
}

impl MemberStatuses {
    async fn query(cluster: &Cluster, fleet: &mut Fleet, timeout: Duration) -> Self {
        let members = members(cluster);
        let request = |host: &model::Host| {
            members.contains(&host.name).then(|| runner::connection::call::import(ImportRequest::Status))
        };
        let replies = call_hosts(cluster, &fleet.links, timeout, request).await;
        fleet.mark_disconnected(&replies);
        let mut survey = Self::default();
        for (host, note) in fleet.absent.iter().filter(|(host, _)| members.contains(host)) {
            survey.errors.insert(host.clone(), note.clone());
        }
        for (host, reply) in replies {
            match reply {
                Ok(ImportReply::Status { status, is_writer: true }) => {
                    (survey.writer, survey.status) = (Some(host), status.map(|status| *status));
                }
                Ok(ImportReply::Status { status, .. }) if survey.writer.is_none() && survey.status.is_none() => {
                    survey.status = status.map(|status| *status);
                }
                Ok(_) => {}
                Err(note) => drop(survey.errors.insert(host, note)),
            }
        }
        survey
    }

    fn explain(&self, note: Note) -> Note {
        self.errors.iter().fold(note, |note, (host, error)| note.caused_by(host.as_str(), error))
    }
}

fn members(cluster: &Cluster) -> Vec<HostName> {
    cluster.database_members().iter().map(|host| host.name.clone()).collect()
}

pub(super) struct Client<'a> {
    pub session: &'a Session,
    /// The last applied cluster file.
    pub file: ClusterFile,
    pub fleet: Fleet,
    /// The credentials for the workers. If `None`, a worker uses the credentials stored on its host.
    pub source: Option<ExternalServer>,
    writer: Option<HostName>,
    connected_at: Instant,
}

impl<'a> Client<'a> {
    pub async fn connect(session: &'a Session, file: &ClusterFile) -> Result<Self, Failure> {
        Self::open(session, file, RequiredHosts::AllHosts, Limits::default()).await
    }

    pub async fn connect_to_read(session: &'a Session, file: &ClusterFile) -> Result<Self, Failure> {
        Self::open(session, file, RequiredHosts::AnyHost, crate::settings::QUICK_LIMITS).await
    }

    async fn open(
        session: &'a Session,
        file: &ClusterFile,
        hosts: RequiredHosts,
        limits: Limits,
    ) -> Result<Self, Failure> {
        require_managed_database(&file.cluster)?;
        let (file, fleet) = boxed(|| session.connect_applied(file, hosts, limits)).await?;
        require_managed_database(&file.cluster)?;
        Ok(Self { session, file, fleet, source: None, writer: None, connected_at: Instant::now() })
    }

    /// Replaces all connections, unless no host can be reached.
    pub async fn reconnect(&mut self) {
        let fleet =
            boxed(|| self.session.connect_with(&self.file, RequiredHosts::AnyHost, crate::settings::QUICK_LIMITS))
                .await;
        if let Some(fleet) = fleet.ok().filter(|fleet| !fleet.links.is_empty()) {
            self.fleet = fleet;
        }
        self.connected_at = Instant::now();
    }

    pub async fn read_status(&mut self) -> Result<Option<Status>, Failure> {
        let survey = MemberStatuses::query(&self.file.cluster, &mut self.fleet, STATUS_TIMEOUT).await;
        if survey.errors.len() == self.file.cluster.database_members().len() {
            return Err(survey.explain(Note::new("import-no-answer")).into());
        }
        if survey.writer.is_none() {
            self.session.report(Level::Notice, Note::new("import-status-without-writer"));
        }
        Ok(survey.status)
    }

    /// The writer, and its current or last import. The error explains why there is no writer now.
    pub async fn poll(&mut self) -> Result<(HostName, Option<Status>), Note> {
        if let Some(writer) = self.writer.clone()
            && let Ok(ImportReply::Status { status, is_writer: true }) =
                call(&self.fleet, &writer, ImportRequest::Status).await
        {
            return Ok((writer, status.map(|status| *status)));
        }
        let lacks_member = members(&self.file.cluster).iter().any(|host| !self.fleet.links.contains_key(host));
        if self.writer.is_none() && lacks_member && self.connected_at.elapsed() >= RECONNECT_INTERVAL {
            self.reconnect().await;
        }
        let survey = MemberStatuses::query(&self.file.cluster, &mut self.fleet, STATUS_TIMEOUT).await;
        self.writer.clone_from(&survey.writer);
        match self.writer.clone() {
            Some(writer) => Ok((writer, survey.status)),
            None => Err(survey.explain(Note::new("import-no-writer"))),
        }
    }

    /// Like [`Self::poll`], but waits for a failover.
    pub async fn find_writer(&mut self) -> Result<(HostName, Option<Status>), Failure> {
        let (started, mut has_reported) = (Instant::now(), false);
        loop {
            match self.poll().await {
                Ok(found) => return Ok(found),
                Err(note) if started.elapsed() >= WRITER_TIMEOUT => return Err(note.into()),
                Err(_) if has_reported => {}
                Err(_) => self.session.report(Level::Progress, Note::new("import-waiting-for-writer")),
            }
            has_reported = true;
            tokio::time::sleep(WRITER_POLL_INTERVAL).await;
        }
    }

    /// Sends a request that the writer answers with the status.
    pub async fn send_to_writer(&mut self, request: ImportRequest) -> Result<Status, Failure> {
        let (writer, _) = self.find_writer().await?;
        match call(&self.fleet, &writer, request).await? {
            ImportReply::Status { status: Some(status), .. } => Ok(*status),
            _ => Err(unexpected_reply(&writer)),
        }
    }

    pub async fn send_command(&mut self, id: &str, command: WorkerCommand) -> Result<Status, Failure> {
        self.send_to_writer(ImportRequest::Order { id: id.to_owned(), order: command }).await
    }

    pub async fn start_worker(&self, host: &HostName, id: &str) -> Result<(), Failure> {
        let request = ImportRequest::StartWorker { id: id.to_owned(), source: self.source.clone() };
        call(&self.fleet, host, request).await.map(drop)
    }

    /// Starts a worker on every member, so that the import continues after a failover. Fails only if the writer's
    /// worker does not start.
    pub async fn start_workers(&self, id: &str) -> Result<(), Failure> {
        let members = members(&self.file.cluster);
        let results = join_all(members.iter().map(|host| self.start_worker(host, id))).await;
        for (host, result) in members.iter().zip(results) {
            let Err(failure) = result else { continue };
            let with_details = |note: Note| note.with("host", host).with_note("error", &failure.to_note());
            if self.writer.as_ref() == Some(host) {
                return Err(with_details(Note::new("import-worker-not-started")).into());
            }
            self.session.report(Level::Warning, with_details(Note::new("import-standby-not-started")));
        }
        Ok(())
    }
}

pub(super) fn require_managed_database(cluster: &Cluster) -> Result<(), Failure> {
    match cluster.database.as_ref().map(|database| &database.mode) {
        None => Err(Failure::input(Note::new("db-not-configured"))),
        Some(DatabaseMode::External { .. }) => Err(Failure::input(Note::new("import-external"))),
        Some(_) => Ok(()),
    }
}

pub(super) fn unexpected_reply(host: &HostName) -> Failure {
    Note::new("host-answer").with("host", host).into()
}
