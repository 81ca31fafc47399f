//! Installation scripts, and the exports of Adminer and Navicat.

use wire::database::import::Flavor;

use super::*;
use crate::dump::read_with_window;

#[test]
fn allowed_function_calls_are_normalized() {
    for (data_type, value, expected) in [
        ("bit", "CONV('1', 2, 10) + 0", "CAST(CONV('1',2,10) AS UNSIGNED)"),
        ("bit", "CONVERT(b'1', UNSIGNED)", "CAST(b'1' AS UNSIGNED)"),
        ("blob", "unhex ( '00FF' /* x */ )", "UNHEX('00FF')"),
        ("text", "md5(concat('a', \"b\"))", "MD5(CONCAT('a',\"b\"))"),
        ("text", "CONVERT(0x41 using utf8)", "CONVERT(0x41 USING utf8)"),
        ("json", "CAST('[]' AS JSON)", "'[]'"),
        ("datetime", "sysdate()", "SYSDATE()"),
        ("datetime", "current_timestamp - interval -1 day", "CURRENT_TIMESTAMP-INTERVAL -1 DAY"),
        ("date", "date_add(now(3), interval 1 year)", "DATE_ADD(NOW(3),INTERVAL 1 YEAR)"),
        ("point", "ST_GeomFromText(NULL, 4326)", "ST_GeomFromText(NULL,4326)"),
        ("point", "GeomFromText('POINT(1 2)', SRID(a))", "IFNULL(ST_GeomFromText('POINT(1 2)'),'invalid')"),
        (
            "geometry",
            "ST_GeomFromText('GEOMETRYCOLLECTION(MULTIPOINT((1 2),(3 4)),POINT(5 6))')",
            "IFNULL(ST_GeomFromText('GEOMETRYCOLLECTION(MULTIPOINT( 1 2 , 3 4 ),POINT(5 6))'),'invalid')",
        ),
    ] {
        let file = format!("CREATE TABLE t (a {data_type}); INSERT INTO t VALUES ({value});");
        for window in 1..file.len() {
            let mut batches = Vec::new();
            read_with_window(&mut file.as_bytes(), &shop_selection(), &mut |batch| batches.push(batch), window)
                .unwrap();
            assert_eq!(values(&batches[0]), format!("({expected})"));
        }
    }
}

#[test]
fn version_comments_indexes_and_alters_are_merged_into_the_table() {
    let (summary, batches) = read_ok(
        "CREATE TABLE t (a int, /*!50705 p point,*/ value int) COMMENT 'old' ENGINE = MyISAM;
         CREATE UNIQUE INDEX i USING BTREE ON shop.t (a, value DESC) COMMENT 'x' ALGORITHM = INPLACE;
         create index j on t(value); ALTER TABLE t COMMENT 'new'; /*!50610 ALTER TABLE t engine=InnoDB */;
         INSERT INTO t (a, p, value) VALUE -- it's the first
         (1, /*!50705 0x00,*/-2), # (9,9,9),
         /* ; */ (3, NULL, 4 /*!999999 , 5 */);
         INSERT INTO t (a, p, value) VALUES (5, NULL, 6);",
    );
    let create = summary.catalog.schemas[0].tables[0].create.split_whitespace().collect::<Vec<_>>().join(" ");
    let keys = "UNIQUE KEY `i` (a, value DESC) COMMENT 'x', KEY `j` (value)";
    assert_eq!(create, format!("CREATE TABLE `t` ( a int, p point, value int, {keys} ) ENGINE=InnoDB COMMENT='new'"));
    assert_eq!(batches.iter().map(values).collect::<Vec<_>>(), ["(1,0x00,-2),(3,NULL,4)", "(5,NULL,6)"]);
}

#[test]
fn rows_after_an_insert_trigger_cause_a_warning() {
    let trigger = |event: &str| format!("CREATE TRIGGER g AFTER {event} FOR EACH ROW INSERT INTO u VALUES (1);");
    let rows = "INSERT INTO t VALUES (1);";
    for (script, is_reported) in [
        (trigger("INSERT ON t") + rows, true),
        (format!("{rows}{}{rows}", trigger("INSERT ON shop.`T`")), true),
        (format!("{rows}{}", trigger("INSERT ON t")), false),
        (trigger("INSERT ON t") + "DROP TRIGGER g;" + rows, false),
        (trigger("UPDATE ON t") + rows, false),
        (trigger("INSERT ON u") + rows, false),
    ] {
        let (summary, _) = read_ok(format!("CREATE TABLE t (a int); CREATE TABLE u (a int); {script}"));
        assert_eq!(warnings(&summary).contains(&"trigger-before-rows".to_owned()), is_reported, "{script}");
    }
}

