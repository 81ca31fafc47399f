//! Redaction by value and by pattern. `#` stands for the replacement.

use base64::Engine as _;
use base64::engine::general_purpose::{STANDARD, URL_SAFE};

use super::*;

fn redactor_with(values: &[&str]) -> Redactor {
    let mut redactor = Redactor::default();
    values.iter().for_each(|value| redactor.add(value));
    redactor
}

#[track_caller]
fn check(redactor: &Redactor, cases: &[(&str, &str)]) {
    for (text, expected) in cases {
        assert_eq!(redactor.redact(text).replace(REDACTED, "#"), *expected, "{text}");
    }
}

#[test]
fn known_values_are_found_in_every_escaping() {
    check(
        &redactor_with(&["p/w \"é&😀\\z"]),
        &[
            ("a p/w \"é&😀\\z b\r\nc\n", "a # b\r\nc\n"),
            ("a p%2Fw%20%22%C3%A9%26%F0%9F%98%80%5Cz b", "a # b"),
            ("a p/w+%22%c3%a9%26%f0%9f%98%80%5cz b", "a # b"),
            ("a p%252Fw%2520%2522é%2526😀%255Cz b", "a # b"),
            (r#"a p/w \"é&😀\\z b"#, "a # b"),
            (r#"a p\/w \"\u00e9\u0026\ud83d\ude00\\z b"#, "a # b"),
            (r#"a p/w \\\"é&😀\\\\z b"#, "a # b"),
            (r#"a p/w "\xc3\xa9&\u{1f600}\\z b"#, "a # b"),
            ("a p/w \"…", "a #…"),
            ("a p%2Fw%20%2…", "a #%2…"),
            ("p/w 100% \\u12 \\", "p/w 100% \\u12 \\"),
        ],
    );
}

#[test]
fn known_values_are_found_in_base64_at_every_offset() {
    let value = "hunter2?>~correct";
    let redactor = redactor_with(&[value]);
    for engine in [STANDARD, URL_SAFE] {
        for (before, after) in [("", ""), ("", "\n"), ("u", "!"), ("u:", ""), ("us:", "@h")] {
            let redacted = redactor.redact(&engine.encode(format!("{before}{value}{after}")));
            let rest = redacted.replace(REDACTED, "").replace('=', "");
            assert!(rest.len() <= (before.len() + after.len()) * 4 / 3 + 2, "{before} {after}: {redacted}");
        }
    }
}

#[test]
fn short_overlapping_and_multiline_values_are_redacted() {
    check(
        &redactor_with(&["", "x", "abc", "overlap", "lapping", "first line\n}\nsecond line\n"]),
        &[
            ("x abc abcd (abc)", "x # abcd (#)"),
            ("an overlapping one", "an # one"),
            ("1: first line\n2: }\n3: second line", "1: #\n2: }\n3: #"),
            ("6f7665726c6170", "#"),
        ],
    );
}

#[test]
fn patterns_redact_secrets_without_known_values() {
    check(
        &Redactor::default(),
        &[
            ("user=a password=b1 port=1", "user=a password=# port=1"),
            ("DB_PASS='a b' X=1", "DB_PASS='#' X=1"),
            ("api_key: a b", "api_key: #"),
            ("password = a b", "password = #"),
            (r#"{"accessToken":"a\"b","n":1,"secret":12}"#, r##"{"accessToken":"#","n":1,"secret":#}"##),
            (r#""{\"password\":\"a\\\"b\",\"n\":1}""#, r##""{\"password\":\"#\",\"n\":1}""##),
            ("Authorization: Basic dTpw", "Authorization: #"),
            ("sent Bearer abc.def to x", "sent Bearer # to x"),
            ("run --password a1 --token --verbose", "run --password # --token --verbose"),
            ("GET /send?key=a1&to=b HTTP/1.1", "GET /send?key=#&to=b HTTP/1.1"),
            ("mysql://root:a@b/c@db:3306/x", "mysql://root:#@db:3306/x"),
            ("https://ghp1@example.com/", "https://#@example.com/"),
            ("open root:a@b:/c@tcp(db:3306)/x failed", "open root:#@tcp(db:3306)/x failed"),
            (r#"{"at":"1:2","dsn":"root:a1@unix(/s)/x"}"#, r##"{"at":"1:2","dsn":"root:#@unix(/s)/x"}"##),
            ("DSN=root:a'b@tcp(db)/x", "DSN=root:#@tcp(db)/x"),
            ("+ /usr/bin/mysql -uroot -pa1 -P3306 shop", "+ /usr/bin/mysql -uroot -p# -P3306 shop"),
            ("mariadb-dump -p'a b' shop", "mariadb-dump -p'#' shop"),
            (r#"["mysqladmin", "-pa b", "ping"]"#, r##"["mysqladmin", "-p#", "ping"]"##),
            ("CREATE USER a IDENTIFIED BY 'b c';", "CREATE USER a IDENTIFIED BY '#';"),
            ("got eyJhbGci.eyJzdWIi.c2ln.", "got #"),
            ("密码：a1 好", "密码：# 好"),
        ],
    );
}

#[test]
fn ordinary_log_lines_are_kept() {
    for line in [
        "Access denied for user 'a'@'b' (using password: YES)",
        "https://example.com:80/a@b docker://a:1@sha256:0f key=/registry/a",
        "password_file=/etc/a passed=3 author: li host::token::renew",
        "sha256:9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08",
        "主库 password",
        "12:00 root@tcp(db:3306)/x mysql -p shop --port=1 read-pool",
        "mariadb.service[7]: mariadbd ran cp -pr a b",
    ] {
        assert_eq!(Redactor::default().redact(line), line);
    }
}

#[test]
fn private_keys_are_redacted_after_log_prefixes_and_without_a_pem_header() {
    let (body, end) = ("Ab1+".repeat(16), "4 -----END EC PRIVATE KEY-----\n5 listening");
    check(
        &Redactor::default(),
        &[
            (&format!("1 -----BEGIN EC PRIVATE KEY-----\n2 {body}\n3 Zz==\n{end}"), &format!("1 #\n2 #\n3 #\n{end}")),
            (&format!("1 {body}\n2 Zz==\n3 listening"), "1 #\n2 #\n3 listening"),
            ("a -----BEGIN PRIVATE KEY-----\\nZz\\n-----END PRIVATE KEY----- b\nlistening", "a # b\nlistening"),
        ],
    );
}

#[test]
fn learned_values_are_found_without_their_context() {
    let mut redactor = Redactor::default();
    redactor.learn("[client]\nuser = shop\npassword = \"tr0ub4dor\"\nurl = amqp://shop:s3same@mq/");
    check(&redactor, &[("shop tried tr0ub4dor and s3same", "shop tried # and #")]);
}

#[test]
fn no_combination_of_delimiters_panics_or_exposes_a_value() {
    let pieces = ["password", "=", ": ", "\"", "\\", "é", "%", "://", "@", "…", "-----BEGIN PRIVATE KEY", "\\u", "\n"];
    let redactor = redactor_with(&["hünter2"]);
    for number in 0..pieces.len().pow(4) {
        let [a, b, c, d] = [0, 1, 2, 3].map(|place| pieces[number / pieces.len().pow(place) % pieces.len()]);
        let text = format!("{a}{b}{c}hünter2{d}{a}{b}");
        assert!(!redactor.redact(&text).contains("nter2"), "{text}");
    }
}
