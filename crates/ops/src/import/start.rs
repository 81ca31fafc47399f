//! Checks a source, and starts its import or attaches to it.

use std::collections::BTreeSet;
use std::net::IpAddr;

use model::{Cluster, EndpointKind, HostName};
use wire::Note;
use wire::database::import::{ImportReply, ImportRequest, Options, Origin, Phase, Status, WorkerCommand};

use super::abort::roll_back;
use super::client::{Client, call, unexpected_reply};
use super::describe::summary;
use super::dump::{self, ScannedDump};
use super::monitor::Goal;
use super::source::Source;
use super::watch::{resume_hint, watch};
use super::{ImportCheck, Imported};
use crate::cluster_file::ClusterFile;
use crate::failure::Failure;
use crate::frontend::{self, Event};
use crate::preview::{Level, Preview, Question, Section};
use crate::session::{Session, boxed};

#[derive(Clone, Debug)]
pub struct ImportOptions {
    pub source: Source,
    /// The workflow fills in `declared_accounts` and `proxy_addresses`.
    pub options: Options,
}

/// A source whose password or definitions have been read.
struct Job {
    /// The source's name, in the format of [`Status::source`].
    name: String,
    origin: Origin,
    options: Options,
    dump: Option<ScannedDump>,
}

/// Checks whether the source can be imported. Changes nothing.
pub async fn check(session: &Session, file: &ClusterFile, options: &ImportOptions) -> Result<ImportCheck, Failure> {
    let (mut client, job) = boxed(|| prepare(session, file, options)).await?;
    let (writer, _) = client.find_writer().await?;
    job.check(&client, &writer).await
}

/// Returns once a server's import waits for its cutover, or once a dump or a snapshot is published.
pub async fn import(session: &Session, file: &ClusterFile, options: &ImportOptions) -> Result<Imported, Failure> {
    let (mut client, job) = boxed(|| prepare(session, file, options)).await?;
    let (mut writer, mut last) = client.find_writer().await?;
    // An interrupted dump is rolled back, and then loaded again.
    if let Some(earlier) = last.take_if(|last| last.phase == Phase::Aborting || job.is_same_unfinished_dump(last)) {
        session.report(Level::Progress, Note::new("import-awaits-earlier").with("source", &earlier.source));
        boxed(|| watch(&mut client, earlier, Goal::Finished)).await?;
        (writer, last) = client.find_writer().await?;
    }
    let status = match last {
        Some(current) if !current.phase.is_finished() => boxed(|| attach(&mut client, &job, &writer, current)).await?,
        last => {
            if last.is_some_and(|last| last.phase == Phase::Done && job.is_same_as(&last)) {
                session.report(Level::Notice, Note::new("import-done-before").with("source", &job.name));
            }
            boxed(|| begin(&mut client, &job, &writer)).await?
        }
    };
    Ok(Imported::new(&client.file.cluster, status))
}

async fn prepare<'a>(
    session: &'a Session,
    file: &ClusterFile,
    ImportOptions { source, options }: &ImportOptions,
) -> Result<(Client<'a>, Job), Failure> {
    super::client::require_managed_database(&file.cluster)?;
    let (name, origin, dump) = match source {
        Source::Server { address, password, tls } => {
            if address.is_loopback() {
                session.report(Level::Notice, Note::new("import-loopback").with("host", &address.host));
            }
            let server = address.login(session, &file.cluster.name, password, tls)?;
            (server.host_port(), Origin::Server(server), None)
        }
        Source::Dump { path, schema_as } => {
            let scanned = boxed(|| dump::scan(session, path, schema_as.as_deref(), options)).await?;
            let origin = Origin::Dump { name: scanned.name.clone(), catalog: Box::new(scanned.catalog.clone()) };
            (scanned.name.clone(), origin, Some(scanned))
        }
    };
    let client = Client::connect(session, file).await?;
    let logins = client.file.cluster.database.iter().flat_map(|database| database.logins());
    let declared_accounts = logins.map(|(user, _)| user.to_owned()).collect();
    let options =
        Options { declared_accounts, proxy_addresses: proxy_addresses(&client.file.cluster), ..options.clone() };
    Ok((client, Job { name, origin, options, dump }))
}

/// HAProxy and MaxScale connect to the servers from the cluster addresses of their hosts.
fn proxy_addresses(cluster: &Cluster) -> Vec<IpAddr> {
    let maxscale = match cluster.endpoint(model::DATABASE).map(|endpoint| &endpoint.kind) {
        _ if !components::uses_maxscale(cluster) => &[],
        Some(EndpointKind::Vip(vip)) => vip.candidates.as_slice(),
        Some(EndpointKind::Host { host }) => std::slice::from_ref(host),
        _ => &[],
    };
    let hosts = cluster.balancers().into_iter().chain(maxscale.iter().filter_map(|name| cluster.host(name)));
    hosts.map(|host| host.address).collect::<BTreeSet<_>>().into_iter().collect()
}

impl Job {
    async fn check(&self, client: &Client<'_>, writer: &HostName) -> Result<ImportCheck, Failure> {
        let note = Note::new("import-checking").with("source", &self.name).with("host", writer);
        client.session.report(Level::Progress, note);
        let request = ImportRequest::Check { origin: self.origin.clone(), options: self.options.clone() };
        let ImportReply::Checked(mut check) = call(&client.fleet, writer, request).await? else {
            return Err(unexpected_reply(writer));
        };
        check.findings.extend(self.dump.iter().flat_map(|dump| dump.findings.iter().cloned()));
        check.findings.sort_by_key(|finding| finding.severity);
        Ok(ImportCheck { source: self.name.clone(), check: *check })
    }

    fn is_same_as(&self, status: &Status) -> bool {
        is_same_import(&self.name, self.dump.is_some(), &self.options, status)
    }

