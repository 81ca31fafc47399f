//! Transport errors. [`Error::note`] gives the code and arguments for the message catalogues, and [`Error::host`] the
//! affected host.

use std::path::PathBuf;
use std::time::Duration;

use wire::{Note, code};

use crate::channel::Exit;
use crate::host_key::HostKey;

/// A failure to connect, log in, start the helper or exchange frames.
#[derive(Debug, Clone)]
pub enum Error {
    /// No TCP connection.
    Unreachable {
        host: String,
        address: String,
        reason: Note,
    },
    Timeout {
        host: String,
        address: String,
        phase: Phase,
        after: Duration,
    },
    /// TCP is connected, but the SSH handshake failed.
    Handshake {
        host: String,
        address: String,
        reason: Note,
    },
    /// First contact: the key must be confirmed and pinned before anything is sent.
    UnknownHostKey(Box<HostKey>),
    /// The key differs from the pinned ones (line numbers and fingerprints); nothing was sent.
    HostKeyChanged {
        offered: Box<HostKey>,
        pinned: Vec<(usize, String)>,
        file: PathBuf,
    },
    /// The key is revoked in known_hosts; nothing was sent.
    HostKeyRevoked {
        offered: Box<HostKey>,
        file: PathBuf,
        line: usize,
    },
    /// A known_hosts line that may refer to the host is malformed, so the key cannot be verified.
    HostKeyUnverifiable {
        offered: Box<HostKey>,
        file: PathBuf,
        line: usize,
    },
    /// The file of pinned keys cannot be read or written.
    KnownHosts {
        path: PathBuf,
        reason: Note,
    },
    /// The operator's login key cannot be used.
    KeyFile {
        path: PathBuf,
        reason: KeyFileReason,
    },
    AuthRefused {
        host: String,
        user: String,
        /// The keys that were offered, or [`TriedCredentials::Password`].
        tried: TriedCredentials,
        /// The authentication methods that the server would accept instead.
        methods_left: Vec<String>,
        /// The server accepted the credentials, but requires a second factor.
        partial: bool,
    },
    /// ssh-agent holds the key and did not sign with it.
    SigningFailed {
        host: String,
        key: String,
        reason: Note,
    },
    /// The connection failed at a bastion.
    Bastion {
        host: String,
        bastion: String,
        source: Box<Error>,
    },
    /// The operator's SSH configuration at `path` is involved. The notes describe its settings and the other routes.
    WithSshConfig {
        host: String,
        source: Box<Error>,
        path: PathBuf,
        notes: Vec<Note>,
    },
    /// An established connection was lost.
    Lost {
        host: String,
        reason: Note,
    },
    /// The server runs no commands for this account.
    ExecRefused {
        host: String,
        user: String,
        reason: Note,
    },
    /// The login shell exited, or printed too much, before the bootstrap script ran. `output` has its last lines.
    Shell {
        host: String,
        user: String,
        exit: Exit,
        output: String,
    },
    /// The account is not root and has no sudo.
    NotRoot {
        host: String,
        user: String,
    },
    Sudo {
        host: String,
        user: String,
        reason: SudoReason,
    },
    /// This machine has no usable binary for the host's architecture.
    Architecture {
        host: String,
        reason: Note,
    },
    /// The binary could not be installed. `step` is the failed step of the bootstrap script.
    Upload {
        host: String,
        dir: String,
        step: String,
        output: String,
    },
    /// The helper exited. `output` is the tail of its stderr.
    Helper {
        host: String,
        exit: Exit,
        output: String,
    },
    /// The helper sent an invalid frame, or an outgoing frame is too large.
    Frame {
        host: String,
        reason: Note,
    },
    /// Invalid input, detected before anything was sent.
    Input(Note),
}

/// The credentials of a failed login.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum TriedCredentials {
    Password,
    /// The names of the keys.
    Keys(Vec<String>),
}

/// The phase that timed out.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Phase {
    /// TCP and key exchange.
    Connect,
    Login,
    /// The bootstrap script.
    Start,
    /// The upload made no progress.
    Upload,
    /// Waiting for the helper to exit.
    Finish,
}

/// Why a key cannot be used.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum KeyFileReason {
    /// The file is a public key, and the private key is neither in the agent nor next to it.
    PublicKey(AgentStatus),
    Missing,
    /// An `IdentityFile` of the operator's SSH configuration does not exist.
    MissingIdentityFile,
    Unreadable(String),
    /// A passphrase is needed.
    Encrypted,
    WrongPassphrase,
    /// The key uses an unsupported legacy encryption.
    OldEncryption,
    NotAKey,
    /// The key is damaged, or its type is not supported.
    Damaged(String),
}

/// Why ssh-agent cannot supply a private key.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum AgentStatus {
    /// `SSH_AUTH_SOCK` is not set.
    NoSocket,
    Unresponsive(String),
    /// The agent does not hold the key.
    KeyNotLoaded,
}

