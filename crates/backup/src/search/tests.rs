//! Tests of the search for destructive statements, on synthetic binary logs.

use flate2::write::ZlibEncoder;
use proptest::prelude::*;

use super::*;
use crate::replay_range::{FORMAT_EVENT, GTID_EVENT, GTID_LIST_EVENT, HEADER_BYTES, MAGIC};
use crate::{BinlogFilter, Position, ReplayRange, latest_backup, parse_until};

const OWN: Ownership<'static> = Ownership { cluster: Some("this"), may_own_unlabelled: false };
const NO_FILTER: SearchFilter = SearchFilter { schema: None, table: None, since_s: None, before_s: None, limit: 100 };

/// A binary log event. Its checksum is text, which would become part of a name if the parser did not remove it.
fn event(at_s: u32, kind: u8, body: &[u8]) -> Vec<u8> {
    let length = (HEADER_BYTES + body.len() + 4) as u32;
    [&at_s.to_le_bytes()[..], &[kind], &1_u32.to_le_bytes(), &length.to_le_bytes(), &[0; 6], body, b"CRCX"].concat()
}

fn transaction(at_s: u32, number: u64, kind: u8, body: &[u8]) -> Vec<u8> {
    [event(at_s, GTID_EVENT, &[&number.to_le_bytes()[..], &[0; 11]].concat()), event(at_s, kind, body)].concat()
}

/// The body of a query event in the schema `app`, with `ANSI_QUOTES`.
fn query(sql: &[u8]) -> Vec<u8> {
    [&[0; 8][..], &[3, 0, 0, 14, 0], &[0; 5], &[1], &4_u64.to_le_bytes(), b"app\0", sql].concat()
}

fn statement(at_s: u32, number: u64, sql: &str) -> Vec<u8> {
    transaction(at_s, number, 2, &query(sql.as_bytes()))
}

fn binlog_bytes(transactions: &[Vec<u8>]) -> Vec<u8> {
    [MAGIC.to_vec(), event(100, FORMAT_EVENT, b"format\x01"), transactions.concat()].concat()
}

fn log(host: &str, from_s: i64, to_s: i64) -> Binlog {
    Binlog { host: host.into(), from_s, sequence: (from_s / 100) as u32, to_s, cluster: Some("this".into()) }
}

fn example_binlog() -> Vec<u8> {
    let mut compressed = ZlibEncoder::new(vec![0x81, 15], flate2::Compression::default());
    compressed.write_all(b"DROP SCHEMA old").unwrap();
    binlog_bytes(&[
        transaction(170, 7, 23, &statement(170, 99, "DROP TABLE in_a_row")),
        transaction(170, 8, 160, b"DROP TABLE in_an_annotation"),
        statement(170, 9, "DROP TABLE orders, shop.items, shop.quorate_old_1"),
        statement(171, 10, "CREATE USER u IDENTIFIED BY 'DROP TABLE s3cret'"),
        statement(172, 11, "TRUNCATE \"Carts\""),
        transaction(173, 12, 165, &query(&compressed.finish().unwrap())),
        statement(174, 13, "DROP DATABASE quorate_replaced_1"),
    ])
}

fn search(filter: &SearchFilter, files: &[(Binlog, Vec<u8>)], backups: &[ListedBackup]) -> SearchResult {
    let mut search = Search::new(filter, OWN);
    for (log, bytes) in files {
        search.scan(log, |to| to.write_all(bytes)).unwrap();
    }
    search.finish(backups, &Vec::from_iter(files.iter().map(|(log, _)| log.clone())))
}

