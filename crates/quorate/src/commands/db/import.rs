//! `quorate db import` and `db cutover`.

use std::path::PathBuf;
use std::process::ExitCode;

use clap::{ArgGroup, Args, ValueEnum};
use messages::Texts;
use model::{DatabaseTls, DatabaseTlsMode, SecretSource};
use ops::Failure;
use ops::import::{CutoverOptions, ImportOptions, Imported, ServerAddress, Source};
use wire::Note;
use wire::database::import::Options;

use crate::args::FileArgs;
use crate::terminal::{self, View};
use crate::{exit, render};

pub const EXAMPLES: &str = "Examples:
  # List what would not carry over unchanged
  quorate db import --from mover@10.0.0.5 --check
  # Copy the server and follow it, then move the applications
  quorate db import --from mover@10.0.0.5
  quorate db cutover
  # Load a dump of one schema
  quorate db import --dump shop.sql.gz --as shop";

// clap does not enforce `requires` if the missing argument conflicts with one that is present, so options list these
// actions as conflicts instead.
const ACTIONS_WITHOUT_SERVER: [&str; 3] = ["dump", "status", "abort"];
const ACTIONS_WITHOUT_SOURCE: [&str; 2] = ["status", "abort"];

#[derive(Debug, Args)]
#[command(group = ArgGroup::new("action").args(["from", "dump", "status", "abort"]).required(true))]
pub struct ImportArgs {
    #[command(flatten)]
    pub file: FileArgs,
    /// The MySQL or MariaDB server to import, as the database hosts reach it. The defaults are root and port 3306
    #[arg(long, value_name = "[USER@]HOST[:PORT]")]
    pub from: Option<String>,
    /// Read the source's password from this environment variable instead of prompting
    #[arg(long, value_name = "NAME", conflicts_with_all = ACTIONS_WITHOUT_SERVER, conflicts_with = "password_file")]
    pub password_env: Option<String>,
    /// Read the source's password from the first line of this file instead of prompting
    #[arg(long, value_name = "FILE", conflicts_with_all = ACTIONS_WITHOUT_SERVER)]
    pub password_file: Option<PathBuf>,
    /// Whether to use TLS to the source, and what to verify; by default, TLS is used if the source offers it
    #[arg(long, value_enum, value_name = "MODE", conflicts_with_all = ACTIONS_WITHOUT_SERVER)]
    pub tls: Option<Tls>,
    /// Trust only the CA in this local PEM file for the source's certificate; without --tls, it implies verify-ca
    #[arg(long, value_name = "FILE", conflicts_with_all = ACTIONS_WITHOUT_SERVER)]
    pub ca_file: Option<PathBuf>,
    /// Import this SQL dump from this machine, plain or compressed
    #[arg(long, value_name = "PATH")]
    pub dump: Option<PathBuf>,
    /// The schema for a dump that names none
    #[arg(long = "as", value_name = "SCHEMA", conflicts_with = "from", conflicts_with_all = ACTIONS_WITHOUT_SOURCE)]
    pub schema_as: Option<String>,
    /// Import only this schema; may be repeated. Defaults to all application schemas
    #[arg(long, value_name = "NAME", conflicts_with_all = ACTIONS_WITHOUT_SOURCE)]
    pub schema: Vec<String>,
    /// Only list what would not carry over unchanged; exit with 1 if the import would be refused
    #[arg(long, conflicts_with_all = ACTIONS_WITHOUT_SOURCE)]
    pub check: bool,
    /// Replace schemas that are not empty
    #[arg(long, conflicts_with_all = ACTIONS_WITHOUT_SOURCE)]
    pub replace: bool,
    /// Publish a snapshot at once, without following the source or stopping its writes
    #[arg(long, conflicts_with_all = ACTIONS_WITHOUT_SERVER)]
    pub once: bool,
    /// Do not import accounts and grants
    #[arg(long, conflicts_with_all = ACTIONS_WITHOUT_SOURCE)]
    pub skip_accounts: bool,
    /// Number of parallel connections; by default, it depends on the database host's CPUs
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u8).range(1..=64), conflicts_with_all = ACTIONS_WITHOUT_SOURCE)]
    pub jobs: Option<u8>,
    /// Show the current or the last import
    #[arg(long)]
    pub status: bool,
    /// Abandon the unfinished import, and drop its staged data
    #[arg(long)]
    pub abort: bool,
    /// Skip the confirmation prompt
    #[arg(long, short)]
    pub yes: bool,
    /// Print JSON
    #[arg(long)]
    pub json: bool,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
pub enum Tls {
    Preferred,
    Required,
    VerifyCa,
    VerifyIdentity,
    Disabled,
}

#[derive(Debug, Args)]
pub struct CutoverArgs {
    #[command(flatten)]
    pub file: FileArgs,
    /// Compare every table once more while writes are stopped, which lengthens the pause
    #[arg(long)]
    pub verify_all: bool,
    /// Publish the copy of a permanently lost source; writes that were not copied yet are lost
    #[arg(long, conflicts_with = "verify_all")]
    pub source_lost: bool,
    /// Stop the writes yourself when prompted, for a source that cannot be made read-only; with --yes, stop them first
    #[arg(long, conflicts_with = "source_lost")]
    pub manual_stop: bool,
    /// Skip the confirmation prompt
    #[arg(long, short)]
    pub yes: bool,
    /// Print JSON
    #[arg(long)]
    pub json: bool,
}

