//! The bootstrap script that starts the helper: builds its command line, parses its output and diagnoses failures. No
//! I/O; see `upload`.

use wire::Note;

use crate::binary::Binary;
use crate::channel::Exit;
use crate::error::{Error, SudoReason};
use crate::host_binaries::HostBinaries;
use crate::target::{Sudo, Target};

/// The prompt given to sudo. Nothing else prints it, so the password is sent only when sudo waits for it.
pub(crate) const SUDO_PROMPT: &str = "quorate-sudo-password:";

const SCRIPT: &str = include_str!("bootstrap.sh");

/// The remote command. The host selects the binary, so that detecting its architecture needs no round trip.
pub(crate) fn command(binaries: &HostBinaries, dir: &str, sudo: Option<&Sudo>) -> Result<String, Error> {
    let is_safe = |c: char| c.is_ascii_alphanumeric() || matches!(c, '/' | '.' | '_' | '-');
    if !dir.starts_with('/') || !dir.chars().all(is_safe) {
        return Err(Error::Input(Note::new("ssh-helper-directory").with("directory", dir)));
    }
    let script: String = SCRIPT.lines().filter(|line| !line.starts_with('#')).map(|line| format!("{line}\n")).collect();
    let script = script
        .replace("@BINARIES@", &binaries.available().map(case_branch).collect::<Vec<_>>().join(" "))
        .replace("@MTIME@", &crate::HELPER_MTIME.to_string())
        .replace("@DIR@", dir);
    Ok(format!("{}sh -c '{script}'", as_root(sudo)))
}

fn case_branch(binary: &Binary) -> String {
    let pattern = binary.architecture().unwrap_or("*");
    let (sha256, size, hashes_itself) = (binary.sha256(), binary.size(), binary.hashes_itself());
    format!("{pattern}) sha256={sha256} size={size} hashes_itself={hashes_itself} ;;")
}

/// Wraps `command` in sudo. The wrapper prints the ready line once sudo has authorized it, and restores the account's
/// locale.
pub(crate) fn with_ready_line(command: &str, sudo: &Sudo) -> String {
    let script = r#"printf "\nquorate-ready 0 any have\n"; unset LC_ALL; exec "$@""#;
    format!("{}sh -c '{script}' sh {command}", as_root(Some(sudo)))
}

/// The prefix that runs a command as root.
fn as_root(sudo: Option<&Sudo>) -> String {
    // Use the C locale, because sudo's output is parsed. Not every login shell supports `NAME=value` without `env`.
    match sudo {
        None => String::new(),
        Some(Sudo::NoPassword) => "env LC_ALL=C sudo -n ".to_owned(),
        Some(Sudo::Password(_)) => format!("env LC_ALL=C sudo -S -p {SUDO_PROMPT} "),
    }
}

/// The parsed ready line, which is the script's first output.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Ready {
    pub is_root: bool,
    pub architecture: String,
    pub is_installed: bool,
    pub has_zstd: bool,
}

/// Finds the first line that begins with `prefix`, skipping any login shell output. Returns the rest of that line and
/// the number of bytes consumed.
pub(crate) fn find_line(text: &[u8], prefix: &str) -> Option<(String, usize)> {
    let mut start = 0;
    for (end, _) in text.iter().enumerate().filter(|(_, byte)| **byte == b'\n') {
        let line = text.get(start..end)?;
        if let Some(rest) = line.strip_prefix(prefix.as_bytes()) {
            return Some((String::from_utf8_lossy(rest).trim().to_owned(), end + 1));
        }
        start = end + 1;
    }
    None
}

impl Ready {
    pub(crate) fn parse(rest: &str) -> Option<Self> {
        let mut words = rest.split_whitespace();
        let (uid, architecture, state) = (words.next()?, words.next()?, words.next()?);
        Some(Self {
            is_root: uid == "0",
            architecture: architecture.to_owned(),
            is_installed: state == "have",
            has_zstd: words.next() == Some("zstd"),
        })
    }
}

/// Counts sudo's prompts. A second prompt means that the password was wrong.
pub(crate) fn count_prompts(stderr: &str) -> usize {
    stderr.matches(SUDO_PROMPT).count()
}

/// Why the command ended before it was ready.
pub(crate) fn diagnose(target: &Target, exit: Exit, stdout: &str, stderr: &str) -> Error {
    let (host, user) = (target.host.clone(), target.user.clone());
    match exit {
        Exit::Lost(reason) => return Error::Lost { host, reason },
        Exit::Refused => {
            return Error::ExecRefused { host, user, reason: Note::new("ssh-commands-forbidden") };
        }
        Exit::Status(_) | Exit::Signal(_) => {}
    }
    let reason = target.sudo.as_ref().and_then(|_| sudo_reason(&exit, stderr));
    match reason {
        Some(reason) => Error::Sudo { host, user, reason },
        None => Error::Shell { host, user, exit, output: tail(&format!("{stdout}\n{stderr}")) },
    }
}

