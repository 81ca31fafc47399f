//! Checks the local files that the Kubernetes settings refer to, without the hosts.

use model::{Cluster, SecretSource};
use wire::Note;
use wire::note::FILE_KEY;

use super::{Reference, Source, is_unreadable, references};
use crate::session::Session;

/// The problems of the registries' CA and password files, and of the files with the backup target's keys.
#[derive(Debug, Default)]
pub struct FileProblems {
    /// `apply` refuses these files.
    pub invalid: Vec<Note>,
    /// `apply` keeps the deployed values of these files, and fails if there are none.
    pub unreadable: Vec<Note>,
}

/// Checks only files. Environment variables and prompts are often supplied only for `apply`.
pub fn check_kubernetes_files(session: &Session, cluster: &Cluster) -> FileProblems {
    let is_checked = |reference: &Reference<'_>| {
        cluster.kubernetes.is_some()
            && (reference.key.starts_with("platform.") || reference.key.starts_with("backup."))
            && matches!(reference.source, Source::Ca(_) | Source::Secret(SecretSource::File(_)))
    };
    let mut problems = FileProblems::default();
    for reference in references(cluster).into_iter().filter(is_checked) {
        let Err(failure) = reference.read(session) else { continue };
        let Some(mut note) = failure.note().cloned() else { continue };
        if is_unreadable(&note) {
            note.args.remove(FILE_KEY);
            let warning = Note::new("secret-unreadable-here").with_note("why", &note);
            problems.unreadable.push(warning.with(FILE_KEY, &reference.key));
        } else {
            problems.invalid.push(note);
        }
    }
    problems
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::session::tests::unattended;

    #[test]
    fn a_missing_file_is_a_warning_and_an_invalid_one_is_an_error() {
        let account = |source: &str| format!("account: {{ user: me, passwordFrom: {{ {source} }} }}");
        for (settings, invalid, unreadable) in [
            ("caFile: /nonexistent/ca.crt".to_owned(), "", "ca-file-unreadable"),
            ("caFile: /dev/null".to_owned(), "kubernetes-registry-ca", ""),
            (account("file: /nonexistent/password"), "", "secret-file-unreadable"),
            (account("file: /dev/null"), "secret-file-empty", ""),
            (account("env: QUORATE_UNSET_PASSWORD"), "", ""),
        ] {
            let platform = format!("kind: kubernetes, registries: [{{ address: a.io, {settings} }}],");
            let text = include_str!("../../../../examples/kubernetes.yaml").replace("kind: kubernetes,", &platform);
            let found = check_kubernetes_files(&unattended(), &model::parse(&text).unwrap());
            let refused: String = found.invalid.iter().map(|note| note.code.as_str()).collect();
            let causes: String = found.unreadable.iter().map(|note| note.inner("why").unwrap().code).collect();
            assert_eq!((refused.as_str(), causes.as_str()), (invalid, unreadable), "{settings}");
        }
    }
}
