//! Backups of the database. Both `verify` and `restore` restore into a scratch instance; `restore` then loads schemas
//! or tables from it into the live database.

use clap::{ArgGroup, Args};
use messages::Texts;
use ops::Failure;
use ops::backup::{BackupOptions, Listing, LoadSelection, RestoreOptions};

use super::{Source, Target};
use crate::args::NoPrompt;
use crate::render;

#[derive(Debug, Args)]
pub struct CreateArgs {
    #[command(flatten)]
    pub(super) target: Target,
    /// Skip the test restore; an unverified backup does not count as a recent one
    #[arg(long)]
    no_verify: bool,
    #[command(flatten)]
    no_prompt: NoPrompt,
}

#[derive(Debug, Args)]
pub struct VerifyArgs {
    #[command(flatten)]
    source: Source,
    /// Point-in-time recovery target: a UTC time such as '2026-11-20 14:05:00' (exclusive), the GTID of the last
    /// transaction to apply, or `latest`. Defaults to the time of the backup. The backup `latest` is the last one before
    /// this target
    #[arg(long, value_name = "TIME|GTID")]
    until: Option<String>,
}

#[derive(Debug, Args)]
#[command(group = ArgGroup::new("piece").args(["schema", "table"]))]
pub struct RestoreArgs {
    #[command(flatten)]
    pub(super) scratch: VerifyArgs,
    /// Load this schema into the live database; may be repeated
    #[arg(long, value_name = "NAME")]
    pub(super) schema: Vec<String>,
    /// Load this table into its live schema as TABLE_restored; may be repeated
    #[arg(long, value_name = "SCHEMA.TABLE")]
    pub(super) table: Vec<String>,
    /// Load the schema or table under this name, alongside the existing one
    #[arg(long = "as", value_name = "NAME", requires = "piece")]
    under: Option<String>,
    /// Overwrite the live schema or table, after taking a full backup
    #[arg(long, requires = "piece")]
    replace: bool,
    /// Skip the confirmation prompt
    #[arg(long, short)]
    yes: bool,
}

pub async fn create(args: &CreateArgs, texts: &Texts) -> Result<(), Failure> {
    let (session, file) = args.target.open(false, texts)?;
    render::result(
        &ops::backup::take(&session, &file, BackupOptions { no_verify: args.no_verify, etcd: false }).await?,
    );
    Ok(())
}

pub async fn list(args: &Target, texts: &Texts) -> Result<(), Failure> {
    let (session, file) = args.open(false, texts)?;
    let Listing { backups, binlogs, snapshots, .. } = ops::backup::list(&session, &file).await?;
    if args.json {
        let hole = |(from_s, to_s)| serde_json::json!({ "fromS": from_s, "toS": to_s });
        let holes: Vec<_> = backup::unrecoverable_periods(&backups).into_iter().map(hole).collect();
        render::json(
            &serde_json::json!({ "backups": backups, "binlogs": binlogs, "holes": holes, "snapshots": snapshots }),
        );
    } else {
        render::backup::list(&backups, &binlogs, render::now_s(), texts);
        render::backup::snapshot_summary(&snapshots, render::now_s(), texts);
    }
    Ok(())
}

pub async fn verify(args: &VerifyArgs, texts: &Texts) -> Result<(), Failure> {
    restore_and_load(args, LoadSelection::default(), false, texts).await
}

pub async fn restore(args: &RestoreArgs, texts: &Texts) -> Result<(), Failure> {
    let (schemas, tables) = (args.schema.clone(), args.table.clone());
    let load = LoadSelection { schemas, tables, new_name: args.under.clone(), replace: args.replace };
    restore_and_load(&args.scratch, load, args.yes, texts).await
}

async fn restore_and_load(args: &VerifyArgs, load: LoadSelection, yes: bool, texts: &Texts) -> Result<(), Failure> {
    let Source { backup, key, target } = &args.source;
    let until = ops::backup::parse_recovery_target(args.until.as_deref())?;
    let options = RestoreOptions { backup: backup.clone(), until, load, key_file: key.clone() };
    let (session, file) = target.open(yes, texts)?;
    let restored = ops::backup::restore(&session, &file, &options).await?;
    if target.json {
        render::json(&restored)
    } else {
        render::backup::restored(&restored, texts)
    }
    Ok(())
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