impl ImportArgs {
    /// `None` for `--status` and `--abort`.
    fn options(&self, texts: &Texts) -> Result<Option<ImportOptions>, Failure> {
        let source = match (&self.from, &self.dump) {
            (Some(address), _) => self.server(ServerAddress::parse(address)?, texts)?,
            (None, Some(path)) => Source::Dump { path: path.clone(), schema_as: self.schema_as.clone() },
            (None, None) => return Ok(None),
        };
        let options = Options {
            schemas: self.schema.clone(),
            replace: self.replace,
            once: self.once,
            skip_accounts: self.skip_accounts,
            jobs: self.jobs.map_or(0, usize::from),
            ..Options::default()
        };
        Ok(Some(ImportOptions { source, options }))
    }

    fn server(&self, address: ServerAddress, texts: &Texts) -> Result<Source, Failure> {
        let password = match (&self.password_env, &self.password_file) {
            (Some(name), _) => SecretSource::Env(name.clone()),
            (None, Some(path)) => SecretSource::File(path.clone()),
            (None, None) => {
                let arguments = [("user", address.user.clone()), ("host", address.host.clone())];
                SecretSource::Prompt(texts.get("import-password-question", &arguments))
            }
        };
        let mode = self.tls.map(|tls| match tls {
            Tls::Preferred => DatabaseTlsMode::Preferred,
            Tls::Required => DatabaseTlsMode::Required,
            Tls::VerifyCa => DatabaseTlsMode::VerifyCa,
            Tls::VerifyIdentity => DatabaseTlsMode::VerifyIdentity,
            Tls::Disabled => DatabaseTlsMode::Disabled,
        });
        match (DatabaseTls::new(mode, self.ca_file.clone()), &self.ca_file) {
            (Some(tls), _) => Ok(Source::Server { address, password, tls }),
            (None, None) => Err(Failure::input(Note::new("import-ca-file-missing"))),
            (None, Some(_)) => Err(Failure::input(Note::new("import-ca-file-unused"))),
        }
    }
}

pub async fn import(args: &ImportArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let options = args.options(texts)?;
    let (session, file) = terminal::open(&args.file, View { yes: args.yes, ..View::json(args.json) }, texts)?;
    match options {
        Some(options) if args.check => {
            let checked = Box::pin(ops::import::check(&session, &file, &options)).await?;
            if args.json {
                render::import::check_json(&checked, texts);
            } else {
                render::import::check(&checked, texts).iter().for_each(|line| println!("{line}"));
            }
            return Ok(ExitCode::from(if checked.check.has_errors() { exit::FAILED } else { exit::DONE }));
        }
        Some(options) => show(&Box::pin(ops::import::import(&session, &file, &options)).await?, args.json, texts),
        None if args.abort => match Box::pin(ops::import::abort(&session, &file)).await? {
            status if args.json => render::json(&status),
            status => render::import::aborted(status.as_ref(), texts),
        },
        None => match Box::pin(ops::import::status(&session, &file)).await? {
            status if args.json => render::json(&status),
            status => render::import::status(status.as_ref(), texts),
        },
    }
    Ok(ExitCode::SUCCESS)
}

pub async fn cutover(args: &CutoverArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let (session, file) = terminal::open(&args.file, View { yes: args.yes, ..View::json(args.json) }, texts)?;
    let options =
        CutoverOptions { verify_all: args.verify_all, source_lost: args.source_lost, manual_stop: args.manual_stop };
    show(&Box::pin(ops::import::cutover(&session, &file, options)).await?, args.json, texts);
    Ok(ExitCode::SUCCESS)
}

fn show(imported: &Imported, json: bool, texts: &Texts) {
    if json { render::json(imported) } else { render::import::imported(imported, texts) }
}

#[cfg(test)]
mod tests {
    use clap::Parser;

    use crate::cli::Cli;

    #[test]
    fn options_that_would_be_ignored_are_refused() {
        for (line, is_valid) in [
            ("import --from db --password-env P --tls required --schema a --schema b --once --jobs 4 --check", true),
            ("import shop.yaml --dump a.sql --as a --replace --skip-accounts --yes --json", true),
            ("import --status --json", true),
            ("import --abort --yes", true),
            ("import", false),
            ("import --from db --dump a.sql", false),
            ("import --from db --as a", false),
            ("import --from db --password-env P --password-file p", false),
            ("import --from db --jobs 0", false),
            ("import --dump a.sql --once", false),
            ("import --dump a.sql --tls required", false),
            ("import --from db --tls verify-identity --ca-file ca.pem", true),
            ("import --dump a.sql --ca-file ca.pem", false),
            ("import --abort --check", false),
            ("import --abort --schema a", false),
            ("cutover --verify-all --source-lost", false),
            ("cutover --manual-stop --verify-all", true),
            ("cutover --manual-stop --source-lost", false),
        ] {
            let words = ["quorate", "db"].into_iter().chain(line.split(' '));
            assert_eq!(Cli::try_parse_from(words).is_ok(), is_valid, "{line}");
        }
    }
}
