//! Quoting for POSIX shells.

/// Quotes an argument unless every shell reads it literally. For commands that an operator reads.
pub fn quote(word: &str) -> String {
    let is_plain = |c: char| c.is_alphanumeric() || "._-/+,:@%=".contains(c);
    // zsh expands a leading `=`.
    if !word.is_empty() && !word.starts_with('=') && word.chars().all(is_plain) {
        return word.to_owned();
    }
    quote_always(word)
}

/// Quotes unconditionally. The result is also safe as the first word of a command, where a shell would recognize a
/// keyword, an alias or an assignment.
pub fn quote_always(word: &str) -> String {
    format!("'{}'", word.replace('\'', r"'\''"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_words_with_special_characters_are_quoted() {
        for plain in ["node1", "--from=/a/b.tar", "集群.yaml"] {
            assert_eq!(quote(plain), plain);
        }
        assert_eq!(["", "=ls", "a b", "it's $HOME"].map(quote), ["''", "'=ls'", "'a b'", r"'it'\''s $HOME'"]);
    }
}
