//! Package installation on hosts without engines, its side effects, and Quorate's own packages.

use std::process::Command;

use crate::messages::{Says, msg};
use crate::support::{Demo, HOSTS};

/// Removes all engines with their data and configuration, and configures a package source.
const PURGE_ENGINES: &str = "set -e
installed() { dpkg-query -Wf '${Package} ${db:Status-Status}\\n' | awk '$2 == \"installed\" {print $1}'; }
engines=$(installed | grep -xE 'etcd-server|mariadb-(server|client|backup|plugin).*|galera-.*|haproxy|keepalived|nginx.*|libnginx-.*')
DEBIAN_FRONTEND=noninteractive dpkg --purge $engines >/dev/null 2>&1
rm -rf /var/lib/mysql /var/lib/etcd
echo 'deb [trusted=yes] file:/srv/debian ./' > /etc/apt/sources.list";

/// Starts a service and replaces its binary. needrestart is set to restart it without asking, as on Ubuntu.
const START_OUTDATED_SERVICE: &str = "set -e
echo '$nrconf{restart} = q(a); $nrconf{kernelhints} = 0; $nrconf{ucodehints} = 0;' > /etc/needrestart/conf.d/ubuntu.conf
cp /usr/bin/sleep /usr/bin/theirs
printf '[Service]\\nType=exec\\nExecStart=/usr/bin/theirs infinity\\n' > /etc/systemd/system/theirs.service
systemctl start theirs
cp --remove-destination /usr/bin/sleep /usr/bin/theirs";

#[test]
fn missing_packages_are_installed_without_starting_their_services() {
    let demo = Demo::untouched("e2e-packages");
    for host in HOSTS {
        demo.sh(host, PURGE_ENGINES);
    }
    demo.install("node3", &["needrestart"]);
    demo.sh("node3", START_OUTDATED_SERVICE);
    let foreign_invocation = demo.invocation("node3", "theirs");
    // No source has the package.
    demo.sh("node2", "mv /etc/apt/sources.list /root/");
    let ended = demo.run(&["apply", "--yes"]);
    assert_ne!(ended.code, 0);
    let output = format!("{}{}", ended.stdout, ended.stderr);
    assert!(output.contains("node2") && output.says(msg!("note-package-failed")), "{output}");
    demo.sh("node2", "mv /root/sources.list /etc/apt/");

    demo.apply().expect(0);
    demo.assert_converged();
    for host in HOSTS {
        demo.sh(host, "test ! -e /usr/sbin/policy-rc.d");
        // If the package had started etcd, its data would be here.
        assert_eq!(demo.sh(host, "ls /var/lib/etcd"), "quorate\n", "{host}");
        let enabled = demo.sh(host, "systemctl is-enabled etcd mariadb haproxy keepalived nginx");
        assert_eq!(enabled, "enabled\n".repeat(5), "{host}");
    }
    assert_eq!(demo.invocation("node3", "theirs"), foreign_invocation, "needrestart restarted an unmanaged service");
    demo.sh("node3", "DEBIAN_FRONTEND=noninteractive apt-get install --yes --reinstall nginx-light");
    assert_ne!(
        demo.invocation("node3", "theirs"),
        foreign_invocation,
        "needrestart still works for other installations"
    );
}

/// Installs the RPM into an empty root, which also shows that it has no dependencies.
fn assert_rpm_installs(package: &std::path::Path) {
    let root = tempfile::tempdir().unwrap();
    let installed = Command::new("rpm").arg("--root").arg(root.path()).arg("--install").arg(package).output().unwrap();
    assert!(installed.status.success(), "{}", String::from_utf8_lossy(&installed.stderr));
    let binary = std::fs::read(root.path().join("usr/bin/quorate")).unwrap();
    assert!(binary == std::fs::read(env!("CARGO_BIN_EXE_quorate")).unwrap(), "rpmbuild has modified the binary");
    for file in ["man/man1/quorate.1.gz", "zsh/site-functions/_quorate", "quorate/examples/three-node.yaml"] {
        assert!(root.path().join("usr/share").join(file).exists(), "{file}");
    }
}

/// A machine with only the package, without Rust or the source tree, deploys another host.
#[test]
fn the_deb_package_alone_suffices_to_deploy_a_cluster() {
    let demo = Demo::with_options(model::preset(model::Preset::Single), crate::support::untouched("e2e-package", 2));
    let package_directory = demo.directory().join("package");
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/../../scripts/package");
    let packed = Command::new(script).arg(env!("CARGO_BIN_EXE_quorate")).arg(&package_directory).output().unwrap();
    assert!(packed.status.success(), "{}", String::from_utf8_lossy(&packed.stderr));
    let files: Vec<_> = std::fs::read_dir(&package_directory).unwrap().flatten().map(|e| e.path()).collect();
    let package = files.iter().find(|f| f.extension().is_some_and(|e| e == "deb")).unwrap();
    assert_rpm_installs(files.iter().find(|f| f.extension().is_some_and(|e| e == "rpm")).unwrap());

    let operator = demo.lab.host("node2").unwrap().address.to_string();
    let key = demo.lab.key_file();
    let options = ["-o", "StrictHostKeyChecking=no", "-o", "UserKnownHostsFile=/dev/null", "-i"];
    let copied = Command::new("scp")
        .args(options)
        .args([&key, package, &key, &demo.file()])
        .arg(format!("root@{operator}:/root/"))
        .output()
        .unwrap();
    assert!(copied.status.success(), "{}", String::from_utf8_lossy(&copied.stderr));
    let name = |path: &std::path::Path| path.file_name().unwrap().to_str().unwrap().to_owned();
    demo.sh("node2", &format!("dpkg --install /root/{}", name(package)));
    demo.sh("node2", &format!("sed -i 's,keyFile:.*,keyFile: /root/{},' /root/cluster.yaml", name(&key)));
    let output = demo.sh("node2", "quorate apply --yes --accept-new-host-keys /root/cluster.yaml 2>&1");
    assert!(demo.unresponsive_endpoints(&demo.cluster()).is_empty(), "{output}");
    demo.sh("node2", "quorate schema | cmp - /usr/share/quorate/cluster.schema.json");
    demo.sh("node2", "grep '^glibc ' /usr/share/quorate/THIRD-PARTY-NOTICES.txt");
    demo.sh("node2", "quorate survive /usr/share/quorate/examples/three-node.yaml");
    // Like many minimal systems, lab hosts do not install documentation.
    let files = demo.sh("node2", "dpkg --listfiles quorate");
    for file in ["man/man1/quorate.1.gz", "man/man1/quorate-apply.1.gz", "bash-completion/completions/quorate"] {
        assert!(files.contains(&format!("/usr/share/{file}\n")), "{files}");
    }
    let links =
        include_str!("../../../../../README.md").split("](").skip(1).filter_map(|rest| rest.split([')', '#']).next());
    for page in links.filter(|link| !link.is_empty() && !link.starts_with("http") && !link.starts_with("examples")) {
        assert!(files.contains(&format!("/usr/share/doc/quorate/{}\n", page.trim_end_matches('/'))), "{page}");
    }
}
