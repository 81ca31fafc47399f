//! Problems in the file's syntax, structure and header.

use crate::refused::{BASE, case, findings};

#[test]
fn syntax_and_structure_errors_are_reported_with_their_position() {
    case(
        &[("networks:", "netwroks:")],
        &[
            "6:3 unknown-key expected=ssh, networks, hosts, endpoints, etcd, database, storage, platform, services, availability, firewall, engines, notify, time, bootstrap, console key=netwroks nearest=networks",
        ],
    );
    case(
        &[("address: 10.88.0.11", "adress: 10.88.0.11")],
        &[
            "8:22 unknown-key expected=name, address, externalAddress, serviceAddresses, roles, failureDomain, labels, taints, ssh, availability, replaces key=adress nearest=address",
        ],
    );
    case(
        &[("galera: {}", "galera: { colour: red }")],
        &[
            "14:25 unknown-key expected=bufferPoolMib, gcacheMib, maxConnections, applierThreads, arbitrator key=colour nearest=none",
        ],
    );
    case(&[("  database: {", "  hosts: []\n  database: {")], &["14:3 duplicate-key key=hosts"]);
    case(&[("user: root", "user: root, user: admin")], &["5:22 duplicate-key key=user"]);
    case(&[("metadata: { name: demo }\n", "")], &["3:1 missing-key key=metadata"]);
    case(&[("name: node2, ", "")], &["9:30 missing-key key=name"]);
    case(
        &[("[control, gateway, database] }\n  endpoints", "control }\n  endpoints")],
        &["10:50 wrong-type expected=list meant=[control]"],
    );
    case(&[("ssh: { user: root }", "ssh: root")], &["5:8 wrong-type expected=mapping meant=none"]);
    case(&[("ssh: { user: root }", "ssh: { user: [root] }")], &["5:16 wrong-type expected=text meant=none"]);
    case(&[("ssh: { user: root }", "ssh: { port: abc }")], &["5:16 wrong-type expected=number meant=none"]);
    case(&[("ssh: { user: root }", "ssh: { user: root")], &["6:11 yaml-syntax detail=comma"]);
    case(&[("ssh: { user: root }", "ssh: *nothing")], &["5:8 yaml-alias"]);
    case(&[("kind: Cluster\n", "kind: Cluster\n\tname: x\n")], &["3:1 yaml-tab"]);
    case(&[("database: { galera: {} }\n", "database: { galera: {} }\n---\na: b\n")], &["16:1 yaml-documents"]);
    assert_eq!(findings(""), ["1:1 yaml-empty"]);
    assert_eq!(findings("# only a comment\n"), ["2:1 yaml-empty"]);
    assert_eq!(findings("just text"), ["1:1 wrong-type expected=mapping meant=none"]);
    assert_eq!(findings("- 1\n- 2\n"), ["1:1 wrong-type expected=mapping meant=none"]);
    assert_eq!(findings(&format!("# {}", "x".repeat(8 << 20))), ["1:1 file-too-large limit=8388608 size=8388610"]);
}

#[test]
fn alias_bombs_and_deep_nesting_are_refused() {
    // Each list holds nine times the one before: three billion entries in a kilobyte.
    let mut bomb = String::from("x0: &x0 [x, x, x, x, x, x, x, x, x]\n");
    for i in 1..10 {
        bomb += &format!("    x{i}: &x{i} [{}]\n", vec![format!("*x{}", i - 1); 9].join(", "));
    }
    let text =
        BASE.replace("user: root }", &format!("user: root, password: {{\n    {} }} }}", bomb.replace('\n', ",\n")));
    assert_eq!(findings(&text), ["10:34 yaml-limit"]);
    let deep = format!("apiVersion: {}{}", "[".repeat(100_000), "]".repeat(100_000));
    assert_eq!(findings(&deep), ["1:13 wrong-type expected=text meant=none"]);
    let deep = BASE.replace("user: root", &format!("password: {}{}", "[".repeat(50), "]".repeat(50)));
    assert_eq!(findings(&deep), ["5:49 yaml-limit"]);
}

