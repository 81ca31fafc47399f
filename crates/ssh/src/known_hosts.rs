//! Parses a known_hosts file as OpenSSH does (sshd(8), "SSH_KNOWN_HOSTS FILE FORMAT"), and matches host keys against
//! it. No I/O.
//!
//! Unlike OpenSSH, this parser does not skip malformed lines. Such a line may pin or revoke a key, so a host that it
//! may refer to is never treated as new.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use hmac::{Hmac, KeyInit, Mac};
use russh::keys::{Algorithm, PublicKey};
use sha1::Sha1;

use crate::host_key::HostKey;

/// The entries of one file, in its order.
#[derive(Debug, Default)]
pub(crate) struct KnownHosts {
    entries: Vec<Entry>,
    text: String,
}

#[derive(Debug)]
struct Entry {
    /// Starts at 1.
    line: usize,
    text: String,
    marker: Marker,
    names: Names,
    /// `None` if it is missing or malformed.
    key: Option<PublicKey>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Marker {
    /// A plain host key.
    None,
    /// A CA key. Host certificates are never requested, and the CA key itself is not a host key.
    CertAuthority,
    Revoked,
    Unknown,
}

#[derive(Debug)]
enum Names {
    Patterns(String),
    Hashed { salt: Vec<u8>, hash: Vec<u8> },
    Malformed,
}

/// The result of looking up a host's key.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum KeyMatch<'a> {
    Known,
    /// No entry matches the host.
    New,
    /// Other keys are pinned for the host, on these lines.
    Changed(Vec<(usize, &'a PublicKey)>),
    /// The key is revoked on this line.
    Revoked(usize),
    /// A malformed line that may refer to the host.
    Malformed(usize),
}

impl KnownHosts {
    pub(crate) fn parse(text: &str) -> Self {
        let mut known = Self::default();
        known.update(text);
        known
    }

    /// Parses only the appended lines if possible. Each new host appends one, so parsing everything would be quadratic.
    pub(crate) fn update(&mut self, text: &str) {
        if !(self.text.ends_with('\n') && text.starts_with(&self.text)) {
            *self = Self::default();
        }
        let new = text.lines().enumerate().skip(self.text.lines().count());
        self.entries.extend(new.filter_map(|(at, line)| Entry::parse(at + 1, line)));
        text.clone_into(&mut self.text);
    }

    /// Looks up an offered key. `location` is the address, or `[address]:port` where the port is not 22.
    pub(crate) fn match_key(&self, location: &str, offered: &PublicKey) -> KeyMatch<'_> {
        let same = |key: &PublicKey| key.key_data() == offered.key_data();
        for entry in self.entries.iter().filter(|e| matches!(e.marker, Marker::Revoked | Marker::Unknown)) {
            match &entry.key {
                Some(key) if entry.marker == Marker::Revoked => {
                    let revoked = same(key) && entry.names.matches(location) != Some(false);
                    if revoked {
                        return KeyMatch::Revoked(entry.line);
                    }
                }
                _ if entry.may_refer_to(location) => return KeyMatch::Malformed(entry.line),
                _ => {}
            }
        }
        let pinned: Vec<_> = self.pinned(location).collect();
        if pinned.iter().any(|(_, key)| same(key)) {
            return KeyMatch::Known;
        }
        if !pinned.is_empty() {
            return KeyMatch::Changed(pinned);
        }
        let malformed =
            self.entries.iter().find(|e| e.marker == Marker::None && e.is_malformed() && e.may_refer_to(location));
        malformed.map_or(KeyMatch::New, |entry| KeyMatch::Malformed(entry.line))
    }

    /// The algorithms of the keys that are pinned for a host.
    pub(crate) fn algorithms(&self, location: &str) -> Vec<Algorithm> {
        self.pinned(location).map(|(_, key)| key.algorithm()).collect()
    }

    /// The locations and keys of the lines whose comment is this host name, as Quorate writes them.
    pub(crate) fn entries_with_label(&self, host: &str) -> impl Iterator<Item = (&str, &PublicKey)> {
        self.entries.iter().filter(|entry| entry.marker == Marker::None).filter_map(move |entry| {
            let [location, _, _, label] = fields(&entry.text)?;
            label.eq_ignore_ascii_case(host).then_some((location, entry.key.as_ref()?))
        })
    }

    /// Whether this key is pinned for the same host name at another address.
    pub(crate) fn has_moved(&self, offered: &HostKey) -> bool {
        let address = offered.address.to_string();
        self.entries_with_label(&offered.host).any(|(location, key)| {
            key.key_data() == offered.key.key_data()
                && location.trim_start_matches('[').split(']').next() != Some(address.as_str())
        })
    }

    /// The line numbers of all malformed entries.
    pub(crate) fn malformed_lines(&self) -> impl Iterator<Item = usize> {
        self.entries.iter().filter(|e| e.is_malformed()).map(|e| e.line)
    }

    fn pinned(&self, location: &str) -> impl Iterator<Item = (usize, &PublicKey)> {
        let host_keys = self.entries.iter().filter(|e| e.marker == Marker::None);
        host_keys
            .filter(move |e| e.names.matches(location) == Some(true))
            .filter_map(|e| Some((e.line, e.key.as_ref()?)))
    }
}

impl Entry {
    /// `None` for comments and blank lines.
    fn parse(line: usize, text: &str) -> Option<Self> {
        // Concatenated files contain byte order marks in the middle, and pasted lines contain invisible characters.
        let text = text.replace(|c| matches!(c, '\u{feff}' | '\u{200b}'..='\u{200f}' | '\u{2060}'), "");
        let text = text.trim_matches(BLANK);
        if text.is_empty() || text.starts_with('#') {
            return None;
        }
        let (first, rest) = split_field(text);
        let (marker, (names, rest)) = match first {
            "@cert-authority" => (Marker::CertAuthority, split_field(rest)),
            "@revoked" => (Marker::Revoked, split_field(rest)),
            _ if first.starts_with('@') => (Marker::Unknown, split_field(rest)),
            _ => (Marker::None, (first, rest)),
        };
        let (kind, rest) = split_field(rest);
        let key = PublicKey::from_openssh(&format!("{kind} {}", split_field(rest).0)).ok();
        Some(Self { line, text: text.to_lowercase(), marker, names: Names::parse(names), key })
    }

