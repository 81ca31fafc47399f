//! Pages long output as git does: only on a terminal, with `$PAGER` run by the shell or else `less`. If that fails, the
//! text is printed directly.

use std::io::{IsTerminal, Write};
use std::process::{Command, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};

static OPEN: AtomicBool = AtomicBool::new(false);

/// Whether the pager is running, in which case it handles Ctrl-C.
pub fn is_open() -> bool {
    OPEN.load(Ordering::SeqCst)
}

pub fn show(text: &str) {
    let pager = std::env::var_os("PAGER").unwrap_or_else(|| "less".into());
    let is_terminal = std::io::stdout().is_terminal() && !crate::output::is_json();
    if !is_terminal || pager.is_empty() || pager == "cat" || !try_pager(text, &pager) {
        print!("{text}");
    }
}

/// Returns `false` if the pager cannot be started.
fn try_pager(text: &str, pager: &std::ffi::OsStr) -> bool {
    // Ctrl-C cancels a search in the pager, and must not end this process.
    let _sigint_handler = tokio::runtime::Handle::try_current()
        .ok()
        .and_then(|_| tokio::signal::unix::signal(tokio::signal::unix::SignalKind::interrupt()).ok());
    #[expect(clippy::disallowed_methods, reason = "the operator's own pager, on the operator's own terminal")]
    let mut command = Command::new("sh");
    command.arg("-c").arg(pager).stdin(Stdio::piped());
    if std::env::var_os("LESS").is_none() {
        // Quit if the text fits on one screen, keep colours, and do not clear the screen on exit.
        command.env("LESS", "FRX");
    }
    let Ok(mut child) = command.spawn() else { return false };
    OPEN.store(true, Ordering::SeqCst);
    if let Some(mut input) = child.stdin.take() {
        // The pager may exit before it has read everything.
        let _ = input.write_all(text.as_bytes());
    }
    let status = child.wait();
    OPEN.store(false, Ordering::SeqCst);
    // The shell exits with 126 or 127 if it cannot run the command.
    !status.is_ok_and(|s| matches!(s.code(), Some(126 | 127)))
}
