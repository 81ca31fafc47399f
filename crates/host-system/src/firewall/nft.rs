//! Parses the output of `nft -j list ruleset`.

use std::collections::BTreeMap;
use std::net::IpAddr;

use ipnet::IpNet;
use serde_json::Value;

use super::packet::{IP_IN_IP, TCP, UDP, VRRP};
use super::rules::{Action, Condition, Rule, Table};

/// Name prefix of Quorate's own tables, which block a database's client port or inject the faults of drills.
const OWN_TABLE_PREFIX: &str = "quorate";

/// Every table that filters incoming or forwarded packets.
pub fn parse_tables(listing: &str) -> Vec<Table> {
    let Ok(listing) = serde_json::from_str::<Value>(listing) else { return vec![] };
    let items = listing["nftables"].as_array().map(Vec::as_slice).unwrap_or_default();
    let mut tables: BTreeMap<(String, String), Table> = BTreeMap::new();
    let mut sets: BTreeMap<(String, String, String), &Value> = BTreeMap::new();
    let text = |value: &Value, key: &str| value[key].as_str().unwrap_or_default().to_owned();
    for set in items.iter().filter_map(|i| i.get("set")) {
        sets.insert((text(set, "family"), text(set, "table"), text(set, "name")), &set["elem"]);
    }
    for item in items {
        let Some(object) = item.get("chain").or_else(|| item.get("rule")) else { continue };
        let (family, name) = (text(object, "family"), text(object, "table"));
        let v6 = match family.as_str() {
            "inet" => None,
            "ip" => Some(false),
            "ip6" => Some(true),
            _ => continue,
        };
        if name.starts_with(OWN_TABLE_PREFIX) {
            continue;
        }
        let table = tables.entry((family.clone(), name.clone())).or_default();
        (table.name, table.v6) = (format!("{family} {name}"), v6);
        if item.get("chain").is_some() {
            table.chains.entry(text(object, "name")).or_default();
            let entry = (text(object, "name"), object["policy"] != "drop");
            match object["hook"].as_str().filter(|_| object["type"] == "filter") {
                Some("input") => table.input_chains.push(entry),
                Some("forward") => table.forward_chains.push(entry),
                _ => {}
            }
        } else {
            let set = |set: &str| sets.get(&(family.clone(), name.clone(), set.to_owned())).copied();
            let rules = parse_rule(object["expr"].as_array().map(Vec::as_slice).unwrap_or_default(), &set);
            table.chains.entry(text(object, "chain")).or_default().extend(rules);
        }
    }
    tables.into_values().filter(|t| !t.input_chains.is_empty() || !t.forward_chains.is_empty()).collect()
}

/// Parses one rule. A verdict map yields one rule for each entry.
fn parse_rule<'v>(statements: &[Value], set: &dyn Fn(&str) -> Option<&'v Value>) -> Vec<Rule> {
    let mut tests = Vec::new();
    for statement in statements {
        let Some((kind, value)) = statement.as_object().and_then(|s| s.iter().next()) else { continue };
        if let Some(then) = parse_verdict(kind, value) {
            return vec![Rule { conditions: tests, action: then }];
        }
        match kind.as_str() {
            "match" => tests.push(parse_condition(&value["left"], &value["right"], value["op"] == "!=", set)),
            "vmap" => {
                let pairs = value["data"]["set"].as_array().map(Vec::as_slice).unwrap_or_default();
                return pairs.iter().filter_map(|pair| verdict_map_rule(&tests, &value["key"], pair, set)).collect();
            }
            // These statements do not affect the verdict.
            "counter" | "log" | "notrack" | "mangle" => {}
            "xt" if value["name"] == "comment" => {}
            _ => tests.push(Condition::Unknown),
        }
    }
    vec![]
}

/// One entry of a verdict map as a rule of its own.
fn verdict_map_rule<'v>(
    before: &[Condition],
    key: &Value,
    pair: &Value,
    set: &dyn Fn(&str) -> Option<&'v Value>,
) -> Option<Rule> {
    let (kind, value) = pair.get(1)?.as_object()?.iter().next()?;
    let mut tests = before.to_vec();
    tests.push(parse_condition(key, pair.get(0)?, false, set));
    Some(Rule { conditions: tests, action: parse_verdict(kind, value)? })
}

fn parse_verdict(kind: &str, value: &Value) -> Option<Action> {
    let target = || value["target"].as_str().unwrap_or_default().to_owned();
    Some(match kind {
        // A verdict left to a userspace program counts as accepted.
        "accept" | "queue" => Action::Accept,
        "drop" | "reject" => Action::Refuse,
        "return" => Action::Return,
        "jump" => Action::Jump(target()),
        "goto" => Action::Goto(target()),
        "xt" if value["type"] == "target" && value["name"] == "REJECT" => Action::Refuse,
        _ => return None,
    })
}

