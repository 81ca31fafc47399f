//! The conversion of tables, views and stored programs.

use proptest::prelude::*;

use super::*;
use crate::check::restore_literals;

fn assert_converted(plan: &Plan, expected: &[&str], removed: &[&str]) {
    let schema = &plan.schemas[0];
    let statements = schema.tables.iter().map(|it| &it.create).chain(schema.objects.iter().map(|it| &it.create));
    let sql = statements.flat_map(|create| create.split_whitespace()).collect::<Vec<_>>().join(" ");
    for text in expected {
        assert!(sql.contains(text), "{text} is missing from {sql}");
    }
    for text in removed {
        assert!(!sql.contains(text), "{text} remains in {sql}");
    }
}

#[test]
fn mysql_5_tables_keep_implicit_collations_and_are_converted_to_innodb() {
    let plan = convert("5.7.20-log", MYSQL_5, "11.8");
    let expected = [
        "`u` varchar(9) CHARACTER SET utf8mb3 COLLATE utf8mb3_general_ci DEFAULT NULL",
        "`l` varchar(9) CHARACTER SET latin1 DEFAULT NULL",
        "COMMENT 'COLLATE utf8mb4_0900_ai_ci, json', `json` int(11)",
        "ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE utf8mb4_general_ci COMMENT='ENGINE=MyISAM'",
        "`doc` longtext CHARACTER SET utf8mb4 COLLATE utf8mb4_bin DEFAULT NULL CHECK (json_valid(if(length(`doc`)",
        "PRIMARY KEY (`grp`,`id`) , KEY (`id`)) ENGINE=InnoDB",
        "VIRTUAL COMMENT 'x'",
        "PARTITION BY RANGE (id) (PARTITION p0 VALUES LESS THAN (10) ENGINE = InnoDB,",
        "as char charset utf8mb4 COLLATE utf8mb4_general_ci)",
        "RETURNS varchar(9) CHARSET utf8mb4 COLLATE utf8mb4_general_ci DETERMINISTIC",
        "NOT PRESERVE DISABLE DO",
    ];
    let removed =
        ["/*", "AUTO_INCREMENT=", "MEMORY", "FIXED", "KEY_BLOCK", "HASH", "ngram", "TABLESPACE", "ENCRYPT", "zlib"];
    assert_converted(&plan, &expected, &removed);
    assert_eq!(codes(&plan, Severity::Error), "");
    assert_eq!(plan.schemas[0].tables[1].auto_increment, Some(42));
    assert_eq!(argument(&plan, "no-primary-key", "names"), "shop.legacy");
    assert_eq!(argument(&plan, "lost-characters", "names"), "shop.child.bin, shop.child.e");
    // `parent` is deferred only because the JSON table refers to it.
    let deferred: Vec<&str> = plan.check.deferred.iter().map(|id| id.table.as_str()).collect();
    assert_eq!(deferred, ["child", "grouped", "legacy", "mem", "parent"]);
}

#[test]
fn only_mysql_8_clauses_that_mariadb_lacks_are_removed() {
    let plan = convert("8.4.2", MYSQL_8, "10.11");
    let expected = [
        "`h` int DEFAULT NULL INVISIBLE",
        "`hn` int NOT NULL , `p` point NOT NULL , `gc` geometrycollection",
        "DEFAULT ('it\\'s')",
        "DEFAULT (unhex(replace(uuid(),'-','')))",
        "KEY `i` (`h` DESC) IGNORED",
        "CHECK (((`a`) REGEXP (_utf8mb4'^a')))",
        "CONSTRAINT `c3` CHECK",
        "json_extract(`child`.`code`,'$') AS `j`",
        "CREATE ALGORITHM=UNDEFINED DEFINER=`quorate_definer`@`localhost` SQL SECURITY DEFINER VIEW `v`",
        "CHARSET utf8mb4 COLLATE utf8mb4_uca1400_nopad_ai_ci DETERMINISTIC",
        "NOT PRESERVE ENABLE COMMENT 'x' DO",
    ];
    assert_converted(
        &plan,
        &expected,
        &["=utf8mb4_0900", "KEY `f`", "KEY `mv`", "`c1`", "AUTOEXTEND", "REPLICA", "root"],
    );
    assert_eq!(codes(&plan, Severity::Error), "");
    assert_eq!(argument(&plan, "functional-index", "names"), "shop.modern.f, shop.modern.mv");
}

