//! Names of local accounts and groups, read directly from `/etc/passwd` and `/etc/group`.
//!
//! The C library's functions load the host's NSS modules into this static binary, where they crash: they were built for
//! another C library, and even a matching one is not fully linked in. Engine accounts are always local.

use std::collections::BTreeMap;
use std::fs;

use wire::service::AccountId;

pub(crate) const PASSWD_FILE: &str = "/etc/passwd";
pub(crate) const GROUP_FILE: &str = "/etc/group";

pub(crate) fn name_of(file: &str, id: u32) -> Option<String> {
    find_entry(&fs::read_to_string(file).ok()?, |_, found| found == id).map(|(name, _)| name)
}

pub(crate) fn id_of(file: &str, name: &str) -> Option<u32> {
    find_entry(&fs::read_to_string(file).ok()?, |found, _| found == name).map(|(_, id)| id)
}

pub fn users() -> BTreeMap<String, AccountId> {
    entries(PASSWD_FILE, |fields| {
        Some(AccountId { uid: fields.get(2)?.parse().ok()?, gid: fields.get(3)?.parse().ok()? })
    })
}

pub fn groups() -> BTreeMap<String, u32> {
    entries(GROUP_FILE, |fields| fields.get(2)?.parse().ok())
}

fn entries<T>(file: &str, value: impl Fn(&[&str]) -> Option<T>) -> BTreeMap<String, T> {
    let parse = |line: &str| {
        let fields: Vec<_> = line.split(':').collect();
        Some(((*fields.first()?).to_owned(), value(&fields)?))
    };
    String::from_utf8_lossy(&fs::read(file).unwrap_or_default()).lines().filter_map(parse).collect()
}

/// The first matching entry. Both files have the name in the first field and the ID in the third.
fn find_entry(text: &str, wanted: impl Fn(&str, u32) -> bool) -> Option<(String, u32)> {
    text.lines().find_map(|line| {
        let mut fields = line.split(':');
        let name = fields.next()?;
        let id = fields.nth(1)?.parse().ok()?;
        wanted(name, id).then(|| (name.to_owned(), id))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn account_names_and_ids_are_looked_up_in_both_directions() {
        assert_eq!(name_of(PASSWD_FILE, 0).as_deref(), Some("root"));
        assert_eq!(id_of(GROUP_FILE, "root"), Some(0));
        assert_eq!(id_of(PASSWD_FILE, "nobody-of-that-name"), None);
        let text = "# a comment\nroot:x:0:0::/root:/bin/sh\nbroken:x\n+nis\netcd:x:107:\n";
        assert_eq!(find_entry(text, |n, _| n == "etcd"), Some(("etcd".to_owned(), 107)));
        assert_eq!(find_entry(text, |n, _| n == "broken"), None);
    }
}
