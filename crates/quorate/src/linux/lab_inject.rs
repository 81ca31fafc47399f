//! `quorate lab inject`: partial faults that end by themselves.

use std::time::Duration;

use clap::{Args, Subcommand, value_parser};
use lab::{Cut, Health, Impairment, Lab, Undo};

#[derive(Debug, Args)]
pub struct InjectArgs {
    host: String,
    /// Duration of the fault
    #[arg(long, global = true, default_value_t = 60, value_parser = value_parser!(u32).range(1..))]
    seconds: u32,
    #[command(subcommand)]
    fault: Fault,
}

#[derive(Debug, Subcommand)]
enum Fault {
    /// Drop this percentage of the packets from other hosts
    Loss {
        #[arg(value_parser = value_parser!(u8).range(1..100))]
        percent: u8,
    },
    /// Silently drop larger packets from other hosts
    Mtu {
        #[arg(value_parser = value_parser!(u16).range(576..))]
        bytes: u16,
    },
    /// Drop all traffic for 2 of every 5 seconds
    Flap,
    /// Stop a unit's processes for 1.2 of every 1.4 seconds
    Stall { unit: String },
    /// Use up the inodes of a separate filesystem
    Inodes { directory: String },
}

pub fn inject(lab: &mut Lab, InjectArgs { host, seconds, fault }: &InjectArgs) -> lab::Result<()> {
    let duration = Duration::from_secs((*seconds).into());
    let impairment = match fault {
        Fault::Stall { unit } => return lab.stall(host, unit, duration),
        Fault::Inodes { directory } => return lab.exhaust_inodes(host, directory, duration),
        Fault::Loss { percent } => Impairment::Loss { percent: *percent },
        Fault::Mtu { bytes } => Impairment::Mtu { bytes: *bytes },
        Fault::Flap => Impairment::Flap,
    };
    let cut = Cut::Impaired { host: lab.host(host)?.name.clone(), impairment };
    let _supervisor = lab.arm_undo(duration, Undo::Heal(cut.clone()))?;
    lab.cut(cut)
}

/// Clears all network faults, and the faults inside running hosts.
pub fn heal(lab: &mut Lab) -> lab::Result<()> {
    lab.heal()?;
    lab.cancel_impairment_undo_jobs()?;
    for host in lab.status()?.iter().filter(|host| host.health == Health::Running) {
        // A host that is still booting has no such faults.
        if let Err(error) = lab.clear_faults(&host.name) {
            eprintln!("{error}");
        }
    }
    Ok(())
}
