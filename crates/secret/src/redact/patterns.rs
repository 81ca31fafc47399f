//! Finds secrets by their context, without knowing their values.

use std::ops::Range;

/// A name that contains one of these, ignoring case and punctuation, is sensitive.
const SENSITIVE_WORDS: [&str; 12] = [
    "password",
    "passwd",
    "passphrase",
    "secret",
    "token",
    "credential",
    "apikey",
    "accesskey",
    "privatekey",
    "keydata",
    "authorization",
    "cookie",
];
/// Sensitive only as the last part of a name, because they also occur inside harmless words.
const SENSITIVE_SUFFIXES: [&str; 6] = ["pass", "pwd", "auth", "requirepass", "masterauth", "salt"];
/// Names of secrets in the query of a URL, such as a webhook's.
const SENSITIVE_QUERY_PARAMETERS: [&str; 4] = ["key", "sig", "sign", "signature"];
/// A name that ends with one of these refers to the location of a secret.
const LOCATION_SUFFIXES: [&str; 4] = ["file", "path", "dir", "from"];
/// A path that ends with one of these is the location of an error, as in `templates/secret.yaml: line 3`.
const FILE_EXTENSIONS: [&str; 3] = [".yaml", ".yml", ".tpl"];
/// Values that are not secrets, as in `using password: YES`.
const HARMLESS_VALUES: [&str; 6] = ["yes", "no", "true", "false", "null", "none"];
/// Lowercase prefixes after which the next word or quoted string is a secret. YAML reads an unquoted `*password` as an
/// anchor's name.
const SECRET_PREFIXES: [&str; 6] =
    ["bearer ", "identified by password ", "identified by ", "password(", "age-secret-key-", "unknown anchor "];
/// What follows the password in a DSN of Go's MySQL driver.
const DSN_NETWORKS: [&str; 4] = ["@tcp(", "@tcp4(", "@tcp6(", "@unix("];
/// The names of programs that take a password as `-pPASSWORD` begin with one of these.
const DATABASE_CLIENTS: [&str; 3] = ["mysql", "mariadb", "mariabackup"];
/// The line count of the largest RSA keys, with room for interleaved log lines.
const MAX_KEY_LINES: usize = 400;

/// Whether a variable, option or field of this name probably holds a secret.
pub fn is_sensitive_name(name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    let letters = name.replace(['_', '-', '.'], "");
    let last = name.rsplit(['_', '-', '.']).next().unwrap_or_default();
    let is_key = last == "key" && name != "key";
    let sensitive =
        is_key || SENSITIVE_SUFFIXES.contains(&last) || SENSITIVE_WORDS.iter().any(|word| letters.contains(word));
    sensitive && !LOCATION_SUFFIXES.iter().any(|suffix| letters.ends_with(suffix))
}

/// The secrets in one line, except private keys.
pub(super) fn find(line: &str) -> Vec<Range<usize>> {
    let mut found = assignments(line);
    found.extend(line.match_indices("://").filter_map(|(at, _)| userinfo(line, at + 3)));
    let networks = DSN_NETWORKS.iter().flat_map(|network| line.match_indices(network));
    found.extend(networks.filter_map(|(at, _)| dsn_password(line, at)));
    found.extend(client_passwords(line));
    let lower = line.to_ascii_lowercase();
    for prefix in SECRET_PREFIXES {
        let starts = lower.match_indices(prefix).map(|(at, _)| at + prefix.len());
        found.extend(starts.map(|start| value_range(line, start, char::is_whitespace)));
    }
    // JSON Web Tokens, such as those of Kubernetes service accounts.
    let tokens = line.match_indices("eyJ").map(|(at, _)| range_until(line, at, |c| !is_name_char(c)));
    found.extend(tokens.filter(|range| line[range.clone()].matches('.').count() >= 2));
    for word in ["密码", "口令"] {
        let rests = line.match_indices(word).map(|(at, _)| &line[at + word.len()..]);
        let values = rests.filter_map(|rest| rest.strip_prefix([':', '：', '='])).map(str::trim_start);
        found.extend(values.map(|rest| value_range(line, line.len() - rest.len(), char::is_whitespace)));
    }
    found
}

fn is_name_char(c: char) -> bool {
    c.is_ascii_alphanumeric() || matches!(c, '_' | '-' | '.')
}

fn range_until(line: &str, start: usize, ends: impl Fn(char) -> bool) -> Range<usize> {
    start..line[start..].find(ends).map_or(line.len(), |length| start + length)
}

/// The secret values in `name=value`, `name: value`, `"name":"value"` and `--name value`.
fn assignments(line: &str) -> Vec<Range<usize>> {
    let (mut found, mut at) = (Vec::new(), 0);
    while let Some(skipped) = line[at..].find(is_name_char) {
        let name = range_until(line, at + skipped, |c| !is_name_char(c));
        at = name.end;
        found.extend(assigned_value(line, name));
    }
    found
}

