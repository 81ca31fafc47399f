use std::cell::RefCell;
use std::collections::BTreeMap;

use helm::values::overlay;
use secret::Secret;
use serde_json::json;
use wire::platform::{HttpRequest, HttpResponse};

use super::*;

const FILE: &str = "
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  ssh: { user: root }
  networks: [{ name: lan, cidr: 10.88.0.0/24 }]
  hosts:
    - { name: node1, address: 10.88.0.11, roles: [control, compute, database, storage] }
    - { name: node2, address: 10.88.0.12, roles: [control, compute, database, storage] }
    - { name: node3, address: 10.88.0.13, roles: [control, compute, database, storage] }
  endpoints: [{ name: control, vip: 10.88.0.100 }, { name: database, vip: 10.88.0.101 }]
  database: { replication: {} }
  storage: { glusterfs: {}, mounts: [{ path: /opt/cloud/workspace/data/glance }] }
  platform: { kind: cloudpods, version: 4.0.3, kubernetes: 1.34.3, storageClass: shared, install: {} }
";

fn cluster(from: &str, to: &str) -> Cluster {
    model::parse(&FILE.replace(from, to)).unwrap()
}

fn release(from: &str, to: &str) -> Release {
    crate::release::preview(&cluster(from, to)).unwrap()
}

fn install_with_patch(spec: &str) -> String {
    format!("install: {{ patches: [{{ kind: OnecloudCluster, merge: {{ spec: {spec} }} }}] }}")
}

#[derive(Default)]
struct FakeKubernetes(RefCell<BTreeMap<String, Value>>);

impl FakeKubernetes {
    fn at(&self, path: &str) -> Value {
        self.0.borrow()[path].clone()
    }

    /// Simulates one reconciliation by the Cloudpods operator.
    fn reconcile(&self) {
        for service in services::ALL {
            let spec = self.at(CLUSTER_PATH)["spec"].take();
            let replicas = spec[service.key]["replicas"].as_u64().unwrap_or(1);
            self.merge(CLUSTER_PATH, &json!({ "spec": { service.key: { "replicas": replicas } } })).unwrap();
            let template = json!({ "spec": { "containers": [{ "image": service.image(&spec) }] } });
            let path = format!("/apis/apps/v1/namespaces/onecloud/deployments/{}", service.deployment);
            self.merge(&path, &json!({ "spec": { "replicas": replicas, "template": template } })).unwrap();
            let ports = json!([{ "name": "admin", "port": 30357 }, { "name": "public", "port": 30500 }]);
            let spec = json!({ "spec": { "clusterIP": "10.96.0.5", "ports": ports } });
            self.merge(&service_path(service.deployment), &spec).unwrap();
        }
    }

    fn roll_out(&self, deployment: &str) {
        let path = deployment_path(deployment);
        let count = self.at(&path)["spec"]["replicas"].take();
        let status = json!({ "replicas": count, "updatedReplicas": count, "availableReplicas": count });
        self.merge(&path, &json!({ "status": status })).unwrap();
    }

    fn installed() -> Self {
        let objects = Self::default();
        let spec = json!({ "version": "v4.0.2", "imageRepository": "r", "keystone": { "bootstrapPassword": "boot" } });
        objects.merge(CLUSTER_PATH, &json!({ "spec": spec })).unwrap();
        objects.reconcile();
        objects
    }
}

impl Kubernetes for FakeKubernetes {
    fn get(&self, path: &str) -> Result<Option<Value>, Note> {
        Ok(self.0.borrow().get(path).cloned())
    }

    fn merge(&self, path: &str, patch: &Value) -> Result<(), Note> {
        overlay(self.0.borrow_mut().entry(path.to_owned()).or_default(), patch);
        Ok(())
    }

    fn create(&self, collection: &str, object: &Value) -> Result<(), Note> {
        self.merge(collection, object)
    }

    fn evict(&self, pod: &Value) -> Result<bool, Note> {
        unreachable!("these Deployments have no pods, but {pod} was evicted")
    }

    fn exec(&self, _: &str, _: &str, _: &[&str], _: &Secret) -> Result<String, Note> {
        unreachable!("accounts are created over HTTP")
    }

    fn generate_ca(&self, _: &str) -> Result<(String, Secret), Note> {
        unreachable!("the operator has its own CA")
    }
}

