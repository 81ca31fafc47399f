//! Whether the schemas that the cluster file names are in the local server. It serves without them, but their applications
//! have lost their data or never got a place for it, so this never says that the server fails.

use net::probes::{LIMIT, ProbeResult};
use wire::Note;

use super::{Session, literal};

pub fn there(names: &[String]) -> ProbeResult {
    let listed = names.iter().map(|n| literal(n)).collect::<Vec<_>>().join(", ");
    let query = format!("SELECT schema_name FROM information_schema.schemata WHERE schema_name IN ({listed})");
    let look = |mut session: Session| {
        let folds = session.first::<u8>("SELECT @@GLOBAL.lower_case_table_names")? != Some(0);
        Ok((session.column::<String>(&query)?, folds))
    };
    match Session::open(LIMIT).and_then(look) {
        Ok((present, folds)) => match judge(names, &present, folds) {
            judged if judged.note.is_some() && gets_a_copy() => ProbeResult::good(),
            judged => judged,
        },
        // What is wrong with a server that does not answer is said by those who look at the server.
        Err(_) => ProbeResult::good(),
    }
}

/// A new replica has lost nothing, and nobody should restore a backup for it.
fn gets_a_copy() -> bool {
    crate::agent::status().is_ok_and(|status| status.trouble.is_some_and(|note| note.code == wire::COPYING))
}

/// `folds`: for this server names in other letter case are the same.
fn judge(names: &[String], present: &[String], folds: bool) -> ProbeResult {
    let same = |a: &str, b: &str| a == b || (folds && a.to_lowercase() == b.to_lowercase());
    let is_there = |name: &&String| present.iter().any(|p| same(p, name));
    let missing: Vec<&str> = names.iter().filter(|n| !is_there(n)).map(String::as_str).collect();
    let note = (!missing.is_empty()).then(|| Note::new("schemas-missing").with("schemas", missing.join(", ")));
    ProbeResult { note, ..ProbeResult::good() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn schemas_that_are_not_there_are_named_and_the_server_goes_on() {
        let names = ["Platform", "console", "region"].map(str::to_owned);
        let missing = |present: &str, folds| {
            let judged = judge(&names, &[present.to_owned()], folds);
            assert!(judged.ok);
            judged.note.map(|note| note.args["schemas"].clone()).unwrap_or_default()
        };
        assert_eq!(missing("platform", true), "console, region");
        assert_eq!(missing("platform", false), "Platform, console, region");
        assert_eq!(judge(&names, &names, false), ProbeResult::good());
    }
}
