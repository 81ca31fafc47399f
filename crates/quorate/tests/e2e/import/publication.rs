//! Staging and publication on a real server, with the connection lost after every change.

use std::collections::BTreeSet;
use std::io::{self, Read, Write};
use std::net::Shutdown;
use std::os::unix::net::{UnixListener, UnixStream};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use ::import::{Plan, PlannedAccount, PlannedSchema, PlannedTable};
use host_database::mariadb::Session;
use host_import::{Staging, has_begun, publish};
use host_system::Error;
use secret::Secret;
use wire::database::import::{Object, ObjectKind};

use crate::support::sql_server::{Engine, SqlServer};

const LIMIT: Duration = Duration::from_secs(120);
const ORDERS: &str = "CREATE TABLE `订单` (id INT PRIMARY KEY AUTO_INCREMENT, customer INT, note VARCHAR(20) DEFAULT '', \
     FOREIGN KEY (customer) REFERENCES `crm`.`customers` (id)) CHARSET=utf8mb4";
const ITEMS: &str = "CREATE TABLE items (id INT PRIMARY KEY DEFAULT nextval(`shop`.`ids`), parent INT, \
     CONSTRAINT fk FOREIGN KEY (parent) REFERENCES `订单` (id))";
const ITEMS_ARE_COMPLETE: &str = "SELECT COUNT(*) FROM information_schema.columns c, information_schema.table_constraints k \
     WHERE c.table_schema = 'shop' AND c.table_name = 'items' AND c.column_default LIKE 'nextval%' \
     AND k.table_schema = 'shop' AND k.table_name = 'items' AND k.constraint_name = 'fk'";
const OBJECTS: [(ObjectKind, &str, &str); 8] = [
    (ObjectKind::View, "outer", "VIEW `outer` AS select `shop`.`inner`.`n` AS `n` from `shop`.`inner`"),
    (ObjectKind::View, "inner", "VIEW `inner` AS select `shop`.`twice`(count(0)) AS `n` from `crm`.`customers`"),
    (ObjectKind::View, "broken", "VIEW `broken` AS select 1 from `absent`.`t`"),
    (ObjectKind::Function, "twice", "FUNCTION twice(n INT) RETURNS INT DETERMINISTIC RETURN 2 * n"),
    (ObjectKind::Procedure, "nothing", "PROCEDURE nothing() DO 1"),
    (
        ObjectKind::Trigger,
        "z",
        "TRIGGER shop.z BEFORE INSERT ON shop.`订单` FOR EACH ROW SET NEW.note = NEW.note || 'z'",
    ),
    (ObjectKind::Trigger, "a", "TRIGGER a BEFORE INSERT ON `订单` FOR EACH ROW SET NEW.note = NEW.note || '好'"),
    (ObjectKind::Event, "tidy", "EVENT tidy ON SCHEDULE AT '2037-01-01 08:00:00' ENABLE DO DO 1"),
];
/// Existing objects whose names collide with the import's: a table, a trigger and a foreign key.
const EXISTING_OBJECTS: [&str; 12] = [
    "CREATE DATABASE shop CHARACTER SET latin1",
    "CREATE DATABASE other",
    "CREATE TABLE other.owners (id INT PRIMARY KEY)",
    "CREATE TABLE shop.items (id INT PRIMARY KEY, owner INT, CONSTRAINT fk FOREIGN KEY (owner) REFERENCES other.owners (id))",
    "CREATE TABLE shop.legacy (id INT PRIMARY KEY)",
    "CREATE TABLE other.reviews (item INT, FOREIGN KEY (item) REFERENCES shop.items (id))",
    "INSERT INTO other.owners VALUES (1)",
    "INSERT INTO shop.items VALUES (41, 1)",
    "CREATE TRIGGER shop.a AFTER DELETE ON shop.items FOR EACH ROW DO 1",
    "CREATE VIEW shop.ids AS SELECT id FROM shop.items",
    "CREATE FUNCTION shop.twice(n INT) RETURNS INT DETERMINISTIC RETURN 0",
    "CREATE EVENT shop.tidy ON SCHEDULE EVERY 1 DAY DO DO 2",
];

