//! The responses and objects follow the source of Rainbond 5.17.3 and 6.9.3.

use std::cell::RefCell;
use std::collections::BTreeMap;

use secret::Secret;
use serde_json::json;
use wire::platform::{HttpRequest, HttpResponse};

use super::Rainbond::{V5, V6};
use super::*;

const FILE: &str = "
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  ssh: { user: root }
  networks: [{ name: lan, cidr: 10.88.0.0/24 }]
  hosts:
    - { name: node1, address: 10.88.0.11, roles: [control, gateway, compute, build, database, storage] }
    - { name: node2, address: 10.88.0.12, roles: [control, gateway, compute, build, database, storage] }
    - { name: node3, address: 10.88.0.13, roles: [control, gateway, compute, build, database, storage] }
  endpoints:
    - { name: platform, vip: 10.88.0.100, portsBy: platform, ports: [80, 443, 6060, 7070, 8443] }
    - { name: database, vip: 10.88.0.101 }
    - { name: control, vip: 10.88.0.102 }
  database: { replication: {}, schemas: [{ name: console }, { name: region }] }
  storage: { glusterfs: {} }
  platform: { kind: rainbond, version: 6.9.3, kubernetes: 1.27.16, storageClass: shared, install: {} }
";
const URL: &str = "http://10.88.0.100:7070";
const VERSION_5: (&str, &str) = ("6.9.3", "5.17.3");
const NO_STORAGE_CLASS: (&str, &str) = ("storageClass: shared, ", "");
const EXTERNAL_REGISTRY: (&str, &str) = (
    "  storage:",
    "  services: [{ name: hub, external: { address: hub.example.com }, capability: artifacts }]\n  storage:",
);

fn cluster(changes: &[(&str, &str)]) -> Cluster {
    model::parse(&changes.iter().fold(FILE.to_owned(), |file, (old, new)| file.replace(old, new))).unwrap()
}

fn release(changes: &[(&str, &str)]) -> Result<Release, Note> {
    crate::release::preview(&cluster(changes))
}

#[test]
fn the_built_in_registry_uses_the_vip_and_a_shared_volume() {
    type Case<'a> = (&'a [(&'a str, &'a str)], bool, &'a [&'a str], usize);
    let cases: [Case<'_>; 5] = [
        (&[], true, &["rbd-app-ui-data", "rbd-hub"], 0),
        (&[EXTERNAL_REGISTRY], false, &["rbd-app-ui-data"], 0),
        (&[NO_STORAGE_CLASS], true, &[], 0),
        (&[VERSION_5], true, &[], 1),
        (&[VERSION_5, EXTERNAL_REGISTRY], false, &[], 0),
    ];
    for (changes, is_built_in, claims, routes) in cases {
        let (cluster, release) = (cluster(changes), release(changes).unwrap());
        let first = &release.values["Cluster"]["nodesForGateway"][0];
        assert_eq!(first["internalIP"], if is_built_in { "10.88.0.100" } else { "10.88.0.11" }, "{changes:?}");
        assert_eq!(cluster.endpoint(model::PLATFORM).unwrap().names == ["goodrain.me"], is_built_in);
        assert_eq!(cluster.kubernetes.unwrap().mirrors.contains_key("goodrain.me"), is_built_in);
        let kubernetes =
            MockKubernetes { objects: [("rainbondclusters", json!({}))].into(), ..MockKubernetes::default() };
        V6.prepare(&release, &kubernetes).unwrap();
        let created = kubernetes.sent.take();
        assert_eq!(Vec::from_iter(created.iter().map(|it| it["metadata"]["name"].as_str().unwrap())), claims);
        assert!(created.iter().all(|claim| claim["spec"]["accessModes"] == json!(["ReadWriteMany"])));
        assert_eq!((release.url.as_str(), release.objects.len()), (URL, routes));
    }
    assert_eq!(release(&[]).unwrap().values["operator"]["env"][4]["name"], "RBD_HUB_PASSWORD");
    assert!(cluster(&[(", install: {}", "")]).kubernetes.unwrap().mirrors.is_empty());
}

