//! Hand-typed files yield the same cluster as a clean file, or a problem that points at the cause.

use crate::refused::{BASE, case, findings};

/// Applies the changes and expects the same cluster as from the unchanged file.
#[track_caller]
fn assert_equals_base(changes: &[(&str, &str)]) {
    let mut text = BASE.to_owned();
    for (from, to) in changes {
        assert!(text.contains(from), "{from:?}");
        text = text.replacen(from, to, 1);
    }
    assert_eq!(model::parse(&text), model::parse(BASE), "{text}");
}

#[test]
fn unambiguous_typos_are_accepted() {
    assert_equals_base(&[("name: node1", "name: node1\u{200b}")]);
    assert_equals_base(&[("address: 10.88.0.11", "address: \u{200e}10.88.0.11\u{a0}")]);
    assert_equals_base(&[("name: node1,", "name：node1，")]);
    assert_equals_base(&[("    - { name: node1", "    －　{ name: node1")]);
    assert_equals_base(&[("cidr: 10.88.0.0/24", "cidr: “10.88.0.0/24”")]);
    assert_equals_base(&[("[control, gateway, database]", "【control，gateway、database】")]);
    assert_equals_base(&[("  ssh: {", "\u{a0}\u{a0}ssh: {")]);
    assert_equals_base(&[("kind: Cluster", "kind: cluster")]);
    assert_equals_base(&[("apiVersion", "---\n# one cluster\n---\napiVersion")]);
    assert_equals_base(&[("galera: {} }\n", "galera: {} }\n---\n")]);
    assert_equals_base(&[("galera: {} }\n", "galera: {} }\r\n\u{1a}")]);
    let home = |path: &str| {
        let text = BASE.replace("{ user: root }", &format!("\n    keyFile: {path}"));
        model::parse(&text).map(|cluster| cluster.hosts[0].ssh.auth.clone())
    };
    for path in ["$HOME/.ssh/id", "${HOME}/.ssh/id", "～/.ssh/id", "“~/.ssh/id”", "~/.ssh/id\u{200b}"] {
        assert_eq!(home(path), home("~/.ssh/id"), "{path}");
    }
}

