//! The change of places: loaded tables come to where clients look for them, and the live ones go.
//!
//! The server renames any number of tables in one statement, wholly or not at all, on every copy of the data and
//! through the loss of any host. So clients see the old tables or the new ones. What cannot move with a table is recreated
//! right after: triggers, views, routines, events, and foreign keys of tables that stay. All of that is written down
//! beforehand in the database itself; whoever finds a change that was cut off finishes it, or takes it back.

use std::time::{Duration, Instant};

use host_database::mariadb::keys::Key;
use host_database::mariadb::{SOCKET, Session, Trouble, literal, quote};
use host_system::Error;
use serde::{Deserialize, Serialize};
use wire::Note;
use wire::backup::{Load, Restored, Until};

use super::code::{Code, Place};
use super::live;
use super::staged::{Left, Phase, Staged};

/// How long one try waits for clients that use the tables; whoever comes meanwhile waits behind it.
const TRY_S: u32 = 5;
/// How long one step of the end waits for them.
pub(super) const END_S: u32 = 60;
const PAUSE: Duration = Duration::from_secs(2);
/// How long it is tried.
const PATIENCE: Duration = Duration::from_secs(90);
/// What the server says when others hold a lock for too long, or got in the way.
const HELD: [&str; 2] = ["1205 ", "1213 "];

/// A table's live name, and the one that it has among those that wait or have gone.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Move {
    pub schema: String,
    pub table: String,
    pub aside: String,
    /// In which of the load's schemas.
    #[serde(default)]
    pub place: usize,
}

impl Move {
    pub fn live(&self) -> String {
        format!("{}.{}", quote(&self.schema), quote(&self.table))
    }

    fn loaded(&self, staged: &Staged) -> String {
        format!("{}.{}", quote(&staged.loading(self.place)), quote(&self.aside))
    }

    fn replaced(&self, staged: &Staged) -> String {
        format!("{}.{}", quote(&staged.replaced(self.place)), quote(&self.aside))
    }
}

/// A live schema in which tables change.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Home {
    pub schema: String,
    /// It was not there, and gets this character set and collation; of one that is replaced they change.
    pub made: bool,
    pub charset: Option<(String, String)>,
    /// Its comment, where the schema comes as a whole.
    #[serde(default)]
    pub comment: Option<String>,
    /// Only these tables change, and of all else only their triggers.
    pub tables: Option<Vec<String>>,
    pub before: Code,
    pub after: Code,
}

impl Home {
    /// As they stand behind the schema's name.
    fn options(&self) -> String {
        let charset = self.charset.as_ref().map(character_set).unwrap_or_default();
        let comment = self.comment.as_ref().map(|text| format!(" COMMENT {}", literal(text))).unwrap_or_default();
        charset + &comment
    }

    fn code(&self, session: &mut Session) -> Result<Code, Error> {
        let place = Place { socket: SOCKET, schema: &self.schema, tables: self.tables.as_deref() };
        Ok(Code::read(session, &place)?.0)
    }
}

/// What somebody asked for: who asks the same again means the same.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Asked {
    pub backup: String,
    pub until: Until,
    pub load: Load,
}

/// A column whose default takes a number of a sequence.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Numbered {
    pub schema: String,
    pub table: String,
    pub column: String,
    /// As the server writes it.
    pub default: String,
}

