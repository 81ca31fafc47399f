//! In-place edits of the cluster file, which preserve its comments and order.
//!
//! An edit changes the text and parses it again. If the result does not have exactly the expected hosts, for example
//! because the list is written on one line, the edit returns `None` and the operator must edit the file manually.

mod addresses;

use std::net::IpAddr;
use std::ops::Range;

pub use self::addresses::with_addresses;
use crate::problem::Span;
use crate::types::Role;
use crate::typos::source::Source;
use crate::yaml::At;
use crate::{raw, yaml};

/// Removes hosts from the file. Returns `None` if the file must be edited manually.
pub fn without_hosts(text: &str, leaving: &[&str]) -> Option<String> {
    let hosts = host_names(text)?;
    let lines: Vec<&str> = text.split_inclusive('\n').collect();
    let entries: Option<Vec<_>> = hosts
        .iter()
        .filter(|(name, _)| leaving.contains(&name.as_str()))
        .map(|(_, at)| entry_lines(&lines, *at))
        .collect();
    let entries = entries?;
    let should_keep = |line: &usize| !entries.iter().any(|e| e.contains(line));
    let mut changed: String = (0..lines.len()).filter(should_keep).map(|line| lines[line]).collect();
    let expected = hosts.iter().map(|(name, _)| name).filter(|name| !leaving.contains(&name.as_str()));
    while let Some(shorter) = without_service_host(&changed, leaving) {
        changed = shorter;
    }
    has_hosts(&changed, expected).then_some(changed)
}

/// Removes one of these hosts from a service's `hosts`, unless it is the only entry. `None` if nothing was removed.
fn without_service_host(text: &str, leaving: &[&str]) -> Option<String> {
    let mut text = Source::new(text).text.to_string();
    let file: raw::File = yaml::read(&text).ok()?;
    let mut lists = file.spec.services.iter().filter_map(|service| service.hosts.as_ref());
    let range = lists.find_map(|hosts| {
        let at = hosts.value.iter().position(|host| leaving.contains(&host.value.as_str()))?;
        range_with_separator(&hosts.value, at)
    })?;
    text.get(range.clone()).filter(|removed| !removed.is_empty())?;
    text.replace_range(range, "");
    Some(text)
}

/// The byte range of a list entry, including the comma or line break that separates it from its neighbour.
fn range_with_separator(list: &[At<String>], at: usize) -> Option<Range<usize>> {
    let span = |at: usize| list.get(at).map(|entry| (entry.span.offset, entry.span.offset + entry.span.len));
    Some(if at == 0 { span(0)?.0..span(1)?.0 } else { span(at - 1)?.1..span(at)?.1 })
}

/// Appends a host to the list. Returns `None` if the file must be edited manually.
pub fn with_host(text: &str, name: &str, address: IpAddr, roles: &[Role]) -> Option<String> {
    let hosts = host_names(text)?;
    let lines: Vec<&str> = text.split_inclusive('\n').collect();
    let last = entry_lines(&lines, hosts.last()?.1)?;
    let first_line = lines.get(last.start)?;
    let indent = first_line.get(..indent(first_line))?;
    let newline = if first_line.ends_with("\r\n") { "\r\n" } else { "\n" };
    let roles: Vec<_> = roles.iter().map(|role| role.as_str()).collect();
    let new = format!(
        "{indent}- {{ name: {}, address: {address}, roles: [{}] }}{newline}",
        yaml_scalar(name),
        roles.join(", ")
    );
    let (before, after) = (lines.get(..last.end)?.concat(), lines.get(last.end..)?.concat());
    let gap = if before.ends_with('\n') { "" } else { newline };
    let changed = format!("{before}{gap}{new}{after}");
    let expected = hosts.iter().map(|(name, _)| name.as_str()).chain([name]);
    has_hosts(&changed, expected).then_some(changed)
}

