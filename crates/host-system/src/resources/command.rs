//! A setting that only an engine's own tools can access: one command prints it, and another sets it.

use net::sanitize_line;
use secret::Secret;
use wire::Difference;

use super::{change, from_changes};
use crate::Error;
use crate::command::{self, DEFAULT_TIMEOUT};
use crate::store::{OriginalState, Store};

/// The fields of [`wire::Resource::Command`].
pub struct CommandSetting<'r> {
    pub name: &'r str,
    pub get_command: &'r [String],
    pub wanted: &'r str,
    pub set_command: &'r [String],
    pub unset_command: &'r [String],
    pub input: Option<&'r Secret>,
}

pub fn observe(get_command: &[String], wanted: &str) -> Result<Difference, Error> {
    let output = command::run_argv(get_command, None, DEFAULT_TIMEOUT)?;
    if !output.success() {
        return Ok(Difference::Missing);
    }
    let current = output.stdout.trim();
    Ok(if current == wanted {
        Difference::None
    } else {
        from_changes(vec![change("prints", sanitize_line(current), sanitize_line(wanted))])
    })
}

pub fn apply(store: &Store, cluster: &str, resource: &CommandSetting<'_>) -> Result<(), Error> {
    let undo = || Ok(OriginalState::Unset { run: resource.unset_command.to_vec() });
    store.record_original(cluster, &format!("command:{}", resource.name), undo)?;
    let output = command::run_argv(resource.set_command, resource.input, DEFAULT_TIMEOUT)?;
    let failed = |outcome: &str, message: &str| Error::Command {
        program: resource.set_command.join(" "),
        outcome: outcome.to_owned(),
        message: sanitize_line(message),
    };
    if !output.success() {
        let message = if output.stderr.trim().is_empty() { &output.stdout } else { &output.stderr };
        return Err(failed("failed", message));
    }
    match observe(resource.get_command, resource.wanted)? {
        Difference::None => Ok(()),
        // Fail, or every run would set the value again.
        _ => Err(failed(
            "changed nothing",
            &format!("{} does not print the expected value", resource.get_command.join(" ")),
        )),
    }
}

/// Reverts the setting, and returns whether the command ran successfully.
pub fn revert(unset_command: &[String]) -> Result<bool, Error> {
    if unset_command.is_empty() {
        return Ok(false);
    }
    // A failure is ignored: the engine may already be gone, and the setting with it.
    Ok(command::run_argv(unset_command, None, DEFAULT_TIMEOUT).is_ok_and(|output| output.success()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn argv(words: &[&str]) -> Vec<String> {
        words.iter().map(|w| (*w).to_owned()).collect()
    }

    #[test]
    fn a_setting_is_compared_set_and_reverted() {
        let directory = std::env::temp_dir().join(format!("quorate-command-{}", std::process::id()));
        std::fs::create_dir_all(&directory).unwrap();
        let file = directory.join("it's a $(setting)");
        let path = file.to_str().unwrap();
        let store = Store::new(directory.join("state"));
        let (shows, sets, unsets) = (argv(&["cat", path]), argv(&["tee", path]), argv(&["rm", "--", path]));
        let secret = Secret::new("seven; $HOME\n".to_owned());
        let wanted = |wanted| CommandSetting {
            name: "x",
            get_command: &shows,
            wanted,
            set_command: &sets,
            unset_command: &unsets,
            input: Some(&secret),
        };
        assert_eq!(observe(&shows, "seven; $HOME").unwrap(), Difference::Missing);
        apply(&store, "demo", &wanted("seven; $HOME")).unwrap();
        assert_eq!(observe(&shows, "seven; $HOME").unwrap(), Difference::None);
        assert!(matches!(observe(&shows, "eight").unwrap(), Difference::Differs(_)));
        // A value that does not take effect is an error, instead of being set again by every run.
        assert!(apply(&store, "demo", &wanted("eight")).is_err());
        let entry = store.manifest().unwrap().unwrap().entries.remove(0);
        assert_eq!(entry.before, OriginalState::Unset { run: unsets.clone() });
        assert!(revert(&unsets).unwrap() && !file.exists());
        assert!(!revert(&unsets).unwrap() && !revert(&[]).unwrap());
        std::fs::remove_dir_all(directory).unwrap();
    }

    #[test]
    fn a_missing_program_is_reported_by_name() {
        let error = observe(&argv(&["no-such-program", "x"]), "").unwrap_err().to_string();
        assert!(error.contains("no-such-program"), "{error}");
        assert!(observe(&[], "").is_err());
    }
}
