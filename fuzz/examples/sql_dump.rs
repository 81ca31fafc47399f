//! Any bytes as a dump: a summary or an error, never a panic. The result does not depend on the buffer's size, and the rows
//! are valid UTF-8 with no statement separator outside a string.

#![no_main]

use import::dump::{Selection, read_with_window};
use import::lexer;

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| {
    let selection = Selection { default_schema: Some("shop".to_owned()), ..Selection::default() };
    let [small, large] = [1, 1 << 16].map(|window| {
        let (mut text, mut batches) = (bytes, Vec::new());
        let summary = read_with_window(&mut text, &selection, &mut |batch| batches.push(batch), window);
        (summary, batches)
    });
    assert_eq!(small, large);
    for batch in small.1 {
        let values = String::from_utf8(batch.values).expect("rows are UTF-8");
        let is_foreign = |token: lexer::Token<'_>| token.is(";") || token.kind == lexer::Kind::Comment;
        assert!(!lexer::tokens(&values).any(is_foreign));
    }
});
