//! Files that are not in UTF-8.

use super::integrity::{Chunked, compressed};
use super::*;

fn utf16(text: &str, order: fn(u16) -> [u8; 2]) -> Vec<u8> {
    text.encode_utf16().flat_map(order).collect()
}

#[test]
fn utf16_is_decoded_with_a_warning_that_shows_a_sample() {
    let (plain, rows) = read_ok(MYSQLDUMP);
    let with_bom = format!("\u{feff}{MYSQLDUMP}");
    let [gzip, ..] = compressed(&utf16(&with_bom, u16::to_le_bytes));
    for file in [utf16(&with_bom, u16::to_be_bytes), utf16(MYSQLDUMP, u16::to_le_bytes), gzip] {
        let (summary, batches) = read_ok(file);
        assert_eq!((&summary.catalog, &batches), (&plain.catalog, &rows));
        assert_eq!(warnings(&summary), ["utf16-text"]);
        assert_eq!(summary.findings[0].note.args["sample"], "名称");
    }
    let file = utf16(&with_bom, u16::to_le_bytes);
    let chunked = read(&mut Chunked(&file, std::iter::repeat(1)), &shop_selection(), &mut drop).unwrap();
    assert_eq!(chunked.checksum, plain.checksum);
}

#[test]
fn utf16_overrides_the_declared_charset_and_binary_strings_are_refused() {
    let file = |row: &str| {
        let text = format!("\u{feff}SET NAMES gbk; CREATE TABLE t (a text, b blob);\nINSERT INTO t VALUES {row};");
        utf16(&text, u16::to_le_bytes)
    };
    let long = format!("('{}',0xFF)", "茶".repeat(100_000));
    assert!(values(&read_ok(file(&long)).1[0]) == long);
    assert_eq!(warnings(&read_ok(file("('a','b')")).0), ["completeness-unknown"]);
    assert_eq!(refusal(file("('a',_binary 'ÿ')")), ("utf16-binary".to_owned(), Some(2)));
    let complete = file("('a','b')");
    assert_eq!(refusal(&complete[..complete.len() - 1]), ("utf16-damaged".to_owned(), Some(2)));
}

#[test]
fn text_that_does_not_match_the_declared_charset_is_refused() {
    let gbk = |text: &str| encoding_rs::GBK.encode(text).0.into_owned();
    for statement in [
        "INSERT INTO t (a) VALUES ('数据库')",
        "INSERT INTO t (a) VALUES (concat('数据库'))",
        "INSERT INTO t (e) VALUES ('数据库')",
        "CREATE TABLE u (a int COMMENT '数据库')",
    ] {
        let file = |head: &str| gbk(&format!("{head} CREATE TABLE t (a varchar(9), e enum('a'));\n{statement};"));
        assert_eq!(refusal(file("")), ("undeclared-charset".to_owned(), Some(2)), "{statement}");
        assert_eq!(refusal(file("SET NAMES utf8mb4;")).0, "not-utf8");
        read_ok(file("SET NAMES gbk;"));
    }
    for table in ["(a char(9) CHARACTER SET binary)", "(a char(9)) CHARSET=binary"] {
        read_ok(gbk(&format!("CREATE TABLE t {table}; INSERT INTO t VALUES ('数据库');")));
    }
    let (_, batches) = read_ok(b"CREATE TABLE t (a text); INSERT INTO t VALUES ('\xed\xa0\xbd');");
    assert_eq!(values(&batches[0]), "(_utf8mb4 x'eda0bd')");
}
