//! Day-to-day commands: the history, diagnostics, restarts and pauses.

mod answers;
mod diagnostics;
mod history;
mod pause;
mod restart;
