//! Validation of names: syntax and uniqueness.

use std::collections::BTreeMap;
use std::net::IpAddr;

use super::Findings;
use crate::codes;
use crate::problem::Code;
use crate::types::{FileWarning, OWN_SCHEMA, SYSTEM_SCHEMAS};
use crate::typos::character::{has_lost_characters, is_invisible};
use crate::yaml::At;

/// MariaDB's limits for identifiers and account names, in characters.
pub(super) const MAX_SCHEMA_CHARS: usize = 64;
pub(super) const MAX_USER_CHARS: usize = 80;
/// Names that MariaDB or Quorate reserves.
pub(super) const RESERVED_SCHEMAS: [&str; 6] = {
    let [a, b, c, d] = SYSTEM_SCHEMAS;
    [a, b, c, d, "test", OWN_SCHEMA]
};
pub(super) const SYSTEM_USERS: [&str; 8] =
    ["root", "mysql", "mariadb", "public", "quorate", "quorate-maxscale", "quorate-installer", "quorate_checksum"];

/// A DNS label (RFC 1123, in lower case): names of hosts end up in host names, certificates and file names.
pub(super) fn is_label(name: &str) -> bool {
    (1..=63).contains(&name.len())
        && name.bytes().all(|b| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'-')
        && !name.starts_with('-')
        && !name.ends_with('-')
}

/// Dot-separated labels, at most 253 bytes (RFC 1035).
pub(super) fn is_dns_name(name: &str) -> bool {
    name.len() <= 253 && name.split('.').all(is_label)
}

/// Refuses a name that is not a DNS label. `what` is a keyword that the messages translate.
pub(super) fn check_label(what: &str, name: &At<String>, found: &mut Findings) {
    if !is_label(&name.value) {
        found.add(codes::BAD_NAME.at(name.span).arg("what", what).arg("name", &name.value));
    }
}

/// Whether the name is `localhost` or another standard entry of `/etc/hosts`.
pub(super) fn is_local(name: &str) -> bool {
    const LOCAL: [&str; 7] =
        ["localhost", "localhost4", "localhost6", "ip6-localhost", "ip6-loopback", "ip6-allnodes", "ip6-allrouters"];
    LOCAL.contains(&name.split('.').next().unwrap_or_default()) || name.ends_with(".localhost")
}

pub(super) fn check_dns_name(name: &At<String>, found: &mut Findings) {
    // An address in place of a name would otherwise pass: its octets are labels.
    if !is_dns_name(&name.value) || name.value.parse::<IpAddr>().is_ok() {
        found.add(codes::BAD_DNS_NAME.at(name.span).arg("name", &name.value));
    }
}

/// Refuses a value that is neither a DNS name nor an IP address.
pub(super) fn check_server(name: &At<String>, found: &mut Findings) {
    if name.value.parse::<IpAddr>().is_ok() {
        return;
    }
    if !is_dns_name(&name.value) {
        found.add(codes::BAD_SERVER.at(name.span).arg("value", &name.value));
    } else if name.value.bytes().all(|b| b.is_ascii_digit() || b == b'.') {
        found.warnings.push(FileWarning::InvalidIpAddress(name.value.clone()));
    }
}

const MAX_FILE_NAME_BYTES: usize = 255;

/// Whether MariaDB accepts a name for a schema, a table or an account. A quoted name may contain any character of the
/// Basic Multilingual Plane, but no trailing space. MariaDB also accepts control characters; they are refused here
/// because they obscure the name.
///
/// Schemas and tables are stored as files, in whose names most characters other than ASCII letters and digits take five
/// bytes.
pub fn is_database_name(name: &str, max: usize) -> bool {
    let plain = |c: char| c.is_ascii_alphanumeric() || c == '_';
    let file_name_bytes: usize = name.chars().map(|c| if plain(c) { 1 } else { 5 }).sum();
    (1..=max).contains(&name.chars().count())
        && file_name_bytes <= MAX_FILE_NAME_BYTES
        && name.chars().all(|c| !c.is_control() && u32::from(c) <= 0xffff)
        && !name.ends_with(' ')
        // MariaDB's prefix for legacy names that are not encoded.
        && !name.starts_with("#mysql50#")
}

/// Whether a character is invisible or looks like an ordinary space, so that a name differs from how it looks.
fn is_deceptive(c: char) -> bool {
    is_invisible(c) || (c.is_whitespace() && c != ' ')
}

/// Refuses a name that MariaDB rejects, or that a person would mistake for another one.
pub(super) fn check_database_name(code: Code, name: &At<String>, max: usize, found: &mut Findings) {
    if has_lost_characters(&name.value) {
        found.add(codes::LOST_CHARACTERS.at(name.span).arg("name", &name.value));
    } else if !is_database_name(&name.value, max) || name.value.chars().any(is_deceptive) {
        found.add(code.at(name.span).arg("name", &name.value));
    }
}

pub(super) fn check_unique<'a>(what: &str, names: impl IntoIterator<Item = &'a At<String>>, found: &mut Findings) {
    let mut first: BTreeMap<&str, &At<String>> = BTreeMap::new();
    for name in names {
        if let Some(earlier) = first.get(name.value.as_str()) {
            let finding = codes::DUPLICATE_NAME.at(name.span).related(earlier.span, &earlier.value);
            found.add(finding.arg("what", what).arg("name", &name.value).arg("line", earlier.span.line));
        } else {
            first.insert(&name.value, name);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::is_database_name;

    /// Each name was tested on MariaDB 10.11.
    #[test]
    fn database_names_follow_mariadb_rules() {
        let long = |text: &str, count| text.repeat(count);
        for name in
            ["web-shop", "商店", "a.b", "a/b", "a b", "1e5", "-x", "a'b", "a`b", &long("x", 64), &long("商", 51)]
        {
            assert!(is_database_name(name, 64), "{name}");
        }
        for name in ["", "a ", "😀", "#mysql50#x", "a\tb", "a\nb", &long("x", 65), &long("商", 64)] {
            assert!(!is_database_name(name, 64), "{name}");
        }
    }
}
