//! Dynamic shell completion. The shell calls the binary, so candidates always match its version.

use std::process::ExitCode;

use clap_complete::env::{Bash, CompleteEnv, EnvCompleter, Fish, Zsh};
use messages::Texts;
use ops::Failure;

use crate::args::Shell;

/// The environment variable that requests completion and names the shell.
const COMPLETE_VARIABLE: &str = "QUORATE_COMPLETE";
const PROGRAM: &str = "quorate";
/// zsh loads an installed script on the first Tab, and expects that run to complete the word too.
const ZSH_AUTOLOAD: &str = "if [[ $funcstack[1] = _quorate ]]; then \"$_comps[quorate]\" \"$@\"; fi\n";

/// Answers a completion request. Returns `false` if there is none.
pub fn try_complete(texts: &Texts) -> bool {
    let directory = std::env::current_dir().ok();
    let completer = CompleteEnv::with_factory(|| super::command(texts)).var(COMPLETE_VARIABLE);
    // If the shell is unknown or has closed the pipe, nothing is printed.
    completer.try_complete(std::env::args_os(), directory.as_deref()).unwrap_or(true)
}

/// `quorate completions`: prints the registration script for a shell.
pub fn register(shell: Shell) -> Result<ExitCode, Failure> {
    let (shell, suffix): (&dyn EnvCompleter, _) = match shell {
        Shell::Bash => (&Bash, ""),
        Shell::Zsh => (&Zsh, ZSH_AUTOLOAD),
        Shell::Fish => (&Fish, ""),
    };
    let mut script = Vec::new();
    shell
        .write_registration(COMPLETE_VARIABLE, PROGRAM, PROGRAM, PROGRAM, &mut script)
        .map_err(|e| Failure::failed(e.to_string()))?;
    print!("{}{suffix}", String::from_utf8_lossy(&script));
    Ok(ExitCode::SUCCESS)
}
