//! A real MySQL or MariaDB server that is not part of the cluster. It listens on a free port of the given address.

use std::fs;
use std::net::{Ipv4Addr, SocketAddr, TcpListener};
use std::path::PathBuf;
use std::process::{Child, Command};
use std::time::Duration;

use host_import::Target;
use lab::{Release, Site};
use mysql::prelude::Queryable;
use mysql::{Conn, Opts, OptsBuilder};
use secret::Secret;
use tempfile::TempDir;
use wire::database::external::ExternalServer;

use crate::support::{CommandOutput, eventually, timed};

pub const MYSQL_5_7: Engine = Engine::MySql("5.7.20");
pub const MYSQL_8_0: Engine = Engine::MySql("8.0.33");
pub const MYSQL_8_4: Engine = Engine::MySql("8.4.2");
pub const MYSQL_9: Engine = Engine::MySql("9.6.0");

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Engine {
    /// This version, installed by `scripts/mysql`.
    MySql(&'static str),
    /// Debian's, from the root filesystem of the lab's hosts.
    MariaDb,
}

impl Engine {
    pub fn label(self) -> String {
        match self {
            Self::MySql(version) => format!("my{}", version.replace('.', "")),
            Self::MariaDb => "mariadb".to_owned(),
        }
    }

    fn install(self) -> PathBuf {
        match self {
            Self::MySql(version) => {
                let output = Command::new("../../scripts/mysql").arg(version).output().unwrap();
                CommandOutput::from(output).expect(0).stdout.trim().into()
            }
            Self::MariaDb => lab::rootfs::ensure(&Site::from_env(), Release::Bookworm, false).unwrap().join("usr"),
        }
    }
}

pub struct SqlServer {
    pub engine: Engine,
    pub address: SocketAddr,
    /// The value of `TZ` at the next start.
    pub time_zone: &'static str,
    prefix: PathBuf,
    directory: TempDir,
    process: Option<Child>,
    /// Holds the port while the data directory is created, until the first start.
    reservation: Option<TcpListener>,
}

impl SqlServer {
    /// Creates a data directory in which root has no password. The server is not started.
    pub fn initialize(engine: Engine, address: Ipv4Addr) -> Self {
        let (prefix, directory) = (engine.install(), tempfile::tempdir().unwrap());
        fs::create_dir(directory.path().join("tmp")).unwrap();
        let listener = TcpListener::bind((address, 0)).unwrap();
        let address = listener.local_addr().unwrap();
        let server =
            Self { engine, address, time_zone: "UTC", prefix, directory, process: None, reservation: Some(listener) };
        let mut daemon = server.daemon();
        if engine == Engine::MariaDb {
            // `mariadb-install-db` does the same, but cannot run programs outside their root filesystem.
            let read = |name| fs::read_to_string(server.prefix.join(format!("share/mysql/mysql_{name}.sql"))).unwrap();
            let tables = ["system_tables", "performance_tables", "system_tables_data"].map(read).concat();
            let script = server.directory.path().join("bootstrap.sql");
            fs::write(&script, format!("CREATE DATABASE mysql;\nUSE mysql;\n{tables}")).unwrap();
            fs::create_dir(server.data()).unwrap();
            daemon.arg("--bootstrap").stdin(fs::File::open(script).unwrap());
        } else {
            daemon.arg("--initialize-insecure");
        }
        CommandOutput::from(timed("initialize the server", || daemon.output()).unwrap()).expect(0);
        server
    }

    /// A running server without a binary log, for tests without hosts.
    pub fn on_loopback(engine: Engine, options: &[&str]) -> Self {
        let mut server = Self::initialize(engine, Ipv4Addr::LOCALHOST);
        server.restart(&[&["--skip-log-bin", "--innodb-flush-log-at-trx-commit=0"], options].concat());
        server
    }

    /// This server as the source of an import.
    pub fn as_source(&self, user: &str, password: &str) -> ExternalServer {
        let (host, port) = (self.address.ip().to_string(), self.address.port());
        let password = Some(Secret::new(password.to_owned()));
        ExternalServer { host, port, user: user.to_owned(), tls: None, verify: None, password }
    }

    /// This server as the target of an import.
    pub fn as_target(&self) -> Target {
        Target { socket: self.socket(), host: "node1".to_owned() }
    }

    /// A command for one of the engine's binaries that reads no option file.
    pub fn program(&self, name: &str) -> Command {
        let mut command = if self.engine == Engine::MariaDb {
            let libraries = self.prefix.join("lib/x86_64-linux-gnu");
            let mut loader = Command::new(libraries.join("ld-linux-x86-64.so.2"));
            let directory = if name == "mariadbd" { "sbin" } else { "bin" };
            loader.arg("--library-path").arg(libraries).arg(self.prefix.join(directory).join(name));
            loader
        } else {
            Command::new(self.prefix.join("bin").join(name))
        };
        command.arg("--no-defaults");
        command
    }

    fn daemon(&self) -> Command {
        let mut daemon = self.program(if self.engine == Engine::MariaDb { "mariadbd" } else { "mysqld" });
        daemon.args(["--user=root", &format!("--datadir={}", self.data().display())]);
        // A starting server deletes the temporary tables that it finds, including those of other servers.
        daemon.arg(format!("--tmpdir={}/tmp", self.directory.path().display()));
        if [Engine::MariaDb, MYSQL_5_7].contains(&self.engine) {
            daemon.arg(format!("--basedir={}", self.prefix.display()));
            daemon.arg(format!("--lc-messages-dir={}/share/mysql", self.prefix.display()));
        }
        daemon
    }

    pub fn data(&self) -> PathBuf {
        self.directory.path().join("data")
    }

    pub fn socket(&self) -> String {
        format!("{}/mysql.sock", self.directory.path().display())
    }

    /// Shuts the server down if it runs, and starts it with these options.
    pub fn restart(&mut self, options: &[&str]) {
        if self.process.is_some() {
            self.execute(["SHUTDOWN"]);
            self.process.take().unwrap().wait().unwrap();
        }
        let mut daemon = self.daemon();
        daemon.arg("--skip-name-resolve").env("TZ", self.time_zone);
        daemon.args(match self.engine {
            Engine::MySql(_) => ["--loose-mysqlx=OFF", "--log-error-verbosity=1"],
            Engine::MariaDb => ["--silent-startup", "--log-warnings=0"],
        });
        daemon.args([format!("--bind-address={}", self.address.ip()), format!("--port={}", self.address.port())]);
        drop(self.reservation.take());
        self.process = Some(daemon.arg(format!("--socket={}", self.socket())).args(options).spawn().unwrap());
        eventually("the server accepts logins", Duration::from_secs(120), || self.root().is_ok());
    }

    pub fn kill(&mut self) {
        if let Some(mut process) = self.process.take() {
            let _ = process.kill().and_then(|()| process.wait());
        }
    }

    /// Connection options for the Unix socket.
    pub fn login(&self, user: &str, password: Option<&str>) -> Opts {
        let options = OptsBuilder::new().socket(Some(self.socket())).user(Some(user)).pass(password);
        options.init(vec!["SET NAMES utf8mb4, time_zone = '+00:00'"]).into()
    }

    pub fn root(&self) -> mysql::Result<Conn> {
        Conn::new(self.login("root", None))
    }

    /// Runs the statements in one session of root.
    pub fn execute<'s>(&self, statements: impl IntoIterator<Item = &'s str>) {
        let mut root = self.root().unwrap();
        for statement in statements {
            root.query_drop(statement).unwrap_or_else(|error| panic!("{:?}: {statement}: {error}", self.engine));
        }
    }
}

impl Drop for SqlServer {
    fn drop(&mut self) {
        self.kill();
    }
}
