//! Unusable hosts are reported before anything is changed.

use std::process::Command;

use crate::messages::{Says, msg};
use crate::support::{Demo, HOSTS};

#[test]
fn unusable_hosts_are_reported_before_any_change() {
    let mut demo = Demo::untouched("e2e-wrong");
    let file = std::fs::read_to_string(demo.file()).unwrap();
    let run = |words: &[&str]| {
        let ended = demo.run(words);
        ended.assert_no_panic(words);
        ended
    };

    // A non-root account without sudo.
    demo.edit("user: root", "user: ops");
    let ended = run(&["apply", "--yes"]);
    assert!(ended.code == 2 && ended.stderr.contains("sudo"), "{ended:?}");
    // sudo needs a password, which is missing and then wrong.
    demo.edit("user: ops", "user: ops\n    sudo: {}");
    let ended = run(&["apply", "--yes"]);
    assert!(ended.code == 2 && ended.stderr.contains("passwordFrom"), "{ended:?}");
    std::fs::write(demo.directory().join("wrong"), "not-the-password\n").unwrap();
    let from = format!("sudo: {{ passwordFrom: {{ file: {} }} }}", demo.directory().join("wrong").display());
    demo.edit("sudo: {}", &from);
    let ended = run(&["apply", "--yes"]);
    assert!(ended.code == 2 && ended.stderr.says(msg!("note-ssh-sudo-password-wrong")), "{ended:?}");
    assert!(!ended.stderr.contains("not-the-password"), "{ended:?}");
    // A key that no host knows.
    let other = demo.directory().join("other");
    let made = Command::new("ssh-keygen").args(["-q", "-t", "ed25519", "-N", "", "-f"]).arg(&other).status().unwrap();
    assert!(made.success());
    std::fs::write(demo.file(), file.replace(demo.lab.key_file().to_str().unwrap(), other.to_str().unwrap())).unwrap();
    let ended = run(&["apply", "--yes"]);
    assert!(ended.code == 2 && ended.stderr.contains("node"), "{ended:?}");
    // There is no terminal for the confirmation.
    std::fs::write(demo.file(), &file).unwrap();
    run(&["apply"]).expect(2);
    for host in HOSTS {
        let left = demo.try_sh(host, "ls -d /etc/quorate /var/lib/quorate/manifest.json /var/lib/quorate/state.json").1;
        assert_eq!(left, "", "{host}");
    }

    // A host whose key has changed is refused.
    demo.sh("node2", "rm /etc/ssh/ssh_host_ed25519_key*; ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/ssh_host_ed25519_key; systemctl restart ssh");
    let ended = demo.run(&["apply", "--yes"]);
    ended.assert_no_panic(&["apply"]);
    assert!(ended.code == 1 && ended.stderr.contains("node2") && ended.stderr.contains("known_hosts"), "{ended:?}");

    // All hosts are unreachable.
    demo.lab.kill_all(&HOSTS).unwrap();
    for words in [&["plan"][..], &["apply", "--yes"], &["status"], &["check", "--hosts"], &["destroy", "--yes", "demo"]]
    {
        let ended = demo.run(words);
        ended.assert_no_panic(words);
        assert_ne!(ended.code, 0, "{words:?}: {ended:?}");
        let text = format!("{}{}", ended.stdout, ended.stderr);
        assert!(HOSTS.iter().all(|h| text.contains(h)), "{words:?} names every host: {text}");
    }
}
