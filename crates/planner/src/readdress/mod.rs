//! Plans moves, in which a host gets another name or address and keeps its data.

mod addresses;
mod difference;
mod steps;

use model::Cluster;
use wire::Note;
use wire::host_move::HostMove;

pub use steps::plan;

/// The hosts that a file has under another name at the same address, or under the same name at another address.
pub fn moves(before: &Cluster, after: &Cluster) -> Vec<HostMove> {
    let moved = |host: &model::Host| {
        let renamed = || before.hosts.iter().find(|old| old.address == host.address && after.host(&old.name).is_none());
        let old = before.host(&host.name).or_else(renamed)?;
        (old.name != host.name || old.address != host.address).then(|| HostMove {
            name: host.name.to_string(),
            address: host.address,
            former_name: old.name.to_string(),
            former_address: old.address,
        })
    };
    after.hosts.iter().filter_map(moved).collect()
}

/// Why a component cannot follow these moves.
pub(crate) fn component_refusal(before: &Cluster, after: &Cluster, moves: &[HostMove]) -> Option<Note> {
    components::all().iter().find_map(|component| component.preflight().relocation_refusal(before, after, moves))
}

/// The refusal of a move from the applied cluster (`before`, parsed from `text`) to `after`.
pub fn refusal((before, text): (&Cluster, &str), after: &Cluster) -> Option<Note> {
    let moves = moves(before, after);
    // Until the move ends, a former address must still identify one machine.
    let reuses = |host: &&HostMove| before.hosts.iter().any(|old| old.address == host.address);
    if let Some(host) = moves.iter().filter(|host| host.is_readdressed()).find(reuses) {
        return Some(Note::new("relocation-address-reused").with("host", &host.name).with("address", host.address));
    }
    if let Some(note) = component_refusal(before, after, &moves) {
        return Some(note);
    }
    if let Some(key) = difference::other_change(text, after, &moves) {
        return Some(Note::new("relocation-other-change").with("key", key));
    }
    moves.is_empty().then(|| Note::new("relocation-no-moves"))
}
