//! A connection to the local database server that is opened on demand, and dropped when the server is unresponsive.

use std::time::Duration;

use host_database::mariadb::{Session, SessionError};

pub(crate) struct LazySession {
    timeout: Duration,
    session: Option<Session>,
}

impl LazySession {
    pub(crate) fn new(timeout: Duration) -> Self {
        Self { timeout, session: None }
    }

    pub(crate) fn with<T>(
        &mut self,
        work: impl FnOnce(&mut Session) -> Result<T, SessionError>,
    ) -> Result<T, SessionError> {
        let result = work(Session::reuse_or_open(&mut self.session, self.timeout)?);
        if matches!(result, Err(SessionError::Unresponsive(_))) {
            self.session = None;
        }
        result
    }
}
