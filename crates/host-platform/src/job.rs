//! Installs or upgrades the release: runs all checks, makes the changes, and waits for the first login.

use std::sync::mpsc::{self, RecvTimeoutError};
use std::thread;
use std::time::{Duration, Instant};

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use helm::archive::ChartFiles;
use platforms::release::difference::ReleaseView;
use platforms::release::{Definition, Kubernetes};
use retry::Retry;
use serde_json::{Value, json};
use wire::platform::{HttpRequest, Job, Release, Source};
use wire::{Difference, Note};

use crate::helm_cli::{Helm, unmanaged_crds};
use crate::helm_storage::Revision;
use crate::job_files::publish_stage;
use crate::kubernetes::Client;
use crate::record::Record;
use crate::state::{LOCK, State};
use crate::workloads;

const RETRY_INTERVAL: Duration = Duration::from_secs(2);
const RENEWAL_INTERVAL: Duration = Duration::from_secs(3);
/// The job exits after failing to renew its lock for this long. Even with a 10 s request timeout, the lock outlasts it.
const RENEWAL_TIMEOUT: Duration = Duration::from_secs(30);
/// How long API requests are retried.
const API_TIMEOUT: Duration = Duration::from_secs(60);
const REQUEST_TIMEOUT: Duration = Duration::from_secs(15);

fn retry_api<T>(attempt: impl FnMut() -> Result<T, Note>) -> Result<T, Note> {
    Retry::new(API_TIMEOUT, RETRY_INTERVAL).until_ok(attempt)
}

fn refusal(why: Note) -> Note {
    Note::new("release-refused").with_note("why", &why)
}

/// Runs the job under the release lock. Returns whether it changed anything.
pub(crate) fn run(job: &Job) -> Result<bool, Note> {
    let (definition, mut client) =
        (crate::definition(&job.release.platform).map_err(refusal)?, Client::new().map_err(refusal)?);
    let (api, host) = (client.api.clone(), host_kubernetes::node_name().map_err(refusal)?);
    while let Some(holder) = retry_api(|| LOCK.acquire(&api, &host)).map_err(refusal)? {
        publish_stage(&Note::new("platform-stage-lock").with("host", holder));
        thread::sleep(RETRY_INTERVAL);
    }
    let (stop_sender, stop_receiver) = mpsc::channel::<()>();
    let renewer = thread::spawn(move || {
        let mut renewed = Instant::now();
        while stop_receiver.recv_timeout(RENEWAL_INTERVAL) == Err(RecvTimeoutError::Timeout) {
            let sent = Instant::now();
            if LOCK.acquire(&api, &host) == Ok(None) {
                renewed = sent;
            } else if renewed.elapsed() > RENEWAL_TIMEOUT {
                tracing::error!("cannot renew the release lock; stopping so that another host can take over");
                // systemd then stops Helm too.
                std::process::exit(1);
            }
        }
        let _ = LOCK.release(&api);
    });
    let outcome = run_locked(definition, job, &mut client);
    drop(stop_sender);
    let _ = renewer.join();
    outcome
}

fn run_locked(definition: &dyn Definition, job: &Job, client: &mut Client) -> Result<bool, Note> {
    let state = retry_api(|| State::read(definition, client)).map_err(refusal)?;
    if state.difference(definition, job, client) == Difference::None {
        return Ok(false);
    }
    let release = state.desired(job);
    let side = ReleaseView { release: &release, public: &job.public };
    side.secrets().iter().for_each(|(path, value)| client.secrets.add(path, value));
    client.secrets.add("password", &json!([job.administrator.password.expose(), job.monitor.password.expose()]));
    let run = Run { definition, job, client, state, release };
    let checked = run.check().map_err(refusal)?;
    run.change(checked).map(|()| true).map_err(|why| Note::new("release-failed").with_note("why", &why))
}

struct Run<'a> {
    definition: &'a dyn Definition,
    job: &'a Job,
    client: &'a Client,
    state: State,
    /// The job's release, including the values inherited from a manual installation.
    release: Release,
}

struct CheckedRelease<'a> {
    helm: Helm<'a>,
    crds: Vec<Value>,
    chart_digest: String,
}

fn reference(object: &Value) -> Value {
    let metadata = json!({ "name": object["metadata"]["name"], "namespace": object["metadata"]["namespace"] });
    json!({ "apiVersion": object["apiVersion"], "kind": object["kind"], "metadata": metadata })
}

