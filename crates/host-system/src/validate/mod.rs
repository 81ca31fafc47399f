//! Runs the [engines' validators](components::validators) on files before they are written.

mod staging;

use std::path::{Path, PathBuf};
use std::time::Duration;

use components::validators::{self, Acceptance, Validator};
use secret::Secret;
use wire::{Note, code};

use crate::command::{self, Output};
use crate::{Error, image};

const VALIDATOR_TIMEOUT: Duration = Duration::from_secs(60);
const PROGRAM_DIRECTORIES: [&str; 6] = ["/usr/sbin", "/usr/bin", "/sbin", "/bin", "/usr/local/sbin", "/usr/local/bin"];
const REPORTED_LINES: usize = 4;

/// A file that is about to be written.
pub struct Candidate {
    pub path: PathBuf,
    pub content: Secret,
    pub mode: u32,
}

/// Validates new content for a file that no resource manages. The caller validates the file again after writing it.
pub(crate) fn check_file(path: &Path, content: String) -> Result<(), Error> {
    let candidate = Candidate { path: path.to_owned(), content: Secret::new(content), mode: 0o644 };
    validators::for_file(path).map_or(Ok(()), |validator| run(validator, path, &[candidate]).map(drop))
}

/// Checks the files on disk before a running proxy loads them. The engine or an included file may have changed.
pub fn check_installed(validator: &Validator) -> Result<(), Error> {
    validator.inputs.first().map_or(Ok(()), |input| run(validator, Path::new(input), &[]).map(drop))
}

/// Runs a validator with `files` staged at their paths. A validator that cannot run yields only a warning: the engine
/// still checks the files when it loads them, and they are restored if it fails.
pub fn run(validator: &Validator, changed: &Path, files: &[Candidate]) -> Result<Option<Note>, Error> {
    let argv = validator.command_for(changed);
    let Some((program, arguments)) = argv.split_first() else { return Ok(None) };
    let skipped = |why: Note| {
        Note::new("config-not-validated")
            .with("program", program)
            .with("file", changed.display())
            .with_note("why", &why)
    };
    let missing = |name: &str| Note::new("validator-missing").with("name", name);
    if let Some(path) = validator.required_file.filter(|path| !Path::new(path).exists()) {
        return Ok(Some(skipped(missing(path))));
    }
    let arguments: Vec<_> = arguments.iter().map(String::as_str).collect();
    let image = validator.package.and_then(image::root_of_package);
    let linked = image.as_ref().zip(validator.linked_program).map(|(image, path)| image.join(path));
    let root = image.filter(|_| linked.is_none());
    let execute = || -> Result<Output, Note> {
        let mut installed = PROGRAM_DIRECTORIES.iter().map(|directory| Path::new(directory).join(program));
        let preferred = command::containerd_program(program).or_else(|| linked.clone());
        let path = preferred.or_else(|| installed.find(|path| path.exists())).ok_or_else(|| missing(program))?;
        command::run(&path.to_string_lossy(), &arguments, VALIDATOR_TIMEOUT).map_err(|error| error.note())
    };
    let output = |files: &[Candidate]| {
        staging::with_files(files, root.as_deref(), execute)
            .unwrap_or_else(|error| Err(Error::file("cannot stage", changed)(error).note()))
    };
    let new = match output(files) {
        Ok(new) => new,
        // The first configuration of an engine may precede its installation.
        Err(why) if why == missing(program) && !changed.exists() => return Ok(None),
        Err(why) => return Ok(Some(skipped(why))),
    };
    let mut failure = None;
    let current = || output(&[]).inspect_err(|why| failure = Some(why.clone())).ok();
    let Some(errors) = rejection(validator.acceptance, &new, current) else { return Ok(failure.map(skipped)) };
    let file = offending_file(&errors, files).unwrap_or(changed);
    let reason: Vec<_> = errors.iter().take(REPORTED_LINES).map(|line| net::sanitize_line(line)).collect();
    let note = Note::new(code::CONFIG_REJECTED).with("program", program).with("file", file.display());
    Err(Error::Noted(note.with("reason", reason.join("; "))))
}

/// The validator's error lines, if it rejects the files. `current` runs the validator on the files that are on disk.
fn rejection(acceptance: Acceptance, new: &Output, current: impl FnOnce() -> Option<Output>) -> Option<Vec<String>> {
    let mut errors = error_lines(new);
    errors.dedup();
    match acceptance {
        Acceptance::ExitStatus | Acceptance::Prints(_) | Acceptance::NoNewErrors([]) if new.success() => None,
        Acceptance::ExitStatus => Some(errors),
        Acceptance::Prints(text) => (!new.stderr.contains(text)).then_some(errors),
        // After a syntax error in an included file, MariaDB skips the rest of that file and exits with success.
        Acceptance::NoNewErrors(fatal) => {
            let is_fatal = |line: &String| fatal.is_empty() || fatal.iter().any(|text| line.contains(text));
            if !errors.iter().any(is_fatal) {
                return None;
            }
            // Timestamps and line numbers differ between the two runs.
            let stable = |line: &String| line.replace(|c: char| c.is_ascii_digit(), "");
            let known: Vec<_> = error_lines(&current()?).iter().map(stable).collect();
            errors.retain(|line| !known.contains(&stable(line)));
            errors.iter().any(is_fatal).then_some(errors)
        }
    }
}

