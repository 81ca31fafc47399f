//! Sets the service addresses and the external address of a host in a cluster file.

use std::net::IpAddr;

use super::{has_hosts, host_names};
use crate::typos::source::Source;
use crate::yaml::At;
use crate::{raw, yaml};

/// Sets a host's addresses. An empty list or `None` leaves that key unchanged. Returns `None` if the file must be
/// edited manually, for example if the number of existing service addresses changes.
pub fn with_addresses(text: &str, name: &str, service: &[IpAddr], external: Option<IpAddr>) -> Option<String> {
    if service.is_empty() && external.is_none() {
        return Some(text.to_owned());
    }
    let expected = host_names(text)?;
    let mut text = Source::new(text).text.to_string();
    let file: raw::File = yaml::read(&text).ok()?;
    let host = file.spec.hosts.value.iter().find(|host| host.name.value == name)?;
    let range = |at: &At<String>| at.span.offset..at.span.offset + at.span.len;
    let (mut edits, mut added) = (Vec::new(), Vec::new());
    if host.service_addresses.len() == service.len() {
        edits.extend(host.service_addresses.iter().zip(service).map(|(at, new)| (range(at), new.to_string())));
    } else if host.service_addresses.is_empty() {
        let list: Vec<_> = service.iter().map(IpAddr::to_string).collect();
        added.push(format!("serviceAddresses: [{}]", list.join(", ")));
    } else if !service.is_empty() {
        return None;
    }
    match (&host.external_address, external) {
        (Some(at), Some(new)) => edits.push((range(at), new.to_string())),
        (None, Some(new)) => added.push(format!("externalAddress: {new}")),
        (_, None) => {}
    }
    let (offset, separator) = insertion_after(&text, range(&host.address))?;
    edits.push((offset..offset, added.iter().map(|key| format!("{separator}{key}")).collect()));
    edits.sort_by_key(|(range, _)| std::cmp::Reverse(range.start));
    for (range, new) in edits {
        text.get(range.clone())?;
        text.replace_range(range, &new);
    }
    has_hosts(&text, expected.iter().map(|(name, _)| name)).then_some(text)
}

/// The offset at which a new key can be inserted after `value`, and the separator that must precede the key.
pub(super) fn insertion_after(text: &str, value: std::ops::Range<usize>) -> Option<(usize, String)> {
    let start = text.get(..value.start)?.rfind('\n').map_or(0, |end| end + 1);
    let end = text.get(value.start..)?.find('\n').map_or(text.len(), |end| value.start + end);
    let key = text.get(start..value.start)?;
    let in_braces = key.contains(['{', ',']) || text.get(value.end..end)?.trim_start().starts_with([',', '}']);
    let column = key.len() - key.trim_start_matches([' ', '-']).len();
    Some(if in_braces { (value.end, ", ".to_owned()) } else { (end, format!("\n{}", " ".repeat(column))) })
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = "\
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  networks: [{ name: lan, cidr: 10.0.0.0/24 }]
  hosts:
    - { name: a, address: 10.0.0.1, roles: [control] }
    - name: b
      address: 10.0.0.2 # second
      roles: [control]
    - { name: c, address: 10.0.0.3, serviceAddresses: [10.0.1.3], externalAddress: 10.0.2.3, roles: [control] }
";

    #[test]
    fn addresses_are_added_or_replaced_in_place() {
        let (service, external) = ([IpAddr::from([10, 0, 1, 9])], Some(IpAddr::from([10, 0, 2, 9])));
        for (name, from, to) in [
            ("a", "0.1,", "0.1, serviceAddresses: [10.0.1.9], externalAddress: 10.0.2.9,"),
            ("b", "# second", "# second\n      serviceAddresses: [10.0.1.9]\n      externalAddress: 10.0.2.9"),
            ("c", "[10.0.1.3], externalAddress: 10.0.2.3", "[10.0.1.9], externalAddress: 10.0.2.9"),
        ] {
            assert_eq!(with_addresses(TEXT, name, &service, external), Some(TEXT.replace(from, to)), "{name}");
        }
        assert_eq!(with_addresses(TEXT, "c", &[], external), Some(TEXT.replace("10.0.2.3", "10.0.2.9")));
        assert_eq!(with_addresses(TEXT, "c", &[service[0]; 2], None), None);
    }
}
