//! `quorate db restore`: restores a backup or a point in time into a scratch instance, inspects it, and optionally
//! loads schemas or tables from it into the live database.

use std::path::PathBuf;
use std::process::ExitCode;

use clap::{ArgGroup, Args};
use messages::Texts;
use ops::Failure;
use ops::backup::{LoadSelection, RestoreOptions};

use crate::args::FileArgs;
use crate::render;
use crate::terminal::{self, View};

#[derive(Debug, Args)]
#[command(group = ArgGroup::new("piece").args(["schema", "table"]))]
pub struct RestoreArgs {
    /// Backup name from `db backup --list`, or `latest` for the last one before the recovery target
    #[arg(value_name = "BACKUP")]
    pub backup: String,
    #[command(flatten)]
    pub file: FileArgs,
    /// Point-in-time recovery target: a UTC time such as '2026-11-20 14:05:00' (exclusive), the GTID of the last
    /// transaction to apply, or `latest`. Defaults to the time of the backup
    #[arg(long, value_name = "TIME|GTID")]
    pub until: Option<String>,
    /// Load this schema into the live database; may be repeated. Without it the live database is not changed
    #[arg(long, value_name = "NAME")]
    pub schema: Vec<String>,
    /// Load this table into its live schema as TABLE_restored; may be repeated
    #[arg(long, value_name = "SCHEMA.TABLE")]
    pub table: Vec<String>,
    /// Load the schema or table under this name, alongside the existing one
    #[arg(long = "as", value_name = "NAME", requires = "piece")]
    pub under: Option<String>,
    /// Overwrite the live schema or table, after taking a full backup
    #[arg(long, requires = "piece")]
    pub replace: bool,
    /// Backup key file, if neither the cluster nor this machine has the key
    #[arg(long, value_name = "FILE")]
    pub key: Option<PathBuf>,
    /// Skip the confirmation prompt
    #[arg(long, short)]
    pub yes: bool,
    /// Print JSON
    #[arg(long)]
    pub json: bool,
}

pub async fn run(args: &RestoreArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let until = ops::backup::parse_recovery_target(args.until.as_deref())?;
    let (schemas, tables) = (args.schema.clone(), args.table.clone());
    let load = LoadSelection { schemas, tables, new_name: args.under.clone(), replace: args.replace };
    let options = RestoreOptions { backup: args.backup.clone(), until, load, key_file: args.key.clone() };
    let (session, file) = terminal::open(&args.file, View { yes: args.yes, ..View::json(args.json) }, texts)?;
    let restored = ops::backup::restore(&session, &file, &options).await?;
    if args.json {
        render::json(&restored)
    } else {
        render::backup::restored(&restored, texts)
    }
    Ok(ExitCode::SUCCESS)
}

#[cfg(test)]
mod tests {
    use messages::Texts;
    use ops::backup::describe_recovery_target;

    #[test]
    fn the_recovery_target_is_shown_in_utc_or_as_a_gtid() {
        for texts in ["en", "zh"].map(|language| Texts::choose(Some(language))) {
            for (typed, expected) in [
                ("2026-11-20 14:05:00", "2026-11-20 14:05:00 UTC"),
                ("2026-11-20T22:05:00+08:00", "2026-11-20 14:05:00 UTC"),
                ("0-1-15", "GTID 0-1-15"),
            ] {
                let shown = texts.note(&describe_recovery_target(&backup::parse_until(typed).unwrap()));
                assert!(shown.contains(expected), "{shown}");
            }
        }
    }
}
