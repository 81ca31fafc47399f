//! Validates the operator's custom server settings. An invalid one would prevent the next start, so the server checks
//! them before any file is written.

use std::fs;
use std::path::Path;
use std::sync::atomic::{AtomicU32, Ordering};

use host_system::{Error, command};
use wire::{Note, code};

use super::{Session, literal};

/// The path prefix of the temporary option files. Each validation has its own file.
const TEMP_FILE_PREFIX: &str = "/run/quorate/settings-trial";
const SERVER: &str = "mariadbd";

/// Why the installed server would reject `content` as the option file at `path`. An unchanged file is not checked
/// again.
pub fn find_rejection(path: &Path, content: &str) -> Option<Note> {
    if fs::read_to_string(path).is_ok_and(|present| present == content) {
        return None;
    }
    match validate(content) {
        Err(Error::Noted(note)) => Some(note),
        // The server accepted the settings, or could not be run to check them.
        _ => unmet_requirement(content, Path::new(super::DATA_DIR)),
    }
}

/// Finds a directory, disk space or time zone that valid settings need and the host lacks. The server would notice that
/// only when it starts.
fn unmet_requirement(content: &str, data: &Path) -> Option<Note> {
    let check = |(name, value): (&str, &str)| match name {
        "tmpdir" | "slave_load_tmpdir" | "secure_file_priv" => {
            let missing = value.split(':').find(|path| path.starts_with('/') && !Path::new(path).is_dir())?;
            Some(Note::new("settings-no-directory").with("setting", name).with("path", missing))
        }
        // The new log is written while the old one still exists.
        "innodb_log_file_size" => {
            let (wanted, free) = (parse_size(value)?, host_system::disk::usage_of_directory(data)?.free);
            let is_unchanged = fs::metadata(data.join("ib_logfile0")).is_ok_and(|log| log.len() == wanted);
            let note = Note::new("settings-no-room").with("setting", name).with("directory", data.display());
            (wanted > free && !is_unchanged).then(|| note.with("needed", wanted >> 20).with("free", free >> 20))
        }
        // A stopped server may receive the time zone tables with its copy of the data.
        "default_time_zone" => {
            let zone = value.trim_matches(['"', '\'']);
            let query = format!("SELECT CONVERT_TZ(NOW(), '+00:00', {}) IS NULL", literal(zone));
            let unknown =
                Session::open(command::DEFAULT_TIMEOUT).and_then(|mut session| session.first::<u8>(&query)).ok()?;
            (unknown == Some(1)).then(|| Note::new("settings-no-zone").with("zone", zone))
        }
        _ => None,
    };
    content.lines().filter_map(|line| line.split_once(" = ")).find_map(check)
}

/// Parses a size in an option file, such as `2G`.
fn parse_size(size: &str) -> Option<u64> {
    let digits = size.trim_end_matches(char::is_alphabetic);
    let power = ["", "K", "M", "G", "T"].iter().position(|unit| unit.eq_ignore_ascii_case(&size[digits.len()..]))?;
    digits.parse::<u64>().ok()?.checked_mul(1 << (10 * power))
}

/// Makes the installed server validate the settings, without starting it.
///
/// # Errors
/// With the server's message if it would reject or adjust a setting.
pub fn validate(content: &str) -> Result<(), Error> {
    check_with(content, try_settings)
}

/// Validates with `server`, and retries with defaults after a collation mismatch: the server also reads the file that
/// is being replaced, whose character set or collation may not match the new settings.
fn check_with(content: &str, server: impl Fn(&str) -> Result<(), Error>) -> Result<(), Error> {
    const DEFAULTS: &str = "[mariadbd]\ncharacter_set_server = utf8mb4\ncollation_server = utf8mb4_general_ci\n";
    let mismatch = |result: &Result<(), Error>| match result {
        Err(Error::Noted(note)) => {
            note.args.get("error").filter(|e| e.contains("not valid for CHARACTER SET")).cloned()
        }
        _ => None,
    };
    let mut result = server(content);
    if mismatch(&result).is_some() {
        result = server(&format!("{DEFAULTS}{content}"));
    }
    match mismatch(&result) {
        Some(error) => Err(refusal("collation", &error)),
        None => result,
    }
}

fn refusal(cause: &str, error: &str) -> Error {
    Error::Noted(Note::new(code::SETTINGS_REFUSED).with("cause", cause).with("error", error))
}

