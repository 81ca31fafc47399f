//! Makes the local MaxScale follow the agents' writer election, and probes it.
//!
//! MaxScale's own monitor sees only whether a member is synced. It would write to a drained or read-only member, and read
//! from a diverged one. The agent therefore gives the elected writer the best priority, and puts diverged members into
//! maintenance. Without the agent, MaxScale still fails over by itself.

mod admin;

use std::thread;

use net::probes::{ProbeResult, http};
use wire::Note;
use wire::database::maxscale::{MaxscaleMember, MaxscaleSettings};

use self::admin::{Admin, AdminError, Server};

/// Outranks every priority in MaxScale's configuration file.
const WRITER_PRIORITY: u64 = 1;

/// A member's role, as its agent reports it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Role {
    Writer,
    Reader,
    Diverged,
    Unknown,
}

#[derive(Debug, PartialEq, Eq)]
enum Change<'a> {
    Priority(&'a str, u64),
    Maintenance(&'a str, bool),
}

/// Updates MaxScale's priorities and maintenance flags once. The agent calls this periodically.
pub fn follow_election(settings: &MaxscaleSettings) -> Result<(), Note> {
    let admin = Admin::new(settings)?;
    let servers = admin.servers()?;
    for change in changes(&roles(settings), &servers) {
        tracing::info!(?change, "updating MaxScale");
        match change {
            Change::Priority(server, priority) => admin.set_priority(server, priority)?,
            Change::Maintenance(server, is_on) => admin.set_maintenance(server, is_on)?,
        }
    }
    Ok(())
}

/// Checks MaxScale's server list, because MaxScale accepts connections even if it can use no member.
pub fn probe(settings: &MaxscaleSettings) -> ProbeResult {
    match Admin::new(settings).and_then(|admin| admin.servers()) {
        Ok(servers) => check_writer(&servers, || roles(settings)).map_or_else(ProbeResult::passed, ProbeResult::failed),
        // MaxScale still routes, so the virtual IP can stay.
        Err(error @ AdminError::Unauthorized) => ProbeResult { note: Some(error.into()), ..ProbeResult::passed() },
        Err(AdminError::Failed(note)) => ProbeResult::failed(note),
    }
}

/// Reports a writer that MaxScale cannot use. If there is no writer at all, the members' probes report that.
fn check_writer<'a>(servers: &[Server], roles: impl FnOnce() -> Vec<(&'a MaxscaleMember, Role)>) -> Option<Note> {
    let is_cut_off = !servers.iter().any(|it| it.is_writer) && roles().iter().any(|(_, role)| *role == Role::Writer);
    is_cut_off.then(|| Note::new("maxscale-no-writer"))
}

/// Queries the members in parallel, so that an unreachable host does not delay the others.
fn roles(settings: &MaxscaleSettings) -> Vec<(&MaxscaleMember, Role)> {
    let role = |member: &MaxscaleMember| match http::get(&format!("http://{}/verdict/database", member.agent)) {
        Ok((200, _)) => Role::Writer,
        Ok(_) => match http::gauge(member.agent, "quorate_galera_avoided") {
            Some(0) => Role::Reader,
            Some(_) => Role::Diverged,
            None => Role::Unknown,
        },
        Err(_) => Role::Unknown,
    };
    thread::scope(|scope| {
        let requests =
            Vec::from_iter(settings.members.iter().map(|member| (member, scope.spawn(move || role(member)))));
        requests.into_iter().map(|(member, request)| (member, request.join().unwrap_or(Role::Unknown))).collect()
    })
}

/// The updates that MaxScale needs, the writer's first, so that MaxScale never prefers a third member in between.
/// During an election, and for a member whose agent does not answer, MaxScale keeps its previous state.
fn changes<'a>(roles: &[(&'a MaxscaleMember, Role)], servers: &[Server]) -> Vec<Change<'a>> {
    let (writers, others): (Vec<_>, Vec<_>) = roles.iter().copied().partition(|(_, role)| *role == Role::Writer);
    if writers.len() != 1 {
        return vec![];
    }
    let mut changes = Vec::new();
    for (member, role) in writers.into_iter().chain(others) {
        let Some(server) = servers.iter().find(|server| server.name == member.server) else { continue };
        if role != Role::Unknown && server.in_maintenance != (role == Role::Diverged) {
            changes.push(Change::Maintenance(&member.server, role == Role::Diverged));
        }
        let priority = if role == Role::Writer { WRITER_PRIORITY } else { member.priority };
        if server.priority != priority {
            changes.push(Change::Priority(&member.server, priority));
        }
    }
    changes
}

#[cfg(test)]
mod tests {
    use super::Change::{Maintenance, Priority};
    use super::Role::{Diverged, Reader, Unknown, Writer};
    use super::*;

    fn members() -> [MaxscaleMember; 3] {
        [("a", 2), ("b", 3), ("c", 4)].map(|(server, priority)| MaxscaleMember {
            server: server.to_owned(),
            agent: ([192, 0, 2, 1], 9346).into(),
            priority,
        })
    }

    /// `a` is the writer, and `c` is in maintenance.
    fn servers() -> [Server; 3] {
        [("a", 1), ("b", 3), ("c", 4)].map(|(name, priority)| Server {
            name: name.to_owned(),
            priority,
            is_writer: name == "a",
            in_maintenance: name == "c",
        })
    }

    #[test]
    fn maxscale_follows_the_elected_writer_and_avoids_diverged_members() {
        let members = members();
        for (roles, expected) in [
            ([Writer, Reader, Diverged], vec![]),
            ([Writer, Reader, Unknown], vec![]),
            ([Writer, Diverged, Reader], vec![Maintenance("b", true), Maintenance("c", false)]),
            ([Unknown, Writer, Diverged], vec![Priority("b", 1), Priority("a", 2)]),
            ([Unknown, Unknown, Writer], vec![Maintenance("c", false), Priority("c", 1), Priority("a", 2)]),
            ([Unknown, Diverged, Reader], vec![]),
            ([Writer, Writer, Reader], vec![]),
        ] {
            assert_eq!(changes(&Vec::from_iter(members.iter().zip(roles)), &servers()), expected, "{roles:?}");
        }
    }

    #[test]
    fn maxscale_fails_if_it_cannot_use_an_existing_writer() {
        let (members, servers) = (members(), servers());
        let fails = |servers, role| check_writer(servers, || vec![(&members[0], role)]).is_some();
        assert!(fails(&servers[1..], Writer));
        assert!(!fails(&servers[1..], Unknown) && !fails(&servers, Writer));
    }
}
