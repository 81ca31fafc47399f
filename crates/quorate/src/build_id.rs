//! This binary's build ID, which the host binaries of other architectures must share.

use ssh::{BuildId, HostBinarySearch};

/// `build/build_id.rs` derives the ID from the sources.
pub const ID: &str = env!("QUORATE_EMBEDDED_BUILD_ID");
/// The output of `--version`, after the program's name.
pub const VERSION: &str = concat!(env!("CARGO_PKG_VERSION"), " (build ", env!("QUORATE_EMBEDDED_BUILD_ID"), ")");
/// Identifies the binary without running it. `scripts/package` also reads this marker.
const MARKER: &str = concat!("quorate-build-id=", env!("QUORATE_EMBEDDED_BUILD_ID"), ";");

/// The settings for a workflow that connects to hosts.
pub fn settings() -> ops::Settings {
    // The optimiser must keep the marker in one piece.
    let build_id = BuildId::from_marker(std::hint::black_box(MARKER));
    let host_binaries = build_id.map(HostBinarySearch::from_environment);
    ops::Settings { host_binaries, ..ops::Settings::from_environment() }
}
