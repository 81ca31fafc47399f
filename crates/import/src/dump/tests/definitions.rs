//! The catalog of a dump, and the statements that are refused.

use wire::database::import::{Flavor, ObjectKind};

use super::*;

#[test]
fn mysqldump_definitions_match_show_create_output() {
    let (summary, _) = read_as(MYSQLDUMP.as_bytes(), &Selection::default()).unwrap();
    let (server, schema) = (&summary.catalog.server, &summary.catalog.schemas[0]);
    assert_eq!((server.flavor, server.version.as_str()), (Flavor::MySql, "8.0.36"));
    assert_eq!((schema.charset.as_deref(), schema.collation.as_deref()), (Some("utf8mb4"), Some("utf8mb4_0900_ai_ci")));
    let table = &MYSQLDUMP[MYSQLDUMP.find("CREATE TABLE").unwrap()..MYSQLDUMP.find(";\n\nLOCK").unwrap()];
    let words = |sql| crate::lexer::code(sql).iter().map(|token| token.text).collect::<Vec<_>>();
    assert_eq!(schema.tables.iter().map(|table| words(&table.create)).collect::<Vec<_>>(), [words(table)]);
    let objects = schema
        .objects
        .iter()
        .map(|object| (object.kind, object.sql_mode.as_deref(), object.time_zone.as_deref(), object.create.as_str()));
    let trigger = "CREATE DEFINER=`app`@`%` TRIGGER `named` BEFORE INSERT ON `items` FOR EACH ROW BEGIN /* a;; */ \
         SET NEW.name = '*/;;'; END";
    let event = "CREATE DEFINER=`app`@`%` EVENT `tidy` ON SCHEDULE EVERY 1 DAY DO DELETE FROM items";
    let procedure =
        "CREATE DEFINER=\"app\"@\"%\" PROCEDURE `paths`()\nBEGIN -- it's a comment\n  SELECT 'C:\\'; SELECT 2;\nEND";
    let view = "CREATE ALGORITHM=UNDEFINED DEFINER=`app`@`%` SQL SECURITY DEFINER VIEW `sold` AS \
         select `items`.`id` AS `id` from `items`";
    let expected = [
        (ObjectKind::Trigger, Some("STRICT_TRANS_TABLES"), None, trigger),
        (ObjectKind::Event, Some("NO_AUTO_VALUE_ON_ZERO"), Some("+08:00"), event),
        (ObjectKind::Procedure, Some("ANSI_QUOTES,NO_BACKSLASH_ESCAPES"), None, procedure),
        (ObjectKind::View, None, None, view),
    ];
    assert_eq!(objects.collect::<Vec<_>>(), expected);
    assert!(summary.findings.is_empty(), "{:?}", summary.findings);
}

#[test]
fn keys_that_phpmyadmin_adds_afterwards_become_part_of_the_table() {
    let (summary, batches) = read_ok(PHPMYADMIN);
    let schema = &summary.catalog.schemas[0];
    let expected = "CREATE TABLE `notes` (\n  `id` int(11) NOT NULL AUTO_INCREMENT,\n  `parent` int(11) DEFAULT NULL,\n  \
         PRIMARY KEY (`id`),\n  KEY `parent` (`parent`,`id`),\n  \
         CONSTRAINT `up` FOREIGN KEY (`parent`) REFERENCES `notes` (`id`)\n\
         ) AUTO_INCREMENT=3 ENGINE=InnoDB DEFAULT CHARSET=utf8mb4";
    assert_eq!(schema.tables.iter().map(|table| table.create.as_str()).collect::<Vec<_>>(), [expected]);
    assert_eq!(schema.objects.iter().map(|object| object.name.as_str()).collect::<Vec<_>>(), ["roots", "orphan"]);
    assert_eq!((summary.catalog.server.flavor, values(&batches[0])), (Flavor::MariaDb, "(1,NULL),(2,1)"));
}

#[test]
fn crlf_bom_password_prompts_and_tool_warnings_are_ignored() {
    let (plain, rows) = read_ok(MYSQLDUMP);
    for file in [
        MYSQLDUMP.replace('\n', "\r\n"),
        format!("\u{feff}{MYSQLDUMP}"),
        format!("Enter password: {MYSQLDUMP}"),
        format!("mysqldump: [Warning] Using a password on the command line interface can be insecure.\n{MYSQLDUMP}"),
        format!("Warning: A partial dump from a server that has GTIDs; if you don't want it\n{MYSQLDUMP}"),
    ] {
        let (summary, batches) = read_ok(&file);
        assert_eq!((&summary.catalog, values(&batches[0])), (&plain.catalog, values(&rows[0])), "{file}");
    }
}

