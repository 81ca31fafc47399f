//! Runs the binary in a temporary directory, with pipes or on a terminal.

use std::ffi::OsStr;
use std::path::Path;
use std::process::{Command, Stdio};

pub use crate::command_output::CommandOutput;

pub const EXAMPLE: &str = include_str!("../../../../examples/three-node.yaml");

/// The example, without its only warning.
pub fn example_with_backups() -> String {
    EXAMPLE.replace("    schemas:", "    backup: { to: { directory: { path: /mnt/backup } } }\n    schemas:")
}

/// A temporary directory with a cluster file, in which the binary runs.
pub struct TestDir(tempfile::TempDir);

impl TestDir {
    pub fn new() -> Self {
        let directory = tempfile::tempdir().unwrap();
        std::fs::write(directory.path().join("cluster.yaml"), EXAMPLE).unwrap();
        Self(directory)
    }

    pub fn path(&self) -> &Path {
        self.0.path()
    }

    /// Isolates the command from the environment of the user who runs the tests.
    fn isolate(&self, mut command: Command) -> Command {
        command.current_dir(self.path()).env_clear().env("PATH", std::env::var_os("PATH").unwrap_or_default());
        command.env("HOME", self.path()).env("LANG", "C.UTF-8").env("TERM", "xterm").stdin(Stdio::null());
        command
    }

    pub fn command(&self) -> Command {
        self.isolate(Command::new(env!("CARGO_BIN_EXE_quorate")))
    }

    pub fn run(&self, args: &[&str]) -> CommandOutput {
        self.run_os(args)
    }

    pub fn run_os(&self, args: &[impl AsRef<OsStr>]) -> CommandOutput {
        self.command().args(args).output().unwrap().into()
    }

    /// Runs a shell command line, in which the binary is `$quorate`.
    pub fn shell(&self, line: &str) -> CommandOutput {
        let mut shell = self.isolate(Command::new("bash"));
        shell.args(["-c", line]).env("quorate", env!("CARGO_BIN_EXE_quorate")).output().unwrap().into()
    }

    /// Like `shell`, on a terminal of this width.
    pub fn terminal(&self, columns: u16, line: &str) -> CommandOutput {
        let mut script = self.isolate(Command::new("script"));
        script.args(["-qec", &format!("stty cols {columns} rows 24; {line}"), "/dev/null"]);
        script.env("quorate", env!("CARGO_BIN_EXE_quorate")).env("SHELL", "/bin/sh").output().unwrap().into()
    }
}
