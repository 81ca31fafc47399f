//! Checks how the cluster's names resolve on this host. A working address is useless if clients are sent elsewhere.

use std::collections::BTreeMap;
use std::fs;
use std::net::IpAddr;

use net::probes::ProbeResult;
use wire::Note;

/// Limits the missing names in a report: without Quorate's block in `/etc/hosts`, the name of every host is missing.
const MAX_REPORTED_NAMES: usize = 3;

pub fn probe_hosts_file(addresses: &BTreeMap<String, IpAddr>) -> ProbeResult {
    // A file that cannot be read resolves nothing.
    let bytes = fs::read(components::HOSTS_FILE).unwrap_or_default();
    find_mismatch(&String::from_utf8_lossy(&bytes), addresses).map_or_else(ProbeResult::passed, ProbeResult::failed)
}

/// Whether `/etc/hosts` has an entry for this name.
pub fn is_listed(name: &str) -> bool {
    has_entry(&String::from_utf8_lossy(&fs::read(components::HOSTS_FILE).unwrap_or_default()), name)
}

/// Parses only lines that contain the name: every agent calls this repeatedly, and the file has a line per host.
fn has_entry(text: &str, name: &str) -> bool {
    let text = text.to_ascii_lowercase();
    text.lines().any(|line| line.contains(name) && parse_hosts(line).contains_key(name))
}

/// Finds a wrong or missing entry. Checks every line with a name, because resolvers return all of its addresses.
fn find_mismatch(text: &str, addresses: &BTreeMap<String, IpAddr>) -> Option<Note> {
    let (known, mut missing) = (parse_hosts(text), Vec::new());
    for (name, wanted) in addresses {
        let lines = known.get(&name.to_ascii_lowercase()).into_iter().flatten();
        let lines: Vec<_> = lines.filter(|(found, _)| found.is_ipv4() == wanted.is_ipv4()).collect();
        if let Some((found, line)) = lines.iter().find(|(found, _)| found != wanted) {
            // If the correct line exists too, the wrong one is not Quorate's, and `apply` does not change it.
            let code = if lines.iter().any(|(found, _)| found == wanted) { "name-twice" } else { "name-astray" };
            return Some(
                Note::new(code).with("name", name).with("found", found).with("address", wanted).with("line", line),
            );
        }
        if lines.is_empty() {
            missing.push(name.as_str());
        }
    }
    if missing.len() > MAX_REPORTED_NAMES {
        missing.truncate(MAX_REPORTED_NAMES);
        missing.push("…");
    }
    (!missing.is_empty()).then(|| Note::new("names-missing").with("names", missing.join(", ")))
}

/// The addresses that hosts(5) gives to each name, with the numbers of their lines.
fn parse_hosts(text: &str) -> BTreeMap<String, Vec<(IpAddr, usize)>> {
    let mut known = BTreeMap::<_, Vec<_>>::new();
    for (line, number) in text.lines().zip(1..) {
        let mut words = line.split('#').next().unwrap_or_default().split_whitespace();
        let Some(Ok(address)) = words.next().map(str::parse) else { continue };
        for name in words {
            known.entry(name.to_ascii_lowercase()).or_default().push((address, number));
        }
    }
    known
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_is_listed_only_as_a_whole_word_after_an_address() {
        for (text, expected) in [
            ("10.0.0.1 a\n10.0.0.2 b N1.demo\n", true),
            ("10.0.0.1 an1.demo\n", false),
            ("10.0.0.1 a # n1.demo\n", false),
            ("n1.demo\n", false),
        ] {
            assert_eq!(has_entry(text, "n1.demo"), expected, "{text}");
        }
    }

    #[test]
    fn a_name_must_resolve_only_to_its_address() {
        let addresses = [("db.demo".to_owned(), "10.0.0.101".parse().unwrap())].into();
        let mismatch = |text: &str| find_mismatch(text, &addresses).map(|note| note.to_string()).unwrap_or_default();
        assert_eq!(
            mismatch("# 10.0.0.9 db.demo\n10.0.0.8 a # db.demo\nfd00::1 db.demo\n10.0.0.101\tx db.demo\r\n"),
            ""
        );
        assert_eq!(mismatch("10.0.0.101 old.db.demo\n"), "names-missing names=db.demo");
        assert_eq!(
            mismatch("\n10.0.0.9 db.demo\n"),
            "name-astray address=10.0.0.101 found=10.0.0.9 line=2 name=db.demo"
        );
        assert_eq!(
            mismatch("10.0.0.9 DB.demo\n10.0.0.101 db.demo\n"),
            "name-twice address=10.0.0.101 found=10.0.0.9 line=1 name=db.demo"
        );
    }
}
