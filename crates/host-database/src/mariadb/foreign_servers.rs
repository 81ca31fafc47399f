//! Detects other database servers on the host. A server with its own option file and data does not conflict. A server
//! that shares our option files would start with our settings, or our server would start on its data and replace that
//! with the cluster's.

use std::fs;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use components::server::{ENGINE, OPTION_FILES, OPTIONS_DIR};
use host_system::resources::package;
use wire::Note;

use super::option_files::{OptionEntry, OptionFiles};
use super::{DATA_DIR, SOCKET, STORAGE_FORMAT_SETTINGS, UNIT};

/// A server with one of these options reads none of the host's option files.
const OPTION_FILE_OVERRIDES: [&str; 2] = ["--defaults-file", "--no-defaults"];
/// A server with one of these options exits by itself.
const SHORT_LIVED_OPTIONS: [&str; 4] = ["--bootstrap", "--help", "--version", "--wsrep-recover"];
/// Options for the directories that a member empties before it gets the cluster's data.
const SST_CLEARED_DIR_OPTIONS: [&str; 5] =
    ["datadir", "aria_log_dir_path", "innodb_data_home_dir", "innodb_log_group_home_dir", "innodb_undo_directory"];
/// The first disables authentication, and the second disables TCP connections.
const FORBIDDEN_SKIP_OPTIONS: [&str; 2] = ["skip_grant_tables", "skip_networking"];

/// A process of MariaDB or MySQL.
struct Server {
    pid: String,
    arguments: Vec<String>,
    in_our_unit: bool,
    /// False for a process in a container.
    has_our_etc: bool,
    in_our_data: bool,
}

impl Server {
    fn all() -> Vec<Self> {
        fs::read_dir("/proc")
            .into_iter()
            .flatten()
            .flatten()
            .filter_map(|entry| Self::from_proc_dir(&entry.path()))
            .collect()
    }

    fn from_proc_dir(process: &Path) -> Option<Self> {
        let text = |name: &str| fs::read(process.join(name)).ok().map(|b| String::from_utf8_lossy(&b).into_owned());
        let name = text("comm").filter(|name| is_server(name.trim()) || name.starts_with("ld-linux"))?;
        // A process that is still being loaded, or has exited, has no arguments to identify it.
        let line = text("cmdline").filter(|line| !line.is_empty())?;
        let arguments: Vec<_> = line.split('\0').map(str::to_owned).collect();
        // A binary from an engine image that is run on the host has the name of its dynamic loader.
        let runs_via_loader =
            arguments.windows(2).any(|pair| matches!(pair, [option, name] if option == "--argv0" && is_server(name)));
        if !is_server(name.trim()) && !runs_via_loader {
            return None;
        }
        // The recovery daemon may not follow the `/proc` links of another user's process, but `status` is
        // world-readable.
        let is_in_pid_namespace = |line: &str| line.starts_with("NSpid:") && line.split_whitespace().count() > 2;
        let etc = process.join("root/etc");
        let has_our_etc = if etc.exists() {
            is_same_file(&etc, Path::new("/etc"))
        } else {
            !text("status")?.lines().any(is_in_pid_namespace)
        };
        Some(Self {
            pid: process.file_name()?.to_string_lossy().into_owned(),
            arguments,
            in_our_unit: text("cgroup")?.contains(&format!("/{UNIT}")),
            has_our_etc,
            in_our_data: is_same_file(&process.join("cwd"), Path::new(DATA_DIR)),
        })
    }

    fn has_any_option(&self, options: &[&str]) -> bool {
        let is_listed = |argument: &String| match argument.split_once('=') {
            Some((option, _)) => option != "--version" && options.contains(&option.replace('_', "-").as_str()),
            None => options.contains(&argument.replace('_', "-").as_str()),
        };
        self.arguments.iter().any(is_listed)
    }

    fn reads_our_files(&self) -> bool {
        self.has_our_etc && !self.has_any_option(&OPTION_FILE_OVERRIDES)
    }

