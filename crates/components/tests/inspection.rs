//! How `status` evaluates an installed platform's files, commands and HTTP endpoints.

use std::collections::BTreeMap;

use components::ClusterFacts;
use components::inspection::{self, region};
use model::{Cluster, HostName};
use serde_json::json;
use wire::database::external::Rows;
use wire::{Fact, FactQuery, Facts};

const CLOUDPODS: &str = include_str!("../../../examples/cloudpods-3.yaml");
const RAINBOND: &str = include_str!("../../../examples/rainbond-5.1-shared.yaml");
const RANCHER: &str = include_str!("../../../examples/rancher-1.6.yaml");
const DCE: &str = include_str!("../../../examples/dce-5.yaml");

/// Mock answers: the host or `*`, a substring of the query, and the answer. The first match wins. Failures begin with
/// `!`, and HTTP answers with their status.
type MockAnswers<'w> = [(&'w str, &'w str, &'w str)];

fn answer(mocks: &MockAnswers<'_>, host: &HostName, query: &FactQuery) -> Fact {
    let matches = |(on, part, _): &&(&str, &str, &str)| ["*", host.as_str()].contains(on) && query.key().contains(part);
    let found = mocks.iter().find(matches).map(|(.., answer)| (*answer).to_owned());
    let output = found.clone().ok_or_else(|| "refused".to_owned()).and_then(|text| match text.strip_prefix('!') {
        Some(error) => Err(error.to_owned()),
        None => Ok(text),
    });
    match query {
        FactQuery::Exists(_) => Fact::Exists(found.is_some()),
        FactQuery::File(_) => Fact::File(found),
        FactQuery::Printed { .. } => Fact::Printed(output),
        FactQuery::Page(_) => Fact::Page(output.map(|text| (text[..3].parse().unwrap(), text[3..].trim().to_owned()))),
        other => panic!("{other:?}"),
    }
}

/// One line per check with its healthy and total counts, followed by its notes.
fn inspect(file: &str, mocks: &MockAnswers<'_>) -> Vec<String> {
    let cluster = &model::parse(file).unwrap();
    let mut facts: BTreeMap<HostName, Facts> = BTreeMap::new();
    for round in 0..2 {
        let before = facts.clone();
        for host in &cluster.hosts {
            let view = ClusterFacts { cluster, facts: &before, recover_with: None };
            let queries =
                if round == 0 { inspection::discovery_queries(cluster, host) } else { inspection::queries(view, host) };
            let answers = queries.iter().map(|query| (query.key(), answer(mocks, &host.name, query)));
            facts.entry(host.name.clone()).or_default().answers.extend(answers);
        }
    }
    let lines = |check: inspection::Check| {
        let notes = check.notes.into_iter().map(|(host, note)| format!("{host} {note}"));
        std::iter::once(format!("{} {}/{}", check.check, check.healthy, check.total))
            .chain(check.outage.map(|(_, why)| why.code))
            .chain(notes)
    };
    inspection::checks(ClusterFacts { cluster, facts: &facts, recover_with: None })
        .into_iter()
        .flat_map(lines)
        .collect()
}

fn nodes(ready: &[&str]) -> String {
    let node = |(n, ready): (usize, &&str)| {
        let conditions = json!([{ "type": "DiskPressure", "status": "False" }, { "type": "Ready", "status": ready, "message": "said\u{1b}" }]);
        let addresses = json!([{ "type": "InternalIP", "address": format!("10.88.0.1{}", n + 1) }]);
        json!({ "metadata": { "name": format!("k{n}") }, "status": { "addresses": addresses, "conditions": conditions } })
    };
    json!({ "metadata": { "resourceVersion": "7" }, "items": ready.iter().enumerate().map(node).collect::<Vec<_>>() })
        .to_string()
}

#[test]
fn an_uninstalled_platform_has_no_checks() {
    for file in [CLOUDPODS, RAINBOND, RANCHER, DCE] {
        assert_eq!(inspect(file, &[("*", "exists:/usr/", ""), ("*", "page:", "404")]), [""; 0]);
    }
    assert_eq!(inspect(RANCHER, &[("*", "page:", "200 somebody else")]), [""; 0]);
}

