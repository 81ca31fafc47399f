//! Probes whether the cluster file's schemas exist in the local server. If one is missing, its application has lost its
//! data or never had any. The server still works, so the probe only warns.

use net::probes::{PROBE_TIMEOUT, ProbeResult};
use wire::Note;

use super::{Session, literal};

pub fn probe_existence(names: &[String]) -> ProbeResult {
    let listed = names.iter().map(|n| literal(n)).collect::<Vec<_>>().join(", ");
    let query = format!("SELECT schema_name FROM information_schema.schemata WHERE schema_name IN ({listed})");
    let read_schemas = |mut session: Session| {
        let ignores_case = session.first::<u8>("SELECT @@GLOBAL.lower_case_table_names")? != Some(0);
        Ok((session.column::<String>(&query)?, ignores_case))
    };
    match Session::open(PROBE_TIMEOUT).and_then(read_schemas) {
        Ok((present, ignores_case)) => match evaluate(names, &present, ignores_case) {
            result if result.note.is_some() && is_being_cloned() => ProbeResult::passed(),
            result => result,
        },
        // Other probes report an unresponsive server.
        Err(_) => ProbeResult::passed(),
    }
}

/// A replica that is being cloned has lost nothing, so the operator must not be told to restore a backup.
fn is_being_cloned() -> bool {
    crate::agent::status().is_ok_and(|status| status.trouble.is_some_and(|note| note.code == wire::COPYING))
}

fn evaluate(names: &[String], present: &[String], ignores_case: bool) -> ProbeResult {
    let same = |a: &str, b: &str| a == b || (ignores_case && a.to_lowercase() == b.to_lowercase());
    let exists = |name: &&String| present.iter().any(|p| same(p, name));
    let missing: Vec<&str> = names.iter().filter(|n| !exists(n)).map(String::as_str).collect();
    let note = (!missing.is_empty()).then(|| Note::new("schemas-missing").with("schemas", missing.join(", ")));
    ProbeResult { note, ..ProbeResult::passed() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn missing_schemas_are_only_a_warning() {
        let names = ["Platform", "console", "region"].map(str::to_owned);
        let missing = |present: &str, ignores_case| {
            let result = evaluate(&names, &[present.to_owned()], ignores_case);
            assert!(result.ok);
            result.note.map(|note| note.args["schemas"].clone()).unwrap_or_default()
        };
        assert_eq!(missing("platform", true), "console, region");
        assert_eq!(missing("platform", false), "Platform, console, region");
        assert_eq!(evaluate(&names, &names, false), ProbeResult::passed());
    }
}
