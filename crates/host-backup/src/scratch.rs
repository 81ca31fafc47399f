//! The temporary MariaDB server into which a backup is restored.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::Duration;

use host_database::mariadb::scratch::{Instance, LaunchOptions};
use host_database::mariadb::{Options, STORAGE_FORMAT_SETTINGS, Session};
use host_system::command::{self, ChildProcess};
use host_system::{Error, resources};
use wire::{Note, code};

/// The instance's name. Its directory is in the state directory, and is as large as the data.
const NAME: &str = "scratch";
pub(super) const RELAY_LOG_PREFIX: &str = "relay";
/// Nothing more is written below this much free space: the live server may use the same disk.
const RESERVED_BYTES: u64 = 256 << 20;
const PREPARE_TIMEOUT: Duration = Duration::from_secs(6 * 3600);
/// The timeout of one statement, such as the check of a large table.
pub(super) const STATEMENT_TIMEOUT: Duration = Duration::from_secs(3600);

pub(super) struct ScratchServer {
    instance: Instance,
}

impl ScratchServer {
    /// Creates an empty instance with room for this many bytes, after removing any that a crashed host left.
    pub fn new(bytes: u64) -> Result<Self, Error> {
        let scratch = Self::check_space(bytes)?;
        scratch.instance.create_directories()?;
        Ok(scratch)
    }

    /// Removes the remains of an earlier instance, and checks that a backup of this size fits. Creates nothing.
    pub fn check_space(bytes: u64) -> Result<Self, Error> {
        let scratch = Self { instance: Instance::claim(NAME)? };
        // Preparing writes logs, and applying binary logs lets tables grow.
        require_space(bytes + bytes / 4 + RESERVED_BYTES)?;
        Ok(scratch)
    }

    pub fn discard() -> Result<(), Error> {
        Instance::claim(NAME).map(drop)
    }

    pub fn data_dir(&self) -> PathBuf {
        self.instance.data_dir()
    }

    pub fn socket(&self) -> String {
        self.instance.socket()
    }

    /// Starts `mbstream`, which extracts its stdin into the data directory.
    pub fn unpack(&self) -> Result<ChildProcess, Error> {
        let data = self.data_dir().display().to_string();
        ChildProcess::start("mbstream", &["-x", "-C", &data], &[], Stdio::piped(), Stdio::null())
    }

    /// Makes the copy consistent and starts a server on it.
    pub fn start(&self) -> Result<Session, Error> {
        let data = self.data_dir().display().to_string();
        command::run_checked("mariabackup", &["--prepare", &format!("--target-dir={data}")], PREPARE_TIMEOUT)?;
        chown_to_mysql(&self.data_dir())?;
        let mut options = vec![
            format!("--innodb-buffer-pool-size={}M", buffer_pool_mib()),
            "--key-buffer-size=8M".to_owned(),
            "--max-allowed-packet=1G".to_owned(),
            // This server applies other servers' logs, so it needs an ID that none of them has.
            "--server-id=4294967295".to_owned(),
            format!("--relay-log={RELAY_LOG_PREFIX}"),
        ];
        options.extend(data_options());
        self.instance.start(LaunchOptions {
            properties: &["Description=Restored backup, for a trial", "RuntimeMaxSec=12h"].map(str::to_owned),
            options: &options,
            timeout: STATEMENT_TIMEOUT,
            failure: Note::new(code::BACKUP_NOT_STARTED),
        })
    }
}

fn require_space(needed: u64) -> Result<(), Error> {
    let parent = Path::new(wire::STATE_DIR);
    let space = rustix::fs::statvfs(parent).map_err(|e| Error::file("cannot inspect", parent)(e.into()))?;
    let free = space.f_bavail.saturating_mul(space.f_frsize);
    if free >= needed {
        return Ok(());
    }
    let mib = |b: u64| (b >> 20).to_string();
    let note = Note::new("backup-no-room").with("directory", parent.join(NAME).display());
    Err(Error::Noted(note.with("free", mib(free)).with("needed", mib(needed))))
}

/// Fails if the live server could soon run out of space.
pub(super) fn require_reserve() -> Result<(), Error> {
    require_space(RESERVED_BYTES)
}

/// A quarter of the host's available memory, within the scratch server's limit.
fn buffer_pool_mib() -> u64 {
    (host_system::kernel::available_memory_mib() / 4).clamp(128, 1024)
}

/// Settings of the live server without which its data or its logs cannot be read.
fn data_options() -> Vec<String> {
    let options = Options::read();
    STORAGE_FORMAT_SETTINGS.iter().filter_map(|name| Some(format!("--{name}={}", options.last(name)?))).collect()
}

/// Makes the server's account the owner of a directory tree.
fn chown_to_mysql(directory: &Path) -> Result<(), Error> {
    let mut pending = vec![directory.to_owned()];
    while let Some(path) = pending.pop() {
        for entry in fs::read_dir(&path).map_err(Error::file("cannot read", &path))?.flatten() {
            let kind = entry.file_type().map_err(Error::file("cannot inspect", entry.path()))?;
            if kind.is_dir() {
                pending.push(entry.path());
            } else if kind.is_file() {
                let file = fs::File::open(entry.path()).map_err(Error::file("cannot open", entry.path()))?;
                resources::set_owner(&file, "mysql", "mysql")?;
                file.set_permissions(fs::Permissions::from_mode(0o600))
                    .map_err(Error::file("cannot protect", entry.path()))?;
            }
        }
        resources::set_attributes(&path, "mysql", "mysql", 0o700)?;
    }
    Ok(())
}