#[test]
fn each_statement_is_found_once_and_filters_narrow_the_result() {
    let files = ["a", "b"].map(|host| (log(host, 100, 200), example_binlog()));
    let (drop, truncate, schema) = (
        "0-1-9 DROP TABLE `app`.`orders`, `shop`.`items`",
        "0-1-11 TRUNCATE TABLE `app`.`Carts`",
        "0-1-12 DROP SCHEMA `old`",
    );
    let named = |schema: Option<&str>, table: Option<&str>| SearchFilter {
        schema: schema.map(str::to_owned),
        table: table.map(str::to_owned),
        ..NO_FILTER
    };
    for (filter, expected, limited) in [
        (NO_FILTER, vec![drop, truncate, schema], false),
        (SearchFilter { limit: 3, ..NO_FILTER }, vec![drop, truncate, schema], false),
        (SearchFilter { limit: 2, ..NO_FILTER }, vec![truncate, schema], true),
        (SearchFilter { since_s: Some(172), before_s: Some(173), ..NO_FILTER }, vec![truncate], false),
        (named(Some("shop"), None), vec!["0-1-9 DROP TABLE `shop`.`items`"], false),
        (named(Some("app"), Some("carts")), vec![truncate], false),
        (named(Some("old"), Some("any")), vec![schema], false),
        (named(Some("app"), Some("in_a_row")), vec![], false),
    ] {
        let result = search(&filter, &files, &[]);
        let found: Vec<_> = result.statements.iter().map(|it| format!("{} {}", it.gtid, it.statement)).collect();
        assert_eq!(found, expected, "{filter:?}");
        assert_eq!(result.limited, limited, "{filter:?}");
    }
}

#[test]
fn the_recovery_target_keeps_the_earlier_transactions_of_the_same_second() {
    let found = search(&NO_FILTER, &[(log("a", 100, 200), example_binlog())], &[]).statements.remove(0);
    let position = Position { file_position: None, gtid: "0-1-6".into() };
    let mut window = ReplayRange::new(&position, false, &parse_until(&found.until).unwrap()).unwrap();
    BinlogFilter::new(io::sink(), &mut window, 0).write_all(&example_binlog()).unwrap();
    assert_eq!((window.gtid().as_str(), window.transactions, window.missed_target()), ("0-1-8", 2, false));
}

fn statement_in_domain(domain: u32, number: u64, sql: &str) -> Vec<u8> {
    let gtid = [&number.to_le_bytes()[..], &domain.to_le_bytes(), &[0; 7]].concat();
    [event(170, GTID_EVENT, &gtid), event(170, 2, &query(sql.as_bytes()))].concat()
}

/// A GTID list event with a flag set in its count field.
fn gtid_list(entries: &[(u32, u32, u64)]) -> Vec<u8> {
    let mut body = (entries.len() as u32 | (1 << 28)).to_le_bytes().to_vec();
    for (domain, server, number) in entries {
        body.extend([&domain.to_le_bytes()[..], &server.to_le_bytes(), &number.to_le_bytes()].concat());
    }
    event(100, GTID_LIST_EVENT, &body)
}

#[test]
fn the_recovery_target_has_the_last_transaction_of_every_domain() {
    let write = |domain, number| statement_in_domain(domain, number, "DO 0");
    let drop = |domain, number| statement_in_domain(domain, number, "DROP TABLE t");
    for (events, until, replayed) in [
        (vec![write(200, 1), write(100, 6), write(100, 7), drop(200, 2), write(100, 8)], "100-1-7,200-1-1", 3),
        (vec![write(100, 6), drop(200, 1), write(100, 7)], "100-1-6,200-1-0", 1),
        (vec![gtid_list(&[(100, 3, 2), (100, 2, 5)]), drop(200, 1), write(100, 6)], "100-2-5,200-1-0", 0),
        (vec![gtid_list(&[(100, 2, 5)]), write(200, 1), drop(100, 6)], "100-2-5,200-1-1", 1),
    ] {
        let bytes = binlog_bytes(&events);
        assert_eq!(search(&NO_FILTER, &[(log("a", 100, 200), bytes.clone())], &[]).statements[0].until, until);
        let position = Position { file_position: None, gtid: "100-2-5".into() };
        let mut window = ReplayRange::new(&position, false, &parse_until(until).unwrap()).unwrap();
        BinlogFilter::new(io::sink(), &mut window, 0).write_all(&bytes).unwrap();
        assert_eq!((window.transactions, window.missed_target()), (replayed, false), "{until}");
    }
}

#[test]
fn the_recovery_target_combines_the_local_domains_of_all_members() {
    let member_log = |host, list: &[(u32, u32, u64)]| {
        (log(host, 100, 200), binlog_bytes(&[gtid_list(list), statement_in_domain(100, 6, "DROP TABLE t")]))
    };
    let files = [member_log("a", &[(200, 1, 9)]), member_log("b", &[(200, 1, 3), (201, 2, 4)])];
    assert_eq!(search(&NO_FILTER, &files, &[]).statements[0].until, "100-1-5,200-1-9,201-2-4");
}

