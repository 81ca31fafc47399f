//! The cluster files in a support bundle.
//!
//! They are converted to JSON, which is also YAML. That drops comments and resolves anchors, quoting and folding, each
//! of which could hide a secret from a search in the text.

use secret::{REDACTED, is_sensitive_name};
use serde_json::Value;
use wire::Note;

use super::archive::{Archive, visit};
use crate::cluster_file::ClusterFile;
use crate::config::Revisions;
use crate::failure::Failure;

/// The keys of a service under which every value may be a secret.
const SENSITIVE_KEYS: [&str; 3] = ["env", "environment", "files"];

pub(super) fn add(archive: &mut Archive<'_>, local: &ClusterFile, revisions: Result<Revisions, Failure>) {
    if !revisions.as_ref().is_ok_and(|revisions| revisions.current.file == local.text) {
        add_file(archive, "config/local.json", &local.text);
    }
    for revision in revisions.iter().flat_map(Revisions::all) {
        add_file(archive, &format!("config/revision-{}.json", revision.generation), &revision.file);
    }
    let summaries = revisions.map(|revisions| revisions.all().map(|it| revisions.summary(it)).collect());
    archive.add_records("config/revisions.jsonl", summaries);
}

fn add_file(archive: &mut Archive<'_>, path: &str, text: &str) {
    match split_secrets(text) {
        Some((document, _)) => archive.add_json(path, &document),
        None => archive.omit(path, None, Note::new("support-unreadable-revision")),
    }
}

/// A value that was removed from a cluster file.
#[derive(Debug, PartialEq)]
pub(super) enum RedactedValue {
    /// The content of a file of a service or of the Kubernetes control plane.
    File(String),
    /// The value of a key with a sensitive name.
    Secret(String),
    /// The name and value of a parameter in the query of a URL or a path.
    Parameter(String, String),
}

/// Separates a file from its possible secrets. `None` if it is invalid, because its secrets are then unknown.
/// The values of variables are not returned: they have several notations, which [`model::Run::env`] unifies.
pub(super) fn split_secrets(text: &str) -> Option<(Value, Vec<RedactedValue>)> {
    model::parse(text).ok()?;
    let (mut document, mut removed) = (model::read::<Value>(text).ok()?, Vec::new());
    if let Some(services) = document.pointer_mut("/spec/services") {
        visit(services, &mut |value| {
            // Only strings are redacted, and a password in a command may look like a number.
            for word in value.as_array_mut().into_iter().flatten().filter(|word| word.is_number()) {
                *word = word.to_string().into();
            }
            let fields = value.as_object_mut().into_iter().flatten();
            // A string under `env` is the name of the variable that supplies a secret.
            for (key, opaque) in
                fields.filter(|(key, value)| SENSITIVE_KEYS.contains(&key.as_str()) && !value.is_string())
            {
                match opaque.as_object_mut().filter(|_| key == "files") {
                    // Keep `source` entries, which hold only a path. If it counted as a secret, a name such as `server`
                    // would be redacted all over the logs.
                    Some(files) => {
                        for content in files.values_mut().filter(|file| file.get("source").is_none()) {
                            redact_scalars(content, &mut |text| removed.push(RedactedValue::File(text)));
                        }
                    }
                    None => redact_scalars(opaque, &mut |text| {
                        removed.extend((key == "files").then_some(RedactedValue::File(text)))
                    }),
                }
            }
        });
    }
    // A webhook's kubeconfig, for example, can contain a token or a key.
    for component in ["apiServer", "controllerManager", "scheduler"] {
        if let Some(files) = document.pointer_mut(&format!("/spec/platform/{component}/files")) {
            redact_scalars(files, &mut |text| removed.push(RedactedValue::File(text)));
        }
    }
    visit(&mut document, &mut |value| {
        let fields = value.as_object_mut().into_iter().flatten();
        for (_, secret) in fields.filter(|(key, value)| is_sensitive_name(key) && value.is_string()) {
            redact_scalars(secret, &mut |text| removed.push(RedactedValue::Secret(text)));
        }
    });
    visit(&mut document, &mut |value| {
        if let Value::String(text) = value {
            *text = text.split_inclusive([' ', '\n', '"', '\'']).map(|word| redact_query(word, &mut removed)).collect();
        }
    });
    Some((document, removed))
}

