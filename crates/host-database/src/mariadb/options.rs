//! The server's effective options, from all of its option files.

use host_system::command;

/// Every option in the order in which the server reads them.
#[derive(Debug, Default)]
pub struct Options(String);

impl Options {
    /// Reads the installed server's options. Empty if no server is installed.
    pub fn read() -> Self {
        let output = command::run("my_print_defaults", &["--mysqld"], command::DEFAULT_TIMEOUT);
        Self(output.map(|o| o.stdout).unwrap_or_default())
    }

    /// The last value of an option, which takes effect. `name` has underscores. An option without a value is `ON`.
    pub fn last(&self, name: &str) -> Option<&str> {
        self.0.lines().rev().find_map(|line| {
            let option = line.trim().strip_prefix("--")?;
            let (raw_name, value) = option.split_once('=').unwrap_or((option, "ON"));
            (normalize_name(raw_name) == name).then_some(value)
        })
    }
}

/// An option's name in lower case, with underscores, and without `loose_`.
pub(super) fn normalize_name(raw_name: &str) -> String {
    let name = raw_name.trim().to_ascii_lowercase().replace('-', "_");
    name.strip_prefix("loose_").unwrap_or(&name).to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_value_wins_with_dashes_or_underscores_in_the_name() {
        let options =
            Options("--port=3306\n--lower_case_table_names=0\n--lower-case-table-names=1\n--event-scheduler\n".into());
        assert_eq!(options.last("lower_case_table_names"), Some("1"));
        assert_eq!(options.last("event_scheduler"), Some("ON"));
        assert_eq!(options.last("datadir"), None);
        let options = Options("--event_scheduler=ON\n--loose-event-scheduler=DISABLED\n".into());
        assert_eq!(options.last("event_scheduler"), Some("DISABLED"));
    }
}