#[test]
fn all_rainbond_operator_pods_get_the_same_enterprise_id() {
    let release = release(&[NO_STORAGE_CLASS]).unwrap();
    let namespace = json!({ "metadata": { "uid": "0a-1b" } });
    let kubernetes = MockKubernetes { objects: [("namespaces", namespace)].into(), ..MockKubernetes::default() };
    V6.prepare(&release, &kubernetes).unwrap();
    let [created] = &kubernetes.sent.take()[..] else { panic!("one ConfigMap") };
    let variable = items(&release.values["operator"]["env"]).find(|it| it["name"] == "ENTERPRISE_ID").unwrap();
    let source = &variable["valueFrom"]["configMapKeyRef"];
    assert_eq!((&source["name"], &source["optional"]), (&created["metadata"]["name"], &json!(true)));
    assert_eq!(created["data"][source["key"].as_str().unwrap()], "0a1b");
}

#[test]
fn an_air_gapped_console_does_not_contact_the_vendor() {
    let pair = [
        ("10.88.0.11, roles: [", "10.88.0.11, roles: [bootstrap, "),
        (
            "  endpoints:",
            "  endpoints:\n    - { name: bootstrap, host: node1, ports: [5443], names: [pair.example.com] }",
        ),
        ("  storage:", "  bootstrap: { signer: pending }\n  storage:"),
    ];
    let switches = |changes| {
        let environment = release(changes).unwrap().values["Component"]["rbd_app_ui"]["env"].clone();
        Vec::from_iter(items(&environment).filter(|it| it["value"] == "true").map(|it| it["name"].clone()))
    };
    assert_eq!(switches(&pair), ["DISABLE_DEFAULT_APP_MARKET", "RAINBOND_TELEMETRY_DISABLED"]);
    assert!(switches(&[]).is_empty());
}

#[test]
fn unsupported_versions_and_missing_storage_classes_are_refused() {
    let own_class =
        ("install: {}", "install: { values: { Cluster: { RWX: { config: { storageClassName: ceph } } } } }");
    let cases: [(&[_], _); 4] = [
        (&[VERSION_5, NO_STORAGE_CLASS], Some("rainbond-install-storage")),
        (&[VERSION_5, NO_STORAGE_CLASS, own_class], None),
        (&[("6.9.3", "5.17.1")], Some("rainbond-install-version")),
        (&[("6.9.3", "6.8.1")], Some("rainbond-install-version")),
    ];
    for (changes, expected) in cases {
        assert_eq!(release(changes).err().map(|note| note.code).as_deref(), expected, "{changes:?}");
    }
    assert_eq!(V6.check_upgrade(Version(5, 17, 3), Version(6, 9, 3)).unwrap_err().code, "rainbond-upgrade-major");
    assert_eq!(V6.check_upgrade(Version(6, 4, 0), Version(6, 9, 3)), Ok(()));
}

#[test]
fn console_and_registry_are_single_replica_without_a_storage_class() {
    assert_eq!(V6.single_parts(&cluster(&[])), ["local-path-provisioner", "minio", "rbd-monitor", "rbd-mq"]);
    assert_eq!(V6.single_parts(&cluster(&[NO_STORAGE_CLASS]))[4..], [CONSOLE, REGISTRY]);
}

#[test]
fn hidden_images_include_those_that_the_rainbond_operator_starts() {
    let component =
        |name, image| json!({ "kind": COMPONENT_KIND, "metadata": { "name": name }, "spec": { "image": image } });
    let objects = [
        component("rbd-gateway", "r/controller:1@r/apisix:2"),
        component("rbd-api", "r/api@sha256:00"),
        component("nfs-provisioner", "r/nfs:1"),
        json!({ "kind": CLUSTER_KIND, "spec": { "rainbondImageRepository": "r" } }),
    ];
    let images = V6.hidden_images(&release(&[]).unwrap(), &Vec::from_iter(&objects));
    assert_eq!(Vec::from_iter(images), ["r/alpine:3", "r/api@sha256:00", "r/apisix:2", "r/controller:1"]);
    let images = V5.hidden_images(&release(&[VERSION_5]).unwrap(), &[]);
    assert!(images.contains(&format!("{VENDOR_REPOSITORY}/rbd-init-probe:v5.17.3-release")));
}

