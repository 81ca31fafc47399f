//! Gathers the values that must not appear in a support bundle.

use std::collections::{BTreeMap, BTreeSet};

use model::{Cluster, Health, HostName, Part, Program, Role, Template};
use runner::credentials::redact::Collector;
use secret::Redactor;
use ssh::{Auth, Sudo};
use wire::ClusterState;

use super::configuration::{RedactedValue, split_secrets};
use super::hosts::Inspections;
use crate::cluster_file::ClusterFile;
use crate::session::Session;

/// Collects secrets from the hosts and from the operator's machine, which may lack a value or have a newer one.
pub(super) fn gather(
    session: &Session,
    files: [&ClusterFile; 2],
    revisions: &[&str],
    states: &BTreeMap<HostName, ClusterState>,
    inspections: &Inspections,
) -> Redactor {
    let mut redactor = Redactor::default();
    // An outdated copy may have passwords that were rotated since.
    states.values().flat_map(|state| state.secrets.values()).for_each(|secret| redactor.add(secret.expose()));
    for file in files {
        crate::secrets::readable_values(session, &file.cluster).iter().for_each(|secret| redactor.add(secret.expose()));
        let targets = file.targets.get().into_iter().flatten();
        for target in targets.flat_map(|target| target.bastion.as_deref().into_iter().chain([target])) {
            if let Auth::Password(password) = &target.auth {
                redactor.add(password.expose());
            }
            if let Some(Sudo::Password(password)) = &target.sudo {
                redactor.add(password.expose());
            }
        }
    }
    let mut collector = Collector::new(redactor, files.map(|file| &file.cluster));
    collector.own_names = own_names(&files[1].cluster);
    collector.own_names.extend(inspections.values().flatten().flat_map(|it| it.facts.owned.iter().cloned()));
    revisions.iter().for_each(|text| collect_from_cluster_file(&mut collector, text));
    let on_hosts = inspections.values().flatten().flat_map(|inspection| &inspection.secret_files);
    on_hosts.for_each(|content| collector.add_file(content.expose()));
    collector.redactor
}

/// Redacts the secrets that these cluster files contain.
pub(crate) fn cluster_file_redactor(texts: &[&str]) -> Redactor {
    let clusters: Vec<_> = texts.iter().filter_map(|text| model::parse(text).ok()).collect();
    let mut collector = Collector::new(Redactor::default(), &clusters);
    collector.own_names = clusters.iter().flat_map(own_names).collect();
    texts.iter().for_each(|text| collect_from_cluster_file(&mut collector, text));
    collector.redactor
}

/// The names of components, capabilities, roles, states and units, and Quorate's main paths.
fn own_names(cluster: &Cluster) -> BTreeSet<String> {
    let ids = components::all().iter().map(|component| component.id());
    let capabilities = components::capabilities(cluster).into_iter().map(|(capability, _)| capability.id());
    let others = ["healthy", "degraded", "primary", wire::PROGRAM, wire::STATE_DIR];
    let fixed = ids.chain(capabilities).chain(Role::ALL.map(Role::as_str)).chain(others).map(str::to_owned);
    let sources = components::logs::sources(cluster).into_iter();
    fixed.chain(sources.flat_map(|source| source.units.into_values().flatten().chain([source.name]))).collect()
}

fn collect_from_cluster_file(collector: &mut Collector, text: &str) {
    for removed in split_secrets(text).into_iter().flat_map(|(_, removed)| removed) {
        match removed {
            RedactedValue::File(content) => collector.add_file(&content),
            RedactedValue::Secret(value) => collector.add_secret(&value),
            RedactedValue::Parameter(name, value) => collector.add_variable(&name, &value),
        }
    }
    for service in model::parse(text).iter().flat_map(|cluster| &cluster.services) {
        if let Some(Health::Command(args)) = &service.health {
            collect_from_command(collector, &args.join(" "));
        }
        let Some(run) = &service.run else { continue };
        for (name, value) in &run.env {
            literals(value).for_each(|text| collector.add_variable(name, text));
        }
        if let Program::Command(args) | Program::Image { args, .. } = &run.program {
            collect_from_command(collector, &args.iter().flat_map(literals).collect::<Vec<_>>().join(" "));
        }
    }
}

