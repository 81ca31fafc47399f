//! What a removal will do, before its question and for `plan`.

use messages::Texts;
use model::HostName;
use planner::leave::{groups, joining, lacking};
use planner::tolerance;
use runner::outside;
use wire::Note;

use super::Leaving;
use crate::commands::apply::Aim;
use crate::commands::{authorities, plan};
use crate::context::Context;
use crate::failure::Failure;
use crate::render::{self, WARN};

impl Leaving {
    /// Checks every step, then shows them in their order.
    pub(super) fn show(&self, texts: &Texts) -> Result<(), Failure> {
        let Self { wish, hosts, .. } = self;
        let (before, both) = (&self.running.context.cluster, self.both.as_ref().map(|both| &both.cluster));
        let last_run = self.forecast(texts)?;
        let mut shown = self.both.as_ref().map(|both| self.show_joining(both, texts)).transpose()?.unwrap_or_default();
        let question = if wish.lost { "node-remove-lost" } else { "node-remove" };
        println!("{}", texts.get(question, &[("hosts", self.names())]));
        for host in hosts.iter().filter_map(|host| before.host(host)) {
            let of: Vec<_> = groups(before, host).map(|c| texts.plain(&format!("component-{}", c.id()))).collect();
            if !of.is_empty() {
                println!("{}", texts.get("node-leaves", &[("host", host.name.to_string()), ("groups", of.join(", "))]));
            }
        }
        let later = joining(both.unwrap_or(before), &wish.after);
        for host in &later {
            let arguments = [("host", host.name.to_string()), ("address", host.address.to_string())];
            println!("{}", texts.get("node-successor", &arguments));
        }
        for successor in both
            .iter()
            .flat_map(|both| hosts.iter().filter(|h| !lacking(both, h).is_empty()).filter_map(|h| both.successor(h)))
        {
            println!("{}", texts.get("node-successor-copies", &[("host", successor.name.to_string())]));
        }
        if !joining(before, &wish.after).is_empty() {
            let absent: Vec<_> = self.running.fleet.absent.keys().collect();
            for note in tolerance::of_replacement(before, both, &wish.after, hosts, &absent) {
                println!("{WARN}!{WARN:#} {}", texts.note(&note));
            }
        }
        let resolvers = components::registry::name_servers_change(before, &wish.after);
        for note in planner::backups_move(both.unwrap_or(before), &wish.after).into_iter().chain(resolvers) {
            println!("{WARN}!{WARN:#} {}", texts.note(&self.mark_lost_backups(note.clone())));
            shown.push(note);
        }
        if let Some(mut planned) = last_run {
            planned.remarks.retain(|note| !shown.contains(note));
            if both.is_some() && wish.saved.cluster == *before {
                // Its steps would repeat those with which the successors join.
                planned.remarks.iter().for_each(|note| println!("{WARN}!{WARN:#} {}", texts.note(note)));
            } else {
                println!("\n{}", texts.plain("node-plan-apply"));
                let _listening = self.running.runtime.enter();
                render::plan::show(&wish.after, &planned, wish.run.details, texts);
                println!();
            }
        }
        if !wish.keep_authorities {
            self.show_authorities(texts);
        }
        plan::survives(Some(before), &wish.after, texts)
    }

    fn show_authorities(&self, texts: &Texts) {
        let Self { wish, hosts, facts, .. } = self;
        let before = &self.running.context.cluster;
        let state = facts.values().filter_map(|f| f.state.as_ref()).max_by_key(|state| state.version());
        println!("{}", texts.plain("node-then-authorities"));
        let absent = self.running.fleet.absent.keys().filter(|host| !hosts.contains(host));
        let absent: Vec<_> = absent.map(HostName::as_str).collect();
        if !absent.is_empty() {
            println!("{WARN}!{WARN:#} {}", texts.get("node-rotation-postponed", &[("hosts", absent.join(", "))]));
        }
        let stays = state.cloned().is_some_and(|mut state| {
            outside::shut_out(&mut state, before, hosts, wish.lost);
            let lacks_key = outside::lacks_key(&state.secrets, &self.running.context.directory);
            lacks_key.iter().for_each(|path| authorities::warn_of_key(path, texts));
            outside::stays_in_what_is_due(&state) == Some(true) && lacks_key.is_none()
        });
        authorities::warn_of_restarts(&wish.after, stays, texts);
        let had_keys: Vec<_> = outside::trusted_with_keys(before, hosts).into_iter().map(HostName::as_str).collect();
        if stays && !had_keys.is_empty() {
            println!("{WARN}!{WARN:#} {}", texts.get("node-had-outside-key", &[("hosts", had_keys.join(", "))]));
        }
        if wish.lost && !had_keys.is_empty() {
            println!("{WARN}!{WARN:#} {}", texts.get("node-had-passwords", &[("hosts", had_keys.join(", "))]));
        }
        let owed = state.iter().flat_map(|state| &state.secrets.exposed).map(String::as_str);
        let going: Vec<_> =
            owed.chain(components::kubernetes::authorities::replace::known_to(before, hosts).iter().copied()).collect();
        authorities::warn_of_kubernetes(before, &going, texts);
    }

    /// Returns the warnings that were shown.
    fn show_joining(&self, both: &Context, texts: &Texts) -> Result<Vec<Note>, Failure> {
        let run = &self.wish.run;
        let (runtime, planned) = plan::make(both, &self.plan_args(), Aim::default(), texts)?;
        for (former, host) in self.hosts.iter().filter_map(|former| Some((former, both.cluster.successor(former)?))) {
            let (address, former) = (("address", host.address.to_string()), ("former", former.to_string()));
            println!("{}", texts.get("node-successor-first", &[("host", host.name.to_string()), address, former]));
        }
        // The pager's Ctrl-C needs the runtime to listen.
        let _listening = runtime.enter();
        render::plan::show(&both.cluster, &planned.plan, run.details, texts);
        println!("\n{}", texts.plain("node-after-that"));
        Ok(planned.plan.remarks)
    }
}
