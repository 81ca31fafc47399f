//! Server options that a distribution's package or an earlier server has left in `/etc/my.cnf` and the files it includes.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use components::server::OPTION_FILES;
use wire::Note;

use super::option_files::OptionFiles;

/// Debian's option files are read later and set these again. Another `datadir` is refused elsewhere.
const OVERRIDDEN: [&str; 3] = ["datadir", "pid_file", "socket"];

/// A note that lists the options that the cluster's server would inherit.
pub fn options() -> Option<Note> {
    let [common, _] = OPTION_FILES;
    options_in(common.into())
}

fn options_in(file: PathBuf) -> Option<Note> {
    let parsed = OptionFiles::read(&[file]);
    let mut names: BTreeMap<&Path, BTreeSet<&str>> = BTreeMap::new();
    for option in parsed.all().iter().filter(|option| !OVERRIDDEN.contains(&option.name.as_str())) {
        // Values are omitted, because some are passwords.
        names.entry(&option.file).or_default().insert(&option.name);
    }
    let format_file =
        |(file, names): (&Path, BTreeSet<&str>)| format!("{}: {}", file.display(), Vec::from_iter(names).join(", "));
    let listed: Vec<_> = names.into_iter().map(format_file).collect();
    let note = match parsed.last("log_error") {
        Some(_) => Note::new("preflight-options-inherited-log"),
        None => Note::new("preflight-options-inherited"),
    };
    (!listed.is_empty()).then(|| note.with("options", listed.join("; ")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn inherited_options_are_listed_without_their_values() {
        let directory = tempfile::tempdir().unwrap();
        let file = directory.path().join("my.cnf");
        for (text, expected) in [
            ("[client-server]\n[client]\nport=1\n", None),
            ("[mysqld]\ndatadir=/var/lib/mysql\npid-file=/run/mariadb/mariadb.pid\n", None),
            ("[galera]\nwsrep_sst_auth=a:secret\n", Some("preflight-options-inherited options=FILE: wsrep_sst_auth")),
            (
                "[mysqld]\nsql-mode=\nlog-error=/var/log/mariadb/mariadb.log\n",
                Some("preflight-options-inherited-log options=FILE: log_error, sql_mode"),
            ),
        ] {
            std::fs::write(&file, text).unwrap();
            let found = options_in(file.clone()).map(|note| note.to_string().replace(file.to_str().unwrap(), "FILE"));
            assert_eq!(found.as_deref(), expected);
        }
    }
}
