//! Packages that lab hosts do not have, fetched by this machine: they have no package source of their own.

use std::process::Command;

use crate::support::Demo;

/// Reads a host's list of installed packages, and writes an archive with those that it lacks for the arguments.
const FETCH: &str = r#"
set -eu
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir -p "$work/partial" "$work/lists/partial"
chmod 755 "$work"
# With lists of its own: the machine's may be empty, or be written by another test.
# Of the packages alone, and without the machine's hooks.
cat > "$work/apt.conf" <<'END'
#clear APT::Update::Post-Invoke-Success;
Acquire::IndexTargets::deb::DEP-11::DefaultEnabled false;
Acquire::GzipIndexes false;
END
apt="apt-get -q -c $work/apt.conf -o Dir::State::lists=$work/lists -o Dir::Cache::archives=$work -o Dir::Cache::pkgcache= -o Debug::NoLocking=1"
$apt update >&2
$apt -o Dir::State::status="$STATUS" install --download-only --no-install-recommends --yes "$@" >&2
cd "$work"
tar -c ./*.deb"#;

/// A lab host's root is an overlay already, and it has neither keyrings nor control groups of every kind.
const DOCKER: &str = r#"set -e
cat > /usr/local/bin/lab-crun <<'END'
#!/bin/sh
for word; do shift; set -- "$@" "$word"; [ "$word" != create ] || set -- "$@" --no-new-keyring; done
exec crun --cgroup-manager=disabled "$@"
END
chmod +x /usr/local/bin/lab-crun
mkdir -p /etc/docker
echo '{ "storage-driver": "vfs", "bridge": "none", "iptables": false, "ip-forward": false,
  "runtimes": { "lab": { "path": "/usr/local/bin/lab-crun" } }, "default-runtime": "lab" }' > /etc/docker/daemon.json"#;

impl Demo {
    /// Debian's.
    pub fn start_docker(&self, host: &str) {
        self.sh(host, DOCKER);
        self.install(host, &["docker.io", "crun"]);
        self.sh(host, "systemctl start docker || { journalctl -u docker -n 20 >&2; false; }");
    }

    /// Installs packages on a host, with all that they need.
    pub fn install(&self, host: &str, packages: &[&str]) {
        let status = self.directory().join(format!("{host}.packages"));
        std::fs::write(&status, self.sh(host, "cat /var/lib/dpkg/status")).unwrap();
        let fetched =
            Command::new("sh").args(["-c", FETCH, "fetch"]).args(packages).env("STATUS", status).output().unwrap();
        assert!(fetched.status.success(), "{}", String::from_utf8_lossy(&fetched.stderr));
        let install =
            "cd $(mktemp -d) && tar -x && DEBIAN_FRONTEND=noninteractive dpkg --force-unsafe-io --install ./*.deb";
        let done = self.lab.exec_with_stdin(host, &["sh", "-c", install], &fetched.stdout).unwrap();
        assert_eq!(done.code, 0, "{host}: {}{}", done.stdout, done.stderr);
    }
}
