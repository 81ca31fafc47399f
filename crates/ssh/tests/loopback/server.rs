//! A real sshd on a loopback port. It has its own mount namespace with private accounts, sudoers and home directories,
//! so the machine is not changed. Needs root, openssh-server, sudo, util-linux and zstd.

use std::fs::{self, OpenOptions};
use std::io::Write;
use std::net::{IpAddr, Ipv4Addr, TcpListener, TcpStream};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::Arc;
use std::task::{Context, Poll, Waker};
use std::time::Duration;

use retry::Retry;
use ssh::{Auth, Connector, Error, Keys, Limits, OnUnknownKey, Secret, Sudo, Target, Trust};
use tempfile::TempDir;

pub const PASSWORD: &str = "correct horse 'battery' $taple";

const SETUP: &str = r#"
mkdir "$T/etc"
mount -t tmpfs tmpfs "$T/etc"
cp -a /etc/. "$T/etc/"
mount --bind "$T/etc" /etc
mount -t tmpfs -o mode=700 tmpfs /root
mount -t tmpfs -o mode=755 tmpfs /home
mount -t tmpfs -o mode=755 tmpfs /run
mkdir /run/sshd
for user in ops free guest terminal; do
  useradd --create-home --shell /bin/bash "$user"
  printf '%s:%s\n' "$user" "$PASSWORD" | chpasswd
done
cat > /etc/sudoers <<'END'
Defaults secure_path="/usr/sbin:/usr/bin:/sbin:/bin"
Defaults:terminal requiretty
root ALL=(ALL:ALL) ALL
ops ALL=(ALL:ALL) ALL
terminal ALL=(ALL:ALL) NOPASSWD: ALL
free ALL=(ALL:ALL) NOPASSWD: ALL
END
chmod 440 /etc/sudoers
rm -rf /etc/sudoers.d /etc/nologin
[ ! -f "$T/bashrc" ] || cp "$T/bashrc" /root/.bashrc
exec /usr/sbin/sshd -D -e -f "$T/sshd_config"
"#;

pub struct Server {
    pub dir: TempDir,
    pub port: u16,
    child: Child,
}

impl Server {
    pub fn start() -> Self {
        Self::with_config("UsePAM no\nPasswordAuthentication yes\nKbdInteractiveAuthentication no\n", None)
    }

    /// Appends `options` to sshd_config, and installs `bashrc` in root's home.
    pub fn with_config(options: &str, bashrc: Option<&str>) -> Self {
        assert!(Path::new("/usr/sbin/sshd").exists(), "these tests need openssh-server");
        assert!(Path::new("/usr/bin/sudo").exists(), "these tests need sudo");
        let dir = tempfile::tempdir().unwrap();
        // sshd and the test accounts must be able to read it.
        fs::set_permissions(dir.path(), fs::Permissions::from_mode(0o755)).unwrap();
        keygen(dir.path(), "host", "ed25519", "");
        keygen(dir.path(), "host_other", "ecdsa", "");
        if let Some(text) = bashrc {
            fs::write(dir.path().join("bashrc"), text).unwrap();
        }
        let port = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap().local_addr().unwrap().port();
        let t = dir.path().display();
        let config = format!(
            "Port {port}\nListenAddress 127.0.0.1\nHostKey {t}/host\nHostKey {t}/host_other\nAuthorizedKeysFile {t}/authorized\n\
             StrictModes no\nPermitRootLogin yes\nMaxStartups 100\nPidFile none\nUseDNS no\nLogLevel ERROR\n{options}"
        );
        fs::write(dir.path().join("sshd_config"), config).unwrap();
        let child = Command::new("unshare")
            .args(["--mount", "--propagation", "private", "sh", "-euc", SETUP])
            .env("T", dir.path())
            .env("PASSWORD", PASSWORD)
            .stdin(Stdio::null())
            .spawn()
            .unwrap();
        let retry = Retry::new(Duration::from_secs(20), Duration::from_millis(10));
        assert!(retry.until_true(|| TcpStream::connect((Ipv4Addr::LOCALHOST, port)).is_ok()), "sshd did not start");
        Self { dir, port, child }
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.dir.path().join(name)
    }

    /// The helper directory, which the bootstrap script creates.
    pub fn helper_dir(&self) -> String {
        self.path("lib/bin").display().to_string()
    }

    /// An authorized key, generated on first use.
    pub fn key(&self, kind: &str) -> Auth {
        let path = self.path(kind);
        if !path.exists() {
            keygen(self.dir.path(), kind, kind, "");
            self.authorize(kind);
        }
        self.key_file_auth(kind)
    }

    pub fn authorize(&self, name: &str) {
        let public = fs::read(self.path(&format!("{name}.pub"))).unwrap();
        let mut file = OpenOptions::new().create(true).append(true).open(self.path("authorized")).unwrap();
        file.write_all(&public).unwrap();
    }

    /// Opens a key file without an agent or a passphrase.
    pub fn key_file_auth(&self, name: &str) -> Auth {
        self.open(name, None).unwrap()
    }

    /// Opens a key file, and answers the first passphrase prompt.
    pub fn open(&self, name: &str, passphrase: Option<&str>) -> Result<Auth, Error> {
        let mut prompt = |_: &Path, failed_attempts| {
            Ok(passphrase.filter(|_| failed_attempts == 0).map(|text| Secret::new(text.into())))
        };
        let keys = ready(Keys::new(None)).load_file(&self.path(name), &mut prompt)?;
        Ok(Auth::Keys(keys))
    }

    pub fn target(&self, user: &str, auth: Auth, sudo: Option<Sudo>) -> Target {
        let address = IpAddr::V4(Ipv4Addr::LOCALHOST);
        Target {
            host: "node1".into(),
            address,
            port: self.port,
            user: user.into(),
            auth,
            sudo,
            bastion: None,
            routing: Default::default(),
        }
    }

    pub fn root_target(&self) -> Target {
        self.target("root", self.key("ed25519"), None)
    }

    pub fn connector(&self) -> Connector {
        self.connector_with(OnUnknownKey::AcceptNew)
    }

    pub fn connector_with(&self, unknown: OnUnknownKey) -> Connector {
        Connector::new(Arc::new(Trust::open(self.path("state/known_hosts"), unknown).unwrap()), Limits::default())
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Resolves a future that is immediately ready, such as `Keys::new` without an agent.
fn ready<T>(future: impl Future<Output = T>) -> T {
    match std::pin::pin!(future).poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(value) => value,
        Poll::Pending => panic!("the future is not ready"),
    }
}

pub fn password(text: &str) -> Auth {
    Auth::Password(Secret::new(text.into()))
}

pub fn keygen(dir: &Path, name: &str, kind: &str, passphrase: &str) {
    let status = Command::new("ssh-keygen")
        .args(["-q", "-t", kind, "-N", passphrase, "-C", "", "-f"])
        .arg(dir.join(name))
        .status()
        .unwrap();
    assert!(status.success());
}