fn assigned_value(line: &str, range: Range<usize>) -> Option<Range<usize>> {
    let (name, after) = (&line[range.clone()], &line[range.end..]);
    let unquoted = after.trim_start_matches(['"', '\'', '\\']);
    let separated = unquoted.trim_start();
    let rest = match separated.strip_prefix("=>").or_else(|| separated.strip_prefix([':', '='])) {
        Some(rest) => rest,
        None if name.starts_with("--") && after.starts_with(' ') && !separated.starts_with("--") => after,
        None => return None,
    };
    let in_query = line[..range.start].ends_with(['?', '&']);
    let is_file =
        line[..range.start].ends_with('/') && FILE_EXTENSIONS.iter().any(|extension| name.ends_with(extension));
    if is_file
        || separated.starts_with("::")
        || !(is_sensitive_name(name) || (in_query && SENSITIVE_QUERY_PARAMETERS.contains(&name)))
    {
        return None;
    }
    let start = line.len() - rest.trim_start().len();
    let first_word = &line[range_until(line, start, |c| c.is_whitespace() || ",)}".contains(c))];
    if HARMLESS_VALUES.iter().any(|word| first_word.eq_ignore_ascii_case(word)) {
        return None;
    }
    let is_header = ["authorization", "cookie"].iter().any(|header| name.to_ascii_lowercase().ends_with(header));
    Some(if in_query {
        value_range(line, start, |c| c.is_whitespace() || "&\"".contains(c))
    } else if unquoted.len() < after.len() && !line[start..].starts_with('[') {
        value_range(line, start, |c| ",}".contains(c))
    } else if !is_header && (after.starts_with('=') || name.starts_with("--")) {
        value_range(line, start, char::is_whitespace)
    } else {
        // Headers, YAML and INI files allow spaces in an unquoted value.
        value_range(line, start, |_| false)
    })
}

/// The contents of the quoted string at `start`, or else the text up to the first character that `ends` it.
fn value_range(line: &str, start: usize, ends: impl Fn(char) -> bool) -> Range<usize> {
    let rest = &line[start..];
    // Inside another string, the quotes are escaped.
    let depth = rest.len() - rest.trim_start_matches('\\').len();
    let Some(quote) = rest[depth..].chars().next().filter(|c| ['"', '\''].contains(c)) else {
        return range_until(line, start, ends);
    };
    let start = start + depth + 1;
    let closes = |at: &usize| {
        let before = &line[start..*at];
        (before.len() - before.trim_end_matches('\\').len()) % (2 * depth + 2) == depth
    };
    let end = line[start..].match_indices(quote).map(|(at, _)| start + at).find(closes);
    start..end.map_or(line.len(), |end| end - depth)
}

/// The password in `scheme://user:password@host`, or the token in `scheme://token@host`.
fn userinfo(line: &str, start: usize) -> Option<Range<usize>> {
    let url = &line[range_until(line, start, |c| c.is_whitespace() || c == '"')];
    let (credentials, host) = url.rsplit_once('@')?;
    let (user, password) = credentials.split_once(':').unwrap_or((credentials, credentials));
    let has_port = password.split_once('/').is_some_and(|(port, _)| port.parse::<u16>().is_ok());
    let end = start + credentials.len();
    (!user.contains('/') && !has_port && !host.starts_with("sha256:")).then(|| end - password.len()..end)
}

/// The password in `user:password@tcp(host)/schema`, which ends at `end`.
fn dsn_password(line: &str, end: usize) -> Option<Range<usize>> {
    let word = line[..end].rsplit(char::is_whitespace).next()?;
    // A quote usually begins the DSN, but may also be a part of the password.
    [word.rsplit(['"', '\'']).next()?, word].into_iter().find_map(|dsn| {
        let follows_user = |at: &usize| dsn[..*at].ends_with(is_name_char) && !dsn[*at..].starts_with("://");
        let colon = dsn.match_indices(':').map(|(at, _)| at).find(follows_user)?;
        Some(end - dsn.len() + colon + 1..end)
    })
}

/// The passwords in `mysql -pPASSWORD` and `["mysql", "-pPASSWORD"]`. Other programs use `-p` for harmless values.
fn client_passwords(line: &str) -> Vec<Range<usize>> {
    let is_client = |word: &str| {
        DATABASE_CLIENTS.iter().any(|name| word.starts_with(name))
            && !word.contains('.')
            && !["mysqld", "mariadbd"].contains(&word)
    };
    let follows_client = |at: usize| line[..at].split(|c| !is_name_char(c)).any(is_client);
    let password = |at: usize| match line[..at].chars().next_back()? {
        quote @ ('"' | '\'') => Some(range_until(line, at + 2, |c| c == quote)),
        ' ' | '\t' => Some(value_range(line, at + 2, char::is_whitespace)),
        _ => None,
    };
    line.match_indices("-p").filter_map(|(at, _)| password(at).filter(|_| follows_client(at))).collect()
}

/// Finds private keys in consecutive lines, each of which may have a log prefix.
#[derive(Default)]
pub(super) struct KeyBlocks {
    /// How many more lines may belong to the current key.
    remaining: usize,
}

impl KeyBlocks {
    pub fn find(&mut self, line: &str) -> Option<Range<usize>> {
        let marks_key = line.contains("PRIVATE KEY");
        if let Some(start) = line.find("-----BEGIN").filter(|_| marks_key) {
            let is_closed = line.rfind("-----END") > line.rfind("-----BEGIN");
            self.remaining = if is_closed { 0 } else { MAX_KEY_LINES };
            return Some(start..line.rfind("-----").filter(|_| is_closed).map_or(line.len(), |at| at + 5));
        }
        if marks_key && line.contains("-----END") {
            self.remaining = 0;
            return None;
        }
        let is_base64 = |c: char| c.is_ascii_alphanumeric() || "+/=".contains(c);
        // The line may be the last field of a JSON log entry.
        let content = line.trim_end_matches(|c| !is_base64(c));
        let start = content.trim_end_matches(is_base64).len();
        let word = &content[start..];
        // An excerpt of a log can begin inside a key. PEM has lines of 64 characters, and OpenSSH of 70.
        let is_full_line = [64, 70].contains(&word.len())
            && word.contains(|c: char| c.is_ascii_uppercase())
            && word.contains(|c: char| c.is_ascii_lowercase());
        let is_inside = self.remaining > 0;
        self.remaining = self.remaining.saturating_sub(1).max(usize::from(is_full_line));
        (is_full_line || (is_inside && (word.len() >= 8 || word.ends_with('=')))).then_some(start..content.len())
    }
}
