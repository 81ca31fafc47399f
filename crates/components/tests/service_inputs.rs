//! Services with uploaded files, gRPC routes and TLS to their servers.

use components::{HostFacts, uploads};
use model::{Cluster, Listing, SourceContents, SourceEntry};
use serde_json::{Value, json};
use wire::upload::{Entry, Upload};
use wire::{Fact, FactQuery, Facts, Resource};

fn cluster(service: &str) -> Cluster {
    let file = "
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  networks: [{ name: lan, cidr: 10.88.0.0/24 }]
  hosts: [{ name: a, address: 10.88.0.11, roles: [control, gateway] }]
  endpoints: [{ name: platform, vip: 10.88.0.100 }]
";
    model::parse(&format!("{file}  services: [{{ name: web, role: control, {service} }}]\n")).unwrap()
}

fn desired(component: &str, cluster: &Cluster, facts: &Facts) -> Vec<Resource> {
    components::by_id(component).unwrap().desired(HostFacts { cluster, host: &cluster.hosts[0], facts })
}

/// Names that end in a slash are directories, and `run` is executable.
fn listing(names: &[&str]) -> Listing {
    let entry = |name: &&str| match name.strip_suffix('/') {
        Some(directory) => (directory.to_owned(), SourceEntry::Directory),
        None => ((*name).to_owned(), SourceEntry::File { sha256: "a".repeat(64), size: 1, executable: *name == "run" }),
    };
    Listing(names.iter().map(entry).collect())
}

fn local(names: &[&str]) -> SourceContents {
    SourceContents::Local { root: "dist".into(), listing: listing(names) }
}

fn cluster_with_uploads(files: &str, contents: &SourceContents) -> Cluster {
    let mut cluster = cluster(&format!("run: {{ command: [/opt/run], files: {{ {files} }} }}"));
    cluster.services[0].run.as_mut().unwrap().sources.values_mut().for_each(|it| it.contents = contents.clone());
    cluster
}

/// A host that has these names under `/opt`.
fn facts_with_files(names: &[&str]) -> Facts {
    let index = json!({ "/opt": listing(names) }).to_string();
    let answers = [(FactQuery::from(uploads::index_query("web")).key(), Fact::File(Some(index)))].into();
    Facts { answers, ..Facts::default() }
}

#[test]
fn private_uploads_are_listed_from_the_host_index_without_the_local_source() {
    for (private, names, expected) in [
        (true, &["/", "a", "keys/", "keys/b"][..], &["/opt/a", "/opt/keys/b"][..]),
        (true, &[""][..], &["/opt"][..]),
        (false, &["/", "a"][..], &[][..]),
    ] {
        let cluster =
            cluster_with_uploads(&format!("/opt: {{ source: dist, private: {private} }}"), &SourceContents::Unknown);
        let files = uploads::private_files(&facts_with_files(names), &cluster.services[0]);
        assert_eq!(Vec::from_iter(files.iter().map(|(_, path)| path.to_str().unwrap())), expected);
    }
}

#[test]
fn uploads_come_from_the_local_source_or_else_from_the_deployed_files() {
    const SOURCE: &str = "/opt: { source: dist }";
    let show = |resource| {
        let Resource::Upload(Upload { path, entry, touches }) = resource else { return None };
        assert_eq!(touches.is_empty(), entry == Entry::Directory);
        let name = path.file_name()?.to_str()?;
        Some(match entry {
            Entry::Directory => format!("{name}/"),
            Entry::File { group, mode, .. } => format!("{name}:{group}:{mode:o}"),
            Entry::Removed => format!("-{name}"),
            Entry::Index(_) => "index".to_owned(),
        })
    };
    let (new, old, peer) =
        (Facts::default(), facts_with_files(&["/", "old"]), SourceContents::Deployed(listing(&["/", "peer"])));
    for (files, contents, facts, expected) in [
        (SOURCE, &local(&["/", "a", "run"]), &new, "opt/ a:root:644 run:root:755 index"),
        (SOURCE, &local(&[""]), &new, "opt:root:644 index"),
        ("/opt: { source: dist, private: true }", &local(&["/", "run"]), &new, "opt/ run:svc-web:750 index"),
        (SOURCE, &local(&["/", "a"]), &old, "-old opt/ a:root:644 index"),
        ("/opt: { source: dist }, /opt/old: inline", &local(&["/"]), &old, "opt/ index"),
        ("", &SourceContents::Unknown, &old, "-old -uploads.json"),
        ("", &SourceContents::Unknown, &new, ""),
        (SOURCE, &peer, &old, "opt/ old:root:644 index"),
        (SOURCE, &peer, &new, "opt/ peer:root:644 index"),
        (SOURCE, &SourceContents::Unknown, &old, "opt/ old:root:644 index"),
        (SOURCE, &SourceContents::Unknown, &facts_with_files(&["/", "../etc/passwd"]), ""),
    ] {
        let resources = desired(components::SERVICE, &cluster_with_uploads(files, contents), facts);
        assert_eq!(resources.into_iter().filter_map(show).collect::<Vec<_>>().join(" "), expected, "{files}");
    }
}

