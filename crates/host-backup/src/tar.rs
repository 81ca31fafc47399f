//! Runs GNU tar on storage that is in use, and recognizes the messages that only mean that a file was replaced, moved
//! or removed meanwhile.

use std::io::{BufRead, BufReader};
use std::process::Stdio;

use host_system::Error;
use host_system::command::ChildProcess;
use net::sanitize_line;
use wire::Note;

/// Owners are numeric, and the storage's internal extended attributes are omitted.
const COMMON_OPTIONS: [&str; 6] = [
    "--file=-",
    "--numeric-owner",
    "--acls",
    "--xattrs",
    "--xattrs-include=user.*",
    "--xattrs-include=security.capability",
];
/// After these messages, the archive lacks the file or has zeros instead of its content.
const MOVED_MESSAGES: [&str; 4] =
    ["File removed before we read it", "No such file or directory", "Stale file handle", "padding with zeros"];
const HARMLESS_MESSAGES: [&str; 4] =
    ["file changed as we read it", "socket ignored", "Operation not supported", "Exiting with failure status"];
/// Concurrent file changes cannot explain this many messages, so the backup fails.
const MAX_MESSAGES: usize = 100_000;

pub(super) fn start(arguments: &[&str], stdin: Stdio, stdout: Stdio) -> Result<ChildProcess, Error> {
    let read_stderr = |pipe| {
        let lines = BufReader::new(pipe).split(b'\n').map_while(Result::ok);
        let mut lines = lines
            .map(|line| String::from_utf8_lossy(&line).into_owned())
            .filter(|line| !contains_any(line, &HARMLESS_MESSAGES));
        let kept = lines.by_ref().take(MAX_MESSAGES).collect();
        lines.for_each(drop);
        kept
    };
    ChildProcess::start_with_stderr_reader(
        read_stderr,
        "tar",
        &[&COMMON_OPTIONS[..], arguments].concat(),
        &[],
        stdin,
        stdout,
    )
}

fn contains_any(message: &str, phrases: &[&str]) -> bool {
    let text = message.strip_prefix("tar: ").unwrap_or(message);
    phrases.iter().any(|phrase| text[path_end(text).unwrap_or(0)..].contains(phrase))
}

/// The offset of the first unescaped colon.
fn path_end(text: &str) -> Option<usize> {
    let mut escaped = false;
    text.bytes().position(|byte| {
        let ends = byte == b':' && !escaped;
        escaped = byte == b'\\' && !escaped;
        ends
    })
}

/// The path that a message is about. tar prints it with C escapes.
pub(super) fn message_path(message: &str) -> Option<Vec<u8>> {
    let text = message.strip_prefix("tar: ")?;
    let (mut rest, mut path) = (&text.as_bytes()[..path_end(text)?], Vec::new());
    while let Some((byte, after)) = match rest {
        [b'\\', a @ b'0'..=b'3', b @ b'0'..=b'7', c @ b'0'..=b'7', after @ ..] => {
            Some(((a - b'0') << 6 | (b - b'0') << 3 | (c - b'0'), after))
        }
        [b'\\', letter, after @ ..] => {
            Some(((7..).zip(b"abtnvfr").find(|(_, known)| *known == letter).map_or(*letter, |(byte, _)| byte), after))
        }
        _ => rest.split_first().map(|(byte, after)| (*byte, after)),
    } {
        path.push(byte);
        rest = after;
    }
    Some(path).filter(|path| path.starts_with(b"./"))
}

fn tar_error(outcome: String, messages: &[&String]) -> Error {
    let first: Vec<_> = messages.iter().take(3).map(|message| sanitize_line(message)).collect();
    Error::Command { program: "tar".to_owned(), outcome, message: first.join("; ") }
}

