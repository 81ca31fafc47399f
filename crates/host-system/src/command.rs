//! Runs programs on the host with a timeout and captured output, and without secrets on the command line.
#![allow(clippy::disallowed_methods, reason = "host crates may start processes")]

use std::collections::BTreeSet;
use std::io::{Read, Write};
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::{LazyLock, mpsc};
use std::time::{Duration, Instant};

use net::{MAX_LINE_CHARS, sanitize_line};
use secret::Secret;
use wire::engines::BIN_DIR;
use wire::upstream::Project;

use crate::{Error, accounts};

const NOBODY_ID: u32 = 65_534;
const MAX_POLL_INTERVAL: Duration = Duration::from_millis(20);

/// Timeout for ordinary commands.
pub const DEFAULT_TIMEOUT: Duration = Duration::from_secs(30);

/// Captured output and exit status of a process.
#[derive(Debug)]
pub struct Output {
    /// `None` if a signal ended the process.
    pub code: Option<i32>,
    pub stdout: String,
    pub stderr: String,
}

impl Output {
    pub fn success(&self) -> bool {
        self.code == Some(0)
    }
}

/// Builds a `Command`, with the path that [`program`] resolves.
pub fn build_command(program: &str) -> Command {
    Command::new(self::program(program))
}

/// Replaces this process with a program.
pub fn exec(program: &str, arguments: &[String]) -> Result<std::convert::Infallible, Error> {
    Err(Error::file("cannot start", program)(build_command(program).args(arguments).exec()))
}

/// Runs a program to completion, or kills it at the deadline.
pub fn run(program: &str, args: &[&str], limit: Duration) -> Result<Output, Error> {
    run_with_input(program, args, Input::None, None, limit)
}

/// Like [`run`], with the program as the first element of `argv`. `input` is its standard input.
pub fn run_argv(argv: &[String], input: Option<&Secret>, limit: Duration) -> Result<Output, Error> {
    run_argv_as(argv, input, None, limit)
}

/// Like [`run_argv`], with standard input read from a file.
pub fn run_argv_with_input_file(argv: &[String], input: Option<&Path>, limit: Duration) -> Result<Output, Error> {
    let read = |path| std::fs::read_to_string(path).map(Secret::new).map_err(Error::file("cannot read", path));
    run_argv(argv, input.map(read).transpose()?.as_ref(), limit)
}

/// Like [`run_argv`], but drops privileges to the agent's account if the caller is root. Use it for programs that other
/// users may be able to modify.
pub fn run_argv_unprivileged(argv: &[String], limit: Duration) -> Result<Output, Error> {
    let number = |file| accounts::id_of(file, components::server::AGENT_ACCOUNT).unwrap_or(NOBODY_ID);
    run_argv_as(
        argv,
        None,
        rustix::process::geteuid().is_root().then(|| (number(accounts::PASSWD_FILE), number(accounts::GROUP_FILE))),
        limit,
    )
}

fn run_argv_as(
    argv: &[String],
    input: Option<&Secret>,
    ids: Option<(u32, u32)>,
    limit: Duration,
) -> Result<Output, Error> {
    let Some((program, args)) = argv.split_first() else {
        return Err(Error::Other("the command is empty".to_owned()));
    };
    run_with_input(
        program,
        &args.iter().map(String::as_str).collect::<Vec<_>>(),
        input.map_or(Input::None, Input::Pipe),
        ids,
        limit,
    )
}

/// A program's standard input.
enum Input<'a> {
    None,
    Pipe(&'a Secret),
    Terminal(std::fs::File),
}

