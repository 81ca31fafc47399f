//! Handwritten scripts and their typical mistakes.

use super::*;
use crate::dump::read_with_window;

#[test]
fn a_lookalike_character_is_reported_with_its_line_number() {
    for (sql, code, line) in [
        ("CREATE TABLE u (\nid int PRIMARY KEY，n text);", "FF0C", 3),
        ("CREATE TABLE u (a decimal(5，2));", "FF0C", 2),
        ("CREATE TABLE u (a int,\n\u{a0}b int);", "00A0", 3),
        ("CREATE TABLE u (a int)；\nINSERT INTO u VALUES (1);", "FF1B", 2),
        ("CREATE TABLE u (a int)；", "FF1B", 2),
        ("USE shop；\nCOMMIT;", "FF1B", 2),
        ("LOCK TABLES t WRITE；\nINSERT INTO t VALUES (1);", "FF1B", 2),
        ("\u{3000}COMMIT;", "3000", 2),
        ("INSERT INTO t（a） VALUES (1);", "FF08", 2),
        ("INSERT INTO t VALUES ('，'),\n(\n‘张’);", "2018", 4),
        ("INSERT INTO t SET a = “x”;", "201C", 2),
        ("CREATE VIEW v AS SELECT a，a FROM t;", "FF0C", 2),
    ] {
        let file = format!("CREATE TABLE t (a text);\n{sql}");
        let gbk = [b"SET NAMES gbk;".as_slice(), &encoding_rs::GBK.encode(&file).0].concat();
        // GBK has no no-break space.
        for file in [file.as_bytes(), &gbk].into_iter().take(if code == "00A0" { 1 } else { 2 }) {
            let DumpError { line: found, problem } = read_as(file, &shop_selection()).unwrap_err();
            assert!(format!("{problem:?}").contains(&format!("U+{code}")), "{sql}: {problem:?}");
            assert_eq!(found, Some(line), "{sql}");
        }
    }
}

#[test]
fn lookalike_detection_does_not_depend_on_the_buffer_size() {
    let file = "SELEKT 1, 2, 3, 4, 5, 6, 7, 8,\n9，10;";
    for window in 1..file.len() {
        let error = read_with_window(&mut file.as_bytes(), &shop_selection(), &mut drop, window).unwrap_err();
        assert_eq!((error.problem.code.as_str(), error.line), ("import-dump-lookalike", Some(2)), "{window}");
    }
}

#[test]
fn lookalike_characters_are_valid_in_strings_comments_and_names() {
    let script = "CREATE TABLE 订单（旧） (金额（元） int COMMENT '，', `a；b` text, KEY (金额（元）)); -- ；
         INSERT INTO 订单（旧） (金额（元）, `a；b`) /* ， */ VALUES (1, '‘张’');
         CREATE DEFINER=a@b PROCEDURE p() SELECT 1 合计（元）;";
    assert_eq!(values(&read_ok(script).1[0]), "(1,'‘张’')");
    assert_eq!(refusal(format!("{script} UPDATE 订单（旧） SET 金额（元） = 2;")).0, "unsupported");
}

#[test]
fn a_missing_delimiter_is_reported_at_the_stored_program() {
    for program in [
        "TRIGGER g BEFORE INSERT ON t FOR EACH ROW BEGIN SET NEW.a = 1;\nSET NEW.a = 2; END",
        "TRIGGER g BEFORE INSERT ON t FOR EACH ROW IF NEW.a THEN SET NEW.a = 1;\nEND IF",
        "PROCEDURE p() BEGIN DECLARE b int;\nINSERT INTO t VALUES (b); END",
        "FUNCTION f() RETURNS int BEGIN RETURN CASE WHEN 1 THEN 2 END;\nEND",
    ] {
        let file = format!("CREATE TABLE t (a int);\nCREATE {program};");
        assert_eq!(refusal(file), ("no-delimiter".to_owned(), Some(2)), "{program}");
    }
    read_ok("CREATE PROCEDURE p() SELECT begin FROM t;");
    assert_eq!(refusal("CREATE PROCEDURE p() BEGIN END; UPDATE t SET a = 1;").0, "unsupported");
}

#[test]
fn a_use_statement_needs_no_delimiter() {
    for command in ["use `my-app`", "USE my-app\r", "use my-app -- x", "use my-app;", "USE\n`my-app`;"] {
        let file = format!("{command}\nCREATE TABLE t (a int);");
        let (summary, _) = read_as(file.as_bytes(), &Selection::default()).unwrap();
        assert_eq!(summary.rows[0].0.schema, "my-app", "{command}");
    }
}
