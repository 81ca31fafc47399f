//! `quorate node readdress` and `quorate node rename`.

use std::process::ExitCode;

use messages::Texts;
use model::HostName;
use ops::Failure;
use ops::node::ReaddressOptions;
use ops::run::RunOptions;

use crate::args::{ReaddressArgs, RelocateArgs, RenameArgs};
use crate::terminal::{self, View};
use crate::{exit, render};

impl RelocateArgs {
    fn options(&self) -> Result<ReaddressOptions, Failure> {
        let hold = self.hold_at.as_deref().map(super::apply::parse_hold_at).transpose()?;
        let run = RunOptions { from_generation: self.from_generation, pause_point: hold, ..RunOptions::default() };
        Ok(ReaddressOptions { without: vec![], force: self.force, run })
    }

    fn view(&self) -> View {
        View { details: self.details, ..View::yes(self.yes) }
    }
}

pub async fn readdress(args: ReaddressArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let mut options = args.common.options()?;
    options.without = args.without.into_iter().map(HostName).collect();
    options.run.recover_with = args.recover_with.map(HostName);
    let (session, file) = terminal::open(&args.common.file, args.common.view(), texts)?;
    let report = ops::node::readdress(&session, &file, &options).await?;
    render::result(&report);
    Ok(exit::of_run(&report))
}

pub async fn rename(args: RenameArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let options = args.common.options()?;
    let (session, file) = terminal::open(&args.common.file, args.common.view(), texts)?;
    let (host, name) = (HostName(args.host), HostName(args.name));
    let report = ops::node::rename(&session, &file, (&host, &name), &options).await?;
    render::result(&report);
    Ok(exit::of_run(&report))
}
