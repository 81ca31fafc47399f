//! A lease that lets one control plane node act at a time. A ConfigMap records its holder.

use net::kubernetes::{Api, SYSTEM_CONFIG_MAPS_PATH};
use serde_json::{Value, json};
use wire::Note;

pub struct Lease {
    pub name: &'static str,
    /// After this time without a renewal, another node may take the lease.
    pub duration_ms: i64,
}

impl Lease {
    fn path(&self) -> String {
        format!("{SYSTEM_CONFIG_MAPS_PATH}/{}", self.name)
    }

    fn is_current(&self, held: &Value) -> bool {
        let since = held["data"]["since"].as_str().and_then(|since| since.parse::<i64>().ok()).unwrap_or(0);
        (host_system::clock::now_ms() - since).abs() < self.duration_ms
    }

    pub fn holder(&self, api: &Api) -> Result<Option<String>, Note> {
        let held = api.get(&self.path())?.filter(|held| self.is_current(held));
        Ok(held.and_then(|held| held["data"]["master"].as_str().map(str::to_owned)))
    }

    /// Acquires or renews the lease. Returns the other holder if that fails.
    pub fn acquire(&self, api: &Api, node: &str) -> Result<Option<String>, Note> {
        let data = json!({ "master": node, "since": host_system::clock::now_ms().to_string() });
        let own = json!({ "metadata": { "name": self.name }, "data": data });
        if api.request("POST", SYSTEM_CONFIG_MAPS_PATH, Some(("json", &own)), &[409])?.is_some() {
            return Ok(None);
        }
        let Some(mut held) = api.get(&self.path())? else { return Ok(Some("-".to_owned())) };
        let holder = held["data"]["master"].as_str().unwrap_or("-").to_owned();
        if holder != node && self.is_current(&held) {
            return Ok(Some(holder));
        }
        // The update includes the `resourceVersion` that was read, so only one node can take over.
        held["data"] = data;
        Ok(api.request("PUT", &self.path(), Some(("json", &held)), &[409])?.is_none().then_some(holder))
    }

    pub fn release(&self, api: &Api) -> Result<(), Note> {
        api.request("DELETE", &self.path(), None, &[404]).map(drop)
    }
}