impl Numbered {
    fn ensure(&self, session: &mut Session) -> Result<(), Error> {
        let place = format!("{}.{}", quote(&self.schema), quote(&self.table));
        let column = quote(&self.column);
        session.change(&format!("ALTER TABLE {place} ALTER COLUMN {column} SET DEFAULT ({})", self.default))?;
        Ok(())
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Change {
    pub asked: Asked,
    /// What is answered once it is done.
    pub restored: Restored,
    pub come: Vec<Move>,
    pub go: Vec<Move>,
    pub homes: Vec<Home>,
    /// Of tables that stay, into those that change.
    pub keys: Vec<Key>,
    /// Of the tables that come, which do not bring them along.
    pub own_keys: Vec<Key>,
    /// Of tables that go, into those that stay: there they would forbid clients to delete rows.
    #[serde(default)]
    pub gone_keys: Vec<Key>,
    #[serde(default)]
    pub numbered: Vec<Numbered>,
    /// Statements that let accounts into a schema that is new.
    pub grants: Vec<String>,
}

impl Change {
    /// Whether clients may miss something between the change of places and its end.
    fn disturbs(&self) -> bool {
        let keys = [&self.keys, &self.own_keys, &self.gone_keys].iter().any(|keys| !keys.is_empty());
        keys || !self.numbered.is_empty() || self.homes.iter().any(|h| h.before.differs(&h.after))
    }

    /// Carries it out. Where it fails, everything is as it was.
    pub fn carry_out(&self, session: &mut Session, staged: &Staged) -> Result<(), Error> {
        staged.note(session, self)?;
        for place in 0..self.homes.len().max(1) {
            session.change(&format!("CREATE DATABASE {}", quote(&staged.replaced(place))))?;
        }
        for home in self.homes.iter().filter(|h| h.made) {
            session.change(&format!("CREATE DATABASE IF NOT EXISTS {}{}", quote(&home.schema), home.options()))?;
        }
        if self.disturbs() {
            staged.enter(session, false, Phase::Changing)?;
        }
        self.exchange(session, staged)?;
        let now: Vec<Code> = self.homes.iter().map(|h| h.before.clone().without_triggers()).collect();
        self.complete(session, staged, &now)
    }

    /// The tables change places, once clients let go of them for a moment.
    fn exchange(&self, session: &mut Session, staged: &Staged) -> Result<(), Error> {
        session.change(&format!("SET SESSION foreign_key_checks = 0, lock_wait_timeout = {TRY_S}"))?;
        let in_the_way = |home: &Home| home.before.in_the_way(&home.schema, &tables(&self.come, &home.schema));
        let mut statements: Vec<String> = self.homes.iter().flat_map(in_the_way).collect();
        let go = self.go.iter().map(|m| (m.live(), m.replaced(staged)));
        let come = self.come.iter().map(|m| (m.loaded(staged), m.live()));
        statements.push(rename(go.chain(come).chain([(staged.mark(false), staged.mark(true))])));
        let begun = Instant::now();
        loop {
            let tried = statements.iter().try_for_each(|s| session.change(s).map(|_| ()));
            let Err(trouble) = tried else { break };
            let held = matches!(&trouble, Trouble::Refused(why) if HELD.iter().any(|h| why.starts_with(h)));
            if !held {
                return Err(trouble.into());
            }
            // Nobody shall miss a trigger for longer than a try.
            self.complete_code(session)?;
            if begun.elapsed() > PATIENCE {
                return Err(Error::Noted(Note::new("backup-load-held").with("seconds", PATIENCE.as_secs())));
            }
            std::thread::sleep(PAUSE);
        }
        Ok(())
    }

    /// What could not move with the tables. `now`: what each schema has of it.
    fn complete(&self, session: &mut Session, staged: &Staged, now: &[Code]) -> Result<(), Error> {
        session.change(&format!("SET SESSION lock_wait_timeout = {END_S}"))?;
        // A view may call a function as an account that must have its rights by then.
        self.grants.iter().try_for_each(|grant| session.change(grant).map(drop))?;
        self.numbered.iter().try_for_each(|column| column.ensure(session))?;
        self.let_go(session, staged)?;
        let nothing = Code::default();
        // Views may look into other schemas, whose functions must be there by then.
        for kinds in Code::ROUNDS {
            for (home, now) in self.homes.iter().zip(now) {
                // Beside loaded tables everything stays that was there; in place of a schema comes the restored one.
                let given_up = if self.asked.load.replace { &home.before } else { &nothing };
                now.become_in(session, (&home.schema, kinds), &home.after, given_up)?;
            }
        }
        for home in &self.homes {
            let options = home.options();
            if !home.made && !options.is_empty() {
                session.change(&format!("ALTER DATABASE {}{options}", quote(&home.schema)))?;
            }
        }
        self.keys.iter().chain(&self.own_keys).try_for_each(|key| key.ensure(session))?;
        staged.enter(session, true, Phase::Done)
    }

    /// Takes off the keys by which replaced tables still hold rows of live ones.
    fn let_go(&self, session: &mut Session, staged: &Staged) -> Result<(), Error> {
        if self.gone_keys.is_empty() {
            return Ok(());
        }
        let places: Vec<String> = (0..self.homes.len()).map(|place| staged.replaced(place)).collect();
        for (place, schema) in places.iter().enumerate() {
            let asides: Vec<String> = self.go.iter().filter(|m| m.place == place).map(|m| m.aside.clone()).collect();
            let keys = if asides.is_empty() { vec![] } else { Key::of(session, schema, &asides)? };
            keys.iter().filter(|k| !places.contains(&k.to_schema)).try_for_each(|key| key.drop_from(session))?;
        }
        Ok(())
    }

    /// Ends what was cut off, or what failed: forwards where the tables have changed places and the rest can follow,
    /// otherwise back. Whether what was loaded serves now.
    pub fn settle(&self, session: &mut Session, left: &Left) -> Result<bool, Error> {
        let staged = &left.staged;
        if left.changed {
            if matches!(left.phase, Phase::Done | Phase::Kept) {
                return Ok(true);
            }
            match self.codes(session).and_then(|now| self.complete(session, staged, &now)) {
                Ok(()) => return Ok(true),
                Err(error) => tracing::warn!(%error, "cannot finalize the loaded data; rolling back"),
            }
            self.reverse(session, staged)?;
        } else if left.phase == Phase::Changing {
            self.complete_code(session)?;
        }
        staged.enter(session, false, Phase::Loading)?;
        for home in self.homes.iter().filter(|h| h.made) {
            let tables = format!(
                "SELECT COUNT(*) FROM information_schema.tables WHERE table_schema = {}",
                literal(&home.schema)
            );
            if session.first::<u64>(&tables)? == Some(0) {
                session.change(&format!("DROP DATABASE IF EXISTS {}", quote(&home.schema)))?;
            }
        }
        Ok(false)
    }

    fn codes(&self, session: &mut Session) -> Result<Vec<Code>, Error> {
        self.homes.iter().map(|home| home.code(session)).collect()
    }

    /// Makes what was taken out of the tables' way.
    fn complete_code(&self, session: &mut Session) -> Result<(), Error> {
        for home in self.homes.iter().filter(|h| h.before.differs(&h.after)) {
            home.code(session)?.complete_in(&home.schema, &home.before)?;
        }
        Ok(())
    }

    /// The tables change places again, and all that belongs to them.
    fn reverse(&self, session: &mut Session, staged: &Staged) -> Result<(), Error> {
        session.change("SET SESSION foreign_key_checks = 0")?;
        for home in &self.homes {
            for statement in home.code(session)?.in_the_way(&home.schema, &tables(&self.go, &home.schema)) {
                session.change(&statement)?;
            }
        }
        let come = self.come.iter().map(|m| (m.live(), m.loaded(staged)));
        let go = self.go.iter().map(|m| (m.replaced(staged), m.live()));
        session.change(&rename(come.chain(go).chain([(staged.mark(true), staged.mark(false))])))?;
        for kinds in Code::ROUNDS {
            for home in &self.homes {
                home.code(session)?.become_in(session, (&home.schema, kinds), &home.before, &home.after)?;
            }
        }
        Ok(self.keys.iter().chain(&self.gone_keys).try_for_each(|key| key.ensure(session))?)
    }
}

/// Ends a change that failed as one that was cut off is ended, over a connection of its own: the one in which it failed may
/// be gone. Whether what was loaded serves all the same.
pub(super) fn recover(staged: &Staged, change: &Change) -> Result<bool, Error> {
    let mut session = live::patient_session()?;
    let left = super::staged::left(&mut session)?.into_iter().find(|l| l.staged == *staged);
    match left {
        Some(left) => change.settle(&mut session, &left),
        None => Ok(false),
    }
}

/// As it stands behind a schema's name.
pub(super) fn character_set((charset, collation): &(String, String)) -> String {
    format!(" CHARACTER SET {charset} COLLATE {collation}")
}

/// Those of one schema.
fn tables<'m>(moves: &'m [Move], schema: &str) -> Vec<&'m str> {
    moves.iter().filter(|m| m.schema == schema).map(|m| m.table.as_str()).collect()
}

fn rename(pairs: impl Iterator<Item = (String, String)>) -> String {
    let pairs: Vec<_> = pairs.map(|(from, to)| format!("{from} TO {to}")).collect();
    format!("RENAME TABLE {}", pairs.join(", "))
}
