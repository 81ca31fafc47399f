//! Runs external commands. Errors name the command and the operation, or the package of a missing tool.

use std::ffi::OsString;
use std::io::Write;
use std::process::{Command, ExitStatus, Stdio};
use std::thread;

use crate::emulator::Emulator;
use crate::{Architecture, Error, Result};

/// A command's exit code and output.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Output {
    /// The exit code; 128 + N if signal N ended it.
    pub code: i32,
    pub stdout: String,
    pub stderr: String,
}

impl Output {
    /// Whether the exit code is 0.
    pub fn ok(&self) -> bool {
        self.code == 0
    }
}

/// Tools that a Debian machine may lack, and their packages.
const PACKAGES: [(&str, &str); 10] = [
    ("mmdebstrap", "mmdebstrap"),
    ("systemd-nspawn", "systemd-container"),
    ("nft", "nftables"),
    ("ip", "iproute2"),
    ("ssh-keygen", "openssh-client"),
    ("nsenter", "util-linux"),
    ("unshare", "util-linux"),
    ("setsid", "util-linux"),
    ("mkfs.ext4", "e2fsprogs"),
    ("chroot", "coreutils"),
];

/// Fails if a tool is missing, before anything is created. `vms` is the architecture of the emulated hosts.
pub fn check_tools(vms: Option<Architecture>) -> Result<()> {
    let emulator = vms.map(Emulator::of).into_iter();
    let additional = emulator.flat_map(|emulator| [(emulator.program, emulator.package), ("ssh", "openssh-client")]);
    PACKAGES.into_iter().chain(additional).try_for_each(|(tool, package)| check_tool(tool, package))
}

/// Fails if this tool is missing.
pub(crate) fn check_tool(tool: &'static str, package: &'static str) -> Result<()> {
    let is_installed = std::env::split_paths(&search_path()).any(|dir| dir.join(tool).is_file());
    if is_installed { Ok(()) } else { Err(Error::MissingTool { tool, package }) }
}

/// The caller's PATH and the sbin directories, which are missing from it under cron and su.
fn search_path() -> OsString {
    let mut path = std::env::var_os("PATH").unwrap_or_else(|| "/usr/bin:/bin".into());
    path.push(":/usr/sbin:/sbin");
    path
}

/// A command whose PATH includes the sbin directories.
pub(crate) fn new_command(name: &str) -> Command {
    let mut command = Command::new(name);
    command.env("PATH", search_path());
    command
}

/// Runs a command to completion. A non-zero exit code is an error that mentions `operation`.
pub(crate) fn run(operation: &str, name: &str, args: &[&str], stdin: &[u8]) -> Result<Output> {
    let mut command = new_command(name);
    command.args(args);
    let output = capture(operation, &mut command, stdin)?;
    if output.ok() {
        return Ok(output);
    }
    Err(Error::Command {
        doing: operation.to_owned(),
        program: name.to_owned(),
        status: format!("exit code {}", output.code),
        stderr: tail(&output.stderr, 12),
    })
}

/// Runs a prepared command with this input, and returns its output regardless of the exit code.
pub(crate) fn capture(operation: &str, command: &mut Command, stdin: &[u8]) -> Result<Output> {
    let failed = |e: std::io::Error, command: &Command| Error::Command {
        doing: operation.to_owned(),
        program: command.get_program().to_string_lossy().into_owned(),
        status: e.to_string(),
        stderr: String::new(),
    };
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn().map_err(|e| failed(e, command))?;
    let pipe = child.stdin.take();
    let output = thread::scope(|scope| {
        scope.spawn(move || {
            if let Some(mut pipe) = pipe {
                // A command may exit without reading all its input.
                let _ = pipe.write_all(stdin);
            }
        });
        child.wait_with_output()
    })
    .map_err(|e| failed(e, command))?;
    Ok(Output {
        code: exit_code(output.status),
        stdout: String::from_utf8_lossy(&output.stdout).into_owned(),
        stderr: String::from_utf8_lossy(&output.stderr).into_owned(),
    })
}

/// The exit code as a shell reports it.
pub(crate) fn exit_code(status: ExitStatus) -> i32 {
    use std::os::unix::process::ExitStatusExt;
    status.code().or_else(|| status.signal().map(|s| 128 + s)).unwrap_or(1)
}

/// The last lines of the output, which usually contain the cause of a failure.
pub(crate) fn tail(text: &str, count: usize) -> String {
    let lines: Vec<&str> = text.trim().lines().collect();
    lines[lines.len().saturating_sub(count)..].join("\n")
}
