//! The preview that the operator confirms before hosts are removed.

use planner::host_removal::{joining_hosts, missing_groups, stateful_components};
use runner::credentials::external_ca;
use wire::Note;

use super::forecast;
use super::request::{CheckedRemoval, RemovalRequest};
use crate::cluster_file::comma_separated;
use crate::failure::Failure;
use crate::preview::{Level, Preview, Section, Tolerance};
use crate::{rotation, run};

/// Checks every phase, and describes them in their order.
pub(super) async fn build(removal: &CheckedRemoval<'_>) -> Result<Preview, Failure> {
    let CheckedRemoval { request: RemovalRequest { session, original: saved, next, options }, hosts, .. } = removal;
    let (before, after) = (&removal.applied.cluster, &next.cluster);
    let last_run = forecast::check(removal).await?;
    let (mut preview, mut warnings) = (Preview::default(), Vec::new());
    preview.add_file_change(&removal.applied.text, &next.text);
    if let Some(transition) = &removal.transition {
        let plan = run::plan(session, transition, &options.run, &run::Mode::default()).await?.plan;
        for (former, new) in hosts.iter().filter_map(|former| Some((former, transition.cluster.successor(former)?))) {
            let note = Note::new("node-successor-first").with("host", &new.name).with("address", new.address);
            preview.add(Level::Info, note.with("former", former));
        }
        warnings.clone_from(&plan.remarks);
        preview.add_plan(&transition.cluster, plan);
        preview.add(Level::Paragraph, Note::new("node-after-that"));
    }
    describe_membership(removal, &mut preview);
    let resolvers = components::registry::name_servers_change(before, after);
    let current = removal.cluster_before_removal();
    preview.add_cautions(removal.backup_target_warning(current).into_iter().chain(resolvers.clone()));
    warnings.extend(planner::backups_move(current, after).into_iter().chain(resolvers));
    if let Some(mut plan) = last_run {
        plan.remarks.retain(|note| !warnings.contains(note));
        if removal.transition.is_some() && saved.cluster == *before {
            // Omit the plan: its steps would repeat those that join the successors.
            preview.add_cautions(plan.remarks);
        } else {
            preview.add(Level::Paragraph, Note::new("node-plan-apply"));
            preview.add_plan(after, plan);
            preview.sections.push(Section::Separator);
        }
    }
    if !options.skip_ca_rotation {
        describe_rotation(removal, &mut preview);
    }
    let tolerance = Tolerance::of_removal((before, after), hosts, removal.fleet.absent.keys().cloned().collect())?;
    preview.sections.push(Section::Tolerance(Box::new(tolerance)));
    Ok(preview)
}

fn describe_membership(removal: &CheckedRemoval<'_>, preview: &mut Preview) {
    let CheckedRemoval { request, hosts, fleet, .. } = removal;
    let (before, after) = (&removal.applied.cluster, &request.next.cluster);
    let transition = removal.transition.as_ref().map(|file| &file.cluster);
    let note = if request.options.lost { Note::new("node-remove-lost") } else { Note::new("node-remove") };
    preview.add(Level::Info, note.with("hosts", comma_separated(hosts)));
    // A lost node is not fenced from the storage before its pods and volumes are released.
    let lost =
        before.nodes().into_iter().filter(|node| hosts.contains(&node.name) && !fleet.links.contains_key(&node.name));
    preview.add_cautions(lost.map(|node| Note::new("kubernetes-fence-caution").with("node", &node.name)));
    for host in hosts.iter().filter_map(|host| before.host(host)) {
        let ids: Vec<_> = stateful_components(before, host).map(|component| component.id()).collect();
        if !ids.is_empty() {
            preview.add(
                Level::Info,
                Note::new("node-leaves").with("host", &host.name).with("componentList", ids.join(", ")),
            );
        }
    }
    for host in joining_hosts(removal.cluster_before_removal(), after) {
        preview.add(Level::Info, Note::new("node-successor").with("host", &host.name).with("address", host.address));
    }
    if let Some(combined) = transition {
        for new in hosts
            .iter()
            .filter(|host| !missing_groups(combined, host).is_empty())
            .filter_map(|host| combined.successor(host))
        {
            preview.add(Level::Info, Note::new("node-successor-copies").with("host", &new.name));
        }
    }
    if !joining_hosts(before, after).is_empty() {
        let absent: Vec<_> = fleet.absent.keys().collect();
        preview.add_cautions(planner::tolerance::losses_during_replacement(before, transition, after, hosts, &absent));
    }
}

fn describe_rotation(removal: &CheckedRemoval<'_>, preview: &mut Preview) {
    let CheckedRemoval { request, applied, hosts, facts, fleet, .. } = removal;
    let (before, lost) = (&applied.cluster, request.options.lost);
    let state = runner::state::revision::newest(facts);
    preview.add(Level::Info, Note::new("node-then-authorities"));
    let absent = comma_separated(fleet.absent.keys().filter(|host| !hosts.contains(host)));
    if !absent.is_empty() {
        preview.add(Level::Caution, Note::new("node-rotation-postponed").with("hosts", absent));
    }
    let (mut missing_key, mut keeps_external_root) = (None, false);
    if let Some(mut state) = state.cloned() {
        external_ca::distrust_hosts(&mut state, before, hosts, lost);
        missing_key = external_ca::required_missing_key_path(&state.secrets, &applied.directory);
        keeps_external_root = external_ca::pending_rotation_keeps_root(&state) == Some(true) && missing_key.is_none();
    }
    rotation::describe_impact(preview, &request.next.cluster, missing_key.as_deref(), keeps_external_root);
    let key_holders = comma_separated(external_ca::hosts_with_server_keys(before, hosts));
    if keeps_external_root && !key_holders.is_empty() {
        preview.add(Level::Caution, Note::new("node-had-outside-key").with("hosts", &key_holders));
    }
    if lost && !key_holders.is_empty() {
        preview.add(Level::Caution, Note::new("node-had-passwords").with("hosts", &key_holders));
    }
    let exposed = state.iter().flat_map(|state| &state.secrets.exposed).map(String::as_str);
    let known = components::kubernetes::authorities::rotation::known_to(before, hosts);
    rotation::describe_kubernetes_impact(preview, before, &exposed.chain(known.iter().copied()).collect::<Vec<_>>());
}
