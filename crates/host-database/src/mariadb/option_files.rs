//! Parses the option files and their includes as a server would. Before a server is installed, no other tool can report
//! which file sets an option.

use std::fs;
use std::path::{Path, PathBuf};

use super::options::normalize_name;

/// The server's own limit for nested `!include` directives.
const MAX_INCLUDE_DEPTH: usize = 10;
/// The groups that a server reads. Each may have a version suffix.
const GROUPS: [&str; 6] = ["client-server", "galera", "mariadb", "mariadbd", "mysqld", "server"];

/// A server option, and the file that sets it.
#[derive(Debug, PartialEq, Eq)]
pub struct OptionEntry {
    pub file: PathBuf,
    /// Normalized: with underscores, and without `loose_`.
    pub name: String,
    /// Empty for an option without a value.
    pub value: String,
}

/// The contents of the option files and their includes, in the order in which the server reads them.
#[derive(Debug, Default)]
pub struct OptionFiles {
    options: Vec<OptionEntry>,
    directories: Vec<PathBuf>,
    /// Groups of additional servers, such as `mysqld.shop` or `mysqld2`, with their file.
    pub other_server_groups: Vec<(PathBuf, String)>,
}

impl OptionFiles {
    pub fn read(files: &[PathBuf]) -> Self {
        let mut all = Self::default();
        files.iter().for_each(|file| all.follow(file, MAX_INCLUDE_DEPTH));
        all
    }

    pub fn all(&self) -> &[OptionEntry] {
        &self.options
    }

    /// The last occurrence of an option, which takes effect.
    pub fn last(&self, name: &str) -> Option<&OptionEntry> {
        self.options.iter().rfind(|option| option.name == name)
    }

    /// Whether a file in this directory would be read.
    pub fn includes(&self, directory: &Path) -> bool {
        self.directories.iter().any(|d| d == directory)
    }

    fn follow(&mut self, file: &Path, depth: usize) {
        // Comments may be in any encoding.
        let (Some(remaining_depth), Ok(bytes)) = (depth.checked_sub(1), fs::read(file)) else { return };
        let mut in_server_group = false;
        for line in String::from_utf8_lossy(&bytes).lines().map(str::trim) {
            if let Some(directory) = line.strip_prefix("!includedir") {
                self.directories.push(directory.trim().into());
                let entries = fs::read_dir(directory.trim()).into_iter().flatten().flatten().map(|e| e.path());
                let mut files: Vec<_> = entries.filter(|p| p.extension().is_some_and(|e| e == "cnf")).collect();
                files.sort();
                files.iter().for_each(|file| self.follow(file, remaining_depth));
            } else if let Some(other) = line.strip_prefix("!include") {
                self.follow(Path::new(other.trim()), remaining_depth);
            } else if let Some((group, _)) = line.strip_prefix('[').and_then(|rest| rest.split_once(']')) {
                let group = group.trim().to_ascii_lowercase();
                in_server_group = is_server_group(&group);
                self.other_server_groups.extend(is_other_server_group(&group).then(|| (file.to_owned(), group)));
            } else if in_server_group && line.starts_with(|c: char| c.is_ascii_alphabetic()) {
                let (name, value) = line.split_once('=').unwrap_or((bare_value(line), ""));
                let name = normalize_name(name);
                self.options.push(OptionEntry {
                    file: file.to_owned(),
                    name,
                    value: bare_value(value.trim()).to_owned(),
                });
            }
        }
    }
}

fn is_server_group(group: &str) -> bool {
    // Versions below 10 are MySQL's.
    let is_mariadb =
        |version: &str| version.split('.').next().and_then(|major| major.parse().ok()).is_some_and(|m: u32| m >= 10);
    GROUPS.contains(&group.rsplit_once('-').filter(|(_, version)| is_mariadb(version)).map_or(group, |(name, _)| name))
}

/// Whether this is an instance's group for `mariadb@.service`, `mysqld@.service` or `mysqld_multi`.
fn is_other_server_group(group: &str) -> bool {
    let suffix = |name: &&str| group.strip_prefix(name);
    GROUPS.iter().filter_map(suffix).any(|rest| rest.starts_with(|c: char| c == '.' || c == '@' || c.is_ascii_digit()))
}

/// Strips a value's quotes or trailing comment.
fn bare_value(value: &str) -> &str {
    let quoted = ['"', '\''].into_iter().find_map(|quote| value.strip_prefix(quote)?.split_once(quote));
    quoted.or_else(|| value.split_once('#')).map_or(value, |(value, _)| value.trim())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_value_in_a_server_group_wins() {
        let root = tempfile::tempdir().unwrap();
        let (top, directory) = (root.path().join("my.cnf"), root.path().join("my.cnf.d"));
        fs::create_dir(&directory).unwrap();
        let text =
            format!("[mysqld]\r\ndatadir=/first\r\n!includedir {}/\r\n!include {}", directory.display(), top.display());
        fs::write(&top, text).unwrap();
        let last =
            |name: &str| OptionFiles::read(std::slice::from_ref(&top)).last(name).map(|option| option.value.clone());
        assert_eq!(last("datadir").as_deref(), Some("/first"), "a recursive include terminates");
        fs::write(&top, format!("[mysqld]\ndatadir=/first\n!includedir {}/", directory.display())).unwrap();

        fs::write(
            directory.join("a.cnf"),
            b"# \xca\xfd\xbe\xdd\n[MariaDB-10.11]\nloose-datadir = \"/data/my sql\" # here\n",
        )
        .unwrap();
        fs::write(
            directory.join("b.cnf"),
            "[mysqld_safe]\ndatadir=/no\n[mysqld.other]\ndatadir=/no\n[mysqld-5.7]\ndatadir=/no\n[server]\n#datadir=/no\nskip-networking # so\n",
        )
        .unwrap();
        fs::write(directory.join("c.cnf.old"), "[mysqld]\ndatadir=/no\n").unwrap();
        let parsed = OptionFiles::read(std::slice::from_ref(&top));
        let option =
            OptionEntry { file: directory.join("a.cnf"), name: "datadir".to_owned(), value: "/data/my sql".to_owned() };
        assert_eq!(parsed.last("datadir"), Some(&option));
        assert!(parsed.includes(&directory) && !parsed.includes(root.path()));
        assert_eq!(parsed.other_server_groups, [(directory.join("b.cnf"), "mysqld.other".to_owned())]);
        assert_eq!((last("socket"), last("skip_networking").as_deref()), (None, Some("")));
    }
}
