//! The operator's `~/.ssh/config` supplies the settings that the cluster file omits. The tests use real jump hosts.

use std::fs;
use std::process::Command;

use crate::messages::{Says, msg};
use crate::support::{CommandOutput, Demo};

/// Root can log in but cannot run commands, as on cloud images.
const CLOUD_IMAGE: &str =
    "sed -i 's/^ssh-/command=\"echo Please login as admin; exit 142\" ssh-/' /root/.ssh/authorized_keys";
const ADD_ADMIN: &str = "useradd -m -p '*' admin && cp -r /root/.ssh /home/admin && chown -R admin /home/admin && \
    echo 'admin ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/admin";

struct Operator(Demo);

impl Operator {
    fn configure(&self, text: &str) {
        let text = text.replace("10.88.0.", &self.0.prefix());
        fs::write(self.0.directory().join(".ssh/config"), text).unwrap();
    }

    fn command(&self, args: &[&str]) -> CommandOutput {
        let mut command = Command::new(&self.0.binary);
        command.args(args).current_dir(self.0.directory()).env("HOME", self.0.directory()).env("LANG", "C");
        let ended = CommandOutput::from(
            command.env("XDG_STATE_HOME", self.0.state()).env_remove("SSH_AUTH_SOCK").output().unwrap(),
        );
        println!("quorate {}: exit {}\n{}{}", args.join(" "), ended.code, ended.stdout, ended.stderr);
        ended
    }

    fn plan(&self) -> CommandOutput {
        self.command(&["plan", "--accept-new-host-keys"])
    }

    /// Expects a failure, and returns the output.
    #[track_caller]
    fn failure(&self, args: &[&str]) -> String {
        let ended = self.command(args);
        assert_ne!(ended.code, 0);
        ended.stdout + &ended.stderr
    }

    /// The account and the client address that node1 sees.
    #[track_caller]
    fn login(&self) -> String {
        let script = "echo ${SUDO_USER:-root} $(ss -Htn state established '( sport = :22 or sport = :2222 )' | awk '{print $4}')";
        self.command(&["exec", "node1", script]).expect(0).stdout
    }

    fn state_file(&self, name: &str) -> String {
        fs::read_to_string(self.0.state().join("quorate/solo").join(name)).unwrap_or_default()
    }

    /// Counts the lines of sshd's log that contain the text.
    fn count_log_lines(&self, host: &str, text: &str) -> usize {
        self.0
            .sh(host, "journalctl --sync; journalctl -u ssh -o cat")
            .lines()
            .filter(|line| line.contains(text))
            .count()
    }
}

