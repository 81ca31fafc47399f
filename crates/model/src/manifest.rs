//! Kubernetes manifests on the operator's machine. The cluster file has only their paths; the `ops` crate reads them.

use std::fmt;
use std::path::PathBuf;

use serde::{Deserialize, Serialize};

/// An entry of `platform.manifests`: a file or a directory.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Manifest {
    /// As written: relative to the cluster file, absolute, or under `~/`.
    pub path: PathBuf,
    /// `None` if it was not read on this machine.
    #[serde(skip)]
    pub contents: Option<ManifestContents>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ManifestContents {
    pub digest: String,
    pub objects: Vec<ManifestObject>,
}

/// One YAML document.
#[derive(Clone, PartialEq, Eq)]
pub struct ManifestObject {
    pub file: String,
    pub line: usize,
    pub kind: String,
    /// The original text, because Kubernetes reads YAML 1.1, in which `0644` is an octal number.
    pub text: String,
}

/// Omits the text, which may be a Secret.
impl fmt::Debug for ManifestObject {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} at {}:{}", self.kind, self.file, self.line)
    }
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Header {
    api_version: String,
    kind: String,
}

#[derive(Deserialize)]
struct NamedObject {
    metadata: Metadata,
}

#[derive(Deserialize)]
struct Metadata {
    name: String,
}

fn is_separator(line: &str) -> bool {
    line.strip_prefix("---").map(str::trim).is_some_and(|rest| rest.is_empty() || rest.starts_with('#'))
}

impl ManifestObject {
    /// Splits a file into documents as kubectl does. The error is the line of invalid YAML or of a document that is not a
    /// Kubernetes object.
    pub fn split(file: &str, text: &str) -> Result<Vec<Self>, usize> {
        let lines: Vec<_> = text.split_inclusive('\n').collect();
        let (mut objects, mut line) = (Vec::new(), 1);
        for document in lines.split(|line| is_separator(line)) {
            let text = document.concat();
            if !crate::yaml::is_blank(&text) {
                let header: Header =
                    crate::yaml::read_foreign(&text).map_err(|relative_line| line + relative_line - 1)?;
                if header.api_version.is_empty() || header.kind.is_empty() {
                    return Err(line);
                }
                objects.push(Self { file: file.to_owned(), line, kind: header.kind, text });
            }
            line += document.len() + 1;
        }
        Ok(objects)
    }

    /// Whether the object can be applied server-side: it has a literal name or is a list, and is not a Kustomize file.
    pub fn is_applicable(&self) -> bool {
        let has_name =
            crate::yaml::read_foreign::<NamedObject>(&self.text).is_ok_and(|it| !it.metadata.name.is_empty());
        // Flux has a real resource of the kind `Kustomization`, in another group.
        let is_kustomization = crate::yaml::read_foreign::<Header>(&self.text)
            .is_ok_and(|header| header.api_version.starts_with("kustomize.config.k8s.io/"));
        (has_name || self.kind.ends_with("List")) && !is_kustomization
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn split_manifest_documents_keep_their_text_and_line_number() {
        let secret = "apiVersion: v1\nkind: Secret\nstringData:\n  key: |\n    ---\n    hunter2\nmode: 0644\n";
        let text =
            format!("# only a comment\n---\n{secret}--- # next\n{{\"apiVersion\": \"v1\", \"kind\": \"Namespace\"}}");
        let objects = ManifestObject::split("a.yaml", &text).unwrap();
        assert_eq!(format!("{objects:?}"), "[Secret at a.yaml:3, Namespace at a.yaml:11]");
        assert_eq!(objects[0].text, secret);
    }

    /// YAML 1.2 forbids this syntax, but Helm and kubectl accept it, and Rainbond's CRDs use it.
    #[test]
    fn a_quoted_scalar_may_continue_without_indentation() {
        let text = "apiVersion: v1\nkind: A\nspec:\n  description: 'one\n  two'\n";
        let objects = ManifestObject::split("a.yaml", text).unwrap();
        assert_eq!(crate::parse_kubernetes_yaml(&objects[0].text).unwrap()["spec"]["description"], "one two");
    }

    #[test]
    fn templates_kustomizations_and_unnamed_objects_cannot_be_applied() {
        for (text, expected) in [
            ("apiVersion: v1\nkind: A\nmetadata: { name: a, namespace: b }\n", true),
            ("apiVersion: v1\nkind: List\nitems: []\n", true),
            ("apiVersion: v1\nkind: A\nmetadata: { generateName: a }\n", false),
            ("apiVersion: v1\nkind: A\nmetadata:\n  name: {{ .Values.name }}\n", false),
            ("apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\nmetadata: { name: a }\n", false),
        ] {
            assert_eq!(ManifestObject::split("a.yaml", text).unwrap()[0].is_applicable(), expected, "{text}");
        }
    }

    #[test]
    fn a_non_object_document_is_reported_with_its_line() {
        for wrong in ["replicas: 2\n", "- a\n", "{ apiVersion: v1, kind: '' }\n"] {
            assert_eq!(
                ManifestObject::split("a.yaml", &format!("apiVersion: v1\nkind: A\n---\n{wrong}")),
                Err(4),
                "{wrong}"
            );
        }
    }
}