fn plan(next_order: u64) -> Plan {
    let table = |name: &str, create: &str| PlannedTable {
        name: name.to_owned(),
        create: create.to_owned(),
        auto_increment: (create == ORDERS).then_some(next_order),
        ..PlannedTable::default()
    };
    let object = |(kind, name, create): (ObjectKind, &str, &str)| Object {
        kind,
        name: name.to_owned(),
        create: format!("CREATE DEFINER=`app`@`%` {create}"),
        sql_mode: Some("PIPES_AS_CONCAT".to_owned()),
        time_zone: Some("+08:00".to_owned()),
        collation_connection: Some("utf8mb4_bin".to_owned()),
    };
    let shop = PlannedSchema {
        name: "shop".to_owned(),
        charset: Some("utf8mb4".to_owned()),
        collation: Some("utf8mb4_bin".to_owned()),
        tables: vec![table("items", ITEMS), table("订单", ORDERS), table("ids", "CREATE SEQUENCE ids START WITH 500")],
        objects: OBJECTS.map(object).to_vec(),
    };
    let tables = vec![table("customers", "CREATE TABLE customers (id INT PRIMARY KEY)")];
    let crm = PlannedSchema { name: "crm".to_owned(), tables, ..PlannedSchema::default() };
    let account = |user: &str, statements: &[&str]| PlannedAccount {
        user: user.to_owned(),
        host: "%".to_owned(),
        statements: statements.iter().map(|statement| Secret::new((*statement).to_owned())).collect(),
    };
    let accounts = vec![
        account(
            "app",
            &["CREATE USER IF NOT EXISTS app", "GRANT ALL ON shop.* TO app", "GRANT SELECT ON crm.customers TO app"],
        ),
        account("odd", &["CREATE USER odd IDENTIFIED VIA absent", "GRANT ALL ON shop.* TO odd"]),
    ];
    Plan { schemas: vec![shop, crm], accounts, ..Plan::default() }
}

fn start() -> (SqlServer, Session) {
    let server = SqlServer::on_loopback(Engine::MariaDb, &["--skip-networking"]);
    server.execute(EXISTING_OBJECTS);
    let session = server.root().unwrap().into();
    (server, session)
}

fn column(session: &mut Session, sql: &str) -> Vec<String> {
    session.column(sql).unwrap_or_else(|error| panic!("{sql}: {error}"))
}

/// Repeats `work` until it succeeds. Each attempt loses its connection when the server has run a change that no earlier
/// attempt sent, so `work` is resumed from every intermediate state. `check` runs in each state.
fn run_with_interruptions<T>(
    server: &SqlServer,
    work: impl Fn(&mut Session) -> Result<T, Error>,
    mut check: impl FnMut(),
) -> T {
    let directory = tempfile::tempdir().unwrap();
    let socket = directory.path().join("relay");
    let (listener, upstream, mut seen) = (UnixListener::bind(&socket).unwrap(), server.socket(), BTreeSet::new());
    loop {
        let is_cut = AtomicBool::new(false);
        let result = std::thread::scope(|scope| {
            scope.spawn(|| relay(&listener.accept().unwrap().0, &upstream, &mut seen, &is_cut));
            let mut session = Session::open_at(socket.to_str().unwrap(), LIMIT).unwrap();
            session.execute("SET NAMES utf8mb4, sql_mode = ''").unwrap();
            work(&mut session)
        });
        match result {
            Ok(value) => return value,
            Err(error) => assert!(is_cut.into_inner() && error.note().code == "database-silent", "{error}"),
        }
        check();
    }
}

