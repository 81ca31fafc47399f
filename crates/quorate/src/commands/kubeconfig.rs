//! `quorate kubeconfig`: a way into Kubernetes for one person, issued on this machine.

use std::process::ExitCode;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use clap::Args;
use messages::Texts;
use ops::Failure;
use pki::kubernetes::{DAYS, Holder};
use time::OffsetDateTime;
use wire::Note;
use wire::kubernetes::ADMINS;

use crate::args::FileArgs;
use crate::terminal::{self, View};

#[derive(Debug, Args)]
pub struct KubeconfigArgs {
    #[command(flatten)]
    file: FileArgs,
    /// Validity in days; an individual kubeconfig cannot be revoked
    #[arg(long, default_value_t = 30, value_parser = clap::value_parser!(i64).range(1..=DAYS))]
    days: i64,
}

pub async fn run(args: &KubeconfigArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let (session, file) = terminal::open(&args.file, View::default(), texts)?;
    if file.cluster.kubernetes.is_none() {
        return Err(Failure::input(Note::new("kubernetes-none")));
    }
    let secrets = runner::status::kept_secrets(&mut session.connect(&file).await?).await?;
    let (cluster, user) = (&file.cluster, format!("quorate:{}", session.settings.operator));
    let holder = Holder { days: args.days, ..Holder::client(&user, Some(ADMINS)) };
    let issued = components::kubernetes::authorities::client(&secrets, holder, OffsetDateTime::now_utc());
    let (issued, ca) = issued.map_err(Failure::failed)?;
    let data = [ca.as_str(), &issued.chain, issued.key.expose()].map(|pem| STANDARD.encode(pem));
    let server = components::kubernetes::endpoint(cluster);
    print!("{}", components::kubernetes::kubeconfig(&cluster.name, &server, &format!("{user}@{}", cluster.name), data));
    Ok(ExitCode::SUCCESS)
}
