//! Rolling package upgrades and reboots while clients write.

use std::net::{IpAddr, TcpStream};
use std::process::Command;
use std::time::Duration;

use crate::messages::{Says, msg};
use crate::support::cases::cases;
use crate::support::writer::Writer;
use crate::support::{CommandOutput, Demo, HOSTS};

const EXAMPLE: &str = include_str!("../../../../../examples/three-node.yaml");
const CONNECT_TIMEOUT: Duration = Duration::from_secs(1);

/// Prints a tar archive of an apt repository with the same packages under a higher version.
const REPOSITORY_SCRIPT: &str = "
set -eu
work=$(mktemp -d)
trap 'rm -rf $work' EXIT
cd $work
mkdir source
apt-cache show etcd-server >/dev/null 2>&1 || apt-get -q update >&2
for name in etcd-server haproxy; do
  apt-get -q download $name >&2
  dpkg-deb -R ${name}_*.deb tree
  sed -i 's/^Version: .*/&+newer1/' tree/DEBIAN/control
  dpkg-deb -Znone -b tree source/$name.deb >&2
  { cat tree/DEBIAN/control
    echo \"Filename: ./$name.deb\"
    echo \"Size: $(stat -c %s source/$name.deb)\"
    echo \"SHA256: $(sha256sum < source/$name.deb | cut -d' ' -f1)\"
    echo; } >> source/Packages
  rm -rf tree
done
tar -c source";

pub fn offer_newer_packages<'a>(demo: &Demo, hosts: impl IntoIterator<Item = &'a str>) {
    let source = Command::new("sh").args(["-c", REPOSITORY_SCRIPT]).output().unwrap();
    assert!(source.status.success(), "{}", String::from_utf8_lossy(&source.stderr));
    for host in hosts {
        let unpacked = demo.lab.exec_with_stdin(host, &["tar", "-x", "-C", "/opt"], &source.stdout).unwrap();
        assert_eq!(unpacked.code, 0, "{}", unpacked.stderr);
        demo.sh(host, "echo 'deb [trusted=yes] file:/opt/source ./' > /etc/apt/sources.list");
    }
}

#[test]
fn package_upgrades_and_reboots_are_rolling() {
    let demo = Demo::with("e2e-upgrade", EXAMPLE, HOSTS.len());
    demo.add_backups(
        "    schemas:\n",
        "    backup: { to: { directory: { host: node1, path: /srv/backup } } }\n    schemas:\n",
    );
    demo.sh("node1", "mkdir /srv/backup");
    demo.apply().expect(0);
    let no_backup = || demo.status().stdout.says(msg!("note-backup-none-yet"));
    assert!(no_backup());
    assert!(demo.run(&["node", "ok-to-stop", "node1"]).expect(0).stderr.says(msg!("note-stop-has-backups")));
    offer_newer_packages(&demo, HOSTS);
    let writer = Writer::start(&demo);
    writer.await_writes(20, Duration::from_secs(20));
    let before = HOSTS.map(|host| demo.invocation(host, "mariadb"));
    demo.sh("node2", "apt-mark hold etcd-server");
    demo.run(&["upgrade", "--engine", "etcd", "--hosts", "node2", "--no-backup", "--yes"]).expect(0);
    let newer = |host| demo.sh(host, "dpkg-query -W etcd-server haproxy").matches("+newer1").count();
    assert_eq!(HOSTS.map(newer), [0, 1, 0]);
    assert_eq!(demo.sh("node2", "apt-mark showhold"), "etcd-server\n");
    let done = demo.run(&["upgrade", "--yes"]).expect(0);
    assert!(done.stdout.contains("+newer1"), "{}", done.stdout);
    let listed = demo.run(&["db", "backup", "--list", "--json"]).expect(0).json();
    assert!(!listed["backups"][0]["verified"].is_null() && !listed["snapshots"][0].is_null(), "{listed:#}");
    assert!(!no_backup());
    for host in HOSTS {
        let versions = demo.sh(host, "dpkg-query -W -f '${Version}\\n' etcd-server haproxy");
        assert!(versions.lines().all(|version| version.ends_with("+newer1")), "{versions}");
    }
    assert_eq!(
        HOSTS.map(|host| demo.invocation(host, "mariadb")),
        before,
        "MariaDB has no update, so it is not restarted"
    );
    demo.assert_single_etcd_and_galera();
    assert!(demo.run(&["upgrade", "--yes"]).expect(0).stdout.says(msg!("note-upgrade-newest")));

    let boot_time = |host: &str| demo.sh(host, "cut -d' ' -f22 /proc/1/stat");
    let hosts = cases(HOSTS, 1);
    for by_upgrade in cases([true, false], 1) {
        let started = HOSTS.map(boot_time);
        let mut rebooting = if by_upgrade {
            hosts.iter().for_each(|host| drop(demo.sh(host, "touch /run/reboot-required")));
            demo.spawn(&["upgrade", "--reboot", "--yes"])
        } else {
            // A fault that outlasts the reboots must not stop them. `upgrade` would repair this one first.
            demo.sh("node1", "systemctl disable --quiet --now quorate-binlogs.timer");
            demo.status().expect(3);
            demo.spawn(&["node", "reboot", &hosts.join(","), "--yes"])
        };
        while rebooting.try_wait().unwrap().is_none() {
            let is_down = |address: IpAddr| {
                TcpStream::connect_timeout(&(address, wire::AGENT_PORT).into(), CONNECT_TIMEOUT).is_err()
            };
            assert!(
                demo.lab.hosts().iter().filter(|host| is_down(host.address.into())).count() < 2,
                "two hosts are down at once"
            );
            std::thread::sleep(CONNECT_TIMEOUT / 4);
        }
        let output = CommandOutput::from(rebooting.wait_with_output().unwrap()).expect(0).stdout;
        for host in &hosts {
            let done = if by_upgrade {
                msg!("note-reboot-done", host = host)
            } else {
                msg!("note-reboot-done-degraded", host = host)
            };
            assert!(output.says(done), "{output}");
        }
        for (host, started) in HOSTS.into_iter().zip(started) {
            assert_eq!(boot_time(host) != started, hosts.contains(&host), "{host}");
        }
    }
    writer.await_writes(20, Duration::from_secs(20));
    let written = writer.stop();
    // A gap as long as the writer's read timeout would mean that a reboot left a connection hanging.
    assert!(written.longest_gap < Duration::from_secs(5), "{:?}", written.longest_gap);
    for host in HOSTS {
        written.assert_on(&demo, host);
    }
}