fn relay(mut client: &UnixStream, upstream: &str, seen: &mut BTreeSet<Vec<u8>>, is_cut: &AtomicBool) {
    const COM_QUERY: u8 = 3;
    let server = UnixStream::connect(upstream).unwrap();
    let forward_responses = |mut client: &UnixStream| {
        let mut buffer = vec![0; 1 << 16];
        while let Ok(length @ 1..) = (&server).read(&mut buffer) {
            if is_cut.load(Ordering::SeqCst) || client.write_all(&buffer[..length]).is_err() {
                break;
            }
        }
        let _ = client.shutdown(Shutdown::Both);
    };
    let response_stream = client;
    let mut forward = || -> io::Result<()> {
        let mut header = [0; 4];
        client.read_exact(&mut header)?;
        let mut payload = vec![0; u32::from_le_bytes([header[0], header[1], header[2], 0]) as usize];
        client.read_exact(&mut payload)?;
        if let (0, [COM_QUERY, sql @ ..]) = (header[3], payload.as_slice())
            && !["SELECT ", "SHOW ", "SET ", "USE "].iter().any(|verb| sql.starts_with(verb.as_bytes()))
            && seen.insert(sql.to_vec())
        {
            is_cut.store(true, Ordering::SeqCst);
        }
        (&server).write_all(&[header.as_slice(), &payload].concat())
    };
    std::thread::scope(|scope| {
        scope.spawn(|| forward_responses(response_stream));
        while forward().is_ok() {}
        let _ = server.shutdown(Shutdown::Both);
    });
}

#[test]
fn publication_resumes_after_any_step_and_never_leaves_a_table_without_triggers() {
    let (server, mut root) = start();
    let (first, last) = (plan(7), plan(70));
    let staging = Staging::new("1", &first);
    run_with_interruptions(&server, |session| staging.reconcile(session, &first), || ());
    server.execute([format!("INSERT INTO {}.customers VALUES (1)", staging.schema("crm").unwrap()).as_str()]);
    let could_fire = "SELECT name FROM mysql.event WHERE db <> 'shop' AND status = 'ENABLED' UNION \
                      SELECT trigger_name FROM information_schema.triggers WHERE event_object_table = '订单'";
    run_with_interruptions(
        &server,
        |session| staging.rehearse(session, &first),
        || assert!(column(&mut root, could_fire).is_empty()),
    );
    assert!(staging.reconcile(&mut root, &first).unwrap().is_empty());

    let mut interruptions = 0;
    let triggers = "SELECT trigger_name FROM information_schema.triggers WHERE event_object_table = 'items'";
    let mut rejections = 0;
    let check = || {
        interruptions += 1;
        let has_begun = has_begun(&mut root, &staging).unwrap();
        let mut tables = column(&mut root, "SHOW TABLES FROM shop");
        tables.retain(|table| !table.starts_with("quorate_") && !["inner", "outer"].contains(&table.as_str()));
        if !has_begun {
            assert_eq!(tables, ["ids", "items", "legacy"]);
            assert_eq!(column(&mut root, triggers), ["a"]);
            assert_eq!(root.execute("UPDATE shop.items SET owner = owner WHERE id = 41"), Ok(0));
            return;
        }
        assert_eq!(tables, ["ids", "items", "订单"]);
        // A write has all of its effects, or is rejected. These writes advance neither the counter nor the sequence.
        root.execute("BEGIN").unwrap();
        for (write, effect) in [
            ("INSERT INTO shop.`订单` (id, customer) VALUES (1, 1)", "SELECT note = 'z好' FROM shop.`订单`"),
            ("INSERT INTO shop.items (id) VALUES (1)", ITEMS_ARE_COMPLETE),
        ] {
            match root.execute(write) {
                Ok(_) => assert_eq!(column(&mut root, effect), ["1"], "{write}"),
                Err(error) => {
                    assert!(error.to_string().contains("1205 Quorate is replacing this table"), "{error}");
                    rejections += 1;
                }
            }
        }
        root.execute("ROLLBACK").unwrap();
    };
    let notes = run_with_interruptions(&server, |session| publish(session, &staging, &last, true), check);
    assert!(interruptions > 25 && rejections > 10, "{interruptions} {rejections}");
    let codes: Vec<_> = notes.iter().map(|note| note.code.strip_prefix("import-publish-").unwrap()).collect();
    assert_eq!(codes, ["kept", "account-failed", "account-failed", "object-failed"], "{notes:?}");
    assert_eq!(publish(&mut root, &staging, &last, true).unwrap(), notes);

    server.execute(["INSERT INTO shop.`订单` (customer) VALUES (1)", "INSERT INTO shop.items (parent) VALUES (70)"]);
    let keys = "SELECT CONCAT(constraint_schema, '.', table_name, '>', unique_constraint_schema, '.', referenced_table_name) \
                FROM information_schema.referential_constraints ORDER BY 1";
    for (sql, expected) in [
        ("SHOW DATABASES LIKE 'quorate\\_%'", &["quorate_kept_1_shop"][..]),
        ("SHOW TABLES FROM shop", &["ids", "inner", "items", "outer", "订单"]),
        ("SELECT CONCAT(id, note) FROM shop.`订单`", &["70z好"]),
        ("SELECT id FROM shop.items", &["500"]),
        ("SELECT n FROM shop.`outer`", &["2"]),
        ("SELECT trigger_name FROM information_schema.triggers ORDER BY action_order", &["z", "a"]),
        ("SELECT CONCAT(status, ' ', execute_at) FROM mysql.event", &["ENABLED 2037-01-01 00:00:00"]),
        ("SELECT db_collation FROM mysql.proc WHERE db = 'shop'", &["utf8mb4_bin", "utf8mb4_bin"]),
        ("SELECT user FROM mysql.user WHERE host = '%'", &["app"]),
        (keys, &["other.reviews>shop.items", "shop.items>shop.订单", "shop.订单>crm.customers"]),
        ("SHOW TABLES FROM quorate_kept_1_shop", &["items", "legacy", "quorate_definitions"]),
        ("SELECT id FROM quorate_kept_1_shop.items", &["41"]),
        ("SELECT kind FROM quorate_kept_1_shop.quorate_definitions", &["VIEW", "FUNCTION", "TRIGGER", "EVENT"]),
    ] {
        assert_eq!(column(&mut root, sql), expected, "{sql}");
    }
    assert_eq!(staging.reconcile(&mut root, &last).unwrap_err().note().code, "import-publish-begun");
}

