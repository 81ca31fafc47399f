//! The requests and responses are transcribed from the source of Rancher 2.15.0, not captured from a server.

use std::cell::RefCell;
use std::collections::BTreeMap;

use wire::platform::{HttpRequest, HttpResponse};

use super::*;
use crate::release::{MONITOR_USER, preview};

const URL: &str = "https://rancher.example.com";
const SECRETS_PATH: &str = "/api/v1/namespaces/cattle-system/secrets";

fn cluster(version: &str, values: &str) -> Cluster {
    let platform =
        format!("{{ kind: rancher, version: {version}, kubernetes: 1.34.3, install: {{ values: {values} }} }}");
    let hosts = [1, 2, 3].map(|n| format!("{{ name: node{n}, address: 10.88.0.1{n}, roles: [control] }}")).join(", ");
    let file = format!(
        "apiVersion: quorate.dev/v1alpha1\nkind: Cluster\nmetadata: {{ name: demo }}\nspec:\n  \
         networks: [{{ name: lan, cidr: 10.88.0.0/24 }}]\n  hosts: [{hosts}]\n  \
         endpoints: [{{ name: control, vip: 10.88.0.100, names: [rancher.example.com] }}]\n  platform: {platform}\n"
    );
    model::parse(&file).unwrap()
}

fn release(version: &str) -> Release {
    preview(&cluster(version, "{}")).unwrap()
}

fn account() -> Account {
    Account { user: MONITOR_USER.to_owned(), password: Secret::new("password".to_owned()) }
}

/// A mock Kubernetes API. A patch replaces its object, so that a test sees what was sent.
#[derive(Default)]
struct Api(RefCell<BTreeMap<String, Value>>);

impl Api {
    fn with(self, path: &str, object: Value) -> Self {
        self.0.borrow_mut().insert(path.to_owned(), object);
        self
    }

    fn at(&self, path: &str) -> Value {
        self.0.borrow()[path].clone()
    }
}

impl Kubernetes for Api {
    fn get(&self, path: &str) -> Result<Option<Value>, Note> {
        Ok(self.0.borrow().get(path).cloned())
    }

    fn merge(&self, path: &str, patch: &Value) -> Result<(), Note> {
        self.0.borrow_mut().insert(path.to_owned(), patch.clone()).unwrap();
        Ok(())
    }

    fn create(&self, collection: &str, object: &Value) -> Result<(), Note> {
        let path = format!("{collection}/{}", object["metadata"]["name"].as_str().unwrap());
        assert!(self.0.borrow_mut().insert(path, object.clone()).is_none(), "created twice: {object}");
        Ok(())
    }

    fn evict(&self, _: &Value) -> Result<bool, Note> {
        panic!("Rancher's release moves no pod")
    }

    fn exec(&self, _: &str, _: &str, _: &[&str], _: &Secret) -> Result<String, Note> {
        panic!("Rancher needs no command in a pod")
    }

    fn generate_ca(&self, _: &str) -> Result<(String, Secret), Note> {
        Ok(("new".to_owned(), Secret::new("key".to_owned())))
    }
}

#[test]
fn the_webhook_is_replicated_from_rancher_2_15() {
    for (version, replicas) in [("2.13.8", None), ("2.14.4", None), ("2.15.0", Some(3))] {
        let release = release(version);
        assert_eq!(release.values["webhook"]["replicaCount"].as_u64(), replicas);
        assert_eq!(release.values["webhook"]["affinity"].is_object(), replicas.is_some());
        assert_eq!(Rancher2.single_parts(&cluster(version, "{}")).contains(&WEBHOOK), replicas.is_none());
        assert_eq!(release.objects[0]["spec"]["externalIPs"], json!(["10.88.0.100"]));
        assert_eq!(release.url, URL);
    }
}

