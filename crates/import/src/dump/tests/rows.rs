//! The values of rows, and their batches.

use super::*;

fn file(settings: &str, value: &[u8]) -> Vec<u8> {
    [format!("CREATE TABLE t (a blob); {settings}; INSERT INTO t VALUES\n(").as_bytes(), value, b");"].concat()
}

#[test]
fn consecutive_inserts_into_one_table_share_a_batch() {
    let (summary, batches) = read_ok(MYSQLDUMP);
    let [batch] = batches.as_slice() else { panic!("{batches:?}") };
    assert_eq!(
        values(batch),
        "(1,'茶\\'😀);','new',DEFAULT),(2,'-- Dump completed','',DEFAULT),(3,NULL,'sold',DEFAULT)"
    );
    assert_eq!(batch.head.columns, ["id", "name", "state", "twice"]);
    assert_eq!((batch.rows, batch.empty_enums, batch.line), (3, 1, 34));
    assert_eq!(batch.head.time_zone.as_deref(), Some("+00:00"));
    assert_eq!(summary.rows, [(batch.head.table.clone(), 3)]);
}

#[test]
fn literals_keep_their_bytes_and_their_character_set() {
    let cases: [(&str, &[u8], &str); 19] = [
        ("", b"-1.5e-30", "-1.5e-30"),
        ("", b" null ", "null"),
        ("", b"0x00FF", "0x00FF"),
        ("", b"b'101'", "b'101'"),
        ("", b"_binary 0xFF", "_binary 0xFF"),
        ("", b"'a''b\\\\'", "'a''b\\\\'"),
        ("", b"\"it's\"", "\"it's\""),
        ("", b"_binary '\\0'", "_binary '\\0'"),
        ("", b"_binary '\xff\\0\\'\\n\\r\\Z\\\\'''", "_binary x'ff00270a0d1a5c27'"),
        ("", b"'\xff\\%'", "_binary x'ff5c25'"),
        ("SET NAMES binary", "'é'".as_bytes(), "_binary 'é'"),
        ("SET NAMES latin1", b"'\xc3\xa9'", "_latin1 x'c3a9'"),
        ("SET NAMES latin1", b"'plain'", "'plain'"),
        // The second byte of this character is a backslash.
        ("SET NAMES gbk", b"'\xd5\x5c'", "_gbk x'd55c'"),
        ("SET NAMES gbk", b"_binary '\xd5\x5c'", "_binary x'd55c'"),
        ("SET NAMES gbk", b"'\\\xd5\\''", "_binary x'd527'"),
        ("SET NAMES cp850", b"'plain'", "'plain'"),
        ("SET sql_mode = 'NO_BACKSLASH_ESCAPES'", b"'C:\\'", "_utf8mb4 x'433a5c'"),
        ("SET GLOBAL sql_mode = 'NO_BACKSLASH_ESCAPES'", b"'\\''", "'\\''"),
    ];
    for (settings, value, expected) in cases {
        assert_eq!(values(&read_ok(file(settings, value)).1[0]), format!("({expected})"));
    }
    assert_eq!(refusal(file("SET NAMES cp850", b"'\x82'")).0, "encoding");
}

#[test]
fn anything_but_literals_and_known_functions_is_refused() {
    for value in [
        "LOAD_FILE('x')",
        "(SELECT 1)",
        "@@version",
        "other",
        "1+1",
        "1--1",
        "1e",
        "0x",
        "x'zz'",
        "'a' 'b'",
        "1,",
        "1 /*! + 2 */",
        "user()",
        "sleep(1)",
        "UNHEX(LOAD_FILE('x'))",
        "CONCAT((SELECT 1))",
        "CONCAT(a)",
        "CONCAT(@a)",
        "CONCAT('a',)",
        "shop.now()",
        "`now`()",
        "now() + sleep(1)",
        "now() - INTERVAL sleep(1) DAY",
        "now(1, 2)",
        "CONV('1', 2, 10) + 0 + sleep(1)",
        "CAST(1 AS CHAR)",
        "ST_GeomFromText('POINT(1 2)', ST_SRID(user()))",
        "ST_GeomFromText('POINT(1 2)', 4326, 'axis-order=long-lat')",
        &format!("{}'a'{}", "md5(".repeat(9), ")".repeat(9)),
        "_other 'a'",
        "_binary user()",
        "1) ON DUPLICATE KEY UPDATE a = (2",
    ] {
        assert_eq!(refusal(file("", value.as_bytes())), ("not-literal".to_owned(), Some(2)), "{value}");
    }
}

#[test]
fn names_are_read_in_the_dumps_character_set() {
    // The second byte of the name is a backtick.
    let (_, batches) =
        read_ok(b"SET NAMES gbk; CREATE TABLE `\xb1\x60` (a int, b int); REPLACE INTO `\xb1\x60` (`B`) VALUES (1);");
    let name = encoding_rs::GBK.decode(b"\xb1\x60").0;
    assert_eq!((batches[0].head.table.table.as_str(), &batches[0].head.columns), (&*name, &vec!["b".to_owned()]));
}

#[test]
fn a_large_insert_is_split_into_batches_at_row_boundaries() {
    let row = format!("('{}')", "x".repeat(700_000));
    for (rows, expected) in [(vec![row.as_str(); 7], vec![3, 3, 1]), (vec!["(1)"; 20_001], vec![20_000, 1])] {
        let (summary, batches) = read_ok(format!("CREATE TABLE t (a text); INSERT INTO t VALUES {};", rows.join(",")));
        assert_eq!(batches.iter().map(|batch| batch.rows).collect::<Vec<_>>(), expected);
        assert!(batches.iter().map(values).collect::<Vec<_>>().join(",") == rows.join(","));
        assert_eq!(summary.rows[0].1, rows.len() as u64);
    }
}
