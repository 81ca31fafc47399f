//! What is printed. `println!` and its kin of the standard library panic when nobody reads any more, as after
//! `quorate plan | head`; those of this program never do, and so nothing that is under way on hosts can be harmed by a
//! pipe. They stand before all modules in `main.rs` and hide the library's. Colour goes only to what takes it.

use std::fmt::Arguments;
use std::io::{Error, ErrorKind, Write};
use std::os::fd::{AsFd, BorrowedFd};
use std::sync::OnceLock;

use nix::poll::{PollFd, PollFlags, PollTimeout, poll};

/// Why standard output takes nothing any more.
static CLOSED: OnceLock<Error> = OnceLock::new();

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

/// To standard output, as long as it takes anything.
pub fn out(text: Arguments<'_>) {
    if CLOSED.get().is_none()
        && let Err(error) = anstream::stdout().lock().write_fmt(text)
    {
        let _ = CLOSED.set(error);
    }
}

/// To standard error; there is nowhere to complain about it.
pub fn err(text: Arguments<'_>) {
    let _ = anstream::stderr().lock().write_fmt(text);
}

/// Whether standard output takes nothing any more. A closed pipe is noticed without a write.
pub fn closed() -> bool {
    if has_no_reader(std::io::stdout().as_fd()) {
        let _ = CLOSED.set(ErrorKind::BrokenPipe.into());
    }
    CLOSED.get().is_some()
}

/// A pipe reports `POLLERR`, and a socket or a terminal `POLLHUP`. Neither has to be requested.
fn has_no_reader(output: BorrowedFd<'_>) -> bool {
    let mut polled = [PollFd::new(output, PollFlags::empty())];
    poll(&mut polled, PollTimeout::ZERO).is_ok()
        && polled[0].revents().is_some_and(|events| events.intersects(PollFlags::POLLERR | PollFlags::POLLHUP))
}

/// What kept the output from being complete. A reader that has had enough is no mishap, a full disk is one.
pub fn mishap() -> Option<&'static Error> {
    if let Err(error) = std::io::stdout().flush() {
        let _ = CLOSED.set(error);
    }
    CLOSED.get().filter(|e| e.kind() != ErrorKind::BrokenPipe)
}

/// Daemons log to the journal, which adds the time.
pub fn log() {
    let lines = tracing_subscriber::fmt().with_writer(std::io::stderr).with_ansi(false).without_time().compact();
    lines.log_internal_errors(false).init();
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_closed_pipe_is_noticed_without_a_write() {
        let (reader, writer) = std::io::pipe().unwrap();
        assert!(!has_no_reader(writer.as_fd()));
        drop(reader);
        assert!(has_no_reader(writer.as_fd()));
        assert!(!has_no_reader(tempfile::tempfile().unwrap().as_fd()));
    }
}