/// Calls `run` with an HTTP client that returns `answers` in order. Returns its result and the requests sent.
fn with_fake_http<T>(answers: &[(u16, Value)], run: impl FnOnce(Http<'_>) -> T) -> (T, Vec<HttpRequest>) {
    let sent = RefCell::new(Vec::new());
    let result = run(&|request| {
        let (status, body) = &answers[sent.borrow().len()];
        sent.borrow_mut().push(request.clone());
        let headers = [("x-subject-token", "t"), ("set-cookie", "scope=x"), ("set-cookie", "yunionauth=c; Path=/")];
        let headers = headers.map(|(name, value)| (name.to_owned(), value.to_owned())).into();
        Ok(HttpResponse { status: *status, headers, body: body.to_string() })
    });
    (result, sent.into_inner())
}

fn request_lines(requests: &[HttpRequest], base: &str) -> Vec<String> {
    requests.iter().map(|request| format!("{} {}", request.method, request.url.replace(base, ""))).collect()
}

fn account(user: &str) -> Account {
    Account { user: user.to_owned(), password: Secret::new("secret".to_owned()) }
}

#[test]
fn the_shared_storage_class_requires_a_shared_image_directory() {
    let shared = release("", "");
    assert_eq!(shared.values["cluster"]["storageClass"], "shared");
    assert_eq!(shared.values["cluster"]["mysql"]["host"], "10.88.0.101");
    assert_eq!(shared.values["operator"]["syncUser"], false);
    assert_eq!(release("/opt/cloud/workspace/data/glance", "/shared").values["cluster"]["storageClass"], "");
}

#[test]
fn an_external_endpoint_gets_an_ingress_instead_of_the_service() {
    let (direct, external) = (release("", ""), release("vip: 10.88.0.100", "external: { address: lb.example.com }"));
    assert_eq!(direct.objects[0]["spec"]["externalIPs"], json!(["10.88.0.100"]));
    assert_eq!([&direct.values["ingress"]["enabled"], &external.values["ingress"]["enabled"]], [false, true]);
    assert_eq!((external.objects.len(), external.url.as_str()), (0, "https://lb.example.com"));
}

#[test]
fn hidden_images_are_derived_from_the_onecloudcluster_spec() {
    let images = |spec: Value| {
        let helper = json!({ "data": { "helperPod.yaml": "spec:\n  - name: a\n    image: h/busybox:1\n" } });
        Cloudpods.hidden_images(&release("", ""), &[&json!({ "kind": KIND, "spec": spec }), &helper])
    };
    let old = images(json!({ "version": "v3.11.9", "imageRepository": "r" }));
    assert_eq!(old.len(), 27);
    for image in ["r/region:v3.11.9", "r/victoria-metrics:v1.95.1", "r/guacd:1.5.3", "r/etcd:3.4.6", "h/busybox:1"] {
        assert!(old.contains(image), "{image}");
    }
    let changed = images(json!({
        "version": "v4.0.3", "imageRepository": "r", "webconsole": { "disable": true }, "etcd": { "repository": "e" },
        "web": { "repository": "own", "imageName": "ui", "tag": "1" }, "keystone": { "tag": "" },
    }));
    assert_eq!(changed.len(), 25);
    for image in ["own/ui:1", "r/keystone:v4.0.3", "e/etcd:3.5.12", "e/busybox:1.37.0-glibc"] {
        assert!(changed.contains(image), "{image}");
    }
}

#[test]
fn single_replica_workloads_exclude_replicated_and_disabled_services() {
    let single = Cloudpods.single_parts(&cluster("install: {}", &install_with_patch("{ notify: { disable: true } }")));
    let names = ["region", "operator", "keystone", "notify"];
    let listed = names.map(|name| single.contains(&format!("default-cloudpods-{name}").as_str()));
    assert_eq!(listed, [true, true, false, false]);
}

#[test]
fn replicas_are_added_after_the_operators_first_reconciliation() {
    let (objects, release) =
        (FakeKubernetes::installed(), release("install: {}", &install_with_patch("{ web: { replicas: 1 } }")));
    let replicas =
        || ["keystone", "web", "regionServer"].map(|key| objects.at(CLUSTER_PATH)["spec"][key]["replicas"].take());
    let pending = || Cloudpods.converge(&release, &objects).err().map(|note| note.args["object"].clone());
    Cloudpods.prepare(&release, &objects).unwrap();
    assert_eq!(objects.at("/api/v1/nodes/node3")["metadata"]["labels"]["node-role.kubernetes.io/master"], "");
    assert_eq!(pending().unwrap(), KIND);
    assert_eq!(replicas(), [1, 1, 1]);

    objects.merge(CLUSTER_PATH, &json!({ "status": { "specChecksum": "a" } })).unwrap();
    assert_eq!(pending().unwrap(), KIND);
    assert_eq!(replicas(), [3, 1, 1]);
    assert_eq!(pending().unwrap(), "default-cloudpods-keystone");
    objects.reconcile();
    for service in services::replicated() {
        assert_eq!(pending().unwrap(), service.deployment);
        objects.roll_out(service.deployment);
    }
    assert_eq!(pending(), None);

    objects.merge(CLUSTER_PATH, &json!({ "spec": { "version": "v4.0.3-20260606.0" } })).unwrap();
    assert_eq!(pending().unwrap(), "default-cloudpods-keystone");
    assert_eq!(Cloudpods.installed_version(&Value::Null, &objects), Ok(Some(Version(4, 0, 3))));
}

#[test]
fn region_read_replicas_are_added_and_are_upgraded_after_region() {
    let (objects, release) = (FakeKubernetes::installed(), release("", ""));
    let converge = || Cloudpods.converge(&release, &objects).err().map(|note| note.args["object"].clone());
    let (path, replicas) = (deployment_path, "default-cloudpods-region-slave");
    let count = || objects.at(CLUSTER_PATH)["spec"]["regionServer"]["slave_replicas"].take();
    let template = |name| objects.at(&path(name))["spec"]["template"].take();
    let known = json!({ "spec": { "regionServer": { "slave_replicas": 0 } }, "status": { "specChecksum": "a" } });
    objects.merge(CLUSTER_PATH, &known).unwrap();
    assert_eq!((converge().unwrap().as_str(), count()), (KIND, json!(3)));
    objects.reconcile();
    objects.merge(&path(replicas), &json!({ "metadata": { "uid": "u" }, "spec": { "replicas": 3 } })).unwrap();
    assert_eq!(converge().unwrap(), replicas);
    assert_eq!(template(replicas)["spec"]["tolerations"], json!(services::tolerations()));

    for name in [replicas].into_iter().chain(services::replicated().map(|service| service.deployment)) {
        assert_eq!(converge().unwrap(), name);
        objects.roll_out(name);
    }
    assert_eq!(converge().unwrap(), "default-cloudpods-apigateway");
    assert_eq!(template("default-cloudpods-apigateway")["metadata"]["annotations"]["quorate.dev/read-replicas"], "u");
    assert_eq!(converge(), None);

    Cloudpods.prepare(&self::release("4.0.3", "4.0.2"), &objects).unwrap();
    let (is_paused, region) = (|| objects.at(&path(replicas))["spec"]["paused"] == true, "default-cloudpods-region");
    assert!(!is_paused());
    Cloudpods.prepare(&release, &objects).unwrap();
    objects.merge(CLUSTER_PATH, &json!({ "spec": { "version": "v4.0.3" } })).unwrap();
    assert_eq!(converge().unwrap(), region);
    objects.reconcile();
    assert!(converge().unwrap() == region && is_paused());
    objects.roll_out(region);
    assert_eq!((converge(), is_paused(), count()), (None, false, json!(3)));
    let needs_region = |version| Cloudpods.login_needs("default-cloudpods-region", Some(version));
    assert!(needs_region(Version(3, 11, 14)) && !needs_region(Version(4, 0, 3)));
}

#[test]
fn etcd_pods_are_deleted_only_if_their_quorum_cannot_return() {
    let pod = |name: &str, patch: Value| {
        let mut pod = json!({ "metadata": { "name": name }, "status": { "phase": "Running" } });
        overlay(&mut pod, &patch);
        pod
    };
    let running = |name| pod(name, json!({}));
    let (failed, evicted) =
        (json!({ "status": { "phase": "Failed" } }), json!({ "metadata": { "deletionTimestamp": "t" } }));
    let persistent = json!({ "spec": { "volumes": [{ "persistentVolumeClaim": {} }] } });
    for (phase, size, pods, expected) in [
        ("Running", 3, vec![running("a")], "a"),
        ("Running", 2, vec![running("a")], "a"),
        ("Running", 3, vec![running("a"), pod("b", failed), pod("c", evicted)], "a"),
        ("Running", 3, vec![running("a"), running("b")], ""),
        ("Running", 1, vec![running("seed")], ""),
        ("Creating", 3, vec![running("seed")], ""),
        ("Running", 3, vec![pod("a", persistent)], ""),
    ] {
        let (objects, status) = (FakeKubernetes::default(), json!({ "phase": phase, "size": size }));
        assert_eq!(Cloudpods.stuck_pods(&objects), Ok(vec![]));
        objects.merge(CLUSTER_PATH, &json!({ "status": { "etcd": status } })).unwrap();
        objects.merge(&etcd::pods_path(), &json!({ "items": pods })).unwrap();
        assert_eq!(Cloudpods.stuck_pods(&objects).unwrap().concat(), expected, "{pods:?}");
    }
}

#[test]
fn an_upgrade_that_skips_a_minor_version_is_refused() {
    let allowed = |from, to| Cloudpods.check_upgrade(from, to).is_ok();
    assert!(allowed(Version(3, 11, 9), Version(3, 11, 14)) && allowed(Version(3, 11, 9), Version(4, 0, 3)));
    assert!(!allowed(Version(3, 11, 9), Version(4, 1, 0)) && !allowed(Version(3, 10, 9), Version(4, 0, 3)));
}

#[test]
fn create_accounts_leaves_an_active_admin_account_unchanged() {
    let (objects, ok, missing) = (FakeKubernetes::installed(), (200, Value::Null), (404, Value::Null));
    let create = |answers: &[_]| {
        let accounts = [account("admin"), account("monitor")];
        let (result, sent) =
            with_fake_http(answers, |http| api::create_accounts(&accounts[0], &accounts[1], &objects, http));
        result.unwrap();
        assert!(sent[0].body.as_ref().unwrap().contains("boot") && sent[1].headers["x-auth-token"] == "t");
        request_lines(&sent[1..], "https://10.96.0.5:30500/v3/").join(", ")
    };
    assert_eq!(
        create(&[&ok, &missing, &ok, &ok, &missing, &ok, &ok].map(Clone::clone)),
        "GET users/admin, POST users, POST users/admin/join, GET users/monitor, POST users, PATCH users/monitor"
    );
    for user in [json!({ "project_count": 1 }), json!({ "project_count": 0, "last_active_at": "2027" })] {
        let found = (200, json!({ "user": user }));
        assert_eq!(
            create(&[&ok, &found, &ok, &ok].map(Clone::clone)),
            "GET users/admin, GET users/monitor, PATCH users/monitor"
        );
    }
}

#[test]
fn a_login_session_writes_and_reads_back_a_test_value() {
    let (url, status) = ("https://c", |status: u16| (status, json!({ "value": "a1" })));
    let (read, sent) = with_fake_http(&[200, 200, 404, 404, 200, 200, 200].map(status), |http| {
        let session = Cloudpods.log_in(http, url, &account("monitor")).unwrap();
        let before = Cloudpods.read(http, url, &session).unwrap();
        Cloudpods.write(http, url, &session, "a1").unwrap();
        let after = Cloudpods.read(http, url, &session).unwrap();
        Cloudpods.log_out(http, url, &session).unwrap();
        [before, after]
    });
    assert_eq!(read, [None, Some("a1".to_owned())]);
    let expected = ["PUT parameters/quorate", "POST parameters", "GET parameters/quorate", "POST auth/logout"];
    assert_eq!(request_lines(&sent[3..], "https://c/api/v1/"), expected);
    assert!(sent[0].body.as_ref().unwrap().contains("c2VjcmV0") && sent[1].headers["cookie"] == "yunionauth=c");

    for answers in [[401, 200], [200, 502]] {
        let (failed, _) =
            with_fake_http(&answers.map(status), |http| Cloudpods.log_in(http, url, &account("monitor")).err());
        assert_eq!(failed.unwrap().code, "platform-response");
    }
}
