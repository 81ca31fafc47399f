//! The binaries for hosts of another architecture than the operator's machine.

use std::fs;
use std::os::unix::fs::PermissionsExt;

use crate::messages::{Expected, Says, msg};
use crate::support::{Demo, HOSTS, untouched};

const OTHER_ARCH_HOSTS: [&str; 2] = ["node2", "node3"];
const OTHER_ARCH: &str = if cfg!(target_arch = "aarch64") { "x86_64" } else { "aarch64" };

/// Fakes the output of `uname -m`. That is enough, because the tests expect no binary to run on this host.
fn fake_architecture(demo: &Demo, host: &str, architecture: &str) {
    let script = format!(r#"[ "$1" = -m ] && echo {architecture} || exec /usr/bin/uname "$@""#);
    demo.sh(
        host,
        &format!("printf '#!/bin/sh\\n%s\\n' '{script}' > /usr/local/bin/uname; chmod 755 /usr/local/bin/uname"),
    );
}

fn restore_architecture(demo: &Demo, host: &str) {
    demo.sh(host, "rm /usr/local/bin/uname");
}

/// Installs a host binary that has only an ELF header and the marker of another release.
fn install_other_release(demo: &Demo) {
    let mut bytes = vec![0; 64];
    bytes[..6].copy_from_slice(b"\x7fELF\x02\x01");
    bytes[18] = if OTHER_ARCH == "aarch64" { 183 } else { 62 };
    bytes.extend(b"quorate-build-id=0.0.1+old;");
    let path = demo.host_binaries().join(format!("quorate-linux-{OTHER_ARCH}"));
    fs::write(&path, bytes).unwrap();
    fs::set_permissions(path, fs::Permissions::from_mode(0o755)).unwrap();
}

#[track_caller]
fn assert_refused(demo: &Demo, args: &[&str], reason: &Expected) {
    let ended = demo.run(args).expect(1);
    let output = format!("{}{}", ended.stdout, ended.stderr);
    assert!(
        output.says(msg!("note-ssh-host-binary", architecture = OTHER_ARCH).on(OTHER_ARCH_HOSTS.join(", "))),
        "{args:?}: {output}"
    );
    assert!(output.says(reason), "{args:?}: {output}");
    assert_eq!(output.matches("make host-binaries").count(), 1, "{args:?}: {output}");
}

#[test]
fn a_missing_or_mismatched_host_binary_stops_every_command_before_any_change() {
    let demo = Demo::with_options(model::preset(model::Preset::ThreeNode), untouched("e2e-host-binaries", 4));
    let missing = msg!("note-ssh-host-binary-missing");
    let fake_all = || OTHER_ARCH_HOSTS.iter().for_each(|host| fake_architecture(&demo, host, OTHER_ARCH));

    fake_all();
    for args in [&["check", "--hosts"][..], &["plan"], &["apply", "--yes"]] {
        assert_refused(&demo, args, &missing);
    }
    install_other_release(&demo);
    let mismatched = msg!("note-ssh-host-binary-release", found = "0.0.1+old");
    assert_refused(&demo, &["apply", "--yes"], &mismatched);
    fake_architecture(&demo, "node3", "loongarch64");
    let stderr = demo.apply().expect(1).stderr;
    assert!(stderr.says(msg!("note-ssh-architecture", remote = "loongarch64").on("node3")), "{stderr}");
    for host in OTHER_ARCH_HOSTS {
        demo.sh(host, "test ! -e /var/lib/quorate");
    }
    demo.sh("node1", "test ! -e /var/lib/quorate/state.json && test ! -e /etc/quorate");

    OTHER_ARCH_HOSTS.iter().for_each(|host| restore_architecture(&demo, host));
    demo.apply().expect(0);

    // Another operator lacks the binary for a running cluster: its hosts are neither unreachable nor lost.
    fake_all();
    let states = || HOSTS.map(|host| demo.sh(host, "sha256sum /var/lib/quorate/state.json"));
    let (before, file) = (states(), fs::read_to_string(demo.file()).unwrap());
    for args in [&["status"][..], &["apply", "--yes"], &["destroy", "--yes", demo.cluster().name.as_str()]] {
        assert_refused(&demo, args, &mismatched);
    }
    restore_architecture(&demo, "node2");
    let successor = format!("node4={}", demo.address("node4"));
    let stderr = demo.run(&["node", "replace", "--lost", "--yes", "node3", &successor]).expect(1).stderr;
    assert!(stderr.says(msg!("note-ssh-host-binary").on("node3")), "{stderr}");
    assert_eq!((states(), fs::read_to_string(demo.file()).unwrap()), (before, file));
    restore_architecture(&demo, "node3");
    demo.assert_converged();
}

#[test]
fn aarch64_and_x86_64_clis_produce_the_same_deployment() {
    let binary =
        |name| fs::canonicalize(std::env::var_os(name).expect("run: make test SUITE=emulated-aarch64")).unwrap();
    let (x86, arm) = (binary("QUORATE_RELEASE"), binary("QUORATE_RELEASE_AARCH64"));
    let mut demo = Demo::with_options(model::preset(model::Preset::Single), untouched("e2e-arm-operator", 1));
    // A copy, because the original may have host binaries next to it.
    fs::copy(arm, demo.directory().join("quorate-arm")).unwrap();
    let launcher = demo.directory().join("quorate");
    fs::write(&launcher, "#!/bin/sh\nexec qemu-aarch64-static \"$0-arm\" \"$@\"\n").unwrap();
    fs::set_permissions(&launcher, fs::Permissions::from_mode(0o755)).unwrap();
    demo.use_binary(launcher);

    let stderr = demo.apply().expect(1).stderr;
    assert!(stderr.says(msg!("note-ssh-host-binary", architecture = "x86_64").on("node1")), "{stderr}");
    fs::copy(&x86, demo.host_binaries().join("quorate-linux-x86_64")).unwrap();
    demo.apply().expect(0);
    demo.assert_plan_is_empty();
    demo.use_binary(demo.host_binaries().join("quorate-linux-x86_64"));
    demo.assert_plan_is_empty();
}
