//! `quorate status`: what works, what more may fail, and what is wrong.

use std::process::ExitCode;
use std::time::Duration;

use messages::Texts;
use planner::health::{Health, State};
use ssh::Limits;

use crate::args::{FileArgs, StatusArgs};
use crate::context::{Context, Who};
use crate::failure::Failure;
use crate::{exit, output, render, running};

/// A dead host must not keep the answer about the others: a host on the same network connects in milliseconds.
pub const LIMITS: Limits = Limits {
    connect: Duration::from_millis(1000),
    // Who has accepted the connection is switched on, however long its sshd and its PAM take.
    exchange: Duration::from_secs(4),
    login: Duration::from_secs(5),
    start: Duration::from_secs(5),
    keepalive: Duration::from_secs(5),
    keepalive_max: 2,
};
/// Probes bound themselves to about a second.
pub const PROBES: Duration = Duration::from_millis(3000);
const PAUSE: Duration = Duration::from_secs(2);

/// One look at the cluster as it was applied last.
pub fn look(file: &FileArgs, texts: &Texts) -> Result<Health, Failure> {
    look_at(file, false, texts)
}

fn look_at(file: &FileArgs, platform: bool, texts: &Texts) -> Result<Health, Failure> {
    let context = Context::load(&file.file, texts)?;
    let (context, runtime, mut fleet) = running::connect_to(Who::Any, context, file, LIMITS, texts)?;
    let health = runtime.block_on(runner::status::status(&context.cluster, &mut fleet, PROBES));
    let checks = platform.then(|| runtime.block_on(runner::platform::checks(&context.cluster, &mut fleet)));
    Ok(health.with_platform(checks.unwrap_or_default()))
}

pub fn run(args: &StatusArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let watching = args.watch && !args.json;
    loop {
        let health = look_at(&args.file, true, texts)?;
        if args.json {
            println!("{}", render::status::json(&health, texts));
        } else {
            if watching {
                // Home and clear: the next picture replaces the last.
                print!("\x1b[H\x1b[2J");
            }
            render::status::show(&health, texts);
        }
        if !args.watch || output::closed() {
            return Ok(ExitCode::from(match health.state {
                State::Healthy => exit::DONE,
                State::Degraded => exit::DEGRADED,
                State::Lost => exit::LOST,
            }));
        }
        std::thread::sleep(PAUSE);
    }
}
