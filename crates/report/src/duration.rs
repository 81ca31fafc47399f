//! Durations in the reader's language.

use messages::Texts;

/// Such as `3m05s`, with translated units.
pub fn text(ms: i64, texts: &Texts) -> String {
    let translate = |character| match character {
        'd' => texts.plain("duration-unit-days"),
        'h' => texts.plain("duration-unit-hours"),
        'm' => texts.plain("duration-unit-minutes"),
        's' => texts.plain("duration-unit-seconds"),
        digit => digit.to_string(),
    };
    history::read::duration_text(ms).chars().map(translate).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn units_are_translated() {
        let translated = ["en", "zh-CN"].map(|language| text(146_000, &Texts::choose(Some(language))));
        assert_eq!(translated, ["2m26s", "2分26秒"]);
    }
}