fn run_with_input(
    program: &str,
    args: &[&str],
    input: Input<'_>,
    ids: Option<(u32, u32)>,
    limit: Duration,
) -> Result<Output, Error> {
    let failed = |outcome: String, message: String| Error::Command {
        program: std::iter::once(program).chain(args.iter().copied()).collect::<Vec<_>>().join(" "),
        outcome,
        message,
    };
    let (stdin, input) = match input {
        Input::None => (Stdio::null(), None),
        Input::Pipe(secret) => (Stdio::piped(), Some(secret)),
        Input::Terminal(terminal) => (terminal.into(), None),
    };
    let mut command = build_command(program);
    if let Some((user, group)) = ids {
        // Clear the environment: systemd hooks inherit the service's variables.
        command.uid(user).gid(group).env_clear().env("PATH", "/usr/local/bin:/usr/bin:/bin").current_dir("/");
    }
    let mut child = command
        .args(args)
        .env("LC_ALL", "C")
        .env("DEBIAN_FRONTEND", "noninteractive")
        // Ubuntu's needrestart restarts every service whose library was upgraded, on all hosts at once and bypassing
        // the quorum guard.
        .env("NEEDRESTART_SUSPEND", "1")
        // All of Quorate's units are native, so `systemctl enable` need not search for init scripts.
        .env("SYSTEMCTL_SKIP_SYSV", "1")
        // Otherwise systemctl would notify systemd as if it were the agent, and systemd would log the rejection.
        .env_remove("NOTIFY_SOCKET")
        .stdin(stdin)
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .map_err(|e| failed("could not be started".to_owned(), e.to_string()))?;
    if let (Some(input), Some(mut pipe)) = (input.cloned(), child.stdin.take()) {
        // Written on a separate thread, so that a program that does not read cannot block the caller. Unread input is
        // not an error.
        std::thread::spawn(move || pipe.write_all(input.expose().as_bytes()));
    }
    let (eof_guard, closed) = mpsc::channel();
    let stdout = spawn_pipe_reader(child.stdout.take(), eof_guard.clone());
    let stderr = spawn_pipe_reader(child.stderr.take(), eof_guard);
    let deadline = Instant::now() + limit;
    let mut pause = Duration::from_micros(200);
    let status = loop {
        match child.try_wait() {
            Ok(Some(status)) => break status,
            Ok(None) if Instant::now() >= deadline => {
                let _ = child.kill();
                let _ = child.wait();
                return Err(failed(format!("timed out after {} s", limit.as_secs()), String::new()));
            }
            // The pipes close just before the program exits, unless it has passed them to another process.
            Ok(None) if closed.recv_timeout(MAX_POLL_INTERVAL) == Err(mpsc::RecvTimeoutError::Timeout) => {}
            Ok(None) => {
                std::thread::sleep(pause);
                pause = (pause * 2).min(MAX_POLL_INTERVAL);
            }
            Err(e) => return Err(failed("could not be waited for".to_owned(), e.to_string())),
        }
    };
    Ok(Output { code: status.code(), stdout: stdout(), stderr: stderr() })
}

/// Like [`run`], but a non-zero exit status is an error.
pub fn run_checked(program: &str, args: &[&str], limit: Duration) -> Result<Output, Error> {
    require_success(program, args, run(program, args, limit)?)
}

/// Like [`run_checked`], for a program that prompts for a password at its terminal.
pub fn run_checked_with_password(
    program: &str,
    args: &[&str],
    password: &Secret,
    limit: Duration,
) -> Result<Output, Error> {
    let (_pty_master, terminal) =
        crate::terminal::pty_with_input(password).map_err(Error::file("cannot pass a password to", program))?;
    require_success(program, args, run_with_input(program, args, Input::Terminal(terminal), None, limit)?)
}

fn require_success(program: &str, args: &[&str], output: Output) -> Result<Output, Error> {
    if output.success() {
        return Ok(output);
    }
    let text = if output.stderr.trim().is_empty() { &output.stdout } else { &output.stderr };
    let tail: Vec<_> = text.trim().lines().rev().take(6).collect();
    Err(Error::Command {
        program: std::iter::once(program).chain(args.iter().copied()).collect::<Vec<_>>().join(" "),
        outcome: "failed".to_owned(),
        message: tail.into_iter().rev().collect::<Vec<_>>().join("; "),
    })
}

/// Reads a pipe on a separate thread, so that a full pipe cannot block the program. `eof_guard` is dropped at EOF.
fn spawn_pipe_reader<R: Read + Send + 'static>(
    pipe: Option<R>,
    eof_guard: mpsc::Sender<()>,
) -> impl FnOnce() -> String {
    let reader = pipe.map(|mut pipe| {
        std::thread::spawn(move || {
            let mut bytes = Vec::new();
            let _ = pipe.read_to_end(&mut bytes);
            drop(eof_guard);
            String::from_utf8_lossy(&bytes).into_owned()
        })
    });
    move || reader.and_then(|r| r.join().ok()).unwrap_or_default()
}

/// A running program whose stdin and stdout the caller handles. Dropping it kills the program if it has not exited.
pub struct ChildProcess {
    name: String,
    child: std::process::Child,
    stderr_reader: Option<std::thread::JoinHandle<Vec<String>>>,
}

/// Number of trailing stderr lines that are kept.
const STDERR_TAIL_LINES: usize = 8;

impl ChildProcess {
    /// Starts a program, and keeps the last lines of its stderr for [`ChildProcess::wait_checked`].
    pub fn start(
        program: &str,
        args: &[&str],
        environment: &[(&str, &str)],
        stdin: Stdio,
        stdout: Stdio,
    ) -> Result<Self, Error> {
        Self::start_with_stderr_reader(stderr_tail, program, args, environment, stdin, stdout)
    }

