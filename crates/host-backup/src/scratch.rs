//! A server for a moment: restored data with a socket of its own, out of reach of any network and of the live server's
//! files, bounded in what it may use, and gone when it is dropped.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::{Duration, Instant};

use host_database::mariadb::{DATA, OF_DATA, Options, Session};
use host_system::command::{self, Running};
use host_system::{Error, image, resources};
use wire::{Note, code};

/// On the disk of the state directory; as large as the data.
const DIRECTORY: &str = "/var/lib/quorate/scratch";
const UNIT: &str = "quorate-scratch.service";
/// What the names of files begin with that are applied.
pub(super) const RELAY: &str = "relay";
/// Below this much free space nothing more is written: the live server may have its data on the same disk.
const SPARE: u64 = 256 << 20;
/// A restored server recovers nothing: `--prepare` has.
const START: Duration = Duration::from_secs(120);
const PREPARE: Duration = Duration::from_secs(6 * 3600);
/// What one statement may take: a check of a large table is one.
pub(super) const STATEMENT: Duration = Duration::from_secs(3600);
const PAUSE: Duration = Duration::from_millis(50);

pub(super) struct Scratch {
    root: PathBuf,
}

impl Scratch {
    /// An empty place with room for this many bytes. What an earlier one left when its host died goes first.
    pub fn new(bytes: u64) -> Result<Self, Error> {
        let scratch = Self::check_space(bytes)?;
        for directory in [scratch.root.clone(), scratch.data()] {
            fs::create_dir_all(&directory).map_err(Error::file("cannot create the directory", &directory))?;
            resources::set_attributes(&directory, "mysql", "mysql", 0o700)?;
        }
        Ok(scratch)
    }

    /// Removes the remains of an earlier instance, and checks that a backup of this size fits. Creates nothing.
    pub fn check_space(bytes: u64) -> Result<Self, Error> {
        let scratch = Self { root: PathBuf::from(DIRECTORY) };
        scratch.clear()?;
        // Preparing writes logs, and applying binary logs lets tables grow.
        room(bytes + bytes / 4 + SPARE)?;
        Ok(scratch)
    }

    pub fn data(&self) -> PathBuf {
        self.root.join("data")
    }

    pub fn socket(&self) -> String {
        self.root.join("socket").display().to_string()
    }

    /// Takes the streamed copy: what is written to the program's input appears in the data directory.
    pub fn unpack(&self) -> Result<Running, Error> {
        let data = self.data().display().to_string();
        Running::start("mbstream", &["-x", "-C", &data], &[], Stdio::piped(), Stdio::null())
    }

    /// Makes the copy consistent and starts a server on it.
    pub fn start(&self) -> Result<Session, Error> {
        let data = self.data().display().to_string();
        command::succeed("mariabackup", &["--prepare", &format!("--target-dir={data}")], PREPARE)?;
        give(&self.data())?;
        let log = self.root.join("log").display().to_string();
        let option = |name: &str, value: &str| format!("--{name}={value}");
        let server = [
            option("datadir", &data),
            option("socket", &self.socket()),
            option("pid-file", &self.root.join("pid").display().to_string()),
            option("log-error", &log),
            option("tmpdir", &self.root.display().to_string()),
            option("innodb-buffer-pool-size", &format!("{}M", buffer_pool_mib())),
            option("key-buffer-size", "8M"),
            option("max-allowed-packet", "1G"),
            // Applies what other servers logged; none of them has this number.
            option("server-id", "4294967295"),
            option("relay-log", RELAY),
            // It never has to come back after a crash, so it waits for no disk.
            option("innodb-flush-log-at-trx-commit", "0"),
            option("innodb-doublewrite", "OFF"),
            option("loose-innodb-flush-method", "nosync"),
        ];
        let mut arguments = vec![
            "--quiet".to_owned(),
            option("unit", UNIT),
            "--collect".to_owned(),
            option("uid", "mysql"),
            option("gid", "mysql"),
        ];
        // Nothing of the live server is within its reach, and it stays below the live server's needs.
        for property in [
            "Description=Restored backup, for a trial",
            "PrivateNetwork=yes",
            "PrivateTmp=yes",
            "ProtectHome=yes",
            "NoNewPrivileges=yes",
            "ProtectSystem=strict",
            &format!("InaccessiblePaths=-{DATA}"),
            "CPUWeight=20",
            "IOWeight=20",
            "MemoryMax=2G",
            "OOMScoreAdjust=900",
            "LimitNOFILE=16384",
            "RuntimeMaxSec=12h",
        ] {
            arguments.push(option("property", property));
        }
        arguments.push(option("property", &format!("ReadWritePaths={DIRECTORY}")));
        arguments.extend(image::properties());
        arguments.extend(host_database::mariadb::time_zone::pinned().map(|zone| format!("--setenv=TZ={zone}")));
        // Without a binary log of its own, without anybody to replicate from, and with its plain accounts: the root's
        // socket is all that it answers on.
        arguments.extend([image::BY_NAME, "/usr/sbin/mariadbd", "--no-defaults"].map(str::to_owned));
        arguments.extend(server);
        arguments.extend(of_data());
        for flag in
            ["--skip-networking", "--skip-log-bin", "--skip-slave-start", "--wsrep-on=OFF", "--event-scheduler=OFF"]
        {
            arguments.push(flag.to_owned());
        }
        let arguments: Vec<&str> = arguments.iter().map(String::as_str).collect();
        command::succeed("systemd-run", &arguments, command::SHORT)?;
        let deadline = Instant::now() + START;
        loop {
            match Session::open_at(&self.socket(), STATEMENT) {
                Ok(session) => return Ok(session),
                Err(_) if Instant::now() < deadline && !ended() => std::thread::sleep(PAUSE),
                Err(trouble) => {
                    let said = fs::read_to_string(&log).unwrap_or_default();
                    let error = said.lines().rfind(|l| l.contains("[ERROR]")).map(str::to_owned);
                    let note = Note::new(code::BACKUP_NOT_STARTED);
                    return Err(Error::Noted(note.with("error", error.unwrap_or_else(|| trouble.to_string()))));
                }
            }
        }
    }