/// Replaces the values in the query of a URL or a path. Their names do not show which of them are secrets.
fn redact_query(word: &str, removed: &mut Vec<RedactedValue>) -> String {
    let url = word.trim_end_matches([' ', '\n', '"', '\'']);
    let Some((path, query)) = url.split_once('?').filter(|(path, _)| path.contains('/')) else {
        return word.to_owned();
    };
    let hide = |parameter: &str| {
        let (name, value) = parameter.split_once('=').unwrap_or(("", parameter));
        if value.is_empty() {
            return parameter.to_owned();
        }
        removed.push(RedactedValue::Parameter(name.to_owned(), value.to_owned()));
        format!("{}{REDACTED}", &parameter[..parameter.len() - value.len()])
    };
    format!("{path}?{}{}", query.split('&').map(hide).collect::<Vec<_>>().join("&"), &word[url.len()..])
}

/// Replaces every scalar, and passes the strings to `removed`.
fn redact_scalars(value: &mut Value, removed: &mut impl FnMut(String)) {
    visit(value, &mut |value| {
        if !value.is_object()
            && !value.is_array()
            && let Value::String(text) = std::mem::replace(value, REDACTED.into())
            && text != REDACTED
        {
            removed(text);
        }
    });
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn inline_service_files_are_redacted_and_source_paths_are_kept() {
        let service = "  services:
    - name: web
      role: control
      run:
        command: [/opt/server]
        env: { source: planted }
        files: { /opt/server: { source: server, private: true }, /etc/web.conf: inline }
";
        let (document, removed) =
            split_secrets(&(model::preset(model::Preset::ThreeNode).to_owned() + service)).unwrap();
        let run = &document["spec"]["services"][0]["run"];
        let source = serde_json::json!({ "source": "server", "private": true });
        assert_eq!(run["files"], serde_json::json!({ "/opt/server": source, "/etc/web.conf": REDACTED }));
        assert_eq!(run["env"]["source"], REDACTED);
        assert_eq!(removed, [RedactedValue::File("inline".to_owned())]);
    }

    #[test]
    fn inline_control_plane_files_are_redacted() {
        let (example, platform) = (include_str!("../../../../examples/kubernetes.yaml"), "  platform: { ");
        let with_file = format!("{platform}apiServer: {{ files: {{ webhook.conf: inline }} }}, ");
        let (document, removed) = split_secrets(&example.replace(platform, &with_file)).unwrap();
        assert_eq!(document["spec"]["platform"]["apiServer"]["files"]["webhook.conf"], REDACTED);
        assert_eq!(removed, [RedactedValue::File("inline".to_owned())]);
    }

    #[test]
    fn redacting_an_example_cluster_file_keeps_its_host_addresses() {
        let examples = std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../../examples")).unwrap();
        for path in examples.map(|entry| entry.unwrap().path()).filter(|path| path.is_file()) {
            let (document, _) = split_secrets(&std::fs::read_to_string(&path).unwrap()).unwrap();
            assert!(document["spec"]["hosts"][0]["address"].is_string(), "{}", path.display());
        }
        assert_eq!(split_secrets("kind: Other\n"), None);
    }

    #[test]
    fn only_the_values_of_url_query_parameters_are_redacted() {
        for (word, expected) in
            [("http://a/b?k=v&e=&bare'", "http://a/b?k=#&e=&#'"), ("/a?", "/a?"), ("why?a", "why?a")]
        {
            assert_eq!(redact_query(word, &mut vec![]).replace(REDACTED, "#"), expected);
        }
    }
}