#[test]
fn cloudpods_nodes_http_endpoints_and_kubelet_addresses_are_checked() {
    let (healthy, unhealthy) = (nodes(&["True"; 3]), nodes(&["True", "Unknown"]));
    let installed = [
        ("*", "exists:/etc/kubernetes/", ""),
        ("*", "exists:/usr/bin/kubectl", ""),
        ("*", "get --raw", &*healthy),
        ("*", "sed", "https://10.88.0.100:6443\n"),
        ("*", "page:https://10.88.0.100/api/v1/auth/regions", r#"200 {"regions":["region0"]}"#),
    ];
    assert_eq!(inspect(CLOUDPODS, &installed), ["api 3/3", "nodes 3/3", "pages 1/1", "addresses 3/3"]);
    let static_page = inspect(CLOUDPODS, &[&[("*", "page:", "200 <!DOCTYPE html>")], &installed[..]].concat());
    assert_eq!(static_page[2], "pages 0/1");
    let all_fail = |output| inspect(CLOUDPODS, &[&[("*", "get --raw", output)], &installed[..]].concat());
    assert_eq!(all_fail("!")[..2], ["api 0/3", "platform-api-down"]);
    assert_eq!(all_fail("!Forbidden")[..2], ["api 0/3", "node1 platform-program-fails program=kubectl said=Forbidden"]);
    let wrong = [
        ("node1", "get --raw", "!"),
        ("*", "get --raw", &*unhealthy),
        ("node3", "file:/etc/hosts", "10.88.0.12 x # api\n10.88.0.11 api\n"),
        ("node3", "sed", "https://api:6443\n"),
        ("*", "sed", "https://10.88.0.12:6443\n"),
        ("*", "page:", "502"),
    ];
    let tied = "platform-kubelet-tied instead=https://10.88.0.100:6443 path=/etc/kubernetes/kubelet.conf";
    let expected = [
        "api 2/3",
        "node1 platform-api-silent",
        "nodes 1/3",
        "node2 platform-node-unready said=said",
        "node3 platform-node-missing",
        "pages 0/1",
        "node1 platform-page-status status=502 url=https://10.88.0.100/api/v1/auth/regions",
        "addresses 1/3",
        &format!("node1 {tied} to=node2"),
        &format!("node3 {tied} to=node1"),
    ];
    assert_eq!(inspect(CLOUDPODS, &[&wrong[..], &installed].concat()), expected);
}

#[test]
fn grctl_output_and_etcd_endpoint_lists_are_checked() {
    let tables = |api: &str, status: &str| {
        format!(
            "CPU\t3/48\n+--+\n| Service | HealthyQuantity/Total | Message |\n| \x1b[0;33;33mClusterStatus\x1b[0m | \x1b[0;32;32mhealthy\x1b[0m | |\n\
             | rbd-api | {api} |\n+--+\n| Uid | IP | HostName | NodeRole | Status |\n| 9-a | 10.88.0.12 | m2 | manage | \x1b[0;32;32m {status} \x1b[0m |\n"
        )
    };
    let (healthy, unhealthy) =
        (tables("\x1b[0;32;32m3/3 \x1b[0m |", "running"), tables(" 2/3 | m2:refused/", "running(unhealth)"));
    let all = "http://10.88.0.11:2379,http://10.88.0.12:2379,http://10.88.0.13:2379";
    let node = format!("# --etcd=old\nNODE_OPTS=\"--etcd-timeout=3 --etcd=\"{all}\" --hostIP=10.88.0.11\"\n");
    let installed = [
        ("*", "exists:/opt/rainbond/", ""),
        ("*", "exists:/usr/local/bin/grctl", ""),
        ("*", "grctl cluster", &*healthy),
        ("manage1", "start-node.sh", &*node),
        ("manage1", "10-calico.conf", "{ \"etcd_endpoints\": \"http://127.0.0.1:2379\" }"),
        ("manage1", "file:/etc/hosts", "10.88.0.100 goodrain.me\n"),
    ];
    assert_eq!(inspect(RAINBOND, &installed), ["api 0/0", "grctl 3/3", "addresses 3/3"]);
    let wrong = [
        ("manage1", "grctl cluster", "The current cluster api server is not working properly."),
        ("*", "grctl cluster", &*unhealthy),
        ("manage2", "start-etcd-proxy.sh", "grpc-proxy start \\\n--endpoints=http://10.88.0.11:2379 \\\n"),
        (
            "manage2",
            "10-calico.conf",
            "\"etcd_endpoints\": \"http://10.88.0.11:2379,10.88.0.12:2379,10.88.0.13:2379\",",
        ),
        (
            "manage2",
            "file:/etc/hosts",
            "10.88.0.11 goodrain.me repo.goodrain.me\n10.88.0.100 goodrain.me lang.goodrain.me\n",
        ),
    ];
    insta::assert_snapshot!(inspect(RAINBOND, &[&wrong[..], &installed].concat()).join("\n"));
}

#[test]
fn each_server_of_rancher_is_pinged() {
    let cluster = model::parse(RANCHER).unwrap();
    let servers = cluster.with_role(model::Role::Control);
    let url = format!("http://{}:8080/ping", servers[0].address);
    let output = inspect(RANCHER, &[("*", &url, "200 pong")]);
    assert_eq!(output[0], format!("pages 1/{}", servers.len()));
    assert!(output[1].starts_with(&format!("{} platform-page-silent", servers[1].name)), "{output:?}");
}

#[test]
fn dce_bootstrap_services_and_name_resolution_are_checked() {
    let file = DCE.replace("vip: 10.88.0.102, names: [bootstrap.example.com]", "dns: { name: seed.example.com }");
    let mocks = [
        ("*", "page:http://10.88.0.11:8081/", "503"),
        ("*", "/v2/", "401"),
        ("*", "page:http:", "200"),
        ("node1", "getent", "10.88.0.11 STREAM seed.example.com\n"),
        ("node2", "getent", "!"),
        ("node3", "file:/etc/hosts", "10.88.0.14 SEED.example.com\n"),
        ("*", "getent", "10.88.0.14 STREAM seed.example.com\n"),
    ];
    let args = "address=10.88.0.14 name=seed.example.com";
    let expected = [
        "sources 8/9",
        "node1 platform-page-status status=503 url=http://10.88.0.11:8081/health",
        "name 1/4",
        &format!("node1 platform-name-standby {args}"),
        &format!("node2 platform-name-unknown {args}"),
        &format!("node3 platform-name-pinned {args}"),
    ];
    assert_eq!(inspect(&file, &mocks), expected);
    let unserved = [&[("*", "page:https://seed.example.com", "500")], &mocks[..]].concat();
    assert_eq!(inspect(&file, &unserved)[..2], ["sources 7/9", "platform-sources-down"]);
    let unknown = [&[("*", "page:https://seed.example.com", "404")], &mocks[..]].concat();
    assert!(!inspect(&file, &unknown).contains(&"platform-sources-down".to_owned()));
}

#[test]
fn a_static_coredns_entry_for_the_bootstrap_name_is_reported() {
    let by_dns = |file: &str| {
        file.replace("vip: 10.88.0.102, names: [bootstrap.example.com]", "dns: { name: seed.example.com }")
    };
    let own = by_dns(include_str!("../../../examples/offline.yaml")).replace(
        "  endpoints:\n",
        "  platform: { kind: kubernetes, version: 1.34.3 }\n  endpoints:\n    - { name: control, vip: 10.88.0.100 }\n",
    );
    assert!(inspection::applies_to(&model::parse(&own).unwrap()));
    let pinned = ["coredns 0/1", "node1 platform-name-in-coredns name=seed.example.com"];
    let cases: [(&str, &[&str]); 4] = [
        ("hosts {\n  10.88.0.11 other SEED.example.com\n}", &pinned),
        ("answer \"seed.example.com. 60 IN A 10.88.0.11\"", &pinned),
        ("# 10.88.0.11 seed.example.com\n10.88.0.11 my.seed.example.com", &["coredns 1/1"]),
        ("seed.example.com:53 {\n  forward seed.example.com 10.88.0.11\n}", &["coredns 1/1"]),
    ];
    for (corefile, expected) in cases {
        let settings = json!({ "data": { "Corefile": corefile } }).to_string();
        let mocks = [
            ("*", "configmaps/coredns", settings.as_str()),
            ("*", "exists:/etc/kubernetes", ""),
            ("*", "exists:/usr/bin", ""),
        ];
        assert_eq!(inspect(&own, &mocks), expected, "{corefile}");
        let dce_output = inspect(&by_dns(DCE), &mocks);
        assert!(expected.iter().all(|line| dce_output.iter().any(|seen| seen == line)), "{dce_output:?}");
    }
}

#[test]
fn the_suggested_region_sql_replaces_only_this_clusters_host_addresses() {
    let cluster: Cluster = model::parse(RAINBOND).unwrap();
    let rows = [
        ["it's? \\", "https://region.goodrain.me:8443", "ws://10.88.0.11:6060", "10.88.0.11"],
        ["other", "https://10.88.0.111:8443", "ws://10.99.0.11:6060", ""],
    ];
    let listed = Rows { rows: rows.map(|row| row.map(str::to_owned).into()).into(), changed: 0 };
    let statements: Vec<_> =
        region::single_host_regions(&cluster, &listed).iter().map(|tied| tied.note("").args["lines"].clone()).collect();
    let expected = "UPDATE console.region_info SET wsurl = 'ws://10.88.0.100:6060', tcpdomain = '10.88.0.100' \
                    WHERE region_name = 'it''s? \\\\' AND wsurl = 'ws://10.88.0.11:6060' AND tcpdomain = '10.88.0.11';";
    assert_eq!(statements, [expected]);
    let check = region::check(&cluster, &"manage1".into(), Ok(&listed)).unwrap();
    assert_eq!((check.healthy, check.total), (1, 2));
}