#[test]
fn table_definitions_are_normalized() {
    for (sql, expected) in [
        ("CREATE TABLE IF NOT EXISTS `shop`.t  (a int -- x,\n) ENGINE = InnoDB", "`t` (\n  a int\n) ENGINE = InnoDB"),
        ("/*!50001 CREATE TABLE `t` (`a` int) ENGINE=MyISAM */", "`t` (\n  `a` int\n) ENGINE=MyISAM"),
        ("SET sql_mode='ANSI'; CREATE TABLE \"t\" (\"a`\" int)", "`t` (\n  `a``` int\n)"),
        (
            "-- Host: db  Database: old\nCREATE TABLE t (a int DEFAULT nextval(`old`.`s`))",
            "`t` (\n  a int DEFAULT nextval(`shop`.`s`)\n)",
        ),
    ] {
        let (summary, _) = read_ok(format!("{sql};"));
        assert_eq!(summary.catalog.schemas[0].tables[0].create, format!("CREATE TABLE {expected}"));
    }
}

#[test]
fn the_state_of_a_sequence_is_loaded_as_its_row() {
    let (summary, batches) = read_ok(
        "CREATE SEQUENCE `s` as int start with 1 minvalue -5 maxvalue 99999 increment by 2 cache 10 nocycle ENGINE=InnoDB;
         DO SETVAL(`s`, 21, 0);",
    );
    let create =
        "CREATE SEQUENCE `s` start with 1 minvalue -5 maxvalue 99999 increment by 2 cache 10 nocycle ENGINE=InnoDB";
    assert_eq!(summary.catalog.schemas[0].tables[0].create, create);
    assert_eq!((summary.rows[0].1, values(&batches[0])), (1, "(21,-5,99999,1,2,10,0,0)"));
}

#[test]
fn only_selected_application_schemas_are_imported() {
    let schema = |name: &str| format!("USE {name}; CREATE TABLE t (a int); INSERT INTO t VALUES (1);");
    let file = ["a", "mysql", "b"].map(schema).concat();
    let outcome = |schemas: &[&str], default_schema: Option<&str>| {
        let schemas = schemas.iter().map(ToString::to_string).collect();
        let selection = Selection { schemas, default_schema: default_schema.map(Into::into), skip_accounts: false };
        match read_as(file.as_bytes(), &selection) {
            Ok((summary, batches)) => {
                assert!(warnings(&summary).contains(&"accounts".to_owned()));
                batches.iter().map(|batch| batch.head.table.to_string()).collect::<Vec<_>>().join(" ")
            }
            Err(error) => error.problem.code,
        }
    };
    assert_eq!(outcome(&[], None), "a.t b.t");
    assert_eq!(outcome(&["b"], None), "b.t");
    assert_eq!(outcome(&["c"], None), "import-dump-schema-missing");
    assert_eq!(outcome(&[], Some("c")), "import-dump-names-schema");
    let unnamed = read_as(b"CREATE TABLE t (a int);", &Selection::default());
    assert_eq!(unnamed.unwrap_err().problem.code, "import-dump-no-schema");
}

