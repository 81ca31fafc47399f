//! Runs an engine's own health check command, and checks its output.

use std::path::Path;

use net::probes::{PROBE_TIMEOUT, ProbeResult};
use wire::Note;

use crate::command;

pub fn probe_output(argv: &[String], input: Option<&Path>, expected_text: &str) -> ProbeResult {
    let name = argv.join(" ");
    match command::run_argv_with_input_file(argv, input, PROBE_TIMEOUT) {
        Ok(output) if output.success() && output.stdout.contains(expected_text) => {
            let pairs = output.stdout.lines().filter_map(|line| line.split_once('='));
            pairs.fold(ProbeResult::passed(), |seen, (name, value)| seen.with_reading(name.trim(), value.trim()))
        }
        Ok(output) => {
            let text = if output.success() { &output.stdout } else { &output.stderr };
            ProbeResult::failed(Note::new("command-says").with("command", name).with("said", net::sanitize_line(text)))
        }
        Err(error) => ProbeResult::failed(Note::new("command-unanswered").with("command", name).with("error", error)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn argv(words: &[&str]) -> Vec<String> {
        words.iter().map(|w| (*w).to_owned()).collect()
    }

    #[test]
    fn command_output_determines_the_probe_result_and_readings() {
        let seen = probe_output(&argv(&["printf", "state = ready\nentries=7\n"]), None, "ready");
        assert!(seen.ok && seen.readings["entries"] == "7" && seen.readings["state"] == "ready", "{seen:?}");
        let seen = probe_output(&argv(&["echo", "starting"]), None, "ready");
        assert_eq!(seen.note.map(|n| n.code), Some("command-says".to_owned()));
        let seen = probe_output(&argv(&["sleep", "7"]), None, "");
        assert_eq!(seen.note.map(|n| n.code), Some("command-unanswered".to_owned()));
    }

    #[test]
    fn a_secret_is_passed_on_standard_input() {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(&file, "seven").unwrap();
        assert!(probe_output(&argv(&["wc", "--bytes"]), Some(file.path()), "5").ok);
        assert!(!probe_output(&argv(&["true"]), Some(Path::new("/nowhere")), "").ok);
    }
}
