//! Keeps root's login over the socket working. `ALTER USER root@localhost IDENTIFIED BY …` removes it on every member.

use std::os::unix::fs::MetadataExt;
use std::{fs, thread};

use host_system::history::record_repair;
use mysql::{Conn, OptsBuilder};
use rustix::process::{Uid, geteuid};
use wire::Note;

use super::{Session, SessionError, literal};

/// MariaDB creates this account for its own operating system user, with all privileges.
const SERVER_ACCOUNT: &str = "mysql";
const ROOT_WITHOUT_SOCKET_AUTH_QUERY: &str = "SELECT IFNULL(JSON_VALUE(Priv, '$.plugin'), 'mysql_native_password'), \
    IFNULL(JSON_VALUE(Priv, '$.authentication_string'), '') FROM mysql.global_priv \
    WHERE User = 'root' AND Host = 'localhost' AND Priv NOT LIKE '%unix_socket%'";

/// Connects, and falls back to the server's own account if root is denied. Otherwise a healthy server would count as
/// unresponsive.
pub(super) fn connect(options: OptsBuilder, socket: &str) -> mysql::Result<Conn> {
    match Conn::new(options.clone()) {
        Err(mysql::Error::MySqlError(error)) if [1045, 1698].contains(&error.code) && geteuid().is_root() => {
            connect_as_server(options, socket).ok_or(mysql::Error::MySqlError(error))
        }
        other => other,
    }
}

/// Connects as the server's own OS user. The server checks the connecting thread's UID, so only a short-lived thread
/// has to change its UID.
fn connect_as_server(options: OptsBuilder, socket: &str) -> Option<Conn> {
    let owner = Uid::from_raw(fs::metadata(socket).ok()?.uid());
    let connect = move || {
        rustix::thread::set_thread_res_uid(None, owner, None).ok()?;
        Conn::new(options.user(Some(SERVER_ACCOUNT))).ok()
    };
    thread::Builder::new().spawn(connect).ok()?.join().ok()?
}

/// Adds socket authentication to root's password again. The statement is replicated, so only the writer runs it.
pub fn restore(session: &mut Session, component: &'static str) -> Result<(), SessionError> {
    let query = format!("SET STATEMENT lock_wait_timeout = 0 FOR {ROOT_WITHOUT_SOCKET_AUTH_QUERY}");
    let (plugin, hash): (String, String) = match session.first(&query) {
        Ok(Some(authentication)) => authentication,
        // A dump that is being loaded locks the table.
        Ok(None) | Err(SessionError::Refused(_) | SessionError::NoSuchTable(_) | SessionError::NoQuorum) => {
            return Ok(());
        }
        Err(error) => return Err(error),
    };
    let (plugin, hash) = (literal(&plugin), literal(&hash));
    session.execute(&format!("ALTER USER root@localhost IDENTIFIED VIA unix_socket OR {plugin} USING {hash}"))?;
    record_repair(Some(component), Note::new("history-root-login-restored"));
    Ok(())
}