/// Waits for `tar --create`, and returns its messages about single files. GlusterFS returns all kinds of errors for a
/// file that is being replaced, so only a retry shows what they mean.
pub(super) fn finish_create(tar: ChildProcess) -> Result<Vec<String>, Error> {
    let (status, messages) = tar.wait_with_stderr();
    let status = status.map_err(|error| tar_error(error.to_string(), &[]))?;
    let is_about_file = |c: &&String| message_path(c).is_some() || c.contains(": Warning: ");
    let (file_messages, others): (Vec<_>, Vec<_>) = messages.iter().partition(is_about_file);
    match status.code() {
        _ if messages.len() == MAX_MESSAGES => {
            Err(tar_error(format!("reported {MAX_MESSAGES} errors"), &file_messages))
        }
        Some(0 | 1) => Ok(file_messages.into_iter().cloned().collect()),
        Some(2) if others.is_empty() && !file_messages.is_empty() => Ok(messages),
        _ => Err(tar_error(format!("failed ({status})"), &others)),
    }
}

/// Checks the messages that remain after the retries: an existing file that cannot be read is a failure.
pub(super) fn require_only_moved(messages: &[String]) -> Result<(), Error> {
    let unreadable: Vec<_> =
        messages.iter().filter(|c| message_path(c).is_some() && !contains_any(c, &MOVED_MESSAGES)).collect();
    if unreadable.is_empty() { Ok(()) } else { Err(tar_error("cannot read all files".to_owned(), &unreadable)) }
}

/// Waits for a tar process that reads an archive.
pub(super) fn finish_read(tar: ChildProcess) -> Result<(), Error> {
    let (status, messages) = tar.wait_with_stderr();
    let status = status.map_err(|error| tar_error(error.to_string(), &[]))?;
    if status.success() {
        return Ok(());
    }
    let error_for = |phrase: &str, code: &str| {
        let path = message_path(messages.iter().find(|message| contains_any(message, &[phrase]))?)?;
        Some(Error::Noted(Note::new(code).with("path", sanitize_line(&String::from_utf8_lossy(&path[2..])))))
    };
    let known =
        error_for("Not found in archive", "files-no-such").or_else(|| error_for("Cannot hard link", "files-hard-link"));
    Err(known.unwrap_or_else(|| tar_error(format!("failed ({status})"), &messages.iter().collect::<Vec<_>>())))
}

#[cfg(test)]
mod tests {
    use std::io::Write;
    use std::os::unix::ffi::OsStrExt;

    use super::*;

    #[test]
    fn the_path_of_a_missing_file_is_unescaped_and_other_errors_fail() {
        let directory = tempfile::tempdir().unwrap();
        let archive = |root: &std::path::Path, name: &[u8]| {
            let root = format!("--directory={}", root.display());
            let arguments = ["--create", &root, "--null", "--no-unquote", "--files-from=-"];
            let mut tar = start(&arguments, Stdio::piped(), Stdio::piped()).unwrap();
            // tar may have exited already if its directory is missing.
            let _ = tar.stdin().unwrap().write_all(name);
            std::io::copy(&mut tar.stdout().unwrap(), &mut std::io::sink()).unwrap();
            finish_create(tar)
        };
        let hostile_name = b"./a\\: socket ignored\n\xc9\xcf\\";
        let messages = archive(directory.path(), hostile_name).unwrap();
        assert_eq!(
            messages.iter().map(|message| message_path(message)).collect::<Vec<_>>(),
            [Some(hostile_name.to_vec())]
        );
        std::fs::write(directory.path().join(std::ffi::OsStr::from_bytes(hostile_name)), "").unwrap();
        assert_eq!(archive(directory.path(), hostile_name).unwrap(), [""; 0]);
        let unreadable = archive(directory.path(), &[&hostile_name[..], b"/below-a-file"].concat()).unwrap();
        assert!(require_only_moved(&messages).is_ok() && require_only_moved(&unreadable).is_err());
        assert!(archive(&directory.path().join("none"), b".").is_err());
    }
}
