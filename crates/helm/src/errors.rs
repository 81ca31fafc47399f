//! Prepares the error output of Helm and kubectl for a message.

use std::collections::BTreeMap;

use secret::{Redactor, is_sensitive_name};
use serde_json::Value;

use crate::values::flatten;

/// Shorter values, such as a replica count, also match line numbers and ordinary words.
const MIN_SECRET_LENGTH: usize = 4;
const NEVER_SECRET: [&str; 4] = ["true", "false", "null", "none"];
/// A template that does not quote a value passes it to the YAML parser, which reports it without these characters.
const YAML_INDICATORS: [char; 9] = ['*', '&', '!', '{', '}', '[', ']', '"', '\''];
/// The start of a long error names the template or the object, and its end names the cause.
const EXCERPT_LENGTH: usize = 500;
/// The start of a hint that is dropped, because Quorate has no such flag.
const HELM_ADVICE: &str = "Use --debug flag";

/// The values that an error must not show.
#[derive(Default)]
pub struct Secrets(Redactor);

/// Helm reads every number as a float, and prints it as `12345678`, `1.2345678e+07` or `12,345,678`.
fn number_forms(number: f64) -> [String; 3] {
    let (plain, scientific) = (number.abs().to_string(), format!("{:e}", number.abs()));
    let mut grouped = number.abs().trunc().to_string();
    for at in (1..grouped.len()).rev().skip(2).step_by(3) {
        grouped.insert(at, ',');
    }
    [plain, scientific.split('e').next().unwrap_or_default().to_owned(), grouped]
}

impl Secrets {
    /// Marks the strings and numbers in `value`, whose key is `path`, for redaction. A short one is redacted only if
    /// its key suggests a secret.
    pub fn add(&mut self, path: &str, value: &Value) {
        let mut leaves = BTreeMap::new();
        flatten(path, value, &mut leaves);
        for (path, leaf) in leaves {
            let text = match leaf {
                Value::String(text) => text.clone(),
                Value::Number(number) => number.to_string(),
                _ => continue,
            };
            if is_sensitive_name(path.rsplit('.').next().unwrap_or_default()) {
                self.0.add(&text);
            }
            self.add_form(&text);
            for line in text.split(char::is_control) {
                self.add_form(line);
                self.add_form(line.trim().trim_matches(YAML_INDICATORS));
            }
            text.parse::<f64>().into_iter().flat_map(number_forms).for_each(|form| self.add_form(&form));
        }
    }

    fn add_form(&mut self, form: &str) {
        let form = form.trim();
        if form.len() >= MIN_SECRET_LENGTH && !NEVER_SECRET.iter().any(|word| form.eq_ignore_ascii_case(word)) {
            self.0.add(form);
        }
    }

    /// The error in a program's output as one line, without secrets, preceding warnings and Helm's advice.
    pub fn redacted_excerpt(&self, stderr: &str) -> String {
        let start = stderr.lines().position(|line| line.starts_with("Error: ")).unwrap_or(0);
        let lines: Vec<_> = stderr.lines().skip(start).filter(|line| !line.starts_with(HELM_ADVICE)).collect();
        // Redact first: a secret would no longer match after the text is reflowed or truncated.
        let text = self.0.redact(&lines.join("\n"));
        let words = text.split(|c: char| c.is_whitespace() || c.is_control()).filter(|word| !word.is_empty());
        let line: Vec<char> = words.collect::<Vec<_>>().join(" ").chars().collect();
        if line.len() <= 2 * EXCERPT_LENGTH {
            return line.iter().collect();
        }
        line[..EXCERPT_LENGTH].iter().chain(&['…']).chain(&line[line.len() - EXCERPT_LENGTH..]).collect()
    }
}

#[cfg(test)]
mod tests {
    use secret::REDACTED;
    use serde_json::json;

    use super::*;

    /// The redacted excerpt, with `#` for each secret.
    fn redact(values: &Value, stderr: &str) -> String {
        let mut secrets = Secrets::default();
        secrets.add("values", values);
        secrets.redacted_excerpt(stderr).replace(REDACTED, "#")
    }

    #[test]
    fn secrets_are_redacted_in_every_form_that_helm_prints() {
        for (values, stderr, expected) in [
            (json!("a\"b\\c<d>&"), r#"got "a\"b\\c\u003cd\u003e\u0026""#, r##"got "#""##),
            (json!("line-one\nl-two"), "m: |-\n  line-one\n  l-two\n", "m: |- # #"),
            (json!("line-one\nl-two"), r"'line-one\nl-two' does not match", "'#' does not match"),
            (json!(12_345_678), "12345678 1.2345678e+07 1.2345678×10⁰⁷", "# #e+07 #×10⁰⁷"),
            (json!(482_913), "got 482,913, want 5; float64=482913", "got #, want 5; float64=#"),
            (json!(["hunter2", "hunter2-longer"]), "got hunter2-longer", "got #"),
            (json!("*Anch0r%rest"), "yaml: unknown anchor 'Anch0r' referenced", "yaml: unknown anchor '#' referenced"),
            (json!("{{tok3n}}"), r#"invalid map key: {"tok3n":nil}"#, r##"invalid map key: {"#":nil}"##),
            (json!({ "db": { "password": "abc" } }), "got abc", "got #"),
        ] {
            assert_eq!(redact(&values, stderr), expected);
        }
    }

    #[test]
    fn harmless_values_and_template_names_are_not_redacted() {
        let values = json!({ "replicas": 13, "mode": "on", "debug": "true", "tls": false, "name": "", "list": [] });
        for stderr in [
            "Error: YAML parse error on c/templates/secret.yaml: line 13: got true, want false",
            "Error: execution error at (c/templates/_passwords.tpl:13:3): no host name",
        ] {
            assert_eq!(redact(&values, stderr), stderr);
        }
    }

    #[test]
    fn the_error_is_shown_without_warnings_and_advice() {
        let warnings = "level=WARN msg=\"this chart is deprecated\"\n".repeat(50);
        let stderr = format!("{warnings}Error: a.yaml\n  nil pointer\n\nUse --debug flag to render out invalid YAML\n");
        assert_eq!(redact(&Value::Null, &stderr), "Error: a.yaml nil pointer");
        let long = redact(&Value::Null, &format!("Error: a.yaml {}cause", "word ".repeat(1000)));
        assert!(long.starts_with("Error: a.yaml") && long.ends_with("cause") && long.len() < 1100, "{long}");
    }
}
