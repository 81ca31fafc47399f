//! The operator, their machine, and their SSH settings.

use std::path::PathBuf;
use std::time::Duration;

use ssh::Limits;

/// A dead host must not delay the status of the others, but a distant or slow host must not be considered dead.
pub(crate) const QUICK_LIMITS: Limits = Limits {
    // Allows for one lost SYN, which is repeated after a second, and a round trip between continents.
    connect: Duration::from_millis(1300),
    // The kernel of a frozen host still accepts connections.
    key_exchange: Duration::from_secs(4),
    // After the key exchange, the host is known to run. sshd, PAM and sudo may each wait for DNS or a directory server.
    login: Duration::from_secs(15),
    start: Duration::from_secs(15),
    keepalive: Duration::from_secs(5),
    keepalive_max: 2,
};

/// The policy for a host whose SSH key is not pinned yet. A changed key is always refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UnknownHostKeys {
    Refuse,
    Ask,
    Accept,
}

/// The operator and their machine.
#[derive(Clone)]
pub struct Settings {
    /// `USER@HOST`, such as `root@laptop`. Other operators see it when the run lock is held.
    pub operator: String,
    /// The expansion of `~` in cluster files.
    pub home: PathBuf,
    /// Contains a directory for each cluster, with its pinned keys, root CA and journals.
    pub state_directory: PathBuf,
    pub ssh_agent: Option<PathBuf>,
    pub unknown_host_keys: UnknownHostKeys,
    /// The `quorate` binary to send to hosts, if it is not the running executable.
    pub binary: Option<ssh::Binary>,
    /// Finds the binaries for hosts of other architectures. Without it, such hosts are refused.
    pub host_binaries: Option<ssh::HostBinarySearch>,
}

impl Settings {
    pub fn from_environment() -> Self {
        let path = |name| std::env::var_os(name).map(PathBuf::from);
        let user = std::env::var("USER").or_else(|_| std::env::var("LOGNAME")).unwrap_or_else(|_| "root".to_owned());
        let machine = rustix::system::uname().nodename().to_string_lossy().into_owned();
        let home = path("HOME").unwrap_or_else(|| "/root".into());
        let state = path("XDG_STATE_HOME").filter(|path| path.is_absolute());
        Self {
            operator: format!("{user}@{machine}"),
            state_directory: state.unwrap_or_else(|| home.join(".local/state")).join("quorate"),
            home,
            ssh_agent: path("SSH_AUTH_SOCK").filter(|socket| !socket.as_os_str().is_empty()),
            unknown_host_keys: UnknownHostKeys::Refuse,
            binary: None,
            host_binaries: None,
        }
    }

    /// The name under which this process holds the run lock.
    pub fn lock_holder(&self) -> String {
        format!("{} (pid {})", self.operator, std::process::id())
    }
}