#[test]
fn yaml_typos_are_reported_at_their_position() {
    case(&[("  ssh: {", "\tssh: {")], &["5:1 yaml-tab"]);
    case(&[("  ssh: {", "　ssh: {")], &["5:1 odd-character character=wide-space code=U+3000 meant=space"]);
    case(&[("    - { name: node1", "    -{ name: node1")], &["8:5 yaml-hyphen"]);
    case(&[("user: root", r#"keyFile: "C:\Users\me\id""#)], &["5:22 yaml-backslash"]);
    case(&[("{ user: root }", r"%USERPROFILE%\id")], &["5:8 yaml-sign sign=%"]);
    case(&[("kind: Cluster", "kind: \"Cluster")], &["2:7 yaml-syntax detail=quote-open"]);
    case(&[("{ user: root }", "{user:root}")], &["5:13 yaml-syntax detail=colon"]);
    case(&[("  hosts:\n", "  hosts:\n  ……\n")], &["8:3 odd-character character=ellipsis code=U+2026 meant=none"]);
}

#[test]
fn conflict_markers_placeholders_and_misplaced_keys_are_reported() {
    case(&[("  hosts:\n", "<<<<<<< HEAD\n  hosts:\n=======\n")], &["7:1 merge-conflict"]);
    case(&[("address: 10.88.0.11", "address: ${NODE1}")], &["8:31 placeholder"]);
    case(&[("address: 10.88.0.11", "address: '{{ node1 }}'")], &["8:31 placeholder"]);
    case(&[("  hosts:\n", "hosts:\n")], &["7:1 misplaced-key key=hosts under=spec"]);
    case(&[("  database:", "database:")], &["14:1 misplaced-key key=database under=spec"]);
}

#[test]
fn yaml_syntax_errors_get_specific_detail_codes() {
    let syntax = |written: &str| findings(&BASE.replacen("user: root }", written, 1)).join("\n");
    let missed: Vec<String> = [
        ("user: 'root }", "quote-open"),
        ("user: 'root' x }", "quote-behind"),
        ("user: root ]", "bracket-close"),
        ("user: root", "comma"),
        ("user: \"\\q\" }", "yaml-backslash"),
        ("user: - root }", "hyphen"),
    ]
    .into_iter()
    .map(|(written, detail)| (written, detail, syntax(written)))
    .filter(|(_, detail, found)| !found.ends_with(detail))
    .map(|(written, detail, found)| format!("{written}: {found}, not {detail}"))
    .collect();
    assert!(missed.is_empty(), "{missed:#?}");
    let colon = findings(&BASE.replacen("kind: Cluster", "kind: a: b", 1));
    assert_eq!(colon, ["2:8 yaml-syntax detail=colon-inside"]);
    let host = "    - name: node1\n     address: 10.88.0.11\n      roles: [control]\n";
    let text = BASE.replace("    - { name: node1, address: 10.88.0.11, roles: [control, gateway, database] }\n", host);
    assert_eq!(findings(&text), ["9:6 yaml-syntax detail=indent"]);
}

#[test]
fn a_lookalike_character_in_a_value_is_reported() {
    let problem = |character, code, suggestion| {
        format!("8:52 odd-character character={character} code={code} meant={suggestion}")
    };
    for (role, expected) in [
        ("'ｃontrol'", problem("wide-letter", "U+FF43", "c")),
        ("\"control\u{a0}\"", "8:59 odd-character character=no-break-space code=U+00A0 meant=space".to_owned()),
        ("сontrol", "8:51 odd-character character=other code=U+0441 meant=c".to_owned()),
    ] {
        case(
            &[("node1, address: 10.88.0.11, roles: [control", &format!("node1, address: 10.88.0.11, roles: [{role}"))],
            &[&expected],
        );
    }
}

#[test]
fn synonyms_number_formats_and_path_variables_get_specific_hints() {
    let roles = "expected=control, etcd, gateway, balancer, compute, storage, build, database, bootstrap";
    for (synonym, native) in [
        ("master", "control"),
        ("manage", "control"),
        ("controlplane", "control"),
        ("worker", "compute"),
        ("db", "database"),
        ("lb", "balancer"),
    ] {
        let changed = format!("node1, address: 10.88.0.11, roles: [{synonym}, gateway, database]");
        case(
            &[("node1, address: 10.88.0.11, roles: [control, gateway, database]", &changed)],
            &[&format!("8:51 unknown-role {roles} nearest={native} role={synonym}")],
        );
    }
    for (synonym, native) in [("ip", "address"), ("hostname", "name")] {
        let found = findings(&BASE.replacen(&format!("{native}: "), &format!("{synonym}: "), 3));
        assert!(found[0].contains(&format!("key={synonym} nearest={native}")), "{found:?}");
    }
    case(&[("user: root", "port: 0022")], &["5:16 wrong-type expected=number meant=22"]);
    case(&[("user: root", "port: 2_2")], &["5:16 not-decimal meant=22 written=2_2"]);
    case(&[("user: root", r#"keyFile: "D:\tools\rsa""#)], &["5:19 path-windows"]);
    case(&[("user: root", "user: root；")], &["5:16 bad-user"]);
    case(&[("user: root", r"keyFile: 'C:\Users\me\.ssh\id'")], &["5:19 path-windows"]);
    for path in ["$KEYS/id", "/keys/$USER/id", "'/keys/${USER}.id'", "'%USERPROFILE%/id'"] {
        case(&[("user: root", &format!("keyFile: {path}"))], &["5:19 path-variable"]);
        case(&[("user: root", &format!("passwordFrom: {{ file: {path} }}"))], &["5:32 path-variable"]);
    }
    for (path, found) in [("file:///root/id", "path-url"), ("~admin/.ssh/id", "path-home")] {
        case(&[("user: root", &format!("keyFile: {path}"))], &[&format!("5:19 {found}")]);
        case(&[("user: root", &format!("passwordFrom: {{ file: {path} }}"))], &[&format!("5:32 {found}")]);
    }
    case(
        &[("{ user: root }", "\n    keyFile: ~/id,\n    user: root,")],
        &["6:14 stray-end sign=,", "7:11 stray-end sign=,"],
    );
    case(&[("metadata: { name: demo }", "metadata:\n  name: demo,")], &["4:9 stray-end sign=,"]);
    let backup = |path| format!("{{ galera: {{}}, backup: {{ to: {{ directory: {{ path: {path} }} }} }} }}");
    case(&[("{ galera: {} }", &backup("/backup/$HOST"))], &["14:62 path-variable"]);
    case(&[("{ galera: {} }", "\n    galera:\n    schemas: []")], &["15:5 database-mode-missing empty=galera"]);
}

#[test]
fn files_of_other_tools_are_recognised() {
    for (text, found) in [
        ("nodes:\n  - address: 10.88.0.11\n    role: [etcd]\nservices:\n  etcd: {}\n", "1:1 other-tool tool=RKE"),
        ("all:\n  hosts:\n    node1: { ansible_host: 10.88.0.11 }\n", "1:1 other-tool tool=Ansible"),
        ("[masters]\nnode1 ansible_host=10.88.0.11\n", "1:1 other-tool tool=Ansible"),
        ("- hosts: all\n  tasks: []\n", "1:1 other-tool tool=Ansible"),
        ("services:\n  web: { image: nginx }\n", "1:1 other-tool tool=Compose"),
        (
            "apiVersion: rainbond.io/v1alpha1\nkind: RainbondCluster\nspec: {}\n---\na: b\n",
            "1:1 other-tool tool=Rainbond",
        ),
        ("# all in one\nmariadb_node:\n  hostname: 10.88.0.11\n", "2:1 other-tool tool=Cloudpods"),
        ("apiVersion: v1\nclusters: []\ncontexts: []\nkind: Config\nusers: []\n", "2:1 other-tool tool=kubectl"),
        ("apiVersion: apps/v1\nkind: Deployment\nspec: {}\n", "1:1 other-tool tool=Kubernetes"),
        ("VIP=10.0.0.1\n", "1:1 other-tool tool=settings"),
        ("name = \"demo\"\n[hosts]\n", "1:1 other-tool tool=TOML"),
        ("[cluster]\nname = \"demo\"\n", "1:1 other-tool tool=TOML"),
        ("<!DOCTYPE html>\n<html>\n", "1:1 other-tool tool=markup"),
        ("apiVersion: k0sctl.k0sproject.io/v1beta1\nkind: Cluster\nspec: {}\n", "1:1 other-tool tool=k0sctl"),
    ] {
        assert_eq!(findings(text), [found]);
    }
    for nothing in ["null", "---\n", "~\n", "---\n# later\n---\n"] {
        assert!(findings(nothing)[0].ends_with("yaml-empty"), "{nothing}");
    }
}

/// Counting racks with similar names separately would overstate the failure tolerance.
#[test]
fn lookalike_failure_domains_are_merged() {
    let rack = |first: &str, second: &str| {
        let with = |text: &str, number: usize, rack: &str| {
            let host = format!("address: 10.88.0.1{number},");
            text.replace(&host, &format!("{host} failureDomain: {{ {rack} }},"))
        };
        let cluster = model::parse(&with(&with(BASE, 1, first), 2, second)).unwrap_or_else(|p| panic!("{p}"));
        let alike = cluster.hosts[0].failure_domain == cluster.hosts[1].failure_domain;
        (alike, cluster.respelled.len())
    };
    for second in ["rack: r\u{200b}1", "rack: “r1”", "rack: r1\u{a0}"] {
        assert_eq!(rack("rack: r1", second), (true, 0), "{second}");
    }
    let alphabets = ["rack: r1。", "rack: г1", "rack: \"r1\\uFE00\"", "rack: \"r\\u034F1\"", "rack: \"r1\\u3164\""];
    let kinds = ["racks: r1", "rakc: r1", "Racks: R1"];
    let spellings = ["rack: R1", "Rack: r1", "rack: \"ｒ1\"", "rack: \"r1\\u200b\"", "rack: r-1"];
    for second in [&spellings[..], &alphabets, &kinds].concat() {
        assert_eq!(rack("rack: r1", second), (true, 1), "{second}");
    }
    assert_eq!(rack("rack: \"caf\\u00e9\"", "rack: \"cafe\\u0301\""), (true, 1));
    assert_eq!(rack("rack: r1", "rack: r2"), (false, 0));
    assert_eq!(rack("rack: 机柜一", "rack: 机柜二"), (false, 0));
}

/// One host has both kinds, so neither is a typo.
#[test]
fn similar_failure_domain_kinds_stay_distinct_if_one_host_has_both() {
    let on = |text: &str, number: usize, domains: &str| {
        let host = format!("address: 10.88.0.1{number},");
        text.replace(&host, &format!("{host} failureDomain: {{ {domains} }},"))
    };
    let text = on(&on(&on(BASE, 1, "pdu: a"), 2, "pdus: a"), 3, "pdu: b, pdus: c");
    let cluster = model::parse(&text).unwrap();
    assert_ne!(cluster.hosts[0].failure_domain, cluster.hosts[1].failure_domain);
    assert_eq!(cluster.respelled, []);
    // The most frequent spelling wins, regardless of order.
    let cluster = model::parse(&on(&on(&on(BASE, 1, "racks: a"), 2, "rack: a"), 3, "rack: b")).unwrap();
    assert_eq!(cluster.respelled.len(), 1);
    assert_eq!(
        (cluster.respelled[0].written.as_str(), cluster.respelled[0].taken_for.as_str()),
        ("racks: a", "rack: a")
    );
}

#[test]
fn disjoint_failure_domain_kinds_are_reported() {
    let group_count = |first: &str, second: &str, third: &str| {
        let on = |text: String, (number, domains): (usize, &str)| {
            let host = format!("address: 10.88.0.1{number},");
            text.replace(&host, &format!("{host} failureDomain: {{ {domains} }},"))
        };
        let text = [(1, first), (2, second), (3, third)].into_iter().fold(BASE.to_owned(), on);
        model::parse(&text).unwrap().disjoint_domain_kinds().len()
    };
    assert_eq!(group_count("rack: a", "机柜: a", "rack: b"), 2);
    assert_eq!(group_count("rack: a", "room: a", "rack: b, room: c"), 0);
    assert_eq!(group_count("rack: a", "", "rack: b"), 0);
}

/// A wrong encoding can reduce different names to the same text.
#[test]
fn names_corrupted_by_a_wrong_encoding_are_refused() {
    for lost in ["???", "??A", "?A", "\u{fffd}\u{fffd}", "锟斤拷", "机柜\u{fffd}"] {
        let host = format!("address: 10.88.0.12, failureDomain: {{ rack: '{lost}' }},");
        case(&[("address: 10.88.0.12,", &host)], &[&format!("9:66 lost-characters name={lost}")]);
        let schemas = format!("{{ galera: {{}}, schemas: [{{ name: '{lost}', user: web }}] }}");
        case(&[("{ galera: {} }", &schemas)], &[&format!("14:45 lost-characters name={lost}")]);
    }
    let host = "address: 10.88.0.12, failureDomain: { rack: 'b?' },";
    case(&[("address: 10.88.0.12,", host)], &[]);
}
