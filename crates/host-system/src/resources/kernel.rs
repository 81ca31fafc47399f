//! Runtime kernel parameters (sysctl).

use std::fs;
use std::path::PathBuf;

use wire::Difference;

use super::{change, from_changes};
use crate::Error;
use crate::store::{OriginalState, Store};

fn path(key: &str) -> PathBuf {
    PathBuf::from("/proc/sys").join(key.replace('.', "/"))
}

fn read(key: &str) -> Result<String, Error> {
    let path = path(key);
    let text = fs::read_to_string(&path).map_err(Error::file("cannot read the kernel setting", path))?;
    Ok(text.split_whitespace().collect::<Vec<_>>().join(" "))
}

pub fn observe(key: &str, value: &str) -> Result<Difference, Error> {
    let current = read(key)?;
    Ok(if current == value { Difference::None } else { from_changes(vec![change("value", current, value)]) })
}

pub fn apply(store: &Store, cluster: &str, key: &str, value: &str) -> Result<(), Error> {
    store.record_original(cluster, &format!("sysctl:{key}"), || Ok(OriginalState::Value { text: read(key)? }))?;
    set(key, value)
}

pub fn set(key: &str, value: &str) -> Result<(), Error> {
    let path = path(key);
    fs::write(&path, value).map_err(Error::file("cannot set the kernel setting", path))
}