#[test]
fn the_suggested_backup_precedes_the_statement_without_a_binlog_gap() {
    // Each backup takes 60 seconds.
    let backup = |at_s, gtid: &str| {
        let mut backup = crate::retention::tests::backup(at_s, true);
        backup.record.gtid = gtid.into();
        backup
    };
    let files = [(log("a", 0, 50), binlog_bytes(&[])), (log("a", 100, 200), example_binlog())];
    let chosen = |backups: &[ListedBackup]| search(&NO_FILTER, &files, backups).statements.remove(0).backup;
    let backups = [backup(100, "0-1-2"), backup(105, "0-1-8"), backup(110, "0-1-9"), backup(190, "0-1-13")];
    assert_eq!(chosen(&backups), Some(backups[1].record.name.clone()));
    assert_eq!(latest_backup(&RecoveryTarget::Gtid("0-1-8".into()), &backups), Some(&backups[1]));
    assert_eq!(chosen(&[backup(10, "0-1-1")]), None, "there is a gap after it");
    let mut foreign = backup(100, "0-1-2");
    foreign.record.cluster = Some("other".into());
    assert_eq!(chosen(&[foreign]), None);
    let periods = [Period { from_s: 0, to_s: 50 }, Period { from_s: 100, to_s: 200 }];
    assert_eq!(
        search(&NO_FILTER, &[&files[..], &[(log("b", 120, 150), binlog_bytes(&[]))]].concat(), &[]).searched,
        periods
    );
}

#[test]
fn a_corrupt_binlog_fails_and_adds_no_matches() {
    let mut search = Search::new(&NO_FILTER, OWN);
    let (log, complete) = (log("a", 100, 200), example_binlog());
    for bytes in [&complete[..complete.len() - 1], b"", b"not a binary log"] {
        assert!(search.scan(&log, |to| to.write_all(bytes)).is_err());
    }
    assert!(search.scan(&log, |to| to.write_all(&complete).and(Err(io::Error::other("forged")))).is_err());
    assert_eq!(search.finish(&[], &[]), SearchResult::default());
}

#[test]
fn older_logs_are_not_read_once_the_limit_is_exceeded() {
    let filter = SearchFilter { limit: 1, ..NO_FILTER };
    let mut search = Search::new(&filter, OWN);
    assert!(search.needs(&log("a", 0, 100)));
    search.scan(&log("a", 100, 200), |to| to.write_all(&example_binlog())).unwrap();
    assert!(!search.needs(&log("a", 0, 100)) && search.needs(&log("b", 100, 190)));
}

#[test]
fn the_statement_after_an_oversized_one_is_found() {
    let huge = format!("INSERT INTO t VALUES ('{}')", "DROP TABLE t;".repeat(200_000));
    let bytes = binlog_bytes(&[statement(170, 1, &huge), statement(170, 2, "TRUNCATE t")]);
    let found = search(&NO_FILTER, &[(log("a", 100, 200), bytes)], &[]).statements;
    assert_eq!(Vec::from_iter(found.into_iter().map(|it| it.gtid)), ["0-1-2"]);
}

proptest! {
    #[test]
    fn the_result_does_not_depend_on_the_chunk_size(chunk_size in 1_usize..80) {
        let mut chunked = Search::new(&NO_FILTER, OWN);
        let log = log("a", 100, 200);
        chunked.scan(&log, |to| example_binlog().chunks(chunk_size).try_for_each(|chunk| to.write_all(chunk))).unwrap();
        prop_assert_eq!(chunked.finish(&[], &[]), search(&NO_FILTER, &[(log, example_binlog())], &[]));
    }
}

#[test]
fn a_replay_knows_the_time_of_the_first_omitted_transaction() {
    for (until, expected) in [("0-1-6", Some(170)), ("0-1-10", Some(172)), ("0-1-13", None), ("latest", None)] {
        let mut range = ReplayRange::new(&Position::default(), false, &parse_until(until).unwrap()).unwrap();
        BinlogFilter::new(io::sink(), &mut range, 0).write_all(&example_binlog()).unwrap();
        assert_eq!(range.first_omitted_s, expected, "{until}");
    }
}