    fn conflicts(&self) -> bool {
        // A server in our unit and on our data is the host's own. Its schemas determine whether it may be taken over.
        let shares_files =
            if self.in_our_unit { !self.in_our_data } else { self.reads_our_files() || self.in_our_data };
        shares_files && !self.has_any_option(&SHORT_LIVED_OPTIONS)
    }
}

fn is_server(name: &str) -> bool {
    matches!(name, "mariadbd" | "mysqld")
}

/// Whether two paths refer to the same file, after following symlinks.
fn is_same_file(one: &Path, other: &Path) -> bool {
    let identity = |path: &Path| fs::metadata(path).ok().map(|m| (m.dev(), m.ino()));
    one == other || identity(one).is_some_and(|one| Some(one) == identity(other))
}

/// Whether any server has our data open, or may be about to.
pub(crate) fn data_in_use() -> bool {
    Server::all().iter().any(|server| server.in_our_data || server.reads_our_files())
}

/// Whether a process, by its directory in /proc, is a server that will never be ours.
pub fn is_foreign_server(process: &Path) -> bool {
    Server::from_proc_dir(process).is_some_and(|server| !server.in_our_unit)
}

/// Why our server cannot run on this host. `from_image` means that it runs from an image, so no package will add the
/// include directive for our option files.
pub fn find_conflict(from_image: bool) -> Option<Note> {
    let running = || {
        let server = Server::all().into_iter().find(Server::conflicts)?;
        Some(Note::new("preflight-server-shares-files").with("pid", server.pid))
    };
    option_file_conflict(&OPTION_FILES.map(PathBuf::from), from_image)
        .or_else(running)
        .or_else(|| if from_image { None } else { package_conflict() })
}

/// MariaDB's packages conflict with MySQL's. apt takes a second to check that, so it runs only if MySQL is installed.
fn package_conflict() -> Option<Note> {
    let any_exists = |binaries: [&str; 2]| binaries.iter().any(|binary| Path::new(binary).exists());
    let has_only_mysql =
        any_exists(["/usr/sbin/mysqld", "/usr/bin/mysql"]) && !any_exists(["/usr/sbin/mariadbd", "/usr/bin/mariadb"]);
    let displaced = if has_only_mysql { package::displaced_by(ENGINE.package) } else { vec![] };
    (!displaced.is_empty()).then(|| Note::new("preflight-packages-displaced").with("packages", displaced.join(", ")))
}