/// A Kubernetes API that returns one object per kind, whatever name is requested.
#[derive(Default)]
struct MockKubernetes {
    objects: BTreeMap<&'static str, Value>,
    outputs: RefCell<Vec<&'static str>>,
    sent: RefCell<Vec<Value>>,
}

impl Kubernetes for MockKubernetes {
    fn get(&self, path: &str) -> Result<Option<Value>, Note> {
        Ok(self.objects.get(path.rsplit('/').nth(1).unwrap()).cloned())
    }

    fn merge(&self, path: &str, patch: &Value) -> Result<(), Note> {
        self.create(path, patch)
    }

    fn create(&self, _: &str, object: &Value) -> Result<(), Note> {
        self.sent.borrow_mut().push(object.clone());
        Ok(())
    }

    fn evict(&self, _: &Value) -> Result<bool, Note> {
        unreachable!("Rainbond's release moves no pod")
    }

    fn exec(&self, _: &str, _: &str, command: &[&str], input: &Secret) -> Result<String, Note> {
        assert!(input.expose().contains("p&ss") && !command.concat().contains("p&ss"));
        Ok(self.outputs.borrow_mut().remove(0).to_owned())
    }

    fn generate_ca(&self, _: &str) -> Result<(String, Secret), Note> {
        unreachable!("Rainbond needs no CA")
    }
}

#[test]
fn the_console_scales_to_two_once_ready_and_only_on_a_shared_volume() {
    let (image, scale) = ("r/rainbond:v6.9.5-release", json!({ "spec": { "replicas": 2 } }));
    let metadata = |generation| json!({ "annotations": { "quorate.dev/cluster-generation": generation } });
    for (generation, running, [replicas, available], mode, is_done, sent) in [
        ("2", image, [2, 2], "ReadWriteMany", false, Some(json!({ "metadata": metadata("3") }))),
        ("3", "r/rainbond:old", [2, 2], "ReadWriteMany", false, None),
        ("3", image, [1, 0], "ReadWriteMany", false, None),
        ("3", image, [1, 1], "ReadWriteMany", false, Some(scale)),
        ("3", image, [1, 1], "ReadWriteOnce", true, None),
        ("3", image, [2, 1], "ReadWriteMany", true, None),
    ] {
        let pod = json!({ "containers": [{ "image": running }], "volumes": [{ "persistentVolumeClaim": { "claimName": "a" } }] });
        let spec = json!({ "replicas": replicas, "template": { "spec": pod } });
        let objects = BTreeMap::from([
            ("rainbondclusters", json!({ "metadata": { "generation": 3 } })),
            ("rbdcomponents", json!({ "metadata": metadata(generation), "spec": { "image": image } })),
            ("deployments", json!({ "spec": spec, "status": { "availableReplicas": available } })),
            ("persistentvolumeclaims", json!({ "spec": { "accessModes": [mode] } })),
        ]);
        let kubernetes = MockKubernetes { objects, ..MockKubernetes::default() };
        let result = V6.converge(&release(&[]).unwrap(), &kubernetes);
        assert_eq!(
            (result.is_ok(), kubernetes.sent.take().pop()),
            (is_done, sent),
            "{running} {replicas} {available} {mode}"
        );
        assert_eq!(V6.installed_version(&Value::Null, &kubernetes), Ok(Some(Version(6, 9, 5))));
    }
}

fn account(user: &str) -> Account {
    Account { user: user.to_owned(), password: Secret::new("p&ss".to_owned()) }
}

