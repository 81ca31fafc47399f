//! Login errors for an operator without a cluster file: their hints refer to CLI options instead of the file's keys.

use wire::Note;

use crate::failure::{Failure, Reason};

/// Each note that refers to a key of the cluster file, and its replacement, which takes the same arguments.
fn replacements() -> [(Note, Note); 5] {
    [
        (Note::new("ssh-key-missing"), Note::new("config-ssh-key-missing")),
        (Note::new("ssh-key-encrypted"), Note::new("config-ssh-key-encrypted")),
        (Note::new("ssh-login-refused"), Note::new("config-ssh-login-refused")),
        (Note::new("ssh-login-cut"), Note::new("config-ssh-login-cut")),
        (Note::new("ssh-sudo-password-needed"), Note::new("config-ssh-sudo-password-needed")),
    ]
}

pub(super) fn use_cli_hints(note: &mut Note) {
    let inner = note.args.iter_mut().filter(|(name, _)| name.ends_with(".code")).map(|(_, code)| code);
    for code in inner.chain([&mut note.code]) {
        if let Some((_, replacement)) = replacements().into_iter().find(|(original, _)| original.code == *code) {
            *code = replacement.code;
        }
    }
}

pub(super) fn use_cli_hints_in(failure: &mut Failure) {
    match &mut failure.reason {
        Reason::Note(note) | Reason::Host(_, note) => use_cli_hints(note),
        Reason::Hosts(errors) => errors.iter_mut().for_each(|(_, note)| use_cli_hints(note)),
        _ => {}
    }
    if let Some(cause) = &mut failure.cause {
        use_cli_hints_in(cause);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cli_hints_replace_cluster_file_hints_in_nested_errors() {
        for (original, replacement) in replacements() {
            let nested = Note::new("ssh-bastion").with_note("error", &original);
            let cause = Failure::failed(Note::new("config-entry-unreachable").caused_by("a", &nested));
            let mut failure = Failure::input(Reason::Hosts(vec![("a".into(), original)])).caused_by(cause);
            use_cli_hints_in(&mut failure);
            assert_eq!(failure.to_note(), replacement);
            assert_eq!(failure.cause.unwrap().to_note().args["cause0.error.code"], replacement.code);
        }
    }
}
