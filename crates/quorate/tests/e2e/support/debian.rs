//! Installs packages on lab hosts. They have no package repository, so this machine downloads the packages.

use std::process::Command;

use crate::support::Demo;

/// Given a host's dpkg status, writes an archive of the requested packages and dependencies that the host lacks.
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

/// Writes a flat archive of a program of this machine, with its libraries and their loader.
const PACK: &str = r#"
set -eu
program=$(command -v "$1")
tar -c --dereference --transform 's|.*/||' "$program" $(ldd "$program" | grep -o '/[^ ]*')"#;

/// Configures Docker for a lab host, whose root is already an overlay, and which lacks keyrings and some cgroups.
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
    /// Installs and starts Debian's Docker.
    pub fn start_docker(&self, host: &str) {
        self.sh(host, DOCKER);
        self.install(host, &["docker.io", "crun"]);
        self.sh(host, "systemctl start docker || { journalctl -u docker -n 20 >&2; false; }");
    }

    /// Copies a program of this machine to a host. A bare host cannot install packages, because it has no dpkg.
    pub fn copy_program(&self, host: &str, name: &str) {
        let packed = Command::new("sh").args(["-c", PACK, "pack", name]).output().unwrap();
        assert!(packed.status.success(), "{}", String::from_utf8_lossy(&packed.stderr));
        let (directory, wrapper) = (format!("/opt/{name}"), format!("/usr/local/bin/{name}"));
        let run = format!("exec {directory}/ld-linux* --library-path {directory} {directory}/{name} \"$@\"");
        let install = format!(
            "mkdir -p {directory} && tar -x -C {directory} && printf '%s\\n' '#!/bin/sh' '{run}' > {wrapper} \
             && chmod +x {wrapper}"
        );
        let output = self.lab.exec_with_stdin(host, &["sh", "-c", &install], &packed.stdout).unwrap();
        assert_eq!(output.code, 0, "{host}: {}", output.stderr);
    }

    /// Installs packages and their dependencies on a host.
    pub fn install(&self, host: &str, packages: &[&str]) {
        let status = self.directory().join(format!("{host}.packages"));
        std::fs::write(&status, self.sh(host, "cat /var/lib/dpkg/status")).unwrap();
        let fetched =
            Command::new("sh").args(["-c", FETCH, "fetch"]).args(packages).env("STATUS", status).output().unwrap();
        assert!(fetched.status.success(), "{}", String::from_utf8_lossy(&fetched.stderr));
        let install =
            "cd $(mktemp -d) && tar -x && DEBIAN_FRONTEND=noninteractive dpkg --force-unsafe-io --install ./*.deb";
        let output = self.lab.exec_with_stdin(host, &["sh", "-c", install], &fetched.stdout).unwrap();
        assert_eq!(output.code, 0, "{host}: {}{}", output.stdout, output.stderr);
    }
}