#[test]
fn non_ascii_literals_in_generated_columns_are_preserved() {
    for (charset, literal, expected, is_lost) in [
        ("utf8mb4", "_utf8mb4'边'", "AS ('边')", false),
        ("utf8mb4", "_latin1'é'", "AS (convert(x'c3a9' using latin1))", false),
        ("latin1", r"_utf8mb4'边\n\''", "AS (convert(x'e8beb90a27' using utf8mb4))", false),
        ("latin1", "_utf8mb4'????'", "AS (_utf8mb4'????')", true),
    ] {
        let table = format!("CREATE TABLE `t` (`a` text GENERATED ALWAYS AS ({literal})) DEFAULT CHARSET={charset}");
        let plan = convert("8.4.2", &table, "10.11");
        assert_converted(&plan, &[expected], &[]);
        assert_eq!(codes(&plan, Severity::Warning).contains("lost-characters"), is_lost, "{literal}");
    }
}

#[test]
fn mariadb_specific_features_are_preserved() {
    let plan = convert("11.8.10-MariaDB", MARIADB, "10.11");
    let expected =
        ["COMPRESSED", "UNIQUE KEY `big` (`big`) USING HASH", "WITH SYSTEM VERSIONING", "CREATE SEQUENCE `seq`"];
    assert_converted(&plan, &expected, &["Aria", "TRANSACTIONAL", "ROW_FORMAT"]);
    assert_eq!(argument(&plan, "deferred", "names"), "shop.aria, shop.maria, shop.seq");
    assert_eq!((codes(&plan, Severity::Error), codes(&plan, Severity::Warning)), (String::new(), "deferred".into()));
}

#[test]
fn a_substituted_collation_keeps_padding_and_sensitivity() {
    for (from, release, to) in [
        ("utf8mb4_0900_ai_ci", "11.8", "utf8mb4_0900_ai_ci"),
        ("utf8mb4_0900_ai_ci", "10.11", "utf8mb4_uca1400_nopad_ai_ci"),
        ("utf8mb4_0900_ai_ci", "10.6", "utf8mb4_unicode_520_nopad_ci"),
        ("utf8mb4_0900_bin", "10.11", "utf8mb4_nopad_bin"),
        ("utf8mb4_0900_as_cs", "10.6", "utf8mb4_nopad_bin"),
        ("utf8mb4_zh_0900_as_cs", "11.8", "utf8mb4_uca1400_nopad_as_cs"),
        ("utf8mb4_de_pb_0900_ai_ci", "10.11", "utf8mb4_uca1400_german2_nopad_ai_ci"),
        ("utf8mb4_uca1400_ai_ci", "10.6", "utf8mb4_unicode_520_ci"),
        ("utf8_bin", "10.11", "utf8mb3_bin"),
    ] {
        let plan = convert("8.0.33", &format!("CREATE TABLE t (a char(1) COLLATE {from})"), release);
        assert_eq!(plan.schemas[0].tables[0].create, format!("CREATE TABLE t (a char(1) COLLATE {to})"));
    }
}

#[test]
fn definitions_without_a_safe_conversion_are_refused() {
    for (create, code) in [
        ("CREATE TABLE t (a char(1)) DEFAULT CHARSET=gb18030", "charset"),
        ("CREATE TABLE t (a int) ENGINE=FEDERATED", "foreign-engine"),
        ("CREATE TABLE t (a int, UNIQUE KEY `u` (((`a` + 1))))", "unique-functional-index"),
        ("CREATE TABLE t (a binary(16) DEFAULT (uuid_to_bin(uuid(),true)))", "function"),
        ("CREATE VIEW v AS select any_value(a) from t", "function"),
        ("CREATE PROCEDURE p() SELECT 1 MEMBER OF ('[1]')", "function"),
        ("CREATE PROCEDURE p() SELECT regexp_replace(a, 'b', 'c', 2)", "function"),
        ("CREATE VIEW v AS select regexp_substr(a, 'b', 1, 2) from t", "function"),
        ("CREATE TABLE t (`e` vector(3) DEFAULT NULL)", "vector"),
        ("CREATE FUNCTION f(a int) RETURNS int LANGUAGE JAVASCRIPT AS $$ return a $$", "javascript"),
        ("CREATE PROCEDURE p() SELECT any_value(a), charset FROM t", ""),
    ] {
        assert_eq!(codes(&convert("8.0.33", create, "11.8"), Severity::Error), code, "{create}");
    }
}