fn try_settings(content: &str) -> Result<(), Error> {
    static TEMP_FILE_COUNTER: AtomicU32 = AtomicU32::new(0);
    let temp_file =
        format!("{TEMP_FILE_PREFIX}-{}-{}.cnf", std::process::id(), TEMP_FILE_COUNTER.fetch_add(1, Ordering::Relaxed));
    host_system::resources::file::write_flag(Path::new(&temp_file), content)?;
    // In addition to the existing files, because a plugin that another file loads has settings of its own.
    let output = command::run(
        SERVER,
        &[&format!("--defaults-extra-file={temp_file}"), "--user=mysql", "--verbose", "--help"],
        command::DEFAULT_TIMEOUT,
    );
    let _ = fs::remove_file(&temp_file);
    let output = output?;
    let messages = rejection_messages(&output.stderr);
    if messages.is_empty() && output.success() {
        return Ok(());
    }
    // Ignore the messages that the server also prints without the new settings.
    let baseline = command::run(SERVER, &["--user=mysql", "--verbose", "--help"], command::DEFAULT_TIMEOUT)?;
    let baseline_messages = rejection_messages(&baseline.stderr);
    let new: Vec<String> = messages.into_iter().filter(|line| !baseline_messages.contains(line)).collect();
    match new.join("; ") {
        new if !new.is_empty() => Err(refusal("other", &new)),
        _ if output.success() || !baseline.success() => Ok(()),
        _ => Err(refusal("other", output.stderr.trim())),
    }
}

/// The server's messages about settings that it rejects or adjusts. It logs some of them only as warnings.
fn rejection_messages(stderr: &str) -> Vec<String> {
    const WARNINGS: [&str; 3] = ["wasn't recognized", "unique option prefix", "adjusted to"];
    let is_rejection = |line: &&str| line.contains("[ERROR]") || WARNINGS.iter().any(|w| line.contains(w));
    let message = |line: &str| line.split_once("] ").map_or(line, |(_, message)| message).trim().to_owned();
    stderr.lines().filter(is_rejection).map(message).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn missing_directories_and_disk_space_are_reported_before_a_start() {
        let note_code = |content: &str| unmet_requirement(content, &std::env::temp_dir()).map(|note| note.code);
        assert_eq!(note_code("[mariadbd]\ntmpdir = /:/nowhere\n").as_deref(), Some("settings-no-directory"));
        assert_eq!(note_code("innodb_log_file_size = 9000t\n").as_deref(), Some("settings-no-room"));
        assert_eq!(note_code("tmpdir = /\nsecure_file_priv = NULL\ninnodb_log_file_size = 1K\n"), None);
    }

    #[test]
    fn unrelated_warnings_are_ignored() {
        let stderr = "\
2026-12-18 15:28:36 0 [Warning] Could not increase number of max_open_files to more than 20000 (request: 32533)
2026-12-18 15:28:36 0 [ERROR] mariadbd: unknown variable 'slow_qery_log=ON'
2026-12-18 15:28:37 0 [Warning] option 'slow_query_log': boolean value 'perhaps' wasn't recognized. Set to OFF.
";
        let expected = "mariadbd: unknown variable 'slow_qery_log=ON'; option 'slow_query_log': boolean value 'perhaps' \
                        wasn't recognized. Set to OFF.";
        assert_eq!(rejection_messages(stderr).join("; "), expected);
        assert!(rejection_messages(stderr.lines().next().unwrap()).is_empty());
    }

    #[test]
    fn a_collation_is_not_compared_with_the_replaced_character_set() {
        let latin1_server = |content: &str| {
            let last = |key: &str| content.lines().rev().find_map(|line| line.strip_prefix(key)).unwrap_or("latin1");
            if last("collation_server = ").starts_with(last("character_set_server = ")) {
                return Ok(());
            }
            Err(refusal("other", "COLLATION 'a' is not valid for CHARACTER SET 'b'"))
        };
        assert!(check_with("collation_server = utf8mb4_bin\n", latin1_server).is_ok());
        assert!(check_with("character_set_server = utf8mb4\n", latin1_server).is_ok());
        let refused = check_with("character_set_server = gbk\n", latin1_server);
        assert!(matches!(refused, Err(Error::Noted(note)) if note.args["cause"] == "collation"));
    }
}