    fn clear(&self) -> Result<(), Error> {
        // Fails where there is no such unit; what counts is that the directory goes.
        let _ = command::run("systemctl", &["kill", "--signal=KILL", "--", UNIT], command::SHORT);
        let _ = command::run("systemctl", &["stop", "--", UNIT], command::SHORT);
        let _ = command::run("systemctl", &["reset-failed", "--", UNIT], command::SHORT);
        match fs::remove_dir_all(&self.root) {
            Err(e) if e.kind() != std::io::ErrorKind::NotFound => Err(Error::file("cannot remove", &self.root)(e)),
            _ => Ok(()),
        }
    }
}

impl Drop for Scratch {
    fn drop(&mut self) {
        if let Err(error) = self.clear() {
            tracing::warn!(%error, "cannot remove a temporary restore");
        }
    }
}

/// Refuses to go on where there is less free space than this.
fn room(needed: u64) -> Result<(), Error> {
    let parent = Path::new(wire::STATE_DIR);
    let space = rustix::fs::statvfs(parent).map_err(|e| Error::file("cannot inspect", parent)(e.into()))?;
    let free = space.f_bavail.saturating_mul(space.f_frsize);
    if free >= needed {
        return Ok(());
    }
    let mib = |b: u64| (b >> 20).to_string();
    let note = Note::new("backup-no-room").with("directory", DIRECTORY);
    Err(Error::Noted(note.with("free", mib(free)).with("needed", mib(needed))))
}

/// Refuses to go on where the live server could soon lack space.
pub(super) fn spare_room() -> Result<(), Error> {
    room(SPARE)
}

/// A quarter of what the host has free, within the scratch server's limit.
fn buffer_pool_mib() -> u64 {
    let text = fs::read_to_string("/proc/meminfo").unwrap_or_default();
    let line = text.lines().find_map(|l| l.strip_prefix("MemAvailable:"));
    let free_kib: u64 = line.and_then(|l| l.split_whitespace().next()?.parse().ok()).unwrap_or_default();
    (free_kib / 1024 / 4).clamp(128, 1024)
}

/// Settings of the live server without which its data or its logs cannot be read.
fn of_data() -> Vec<String> {
    let options = Options::read();
    OF_DATA.iter().filter_map(|name| Some(format!("--{name}={}", options.last(name)?))).collect()
}

fn ended() -> bool {
    let state = command::run("systemctl", &["is-active", "--", UNIT], command::SHORT);
    !state.is_ok_and(|o| matches!(o.stdout.trim(), "active" | "activating"))
}

/// Gives everything below a directory to the server's account.
fn give(directory: &Path) -> Result<(), Error> {
    let mut open = vec![directory.to_owned()];
    while let Some(path) = open.pop() {
        for entry in fs::read_dir(&path).map_err(Error::file("cannot read", &path))?.flatten() {
            let kind = entry.file_type().map_err(Error::file("cannot inspect", entry.path()))?;
            if kind.is_dir() {
                open.push(entry.path());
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