fn collect_from_command(collector: &mut Collector, line: &str) {
    collector.redactor.learn(line);
    // `mask_secrets` also recognizes the short options of database clients. It masks the rest of the line.
    let masked = model::mask_secrets(line);
    let start = line.bytes().zip(masked.bytes()).position(|(plain, masked)| plain != masked);
    if let Some(word) = start.and_then(|start| line.get(start..)?.split_whitespace().next()) {
        collector.add_secret(word.strip_prefix("-p").unwrap_or(word).trim_matches(['"', '\'']));
    }
}

fn literals(template: &Template) -> impl Iterator<Item = &str> {
    template.0.iter().filter_map(|part| if let Part::Text(text) = part { Some(text.as_str()) } else { None })
}

#[cfg(test)]
mod tests {
    use super::*;

    const SERVICES: &str = r#"  services:
    # The old password was planted0.
    - name: webshop
      role: control
      run:
        command: [/usr/bin/web, --password, planted1, --verbose]
        secrets: [{ name: token, passwordFrom: { env: WEB_TOKEN } }]
        env:
          PLAIN: "plant\x65d2"
          DB_PASS: p3
          PIN: 4711
          BROKER: "amqp://web:planted4@mq/"
          NAME: webshop
        files:
          /etc/web.conf: |
            licence = planted5
            <a b="planted6planted6"/>
"#;

    #[test]
    fn service_secrets_are_redacted_in_the_cluster_file_and_in_logs() {
        let text = model::preset(model::Preset::ThreeNode).to_owned() + SERVICES;
        let mut collector = Collector::new(Redactor::default(), [&model::parse(&text).unwrap()]);
        collect_from_cluster_file(&mut collector, &text);
        let redact = |text: &str| collector.redactor.redact(text).replace(secret::REDACTED, "#");

        let log = "planted1 planted2 p3 PIN=4711 planted4 planted5 planted6planted6 webshop node1";
        assert_eq!(redact(log), "# # # # # # # webshop node1");
        let document = split_secrets(&text).unwrap().0.to_string();
        assert!(document.contains("WEB_TOKEN") && document.contains("PLAIN"), "{document}");
        assert_eq!(document.matches("planted").count(), 1, "only the command is left to the redactor: {document}");
        assert!(!document.contains("4711") && !document.contains("p3"), "{document}");
    }

    #[test]
    fn own_names_and_paths_are_redacted_only_under_a_sensitive_name() {
        let file =
            "licence = planted5\n            MODE = console\n            DIR = /var/lib\n            UNIT = keepalived
            LEVEL = healthy\n            password = galera";
        let text = model::preset(model::Preset::ThreeNode).to_owned() + &SERVICES.replace("licence = planted5", file);
        let own = "hosts/node1/logs/console.log /var/lib/quorate keepalived.service healthy";
        let redacted = cluster_file_redactor(&[&text]).redact(&format!("{own} galera planted5"));
        assert_eq!(redacted.replace(secret::REDACTED, "#"), format!("{own} # #"));
    }

    #[test]
    fn values_from_host_secret_files_and_commands_are_redacted() {
        let mut collector = Collector::new(Redactor::default(), []);
        collector.add_file("URL=\"mysql://shop:generated@db:3306/shop\"\nSEED=\"supplied\"\n");
        collect_from_command(&mut collector, "mysqladmin ping -psesame");
        let redacted = collector.redactor.redact("generated supplied sesame ping");
        assert_eq!(redacted.replace(secret::REDACTED, "#"), "# # # ping");
    }

    #[test]
    fn health_check_url_queries_are_redacted_in_the_file_and_in_logs() {
        let service = "  services:
    - name: web
      role: control
      run: { command: [/opt/server] }
      health: { port: 8080, http: '/ping?k=planted&n=42' }
";
        let text = model::preset(model::Preset::ThreeNode).to_owned() + service;
        assert_eq!(
            split_secrets(&text).unwrap().0["spec"]["services"][0]["health"]["http"],
            "/ping?k=[redacted]&n=[redacted]"
        );
        let mut collector = Collector::new(Redactor::default(), []);
        collect_from_cluster_file(&mut collector, &text);
        assert_eq!(collector.redactor.redact("planted n=42 42").replace(secret::REDACTED, "#"), "# # 42");
    }
}
