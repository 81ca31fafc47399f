//! The top of `status`: the causes, their impact and the next steps.

use messages::Texts;
use report::diagnosis::{Advice, Diagnosis, Kind};
use serde_json::{Value, json};

use super::{BOLD, DIM, table};

pub fn show(diagnosis: &Diagnosis, texts: &Texts) {
    let Diagnosis { causes, impact, .. } = diagnosis;
    if causes.is_empty() {
        return;
    }
    let mut rows: Vec<(&str, String, Option<&Advice>)> = Vec::new();
    for cause in causes {
        rows.push(("diagnosis-cause", cause.summary.clone(), None));
        // The connection errors are the only symptoms that the tables do not show.
        let is_connection_error = |it: &&Advice| it.host.as_ref().is_some_and(|host| cause.hosts.contains(host));
        let errors = cause.symptoms.iter().filter(|it| cause.kind == Kind::Unreachable && is_connection_error(it));
        rows.extend(errors.map(|error| ("diagnosis-cause", format!("{DIM}{}{DIM:#}", line(error)), None)));
    }
    rows.extend(impact.iter().map(|impact| ("diagnosis-impact", line(impact), None)));
    let actions = causes.iter().flat_map(|cause| &cause.actions);
    rows.extend(actions.map(|action| ("diagnosis-action", line(action), Some(action))));

    // Only the first row of each section has a label.
    let mut previous = "";
    let label = |(id, ..): &(&'static str, _, _)| {
        vec![if std::mem::replace(&mut previous, id) == *id { String::new() } else { texts.plain(id) }, "|".to_owned()]
    };
    let labels = table(&rows.iter().map(label).collect::<Vec<_>>());
    println!();
    for (label, (_, text, action)) in labels.iter().zip(&rows) {
        println!("{BOLD}{}{BOLD:#}{text}", label.trim_end_matches('|'));
        if let Some(Advice { host, note, .. }) = action.filter(|action| action.note.args.contains_key("lines")) {
            host.iter().for_each(|host| println!("\n{}", texts.get("commands-for", &[("host", host.to_string())])));
            super::print_commands(note);
        }
    }
}

fn line(Advice { host, text, .. }: &Advice) -> String {
    host.as_ref().map_or_else(|| text.clone(), |host| format!("{host}: {text}"))
}

pub fn json(diagnosis: &Diagnosis) -> Value {
    let advice = |Advice { host, note, .. }: &Advice| json!({ "host": host, "note": note });
    let list = |all: &[Advice]| Vec::from_iter(all.iter().map(advice));
    let causes = diagnosis.causes.iter().map(|cause| {
        json!({
            "kind": cause.kind.id(), "hosts": cause.hosts, "component": cause.component, "summary": cause.summary,
            "actions": list(&cause.actions), "symptoms": list(&cause.symptoms),
        })
    });
    json!({ "causes": Vec::from_iter(causes), "impact": diagnosis.impact.as_ref().map(|impact| &impact.note) })
}
