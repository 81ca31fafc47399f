//! Gathers the values that must not appear in a support bundle.

use std::collections::{BTreeMap, BTreeSet};

use model::{Cluster, Health, HostName, Part, Program, Template};
use secret::{Redactor, is_sensitive_name};
use ssh::{Auth, Sudo};
use wire::ClusterState;

use super::configuration::{Removed, split};
use super::hosts::Inspections;
use crate::cluster_file::ClusterFile;
use crate::session::Session;

/// Shorter values under a harmless name, such as `true` or `8080`, would be redacted all over the logs.
const SHORTEST_PLAIN: usize = 6;
/// A word of this length with letters and digits in a service's file is probably a key.
const SHORTEST_KEY: usize = 12;

/// The hosts' copies are used as well as the operator's, who may lack a variable or have a newer value.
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
        crate::secrets::readable(session, &file.cluster).iter().for_each(|secret| redactor.add(secret.expose()));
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
    let mut collector = Collector { redactor, public: files.iter().flat_map(|it| public_names(&it.cluster)).collect() };
    revisions.iter().for_each(|text| collector.cluster_file(text));
    let on_hosts = inspections.values().flatten().flat_map(|inspection| &inspection.secret_files);
    on_hosts.for_each(|content| collector.file(content.expose()));
    collector.redactor
}

/// Names that appear throughout the bundle. Redacting them because a variable has the same value would protect nothing.
fn public_names(cluster: &Cluster) -> BTreeSet<String> {
    let hosts = cluster.hosts.iter().flat_map(|host| [host.name.to_string(), host.address.to_string()]);
    let endpoints = cluster.endpoints.iter().flat_map(|endpoint| endpoint.names.iter().chain([&endpoint.name]));
    let schemas = cluster.database.iter().flat_map(|database| &database.schemas).flat_map(|it| [&it.name, &it.user]);
    let names = cluster.services.iter().map(|service| &service.name).chain(endpoints).chain(schemas);
    hosts.chain(names.chain([&cluster.name]).cloned()).collect()
}

struct Collector {
    redactor: Redactor,
    public: BTreeSet<String>,
}

impl Collector {
    fn cluster_file(&mut self, text: &str) {
        for removed in split(text).into_iter().flat_map(|(_, removed)| removed) {
            match removed {
                Removed::File(content) => self.file(&content),
                Removed::Secret(value) => self.redactor.add(&value),
            }
        }
        for service in model::parse(text).iter().flat_map(|cluster| &cluster.services) {
            if let Some(Health::Command(words)) = &service.health {
                self.command(&words.join(" "));
            }
            let Some(run) = &service.run else { continue };
            for (name, value) in &run.env {
                literals(value).for_each(|text| self.variable(name, text));
            }
            if let Program::Command(words) | Program::Image { args: words, .. } = &run.program {
                self.command(&words.iter().flat_map(literals).collect::<Vec<_>>().join(" "));
            }
        }
    }

    fn variable(&mut self, name: &str, value: &str) {
        self.redactor.learn(value);
        if is_sensitive_name(name) && value.contains(char::is_alphanumeric) {
            self.redactor.add(value);
        } else if !self.plain(value) {
            self.redactor.add(&format!("{name}={value}"));
        }
    }

    /// Adds a value that is not known to be a secret, unless that would do more harm than good.
    fn plain(&mut self, value: &str) -> bool {
        let value = value.trim();
        let adds = value.len() >= SHORTEST_PLAIN && !self.public.contains(value) && !value.ends_with("://");
        if adds {
            self.redactor.add(value);
        }
        adds
    }

    /// A program may print its whole file, one line, or one value.
    fn file(&mut self, content: &str) {
        self.redactor.learn(content);
        for line in content.lines().filter(|line| !line.starts_with("-----")) {
            self.plain(line);
            if let Some((_, value)) = line.split_once('=').or_else(|| line.split_once(": ")) {
                self.plain(value.trim_matches([' ', '"', '\'', ',', ';']));
            }
            let is_key = |word: &&str| {
                word.len() >= SHORTEST_KEY && word.contains(char::is_numeric) && word.contains(char::is_alphabetic)
            };
            for word in line.split(|c: char| !c.is_ascii_alphanumeric() && !"+_-".contains(c)).filter(is_key) {
                self.plain(word);
            }
        }
    }

    fn command(&mut self, line: &str) {
        self.redactor.learn(line);
        // The mask also knows the short options of database clients. It hides the whole rest of the line.
        let masked = model::mask_secrets(line);
        let start = line.bytes().zip(masked.bytes()).position(|(plain, masked)| plain != masked);
        if let Some(word) = start.and_then(|start| line.get(start..)?.split_whitespace().next()) {
            self.redactor.add(word.strip_prefix("-p").unwrap_or(word).trim_matches(['"', '\'']));
        }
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
    fn no_value_of_a_service_survives_in_its_file_or_its_log() {
        let text = model::preset(model::Preset::ThreeNode).to_owned() + SERVICES;
        let public = public_names(&model::parse(&text).unwrap());
        let mut collector = Collector { redactor: Redactor::default(), public };
        collector.cluster_file(&text);
        let redact = |text: &str| collector.redactor.redact(text).replace(secret::REDACTED, "#");

        let log = "planted1 planted2 p3 PIN=4711 planted4 planted5 planted6planted6 webshop node1";
        assert_eq!(redact(log), "# # # # # # # webshop node1");
        let document = split(&text).unwrap().0.to_string();
        assert!(document.contains("WEB_TOKEN") && document.contains("PLAIN"), "{document}");
        assert_eq!(document.matches("planted").count(), 1, "only the command is left to the redactor: {document}");
        assert!(!document.contains("4711") && !document.contains("p3"), "{document}");
    }

    #[test]
    fn the_secret_files_of_a_host_reveal_their_values() {
        let mut collector = Collector { redactor: Redactor::default(), public: BTreeSet::new() };
        collector.file("URL=\"mysql://shop:generated@db:3306/shop\"\nSEED=\"supplied\"\n");
        collector.command("mysqladmin ping -psesame");
        let redacted = collector.redactor.redact("generated supplied sesame ping");
        assert_eq!(redacted.replace(secret::REDACTED, "#"), "# # # ping");
    }
}
