//! Finds the full-width punctuation, curly quotes and unusual spaces that input methods and web pages put into scripts.
//!
//! A server reads them as letters of an unquoted name, such as `金额（元）`, so they are accepted where a name is declared.

use std::collections::BTreeSet;

use wire::Note;

use super::settings::Settings;
use crate::lexer::{self, Kind, Token};

/// The keywords that can precede a newly declared name.
const DECLARATION_KEYWORDS: &str = "AS CONSTRAINT DATABASE DECLARE EVENT EXISTS FUNCTION INDEX KEY PARTITION PROCEDURE REFERENCES \
     SCHEMA TABLE TRIGGER USE VIEW";

#[derive(Default)]
pub(super) struct Lookalikes {
    /// The declared names that contain lookalike characters.
    names: BTreeSet<String>,
}

impl Lookalikes {
    /// The first misplaced character of the statement or row that `bytes` starts with, and the number of lines before
    /// it.
    pub fn find(&mut self, bytes: &[u8], settings: &Settings) -> Option<(u64, Note)> {
        if bytes.is_ascii() {
            return None;
        }
        let (sql, _) = settings.syntax.charset.decode(bytes);
        let tokens = lexer::tokens(&sql).in_mode(settings.sql_mode.as_deref().unwrap_or_default());
        let is_end = |token: &Token<'_>| token.is(";") && settings.syntax.delimiter == b";";
        let code: Vec<_> = tokens.filter(Token::is_code).take_while(|token| !is_end(token)).collect();
        // A definition with `DEFINER=` was printed by a server, so it is valid.
        if code.windows(2).any(|pair| pair[0].is("DEFINER") && pair[1].is("=")) {
            return None;
        }
        for (index, token) in code.iter().enumerate().filter(|(_, token)| token.kind != Kind::Text) {
            let Some((character, ascii)) = token.text.chars().find_map(|c| Some((c, ascii_form(c)?))) else { continue };
            if token.kind == Kind::Identifier || is_declaration(&code, index) {
                self.names.extend(token.name());
            } else if !self.names.contains(token.text) {
                let note = match ascii {
                    ' ' => Note::new("import-dump-lookalike-space"),
                    _ => Note::new("import-dump-lookalike").with("character", character).with("ascii", ascii),
                };
                let lines = sql[..token.start].matches('\n').count() as u64;
                return Some((lines, note.with("code", format!("U+{:04X}", u32::from(character)))));
            }
        }
        None
    }
}

fn is_declaration(code: &[Token<'_>], index: usize) -> bool {
    let (word, Some(previous)) = (code[index].text, code[..index].last()) else { return false };
    let has_type = code.get(index + 1).is_some_and(|next| next.kind == Kind::Word);
    let is_column = (previous.is("(") || previous.is(",")) && has_type;
    !word.starts_with(|first| ascii_form(first).is_some())
        && !word.ends_with('，')
        && !word.contains('；')
        && (is_column || DECLARATION_KEYWORDS.split(' ').any(|naming| previous.is(naming)))
}

fn ascii_form(character: char) -> Option<char> {
    match character {
        '“' | '”' => Some('"'),
        '‘' | '’' => Some('\''),
        '–' | '—' | '−' => Some('-'),
        '、' => Some(','),
        '。' => Some('.'),
        '\u{200b}' | '\u{2060}' | '\u{feff}' => Some(' '),
        // The full-width forms of ASCII. Letters and digits are plausible in any name.
        '\u{ff01}'..='\u{ff5e}' => char::from_u32(u32::from(character) - 0xfee0).filter(char::is_ascii_punctuation),
        _ => (character.is_whitespace() && !character.is_ascii()).then_some(' '),
    }
}
