//! The hosts, bundle and chart of these tests, and helpers that inspect the platform.

use std::fs;
use std::process::Command;
use std::time::Duration;

use base64::Engine;
use lab::{Options, Release};
use serde_json::{Value, json};
use wire::platform::HttpRequest;

use crate::kubernetes::site::{LIMIT, build_output};
use crate::messages::{Says, msg};
use crate::support::{CommandOutput, Demo, eventually, options, timed};

/// The bundle has the images of these versions. The first one is installed.
pub const VERSIONS: [&str; 3] = ["4.0.3", "4.0.4", "4.0.5"];
/// The name cannot be resolved, so a missing image is never pulled from the internet.
pub const REPOSITORY: &str = "registry.invalid/lab";
pub const SECRET_VALUES: &str = "secret-values.yaml";
pub const CLUSTER: &str = "onecloudcluster/default-cloudpods";
pub const WEB: &str = "deployment/default-cloudpods-web";
/// The platform's volume, as the hosts see it.
pub const VOLUME: &str = "/opt/cloud/workspace/data/glance/kube-volumes/onecloud_data_*";
/// The host that only the drill stops.
pub const OBSERVER: &str = "node2";
const KUBERNETES: &str = "1.34.3";
const CHART: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/e2e/kubernetes/install/chart");
const PLATFORM_KEY: &str = "  platform: ";

/// A value of `platform.json`, which `scripts/kubernetes` writes.
pub fn platform_artifact(key: &str) -> String {
    build_output(&["platform"], "platform")[key].as_str().unwrap().to_owned()
}

/// Three hosts and their cluster file. Nothing is deployed.
pub fn hosts(name: &str) -> Demo {
    let mut upstream = build_output(&[], "upstream");
    upstream.as_object_mut().unwrap().remove("from");
    let values = json!({ "cluster": { "imageRepository": REPOSITORY } });
    // The chart has no operator that would set it.
    let reconciled = json!({ "kind": "OnecloudCluster", "merge": { "status": { "specChecksum": "none" } } });
    let platform = json!({
        "kind": "cloudpods", "version": VERSIONS[0], "kubernetes": KUBERNETES, "upstream": upstream, "storageClass": "shared",
        "install": { "helm": platform_artifact("helm"), "timeoutSeconds": 240, "values": values, "patches": [reconciled] },
    });
    let file = format!("{}{PLATFORM_KEY}{platform}\n", include_str!("cluster.yaml"));
    let demo = Demo::with_options(&file, Options { bare: false, nested: true, ..options(name, 3) });
    demo.sh("node3", "mkdir /srv/backup");
    demo
}

/// Changes the value of the cluster file's `platform` key.
pub fn edit_platform<T>(demo: &Demo, edit: impl FnOnce(&mut Value) -> T) -> T {
    let text = fs::read_to_string(demo.file()).unwrap();
    let (start, value) = text.split_once(PLATFORM_KEY).unwrap();
    let mut platform = serde_json::from_str(value).unwrap();
    let result = edit(&mut platform);
    fs::write(demo.file(), format!("{start}{PLATFORM_KEY}{platform}\n")).unwrap();
    result
}

pub fn set_value(demo: &Demo, key: &str, value: &str) {
    edit_platform(demo, |platform| platform["install"]["values"][key] = json!(value));
}

/// The version in the cluster file.
pub fn version(demo: &Demo) -> String {
    edit_platform(demo, |platform| platform["version"].as_str().unwrap().to_owned())
}

fn run_locally(demo: &Demo, args: &[&str]) {
    CommandOutput::from(Command::new(args[0]).args(&args[1..]).current_dir(demo.directory()).output().unwrap())
        .expect(0);
}

/// Writes `chart.tgz` next to the cluster file, and returns its SHA-256.
pub fn pack_chart(demo: &Demo) -> String {
    run_locally(demo, &["tar", "--create", "--gzip", "--file=chart.tgz", &format!("--directory={CHART}/.."), "chart"]);
    net::hash::digest_bytes(&fs::read(demo.directory().join("chart.tgz")).unwrap()).hex().to_owned()
}

/// Selects a version, and a local copy of the chart whose file in `crds/` has that version too.
pub fn use_version(demo: &Demo, version: &str) {
    let name = format!("chart-{version}");
    run_locally(demo, &["cp", "--recursive", "--no-target-directory", CHART, &name]);
    let crd = demo.directory().join(&name).join("crds/note.yaml");
    fs::write(&crd, fs::read_to_string(&crd).unwrap().replace(VERSIONS[0], version)).unwrap();
    edit_platform(demo, |platform| {
        platform["version"] = json!(version);
        platform["install"]["chart"] = json!(name);
        platform["install"].as_object_mut().unwrap().remove("sha256");
    });
}

