//! What the server's option files say, whoever wrote them.

use host_system::command;

/// Every option in the order in which the server reads them.
#[derive(Debug, Default)]
pub struct Options(String);

impl Options {
    /// Of the installed server; none where there is no server.
    pub fn read() -> Self {
        let read = command::run("my_print_defaults", &["--mysqld"], command::SHORT);
        Self(read.map(|o| o.stdout).unwrap_or_default())
    }

    /// The value that counts, which is the last; `name` with underscores. One without a value is on.
    pub fn last(&self, name: &str) -> Option<&str> {
        self.0.lines().rev().find_map(|line| {
            let option = line.trim().strip_prefix("--")?;
            let (written, value) = option.split_once('=').unwrap_or((option, "ON"));
            (one_spelling(written) == name).then_some(value)
        })
    }
}

/// An option's name in small letters, with underscores, and without `loose_`.
pub(super) fn one_spelling(written: &str) -> String {
    let name = written.trim().to_ascii_lowercase().replace('-', "_");
    name.strip_prefix("loose_").unwrap_or(&name).to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_one_counts_in_either_spelling() {
        let options =
            Options("--port=3306\n--lower_case_table_names=0\n--lower-case-table-names=1\n--event-scheduler\n".into());
        assert_eq!(options.last("lower_case_table_names"), Some("1"));
        assert_eq!(options.last("event_scheduler"), Some("ON"));
        assert_eq!(options.last("datadir"), None);
        let options = Options("--event_scheduler=ON\n--loose-event-scheduler=DISABLED\n".into());
        assert_eq!(options.last("event_scheduler"), Some("DISABLED"));
    }
}