/// An API server without a local webhook replica keeps calling the replica on a lost node, and its logins fail.
#[test]
fn webhook_anti_affinity_is_required_only_from_kubernetes_1_31() {
    for (minor, is_required) in [(30, false), (31, true)] {
        let mut cluster = cluster("2.15.0", "{}");
        cluster.kubernetes.as_mut().unwrap().minor = minor;
        let rules = &preview(&cluster).unwrap().values["webhook"]["affinity"]["podAntiAffinity"];
        let keys = &rules["requiredDuringSchedulingIgnoredDuringExecution"][0]["matchLabelKeys"];
        assert_eq!(*keys == json!(["pod-template-hash"]), is_required);
        assert_eq!(rules["preferredDuringSchedulingIgnoredDuringExecution"].is_null(), is_required);
    }
}

#[test]
fn images_depend_on_the_version_the_registry_and_the_override_list() {
    for (version, values, count, expected) in [
        ("2.15.0", "{}", 7, Some("rancher/rancher-webhook:v0.11.0")),
        ("2.13.8", "{ systemDefaultRegistry: hub.example.com/ }", 7, Some("hub.example.com/rancher/fleet:v0.14.9")),
        ("2.15.0", "{ quorateImages: ['rancher/shell:v9'] }", 1, Some("rancher/shell:v9")),
        ("2.15.99", "{}", 0, None),
    ] {
        let images = images::for_release(&preview(&cluster(version, values)).unwrap());
        assert!(images.len() == count && expected.is_none_or(|image| images.contains(image)), "{images:?}");
    }
}

#[test]
fn the_ca_is_generated_once() {
    let (signer, stored) =
        (format!("{SECRETS_PATH}/tls-rancher"), json!({ "data": { "tls.crt": STANDARD.encode("old") } }));
    for (api, expected) in [(Api::default(), "new"), (Api::default().with(&signer, stored), "old")] {
        for _ in 0..2 {
            Rancher2.prepare(&release("2.15.0"), &api).unwrap();
            assert_eq!(api.at(&signer)["data"]["tls.crt"], STANDARD.encode(expected));
            assert_eq!(api.at(&format!("{SECRETS_PATH}/tls-ca"))["data"]["cacerts.pem"], STANDARD.encode(expected));
        }
    }
}

#[test]
fn converge_waits_for_the_webhook_version_replicas_and_rules() {
    let (old, new, app) =
        ("109.0.5+up0.10.9", "110.0.0+up0.11.0", "/apis/catalog.cattle.io/v1/namespaces/cattle-system");
    for (chart, replicas, rules, expected) in [
        (new, 3, json!([{}]), None),
        (old, 3, json!([{}]), Some("rancher-webhook 110.0.0+up0.11.0")),
        (new, 1, json!([{}]), Some("rancher-webhook replicaCount=3")),
        (new, 3, Value::Null, Some(WEBHOOK_CONFIG_PATH)),
    ] {
        let api = Api::default()
            .with(&format!("{MANAGEMENT_API}/settings/rancher-webhook-version"), json!({ "value": new }))
            .with(
                &format!("{app}/apps/{WEBHOOK}"),
                json!({ "spec": { "chart": { "metadata": { "version": chart } } } }),
            )
            .with(&deployment_path(WEBHOOK), json!({ "spec": { "replicas": replicas } }))
            .with(WEBHOOK_CONFIG_PATH, json!({ "webhooks": rules }));
        assert_eq!(Rancher2.converge(&release("2.15.0"), &api).err(), expected.map(pending));
    }
}

#[test]
fn the_installed_version_is_the_newer_of_chart_and_image() {
    for (image, minor) in [("hub:5000/rancher/rancher:v2.15.4@sha256:00", 15), ("rancher/rancher:head", 14)] {
        let server = json!({ "spec": { "template": { "spec": { "containers": [{ "image": image }] } } } });
        let api = Api::default().with(&deployment_path(RELEASE), server);
        let stored = json!({ "chart": { "metadata": { "version": "2.14.4" } } });
        assert_eq!(Rancher2.installed_version(&stored, &api), Ok(Some(Version(2, minor, 4))));
    }
}