#[test]
fn conflicting_upload_paths_are_detected() {
    let cluster = cluster_with_uploads("/opt: { source: dist }, /opt/a: inline", &local(&["/", "a"]));
    assert_eq!(components::service_clash(&cluster).unwrap().1.args["what"], "/opt/a");
    assert_eq!(
        uploads::path_with_changed_type(&facts_with_files(&["/", "a/"]), &cluster.services[0]),
        Some("/opt/a".into())
    );
    assert_eq!(uploads::path_with_changed_type(&facts_with_files(&["/", "a", "b/"]), &cluster.services[0]), None);
}

fn content(component: &str, cluster: &Cluster, name: &str) -> String {
    let text = |resource| match resource {
        Resource::File { path, content, .. } if path.ends_with(name) => Some(content),
        _ => None,
    };
    desired(component, cluster, &Facts::default()).into_iter().find_map(text).unwrap()
}

#[test]
fn the_health_check_uses_the_protocol_of_the_gateways() {
    let session = |tls: Value, exchange: Value| json!({ "session": { "address": "10.88.0.11:81", "tls": tls, "exchange": exchange } });
    let system = || json!({ "serverName": "a.cn", "trust": "system" });
    let secured = "publish: [{ port: 81, hosts: [a.cn], backendTls: {} }]";
    for (service, expected) in [
        ("publish: [{ port: 81 }]", json!({ "tcp": "10.88.0.11:81" })),
        ("publish: [{ port: 81, protocol: grpc }]", session(Value::Null, json!("ping"))),
        (
            "ports: [81], health: { grpc: a.B }",
            session(Value::Null, json!({ "grpc": { "service": "a.B", "host": null } })),
        ),
        (secured, session(system(), json!("handshake"))),
        (
            &format!("{secured}, health: {{ http: / }}"),
            session(system(), json!({ "http": { "path": "/", "host": "a.cn" } })),
        ),
        (
            &format!("{secured}, health: {{ port: 82 }}"),
            json!({ "all": [{ "tcp": "10.88.0.11:82" }, session(system(), json!("handshake"))] }),
        ),
    ] {
        let spec: Value = serde_json::from_str(&content(components::SERVICE, &cluster(service), "web.json")).unwrap();
        assert_eq!(spec["check"], expected, "{service}");
    }
}

#[test]
fn grpc_routes_come_first_and_every_backend_has_its_tls_and_h2_options() {
    let routes =
        "{ port: 81, hosts: [a.cn], backendTls: {} }, { port: 82, protocol: grpc, backendTls: { verify: false } }";
    let configuration = content("gateway", &cluster(&format!("publish: [{routes}]")), "haproxy.cfg");
    let lines = |text: &str| configuration.lines().filter(|line| line.contains(text)).collect::<Vec<_>>();
    let choices = lines("use_backend");
    assert!(choices[0].contains("web.2 if { req.hdr(content-type)") && choices[1].contains("web.1 if"), "{choices:?}");
    let verified =
        ":81 ssl ssl-min-ver TLSv1.2 verify required ca-file /etc/ssl/certs/ca-certificates.crt sni str(a.cn)";
    assert_eq!((lines(":81 ").len(), lines(verified).len()), (3, 3), "{configuration}");
    assert_eq!(lines(":82 ssl ssl-min-ver TLSv1.2 verify none no-check-ssl alpn h2 proto h2 ").len(), 2);
}
