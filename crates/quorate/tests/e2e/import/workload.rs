//! An application that writes to the source throughout an import, and records the acknowledged writes.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use mysql::Conn;
use mysql::prelude::Queryable;

use super::LIMIT;
use super::contents::Sql;
use super::source::{APP_PASSWORD, Source};
use crate::support::eventually;
use crate::support::sql_server::Engine;

/// Each transaction inserts the id `#` into its table.
const TRANSACTIONS: [(&str, &[&str]); 3] = [
    (
        "shop.ledger",
        &[
            "USE shop",
            "SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO'",
            "START TRANSACTION",
            "INSERT INTO ledger (id, note) VALUES (#, '写😀')",
            "INSERT INTO orders (id, customer) VALUES (#, # % 10)",
            "INSERT INTO items VALUES (#, 1, '茶'), (#, 2, NULL)",
            "UPDATE orders SET total = total + 1, id = id + 1000000 WHERE id = # - 2",
            "DELETE FROM orders WHERE id = # + 999990",
            "INSERT INTO tags VALUES (CONCAT('新', # % 7), 1) ON DUPLICATE KEY UPDATE uses = uses + 1",
            "INSERT INTO visits VALUES ('首页', #), ('首页', #)",
            "DELETE FROM visits WHERE n = # - 1 LIMIT 1",
            "INSERT INTO measures (id, side) VALUES (#, #)",
            "UPDATE measures SET side = side + 1 WHERE id = # - 1",
            "REPLACE INTO copies SELECT * FROM types",
            "DELETE FROM copies WHERE id = # % 4",
            "COMMIT",
        ],
    ),
    ("archive.legacy", &["INSERT INTO archive.legacy VALUES (#, 'déjà')"]),
    ("shop.documents", &["INSERT INTO shop.documents VALUES (#, JSON_OBJECT('序号', #))"]),
];

#[derive(Default)]
pub struct Journal {
    acknowledged: Vec<(&'static str, u64)>,
    failures: usize,
    last_error: String,
}

/// Writes until it is dropped.
pub struct Workload {
    journal: Arc<Mutex<Journal>>,
}

impl Workload {
    pub fn start(source: &Source) -> Self {
        let login = match source.server.engine {
            // `read_only` does not stop MariaDB's root.
            Engine::MariaDb => source.server.login("root", None),
            Engine::MySql(_) => source.server.login("app", Some(APP_PASSWORD)),
        };
        let workload = Self { journal: Arc::default() };
        let journal = Arc::downgrade(&workload.journal);
        std::thread::spawn(move || {
            let mut connection = None;
            for (id, (table, statements)) in (1_u64..).flat_map(|id| TRANSACTIONS.map(|transaction| (id, transaction)))
            {
                std::thread::sleep(Duration::from_millis(20));
                let Some(journal) = journal.upgrade() else { return };
                let Ok(mut journal) = journal.lock() else { return };
                let result = connection.take().map_or_else(|| Conn::new(login.clone()), Ok).and_then(|mut session| {
                    statements.iter().try_for_each(|sql| session.query_drop(sql.replace('#', &id.to_string())))?;
                    Ok(session)
                });
                match result {
                    Ok(session) => {
                        journal.acknowledged.push((table, id));
                        connection = Some(session);
                    }
                    Err(error) => (journal.failures, journal.last_error) = (journal.failures + 1, error.to_string()),
                }
            }
        });
        workload.assert_writes();
        workload
    }

    /// No write starts until the guard is dropped.
    pub fn pause(&self) -> MutexGuard<'_, Journal> {
        self.journal.lock().unwrap()
    }

    #[track_caller]
    pub fn assert_writes(&self) {
        let ledger_entries = || self.pause().acknowledged.iter().filter(|(table, _)| *table == "shop.ledger").count();
        let (goal, failures) = (ledger_entries() + 12, self.pause().failures);
        eventually("the source acknowledges writes", LIMIT, || {
            let journal = self.pause();
            assert!(journal.failures < failures + 100, "{}", journal.last_error);
            drop(journal);
            ledger_entries() >= goal
        });
    }

    /// Asserts that every kind of write fails, also on new connections.
    #[track_caller]
    pub fn assert_refused(&self) {
        let counts = || {
            let journal = self.pause();
            (journal.acknowledged.len(), journal.failures)
        };
        let (acknowledged, failures) = counts();
        eventually("the application tries again", LIMIT, || {
            let now = counts();
            assert_eq!(now.0, acknowledged, "the source still accepts writes");
            now.1 >= failures + 2 * TRANSACTIONS.len()
        });
    }

    #[track_caller]
    pub fn assert_on(&self, server: &impl Sql) {
        let acknowledged = self.pause().acknowledged.clone();
        for (table, _) in TRANSACTIONS {
            let present: BTreeSet<String> = server.query(&format!("SELECT id FROM {table}")).into_iter().collect();
            let is_lost = |(written_to, id): &&(&str, u64)| *written_to == table && !present.contains(&id.to_string());
            assert_eq!(acknowledged.iter().find(is_lost), None, "an acknowledged write is lost");
        }
    }
}