#[test]
fn stored_programs_are_rewritten_except_for_string_literals() {
    let definer = "CREATE DEFINER=`quorate_definer`@`localhost`";
    for (version, create, expected) in [
        (
            "8.0.33",
            "CREATE PROCEDURE p() SELECT t.j->>'$.a', 'j->'",
            "SELECT json_unquote(json_extract(t.j,'$.a')), 'j->'",
        ),
        ("8.0.33", "CREATE PROCEDURE p() SET CHARACTER SET utf8mb4", "p() SET CHARACTER SET utf8mb4"),
        ("5.7.20", "CREATE PROCEDURE p() SELECT uuid_to_bin(a)", "SELECT uuid_to_bin(a)"),
        ("5.7.20", "/*!50003 CREATE*/ /*!50017 DEFINER=`a`@`%`*/ /*!50003 PROCEDURE p() DO 1 */", "PROCEDURE p() DO 1"),
    ] {
        let plan = convert(version, create, "11.8");
        let converted = plan.schemas[0].objects[0].create.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(converted.starts_with(definer) && converted.ends_with(expected), "{converted}");
    }
}

#[test]
fn sql_mode_and_collation_of_a_stored_program_are_adapted_to_mariadb() {
    let mut catalog = catalog("8.0.33", "CREATE EVENT e ON SCHEDULE EVERY 1 DAY DO DO 1");
    catalog.server.variables = variables("event_scheduler=ON");
    let event = &mut catalog.schemas[0].objects[0];
    event.sql_mode = Some("ONLY_FULL_GROUP_BY,STRICT_TRANS_TABLES,TIME_TRUNCATE_FRACTIONAL".into());
    event.collation_connection = Some("utf8mb4_0900_ai_ci".into());
    event.time_zone = Some("Asia/Shanghai".into());
    let plan = plan(&catalog, &target("10.11"), &Options::default());
    let event = &plan.schemas[0].objects[0];
    assert_eq!(event.sql_mode.as_deref(), Some("STRICT_TRANS_TABLES"));
    assert_eq!(event.collation_connection.as_deref(), Some("utf8mb4_uca1400_nopad_ai_ci"));
    assert_eq!(
        [codes(&plan, Severity::Error), codes(&plan, Severity::Warning)],
        ["event-time-zone", "event-scheduler"]
    );
}

#[test]
fn a_regexp_replacement_is_converted_or_reported() {
    for (sql_mode, replacement, expected) in [
        ("", "'$2-$1'", Some(r"'\\2-\\1'")),
        ("", r"_utf8mb4'\$0\n'", Some(r"'\\0\n'")),
        ("", r"'\\$1 \\\\$1 ''茶'", Some(r"'\\$1 \\\\\\1 ''茶'")),
        ("", "''", Some("''")),
        ("NO_BACKSLASH_ESCAPES", r"'$1\$'", Some(r"'\1\$'")),
        ("", "'$12'", None),
        ("", "'${name}'", None),
        ("", r"'\\1'", None),
        ("", "concat('$1', b)", None),
    ] {
        let create = |replacement: &str| format!("PROCEDURE p() DO regexp_replace(a,'(b)(c)$',{replacement})");
        let mut catalog = catalog("8.0.33", &format!("CREATE {}", create(replacement)));
        catalog.schemas[0].objects[0].sql_mode = Some(sql_mode.into());
        let plan = plan(&catalog, &target("10.11"), &Options::default());
        assert_converted(&plan, &[&create(expected.unwrap_or(replacement))], &[]);
        assert_eq!(codes(&plan, Severity::Warning) == "regexp-replacement", expected.is_none(), "{replacement}");
    }
    let view = "CREATE VIEW v AS select regexp_replace(a,'b','$1')";
    assert_converted(&convert("11.8.10-MariaDB", view, "10.11"), &["'$1'"], &[]);
}

