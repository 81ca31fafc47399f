//! `quorate exec`: runs a command as root on a host, with the engine binaries on `PATH`.

use std::io::{IsTerminal, Read, Write};
use std::process::ExitCode;
use std::sync::Arc;

use messages::Texts;
use model::HostName;
use ops::Failure;
use rustix::termios::{OptionalActions, Termios, tcgetattr, tcgetwinsize, tcsetattr};
use ssh::{Connector, Exec, Exit, Limits, OnUnknownKey, Sudo, Trust};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::mpsc;
use wire::{Note, code};

use crate::args::{ExecArgs, FileArgs};
use crate::exit;
use crate::terminal::{self, View};

pub async fn run(args: &ExecArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let file = FileArgs { file: args.file.clone(), accept_new_host_keys: false };
    let (operator, file) = terminal::open(&file, View::default(), texts)?;
    let name = HostName::from(args.host.as_str());
    file.require_hosts(std::slice::from_ref(&name))?;
    // The credentials of other hosts are not needed, and may be missing.
    let mut one_host = file.cluster.clone();
    one_host.hosts.retain(|host| host.name == name);
    let target = ops::secrets::ssh_targets(&operator, &one_host).await?.pop();
    let target = target.ok_or_else(|| Failure::input(Note::new("host-absent").with("host", &name)))?;
    let trust = Trust::open(file.directory.join("known_hosts"), OnUnknownKey::Refuse)?;
    let operator_name = &operator.settings.operator;
    let result = async {
        let session = Connector::new(Arc::new(trust), Limits::default()).connect(&target).await?;
        let terminal = RawModeGuard::open();
        let mut exec = match &terminal {
            Some(_) => {
                let kind = std::env::var("TERM").unwrap_or_else(|_| "xterm".to_owned());
                session
                    .exec_at_terminal(
                        &command(&file.cluster, session.target().sudo.as_ref(), operator_name, &args.command),
                        &kind,
                        terminal_size(),
                    )
                    .await?
            }
            None => session.exec_as_root(&command(&file.cluster, None, operator_name, &args.command)).await?,
        };
        // If stdout is closed, as with `head`, dropping the channel ends the remote command.
        let result = if forward_io(&mut exec).await { exec.wait().await } else { Exit::Status(0) };
        drop(terminal);
        let _ = std::io::stderr().write_all(exec.stderr().as_bytes());
        Ok::<_, ssh::Error>(result)
    };
    match result.await? {
        Exit::Status(code) => Ok(ExitCode::from(u8::try_from(code).unwrap_or(exit::FAILED))),
        Exit::Signal(_) => Ok(ExitCode::from(exit::INTERRUPTED)),
        Exit::Refused => Err(Failure::failed(Note::new("ssh-commands-forbidden"))),
        Exit::Lost(note) => {
            Err(Failure::failed(Note::new(code::HOST_LOST).with("host", name).with_note("error", &note)))
        }
    }
}

/// The command line for root's shell, with quoted arguments and the engine binaries on `PATH`.
fn command(cluster: &model::Cluster, sudo: Option<&Sudo>, operator: &str, args: &[String]) -> String {
    let quoted = wire::shell::quote_always;
    // The binary is missing before the first deployment, and older releases reject `record-exec`.
    let record = format!(
        "timeout 2 {} record-exec -- {} {} </dev/null >/dev/null 2>&1",
        wire::PROGRAM,
        quoted(operator),
        quoted(program_name(args))
    );
    let shell = ["${SHELL:-sh}".to_owned()];
    let args: Vec<_> = match args {
        [] => shell.to_vec(),
        // As with ssh, a single argument that contains spaces is a shell command.
        [line] if line.contains(char::is_whitespace) => vec!["sh".to_owned(), "-c".to_owned(), quoted(line)],
        args => args.iter().map(|w| quoted(w)).collect(),
    };
    let settings: Vec<_> =
        components::etcdctl_environment(cluster).into_iter().map(|(name, value)| format!("{name}={value}")).collect();
    let path = format!("PATH=\"{}:$PATH:/usr/sbin:/sbin\"", wire::engines::BIN_DIR);
    // Database clients take their input encoding from the locale.
    let inner =
        format!("{record}; export {path} LANG=\"${{LANG:-C.UTF-8}}\" {}; exec {}", settings.join(" "), args.join(" "));
    // If sudo needs a password, it prompts on the terminal.
    format!("{}sh -c {}", if sudo.is_some() { "sudo " } else { "" }, quoted(&inner))
}

