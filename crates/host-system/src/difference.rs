//! Constructors for the result of comparing a resource with the host.

use wire::{Change, Difference};

pub fn change(aspect: &str, before: impl ToString, after: impl ToString) -> Change {
    Change { aspect: aspect.to_owned(), before: before.to_string(), after: after.to_string() }
}

pub fn from_changes(changes: Vec<Change>) -> Difference {
    if changes.is_empty() { Difference::None } else { Difference::Differs(changes) }
}