#[test]
fn create_accounts_waits_for_the_admin_and_keeps_an_existing_server_url() {
    let job = Job {
        release: release("2.15.0"),
        public: release("2.15.0"),
        chart: None,
        helm: String::new(),
        upgrade_from: None,
        confirmed: vec![],
        timeout_s: 0,
        administrator: account(),
        monitor: account(),
    };
    let (users, setting) = (format!("{MANAGEMENT_API}/users?limit=1"), format!("{MANAGEMENT_API}/settings/server-url"));
    let create = |api: &Api| Rancher2.create_accounts(&job, api, &|_| panic!("no request is needed"));
    assert_eq!(create(&Api::default().with(&users, json!({ "items": [] }))), Err(pending("admin")));
    for (before, after) in [("", URL), ("https://chosen", "https://chosen")] {
        let api = Api::default().with(&users, json!({ "items": [{}] })).with(&setting, json!({ "value": before }));
        create(&api).and_then(|()| create(&api)).unwrap();
        assert_eq!(api.at(&setting)["value"], after);
        assert_eq!(
            api.at(&format!("{MANAGEMENT_API}/globalrolebindings/{MONITOR_USER}"))["globalRoleName"],
            "user-base"
        );
        let annotations = json!({ "cattle.io/password-hash": null });
        let patch = json!({ "metadata": { "annotations": annotations }, "data": { "password": "cGFzc3dvcmQ=" } });
        assert_eq!(api.at(&format!("/api/v1/namespaces/cattle-local-user-passwords/secrets/{MONITOR_USER}")), patch);
    }
}

#[test]
fn login_verifies_the_session_and_logs_out_if_it_is_unusable() {
    let (cookie, secret) = ("R_SESS=token-a:key; Path=/; HttpOnly; Secure", r#"{"kind":"Secret"}"#);
    for (login, cookie, read, body, error, last) in [
        (200, cookie, 200, secret, None, "/quorate-probe"),
        (401, "", 200, secret, Some("platform-response"), "/v1-public/login"),
        (200, "CSRF=1", 200, secret, Some("platform-rancher2-response"), "/v1-public/login"),
        (200, cookie, 403, "", Some("platform-response"), "/v1/logout"),
        (200, cookie, 200, "<html>", Some("platform-rancher2-response"), "/v1/logout"),
    ] {
        let requested = RefCell::new(String::new());
        let http = |request: &HttpRequest| {
            requested.replace(request.url.clone());
            if request.url.ends_with("/login") {
                let headers = vec![("set-cookie".to_owned(), cookie.to_owned())];
                return Ok(HttpResponse { status: login, headers, body: String::new() });
            }
            assert_eq!(request.headers["authorization"], "Bearer token-a:key");
            Ok(HttpResponse { status: read, headers: vec![], body: body.to_owned() })
        };
        assert_eq!(Rancher2.log_in(&http, URL, &account()).err().map(|note| note.code).as_deref(), error);
        assert!(requested.borrow().ends_with(last), "{requested:?}");
    }
}

#[test]
fn the_probe_secret_is_written_and_read_back() {
    let secret = RefCell::new(json!({ "kind": "Secret" }));
    let http = |request: &HttpRequest| {
        if let Some(patch) = &request.body {
            assert_eq!([request.method, &request.headers["content-type"]], ["PATCH", "application/merge-patch+json"]);
            helm::values::overlay(&mut secret.borrow_mut(), &serde_json::from_str(patch).unwrap());
        }
        Ok(HttpResponse { status: 200, headers: vec![], body: secret.borrow().to_string() })
    };
    let session = Session { token: Secret::new("token-a:key".to_owned()), user_id: String::new() };
    assert_eq!(Rancher2.read(&http, URL, &session), Ok(None));
    Rancher2.write(&http, URL, &session, "a1").unwrap();
    assert_eq!(Rancher2.read(&http, URL, &session), Ok(Some("a1".to_owned())));
}
