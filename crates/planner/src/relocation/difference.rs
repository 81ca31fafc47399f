//! Finds edits other than names and addresses. The plan of a move cannot show their effect, so they are refused.

use std::net::IpAddr;

use model::Cluster;
use serde_json::Value;
use wire::relocation::HostMove;

/// Fields that describe the networks, or how the operator reaches the hosts.
const OF_NETWORK: [&str; 8] =
    ["networks", "network", "prefix", "vrid", "external_address", "service_addresses", "ssh", "respelled"];

/// The path of the first other difference between the applied file and `after`.
pub(super) fn other_change(applied: &str, after: &Cluster, moves: &[HostMove]) -> Option<String> {
    let rename = |text: String, host: &HostMove| {
        model::edit::with_successor(&text, &host.former_name, &host.name, host.former_address)
    };
    let renamed = moves.iter().filter(|host| host.is_renamed()).try_fold(applied.to_owned(), rename);
    let Some(before) = renamed.and_then(|text| model::parse(&text).ok()) else { return Some("hosts".to_owned()) };
    let [before, after] = [&before, after].map(|cluster| serde_json::to_value(cluster).unwrap_or_default());
    difference(&before, &after).map(|path| path.trim_start_matches('.').to_owned())
}

fn difference(before: &Value, after: &Value) -> Option<String> {
    match (before, after) {
        (Value::Object(was), Value::Object(is)) => {
            let mut keys = was.keys().chain(is.keys()).filter(|key| !OF_NETWORK.contains(&key.as_str()));
            keys.find_map(|key| Some(format!(".{key}{}", difference(&before[key], &after[key])?)))
        }
        (Value::Array(was), Value::Array(is)) if was.len() == is.len() => {
            let mut pairs = was.iter().zip(is).enumerate();
            pairs.find_map(|(index, (was, is))| Some(format!("[{index}]{}", difference(was, is)?)))
        }
        (Value::String(was), Value::String(is)) => (without_addresses(was) != without_addresses(is)).then(String::new),
        _ => (before != after).then(String::new),
    }
}

/// The text without IP addresses, networks, and database host patterns such as `10.88.%`.
fn without_addresses(text: &str) -> String {
    let (address, prefix) = text.split_once('/').unwrap_or((text, "0"));
    if address.parse::<IpAddr>().is_ok() && prefix.parse::<u8>().is_ok() {
        return String::new();
    }
    let is_separator = |c: char| !(c.is_ascii_digit() || ".%".contains(c));
    let is_address = |word: &str| word.matches('.').count() >= 3 || word.contains(".%");
    let keep = |piece| if is_address(piece) { str::trim_start_matches(piece, |c| !is_separator(c)) } else { piece };
    text.split_inclusive(is_separator).map(keep).collect()
}
