//! The limit of open files, for processes that keep a connection to every host.

use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

/// The maximum that macOS allows.
const MAX_OPEN_FILES: u64 = 10_240;

/// Raises this process's soft limit, which is usually 1,024 on Linux and 256 on macOS.
pub fn raise_limit() {
    let Rlimit { current, maximum } = getrlimit(Resource::Nofile);
    let wanted = maximum.map_or(MAX_OPEN_FILES, |maximum| maximum.min(MAX_OPEN_FILES));
    if current.is_some_and(|current| current < wanted) {
        // If this fails, a connection that exceeds the limit reports the cause.
        let _ = setrlimit(Resource::Nofile, Rlimit { current: Some(wanted), maximum });
    }
}
