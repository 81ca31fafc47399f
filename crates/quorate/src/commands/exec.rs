//! `quorate exec`: a command on a host, as root, with the engines' programs at hand wherever they come from.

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
    let mut alone = file.cluster.clone();
    alone.hosts.retain(|host| host.name == name);
    let target = ops::secrets::ssh_targets(&operator, &alone).await?.pop();
    let target = target.ok_or_else(|| Failure::input(Note::new("host-absent").with("host", &name)))?;
    let trust = Trust::open(file.directory.join("known_hosts"), OnUnknownKey::Refuse).map_err(runner::Error::from)?;
    let name_of_operator = &operator.settings.operator;
    let ended = async {
        let session = Connector::new(Arc::new(trust), Limits::default()).connect(&target).await?;
        let terminal = Terminal::open();
        let mut exec = match &terminal {
            Some(_) => {
                let kind = std::env::var("TERM").unwrap_or_else(|_| "xterm".to_owned());
                session
                    .exec_at_terminal(
                        &command(&file.cluster, session.target().sudo.as_ref(), name_of_operator, &args.command),
                        &kind,
                        size(),
                    )
                    .await?
            }
            None => session.exec_as_root(&command(&file.cluster, None, name_of_operator, &args.command)).await?,
        };
        // When nobody reads any more, as behind `head`, the command is left, which ends it.
        let ended = if pass_on(&mut exec).await { exec.wait().await } else { Exit::Status(0) };
        drop(terminal);
        let _ = std::io::stderr().write_all(exec.stderr().as_bytes());
        Ok::<_, ssh::Error>(ended)
    };
    match ended.await.map_err(runner::Error::from)? {
        Exit::Status(code) => Ok(ExitCode::from(u8::try_from(code).unwrap_or(exit::FAILED))),
        Exit::Signal(_) => Ok(ExitCode::from(exit::INTERRUPTED)),
        Exit::Refused => Err(Failure::failed(Note::new("ssh-commands-forbidden"))),
        Exit::Lost(note) => {
            Err(Failure::failed(Note::new(code::HOST_LOST).with("host", name).with_note("error", &note)))
        }
    }
}

/// The command as root's shell gets it: its words as they are, and the engines' programs among those that are found.
fn command(cluster: &model::Cluster, sudo: Option<&Sudo>, operator: &str, words: &[String]) -> String {
    let quoted = |word: &str| format!("'{}'", word.replace('\'', r"'\''"));
    // The binary is missing before the first deployment, and that of an earlier release rejects the command.
    let record = format!(
        "timeout 2 {} record-exec -- {} {} </dev/null >/dev/null 2>&1",
        wire::PROGRAM,
        quoted(operator),
        quoted(program_name(words))
    );
    let shell = ["${SHELL:-sh}".to_owned()];
    let words: Vec<_> = match words {
        [] => shell.to_vec(),
        // As with ssh, one word with spaces in it is for a shell.
        [line] if line.contains(char::is_whitespace) => vec!["sh".to_owned(), "-c".to_owned(), quoted(line)],
        words => words.iter().map(|w| quoted(w)).collect(),
    };
    let settings: Vec<_> =
        components::etcdctl_environment(cluster).into_iter().map(|(name, value)| format!("{name}={value}")).collect();
    let path = format!("PATH=\"{}:$PATH:/usr/sbin:/sbin\"", wire::engines::PROGRAMS);
    // Clients of the database take what is typed for what the locale says.
    let inner =
        format!("{record}; export {path} LANG=\"${{LANG:-C.UTF-8}}\" {}; exec {}", settings.join(" "), words.join(" "));
    // A sudo that wants a password asks for it at the terminal.
    format!("{}sh -c {}", if sudo.is_some() { "sudo " } else { "" }, quoted(&inner))
}

/// All that the history shows of a command, because arguments and variable assignments can contain secrets.
fn program_name(words: &[String]) -> &str {
    let first = words.first().and_then(|word| word.split_whitespace().next());
    first.filter(|name| name.chars().all(|c| c.is_ascii_alphanumeric() || "/._+-".contains(c))).unwrap_or("sh")
}

/// What is typed goes there, and what is printed there comes here, until the command has ended; `false` if nobody reads it.
async fn pass_on(exec: &mut Exec) -> bool {
    let mut resized = signal(SignalKind::window_change()).ok();
    let (mut input, mut open) = (typed(), true);
    let mut printed = vec![0; 32 << 10];
    let mut output = std::io::stdout();
    loop {
        let size_changes = async {
            match &mut resized {
                Some(signal) => signal.recv().await,
                None => std::future::pending().await,
            }
        };
        tokio::select! {
            read = exec.stdout.read(&mut printed) => match read {
                Ok(count) if count > 0 => {
                    let text = printed.get(..count).unwrap_or_default();
                    if output.write_all(text).and_then(|()| output.flush()).is_err() {
                        return false;
                    }
                }
                _ => return true,
            },
            typed = input.recv(), if open => match typed {
                Some(text) => open = exec.stdin.write_all(&text).await.is_ok(),
                None => {
                    open = false;
                    let _ = exec.stdin.shutdown().await;
                }
            },
            _ = size_changes => exec.resize(size()).await,
        }
    }
}

/// What is typed, until there is no more. Whoever waits for the next key does so in a thread that ends with the program.
fn typed() -> mpsc::Receiver<Vec<u8>> {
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

fn size() -> (u32, u32) {
    let known = tcgetwinsize(std::io::stdout()).ok().filter(|size| size.ws_col > 0);
    known.map_or((80, 24), |size| (size.ws_col.into(), size.ws_row.into()))
}

/// The operator's terminal, which hands every key on until this is dropped.
struct Terminal(Termios);

impl Terminal {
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

impl Drop for Terminal {
    fn drop(&mut self) {
        let _ = tcsetattr(std::io::stdin(), OptionalActions::Now, &self.0);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn words_arrive_as_they_were_typed() {
        let cluster = model::parse(model::preset(model::Preset::Single)).unwrap();
        let words = ["mariadb", "-e", "SELECT 'a b'; $(reboot)"].map(str::to_owned);
        let inner = |command: String| command.strip_prefix("sh -c '").unwrap().replace(r"'\''", "'");
        let typed = inner(command(&cluster, None, "ann@desk", &words));
        assert!(typed.ends_with(r"exec 'mariadb' '-e' 'SELECT '\''a b'\''; $(reboot)''"), "{typed}");
        assert!(command(&cluster, Some(&Sudo::NoPassword), "ann@desk", &words).starts_with("sudo sh -c '"));
        assert!(command(&cluster, None, "ann@desk", &[]).ends_with("exec ${SHELL:-sh}'"));
    }

    #[test]
    fn only_the_name_of_the_program_is_recorded() {
        for (line, name) in [("mariadb -phunter2", "mariadb"), ("PASSWORD=hunter2 ./run", "sh"), ("/bin/ls", "/bin/ls")]
        {
            assert_eq!(program_name(&[line.to_owned()]), name);
        }
    }
}