/// The history records only the program name, because arguments and variable assignments can contain secrets.
fn program_name(args: &[String]) -> &str {
    let first = args.first().and_then(|arg| arg.split_whitespace().next());
    first.filter(|name| name.chars().all(|c| c.is_ascii_alphanumeric() || "/._+-".contains(c))).unwrap_or("sh")
}

/// Forwards stdin and stdout until the command ends. Returns `false` if the local stdout is closed.
async fn forward_io(exec: &mut Exec) -> bool {
    let mut resized = signal(SignalKind::window_change()).ok();
    let (mut input, mut is_input_open) = (read_stdin(), true);
    let mut buffer = vec![0; 32 << 10];
    let mut output = std::io::stdout();
    loop {
        let size_changes = async {
            match &mut resized {
                Some(signal) => signal.recv().await,
                None => std::future::pending().await,
            }
        };
        tokio::select! {
            read = exec.stdout.read(&mut buffer) => match read {
                Ok(count) if count > 0 => {
                    let text = buffer.get(..count).unwrap_or_default();
                    if output.write_all(text).and_then(|()| output.flush()).is_err() {
                        return false;
                    }
                }
                _ => return true,
            },
            chunk = input.recv(), if is_input_open => match chunk {
                Some(text) => is_input_open = exec.stdin.write_all(&text).await.is_ok(),
                None => {
                    is_input_open = false;
                    let _ = exec.stdin.shutdown().await;
                }
            },
            _ = size_changes => exec.resize(terminal_size()).await,
        }
    }
}

/// Reads stdin until EOF, on a thread that ends with the process.
fn read_stdin() -> mpsc::Receiver<Vec<u8>> {
    let (sender, receiver) = mpsc::channel(1);
    std::thread::spawn(move || {
        let mut text = vec![0; 32 << 10];
        while let Ok(count @ 1..) = std::io::stdin().read(&mut text) {
            if sender.blocking_send(text.get(..count).unwrap_or_default().to_vec()).is_err() {
                return;
            }
        }
    });
    receiver
}

fn terminal_size() -> (u32, u32) {
    let known = tcgetwinsize(std::io::stdout()).ok().filter(|size| size.ws_col > 0);
    known.map_or((80, 24), |size| (size.ws_col.into(), size.ws_row.into()))
}

/// Keeps the operator's terminal in raw mode until it is dropped.
struct RawModeGuard(Termios);

impl RawModeGuard {
    fn open() -> Option<Self> {
        if !std::io::stdin().is_terminal() || !std::io::stdout().is_terminal() {
            return None;
        }
        let before = tcgetattr(std::io::stdin()).ok()?;
        let mut raw = before.clone();
        raw.make_raw();
        tcsetattr(std::io::stdin(), OptionalActions::Now, &raw).ok()?;
        Some(Self(before))
    }
}

impl Drop for RawModeGuard {
    fn drop(&mut self) {
        let _ = tcsetattr(std::io::stdin(), OptionalActions::Now, &self.0);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn arguments_reach_the_host_unchanged() {
        let cluster = model::parse(model::preset(model::Preset::Single)).unwrap();
        let args = ["mariadb", "-e", "SELECT 'a b'; $(reboot)"].map(str::to_owned);
        let inner = |command: String| command.strip_prefix("sh -c '").unwrap().replace(r"'\''", "'");
        let script = inner(command(&cluster, None, "ann@desk", &args));
        assert!(script.ends_with(r"exec 'mariadb' '-e' 'SELECT '\''a b'\''; $(reboot)''"), "{script}");
        assert!(command(&cluster, Some(&Sudo::NoPassword), "ann@desk", &args).starts_with("sudo sh -c '"));
        assert!(command(&cluster, None, "ann@desk", &[]).ends_with("exec ${SHELL:-sh}'"));
    }

    #[test]
    fn the_history_records_only_the_program_name_without_arguments() {
        for (line, name) in [("mariadb -phunter2", "mariadb"), ("PASSWORD=hunter2 ./run", "sh"), ("/bin/ls", "/bin/ls")]
        {
            assert_eq!(program_name(&[line.to_owned()]), name);
        }
    }
}