/// Replaces a host's name and address, and keeps its roles. Returns `None` if the file must be edited manually.
pub fn with_successor(text: &str, former: &str, name: &str, address: IpAddr) -> Option<String> {
    let source = Source::new(text);
    let file: raw::File = yaml::read(&source.text).ok()?;
    let host = file.spec.hosts.value.iter().find(|h| h.name.value == former)?;
    let mut edits = [(host.name.span, yaml_scalar(name)), (host.address.span, address.to_string())];
    edits.sort_by_key(|(span, _)| std::cmp::Reverse(span.offset));
    let mut changed = source.text.to_string();
    for (span, new) in edits {
        changed.get(span.offset..span.offset + span.len)?;
        changed.replace_range(span.offset..span.offset + span.len, &new);
    }
    // Other references to the old name, such as virtual IP candidates, now fail validation, which gives their
    // positions.
    while let Some(span) = crate::parse(&changed).err().and_then(|problems| {
        let is_former_name = |span: &Span| {
            changed
                .get(span.offset..span.offset + span.len)
                .is_some_and(|text| text.trim_matches(['"', '\'']) == former)
        };
        problems.0.into_iter().map(|problem| problem.span).find(is_former_name).filter(|_| former != name)
    }) {
        changed.replace_range(span.offset..span.offset + span.len, &yaml_scalar(name));
    }
    let names = file.spec.hosts.value.iter().map(|h| if h.name.value == former { name } else { h.name.value.as_str() });
    has_hosts(&changed, names).then_some(changed)
}

/// Adds the replacement host `successor` to `text`, after `former`. Its entry is copied from `next`, the cluster file
/// after the replacement, minus the role `without`. Returns `None` if the file must be edited manually.
pub fn with_pending_successor(
    text: &str,
    next: &str,
    (former, successor): (&str, &str),
    without: Option<Role>,
) -> Option<String> {
    let next = with_replaces_key(next, former, successor, without)?;
    let (hosts, next_hosts) = (host_names(text)?, host_names(&next)?);
    let index_of = |hosts: &[(String, Span)], host: &str| hosts.iter().position(|(name, _)| name == host);
    let (lines, next_lines): (Vec<&str>, Vec<&str>) = (text.split_inclusive('\n').collect(), next.lines().collect());
    let at = index_of(&hosts, former)?;
    let former_entry = entry_lines(&lines, hosts.get(at)?.1)?;
    let new = next_lines.get(entry_lines(&next_lines, next_hosts.get(index_of(&next_hosts, successor)?)?.1)?)?;
    let (outer, next_indent) = (" ".repeat(indent(lines.get(former_entry.start)?)), indent(new.first()?));
    let reindent = |line: &&str| format!("{outer}{}\n", line.get(next_indent.min(indent(line))..).unwrap_or_default());
    let before = lines.get(..former_entry.end)?.concat();
    let gap = if before.ends_with('\n') { "" } else { "\n" };
    let changed = format!(
        "{before}{gap}{}{}",
        new.iter().map(reindent).collect::<String>(),
        lines.get(former_entry.end..)?.concat()
    );
    let mut expected: Vec<&str> = hosts.iter().map(|(name, _)| name.as_str()).collect();
    expected.insert(at + 1, successor);
    has_hosts(&changed, expected.into_iter()).then_some(changed)
}

/// Sets the successor's `replaces` key and removes its role `without`.
fn with_replaces_key(text: &str, former: &str, successor: &str, without: Option<Role>) -> Option<String> {
    let mut text = Source::new(text).text.to_string();
    let file: raw::File = yaml::read(&text).ok()?;
    let host = file.spec.hosts.value.iter().find(|h| h.name.value == successor)?;
    let mut edits = Vec::new();
    if let Some(earlier) = &host.replaces {
        edits.push((earlier.span.offset..earlier.span.offset + earlier.span.len, yaml_scalar(former)));
    } else {
        let name = host.name.span;
        let (offset, separator) = addresses::insertion_after(&text, name.offset..name.offset + name.len)?;
        edits.push((offset..offset, format!("{separator}replaces: {}", yaml_scalar(former))));
    }
    let roles = &host.roles.value;
    if let Some(at) = roles.iter().position(|role| without.is_some() && Role::from_name(&role.value) == without) {
        edits.push((range_with_separator(roles, at)?, String::new()));
    }
    edits.sort_by_key(|(range, _)| std::cmp::Reverse(range.start));
    for (range, new) in edits {
        text.get(range.clone())?;
        text.replace_range(range, &new);
    }
    Some(text)
}

/// Sets `bootstrap.signer`. Returns `None` if the file must be edited manually.
pub fn with_signer(text: &str, signer: &str) -> Option<String> {
    let mut changed = Source::new(text).text.to_string();
    let file: raw::File = yaml::read(&changed).ok()?;
    let span = file.spec.bootstrap?.value.signer.span;
    changed.get(span.offset..span.offset + span.len)?;
    changed.replace_range(span.offset..span.offset + span.len, signer);
    (crate::parse(&changed).ok()?.bootstrap?.signer == signer).then_some(changed)
}