fn sudo_reason(exit: &Exit, stderr: &str) -> Option<SudoReason> {
    let find_message =
        |text: &str| stderr.lines().find(|line| line.contains(text)).map(|line| line.replace(SUDO_PROMPT, ""));
    if find_message("you must have a tty").is_some() {
        return Some(SudoReason::NeedsTty);
    }
    // The last message, and "interactive authentication" below, come from sudo-rs.
    for refusal in ["is not in the sudoers file", "is not allowed to", "may not run sudo", "afraid I can't do that"] {
        if let Some(line) = find_message(refusal) {
            return Some(SudoReason::NotAllowed(line.trim().to_owned()));
        }
    }
    if find_message("incorrect password").is_some() || find_message("Sorry, try again").is_some() {
        return Some(SudoReason::PasswordWrong);
    }
    if find_message("a password is required").is_some()
        || find_message("interactive authentication is required").is_some()
    {
        return Some(SudoReason::PasswordNeeded);
    }
    // 127: `env` found no sudo.
    if *exit == Exit::Status(127) && stderr.contains("sudo") {
        return Some(SudoReason::Missing);
    }
    find_message("sudo:").map(|line| SudoReason::Other(line.trim().to_owned()))
}

/// The tail of a command's output, short enough for an error message.
pub(crate) fn tail(text: &str) -> String {
    const LINES: usize = 6;
    const CHARS: usize = 600;
    let lines: Vec<&str> = text.lines().map(str::trim).filter(|line| !line.is_empty()).collect();
    let text = lines.get(lines.len().saturating_sub(LINES)..).unwrap_or_default().join(" | ").replace(SUDO_PROMPT, "");
    let skip = text.chars().count().saturating_sub(CHARS);
    text.chars().skip(skip).filter(|c| !c.is_control()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::target::Auth;
    use rstest::rstest;
    use secret::Secret;

    fn target(sudo: Option<Sudo>) -> Target {
        Target {
            host: "node1".into(),
            address: "10.0.0.1".parse().unwrap(),
            port: 22,
            user: "ops".into(),
            auth: Auth::Password(Secret::new("x".into())),
            sudo,
            bastion: None,
            routing: Default::default(),
        }
    }

    #[test]
    fn the_bootstrap_command_is_safely_quoted_and_contains_no_secret() {
        let binary = Binary::new(b"x".as_slice());
        let sudo = Sudo::Password(Secret::new("hunter2".into()));
        let command = command(&HostBinaries::from(&binary), "/var/lib/quorate/bin", Some(&sudo)).unwrap();
        assert_eq!(command.matches('\'').count(), 2);
        assert!(!command.contains("\\\\") && !command.contains("\\'"));
        assert!(!command.contains("hunter2") && !command.contains("@BINARIES") && !command.contains("@DIR"));
        assert!(command.contains("touch -d @1000000000 "));
    }

    #[rstest]
    #[case("relative")]
    #[case("/with space")]
    #[case("/with'quote")]
    #[case("/with$dollar")]
    fn refuses_a_directory_with_shell_metacharacters(#[case] dir: &str) {
        let binaries = HostBinaries::from(&Binary::new(b"x".as_slice()));
        assert!(matches!(command(&binaries, dir, None), Err(Error::Input(_))));
    }

    #[rstest]
    #[case::plain("\nquorate-ready 0 x86_64 have\n", Some((true, true)))]
    #[case::profile_output("hello\nwelcome\nquorate-ready 0 x86_64 need\n", Some((true, false)))]
    #[case::not_root("\nquorate-ready 1000 x86_64 need\n", Some((false, false)))]
    #[case::partial_line("\nquorate-ready 0 x86", None)]
    #[case::within_a_line("a quorate-ready 0 x86_64 have\n", None)]
    #[case::no_fields("quorate-ready\n", None)]
    fn ready_line_is_found(#[case] text: &str, #[case] expected: Option<(bool, bool)>) {
        let ready = find_line(text.as_bytes(), "quorate-ready").and_then(|(rest, _)| Ready::parse(&rest));
        assert_eq!(ready.map(|r| (r.is_root, r.is_installed)), expected);
    }

    #[test]
    fn output_after_the_ready_line_is_not_consumed() {
        let text = b"noise\nquorate-ready 0 x86_64 have\n\0\0\0\x01a";
        let (_, used) = find_line(text, "quorate-ready").unwrap();
        assert_eq!(&text[used..], b"\0\0\0\x01a");
    }

    #[rstest]
    #[case(1, "sudo: a password is required\n", SudoReason::PasswordNeeded)]
    #[case(1, "sudo: interactive authentication is required\n", SudoReason::PasswordNeeded)]
    #[case(1, "quorate-sudo-password:Sorry, try again.\nsudo: no password was provided\n", SudoReason::PasswordWrong)]
    #[case(1, "sudo: 1 incorrect password attempt\n", SudoReason::PasswordWrong)]
    #[case(1, "sudo: sorry, you must have a tty to run sudo\n", SudoReason::NeedsTty)]
    #[case(
        1,
        "quorate-sudo-password:ops is not in the sudoers file.\n",
        SudoReason::NotAllowed("ops is not in the sudoers file.".into())
    )]
    #[case(127, "env: 'sudo': No such file or directory\n", SudoReason::Missing)]
    #[case(1, "sudo: unable to resolve host\n", SudoReason::Other("sudo: unable to resolve host".into()))]
    fn sudo_errors_are_classified(#[case] status: u32, #[case] stderr: &str, #[case] expected: SudoReason) {
        match diagnose(&target(Some(Sudo::NoPassword)), Exit::Status(status), "", stderr) {
            Error::Sudo { reason, .. } => assert_eq!(reason, expected),
            other => panic!("{other}"),
        }
    }

    #[test]
    fn the_error_for_a_nologin_account_includes_the_shell_output() {
        let error = diagnose(&target(None), Exit::Status(1), "This account is currently not available.\n", "");
        assert_eq!(
            error.to_string(),
            "node1: ssh-shell exit=ssh-exit-status status=1 output=This account is currently not available. said=yes user=ops"
        );
    }
}
