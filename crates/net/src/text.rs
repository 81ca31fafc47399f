//! Sanitizes text from other programs and servers for display.

/// The maximum number of characters that are displayed.
pub const MAX_LINE_CHARS: usize = 300;

/// Converts a program's output to one short line without control characters. It is truncated because database clients
/// print the failed statement with all its data.
pub fn sanitize_line(text: &str) -> String {
    let plain: String =
        text.trim().chars().map(|c| if c.is_control() { ' ' } else { c }).take(MAX_LINE_CHARS).collect();
    if text.trim().chars().nth(MAX_LINE_CHARS).is_some() { plain + "…" } else { plain }
}