/// Quotes a name if other YAML parsers could read it as a number, a boolean or null.
fn yaml_scalar(name: &str) -> String {
    let is_number = name.bytes().all(|b| b.is_ascii_digit() || b"+-._eExXoOaAbBcCdDfF".contains(&b))
        && name.bytes().any(|b| b.is_ascii_digit());
    let is_keyword =
        ["true", "false", "yes", "no", "on", "off", "null", "y", "n"].contains(&name.to_lowercase().as_str());
    if is_number || is_keyword { format!("\"{name}\"") } else { name.to_owned() }
}

/// The host names with their positions.
fn host_names(text: &str) -> Option<Vec<(String, Span)>> {
    let file: raw::File = yaml::read(&Source::new(text).text).ok()?;
    Some(file.spec.hosts.value.into_iter().map(|h| (h.name.value, h.name.span)).collect())
}

fn has_hosts<'n>(text: &str, expected: impl Iterator<Item = impl AsRef<str> + 'n>) -> bool {
    let expected: Vec<String> = expected.map(|name| name.as_ref().to_owned()).collect();
    host_names(text).is_some_and(|now| now.into_iter().map(|(name, _)| name).eq(expected))
}

fn indent(line: &str) -> usize {
    line.len() - line.trim_start().len()
}

/// The lines of the list entry that contains the host name at this position.
fn entry_lines(lines: &[&str], name: Span) -> Option<Range<usize>> {
    let at = usize::try_from(name.line).ok()?.checked_sub(1)?;
    let name_line = lines.get(at)?;
    let starts_entry = |line: &str| line.trim_start().starts_with("- ");
    let above =
        |line: &usize| lines.get(*line).is_some_and(|line| starts_entry(line) && indent(line) < indent(name_line));
    let start = if starts_entry(name_line) { at } else { (0..at).rev().find(above)? };
    let outer = indent(lines.get(start)?);
    let blank = |line: &str| line.trim().is_empty();
    let is_comment = |line: &str| line.trim_start().starts_with('#');
    let inside = |line: &&&str| blank(line) || is_comment(line) || indent(line) > outer;
    let mut end = start + 1 + lines.get(start + 1..)?.iter().take_while(inside).count();
    // Trailing blank lines and outer comments belong to the next entry.
    let belongs_to_next = |line: &str| blank(line) || (is_comment(line) && indent(line) <= outer);
    while end > start + 1 && lines.get(end - 1).is_some_and(|line| belongs_to_next(line)) {
        end -= 1;
    }
    Some(start..end)
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = "\
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  networks:
    - { name: lan, cidr: 10.88.0.0/24 }
  hosts:
    # the first rack
    - { name: node1, address: 10.88.0.11, roles: [control] } # oldest
    - address: 10.88.0.12
      roles:
        - control
      # renamed once
      name: node2

    # the second rack
    - name: node3
      address: 10.88.0.13
      roles: [control]
  endpoints: []
";

    #[test]
    fn removed_hosts_are_dropped_from_services() {
        let with = |first: &str, second: &str| {
            format!("  services:\n    - {{ name: a, hosts: {first} }} # kept\n    - name: b\n      hosts:{second}\n")
        };
        let text = TEXT.to_owned() + &with("[node1, \"node2\", node3]", "\n        - node2\n        - node3");
        let left = |names: &[&str]| without_hosts(&text, names).unwrap().split_once("[]\n").unwrap().1.to_owned();
        assert_eq!(left(&["node2"]), with("[node1, node3]", "\n        - node3"));
        assert_eq!(
            left(&["node2", "node3"]),
            with("[node1]", "\n        - node3"),
            "the last host stays, so that validation reports it"
        );
    }

    #[test]
    fn removing_a_host_deletes_only_its_lines() {
        let without = |names: &[&str]| without_hosts(TEXT, names).unwrap();
        assert_eq!(
            without(&["node1"]),
            TEXT.replace("    - { name: node1, address: 10.88.0.11, roles: [control] } # oldest\n", "")
        );
        let second =
            "    - address: 10.88.0.12\n      roles:\n        - control\n      # renamed once\n      name: node2\n";
        assert_eq!(without(&["node2"]), TEXT.replace(second, ""));
        let third = "    - name: node3\n      address: 10.88.0.13\n      roles: [control]\n";
        assert_eq!(without(&["node2", "node3"]), TEXT.replace(second, "").replace(third, ""));
        assert_eq!(without(&["node9"]), TEXT);
    }

    #[test]
    fn a_new_host_is_appended_in_the_style_of_the_file() {
        let with =
            |text: &str| with_host(text, "node4", "10.88.0.14".parse().unwrap(), &[Role::Control, Role::Database]);
        let new = "    - { name: node4, address: 10.88.0.14, roles: [control, database] }\n";
        assert_eq!(with(TEXT).unwrap(), TEXT.replace("  endpoints: []\n", &format!("{new}  endpoints: []\n")));
        let windows = TEXT.replace('\n', "\r\n");
        assert_eq!(with(&windows).unwrap(), with(TEXT).unwrap().replace('\n', "\r\n"));
        let hosts_last = TEXT.replace("  endpoints: []\n", "");
        assert_eq!(with(hosts_last.trim_end()).unwrap(), format!("{hosts_last}{new}"));
    }

    #[test]
    fn replacing_a_host_changes_only_its_name_and_address() {
        let changed = with_successor(TEXT, "node3", "node7", "10.88.0.17".parse().unwrap()).unwrap();
        assert_eq!(changed, TEXT.replace("node3", "node7").replace("10.88.0.13", "10.88.0.17"));
        assert_eq!(with_successor(TEXT, "node9", "node7", "10.88.0.17".parse().unwrap()), None);
    }

    #[test]
    fn references_to_a_replaced_host_are_updated() {
        let text = crate::preset(crate::Preset::ThreeNode)
            .replace("vip: 10.88.0.101", "vip: 10.88.0.101, candidates: [node1, 'node3']")
            .replace("name: demo", "name: node3");
        let changed = with_successor(&text, "node3", "node7", "10.88.0.17".parse().unwrap()).unwrap();
        assert!(changed.contains("candidates: [node1, node7]"), "{changed}");
        assert_eq!(crate::parse(&changed).unwrap().name, "node3");
    }

    #[test]
    fn a_pending_replacement_host_is_inserted_after_the_old_host() {
        let address = "10.88.0.17".parse().unwrap();
        let two_roles =
            TEXT.replace("[control]", "[control, build]").replace("- control", "- build\n        - control");
        for text in [
            two_roles.replace('\n', "\r\n"),
            two_roles.replace("  endpoints: []\n", "").trim_end().to_owned(),
            two_roles,
        ] {
            for (at, former) in ["node1", "node2", "node3"].into_iter().enumerate() {
                let next = with_successor(&text, former, "node7", address).unwrap().replace("\n    ", "\n      ");
                for (without, roles) in [(None, 2), (Some(Role::Build), 1)] {
                    let both = with_pending_successor(&text, &next, (former, "node7"), without).unwrap();
                    let file: raw::File = yaml::read(&Source::new(&both).text).unwrap();
                    let new = &file.spec.hosts.value[at + 1];
                    assert_eq!((new.address.value.as_str(), new.roles.value.len()), ("10.88.0.17", roles), "{both}");
                    assert_eq!(new.replaces.as_ref().unwrap().value, former);
                }
            }
        }
    }

    #[test]
    fn an_even_member_count_is_valid_only_during_a_host_replacement() {
        let text = crate::preset(crate::Preset::ThreeNode);
        let next = with_successor(text, "node2", "node7", "10.88.0.17".parse().unwrap()).unwrap();
        let both = with_pending_successor(text, &next, ("node2", "node7"), None).unwrap();
        assert_eq!(crate::parse(&both).unwrap().successor(&"node2".into()).unwrap().name.as_str(), "node7");
        for other in ["node7", "node9"] {
            assert_eq!(
                crate::parse(&both.replace("replaces: node2", &format!("replaces: {other}"))).unwrap_err().0.len(),
                2
            );
        }
        let finished = without_hosts(&both, &["node2"]).unwrap();
        assert_eq!(crate::parse(&finished).unwrap(), crate::parse(&next).unwrap());
    }

    #[test]
    fn a_host_list_on_one_line_is_not_edited() {
        let host = |n: u8| format!("{{ name: node{n}, address: 10.88.0.1{n}, roles: [control] }}");
        let start = TEXT.find("  hosts:").unwrap();
        let text = format!("{}  hosts: [{}, {}]\n", &TEXT[..start], host(1), host(2));
        assert_eq!(without_hosts(&text, &["node2"]), None);
        assert_eq!(with_host(&text, "node4", "10.88.0.14".parse().unwrap(), &[Role::Control]), None);
        assert_eq!(without_hosts("hosts: [", &["node2"]), None);
    }
}
