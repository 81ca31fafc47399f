//! Day-to-day commands: the history, diagnostics, restarts and pauses.

mod db_queries;
mod diagnostics;
mod history;
mod pause;
mod restart;
