//! The diagnosis of `quorate status` in the types of the API.

use messages::Texts;
use report::diagnosis::{Advice, Cause, Diagnosis};
use report::runbook;

use crate::api::{CauseView, DiagnosisView, Message, Named};

/// The maximum length of each list. Each host's page lists all of its findings.
const MAX_ITEMS: usize = 20;

pub(super) fn view(diagnosis: &Diagnosis, texts: &Texts) -> DiagnosisView {
    let cause = |cause: &Cause| CauseView {
        kind: cause.kind.id().to_owned(),
        summary: cause.summary.clone(),
        hosts: cause.hosts.iter().map(ToString::to_string).collect(),
        component: cause.component.as_ref().map(|id| Named::component(id, texts)),
        actions: messages(cause.actions.iter().take(MAX_ITEMS), texts),
        symptoms: messages(cause.symptoms.iter().take(MAX_ITEMS), texts),
        runbook: cause.runbook_alert().and_then(|alert| runbook::entry(&alert, texts)),
    };
    let has_lost_quorum = diagnosis.last_resort.iter().any(|it| it.note.code == "advice-last-resort");
    DiagnosisView {
        caveats: messages(&diagnosis.caveats, texts),
        causes: diagnosis.causes.iter().take(MAX_ITEMS).map(cause).collect(),
        impact: messages(&diagnosis.impact, texts).pop(),
        last_resort: messages(&diagnosis.last_resort, texts),
        procedure: has_lost_quorum.then(|| runbook::quorum_loss(texts)).flatten(),
    }
}

pub(super) fn advice(view: &DiagnosisView) -> Vec<Message> {
    let actions = view.causes.iter().flat_map(|cause| &cause.actions).take(MAX_ITEMS);
    view.caveats.iter().chain(actions).chain(&view.last_resort).cloned().collect()
}

fn messages<'a>(all: impl IntoIterator<Item = &'a Advice>, texts: &Texts) -> Vec<Message> {
    let message = |Advice { host, note, text }: &Advice| Message {
        host: host.as_ref().map(ToString::to_string),
        text: text.clone(),
        ..Message::from_note(note, texts)
    };
    all.into_iter().map(message).collect()
}