#[test]
fn a_refused_publication_leaves_live_schemas_unchanged() {
    let (server, mut root) = start();
    let mut plan = plan(1);
    let staging = Staging::new("1", &plan);
    let refusal = |session: &mut Session, plan: &Plan, replace: bool| {
        let code = publish(session, &staging, plan, replace).unwrap_err().note().code;
        assert!(!has_begun(session, &staging).unwrap());
        code
    };
    assert_eq!(staging.reconcile(&mut root, &plan).unwrap().len(), 4);
    plan.schemas[1].tables[0].create = "CREATE TABLE customers (id INT PRIMARY KEY, name TEXT)".to_owned();
    assert_eq!(refusal(&mut root, &plan, true), "import-publish-not-staged");
    let recreated: Vec<_> = staging.reconcile(&mut root, &plan).unwrap().iter().map(ToString::to_string).collect();
    assert_eq!(recreated, ["crm.customers"]);

    plan.schemas[0].objects[2].create = "CREATE VIEW broken AS select regexp_like('a', 'a')".to_owned();
    let rejected = staging.rehearse(&mut root, &plan).unwrap_err().note();
    assert_eq!(
        (rejected.code.as_str(), rejected.args["name"].as_str()),
        ("import-publish-object-rejected", "shop.broken")
    );

    assert_eq!(refusal(&mut root, &plan, false), "import-publish-occupied");
    server.execute(["CREATE TABLE other.fans (id INT, FOREIGN KEY (id) REFERENCES shop.legacy (id))"]);
    assert_eq!(refusal(&mut root, &plan, true), "import-publish-referenced");
    server.execute(["DROP TABLE other.fans"]);
    let mut client = Session::from(server.root().unwrap());
    client.execute("LOCK TABLES shop.legacy READ").unwrap();
    assert_eq!(refusal(&mut root, &plan, true), "import-publish-locked");
    // The key of this table would be redirected after the swap, while the guards reject writes.
    for statement in ["UNLOCK TABLES", "BEGIN", "SELECT * FROM other.reviews"] {
        client.execute(statement).unwrap();
    }
    assert_eq!(refusal(&mut root, &plan, true), "import-publish-locked");
    // The import can continue with its staged tables, and their keys.
    assert!(column(&mut root, "SHOW DATABASES LIKE 'crm'").is_empty());
    let staged_key = "SELECT referenced_table_name FROM information_schema.referential_constraints \
                      WHERE constraint_name = 'fk' AND constraint_schema <> 'shop'";
    assert_eq!(column(&mut root, staged_key), ["订单"]);
    assert!(staging.reconcile(&mut root, &plan).unwrap().is_empty());

    host_import::remove_staging(&mut root, "1").unwrap();
    assert!(column(&mut root, "SHOW DATABASES LIKE 'quorate\\_%'").is_empty());
    assert!(column(&mut root, "SHOW TABLES FROM quorate").is_empty());
    assert_eq!(column(&mut root, "SHOW TABLES FROM shop"), ["ids", "items", "legacy"]);
    assert_eq!(column(&mut root, "SELECT trigger_name FROM information_schema.triggers"), ["a"]);
}

