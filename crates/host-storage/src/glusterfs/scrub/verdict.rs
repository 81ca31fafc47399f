//! Decides which copies of a path are damaged.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;

use wire::registry::Digest;

/// One brick's copy of a path.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Replica {
    /// The entries of a directory.
    pub names: Option<BTreeSet<OsString>>,
    /// GlusterFS's inode number of a non-directory. `None` if the file was not created through GlusterFS.
    pub inode: Option<u64>,
    /// The digest of a regular file's content. An arbiter has none.
    pub digest: Option<Digest>,
}

impl Replica {
    /// Identifies what a repair would overwrite: the content of a file, or the names in a directory.
    pub fn fingerprint(&self) -> Option<Digest> {
        let Some(names) = &self.names else { return self.digest.clone() };
        let names: Vec<_> = names.iter().map(|name| name.as_encoded_bytes()).collect();
        Some(net::hash::digest_bytes(&names.join(&b'/')))
    }
}

pub(super) type Replicas = BTreeMap<usize, Replica>;

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Verdict {
    Equal,
    /// These bricks lack entries of the directory, and have no other names.
    EntriesMissing(Vec<usize>),
    /// The local directory lacks entries of the majority, and has no other names.
    Incomplete,
    /// The local file was replaced by another one.
    Foreign,
    /// The local content is wrong.
    Damaged,
    /// These bricks have different content, and nothing indicates that the local content is wrong.
    ContentDiffers(Vec<usize>),
    /// Another brick or the operator must act.
    Undecided,
}

/// The placeholder digest of a copy that fails with an I/O error. Such a copy has no vote.
pub(super) fn unreadable() -> Digest {
    Digest::new([0; 32])
}

fn majority<T: PartialEq + Copy>(values: impl Iterator<Item = T>) -> Option<T> {
    let values: Vec<_> = values.collect();
    values.iter().copied().find(|value| values.iter().filter(|other| *other == value).count() * 2 > values.len())
}

pub(super) fn positions_where(replicas: &Replicas, matches: impl Fn(&Replica) -> bool) -> Vec<usize> {
    replicas.iter().filter(|(_, replica)| matches(replica)).map(|(position, _)| *position).collect()
}

/// Compares the local copy with the majority. `edited` (it was modified without GlusterFS) breaks a tie.
pub(super) fn classify(own: &Replica, replicas: &Replicas, edited: bool) -> Verdict {
    let all = || replicas.values();
    if all().any(|other| other.names != own.names) {
        let Some(names) = &own.names else { return Verdict::Undecided };
        let agreed = majority(all()).and_then(|it| it.names.as_ref());
        if agreed.is_some_and(|agreed| agreed != names && names.is_subset(agreed)) {
            return Verdict::Incomplete;
        }
        let lacking =
            positions_where(replicas, |it| it.names.as_ref().is_some_and(|it| it != names && it.is_subset(names)));
        let decided = majority(all()) == Some(own) && !lacking.is_empty();
        return if decided { Verdict::EntriesMissing(lacking) } else { Verdict::Undecided };
    }
    let digests = || all().filter_map(|other| other.digest.as_ref());
    if all().any(|other| other.inode != own.inode) {
        let outvoted = majority(all().map(|other| other.inode)).flatten().is_some_and(|it| Some(it) != own.inode);
        return if outvoted { Verdict::Foreign } else { Verdict::Undecided };
    }
    let readable = digests().filter(|digest| **digest != unreadable());
    let agreed = majority(readable);
    match &own.digest {
        _ if digests().min() == digests().max() => Verdict::Equal,
        None => Verdict::Undecided,
        Some(digest) if agreed.map_or(edited, |majority_digest| majority_digest != digest) => Verdict::Damaged,
        Some(_) => {
            Verdict::ContentDiffers(positions_where(replicas, |it| it.digest.is_some() && it.digest != own.digest))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_copy_is_damaged_only_if_outvoted_or_edited_directly() {
        let file = |inode, byte| Replica { names: None, inode: Some(inode), digest: Some(Digest::new([byte; 32])) };
        let arbiter = || Replica { inode: Some(1), ..Replica::default() };
        let dir =
            |names: &str| Replica { names: Some(names.split(' ').map(Into::into).collect()), ..Replica::default() };
        for (replicas, edited, expected) in [
            ([file(1, 1), file(1, 1), arbiter()], true, Verdict::Equal),
            ([file(1, 2), file(1, 1), file(1, 1)], false, Verdict::Damaged),
            ([file(1, 1), file(1, 1), file(1, 2)], true, Verdict::ContentDiffers(vec![2])),
            ([file(1, 2), file(1, 1), arbiter()], true, Verdict::Damaged),
            ([file(1, 2), file(1, 1), arbiter()], false, Verdict::ContentDiffers(vec![1])),
            ([file(1, 1), file(1, 0), file(1, 0)], false, Verdict::ContentDiffers(vec![1, 2])),
            ([file(1, 0), file(1, 1), arbiter()], false, Verdict::Damaged),
            ([file(2, 2), file(1, 1), arbiter()], false, Verdict::Foreign),
            ([file(1, 1), file(2, 2), arbiter()], false, Verdict::Undecided),
            ([dir("a b"), dir("a"), dir("a b")], false, Verdict::EntriesMissing(vec![1])),
            ([dir("a"), dir("a b"), dir("a b")], false, Verdict::Incomplete),
            ([dir("a c"), dir("a b"), dir("a b")], false, Verdict::Undecided),
            ([dir("a b"), dir("a c"), dir("a b")], false, Verdict::Undecided),
            ([dir("a"), dir("a"), dir("a b")], false, Verdict::Undecided),
        ] {
            let replicas: Replicas = replicas.into_iter().enumerate().collect();
            assert_eq!(classify(&replicas[&0], &replicas, edited), expected, "{replicas:?}");
        }
    }
}
