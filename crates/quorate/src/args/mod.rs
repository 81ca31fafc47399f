//! The options of the commands.

pub mod complete;
mod deploy;
mod diagnostics;
mod monitor;
mod operate;
mod readdress_rename;
pub mod time;

use std::ffi::OsString;
use std::path::PathBuf;

use clap::{Args, ValueEnum};
pub use deploy::*;
pub use diagnostics::*;
pub use monitor::*;
pub use operate::*;
pub use readdress_rename::*;

/// Shells that can complete.
#[derive(Clone, Copy, Debug, ValueEnum)]
pub enum Shell {
    Bash,
    Zsh,
    Fish,
}

/// Which cluster, and how to get to its hosts.
#[derive(Clone, Debug, Args)]
pub struct FileArgs {
    /// The cluster file
    #[arg(value_name = "CLUSTER.YAML", default_value = "cluster.yaml")]
    pub file: PathBuf,
    /// Trust and pin unknown SSH host keys without prompting
    #[arg(long)]
    pub accept_new_host_keys: bool,
}

/// Scripts can pass `--yes` to every command that changes a cluster, even to one that asks nothing.
#[derive(Debug, Args)]
pub struct NoPrompt {
    /// Accepted for scripts; this command does not ask for confirmation
    #[arg(long = "yes", short = 'y')]
    unused_yes: bool,
}

#[derive(Debug, Args)]
pub struct LockArgs {
    /// Proceed even if another run holds the lock. For an emergency during a run that is stuck
    #[arg(long)]
    pub ignore_lock: bool,
}

impl LockArgs {
    pub fn if_locked(&self) -> ops::IfLocked {
        if self.ignore_lock { ops::IfLocked::Proceed } else { ops::IfLocked::SuggestOverride }
    }
}

/// The value of `--lang`. It is needed before parsing, to translate help and usage errors.
pub fn language(args: &[OsString]) -> Option<String> {
    let mut args = args.iter().skip(1).take_while(|w| *w != "--").map(|w| w.to_string_lossy());
    while let Some(arg) = args.next() {
        if arg == "--lang" {
            return args.next().map(String::from);
        }
        if let Some(language) = arg.strip_prefix("--lang=") {
            return Some(language.to_owned());
        }
    }
    None
}