#[test]
fn an_invalid_api_version_kind_or_cluster_name_is_refused() {
    case(
        &[("v1alpha1", "v2"), ("spec:", "spec: { new: 1 }\nold:")],
        &["1:13 api-version expected=quorate.dev/v1alpha1 found=quorate.dev/v2"],
    );
    case(
        &[("kind: Cluster", "kind: Deployment"), ("apiVersion: quorate.dev/v1alpha1", "apiVersion: apps/v1")],
        &["1:13 api-version expected=quorate.dev/v1alpha1 found=apps/v1", "2:7 kind expected=Cluster found=Deployment"],
    );
    case(&[("name: demo", "name: Demo Cluster")], &["3:19 bad-name name=Demo Cluster what=cluster"]);
}

#[test]
fn notification_channels_are_checked() {
    let with = |notify: &str| {
        let text = format!("{}  notify: {notify}\n", crate::refused::BASE);
        let problems = model::parse(&text).err().map(|problems| problems.0).unwrap_or_default();
        assert!(!format!("{problems:?}").contains("t0ken"), "{problems:?}");
        problems.iter().map(|problem| problem.code).collect::<Vec<_>>()
    };
    let mail = |more: &str| format!("{{ email: {{ server: mail.example.com, from: q@example.com, {more} }} }}");
    assert_eq!(with("{ language: zh-CN, dingtalk: { urlFrom: { env: A }, secretFrom: { env: B } } }"), [""; 0]);
    assert_eq!(with(&mail("to: [a.b@Example.com], passwordFrom: { env: A }")), [""; 0]);
    assert_eq!([with("{}"), with(&mail("to: []"))], [["notify-nobody"]; 2]);
    assert_eq!(with(&mail("to: [\"a@example.com\\nBcc: b@example.com\"]")), ["bad-mailbox"]);
    assert_eq!(with(&mail("to: [a@example.com], tls: none, passwordFrom: { env: A }")), ["mail-password-in-clear"]);
    assert_eq!(with("{ wecom: { urlFrom: 'https://example.com/?key=t0ken' } }").len(), 1);
    assert_eq!(with("{ wecom: { url: 'https://example.com/?key=t0ken' } }").len(), 1);
}

#[test]
fn the_list_of_expected_keys_is_not_truncated() {
    let problems = model::parse(&format!("{BASE}  platform: {{ kind: kubernetes, colour: red }}\n")).unwrap_err();
    let known = &problems.0[0].args["expected"];
    assert!(!known.contains('…') && known.split(", ").any(|key| key == "version"), "{known}");
}

#[test]
fn engines_accepts_one_or_more_local_image_paths() {
    let with = |engines: &str| BASE.replace("  database:", &format!("  engines: {engines}\n  database:"));
    for (engines, count) in [("a", 1), ("[a, b]", 2), ("{ image: a }", 1), ("{ image: [a, b], signer: key }", 2)] {
        let parsed = model::parse(&with(engines)).unwrap().engines;
        assert!(matches!(&parsed, Some(model::Engines::Image { paths, .. }) if paths.len() == count), "{parsed:?}");
    }
    for (engines, code) in
        [("[]", "engines-empty"), ("{ image: [] }", "engines-empty"), ("[a, 'https://b']", "path-url")]
    {
        let found = findings(&with(engines));
        assert!(matches!(&found[..], [only] if only.contains(code)), "{engines}: {found:?}");
    }
}

#[test]
fn a_quoted_number_is_accepted() {
    let with_port = |port| model::parse(&BASE.replace("user: root", &format!("user: root, port: {port}"))).unwrap();
    assert_eq!(with_port("\"2222\""), with_port("2222"));
    assert_ne!(with_port("\"2222\""), with_port("22"));
}

#[test]
fn a_key_without_a_value_is_an_empty_collection() {
    let with_env = |env| {
        let service = format!("    - name: a\n      role: control\n      run:\n        unit: a\n        env: {env}\n");
        model::parse(&format!("{BASE}  services:\n{service}")).unwrap()
    };
    for empty in ["", "~", "null"] {
        assert_eq!(with_env(empty), with_env("{}"), "{empty}");
    }
}