/// Creates a bundle for the cluster file. The recipe only points to local copies of the downloads.
pub fn create_bundle(demo: &Demo, chart: Option<&str>) -> String {
    let mut recipe = build_output(&[KUBERNETES], &format!("recipe-{KUBERNETES}"));
    recipe["kubernetes"][0]["upstream"] = json!({ "from": build_output(&[], "upstream")["from"] });
    let images = VERSIONS
        .map(|version| json!({ "from": platform_artifact("python"), "as": format!("{REPOSITORY}/web:v{version}") }));
    recipe["archives"].as_array_mut().unwrap().extend(images);
    recipe["name"] = json!("site");
    recipe["cluster"] = json!("cluster.yaml");
    recipe["packages"] = json!({ "release": Release::Bookworm.suite(), "names": [] });
    recipe["platform"] = json!({ "helmFrom": platform_artifact("helmFrom"), "chart": chart });
    fs::write(demo.directory().join("bundle.yaml"), recipe.to_string()).unwrap();
    let mut create = Command::new(&demo.binary);
    create
        .args(["bundle", "create", "-o", "site.tar"])
        .current_dir(demo.directory())
        .env("XDG_STATE_HOME", demo.state());
    CommandOutput::from(timed("bundle create", || create.output()).unwrap()).expect(0);
    demo.directory().join("site.tar").display().to_string()
}

pub fn output(result: &CommandOutput) -> String {
    format!("{}{}", result.stdout, result.stderr)
}

pub fn url(demo: &Demo) -> String {
    format!("https://{}", demo.platform_vip())
}

/// Asserts that the run reported the URL and the cluster file's version.
#[track_caller]
pub fn assert_ready(demo: &Demo, applied: &CommandOutput) {
    assert!(output(applied).says(msg!("note-platform-ready", url = url(demo), version = version(demo))), "{applied:?}");
}

/// Runs kubectl in the platform's namespace.
#[track_caller]
pub fn kubectl(demo: &Demo, args: &str) -> String {
    demo.kubectl(OBSERVER, &format!("--namespace onecloud {args}"))
}

#[track_caller]
pub fn field(demo: &Demo, object: &str, path: &str) -> String {
    kubectl(demo, &format!("get {object} -o 'jsonpath={{{path}}}'"))
}

/// The status of each of Helm's revisions, oldest first.
#[track_caller]
pub fn revisions(demo: &Demo) -> Vec<String> {
    let secrets = "secrets -l owner=helm,name=default --sort-by .metadata.labels.version";
    field(demo, secrets, ".items[*].metadata.labels.status").split_whitespace().map(str::to_owned).collect()
}

/// How often the chart's Job has started.
#[track_caller]
pub fn hook_run_count(demo: &Demo) -> usize {
    demo.sh(OBSERVER, &format!("cat {VOLUME}/hook.log")).lines().count()
}

/// The UIDs of the objects whose loss would cause data loss or an outage.
#[track_caller]
pub fn object_uids(demo: &Demo) -> String {
    field(demo, "onecloudclusters,notes,pvc,deployments,services", ".items[*].metadata.uid")
}

pub fn can_log_in(demo: &Demo, user: &str, password: &str) -> bool {
    net::crypto::install_provider();
    let body = json!({ "username": user, "password": base64::engine::general_purpose::STANDARD.encode(password) });
    let request = HttpRequest::new("POST", format!("{}/api/v1/auth/login", url(demo))).json(&body);
    net::web::exchange(&request, Duration::from_secs(5)).is_ok_and(|response| response.status == 200)
}

/// Stores a text in the database, in the volume and in a Kubernetes object.
pub fn write_state(demo: &Demo, text: &str) {
    let sql = format!("REPLACE INTO parameters VALUES ('test', 'state', '{text}')");
    query(demo, &sql);
    kubectl(demo, &format!("exec {WEB} -- sh -c 'echo -n {text} > /data/state && busybox sync /data/state'"));
    let metadata = json!({ "name": "state", "namespace": "onecloud" });
    let note = json!({ "apiVersion": "lab.quorate.dev/v1", "kind": "Note", "metadata": metadata, "text": text });
    demo.create(OBSERVER, &note.to_string());
}

/// The volume is read from a pod, which would miss a directory that was replaced under its mount.
#[track_caller]
pub fn assert_state(demo: &Demo, text: &str) {
    let row = query(demo, "SELECT value FROM parameters WHERE user = 'test'");
    let file = kubectl(demo, &format!("exec {WEB} -- busybox cat /data/state"));
    assert_eq!([row.trim(), &file, &field(demo, "note/state", ".text")], [text; 3], "database, volume and object");
}

/// Runs SQL in the platform's schema, on the primary.
#[track_caller]
pub fn query(demo: &Demo, sql: &str) -> String {
    let primary = demo.holders(&crate::support::HOSTS, &demo.database_vip())[0];
    demo.sh(primary, &format!("mariadb -NB keystone -e \"{sql}\""))
}

/// Waits until the administrator can log in.
#[track_caller]
pub fn await_login(demo: &Demo, account: &Value) {
    let [user, password] = ["user", "password"].map(|key| account[key].as_str().unwrap());
    eventually("the administrator logs in", LIMIT, || can_log_in(demo, user, password));
}

#[track_caller]
pub fn administrator(demo: &Demo) -> Value {
    demo.run(&["platform", "password", "--json"]).expect(0).json()
}
