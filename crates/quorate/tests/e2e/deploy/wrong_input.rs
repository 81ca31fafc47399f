//! Unusable hosts are reported before anything is changed.

use std::process::Command;

use crate::messages::{Says, msg};
use crate::support::{Demo, HOSTS};

#[test]
fn unusable_hosts_are_reported_before_any_change() {
    let mut demo = Demo::untouched("e2e-wrong");
    let file = std::fs::read_to_string(demo.file()).unwrap();
    let run = |args: &[&str]| {
        let result = demo.run(args);
        result.assert_no_panic(args);
        result
    };

    // A non-root account without sudo.
    demo.edit("user: root", "user: ops");
    let result = run(&["apply", "--yes"]);
    assert!(result.code == 2 && result.stderr.contains("sudo"), "{result:?}");
    // sudo needs a password, which is missing and then wrong.
    demo.edit("user: ops", "user: ops\n    sudo: {}");
    let result = run(&["apply", "--yes"]);
    assert!(result.code == 2 && result.stderr.contains("passwordFrom"), "{result:?}");
    std::fs::write(demo.directory().join("wrong"), "not-the-password\n").unwrap();
    let from = format!("sudo: {{ passwordFrom: {{ file: {} }} }}", demo.directory().join("wrong").display());
    demo.edit("sudo: {}", &from);
    let result = run(&["apply", "--yes"]);
    assert!(result.code == 2 && result.stderr.says(msg!("note-ssh-sudo-password-wrong")), "{result:?}");
    assert!(!result.stderr.contains("not-the-password"), "{result:?}");
    // An SSH key that no host authorizes.
    let other = demo.directory().join("other");
    let keygen = Command::new("ssh-keygen").args(["-q", "-t", "ed25519", "-N", "", "-f"]).arg(&other).status().unwrap();
    assert!(keygen.success());
    std::fs::write(demo.file(), file.replace(demo.lab.key_file().to_str().unwrap(), other.to_str().unwrap())).unwrap();
    let result = run(&["apply", "--yes"]);
    assert!(result.code == 2 && result.stderr.contains("node"), "{result:?}");
    // There is no terminal for the confirmation.
    std::fs::write(demo.file(), &file).unwrap();
    run(&["apply"]).expect(2);
    for host in HOSTS {
        let leftovers =
            demo.try_sh(host, "ls -d /etc/quorate /var/lib/quorate/manifest.json /var/lib/quorate/state.json").1;
        assert_eq!(leftovers, "", "{host}");
    }

    // A host whose key has changed is refused.
    demo.sh("node2", "rm /etc/ssh/ssh_host_ed25519_key*; ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/ssh_host_ed25519_key; systemctl restart ssh");
    let result = demo.run(&["apply", "--yes"]);
    result.assert_no_panic(&["apply"]);
    assert!(result.code == 1 && result.stderr.contains("node2") && result.stderr.contains("known_hosts"), "{result:?}");

    // All hosts are unreachable.
    demo.lab.kill_all(&HOSTS).unwrap();
    for args in [&["plan"][..], &["apply", "--yes"], &["status"], &["check", "--hosts"], &["destroy", "--yes", "demo"]]
    {
        let result = demo.run(args);
        result.assert_no_panic(args);
        assert_ne!(result.code, 0, "{args:?}: {result:?}");
        let text = format!("{}{}", result.stdout, result.stderr);
        assert!(HOSTS.iter().all(|h| text.contains(h)), "{args:?} names every host: {text}");
    }
}
