//! Decides which generation (numbered version of the served content) a bundle push creates. No I/O.

use wire::Note;
use wire::registry::{Content, Generation};

/// The operator's request: push a bundle, or roll back.
#[derive(Clone, Copy, Debug)]
pub enum PushRequest<'b, B> {
    /// `older` allows a bundle that was created before the served one.
    Bundle {
        bundle: &'b B,
        older: bool,
    },
    Rollback,
}

/// The generation to push. `served` is the newest generation on the target hosts, and `newest` is the highest number
/// that any host knows. `misses_uploads` means that all target hosts are out of service because they lack uploads.
pub(super) fn next_generation(
    served: Option<&Generation>,
    newest: u64,
    misses_uploads: bool,
    request: PushRequest<'_, Content>,
    now_ms: i64,
) -> Result<Generation, Note> {
    let is_behind = served.map_or(0, |served| served.number) < newest;
    let number = newest.max(served.map_or(0, |served| served.number)) + 1;
    let new = |content: &Content, previous: Option<&Content>| {
        Ok(Generation { number, pushed_ms: now_ms, content: content.clone(), previous: previous.cloned() })
    };
    match (request, served) {
        (PushRequest::Bundle { bundle, .. }, None) => new(bundle, None),
        // The same generation again: completes an interrupted push, or repairs later damage.
        (PushRequest::Bundle { bundle, .. }, Some(served)) if *bundle == served.content && !is_behind => {
            Ok(served.clone())
        }
        // The push would silently revert a newer generation that none of these hosts has.
        (PushRequest::Bundle { bundle, older: false }, Some(served))
            if is_behind && bundle.created_s <= served.content.created_s =>
        {
            Err(Note::new("bootstrap-not-newest").with("newest", newest))
        }
        (PushRequest::Bundle { bundle, older: false }, Some(served)) if bundle.created_s < served.content.created_s => {
            Err(Note::new("bootstrap-older").with("bundle", &bundle.bundle).with("served", &served.content.bundle))
        }
        (PushRequest::Bundle { bundle, .. }, Some(served)) => new(bundle, Some(&served.content)),
        // The content on these hosts already is the rollback target.
        (PushRequest::Rollback, Some(served)) if is_behind || misses_uploads => {
            new(&served.content, served.previous.as_ref())
        }
        (PushRequest::Rollback, Some(Generation { content, previous: Some(previous), .. })) => {
            new(previous, Some(content))
        }
        (PushRequest::Rollback, _) => Err(Note::new("bootstrap-no-way-back")),
    }
}

#[cfg(test)]
mod tests {
    use wire::registry::Digest;

    use super::*;

    fn content(created_s: u8) -> Content {
        let catalogue = Digest::new([created_s; 32]);
        Content {
            bundle: format!("b{created_s}"),
            created_s: created_s.into(),
            catalogue,
            catalogue_size: 1,
            samples: vec![],
        }
    }

    #[test]
    fn generations_only_increase_and_an_older_bundle_must_be_allowed_explicitly() {
        let served = Generation { number: 4, pushed_ms: 0, content: content(2), previous: Some(content(1)) };
        let outcome = |served, newest, request| match next_generation(served, newest, false, request, 9) {
            Ok(new) => {
                format!("{} {} {}", new.number, new.content.bundle, new.previous.map(|c| c.bundle).unwrap_or_default())
            }
            Err(note) => note.code,
        };
        let [one, two, three] = [1, 2, 3].map(content);
        let push = |bundle| PushRequest::Bundle { bundle, older: false };
        assert_eq!(outcome(None, 0, push(&one)), "1 b1 ");
        assert_eq!(outcome(None, 7, push(&one)), "8 b1 ", "both disks are new");
        assert_eq!(outcome(Some(&served), 4, push(&three)), "5 b3 b2");
        assert_eq!(outcome(Some(&served), 3, push(&two)), "4 b2 b1", "a repeated push");
        assert_eq!(outcome(Some(&served), 4, push(&one)), "bootstrap-older");
        assert_eq!(outcome(Some(&served), 4, PushRequest::Bundle { bundle: &one, older: true }), "5 b1 b2");
        assert_eq!(outcome(Some(&served), 4, PushRequest::Rollback), "5 b1 b2");
        assert_eq!(outcome(Some(&served), 5, push(&two)), "bootstrap-not-newest");
        assert_eq!(outcome(Some(&served), 5, push(&three)), "6 b3 b2");
        assert_eq!(outcome(Some(&served), 5, PushRequest::Rollback), "6 b2 b1", "the host with generation 5 is lost");
        assert_eq!(outcome(None, 0, PushRequest::Rollback), "bootstrap-no-way-back");
    }

    #[test]
    fn a_rollback_with_missing_uploads_keeps_the_served_bundle() {
        for previous in [None, Some(content(1))] {
            let served = Generation { number: 4, pushed_ms: 0, content: content(2), previous };
            let accepted = next_generation(Some(&served), 4, true, PushRequest::Rollback, 9).unwrap();
            assert_eq!(accepted, Generation { number: 5, pushed_ms: 9, ..served.clone() });
            let again = PushRequest::Bundle { bundle: &served.content, older: false };
            assert_eq!(
                next_generation(Some(&served), 4, true, again, 9).unwrap(),
                served,
                "a repeated push accepts nothing"
            );
        }
    }
}
