//! Scheduled events: as the last primary had them where this host is the open primary, and off everywhere else.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use host_database::mariadb::{Session, Trouble};
use host_database::replication::{Scheduled, lead};

use crate::{Error, worker};

/// What is changed so shortly before the primary is lost may be unknown to the next one.
const EACH: Duration = Duration::from_secs(1);
/// For the server's answer; after it the session is given up.
const LIMIT: Duration = Duration::from_secs(5);

/// The epoch in which this host is the open primary.
pub type Leads = Arc<Mutex<Option<u64>>>;

/// `aside`: what is done where this host does not lead.
pub fn start(leads: Leads, aside: fn(&mut Session) -> Result<(), Trouble>) -> Result<(), Error> {
    worker::start("events", move || {
        let (mut session, mut known): (Option<Session>, _) = (None, Scheduled::default());
        loop {
            let since = Instant::now();
            let epoch = *leads.lock().unwrap_or_else(PoisonError::into_inner);
            let done = Session::kept(&mut session, LIMIT).and_then(|session| match epoch {
                Some(epoch) => lead(session, epoch, &mut known),
                None => aside(session),
            });
            if let Err(trouble) = done {
                session = None;
                if epoch.is_some() {
                    tracing::warn!(%trouble, "cannot reconcile scheduled events");
                }
            }
            std::thread::sleep(EACH.saturating_sub(since.elapsed()).max(EACH / 5));
        }
    })
}