#[test]
fn unsupported_statements_are_refused_with_their_line_number() {
    for (sql, problem) in [
        ("UPDATE t SET a = 2;", "unsupported"),
        ("source other.sql", "unsupported"),
        ("id,name", "unsupported"),
        ("SELECT 1 INTO OUTFILE 'x';", "unsupported"),
        ("/*!50000 DELETE FROM t */;", "unsupported"),
        ("PREPARE s FROM 'DELETE FROM t';", "unsupported"),
        ("SET STATEMENT a=1 FOR DELETE FROM t;", "unsupported"),
        ("SET sql_mode = CONCAT(@@sql_mode, ',ANSI');", "unsupported"),
        ("SET system_versioning_insert_history=1;", "unsupported"),
        ("CREATE FUNCTION f RETURNS STRING SONAME 'f.so';", "unsupported"),
        ("CREATE TABLE u LIKE t;", "unsupported"),
        ("CREATE TABLE u (LIKE t);", "unsupported"),
        ("CREATE INDEX i ON t (a), b int;", "unsupported"),
        ("CREATE INDEX i ON t ((SELECT 1));", "table-query"),
        ("CREATE INDEX i ON u (a);", "no-table"),
        ("ALTER TABLE t ADD COLUMN b int;", "unsupported"),
        ("ALTER TABLE t RENAME TO u;", "unsupported"),
        ("INSERT INTO t SELECT 1;", "unsupported"),
        ("INSERT INTO t SET a = a + 1;", "not-literal"),
        ("INSERT INTO t SET a = 1 ON DUPLICATE KEY UPDATE a = 2;", "not-literal"),
        ("<?xml version=\"1.0\"?>", "xml"),
        ("CREATE TABLE u (a int) SELECT 1 AS a;", "table-query"),
        ("CREATE TABLE u (a int) AS VALUES (1);", "table-query"),
        ("CREATE TABLE u (a blob DEFAULT (LOAD_FILE('x')));", "table-query"),
        ("CREATE TABLE t (a int);", "redefined"),
        ("DROP TABLE t;", "redefined"),
        ("TRUNCATE TABLE t;", "redefined"),
        ("DROP DATABASE shop;", "redefined"),
        ("INSERT INTO u VALUES (1);", "no-table"),
        ("INSERT INTO t (b) VALUES (1);", "no-column"),
        ("INSERT INTO t VALUES (1,2);", "value-count"),
        ("mysqldump: Error 2013: Lost connection to MySQL server", "tool-failed"),
    ] {
        let file = format!("CREATE TABLE t (a int);\nINSERT INTO t VALUES (1);\n{sql}\n");
        assert_eq!(refusal(file), (problem.to_owned(), Some(3)), "{sql}");
    }
}

#[test]
fn a_custom_delimiter_does_not_hide_a_second_statement() {
    for (sql, problem) in [
        ("CREATE TABLE t (a int); DROP DATABASE other", "table-query"),
        ("CREATE VIEW v AS SELECT 1; DROP DATABASE other", "unsupported"),
        ("CREATE PROCEDURE p() BEGIN SELECT 1; END; DROP DATABASE other", "unsupported"),
        ("USE shop; DROP DATABASE other", "unsupported"),
        ("LOCK TABLES t WRITE; INSERT INTO t VALUES (1)", "unsupported"),
    ] {
        assert_eq!(refusal(format!("DELIMITER //\n{sql}//\n")), (problem.to_owned(), Some(2)), "{sql}");
    }
}

#[test]
fn lossy_or_incomplete_dumps_cause_warnings() {
    let complete =
        |sql: &str| format!("-- MySQL dump 10.13\n{sql}\n-- Dumping routines\n-- Dumping events\n-- Dump completed");
    let table = |definition: &str| format!("CREATE TABLE t {definition}; INSERT INTO t VALUES (0);");
    for (file, expected) in [
        (complete(&table("(a double)")), vec![]),
        (complete(&table("(a float)")), vec!["float"]),
        (complete(&table("(a int) WITH SYSTEM VERSIONING")), vec!["history"]),
        (complete(&format!("SET NAMES utf8; {}", table("(a text) CHARSET=utf8mb4"))), vec!["lossy-charset"]),
        (complete(&format!("SET NAMES utf8; {}", table("(a text) CHARSET=utf8"))), vec![]),
        (complete(&format!("SET NAMES utf8; {}", table("(a int) CHARSET=utf8mb4"))), vec![]),
        (complete(&format!("SET NAMES gbk; {}", table("(a text CHARACTER SET utf8)"))), vec!["lossy-charset"]),
        (complete(&table("(a timestamp)")), vec!["no-zone"]),
        (complete(&(table("(a int)") + "CREATE USER a; GRANT ALL ON *.* TO a;")), vec!["accounts"]),
        (complete(&table("(a int)")).replace("-- Dumping events", ""), vec!["omits-objects"]),
        (
            format!("SET @saved_cs_client = @@character_set_client; {}", table("(a timestamp)")),
            vec!["completeness-unknown", "assumed-utc"],
        ),
    ] {
        assert_eq!(warnings(&read_ok(&file).0), expected, "{file}");
    }
}
