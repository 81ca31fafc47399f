//! Replacements for `println!` and related macros. The standard ones panic on a closed pipe, as in `quorate plan |
//! head`, which could abort work on the hosts. `main.rs` declares this module first, so that its macros shadow them.
//! Colour is stripped if the output does not support it. With `--json`, they all write to standard error, and only
//! [`document`] reaches standard output.

use std::fmt::Arguments;
use std::io::{Error, ErrorKind, Write};
use std::os::fd::{AsFd, BorrowedFd};
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering};

use nix::poll::{PollFd, PollFlags, PollTimeout, poll};

/// The error that closed standard output.
static STDOUT_ERROR: OnceLock<Error> = OnceLock::new();
static IS_JSON: AtomicBool = AtomicBool::new(false);
static HAS_DOCUMENT: AtomicBool = AtomicBool::new(false);

macro_rules! print {
    ($($text:tt)*) => { $crate::output::out(format_args!($($text)*)) };
}

macro_rules! println {
    () => { $crate::output::out(format_args!("\n")) };
    ($($text:tt)*) => { $crate::output::out(format_args!("{}\n", format_args!($($text)*))) };
}

macro_rules! eprint {
    ($($text:tt)*) => { $crate::output::err(format_args!($($text)*)) };
}

macro_rules! eprintln {
    () => { $crate::output::err(format_args!("\n")) };
    ($($text:tt)*) => { $crate::output::err(format_args!("{}\n", format_args!($($text)*))) };
}

/// Reserves standard output for JSON.
pub fn reserve_for_json() {
    IS_JSON.store(true, Ordering::SeqCst);
}

/// Whether the command has `--json`.
pub fn is_json() -> bool {
    IS_JSON.load(Ordering::SeqCst)
}

/// Prints a JSON document, or one line of a stream of them.
pub fn document(json: impl std::fmt::Display) {
    HAS_DOCUMENT.store(true, Ordering::SeqCst);
    write_stdout(format_args!("{json}\n"));
}

pub fn has_document() -> bool {
    HAS_DOCUMENT.load(Ordering::SeqCst)
}

/// Writes text that is meant for standard output.
pub fn out(text: Arguments<'_>) {
    if is_json() { err(text) } else { write_stdout(text) }
}

/// Writes to standard output, unless it is closed.
fn write_stdout(text: Arguments<'_>) {
    if STDOUT_ERROR.get().is_none()
        && let Err(error) = anstream::stdout().lock().write_fmt(text)
    {
        let _ = STDOUT_ERROR.set(error);
    }
}

/// Writes to standard error. A failure cannot be reported anywhere.
pub fn err(text: Arguments<'_>) {
    let _ = anstream::stderr().lock().write_fmt(text);
}

/// Whether standard output is closed. A closed pipe is detected without a write.
pub fn is_closed() -> bool {
    if has_no_reader(std::io::stdout().as_fd()) {
        let _ = STDOUT_ERROR.set(ErrorKind::BrokenPipe.into());
    }
    STDOUT_ERROR.get().is_some()
}

/// Without a reader, a pipe reports `POLLERR`, and a socket or terminal `POLLHUP`. `poll` always reports both events.
fn has_no_reader(output: BorrowedFd<'_>) -> bool {
    let mut polled = [PollFd::new(output, PollFlags::empty())];
    poll(&mut polled, PollTimeout::ZERO).is_ok()
        && polled[0].revents().is_some_and(|events| events.intersects(PollFlags::POLLERR | PollFlags::POLLHUP))
}

/// The error that truncated the output, such as a full disk. A closed pipe is not an error.
pub fn write_error() -> Option<&'static Error> {
    if let Err(error) = std::io::stdout().flush() {
        let _ = STDOUT_ERROR.set(error);
    }
    STDOUT_ERROR.get().filter(|e| e.kind() != ErrorKind::BrokenPipe)
}

/// Logs to standard error without timestamps, which the journal adds.
pub fn init_logging() {
    let lines = tracing_subscriber::fmt().with_writer(std::io::stderr).with_ansi(false).without_time().compact();
    lines.log_internal_errors(false).init();
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_closed_pipe_is_detected_without_a_write() {
        let (reader, writer) = std::io::pipe().unwrap();
        assert!(!has_no_reader(writer.as_fd()));
        drop(reader);
        assert!(has_no_reader(writer.as_fd()));
        assert!(!has_no_reader(tempfile::tempfile().unwrap().as_fd()));
    }
}
