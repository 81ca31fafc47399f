//! Arguments of the commands that an operator copies into a shell.

pub use wire::shell::quote;

/// The argument that selects a cluster file, unquoted; `None` for the default.
pub fn file_argument(file: &std::path::Path) -> Option<String> {
    match file.display().to_string() {
        name if name == "cluster.yaml" => None,
        // `-` alone is standard input. Any other name would be read as an option.
        name if name.starts_with('-') && name != "-" => Some(format!("./{name}")),
        name => Some(name),
    }
}