    fn is_malformed(&self) -> bool {
        self.key.is_none() || self.marker == Marker::Unknown || matches!(self.names, Names::Malformed)
    }

    /// Whether a malformed line may refer to `location`. Its fields may be split incorrectly, so any occurrence counts.
    fn may_refer_to(&self, location: &str) -> bool {
        self.names.matches(location) != Some(false) || self.text.contains(location)
    }
}

impl Names {
    fn parse(text: &str) -> Self {
        let Some(hashed) = text.strip_prefix('|') else { return Self::Patterns(text.to_lowercase()) };
        let parts = hashed.strip_prefix("1|").and_then(|parts| parts.split_once('|'));
        let decoded = parts.and_then(|(salt, hash)| Some((STANDARD.decode(salt).ok()?, STANDARD.decode(hash).ok()?)));
        match decoded {
            Some((salt, hash)) if hash.len() == 20 => Self::Hashed { salt, hash },
            _ => Self::Malformed,
        }
    }

    /// Whether the names match a location; `None` if they are malformed.
    fn matches(&self, location: &str) -> Option<bool> {
        match self {
            Self::Malformed => None,
            Self::Hashed { salt, hash } => {
                let mac = Hmac::<Sha1>::new_from_slice(salt).ok()?;
                Some(mac.chain_update(location).verify_slice(hash).is_ok())
            }
            Self::Patterns(patterns) => {
                let (negated, positive): (Vec<_>, Vec<_>) = patterns.split(',').partition(|p| p.starts_with('!'));
                let negated = negated.iter().filter_map(|p| p.strip_prefix('!')).any(|p| matches_glob(p, location));
                Some(!negated && positive.iter().any(|p| matches_glob(p, location)))
            }
        }
    }
}

/// The location, the key type, the key and the comment.
fn fields(line: &str) -> Option<[&str; 4]> {
    line.split_whitespace().collect::<Vec<_>>().try_into().ok()
}

/// See [`crate::Trust::relabel_pin`]. Nothing changes until a key is pinned at the new location.
pub(crate) fn relabel(text: &str, location: &str, former_name: &str, name: &str) -> String {
    let keys: Vec<_> = text.lines().filter_map(fields).filter(|line| line[0] == location).map(|line| line[2]).collect();
    let rewrite = |line: &str| match fields(line) {
        Some([line_location, kind, key, label]) if label == former_name && keys.contains(&key) => {
            (line_location == location).then(|| format!("{line_location} {kind} {key} {name}\n"))
        }
        _ => Some(format!("{line}\n")),
    };
    text.lines().filter_map(rewrite).collect()
}

const BLANK: [char; 2] = [' ', '\t'];

/// Splits off the first whitespace-separated field, and returns it with the rest.
fn split_field(text: &str) -> (&str, &str) {
    let (field, rest) = text.split_once(BLANK).unwrap_or((text, ""));
    (field, rest.trim_start_matches(BLANK))
}

/// `*` stands for any characters, `?` for one.
fn matches_glob(pattern: &str, text: &str) -> bool {
    let (pattern, text) = (pattern.as_bytes(), text.as_bytes());
    let (mut p, mut t) = (0, 0);
    // The position of the last `*` in the pattern, and the end of its match in the text.
    let mut star: Option<(usize, usize)> = None;
    while t < text.len() {
        match (pattern.get(p), star) {
            (Some(b'*'), _) => {
                star = Some((p, t));
                p += 1;
            }
            (Some(c), _) if *c == b'?' || text.get(t) == Some(c) => (p, t) = (p + 1, t + 1),
            (_, Some((at, end))) => {
                star = Some((at, end + 1));
                (p, t) = (at + 1, end + 1);
            }
            _ => return false,
        }
    }
    pattern.iter().skip(p).all(|c| *c == b'*')
}

#[cfg(test)]
#[path = "known_hosts_tests.rs"]
mod tests;
