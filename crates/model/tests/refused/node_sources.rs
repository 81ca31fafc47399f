//! Upstream releases and registries of Kubernetes nodes.

use model::Version;

use crate::refused::findings;

fn file(keys: &str) -> String {
    include_str!("../fixtures/kubernetes-packages.yaml").replace("1.29.4", &format!("1.29.4, {keys}"))
}

fn problems(keys: &str) -> String {
    findings(&file(keys)).iter().filter_map(|finding| Some(finding.split_once(' ')?.1)).collect::<Vec<_>>().join("; ")
}

#[test]
fn upstream_versions_are_complete_and_supported() {
    for (keys, expected) in [
        ("{ etcd: v3.6.5, from: /srv/mirror }", ""),
        ("{ containerd: 2.3.4, runc: 1.4.1, cniPlugins: 1.9.1 }", ""),
        ("{ etcd: 3.5 }", "kubernetes-upstream key=etcd value=3.5"),
        ("{ etcd: 3.4.37 }", "kubernetes-upstream key=etcd value=3.4.37"),
        ("{ etcd: 3.7.1 }", "kubernetes-upstream key=etcd value=3.7.1"),
        ("{ containerd: 1.6.39, runc: 1.4.1, cniPlugins: 1.9.1 }", "kubernetes-upstream key=containerd value=1.6.39"),
        ("{ from: 'http://a.example.com' }", "kubernetes-upstream key=from value=http://a.example.com"),
        ("{ from: 'https://me:hunter2@a.example.com' }", "kubernetes-upstream key=from value=***@a.example.com"),
        ("{ containerd: 2.1.9 }", "kubernetes-upstream-partial missing=runc, cniPlugins"),
        ("{ etcd: 3.5.30 }, etcd: shared", "kubernetes-upstream-shared"),
    ] {
        assert_eq!(problems(&format!("upstream: {keys}")).trim(), expected, "{keys}");
    }
    let upstream = model::parse(&file("upstream: { etcd: v3.6.5 }")).unwrap().kubernetes.unwrap().upstream;
    assert_eq!((upstream.etcd, upstream.runtime), (Some(Version(3, 6, 5)), None));
}

#[test]
fn invalid_and_duplicate_image_registries_are_refused() {
    let account =
        |user: &str| format!("{{ address: a.io, account: {{ user: '{user}', passwordFrom: {{ env: P }} }} }}");
    for (entries, why) in [
        ("{ address: 'https://a.io' }", "address"),
        ("{ address: a.io/team }", "address"),
        ("{ address: 'me:hunter2@a.io' }", "address"),
        ("{ address: a.io }, { address: A.io }", "twice"),
        ("{ address: a.io, plainHttp: true, caFile: /ca.crt }", "transport"),
        (&account("me:hunter2"), "user"),
    ] {
        let found = problems(&format!("registries: [{entries}]"));
        assert!(found.starts_with("kubernetes-registry ") && found.ends_with(&format!("why={why}")), "{found}");
    }
    assert_eq!(
        problems(&format!("registries: [{}, {{ address: '10.0.0.9:5000', plainHttp: true }}]", account("robot$a"))),
        ""
    );
}
