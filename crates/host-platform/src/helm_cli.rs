//! Runs Helm, with this binary as its post-renderer.

use std::io::{self, Write};
use std::time::Duration;

use helm::archive::ChartFiles;
use helm::objects::{self, CRD, Object};
use host_system::{Error, command};
use platforms::release::Profile;
use serde_json::{Value, json};
use wire::Note;
use wire::kubernetes::ADMIN_CONFIG;
use wire::platform::{Job, Release};
use wire::upstream::Project;

use crate::job_files::{load_job, path, read, write};
use crate::kubernetes::Client;

const CHART: &str = "chart";
const VALUES: &str = "values.json";
const PLUGINS: &str = "plugins";
/// The file with the stateful hooks that the post-renderer has removed from Helm's output.
const STATEFUL_HOOKS_FILE: &str = "diverted.json";
/// Extra time for rendering, and for Helm to record its own timeout.
const TIMEOUT_MARGIN: Duration = Duration::from_secs(120);

pub(crate) struct Helm<'a> {
    binary: String,
    profile: &'a Profile,
    client: &'a Client,
}

impl<'a> Helm<'a> {
    /// Writes Helm's inputs to the job's directory.
    pub fn new(
        job: &Job,
        release: &Release,
        chart: &ChartFiles,
        profile: &'a Profile,
        client: &'a Client,
    ) -> Result<Self, Note> {
        chart.write(&path(CHART)).map_err(|error| Error::file("cannot write", path(CHART))(error).note())?;
        write(VALUES, &release.values)?;
        let plugin = json!({
            "apiVersion": "v1", "type": "postrenderer/v1", "name": "quorate", "version": "1.0.0", "runtime": "subprocess",
            "runtimeConfig": { "platformCommand": [{ "command": wire::PROGRAM, "args": ["platform-post-render"] }] },
        });
        write(&format!("{PLUGINS}/quorate/plugin.yaml"), &plugin)?;
        Ok(Self { binary: format!("{}/helm", Project::Helm.directory(&job.helm)), profile, client })
    }

    fn run(&self, command: &str, flags: &[&str], timeout: Duration) -> Result<String, Note> {
        let [home, plugins, chart, values] = ["", PLUGINS, CHART, VALUES].map(|name| path(name).display().to_string());
        let environment =
            [format!("HOME={home}"), format!("HELM_PLUGINS={plugins}"), format!("KUBECONFIG={ADMIN_CONFIG}")];
        let Profile { release, namespace, .. } = *self.profile;
        let prefix = [self.binary.as_str(), command, release, &chart, "--namespace", namespace, "--values", &values];
        let args: Vec<_> = environment.iter().map(String::as_str).chain(prefix).chain(flags.iter().copied()).collect();
        let output = command::run("env", &args, timeout).map_err(|error| error.note())?;
        if output.success() {
            return Ok(output.stdout);
        }
        Err(Note::new("platform-helm")
            .with("command", command)
            .with("said", self.client.secrets.redacted_excerpt(&output.stderr)))
    }

    /// Renders the chart without changing anything. Helm does not see the cluster's CRDs, so the output always includes
    /// the chart's CRDs.
    pub fn render(&self, release: &Release) -> Result<Vec<Object>, Note> {
        let server = self.client.api.get("/version")?.unwrap_or_default();
        let flags = ["--include-crds", "--kube-version", server["gitVersion"].as_str().unwrap_or_default()];
        let objects = objects::parse_and_patch(&self.run("template", &flags, TIMEOUT_MARGIN)?, &release.patches)?;
        objects::require_matches(&objects, &release.patches)?;
        Ok(objects)
    }

    /// Installs or upgrades. Returns the stateful hooks, which the caller must apply.
    pub fn upgrade(&self, timeout: Duration) -> Result<Vec<Value>, Note> {
        let timeout_flag = format!("--timeout={}s", timeout.as_secs());
        // Server-side apply would conflict with the fields that the platform's operator changes.
        let flags = [
            "--install",
            "--reset-values",
            "--skip-crds",
            "--server-side=false",
            "--post-renderer=quorate",
            &timeout_flag,
        ];
        self.run("upgrade", &flags, timeout + TIMEOUT_MARGIN)?;
        read(STATEFUL_HOOKS_FILE)
    }
}

/// The CRDs that Helm would create but never upgrade: those of `crds/` and those that are hooks.
pub(crate) fn unmanaged_crds(objects: &[Object]) -> Vec<Value> {
    let is_unmanaged =
        |object: &&Object| object.is_hook_of_kind(&[CRD]) || (object.kind() == CRD && object.is_in_crds_directory());
    objects.iter().filter(is_unmanaged).map(Object::without_helm_annotations).collect()
}

/// Helm's post-renderer. It patches the objects, and removes the hooks that Helm must not delete.
pub fn post_render() -> Result<(), Note> {
    let release = load_job()?.release;
    let stateful = crate::definition(&release.platform)?.profile().stateful_hooks;
    let pipe_error = |error| Error::file("cannot use", "the pipe to Helm")(error).note();
    let mut objects =
        objects::parse_and_patch(&io::read_to_string(io::stdin()).map_err(pipe_error)?, &release.patches)?;
    objects.retain(|object| !object.is_hook_of_kind(&[CRD]));
    let (diverted, kept): (Vec<_>, Vec<_>) = objects.iter().partition(|object| object.is_hook_of_kind(stateful));
    write(STATEFUL_HOOKS_FILE, &diverted.into_iter().map(Object::without_helm_annotations).collect::<Vec<_>>())?;
    io::stdout()
        .write_all(objects::to_yaml_stream(kept).as_bytes())
        .and_then(|()| io::stdout().flush())
        .map_err(pipe_error)
}
