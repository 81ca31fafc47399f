//! Parses the output of `iptables-save`, which has the rules of ufw and other iptables frontends.

use super::packet::{IP_IN_IP, TCP, UDP, VRRP};
use super::rules::{Action, Condition, Rule, Table};

/// The `filter` table, if it has an INPUT chain.
pub fn parse_filter_table(listing: &str, v6: bool) -> Option<Table> {
    let mut table =
        Table { name: if v6 { "ip6 filter" } else { "ip filter" }.to_owned(), v6: Some(v6), ..Table::default() };
    let mut filter = false;
    for line in listing.lines() {
        if let Some(name) = line.strip_prefix('*') {
            filter = name == "filter";
        } else if let Some(chain) = line.strip_prefix(':').filter(|_| filter) {
            let mut words = chain.split(' ');
            let name = words.next().unwrap_or_default();
            table.chains.entry(name.to_owned()).or_default();
            let entry = (name.to_owned(), words.next() != Some("DROP"));
            match name {
                "INPUT" => table.input_chains.push(entry),
                "FORWARD" => table.forward_chains.push(entry),
                _ => {}
            }
        } else if let Some((chain, rule)) = line.strip_prefix("-A ").filter(|_| filter).and_then(|l| l.split_once(' '))
        {
            table.chains.entry(chain.to_owned()).or_default().push(self::parse_rule(rule));
        }
    }
    (!table.input_chains.is_empty()).then_some(table)
}

fn parse_rule(text: &str) -> Rule {
    let words = split_words(text);
    let mut words = words.iter().map(String::as_str).peekable();
    let (mut tests, mut then, mut not) = (Vec::new(), Action::Nothing, false);
    while let Some(word) = words.next() {
        if word == "!" {
            not = true;
            continue;
        }
        let mut value = || words.next().unwrap_or_default();
        let condition =
            match word {
                "-j" | "-g" => {
                    then = match value() {
                        "ACCEPT" => Action::Accept,
                        "DROP" | "REJECT" => Action::Refuse,
                        "RETURN" => Action::Return,
                        "LOG" | "NFLOG" | "ULOG" | "MARK" | "CONNMARK" => Action::Nothing,
                        // A verdict left to a userspace program counts as accepted.
                        "NFQUEUE" => Action::Accept,
                        chain if word == "-g" => Action::Goto(chain.to_owned()),
                        chain => Action::Jump(chain.to_owned()),
                    };
                    // The remaining arguments are options of the target.
                    break;
                }
                // The options that follow a module are its conditions. Modules that are not listed here count as unknown.
                "-m" => match value() {
                    "tcp" | "udp" | "multiport" | "conntrack" | "state" | "comment" => continue,
                    "icmp" | "icmp6" => Condition::Protocol(vec![]),
                    _ => Condition::Unknown,
                },
                "--comment" => {
                    value();
                    continue;
                }
                "-s" => value().parse().map_or(Condition::Unknown, |net| Condition::Source { nets: vec![net], not }),
                "-i" => Condition::Interface(vec![value().to_owned()]),
                "-o" => Condition::OutInterface(vec![value().to_owned()]),
                "-d" => value().parse().map_or(Condition::Unknown, |net| Condition::Destination(vec![net])),
                "-p" => Condition::Protocol(match value() {
                    "tcp" => vec![TCP],
                    "udp" => vec![UDP],
                    "vrrp" => vec![VRRP],
                    "ipencap" | "ipv4" => vec![IP_IN_IP],
                    "all" => vec![IP_IN_IP, TCP, UDP, VRRP],
                    other => other.parse::<u8>().into_iter().collect(),
                }),
                "--state" | "--ctstate" => Condition::State(value().split(',').any(|s| s == "NEW")),
                "--dport" | "--dports" => parse_port_ranges(value())
                    .map_or(Condition::Unknown, |ranges| Condition::Port { protocol: None, ranges, not }),
                _ => {
                    while words.peek().is_some_and(|w| !w.starts_with('-') && *w != "!") {
                        words.next();
                    }
                    Condition::Unknown
                }
            };
        let has_own_negation = matches!(condition, Condition::Port { .. } | Condition::Source { .. });
        tests.push(if not && !has_own_negation { Condition::Not(Box::new(condition)) } else { condition });
        not = false;
    }
    Rule { conditions: tests, action: then }
}

fn parse_port_ranges(text: &str) -> Option<Vec<(u16, u16)>> {
    let range = |part: &str| {
        let (from, to) = part.split_once(':').unwrap_or((part, part));
        Some((from.parse().ok()?, to.parse().ok()?))
    };
    text.split(',').map(range).collect()
}

/// Splits a rule into words. A quoted word may contain spaces.
fn split_words(text: &str) -> Vec<String> {
    let (mut words, mut word, mut quoted, mut escaped) = (Vec::new(), String::new(), false, false);
    for c in text.chars() {
        match c {
            _ if escaped => {
                word.push(c);
                escaped = false;
            }
            '\\' if quoted => escaped = true,
            '"' => quoted = !quoted,
            ' ' if !quoted => {
                if !word.is_empty() {
                    words.push(std::mem::take(&mut word));
                }
            }
            _ => word.push(c),
        }
    }
    if !word.is_empty() {
        words.push(word);
    }
    words
}