#[test]
fn omitted_ids_are_assigned_in_the_order_of_the_file() {
    let (_, batches) = read_ok(
        "CREATE TABLE t (id int AUTO_INCREMENT KEY, a int) AUTO_INCREMENT 5;
         INSERT t VALUES (null, 1), ('10', 2), (0, 3), (DEFAULT, 4); INSERT t (a) VALUES (5); INSERT t () VALUES ();
         ALTER TABLE t AUTO_INCREMENT = 20; INSERT t (id) VALUES (NULL);",
    );
    assert_eq!(
        batches.iter().map(values).collect::<Vec<_>>(),
        ["(5,1),('10',2),(0,3),(11,4)", "(5,12)", "(13)", "(20)"]
    );
    assert_eq!(batches[1].head.columns, ["a", "id"]);
}

#[test]
fn server_flavor_and_version_are_read_from_the_header() {
    for (header, flavor, version) in [
        ("-- Adminer 4.8.1 MySQL 8.0.33 dump", Flavor::MySql, "8.0.33"),
        ("-- Adminer 4.2.5 MySQL dump", Flavor::MySql, ""),
        ("/*\n Navicat\n Source Server Version : 50720\n*/", Flavor::MySql, "5.7.20"),
        ("/*\n Navicat\n Source Server Version : 101119 (10.11.19)\n*/", Flavor::MariaDb, "10.11.19-MariaDB"),
        ("/*\nSQLyog Ultimate v12.08\nMySQL - 8.0.33 : Database - shop\n*/", Flavor::MySql, "8.0.33"),
    ] {
        let server = read_ok(format!("{header}\nCREATE TABLE t (a int);")).0.catalog.server;
        assert_eq!((server.flavor, server.version.as_str()), (flavor, version));
    }
}

#[test]
fn insert_set_is_rewritten_as_insert_values() {
    let file = "CREATE TABLE t (value int, 名 text);\nINSERT t SET value = 1, -- ;\n 名 = 'a,\nb';\n\
         insert t set value=-2,名=md5('x') ;\nREPLACE INTO`t`SET`value`=DEFAULT;";
    for window in 1..file.len() {
        let mut batches = Vec::new();
        read_with_window(&mut file.as_bytes(), &shop_selection(), &mut |batch| batches.push(batch), window).unwrap();
        let found: Vec<_> = batches.iter().map(|batch| (batch.line, batch.head.columns.len(), values(batch))).collect();
        assert_eq!(found, [(2, 2, "(1,'a,\nb')"), (5, 2, "(-2,MD5('x'))"), (6, 1, "(DEFAULT)")]);
    }
}

#[test]
fn replace_and_ignore_allow_duplicates_only_where_mysql_behaves_the_same() {
    let table = "CREATE TABLE t (id int AUTO_INCREMENT KEY, a text, b int, c int AS (b) UNIQUE, KEY (b), \
         CONSTRAINT u UNIQUE (A(3), b), UNIQUE ((b + 1)));";
    for (insert, expected) in [
        ("INSERT t (a) VALUES (1)", None),
        ("REPLACE t (a) VALUES (1), (2)", Some((true, "id a,b"))),
        ("INSERT IGNORE t (a) VALUES (1)", Some((false, "id a,b"))),
        ("INSERT IGNORE t (a) VALUES (1), (2)", Some((false, "id"))),
        ("INSERT IGNORE t (id) VALUES (1)", Some((false, "id"))),
    ] {
        let (_, batches) = read_ok(format!("{table} {insert}; CREATE UNIQUE INDEX later ON t (b);"));
        let keys = |keys: &[Vec<String>]| keys.iter().map(|key| key.join(",")).collect::<Vec<_>>().join(" ");
        let found = batches[0].head.on_duplicate.as_ref().map(|rule| (rule.replaces, keys(&rule.keys)));
        assert_eq!(found, expected.map(|(replaces, keys)| (replaces, keys.to_owned())), "{insert}");
    }
}