fn parse_condition<'v>(left: &Value, right: &Value, not: bool, set: &dyn Fn(&str) -> Option<&'v Value>) -> Condition {
    let named = right.as_str().and_then(|r| r.strip_prefix('@')).map(set);
    let right = match named {
        // A set that is filled dynamically cannot be evaluated.
        Some(None) => return Condition::Unknown,
        Some(Some(elements)) => elements,
        None => right,
    };
    let values: Vec<&Value> = match right.get("set").unwrap_or(right) {
        Value::Array(values) => values.iter().map(|v| v.get("elem").map_or(v, |e| &e["val"])).collect(),
        Value::Null => vec![],
        one => vec![one],
    };
    let words = || values.iter().filter_map(|v| v.as_str());
    let payload =
        |protocol: &str, field: &str| left["payload"]["protocol"] == protocol && left["payload"]["field"] == field;
    let ports = [("tcp", Some(TCP)), ("udp", Some(UDP)), ("th", None)].into_iter().find(|(p, _)| payload(p, "dport"));
    let test = if let Some((_, of)) = ports {
        values.iter().map(|v| parse_port_range(v)).collect::<Option<Vec<_>>>().map(|ranges| Condition::Port {
            protocol: of,
            ranges,
            not,
        })
    } else if payload("ip", "saddr") || payload("ip6", "saddr") {
        values
            .iter()
            .map(|v| parse_networks(v))
            .collect::<Option<Vec<_>>>()
            .map(|n| Condition::Source { nets: n.concat(), not })
    } else if payload("ip", "daddr") {
        values.iter().map(|v| parse_networks(v)).collect::<Option<Vec<_>>>().map(|n| Condition::Destination(n.concat()))
    } else if payload("ip", "protocol") || payload("ip6", "nexthdr") || left["meta"]["key"] == "l4proto" {
        Some(Condition::Protocol(values.iter().filter_map(|v| parse_protocol(v)).collect()))
    } else if left["meta"]["key"] == "iifname" || left["meta"]["key"] == "iif" {
        Some(Condition::Interface(words().map(str::to_owned).collect()))
    } else if left["meta"]["key"] == "oifname" || left["meta"]["key"] == "oif" {
        Some(Condition::OutInterface(words().map(str::to_owned).collect()))
    } else if left["meta"]["key"] == "nfproto" {
        Some(Condition::Family { v6: words().any(|w| w == "ipv6") })
    } else if left["ct"]["key"] == "state" {
        Some(Condition::State(words().any(|w| w == "new")))
    } else if left["ct"]["key"] == "status" {
        // Matches connections redirected by NAT, which the evaluated packets are not.
        Some(Condition::State(false))
    } else if left["payload"]["protocol"] == "udp" {
        // The condition is unknown, but it can only match UDP.
        return Condition::UnknownForProtocol(UDP);
    } else if ["icmp", "icmpv6", "sctp", "dccp"].iter().any(|p| left["payload"]["protocol"] == *p) {
        return Condition::Protocol(vec![]);
    } else {
        None
    };
    match test {
        None => Condition::Unknown,
        Some(test @ (Condition::Port { .. } | Condition::Source { .. })) => test,
        Some(test) if not => Condition::Not(Box::new(test)),
        Some(test) => test,
    }
}

fn parse_port_range(value: &Value) -> Option<(u16, u16)> {
    let port = |v: &Value| v.as_u64().and_then(|p| u16::try_from(p).ok());
    match value.get("range") {
        Some(range) => Some((port(&range[0])?, port(&range[1])?)),
        None => port(value).map(|p| (p, p)),
    }
}

fn parse_networks(value: &Value) -> Option<Vec<IpNet>> {
    if let Some(prefix) = value.get("prefix") {
        let length = prefix["len"].as_u64().and_then(|l| u8::try_from(l).ok())?;
        return Some(vec![IpNet::new(prefix["addr"].as_str()?.parse().ok()?, length).ok()?]);
    }
    if let Some(range) = value.get("range") {
        let end = |n: usize| range[n].as_str()?.parse::<IpAddr>().ok();
        return Some(match (end(0)?, end(1)?) {
            (IpAddr::V4(a), IpAddr::V4(b)) => ipnet::Ipv4Subnets::new(a, b, 0).map(IpNet::V4).collect(),
            (IpAddr::V6(a), IpAddr::V6(b)) => ipnet::Ipv6Subnets::new(a, b, 0).map(IpNet::V6).collect(),
            _ => return None,
        });
    }
    value.as_str()?.parse::<IpAddr>().ok().map(|a| vec![IpNet::from(a)])
}

/// The protocol number. Only the names of protocols that the cluster needs are recognised.
fn parse_protocol(value: &Value) -> Option<u8> {
    match value.as_str() {
        Some("tcp") => Some(TCP),
        Some("udp") => Some(UDP),
        Some("ipencap" | "ipv4") => Some(IP_IN_IP),
        Some("vrrp") => Some(VRRP),
        _ => value.as_u64().and_then(|n| u8::try_from(n).ok()),
    }
}