/// Finds options that conflict with our server. `files` are the option file that all distributions read, and Debian's,
/// which is read after it.
fn option_file_conflict(files: &[PathBuf; 2], from_image: bool) -> Option<Note> {
    let (parsed, [common, debian]) = (OptionFiles::read(files), files);
    // A relative path begins at the data directory.
    let with_other_path = |name: &str, expected: &str| {
        parsed.last(name).filter(|option| !is_same_file(&Path::new(DATA_DIR).join(&option.value), Path::new(expected)))
    };
    let is_enabled =
        |option: &&OptionEntry| !matches!(option.value.to_ascii_lowercase().as_str(), "0" | "off" | "false");
    // MariaDB does not start with a MySQL-only option. Other options would store the data differently from other
    // members.
    let is_incompatible = |option: &&OptionEntry| {
        option.name.starts_with("mysqlx")
            || (STORAGE_FORMAT_SETTINGS.contains(&option.name.as_str()) && option.file == *common)
    };
    let includes_our_dir = parsed.includes(Path::new(OPTIONS_DIR));
    let foreign = (SST_CLEARED_DIR_OPTIONS.iter().filter_map(|name| with_other_path(name, DATA_DIR)))
        .chain(FORBIDDEN_SKIP_OPTIONS.iter().filter_map(|name| parsed.last(name).filter(is_enabled)))
        .chain(parsed.all().iter().filter(is_incompatible))
        // Debian's option file overrides the socket once it is installed.
        .chain(with_other_path("socket", SOCKET).filter(|_| includes_our_dir));
    let line = |option: &OptionEntry| {
        format!("{}: {} {}", option.file.display(), option.name, option.value).trim_end().to_owned()
    };
    let groups = parsed.other_server_groups.iter().map(|(file, group)| format!("{}: [{group}]", file.display()));
    let lines: Vec<_> = foreign.map(line).chain(groups).collect();
    if !lines.is_empty() {
        return Some(Note::new("preflight-options-foreign").with("options", lines.join("; ")));
    }
    let note = || Note::new("preflight-options-unread").with("file", debian.display()).with("directory", OPTIONS_DIR);
    (from_image && debian.exists() && !includes_our_dir).then(note)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_server_conflicts_only_if_it_shares_option_files_or_data() {
        let server = |arguments: &str| Server {
            pid: "7".to_owned(),
            arguments: arguments.split(' ').map(str::to_owned).collect(),
            in_our_unit: false,
            has_our_etc: true,
            in_our_data: false,
        };
        assert!(server("mariadbd --defaults-group-suffix=.shop").conflicts());
        assert!(server("mysqld --defaults-extra-file=/srv/my.cnf").conflicts());
        assert!(Server { in_our_data: true, ..server("mysqld --no-defaults") }.conflicts());
        assert!(!server("mysqld --defaults-file=/srv/my.cnf").conflicts());
        assert!(server("mysqld --version-comment=ours --version=5.7").conflicts());
        assert!(!server("mariadbd --wsrep_recover").conflicts());
        assert!(!server("mariadbd --verbose --help").conflicts());
        assert!(!Server { has_our_etc: false, ..server("mysqld") }.conflicts());
        assert!(Server { in_our_unit: true, ..server("mariadbd --defaults-file=/srv/my.cnf") }.conflicts());
        assert!(!Server { in_our_unit: true, in_our_data: true, ..server("mariadbd") }.conflicts());
    }

    #[test]
    fn conflicting_option_files_are_reported() {
        let directory = tempfile::tempdir().unwrap();
        let files = ["my.cnf", "debian.cnf"].map(|name| directory.path().join(name));
        let found = |first: &str, debian: Option<&str>, from_image| {
            fs::write(&files[0], first).unwrap();
            let _ = fs::remove_file(&files[1]);
            debian.into_iter().for_each(|text| fs::write(&files[1], text).unwrap());
            let note = option_file_conflict(&files, from_image);
            note.map(|note| format!("{} {}", note.code, note.args.get("options").map_or("-", String::as_str)))
                .map(|summary| summary.replace(&format!("{}/", directory.path().display()), ""))
        };
        let centos = "[mysqld]\ndatadir=/var/lib/mysql/\nsocket=/var/lib/mysql/mysql.sock\n";
        assert_eq!(found(centos, None, true), None);
        let moved = "[mysqld]\ndatadir = /data/mysql\ninnodb_undo_directory = ./\ninnodb_data_home_dir = /data\nskip-grant-tables\nskip-networking = 0\n[mysqld2]\n";
        let all = "preflight-options-foreign my.cnf: datadir /data/mysql; my.cnf: innodb_data_home_dir /data; \
                   my.cnf: skip_grant_tables; my.cnf: [mysqld2]";
        assert_eq!(found(moved, None, false).as_deref(), Some(all));
        let mysql_only = "[mysqld]\nmysqlx=0\nlower_case_table_names=1\nmax_connections=9\n";
        let both = "preflight-options-foreign my.cnf: mysqlx 0; my.cnf: lower_case_table_names 1";
        assert_eq!(found(mysql_only, None, false).as_deref(), Some(both));
        // The file that `mysql-common` installs without MariaDB.
        let fallback = "!includedir /etc/mysql/conf.d/\n";
        assert_eq!(found("", Some(fallback), true).as_deref(), Some("preflight-options-unread -"));
        assert_eq!(found(centos, Some(fallback), false), None);
        let socket = format!("!includedir {OPTIONS_DIR}/\n[mysqld]\nsocket = /tmp/mysql.sock\n");
        assert_eq!(
            found("", Some(&socket), false).as_deref(),
            Some("preflight-options-foreign debian.cnf: socket /tmp/mysql.sock")
        );
    }
}
