//! `quorate kubeconfig`: a way into Kubernetes for one person, issued on this machine.

use std::process::ExitCode;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use clap::Args;
use messages::Texts;
use pki::kubernetes::{DAYS, Holder};
use ssh::Limits;
use time::OffsetDateTime;
use wire::Note;
use wire::kubernetes::ADMINS;

use crate::args::FileArgs;
use crate::context::{self, Context};
use crate::exit;
use crate::failure::Failure;

#[derive(Debug, Args)]
pub struct KubeconfigArgs {
    #[command(flatten)]
    file: FileArgs,
    /// Validity in days; an individual kubeconfig cannot be revoked
    #[arg(long, default_value_t = 30, value_parser = clap::value_parser!(i64).range(1..=DAYS))]
    days: i64,
}

pub fn run(args: &KubeconfigArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let context = Context::load(&args.file.file, texts)?;
    if context.cluster.kubernetes.is_none() {
        return Err(Failure::note(exit::USAGE, Note::new("kubernetes-none")));
    }
    let (runtime, mut fleet) = context.connect(&args.file, Limits::default(), texts)?;
    let secrets = runtime.block_on(runner::status::kept_secrets(&mut fleet))?;
    let (cluster, user) = (&context.cluster, format!("quorate:{}", context::operator()));
    let holder = Holder { days: args.days, ..Holder::client(&user, Some(ADMINS)) };
    let issued = components::kubernetes::authorities::client(&secrets, holder, OffsetDateTime::now_utc());
    let (issued, ca) = issued.map_err(|note| Failure::note(exit::FAILED, note))?;
    let data = [ca.as_str(), &issued.chain, issued.key.expose()].map(|pem| STANDARD.encode(pem));
    let server = components::kubernetes::endpoint(cluster);
    print!("{}", components::kubernetes::kubeconfig(&cluster.name, &server, &format!("{user}@{}", cluster.name), data));
    Ok(ExitCode::SUCCESS)
}