    /// Like [`ChildProcess::start`], but `read_stderr` selects the lines to keep.
    pub fn start_with_stderr_reader(
        read_stderr: fn(std::process::ChildStderr) -> Vec<String>,
        program: &str,
        args: &[&str],
        environment: &[(&str, &str)],
        stdin: Stdio,
        stdout: Stdio,
    ) -> Result<Self, Error> {
        let mut child = build_command(program)
            .args(args)
            .env("LC_ALL", "C")
            .envs(environment.iter().copied())
            .stdin(stdin)
            .stdout(stdout)
            .stderr(Stdio::piped())
            .spawn()
            .map_err(|e| Error::Command {
                program: program.to_owned(),
                outcome: "could not be started".to_owned(),
                message: e.to_string(),
            })?;
        let errors = child.stderr.take().map(|pipe| std::thread::spawn(move || read_stderr(pipe)));
        Ok(Self { name: program.to_owned(), child, stderr_reader: errors })
    }

    pub fn stdin(&mut self) -> Option<std::process::ChildStdin> {
        self.child.stdin.take()
    }

    pub fn stdout(&mut self) -> Option<std::process::ChildStdout> {
        self.child.stdout.take()
    }

    /// Waits for the program to exit. The error includes the kept stderr lines.
    pub fn wait_checked(self) -> Result<(), Error> {
        let program = self.name.clone();
        match self.wait_with_stderr() {
            (Ok(status), _) if status.success() => Ok(()),
            (outcome, stderr_lines) => Err(Error::Command {
                program,
                outcome: outcome.map_or_else(|e| e.to_string(), |s| format!("failed ({s})")),
                message: error_summary(&stderr_lines),
            }),
        }
    }

    /// Waits for the program to exit, and returns its status and the kept stderr lines.
    pub fn wait_with_stderr(mut self) -> (std::io::Result<std::process::ExitStatus>, Vec<String>) {
        drop(self.child.stdin.take());
        let status = self.child.wait();
        (status, self.stderr_reader.take().and_then(|e| e.join().ok()).unwrap_or_default())
    }
}

impl Drop for ChildProcess {
    fn drop(&mut self) {
        if self.stderr_reader.is_some() {
            let _ = self.child.kill();
            let _ = self.child.wait();
        }
    }
}

/// Joins the lines that contain an error message, or all lines if none does.
fn error_summary(lines: &[String]) -> String {
    let is_error = |line: &&String| line.contains("ERROR") || line.contains("rror:");
    let errors: Vec<&str> = lines.iter().filter(is_error).map(String::as_str).collect();
    if errors.is_empty() { lines.join("; ") } else { errors.join("; ") }
}

fn stderr_tail(mut pipe: impl Read) -> Vec<String> {
    let mut lines = std::collections::VecDeque::new();
    let mut keep = |line: &[u8]| {
        lines.push_back(sanitize_line(&String::from_utf8_lossy(line)));
        if lines.len() > STDERR_TAIL_LINES {
            lines.pop_front();
        }
    };
    // A line can contain a whole database table, so only its beginning is kept.
    let (mut line, mut buffer) = (Vec::new(), vec![0; 16 << 10]);
    while let Ok(read @ 1..) = pipe.read(&mut buffer) {
        for byte in &buffer[..read] {
            if *byte == b'\n' {
                keep(&line);
                line.clear();
            } else if line.len() < 4 * (MAX_LINE_CHARS + 1) {
                line.push(*byte);
            }
        }
    }
    if !line.is_empty() {
        keep(&line);
    }
    lines.into()
}

/// The programs in an engine image that can be run on the host.
pub(crate) static TOOLS: LazyLock<Vec<&str>> = LazyLock::new(|| {
    let packages = components::all().iter().flat_map(|component| component.descriptor().packages);
    packages.flat_map(|package| package.programs).copied().collect::<BTreeSet<_>>().into_iter().collect()
});

/// Resolves an engine's program on this host: from an upstream release, the image, or the host's packages.
pub fn program(name: &str) -> PathBuf {
    if name.starts_with(wire::kubernetes::RELEASES) {
        return name.into();
    }
    let file = Path::new(name).file_name().and_then(|file| file.to_str()).filter(|file| TOOLS.contains(file));
    let in_image = file.map(|file| Path::new(BIN_DIR).join(file)).filter(|path| path.exists());
    containerd_program(name).or(in_image).unwrap_or_else(|| name.into())
}

/// The path of a containerd program, if an upstream release of containerd is installed.
pub(crate) fn containerd_program(name: &str) -> Option<PathBuf> {
    let project = Project::Containerd;
    project.programs().contains(&name).then(|| Path::new(&project.link()).join(name)).filter(|path| path.exists())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failed_statement_reports_its_error_without_its_data() {
        let data = "QUJD".repeat(1 << 20);
        let stderr =
            format!("--------------\nBINLOG '\n{data}\n'/*!*/;\n--------------\n\nERROR 2006 (HY000): gone\x1b[2J\n");
        let lines = stderr_tail(stderr.as_bytes());
        assert_eq!(error_summary(&lines), "ERROR 2006 (HY000): gone [2J");
        assert!(lines.iter().all(|w| w.chars().count() <= MAX_LINE_CHARS + 1), "nothing long is kept");
        assert_eq!(error_summary(&stderr_tail(&b"no such file\nreally"[..])), "no such file; really");
    }
}
