//! `quorate console`: the web console on this machine.

use std::io::{IsTerminal, Write};
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Instant;

use clap::Args;
use messages::Texts;
use ops::Failure;
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::mpsc;
use web_console::api::{Message, Mode};
use web_console::operator::Console;

use crate::{exit, render, terminal};

pub const EXAMPLES: &str = "Examples:
  # Design a cluster; the file need not exist yet
  quorate console
  # Use a fixed port, for an SSH tunnel
  quorate console --port 9350 --file shop.yaml";

#[derive(Debug, Args)]
pub struct ConsoleArgs {
    /// The cluster file
    #[arg(value_name = "CLUSTER.YAML", default_value = "cluster.yaml")]
    pub file: PathBuf,
    /// Port on 127.0.0.1; defaults to a free one
    #[arg(long)]
    pub port: Option<u16>,
    /// Print the OpenAPI document of the console's API and exit
    #[arg(long)]
    pub openapi: bool,
}

pub async fn run(args: ConsoleArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    if args.openapi {
        render::json(&web_console::server::openapi(Mode::Operator));
        return Ok(ExitCode::SUCCESS);
    }
    let listen = |kind| signal(kind).map_err(|error| Failure::failed(error.to_string()));
    let (mut interrupt, mut terminate) = (listen(SignalKind::interrupt())?, listen(SignalKind::terminate())?);
    // A SIGHUP handler would defeat `nohup`.
    let mut hangup = (!ignores_hangup()).then(|| listen(SignalKind::hangup())).transpose()?;
    let (settings, port) = (crate::build_id::settings(), args.port.unwrap_or(0));
    let console = Console::start(args.file.clone(), settings, port, texts.clone()).await?;
    eprintln!("{}", texts.get("console-started", &[("path", args.file.display().to_string())]));
    let mut lines = entered_lines();
    loop {
        println!("{}", console.new_link().expose());
        eprintln!("{}", texts.plain("console-keys"));
        tokio::select! {
            Some(()) = lines.recv() => {}
            _ = interrupt.recv() => break,
            _ = terminate.recv() => break,
            Some(()) = async { hangup.as_mut()?.recv().await } => break,
        }
    }
    let signalled = Instant::now();
    let Some(run) = console.stop() else { return Ok(ExitCode::SUCCESS) };
    let phases = run.phases();
    let warnings = phases.iter().filter_map(terminal::stop_message).map(|(id, host)| texts.get(id, &[("host", host)]));
    for line in warnings.chain([texts.get("console-stopping", &[("command", run.command().to_owned())])]) {
        // The terminal may be closed, which must not end the run.
        let _ = writeln!(std::io::stderr(), "{line}");
    }
    loop {
        tokio::select! {
            () = run.ended() => break,
            _ = interrupt.recv() => {}
        }
        if signalled.elapsed() >= terminal::SIGNAL_DEBOUNCE {
            // Returning would wait for the run's thread.
            std::process::exit(i32::from(exit::INTERRUPTED));
        }
    }
    for message in run.outcome(texts) {
        let _ = print_message(&message);
    }
    run.flush().await;
    Ok(ExitCode::from(exit::INTERRUPTED))
}

fn print_message(Message { text, host, commands, .. }: &Message) -> std::io::Result<()> {
    let mut stderr = std::io::stderr();
    match host {
        Some(host) => writeln!(stderr, "{host}: {text}")?,
        None => writeln!(stderr, "{text}")?,
    }
    commands.iter().try_for_each(|command| writeln!(stderr, "    {command}"))
}

fn ignores_hangup() -> bool {
    // Without /proc, as on macOS, `nohup` is recognised by its redirection of the terminal.
    let Ok(status) = std::fs::read_to_string("/proc/self/status") else { return !std::io::stderr().is_terminal() };
    let mask = status.lines().find_map(|line| u128::from_str_radix(line.strip_prefix("SigIgn:")?.trim(), 16).ok());
    // SIGHUP is the lowest bit.
    mask.is_some_and(|mask| mask & 1 == 1)
}

/// Signals each line of standard input. It uses its own thread, because a blocked read would delay runtime shutdown.
fn entered_lines() -> mpsc::Receiver<()> {
    let (sender, receiver) = mpsc::channel(1);
    // A background job that reads from its terminal would be stopped.
    let is_background =
        rustix::termios::tcgetpgrp(std::io::stdin()).is_ok_and(|group| group != rustix::process::getpgrp());
    if !is_background {
        let lines = move || std::io::stdin().lines().map_while(Result::ok).try_for_each(|_| sender.blocking_send(()));
        std::thread::spawn(lines);
    }
    receiver
}