    fn is_same_unfinished_dump(&self, status: &Status) -> bool {
        status.is_dump && status.phase == Phase::Copying && self.is_same_as(status)
    }

    fn server(&self) -> Option<wire::ExternalServer> {
        if let Origin::Server(server) = &self.origin { Some(server.clone()) } else { None }
    }

    fn consequences(&self) -> Vec<(Level, Note)> {
        match (&self.dump, self.options.once) {
            (Some(_), _) => vec![(Level::Paragraph, Note::new("import-will-load"))],
            (None, false) => vec![(Level::Paragraph, Note::new("import-will-copy"))],
            (None, true) => vec![
                (Level::Paragraph, Note::new("import-will-copy-once")),
                (Level::Caution, Note::new("import-once-warning")),
            ],
        }
    }
}

fn is_same_import(name: &str, is_dump: bool, options: &Options, status: &Status) -> bool {
    let (requested, running) = (&options.schemas, &status.schemas);
    let same_schemas =
        requested.iter().all(|name| running.contains(name)) && running.iter().all(|name| requested.contains(name));
    status.source == name && status.is_dump == is_dump && (requested.is_empty() || same_schemas)
}

async fn begin(client: &mut Client<'_>, job: &Job, writer: &HostName) -> Result<Status, Failure> {
    let session = client.session;
    let checked = job.check(client, writer).await?;
    let has_errors = checked.check.has_errors();
    let mut preview = Preview { sections: vec![Section::ImportCheck(Box::new(checked))] };
    if has_errors {
        session.emit(Event::Preview(&preview));
        return Err(Note::new("import-refused").into());
    }
    job.consequences().into_iter().for_each(|(level, note)| preview.add(level, note));
    session.confirm(&preview, Question::ChangeDatabase, Note::new("import-declined")).await?;

    client.source = job.server();
    let starting = async {
        let request = ImportRequest::Begin { origin: job.origin.clone(), options: job.options.clone() };
        let status = client.send_to_writer(request).await?;
        start_workers(client, &status).await?;
        Ok::<_, Failure>(status)
    };
    // Run this as a phase, so that Ctrl-C cannot leave a recorded import without a worker.
    let status = session.phase(frontend::Phase::WatchImport, starting).await?;
    match &job.dump {
        Some(scanned) => load(client, status, scanned).await,
        None => watch(client, status, Goal::Imported).await,
    }
}

async fn start_workers(client: &Client<'_>, status: &Status) -> Result<(), Failure> {
    let note = Note::new("import-not-running").with_note("remedy", &resume_hint(status));
    client.start_workers(&status.id).await.map_err(|cause| Failure::from(note).caused_by(cause))
}

async fn load(client: &mut Client<'_>, status: Status, scanned: &ScannedDump) -> Result<Status, Failure> {
    let session = client.session;
    let loading = async {
        let (writer, _) = client.find_writer().await?;
        tokio::select! {
            loaded = boxed(|| dump::load(session, &client.fleet, &writer, &status.id, scanned)) => loaded,
            () = session.cancellation.cancelled() => Err(Failure::cancelled(Note::new("import-load-interrupted"))),
        }
    };
    let Err(cause) = session.phase(frontend::Phase::LoadDump, loading).await else {
        let status = client.send_command(&status.id, WorkerCommand::Publish).await?;
        return watch(client, status, Goal::Imported).await;
    };
    // The helper keeps the load's sessions until its connection is closed.
    client.fleet = runner::Fleet::default();
    let uninterrupted = session.ignoring_cancellation();
    let rolled_back = async { roll_back(&mut Client::connect(&uninterrupted, &client.file).await?, &status.id).await };
    let note = match Box::pin(rolled_back).await {
        Ok(_) => Note::new("import-load-rolled-back"),
        Err(error) => Note::new("import-load-left").with_note("error", &error.to_note()),
    };
    Err(Failure::new(cause.kind, note).caused_by(cause))
}

async fn attach(client: &mut Client<'_>, job: &Job, writer: &HostName, mut status: Status) -> Result<Status, Failure> {
    let session = client.session;
    if !job.is_same_as(&status) {
        let note = Note::new("import-other-unfinished").with("source", &status.source);
        return Err(note.with("schemas", status.schemas.join(", ")).into());
    }
    session.report(Level::Progress, Note::new("import-attaching").with_note("summary", &summary(&status)));
    if let Some(server) = job.server() {
        // A mistyped password must not replace one that works.
        let request = ImportRequest::Check { origin: job.origin.clone(), options: job.options.clone() };
        match call(&client.fleet, writer, request).await {
            Ok(_) => client.source = Some(server),
            Err(error) => {
                session.report(Level::Warning, Note::new("import-keeps-login").with_note("error", &error.to_note()));
            }
        }
    }
    start_workers(client, &status).await?;
    if status.has_failed {
        status = client.send_command(&status.id, WorkerCommand::Retry).await?;
    }
    watch(client, status, Goal::Imported).await
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn attaching_requires_the_same_source_and_schemas() {
        let status = Status { source: "db:3306".into(), schemas: vec!["a".into(), "b".into()], ..Status::default() };
        for (name, is_dump, schemas, expected) in [
            ("db:3306", false, &[][..], true),
            ("db:3306", false, &["b", "a", "b"][..], true),
            ("db:3306", false, &["a"][..], false),
            ("db:3306", false, &["a", "b", "c"][..], false),
            ("db:3307", false, &[][..], false),
            ("db:3306", true, &[][..], false),
        ] {
            let options = Options { schemas: schemas.iter().map(ToString::to_string).collect(), ..Options::default() };
            assert_eq!(is_same_import(name, is_dump, &options, &status), expected, "{name} {schemas:?}");
        }
    }
}
