//! `quorate node clean`: what a cluster left on a host that is none of its any more.
//!
//! A host that was given up as lost and came back still takes itself for a member. Nobody speaks to it, and its engines keep
//! it from being used for anything else.

use std::io::IsTerminal;
use std::net::IpAddr;
use std::process::ExitCode;

use messages::Texts;
use model::{Cluster, Host, HostName};
use runner::destroy::destroy;
use runner::state::keepers;
use ssh::Limits;
use wire::{Note, code};

use crate::args::CleanArgs;
use crate::commands::destroy::show;
use crate::commands::node::named;
use crate::context::{self, Context, Who};
use crate::failure::Failure;
use crate::{exit, running};

pub fn run(args: &CleanArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let (name, address) = named(&args.host)?;
    let context = Context::load(&args.file.file, texts)?;
    belongs(&context.cluster, name, address)?;
    let of_file = context.cluster.clone();
    // The file may have lost a host that the cluster still counts on.
    let (running, runtime, fleet) = running::connect_to(Who::Any, context, &args.file, Limits::default(), texts)?;
    belongs(&running.cluster, name, address)?;
    // Most of those that keep the cluster's file: one alone may have missed that the host was taken in.
    let keepers = keepers(&running.cluster);
    if keepers.iter().filter(|host| fleet.links.contains_key(host)).count() * 2 <= keepers.len() {
        return Err(Failure::note(exit::FAILED, fleet.explain(Note::new("clean-nobody-tells").with("host", name))));
    }
    drop((fleet, runtime));

    let alone = alone(&of_file, name, address);
    let cluster = alone.name.clone();
    let text = running.text.clone();
    let context = running.with_file(alone, text, false);
    let (runtime, mut fleet) = context.connect(&args.file, Limits::default(), texts)?;
    if !fleet.absent.is_empty() {
        let note = fleet.explain(Note::new("node-successor-silent").with("host", name).with("address", address));
        return Err(Failure::note(exit::FAILED, note));
    }
    println!("{}", texts.get("node-clean", &[("host", name.to_owned()), ("cluster", cluster.clone())]));
    let agreed = args.yes || (std::io::stdin().is_terminal() && context::ask_yes(&texts.plain("apply-question")));
    if !agreed {
        return Err(Failure::note(exit::USAGE, Note::new(code::APPLY_DECLINED)));
    }
    let run = format!("clean-{}", std::process::id());
    let withdrawn =
        runtime.block_on(destroy(&context.cluster, &mut fleet, &context::holder(), &run, args.delete_data))?;
    if withdrawn.is_empty() {
        println!("{}", texts.get("node-clean-nothing", &[("host", name.to_owned()), ("cluster", cluster)]));
        if args.delete_data {
            println!(
                "{}",
                texts.get("node-clean-data-stay", &[("path", components::etcd_data(&context.cluster).to_owned())])
            );
        }
    }
    Ok(ExitCode::from(if show(&withdrawn, false, texts) { exit::DONE } else { exit::FAILED }))
}

/// Refuses a host that the cluster has.
fn belongs(cluster: &Cluster, name: &str, address: IpAddr) -> Result<(), Failure> {
    match cluster.hosts.iter().find(|h| h.name.as_str() == name || h.address == address) {
        Some(host) => {
            let note = Note::new("clean-belongs").with("host", &host.name).with("address", host.address);
            Err(Failure::note(exit::USAGE, note))
        }
        None => Ok(()),
    }
}

/// The host as the only one of a cluster of this name; one logs in there as on the others.
fn alone(cluster: &Cluster, name: &str, address: IpAddr) -> Cluster {
    let like = |host: &Host| Host { name: HostName::from(name), address, external_address: None, ..host.clone() };
    Cluster { hosts: cluster.hosts.first().map(like).into_iter().collect(), ..cluster.clone() }
}