impl<'a> Run<'a> {
    /// Validates the release and pulls its images, without changing anything in Kubernetes.
    fn check(&self) -> Result<CheckedRelease<'a>, Note> {
        self.state.ensure_safe(self.definition, self.job)?;
        let chart = self.fetch_chart()?;
        let helm = Helm::new(self.job, &self.release, &chart, self.definition.profile(), self.client)?;
        let objects = helm.render(&self.release)?;
        for image in self.definition.images(&self.release, &objects) {
            publish_stage(&Note::new("platform-stage-image").with("image", &image));
            host_kubernetes::pull_images(&[image]).map_err(|error| error.note())?;
        }
        Ok(CheckedRelease { helm, crds: unmanaged_crds(&objects), chart_digest: chart.digest() })
    }

    fn fetch_chart(&self) -> Result<ChartFiles, Note> {
        publish_stage(&Note::new("platform-stage-chart"));
        let (chart, local) = (&self.release.chart, self.job.chart.as_ref().and_then(|text| STANDARD.decode(text).ok()));
        // Retry, because the bootstrap pair, which may serve the chart, may be failing over.
        let verified = Retry::new(5 * RETRY_INTERVAL, RETRY_INTERVAL)
            .until_ok(|| helm::fetch::fetch(chart, local.as_deref(), &host_kubernetes::download))?;
        // An archive and its published checksum can both be replaced, so a version's first installation pins its files.
        let is_pinned = chart.sha256.is_some() || matches!(chart.source, Source::Local { .. });
        let same_source =
            |record: &&Record| record.release.version == self.release.version && record.release.chart == *chart;
        if !is_pinned
            && self.state.record.as_ref().filter(same_source).is_some_and(|it| it.chart != verified.files.digest())
        {
            return Err(Note::new("chart-replaced").with("sha256", helm::archive::sha256(&verified.archive)));
        }
        Ok(verified.files)
    }

    fn change(&self, CheckedRelease { helm, crds, chart_digest }: CheckedRelease<'_>) -> Result<(), Note> {
        let (api, profile) = (&self.client.api, self.definition.profile());
        let deadline = Instant::now() + Duration::from_secs(self.job.timeout_s);
        publish_stage(&Note::new("platform-stage-helm"));
        let mut record = Record {
            release: self.release.clone(),
            public: self.job.public.clone(),
            inherited: self.state.inherited(),
            monitor: self.job.monitor.clone(),
            chart: chart_digest,
            completed: None,
            helm_started: true,
            applied: vec![],
        };
        retry_api(|| record.store(api))?;
        let upgraded = self.prepare(&crds).and_then(|()| helm.upgrade(Duration::from_secs(self.job.timeout_s)));
        let revision = retry_api(|| Revision::latest(api, profile))?;
        let number = revision.as_ref().map(|revision| revision.number);
        record.helm_started = revision.as_ref().is_some_and(Revision::is_pending);
        if let Some(installed) =
            self.state.version.as_ref().filter(|_| number == self.state.revision.as_ref().map(|it| it.number))
        {
            // Helm stopped before its first change, so the operator may return to the installed version.
            record.release.version.clone_from(installed);
            record.chart = self.state.record.as_ref().map(|it| it.chart.clone()).unwrap_or_default();
        }
        retry_api(|| record.store(api))?;
        let stateful = upgraded?;
        retry_api(|| self.client.apply(profile.namespace, &stateful))?;
        self.await_login(deadline)?;
        record.applied = self.release.objects.iter().chain(&stateful).map(reference).collect();
        record.completed = number;
        retry_api(|| record.store(api))
    }

    /// Creates everything that Helm needs.
    fn prepare(&self, crds: &[Value]) -> Result<(), Note> {
        let (client, profile) = (self.client, self.definition.profile());
        let namespace = json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": { "name": profile.namespace } });
        retry_api(|| client.create("/api/v1/namespaces", &namespace))?;
        retry_api(|| client.apply(profile.namespace, crds).and_then(|()| client.await_crds(crds)))?;
        retry_api(|| client.apply(profile.namespace, &self.release.objects))?;
        retry_api(|| self.definition.prepare(&self.release, client))?;
        self.state.revision.iter().filter(|it| it.is_pending()).try_for_each(|it| it.mark_failed(&client.api, profile))
    }

    fn await_login(&self, deadline: Instant) -> Result<(), Note> {
        let (definition, client, url) = (self.definition, self.client, &self.release.url);
        let http = |request: &HttpRequest| net::web::exchange(request, REQUEST_TIMEOUT);
        let attempt = || {
            let pods = || workloads::check_rolled_out(&client.api, definition.profile().namespace);
            host_kubernetes::prefer_local_endpoints(&client.api, definition.profile().namespace)?;
            // Prefer a pod's start failure to the error of the platform operator that waits for it.
            definition.converge(&self.release, client).map_or_else(|why| pods().and(Err(why)), |()| pods())?;
            definition.create_accounts(self.job, client, &http)?;
            let session = definition.log_in(&http, url, &self.job.monitor)?;
            let _ = definition.log_out(&http, url, &session);
            Ok(())
        };
        let ready = Retry::with_deadline(deadline, RETRY_INTERVAL).until_ok(|| attempt().inspect_err(publish_stage));
        ready.map_err(|why| Note::new("platform-timeout").with("seconds", self.job.timeout_s).with_note("why", &why))
    }
}