#[test]
fn a_missing_schema_collation_is_inferred_from_the_tables() {
    let (modern, unicode) = ("CHARACTER SET = utf8mb4 COLLATE = utf8mb4_0900_ai_ci", "COLLATE utf8mb4_unicode_520_ci");
    for (version, options, expected) in [
        ("", vec![modern], Some("utf8mb4_uca1400_nopad_ai_ci")),
        ("8.0.33", vec![modern, unicode, unicode], Some("utf8mb4_unicode_520_ci")),
        ("8.0.33", vec!["CHARSET=latin1", "COLLATE=utf8mb4_bin"], Some("utf8mb4_uca1400_nopad_ai_ci")),
        ("5.7.20", vec!["DEFAULT CHARSET=utf8mb4"], Some("utf8mb4_general_ci")),
        ("", vec![""], None),
    ] {
        let tables: Vec<_> = options.iter().map(|options| format!("CREATE TABLE t (a int) {options}")).collect();
        let mut catalog = catalog(version, &tables.join(";\n\n"));
        catalog.server.is_live = false;
        let plan = plan(&catalog, &target("10.11"), &Options::default());
        assert_eq!(plan.schemas[0].collation.as_deref(), expected, "{options:?}");
        assert_eq!(codes(&plan, Severity::Conversion).contains("schema-collation"), expected.is_some());
    }
}

#[test]
fn a_view_gets_a_client_compatible_collation_or_a_warning() {
    let (modern, old, narrow) = ("utf8mb4_0900_ai_ci", "utf8mb4_general_ci", "utf8mb3_general_ci");
    for (version, collation, query, release, expected, warnings) in [
        ("8.0.33", modern, "'开'", "10.11", narrow, ""),
        ("", modern, "'on'", "10.11", narrow, ""),
        ("8.0.33", modern, "'on'", "11.8", "utf8mb3_uca1400_ai_ci", ""),
        ("5.7.20", old, "cast('on' as char charset utf8mb4)", "10.11", old, ""),
        ("5.7.20", old, "'on'", "11.8", "utf8mb3_uca1400_ai_ci", ""),
        ("8.0.33", "utf8mb4_unicode_520_ci", "'on'", "10.11", "utf8mb4_unicode_520_ci", ""),
        ("8.0.33", "utf8mb4_0900_as_cs", "'on'", "10.11", "utf8mb4_uca1400_nopad_as_cs", "view-collation"),
        ("8.0.33", modern, "'😀'", "10.11", old, "view-client"),
        ("8.0.33", modern, "'a' collate utf8mb4_bin", "10.11", old, "view-client"),
        ("8.0.33", modern, "json_set('{}', '$.a', a)", "10.11", old, "view-client"),
        ("8.0.33", modern, "cast(a as char(9))", "10.11", old, "view-conversion"),
        ("8.0.33", modern, "convert(a using utf8mb4)", "10.11", narrow, "view-conversion"),
        ("8.0.33", modern, "convert(a using utf8mb4) collate utf8mb4_bin", "10.11", old, ""),
    ] {
        let mut catalog = catalog(version, &format!("CREATE VIEW v AS select {query}"));
        catalog.server.is_live = false;
        catalog.schemas[0].objects[0].collation_connection = Some(collation.into());
        let plan = plan(&catalog, &target(release), &Options::default());
        assert_eq!(plan.schemas[0].objects[0].collation_connection.as_deref(), Some(expected), "{version}: {query}");
        assert_eq!(codes(&plan, Severity::Warning), warnings, "{version}: {query}");
    }
}

#[test]
fn implicit_collations_in_stored_programs_are_made_explicit_or_reported() {
    for (body, is_reported) in [
        ("CREATE TABLE t (a text) ENGINE=MEMORY CHARSET=utf8mb4~; DO a COLLATE utf8mb4_bin", false),
        ("CREATE TABLE t (a text) CHARSET=utf8mb4 ENGINE=MEMORY COLLATE=utf8mb4_bin", false),
        ("CREATE TABLE t (a text) COLLATE=utf8mb4_bin DEFAULT CHARSET=utf8mb4", false),
        ("CREATE TABLE t (a text CHARSET utf8mb4 NOT NULL COLLATE utf8mb4_bin) CHARSET utf8mb4~", false),
        ("CREATE TABLE t SELECT a FROM u WHERE charset = 'utf8mb4'", false),
        ("ALTER TABLE t CONVERT TO CHARACTER SET utf8mb4~", false),
        ("DO char(65 USING utf8mb4)", true),
        ("DO _utf8mb4 0x41", true),
        ("PREPARE s FROM 'CREATE TABLE t (a text) CHARSET=utf8mb4'", true),
    ] {
        let plan = convert("8.0.33", &format!("CREATE PROCEDURE p() BEGIN {}; END", body.replace('~', "")), "10.11");
        let expected = body.replace('~', " COLLATE utf8mb4_uca1400_nopad_ai_ci");
        assert_converted(&plan, &[&format!("BEGIN {expected}; END")], &[]);
        assert_eq!(codes(&plan, Severity::Warning) == "program-collation", is_reported, "{body}");
    }
}