/// Runs `action` against a console that expects these requests, as method, path and body, and gives these responses.
fn with_scripted_console<T>(script: &[(&str, Value)], action: impl FnOnce(Http<'_>) -> T) -> T {
    let script = RefCell::new(script.iter());
    let result = action(&|request: &HttpRequest| {
        let (expected, body) = script.borrow_mut().next().unwrap();
        let (path, sent) = (request.url.strip_prefix(URL).unwrap(), request.body.as_deref().unwrap_or_default());
        // The order of a JSON object's keys is not fixed.
        let sent = serde_json::from_str::<BTreeMap<String, Value>>(sent).map_or_else(
            |_| sent.to_owned(),
            |map| map.iter().map(|(key, value)| format!("{key}={value}")).collect::<Vec<_>>().join(" "),
        );
        assert_eq!(format!("{} {path} {sent}", request.method).trim_end(), *expected);
        let is_public = path.ends_with("login") || path.ends_with("register");
        assert_eq!(request.headers.get("authorization").map(String::as_str), (!is_public).then_some("GRJWT t"));
        Ok(HttpResponse { status: 200, headers: vec![], body: body.to_string() })
    });
    assert!(script.borrow_mut().next().is_none());
    result
}

fn success(data: &Value) -> Value {
    json!({ "code": 200, "msg": "success", "data": data })
}

#[test]
fn the_administrator_is_registered_only_on_a_new_platform() {
    let register = "POST /console/users/register user_name=admin&email=admin%40quorate.invalid\
                    &password=p%26ss&password_repeat=p%26ss&enter_name=Rainbond";
    let register = [(register, success(&Value::Null))];
    for (outputs, requests, is_done) in [
        (vec!["quorate: no users\n", "quorate: done\n"], &register[..], true),
        (vec!["12 objects imported automatically\nquorate: done\n"], &register[..0], true),
        (vec![""], &register[..0], false),
    ] {
        let kubernetes = MockKubernetes { outputs: RefCell::new(outputs), ..MockKubernetes::default() };
        let create =
            |http: Http<'_>| console::create_accounts(URL, [&account("admin"), &account("m")], &kubernetes, http);
        assert_eq!(with_scripted_console(requests, create).is_ok(), is_done);
    }
}

#[test]
fn a_session_creates_updates_and_reads_its_bookmark() {
    let list = "GET /console/enterprise/e1/user/favorite";
    let stored =
        |text| success(&json!({ "list": [{ "name": "quorate", "url": text, "favorite_id": 7, "custom_sort": 0 }] }));
    let update = r#"PUT /console/enterprise/e1/user/favorite/7 custom_sort=0 name="quorate" url="b""#;
    let script = [
        ("POST /console/users/login nick_name=m&password=p%26ss", success(&json!({ "bean": { "token": "t" } }))),
        ("GET /console/users/details", success(&json!({ "bean": { "user_id": 2, "enterprise_id": "e1" } }))),
        (list, success(&json!({ "list": [] }))),
        (r#"POST /console/enterprise/e1/user/favorite name="quorate" url="a""#, success(&Value::Null)),
        (list, stored("a")),
        (update, json!({ "code": 200, "msg": "fail" })),
        (list, stored("a")),
        (update, success(&Value::Null)),
        (list, stored("b")),
        ("GET /console/users/logout", json!({ "code": 200, "msg": "logout success" })),
    ];
    with_scripted_console(&script, |http| {
        let session = V6.log_in(http, URL, &account("m")).unwrap();
        V6.write(http, URL, &session, "a").unwrap();
        assert_eq!(V6.write(http, URL, &session, "b").unwrap_err().code, "rainbond-console-refused");
        V6.write(http, URL, &session, "b").unwrap();
        assert_eq!(V6.read(http, URL, &session), Ok(Some("b".to_owned())));
        V6.log_out(http, URL, &session).unwrap();
    });
}
