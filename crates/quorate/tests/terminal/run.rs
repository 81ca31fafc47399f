//! Runs the binary in a temporary directory, with pipes or on a terminal.

use std::ffi::OsStr;
use std::path::Path;
use std::process::{Command, Stdio};

pub use crate::ended::Ended;

pub const EXAMPLE: &str = include_str!("../../../../examples/three-node.yaml");

/// A temporary directory with a cluster file, in which the binary runs.
pub struct Place(tempfile::TempDir);

impl Place {
    pub fn new() -> Self {
        let directory = tempfile::tempdir().unwrap();
        std::fs::write(directory.path().join("cluster.yaml"), EXAMPLE).unwrap();
        Self(directory)
    }

    pub fn path(&self) -> &Path {
        self.0.path()
    }

    /// Isolates the command from the environment of the user who runs the tests.
    fn at_home(&self, mut command: Command) -> Command {
        command.current_dir(self.path()).env_clear().env("PATH", std::env::var_os("PATH").unwrap_or_default());
        command.env("HOME", self.path()).env("LANG", "C.UTF-8").env("TERM", "xterm").stdin(Stdio::null());
        command
    }

    pub fn program(&self) -> Command {
        self.at_home(Command::new(env!("CARGO_BIN_EXE_quorate")))
    }

    pub fn run(&self, args: &[&str]) -> Ended {
        self.run_os(args)
    }

    pub fn run_os(&self, args: &[impl AsRef<OsStr>]) -> Ended {
        self.program().args(args).output().unwrap().into()
    }

    /// Runs a shell command line, in which the binary is `$quorate`.
    pub fn shell(&self, line: &str) -> Ended {
        let mut shell = self.at_home(Command::new("bash"));
        shell.args(["-c", line]).env("quorate", env!("CARGO_BIN_EXE_quorate")).output().unwrap().into()
    }

    /// Like `shell`, on a terminal of this width.
    pub fn terminal(&self, columns: u16, line: &str) -> Ended {
        let mut script = self.at_home(Command::new("script"));
        script.args(["-qec", &format!("stty cols {columns} rows 24; {line}"), "/dev/null"]);
        script.env("quorate", env!("CARGO_BIN_EXE_quorate")).env("SHELL", "/bin/sh").output().unwrap().into()
    }
}