/// Why sudo failed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SudoReason {
    /// `sudo -n` was refused.
    PasswordNeeded,
    /// sudo prompted again after the password.
    PasswordWrong,
    /// The account is not authorized; contains sudo's message.
    NotAllowed(String),
    /// `requiretty` is set.
    NeedsTty,
    /// sudo is not installed.
    Missing,
    /// sudo neither ran the command nor refused it; contains its output.
    Stuck(String),
    Other(String),
}

impl Error {
    /// Whether the host is unreachable, which does not stop work on the other hosts.
    pub fn is_offline(&self) -> bool {
        match self {
            Self::Unreachable { .. } | Self::Timeout { .. } | Self::Lost { .. } => true,
            Self::Bastion { source, .. } | Self::WithSshConfig { source, .. } => source.is_offline(),
            _ => false,
        }
    }

    /// The unknown key of the host or of one of its bastions, if that caused the error.
    pub fn unknown_host_key(&self) -> Option<&HostKey> {
        match self {
            Self::UnknownHostKey(key) => Some(key),
            Self::Bastion { source, .. } => source.unknown_host_key(),
            _ => None,
        }
    }

    /// The affected host, which prefixes the message. `None` for local errors, which affect all hosts.
    pub fn host(&self) -> Option<&str> {
        match self {
            Self::UnknownHostKey(key) => Some(&key.host),
            Self::HostKeyChanged { offered, .. }
            | Self::HostKeyRevoked { offered, .. }
            | Self::HostKeyUnverifiable { offered, .. } => Some(&offered.host),
            Self::KnownHosts { .. } | Self::KeyFile { .. } | Self::Input(_) => None,
            Self::Unreachable { host, .. }
            | Self::Timeout { host, .. }
            | Self::Handshake { host, .. }
            | Self::AuthRefused { host, .. }
            | Self::SigningFailed { host, .. }
            | Self::Bastion { host, .. }
            | Self::WithSshConfig { host, .. }
            | Self::Lost { host, .. }
            | Self::ExecRefused { host, .. }
            | Self::Shell { host, .. }
            | Self::NotRoot { host, .. }
            | Self::Sudo { host, .. }
            | Self::Architecture { host, .. }
            | Self::Upload { host, .. }
            | Self::Helper { host, .. }
            | Self::Frame { host, .. } => Some(host),
        }
    }

    /// The message for the operator, without the host.
    pub fn note(&self) -> Note {
        match self {
            Self::Unreachable { address, reason, .. } => {
                Note::new("ssh-unreachable").with("address", address).with_note("error", reason)
            }
            Self::Timeout { address, phase, after, .. } => Note::new(code::SSH_TIMEOUT)
                .with("address", address)
                .with("phase", phase.id())
                .with("seconds", format!("{:.1}", after.as_secs_f64()).trim_end_matches(".0")),
            Self::Handshake { address, reason, .. } => {
                Note::new(code::SSH_HANDSHAKE).with("address", address).with_note("error", reason)
            }
            Self::UnknownHostKey(key) => host_key_note("ssh-host-key-unknown", key),
            Self::HostKeyChanged { offered, pinned, file } => {
                let fingerprints: Vec<_> = pinned.iter().map(|(_, fingerprint)| fingerprint.as_str()).collect();
                let lines: Vec<_> = pinned.iter().map(|(line, _)| line.to_string()).collect();
                host_key_note("ssh-host-key-changed", offered)
                    .with("pinned", fingerprints.join(", "))
                    .with("file", file.display())
                    .with("line", lines.join(", "))
            }
            Self::HostKeyRevoked { offered, file, line } => {
                host_key_note("ssh-host-key-revoked", offered).with("file", file.display()).with("line", line)
            }
            Self::HostKeyUnverifiable { offered, file, line } => {
                host_key_note("ssh-host-key-unclear", offered).with("file", file.display()).with("line", line)
            }
            Self::KnownHosts { path, reason } => {
                Note::new("ssh-known-hosts").with("path", path.display()).with_note("error", reason)
            }
            Self::KeyFile { path, reason } => {
                Note::new("ssh-key-file").with("path", path.display()).with_note("error", &reason.note())
            }
            Self::AuthRefused { user, tried, methods_left, partial, .. } => {
                let (method, keys) = match tried {
                    TriedCredentials::Password => ("password", String::new()),
                    TriedCredentials::Keys(names) => (if names.len() == 1 { "key" } else { "keys" }, names.join(", ")),
                };
                let remaining = match (methods_left.is_empty(), partial) {
                    (true, _) => "none",
                    (false, false) => "other",
                    (false, true) => "second",
                };
                let note = Note::new("ssh-login-refused").with("user", user).with("with", method).with("keys", keys);
                note.with("left", remaining).with("methods", methods_left.join(", "))
            }
            Self::SigningFailed { key, reason, .. } => {
                Note::new("ssh-not-signed").with("key", key).with_note("error", reason)
            }
            Self::Bastion { bastion, source, .. } => {
                Note::new("ssh-bastion").with("bastion", bastion).with_note("error", &source.note())
            }
            Self::WithSshConfig { source, path, notes, .. } => {
                notes.iter().fold(source.note(), |note, cause| note.caused_by(&path.to_string_lossy(), cause))
            }
            Self::Lost { reason, .. } => Note::new("ssh-lost").with_note("error", reason),
            Self::ExecRefused { user, reason, .. } => {
                Note::new("ssh-no-command").with("user", user).with_note("error", reason)
            }
            Self::Shell { user, exit, output, .. } => {
                with_output(Note::new("ssh-shell").with("user", user).with_note("exit", &exit.note()), output)
            }
            Self::NotRoot { user, .. } => Note::new("ssh-not-root").with("user", user),
            Self::Sudo { user, reason, .. } => {
                Note::new("ssh-sudo").with("user", user).with_note("error", &reason.note())
            }
            Self::Upload { dir, step, output, .. } => {
                with_output(Note::new("ssh-upload").with("directory", dir).with("step", step), output)
            }
            Self::Helper { exit, output, .. } => {
                with_output(Note::new("ssh-helper-ended").with_note("exit", &exit.note()), output)
            }
            Self::Architecture { reason, .. } | Self::Frame { reason, .. } | Self::Input(reason) => reason.clone(),
        }
    }
}