/// node1 is the cluster. node2 and node3 are only jump hosts.
#[test]
fn ssh_config_is_a_fallback_for_settings_that_the_cluster_file_omits() {
    let example = model::preset(model::Preset::Single);
    let (start, end) = (example.find("  ssh:").unwrap(), example.find("  networks:").unwrap());
    let operator = Operator(Demo::with("e2e-sshcfg", &[&example[..start], &example[end..]].concat(), 3));
    let (demo, keys) = (&operator.0, operator.0.directory().join(".ssh"));
    let (direct, node3) = (demo.lab.operator(), format!("{}13", demo.prefix()));
    fs::create_dir(&keys).unwrap();
    fs::copy(demo.lab.key_file(), keys.join("id_ed25519")).unwrap();
    demo.sh("node1", ADD_ADMIN);

    // If the cluster file's settings connect, neither a broken SSH configuration nor a `Host *` entry has any effect.
    operator.configure("Prot 2222\n");
    operator.command(&["apply", "--yes", "--accept-new-host-keys"]).expect(0);
    let unchanged = operator.plan().expect(0).stdout;
    operator.configure("Host * !gate\n User admin\n ProxyJump root@gate\nHost gate\n HostName 10.88.0.12\n");
    assert_eq!(operator.plan().expect(0).stdout, unchanged);
    assert!(operator.login().starts_with(&format!("root {direct}:")));
    assert_eq!(operator.state_file("ssh-routes"), "");

    // An outage of the host does not trigger a fallback to the jump host either.
    demo.sh("node1", "systemctl stop ssh");
    assert!(operator.failure(&["plan", "--accept-new-host-keys"]).says(msg!("note-ssh-config-skipped")));
    assert_eq!(operator.count_log_lines("node2", "Accepted"), 0);
    demo.sh("node1", "systemctl start ssh");

    // Root is disabled. It is tried once, and the account that works is remembered.
    demo.sh("node1", CLOUD_IMAGE);
    operator.configure("Prot 2222\n");
    assert!(operator.failure(&["plan"]).says(msg!("note-ssh-config-unusable")));
    operator.configure("Host node1\n ProxyCommand nc %h %p\n");
    assert!(operator.failure(&["plan"]).says(msg!("note-ssh-config-proxy-command", alias = "node1")));
    operator.configure("Host node1\n HostName 10.88.0.12\n");
    assert!(operator.failure(&["plan", "--accept-new-host-keys"]).says(msg!("note-ssh-config-other-machine")));
    operator.configure("Host *\n User admin\n");
    let as_root = operator.count_log_lines("node1", "for root");
    for _ in 0..2 {
        assert_eq!(operator.plan().expect(0).stdout, unchanged);
    }
    assert!(operator.login().starts_with(&format!("admin {direct}:")));
    assert_eq!(operator.count_log_lines("node1", "for root"), as_root + 1);

    // A new operator without a default key reaches another port through two jump hosts, the second one by its name.
    fs::remove_dir_all(demo.state()).unwrap();
    fs::rename(keys.join("id_ed25519"), keys.join("key of root")).unwrap();
    fs::copy(keys.join("key of root"), keys.join("key of admin")).unwrap();
    demo.sh("node1", "echo 'Port 2222' > /etc/ssh/sshd_config.d/00-port.conf && systemctl restart ssh");
    demo.sh("node2", &format!("echo '{node3} inner.example' >> /etc/hosts"));
    let jumps = "Host gate\n HostName 10.88.0.12\nHost inner\n HostName %h.example\n ProxyJump root@gate\n";
    fs::write(keys.join("jumps.conf"), jumps.replace("10.88.0.", &demo.prefix())).unwrap();
    operator.configure(
        "\u{feff}Include *.conf\r\nHost=node1\r\n\tUser = admin\r\nMatch host node1\r\n Port 2222\r\n ProxyJump root@inner\r\n\
         Host *\r\n IdentityFile \"~/.ssh/key of %r\"\r\n",
    );
    assert!(operator.failure(&["plan"]).contains("--accept-new-host-keys"));
    assert_eq!(operator.count_log_lines("node3", "Accepted"), 0);
    operator.command(&["apply", "--yes", "--accept-new-host-keys"]).expect(0);
    operator.command(&["status"]).expect(0);
    assert!(operator.login().starts_with(&format!("admin {node3}:")));
    let pinned = operator.state_file("known_hosts");
    let pinned: Vec<_> = pinned.lines().filter_map(|line| line.split(' ').next()).collect();
    assert_eq!(pinned, [&format!("{}12", demo.prefix()), "inner.example", &format!("[{}11]:2222", demo.prefix())]);
    demo.sh("node1", "! grep -rE 'inner.example|key of' /var/lib/quorate/state.json /etc/quorate");

    // No login is attempted on a jump host whose key has changed.
    let logins = operator.count_log_lines("node3", "Accepted");
    demo.sh("node3", "rm /etc/ssh/ssh_host_*; ssh-keygen -A; systemctl restart ssh");
    let output = operator.failure(&["plan", "--accept-new-host-keys"]);
    assert!(output.says(msg!("note-ssh-host-key-changed", location = "inner.example")));
    assert!(output.says(msg!("note-ssh-config-used", alias = "node1")));
    assert_eq!(operator.count_log_lines("node3", "Accepted"), logins);
}

/// The same host key must appear on the new route, so nothing has to be confirmed.
#[test]
fn the_pinned_host_key_is_enforced_after_an_ssh_port_change() {
    let operator = Operator(Demo::from_preset("e2e-sshport", model::Preset::Single, 1));
    let demo = &operator.0;
    fs::create_dir(demo.directory().join(".ssh")).unwrap();
    let check = ["check", "--hosts", "--accept-new-host-keys"];
    operator.command(&check).expect(0);
    operator.configure("Host 10.88.0.*\n Port 2222\n");
    demo.sh("node1", "ssh-keygen -qN '' -t ed25519 -f /etc/ssh/other");
    let listen = |extra_config: &str| {
        demo.sh(
            "node1",
            &format!(
                "printf 'Port 2222\\n{extra_config}' > /etc/ssh/sshd_config.d/00-port.conf && systemctl restart ssh"
            ),
        )
    };
    listen("HostKey /etc/ssh/other\\n");
    assert!(operator.failure(&check).says(msg!("note-ssh-host-key-changed")));
    listen("");
    operator.command(&["check", "--hosts"]).expect(0);
    assert!(operator.login().starts_with("root "));
}
