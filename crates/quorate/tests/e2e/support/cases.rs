//! Selects the cases of a test. A suite runs all of them; the core set always runs the same first few.

/// Whether all cases run, including the long ones.
pub fn is_full_suite() -> bool {
    std::env::var_os("QUORATE_PROOF").is_some()
}

/// All cases in a suite, and the first `core` otherwise. List the most important case first.
pub fn cases<T>(all: impl IntoIterator<Item = T>, core: usize) -> Vec<T> {
    all.into_iter().take(if is_full_suite() { usize::MAX } else { core }).collect()
}