fn error_lines(output: &Output) -> Vec<String> {
    const NOISE: &[&str] = &[
        "[NOTICE]",
        "[WARNING]",
        "[warn]",
        "Error(s) found in",
        "Fatal errors found in",
        // The `loose` prefix tells MariaDB to ignore an option that only other versions have.
        "unknown variable 'loose",
        "unknown option '--loose",
    ];
    let text = if output.stderr.trim().is_empty() && !output.success() { &output.stdout } else { &output.stderr };
    let lines = text.lines().filter(|line| !line.trim().is_empty() && !NOISE.iter().any(|noise| line.contains(noise)));
    // HAProxy's lines begin with its process ID, which would make the reason differ between hosts.
    lines
        .map(|line| line.strip_prefix("[ALERT]").and_then(|rest| rest.split_once(" : ")).map_or(line, |(_, text)| text))
        .map(str::to_owned)
        .collect()
}

/// The candidate file that an error line mentions last: engines report the configuration first, then the certificate or
/// included file that failed.
fn offending_file<'f>(errors: &[String], files: &'f [Candidate]) -> Option<&'f Path> {
    errors.iter().find_map(|line| {
        let mentioned = files.iter().filter_map(|file| Some((line.rfind(file.path.to_str()?)?, file.path.as_path())));
        mentioned.max().map(|(_, path)| path)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn failed(stderr: &str) -> Output {
        Output { code: Some(1), stdout: String::new(), stderr: stderr.to_owned() }
    }

    #[test]
    fn a_validator_that_cannot_run_yields_a_warning() {
        let absent = Validator { package: None, command: &["quorate-no-such-validator"], ..validators::ALL[0] };
        let warning = run(&absent, &std::env::current_exe().unwrap(), &[]).unwrap().unwrap();
        assert_eq!(warning.code, "config-not-validated");
        assert_eq!(warning.inner("why").unwrap().code, "validator-missing");
        assert_eq!(run(&absent, Path::new("/nonexistent/first.conf"), &[]).unwrap(), None);
    }

    #[test]
    fn the_offending_file_is_the_certificate_not_the_config_that_loads_it() {
        let output = failed(
            "[NOTICE]   (7) : haproxy version is 2.6\n\
             [ALERT]    (7) : parsing [/g/haproxy.cfg:4] : cannot load '/g/a.pem'\n\
             [ALERT]    (7) : config : Error(s) found in configuration file : /g/haproxy.cfg\n",
        );
        let errors = rejection(Acceptance::ExitStatus, &output, || None).unwrap();
        assert_eq!(errors, ["parsing [/g/haproxy.cfg:4] : cannot load '/g/a.pem'"]);
        let file = |path: &str| Candidate { path: path.into(), content: Secret::new(String::new()), mode: 0 };
        assert_eq!(offending_file(&errors, &["/g/a.pem", "/g/haproxy.cfg"].map(file)), Some(Path::new("/g/a.pem")));
    }

    #[test]
    fn an_unknown_mariadb_option_is_accepted_only_with_the_loose_prefix() {
        let validator = validators::for_file(Path::new("/etc/mysql/mariadb.conf.d/90-quorate.cnf")).unwrap();
        let check = |new| rejection(validator.acceptance, &failed(new), || Some(failed("")));
        assert_eq!(check("[Warning] mariadbd: unknown variable 'loose_slave_connections_needed_for_purge=0'"), None);
        assert!(check("[ERROR] mariadbd: unknown variable 'slave_connections_needed_for_purge=0'").is_some());
    }

    #[test]
    fn preexisting_validator_errors_do_not_reject_a_file() {
        let check =
            |fatal, new| rejection(Acceptance::NoNewErrors(fatal), &failed(new), || Some(failed("line 9: old")));
        assert_eq!(check(&[], "line 12: old"), None);
        assert_eq!(check(&[], "line 12: old\nline 13: new").unwrap(), ["line 13: new"]);
        assert_eq!(check(&["Refusing"], "Unknown key"), None);
        assert_eq!(rejection(Acceptance::Prints("is ok"), &failed("syntax is ok\nbind() failed"), || None), None);
    }
}
