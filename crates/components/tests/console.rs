//! The console's virtual IP, port and credentials, and its isolation from other components.

use crate::common;

use components::{Caller, HostFacts, Port};
use model::Cluster;
use wire::Resource;

fn example(name: &str) -> String {
    std::fs::read_to_string(format!("{}/../../examples/{name}.yaml", env!("CARGO_MANIFEST_DIR"))).unwrap()
}

fn with_console(name: &str, console: &str) -> Result<Cluster, model::Problems> {
    model::parse(&format!("{}  console: {console}\n", example(name)))
}

#[test]
fn an_empty_console_section_defaults_to_the_most_available_vip() {
    let (none, quorum) = (Some("console-no-vip"), Some("console-vip-needs-quorum"));
    for (name, endpoint, warning) in [
        ("single", Some("platform"), None),
        ("three-node", Some("platform"), None),
        ("five-node", Some("platform"), None),
        ("replication", Some("platform"), None),
        ("cloudpods-3", Some("platform"), None),
        ("rainbond-5.17", Some("platform"), None),
        ("rainbond-5.17-kubernetes", Some("platform"), None),
        ("rainbond-5.1-split", Some("control"), None),
        ("offline", Some("bootstrap"), None),
        ("kubernetes", Some("control"), quorum),
        ("cloudpods-kubernetes", Some("control"), quorum),
        ("replication-balanced", None, none),
        ("rancher-1.6", None, none),
        ("dce-5", None, none),
    ] {
        let cluster = with_console(name, "{}").unwrap();
        assert_eq!(cluster.console.as_ref().unwrap().endpoint.as_deref(), endpoint, "{name}");
        let findings = components::by_id("console").unwrap().preflight().file_findings(&cluster);
        assert_eq!(findings.first().map(|(_, note)| note.code.as_str()), warning, "{name}");
    }
}

#[test]
fn a_console_port_that_another_component_uses_is_a_conflict() {
    for (port, other) in [(9346, Some("agent")), (2379, Some("etcd")), (9443, None)] {
        let cluster = with_console("three-node", &format!("{{ port: {port} }}")).unwrap();
        let clash = components::console_clash(&cluster).map(|(_, note)| note.args["component"].clone());
        assert_eq!(clash.as_deref(), other);
    }
}

#[test]
fn adding_the_console_to_any_example_changes_no_capability_or_vip() {
    let examples = std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../../examples")).unwrap().flatten();
    for path in examples.map(|entry| entry.path()).filter(|path| path.is_file()) {
        let name = path.file_stem().unwrap().to_str().unwrap();
        let (before, after) = (model::parse(&example(name)).unwrap(), with_console(name, "{}").unwrap());
        assert!(!serde_json::to_string(&before).unwrap().contains("\"console\":"), "{name}");
        assert!(components::console_clash(&after).is_none(), "{name}");
        assert_eq!(components::capabilities(&before), components::capabilities(&after), "{name}");
        let vip = components::by_id(components::VIP).unwrap();
        for host in vip.hosts(&before) {
            let facts = common::facts(host);
            let [old, new] = [&before, &after].map(|cluster| vip.desired(HostFacts { cluster, host, facts: &facts }));
            assert_eq!(old, new, "{name}");
        }
    }
}

#[test]
fn the_consoles_only_credentials_are_its_password_and_a_server_certificate() {
    let (cluster, console) = (with_console("five-node", "{}").unwrap(), components::by_id("console").unwrap());
    assert_eq!(components::console::urls(&cluster), [100, 11, 12, 13].map(|n| format!("https://10.88.0.{n}:9350")));
    let host = &cluster.hosts[0];
    assert_eq!(console.ports(&cluster, host), [Port::Tcp(9350, Caller::Clients)]);
    assert!(console.monitoring().agent_probes(&cluster, host).iter().all(|(check, _)| check.is_none()));
    let mut credentials = Vec::new();
    for resource in console.desired(HostFacts { cluster: &cluster, host, facts: &common::facts(host) }) {
        match resource {
            Resource::Certificate(certificate) => {
                assert!(certificate.serves_only);
                for name in ["node1", "10.88.0.11", "10.88.0.100", "console.example.com"] {
                    assert!(certificate.subjects.iter().any(|subject| subject == name), "{name}");
                }
                credentials.push(certificate.common_name);
            }
            Resource::SecretFile { secret, .. } => credentials.push(secret),
            _ => {}
        }
    }
    assert_eq!(credentials, [format!("console.node1.{}", cluster.name), "console/password".to_owned()]);
}

const TLS: &str = "{ tls: { certificateFile: site.pem, keyFile: site.key } }";

#[test]
fn the_key_of_a_site_certificate_is_readable_only_by_the_console() {
    let (cluster, console) = (with_console("three-node", TLS).unwrap(), components::by_id("console").unwrap());
    let host = &cluster.hosts[0];
    let resources = console.desired(HostFacts { cluster: &cluster, host, facts: &common::facts(host) });
    let files = resources.iter().filter_map(|resource| match resource {
        Resource::SecretFile { secret, group, mode, touches, .. } if secret.starts_with("tls/") => {
            Some((secret.as_str(), group.as_str(), *mode, touches.len()))
        }
        _ => None,
    });
    let expected = [
        ("tls/spec.console/certificate, tls/spec.console/key", "quorate-console", 0o640, 1),
        ("tls/spec.console/certificate", "root", 0o644, 0),
    ];
    assert_eq!(files.collect::<Vec<_>>(), expected);
    // Agents still need the certificate of the cluster's CA, but no external client gets it.
    assert!(resources.iter().any(|resource| matches!(resource, Resource::Certificate(_))));
    assert!(!cluster.has_external_ca_clients() && with_console("three-node", "{}").unwrap().has_external_ca_clients());
}

#[test]
fn the_expiry_of_a_site_certificate_is_monitored_but_blocks_no_step() {
    let monitoring = components::by_id("console").unwrap().monitoring();
    for (console, expected) in [(TLS, true), ("{ tls: {} }", false), ("{}", false)] {
        let cluster = with_console("three-node", console).unwrap();
        let has_expiry = |probes: Vec<wire::Probe>| probes.iter().any(|probe| probe.name == "certificate");
        assert_eq!(has_expiry(monitoring.probes(&cluster, &cluster.hosts[0])), expected, "{console}");
        assert_eq!(monitoring.alert_rules(&cluster).iter().any(|rule| rule.name == "certificate"), expected);
        assert!(!has_expiry(monitoring.readiness_probes(&cluster, &cluster.hosts[0])));
    }
}

#[test]
fn the_serialized_console_configuration_is_backward_compatible() {
    let released = r#"{"port":9350,"endpoint":"platform"}"#;
    let console: model::Console = serde_json::from_str(released).unwrap();
    assert_eq!(serde_json::to_string(&console).unwrap(), released);
    assert_eq!(Some(console), with_console("three-node", "{}").unwrap().console);
}