impl std::fmt::Display for Error {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self.host() {
            Some(host) => write!(f, "{host}: {}", self.note()),
            None => self.note().fmt(f),
        }
    }
}

impl std::error::Error for Error {}

impl Phase {
    fn id(self) -> &'static str {
        match self {
            Self::Connect => "connect",
            Self::Login => "login",
            Self::Start => "start",
            Self::Upload => "upload",
            Self::Finish => "finish",
        }
    }
}

impl KeyFileReason {
    fn note(&self) -> Note {
        match self {
            Self::PublicKey(status) => {
                let (agent, error) = match status {
                    AgentStatus::NoSocket => ("none", ""),
                    AgentStatus::Unresponsive(error) => ("silent", error.as_str()),
                    AgentStatus::KeyNotLoaded => ("lacks", ""),
                };
                Note::new("ssh-key-public").with("agent", agent).with("error", error)
            }
            Self::Missing => Note::new("ssh-key-missing"),
            Self::MissingIdentityFile => Note::new("ssh-config-key-missing"),
            Self::Unreadable(error) => external_note(error),
            Self::Encrypted => Note::new("ssh-key-encrypted"),
            Self::WrongPassphrase => Note::new("ssh-key-wrong-passphrase"),
            Self::OldEncryption => Note::new("ssh-key-old-encryption"),
            Self::NotAKey => Note::new("ssh-key-none"),
            Self::Damaged(error) => Note::new("ssh-key-damaged").with("error", error),
        }
    }
}

impl SudoReason {
    fn note(&self) -> Note {
        match self {
            Self::PasswordNeeded => Note::new("ssh-sudo-password-needed"),
            Self::PasswordWrong => Note::new("ssh-sudo-password-wrong"),
            Self::NotAllowed(output) => Note::new("ssh-sudo-not-allowed").with("output", output),
            Self::NeedsTty => Note::new("ssh-sudo-needs-tty"),
            Self::Missing => Note::new("ssh-sudo-missing"),
            Self::Stuck(output) => Note::new("ssh-sudo-stuck").with("output", output),
            Self::Other(output) => Note::new("ssh-sudo-other").with("output", output),
        }
    }
}

/// Wraps untranslated text from the operating system, a library or a server.
pub(crate) fn external_note(text: impl ToString) -> Note {
    Note::new("ssh-said").with("text", text)
}

pub(crate) fn encoding_error_note(error: &textfile::DecodeError) -> Note {
    use textfile::DecodeError;
    let other = |line: usize, encoding: &str| Note::new("ssh-not-utf8").with("line", line).with("encoding", encoding);
    match error {
        DecodeError::OtherEncoding { line, encoding }
        | DecodeError::Mixed { line, encoding }
        | DecodeError::WrongEncoding { line, encoding } => other(*line, encoding),
        DecodeError::UnknownEncoding { encoding } => other(1, encoding),
        DecodeError::Binary => Note::new("ssh-binary"),
        DecodeError::DamagedUtf16 => Note::new("ssh-damaged-utf16"),
        DecodeError::Truncated { line } => Note::new("ssh-text-cut-off").with("line", line),
    }
}

fn host_key_note(code: &str, key: &HostKey) -> Note {
    let note = Note::new(code).with("location", key.location());
    note.with("algorithm", &key.algorithm).with("fingerprint", &key.fingerprint)
}

fn with_output(note: Note, output: &str) -> Note {
    let output = output.trim();
    note.with("said", if output.is_empty() { "no" } else { "yes" }).with("output", output)
}