#[test]
fn unprintable_literals_are_read_from_the_rows() {
    let create = "CREATE TABLE `t` (`e` enum('a','?','?') DEFAULT '?' COMMENT '?', `s` set('?'))";
    let query = |sql: &str| {
        let answers = [("`e` = 2", "😀"), ("DEFAULT(`e`)", "F09F9880"), ("`s` & (1 << 0)", "it's?")];
        Ok::<_, ()>(answers.iter().find(|(part, _)| sql.contains(part)).map(|(_, answer)| (*answer).to_owned()))
    };
    let expected = "CREATE TABLE `t` (`e` enum('a','😀','?') DEFAULT x'F09F9880' COMMENT '?', `s` set('it''s?'))";
    assert_eq!(restore_literals(create.into(), "`t`", query).unwrap(), expected);
}

proptest! {
    #[test]
    fn a_damaged_definition_causes_no_panic(start in 0_usize..4000, length in 0_usize..200) {
        let mut catalog = catalog("8.4.2", MYSQL_8);
        let Schema { tables, objects, .. } = &mut catalog.schemas[0];
        for create in tables.iter_mut().map(|it| &mut it.create).chain(objects.iter_mut().map(|it| &mut it.create)) {
            let start = start % create.len();
            *create = create.chars().take(start).chain(create.chars().skip(start + length)).collect();
        }
        prop_assert_eq!(plan(&catalog, &target("10.11"), &Options::default()).check.tables, 3);
    }
}

#[test]
fn columns_that_behave_differently_on_mariadb_cause_a_warning() {
    for (version, column, expected) in [
        ("8.0.33", "datetime", "fractional-seconds"),
        ("5.7.20", "time(3)", "fractional-seconds"),
        ("8.0.33", "timestamp(6)", ""),
        ("10.6.1-MariaDB", "datetime", ""),
        ("9.6.0", "point", "axis-order"),
        ("8.0.33", "point /*!80003 SRID 4326 */", "srid"),
        ("5.7.20", "point", ""),
        ("8.0.33", "tinyint GENERATED ALWAYS AS (json_extract(`j`,_utf8mb4'$.a')) STORED", "generated-json"),
        ("8.0.33", "int AS (if(j->'$.a' = true, 1, 0))", "generated-json"),
        ("8.0.33", "int AS (json_unquote(json_extract(`j`,_utf8mb4'$.a')))", ""),
        ("8.0.33", "int AS (j->>'$.a' = 'true')", ""),
    ] {
        let plan = convert(version, &format!("CREATE TABLE t (id int PRIMARY KEY, c {column})"), "10.11");
        assert_eq!(codes(&plan, Severity::Warning), expected, "{version}: {column}");
    }
}

#[test]
fn the_recommended_sql_mode_clears_the_fractional_seconds_warning() {
    let mut catalog = catalog("8.0.33", "CREATE TABLE t (at datetime PRIMARY KEY)");
    catalog.server.variables = variables("sql_mode=NO_ZERO_DATE");
    let with_modes = |modes: &str| {
        let mut target = target("10.11");
        target.variables.insert("sql_mode".into(), modes.into());
        plan(&catalog, &target, &Options::default())
    };
    for current in ["NO_ZERO_DATE", "STRICT_TRANS_TABLES"] {
        let before = with_modes(current);
        assert_eq!(codes(&with_modes(argument(&before, "fractional-seconds", "modes")), Severity::Warning), "");
    }
}

#[test]
fn a_refused_column_marks_only_its_own_table_as_refused() {
    let plan = convert("9.6.0", "CREATE TABLE items (e vector(3))", "10.11");
    assert_eq!(["shop.items", "shop.item"].map(|name| plan.refuses(name)), [true, false]);
}
