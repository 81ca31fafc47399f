//! System accounts without login.

use std::sync::{Mutex, PoisonError};

use wire::Difference;

use crate::command;
use crate::error::Error;
use crate::store::{Before, Store};

/// Two steps may need one account. Two `useradd` at once both succeed, and the second gives it other numbers than the first
/// step has already given files to; and while one runs, the account is there before its group.
static ADDING: Mutex<()> = Mutex::new(());

pub fn observe(name: &str) -> Difference {
    let _one = ADDING.lock().unwrap_or_else(PoisonError::into_inner);
    if known(name) { Difference::None } else { Difference::Missing }
}

fn known(name: &str) -> bool {
    std::fs::read_to_string("/etc/passwd").unwrap_or_default().lines().any(|l| l.split(':').next() == Some(name))
}

pub fn apply(store: &Store, cluster: &str, name: &str) -> Result<(), Error> {
    let _one = ADDING.lock().unwrap_or_else(PoisonError::into_inner);
    if known(name) {
        return Ok(());
    }
    store.own(cluster, &format!("user:{name}"), || Ok(Before::Nothing))?;
    let args = [
        "--system",
        "--user-group",
        "--no-create-home",
        "--home-dir",
        "/nonexistent",
        "--shell",
        "/usr/sbin/nologin",
        name,
    ];
    command::succeed("useradd", &args, command::SHORT).map(|_| ())
}
