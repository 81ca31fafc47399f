//! The message matcher, on which the assertions of the lab tests depend.

use crate::messages::{Says, msg};

#[test]
fn a_message_matches_only_with_the_same_arguments_subject_and_plural_form() {
    let output = "ok\nnode1: kubelet v1.30.3 runs on node1, node2\n3 hosts\n";
    assert!(output.says(msg!("note-kubernetes-kubelets", version = "v1.30.*").on("node1")));
    assert!(!output.says(msg!("note-kubernetes-kubelets", version = "v1.29.*")));
    assert!(!output.says(msg!("note-kubernetes-kubelets").on("node2")));
    assert!(!output.says(msg!("counted-hosts", hosts = 1)));
    assert!(output.says(msg!("counted-steps").or(msg!("counted-hosts", hosts = 3))));
    assert!(!output.says("v1.30.*"), "literal text has no wildcards");
}

#[test]
fn only_multiline_arguments_match_across_lines() {
    assert!(!"kubelet a\nb runs on c".says(msg!("note-kubernetes-kubelets")));
    assert!("a\nb (c)".says(msg!("note-ssh-unreachable", error = "a*", address = "c")));
}

#[test]
#[should_panic(expected = "unknown message")]
fn an_unknown_message_id_panics() {
    msg!("note-misspelt");
}

#[test]
#[should_panic(expected = "has no argument")]
fn an_unknown_argument_panics() {
    msg!("note-held-up", misspelt = "node1");
}
