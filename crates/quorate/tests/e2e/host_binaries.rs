//! Hosts of another architecture for which the operator has no usable binary. They are containers whose `uname` reports
//! aarch64, which is enough because nothing may run on them.

use std::fs;
use std::os::unix::fs::PermissionsExt;

use crate::messages::{Expected, Says, msg};
use crate::support::{Demo, HOSTS};

const FOREIGN: [&str; 2] = ["node2", "node3"];
const OTHER: &str = if cfg!(target_arch = "aarch64") { "x86_64" } else { "aarch64" };

fn report_architecture(demo: &Demo, host: &str, architecture: &str) {
    let script = format!(r#"[ "$1" = -m ] && echo {architecture} || exec /usr/bin/uname "$@""#);
    demo.sh(
        host,
        &format!("printf '#!/bin/sh\\n%s\\n' '{script}' > /usr/local/bin/uname; chmod 755 /usr/local/bin/uname"),
    );
}

/// Installs a host binary that has only an ELF header and the marker of another release.
fn install_other_release(demo: &Demo) {
    let mut bytes = vec![0; 64];
    bytes[..6].copy_from_slice(b"\x7fELF\x02\x01");
    bytes[18] = if OTHER == "aarch64" { 183 } else { 62 };
    bytes.extend(b"quorate-build-id=0.0.1+old;");
    let path = demo.host_binaries().join(format!("quorate-linux-{OTHER}"));
    fs::write(&path, bytes).unwrap();
    fs::set_permissions(path, fs::Permissions::from_mode(0o755)).unwrap();
}

#[track_caller]
fn assert_refused(demo: &Demo, words: &[&str], reason: &Expected) {
    let ended = demo.run(words).expect(1);
    let said = format!("{}{}", ended.stdout, ended.stderr);
    assert!(said.says(msg!("note-ssh-host-binary", architecture = OTHER).on(FOREIGN.join(", "))), "{words:?}: {said}");
    assert!(said.says(reason), "{words:?}: {said}");
    assert_eq!(said.matches("make host-binaries").count(), 1, "{words:?}: {said}");
}

#[test]
fn a_missing_or_mismatched_host_binary_stops_every_command_before_any_change() {
    let demo = Demo::untouched("e2e-host-binaries");
    let missing = msg!("note-ssh-host-binary-missing");
    let disguise = || FOREIGN.iter().for_each(|host| report_architecture(&demo, host, OTHER));
    let undisguise = || FOREIGN.map(|host| demo.sh(host, "rm /usr/local/bin/uname"));

    disguise();
    for words in [&["check", "--hosts"][..], &["plan"], &["apply", "--yes"]] {
        assert_refused(&demo, words, &missing);
    }
    install_other_release(&demo);
    let mismatched = msg!("note-ssh-host-binary-release", found = "0.0.1+old");
    assert_refused(&demo, &["apply", "--yes"], &mismatched);
    report_architecture(&demo, "node3", "loongarch64");
    let said = demo.apply().expect(1).stderr;
    assert!(said.says(msg!("note-ssh-architecture", remote = "loongarch64").on("node3")), "{said}");
    for host in FOREIGN {
        demo.sh(host, "test ! -e /var/lib/quorate");
    }
    demo.sh("node1", "test ! -e /var/lib/quorate/state.json && test ! -e /etc/quorate");

    undisguise();
    demo.apply().expect(0);

    // Another operator lacks the binary for a running cluster: its hosts are neither unreachable nor lost.
    disguise();
    let states = || HOSTS.map(|host| demo.sh(host, "sha256sum /var/lib/quorate/state.json"));
    let (before, file) = (states(), fs::read_to_string(demo.file()).unwrap());
    let replace = ["node", "replace", "--lost", "--yes", "node3", &format!("node4={}14", demo.prefix())];
    for words in [&["status"][..], &["apply", "--yes"], &replace, &["destroy", "--yes", demo.cluster().name.as_str()]] {
        assert_refused(&demo, words, &mismatched);
    }
    assert_eq!((states(), fs::read_to_string(demo.file()).unwrap()), (before, file));
    undisguise();
    demo.assert_converged();
}
