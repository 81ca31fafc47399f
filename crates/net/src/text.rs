//! Sanitizes text from other programs and servers for display.

/// The longest that one line of a program's complaints is shown.
pub const LONGEST_LINE: usize = 300;

/// What a program said, fit for a terminal: one short line without control characters. Clients of a database show the
/// statement that failed, with all the data in it.
pub fn tame(text: &str) -> String {
    let plain: String = text.trim().chars().map(|c| if c.is_control() { ' ' } else { c }).take(LONGEST_LINE).collect();
    if text.trim().chars().nth(LONGEST_LINE).is_some() { plain + "…" } else { plain }
}
