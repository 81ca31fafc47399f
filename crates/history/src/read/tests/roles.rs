//! Virtual IPs during partitions.

use super::*;

/// The entries about an address that `a` holds, while the host `isolated` is cut off from 100 s to 120 s.
fn address_entries(isolated: usize, events: &[(i64, &str, bool)]) -> Vec<String> {
    let role = || "vip-platform".to_owned();
    let mut cluster = Simulation::starting_at(0);
    cluster.record(0, "a", Event::RoleHeld(role()));
    cluster.run(100, HEALTHY);
    cluster.run(20, World { sides: [0, 1, 2].map(|host| Some(u8::from(host == isolated))), ..HEALTHY });
    cluster.run(100, HEALTHY);
    for &(at_ms, host, acquires) in events {
        cluster.record(at_ms, host, if acquires { Event::RoleAcquired(role()) } else { Event::RoleReleased(role()) });
    }
    let entries = timeline(&cluster.read(&[0, 1, 2]), &Filter::default()).events;
    let describe = |entry: &Entry| format!("{} from {}", line(entry), entry.argument("from").unwrap_or("-"));
    entries.iter().filter(|entry| entry.argument("role").is_some()).map(describe).collect()
}

#[test]
fn an_address_does_not_move_to_an_isolated_host_that_claims_it() {
    let events = [(100_600, "c", true), (120_000, "c", false), (200_000, "a", false), (200_100, "b", true)];
    assert_eq!(address_entries(2, &events), ["100 address-duplicated c from -", "200 role-moved b from a"]);
}

#[test]
fn an_address_moves_to_the_host_that_keeps_it_after_a_partition() {
    let entries = address_entries(2, &[(100_600, "c", true), (120_000, "a", false)]);
    assert_eq!(entries, ["100 address-duplicated c from -", "120 role-moved c from a"]);
    let entries = address_entries(0, &[(100_600, "b", true), (120_000, "b", false)]);
    assert_eq!(entries, ["100 role-moved b from a", "120 role-moved a from b"]);
    let entries = address_entries(0, &[(100_600, "b", true), (120_000, "a", false), (200_000, "b", false)]);
    assert_eq!(entries, ["100 role-moved b from a", "200 role-released b from b"]);
}
