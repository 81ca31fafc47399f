//! What one master does at a time. A ConfigMap says whose turn it is.

use net::kubernetes::{Api, MAPS};
use serde_json::{Value, json};
use wire::Note;

pub struct Turn {
    pub name: &'static str,
    /// After so long another master takes it over.
    pub lasts_ms: i64,
}

impl Turn {
    fn path(&self) -> String {
        format!("{MAPS}/{}", self.name)
    }

    fn is_current(&self, held: &Value) -> bool {
        let since = held["data"]["since"].as_str().and_then(|since| since.parse::<i64>().ok()).unwrap_or(0);
        (host_system::clock::now_ms() - since).abs() < self.lasts_ms
    }

    /// The control host whose turn it is.
    pub fn holder(&self, api: &Api) -> Result<Option<String>, Note> {
        let held = api.get(&self.path())?.filter(|held| self.is_current(held));
        Ok(held.and_then(|held| held["data"]["master"].as_str().map(str::to_owned)))
    }

    /// Takes or prolongs it, unless it is that of the master that is returned.
    pub fn take(&self, api: &Api, master: &str) -> Result<Option<String>, Note> {
        let data = json!({ "master": master, "since": host_system::clock::now_ms().to_string() });
        let own = json!({ "metadata": { "name": self.name }, "data": data });
        if api.ask("POST", MAPS, Some(("json", &own)), &[409])?.is_some() {
            return Ok(None);
        }
        let Some(mut held) = api.get(&self.path())? else { return Ok(Some("-".to_owned())) };
        let holder = held["data"]["master"].as_str().unwrap_or("-").to_owned();
        if holder != master && self.is_current(&held) {
            return Ok(Some(holder));
        }
        // With the version that was read, so that only one takes it over.
        held["data"] = data;
        Ok(api.ask("PUT", &self.path(), Some(("json", &held)), &[409])?.is_none().then_some(holder))
    }

    pub fn end(&self, api: &Api) -> Result<(), Note> {
        api.ask("DELETE", &self.path(), None, &[404]).map(drop)
    }
}