#[test]
fn a_view_that_cannot_be_opened_is_saved_and_replaced() {
    let (server, mut root) = start();
    server.execute([
        "SET collation_connection = utf8mb4_unicode_ci",
        "CREATE VIEW shop.mixed AS SELECT id FROM shop.items WHERE HEX(id) = 'A'",
    ]);
    assert!(root.execute("SHOW CREATE VIEW shop.mixed").is_err());
    let plan = plan(7);
    let staging = Staging::new("1", &plan);
    staging.reconcile(&mut root, &plan).unwrap();
    publish(&mut root, &staging, &plan, true).unwrap();
    let saved =
        column(&mut root, "SELECT definition FROM quorate_kept_1_shop.quorate_definitions WHERE name = 'mixed'");
    assert!(saved[0].starts_with("CREATE VIEW `mixed` AS select") && saved[0].contains("hex("), "{saved:?}");
}

#[test]
fn a_publication_started_by_an_earlier_release_is_completed() {
    let (server, mut root) = start();
    let plan = plan(7);
    let staging = Staging::new("1", &plan);
    staging.reconcile(&mut root, &plan).unwrap();
    let record = r#"{"schemas":[{"name":"shop","keptIn":"quorate_kept_1_shop","objects":[
        {"kind":"VIEW","name":"ids","table":null},{"kind":"TRIGGER","name":"a","table":"items"}]}],
        "incomingKeys":[],"isFinished":false}"#;
    server.execute([
        "CREATE DATABASE quorate_kept_1_shop",
        &format!("INSERT INTO quorate.import_1_staged VALUES ('replaced', '{record}')"),
        &format!(
            "RENAME TABLE shop.items TO shop.quorate_old_{}, shop.legacy TO quorate_kept_1_shop.legacy, \
             quorate.import_1_staged TO quorate.import_1_published",
            host_database::swap::digest("items")
        ),
    ]);
    publish(&mut root, &staging, &plan, true).unwrap();
    assert_eq!(column(&mut root, "SHOW TABLES FROM shop"), ["ids", "inner", "items", "outer", "订单"]);
    assert_eq!(column(&mut root, "SELECT id FROM quorate_kept_1_shop.items"), ["41"]);
    assert_eq!(column(&mut root, "SELECT event_object_table FROM information_schema.triggers"), ["订单", "订单"]);
}
