//! A temporary server with its own socket. It cannot reach the network or the live server's files, has limited resources, and
//! is removed with its data when it is dropped.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use components::server::INSTALL_DB;
use host_system::{Error, command, image, resources};
use retry::Retry;
use wire::Note;

use super::{DATA_DIR, Session, time_zone};

/// Short, because a scratch server needs no crash recovery.
const START_TIMEOUT: Duration = Duration::from_secs(120);
const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// Unit properties that isolate the scratch server from the live one, and give it a lower priority.
const SANDBOX: [&str; 10] = [
    "PrivateNetwork=yes",
    "PrivateTmp=yes",
    "ProtectHome=yes",
    "NoNewPrivileges=yes",
    "ProtectSystem=strict",
    "CPUWeight=20",
    "IOWeight=20",
    "MemoryMax=2G",
    "OOMScoreAdjust=900",
    "LimitNOFILE=16384",
];
const OPTIONS: [&str; 8] = [
    "--skip-networking",
    "--skip-log-bin",
    "--skip-slave-start",
    "--wsrep-on=OFF",
    "--event-scheduler=OFF",
    // A scratch server never has to survive a crash, so it does not wait for the disk.
    "--innodb-flush-log-at-trx-commit=0",
    "--innodb-doublewrite=OFF",
    "--loose-innodb-flush-method=nosync",
];

pub struct Instance {
    root: PathBuf,
    unit: String,
}

pub struct LaunchOptions<'a> {
    /// Additional properties of the unit.
    pub properties: &'a [String],
    /// Additional options of the server.
    pub options: &'a [String],
    /// The timeout for each statement of the returned session.
    pub timeout: Duration,
    /// The error if the server does not start. The cause is added as the argument `error`.
    pub failure: Note,
}

impl Instance {
    /// Removes any other instance of this name, such as one whose process was killed. Creates nothing.
    pub fn claim(name: &str) -> Result<Self, Error> {
        let instance = Self { root: Path::new(wire::STATE_DIR).join(name), unit: format!("quorate-{name}.service") };
        instance.clear()?;
        Ok(instance)
    }

    pub fn create_directories(&self) -> Result<(), Error> {
        for directory in [self.root.clone(), self.data_dir()] {
            fs::create_dir_all(&directory).map_err(Error::file("cannot create the directory", &directory))?;
            resources::set_attributes(&directory, "mysql", "mysql", 0o700)?;
        }
        Ok(())
    }

    pub fn data_dir(&self) -> PathBuf {
        self.root.join("data")
    }

    pub fn socket(&self) -> String {
        self.root.join("socket").display().to_string()
    }

    /// The unit property that creates the system tables before the server starts. The options must not contain spaces.
    pub fn init_property(&self, options: &[String]) -> String {
        // The unit already runs as the server's user.
        let defaults = INSTALL_DB[1..].iter().filter(|option| !option.starts_with("--user="));
        let options: Vec<&str> = defaults.copied().chain(options.iter().map(String::as_str)).collect();
        let command_line = format!("{} {} --no-defaults", image::ENV_PROGRAM, INSTALL_DB[0]);
        format!("ExecStartPre={command_line} --datadir={} {}", self.data_dir().display(), options.join(" "))
    }

    pub fn start(&self, launch: LaunchOptions<'_>) -> Result<Session, Error> {
        let (root, log) = (self.root.display(), self.root.join("log"));
        let mut arguments = ["--quiet", "--collect", "--uid=mysql", "--gid=mysql"].map(str::to_owned).to_vec();
        arguments.push(format!("--unit={}", self.unit));
        let paths = [format!("InaccessiblePaths=-{DATA_DIR}"), format!("ReadWritePaths={root}")];
        let properties = SANDBOX.into_iter().chain(paths.iter().chain(launch.properties).map(String::as_str));
        arguments.extend(properties.map(|property| format!("--property={property}")));
        arguments.extend(image::unit_properties());
        arguments.extend(time_zone::pinned_zone().map(|zone| format!("--setenv=TZ={zone}")));
        arguments.extend([image::ENV_PROGRAM, "/usr/sbin/mariadbd", "--no-defaults"].map(str::to_owned));
        arguments.extend([
            format!("--datadir={}", self.data_dir().display()),
            format!("--socket={}", self.socket()),
            format!("--pid-file={root}/pid"),
            format!("--log-error={}", log.display()),
            format!("--tmpdir={root}"),
        ]);
        let options = launch.options.iter().map(String::as_str).chain(OPTIONS);
        let arguments: Vec<&str> = arguments.iter().map(String::as_str).chain(options).collect();
        command::run_checked("systemd-run", &arguments, START_TIMEOUT)?;

        let connect = || Session::open_at(&self.socket(), launch.timeout);
        Retry::new(START_TIMEOUT, POLL_INTERVAL).while_err(connect, |_| self.is_running()).map_err(|session_error| {
            let log = fs::read_to_string(&log).unwrap_or_default();
            let logged = log.lines().rfind(|line| line.contains("[ERROR]")).map(str::to_owned);
            Error::Noted(launch.failure.with("error", logged.unwrap_or_else(|| session_error.to_string())))
        })
    }

    fn is_running(&self) -> bool {
        let state = command::run("systemctl", &["is-active", "--", &self.unit], command::DEFAULT_TIMEOUT);
        state.is_ok_and(|output| matches!(output.stdout.trim(), "active" | "activating"))
    }

    fn clear(&self) -> Result<(), Error> {
        // These fail if there is no such unit. Only the removal of the directory must succeed.
        let _ = command::run("systemctl", &["kill", "--signal=KILL", "--", &self.unit], command::DEFAULT_TIMEOUT);
        let _ = command::run("systemctl", &["stop", "--", &self.unit], command::DEFAULT_TIMEOUT);
        let _ = command::run("systemctl", &["reset-failed", "--", &self.unit], command::DEFAULT_TIMEOUT);
        match fs::remove_dir_all(&self.root) {
            Err(e) if e.kind() != std::io::ErrorKind::NotFound => Err(Error::file("cannot remove", &self.root)(e)),
            _ => Ok(()),
        }
    }
}

impl Drop for Instance {
    fn drop(&mut self) {
        if let Err(error) = self.clear() {
            tracing::warn!(%error, "cannot remove a scratch server");
        }
    }
}
