//! Renders the components' templates.

use minijinja::syntax::SyntaxConfig;
use minijinja::{Environment, UndefinedBehavior, Value};

/// Renders a built-in template. Every template is snapshot-tested, so a failure is a bug. Instead of a panic, the error
/// becomes the content, which no engine accepts.
pub fn render(template: &str, context: Value) -> String {
    let mut environment = Environment::new();
    environment.set_undefined_behavior(UndefinedBehavior::Strict);
    // Block tags are on their own lines, and must leave no blank lines.
    match SyntaxConfig::builder().trim_blocks(true).lstrip_blocks(true).keep_trailing_newline(true).build() {
        Ok(syntax) => environment.set_syntax(syntax),
        Err(error) => return format!("invalid template syntax: {error:#}\n"),
    }
    environment
        .render_str(template, context)
        .unwrap_or_else(|error| format!("the template did not render: {error:#}\n"))
}
