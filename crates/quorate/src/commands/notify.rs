//! `quorate watch`, and the notifier that hosts run: both tell people, in the language that the file asks for.

use std::path::Path;
use std::process::ExitCode;

use messages::Texts;
use model::Cluster;

use crate::context::{self, Context};
use crate::exit;
use crate::failure::Failure;

fn of_messages(cluster: &Cluster) -> Texts {
    Texts::choose(Some(if cluster.notify.as_ref().is_some_and(|notify| notify.chinese) { "zh-CN" } else { "en" }))
}

pub fn on_host(configuration: &Path) -> Result<ExitCode, Failure> {
    let failed = |error: notify::Error| Failure::plain(exit::FAILED, error.to_string());
    let config = notify::configuration(configuration).map_err(failed)?;
    let texts = of_messages(&config.cluster);
    notify::run(&config, configuration, &|note| texts.note(note), host_system::progress::unfinished_run_age)
        .map_err(failed)?;
    Ok(ExitCode::SUCCESS)
}

pub fn watch(file: &Path, texts: &Texts) -> Result<ExitCode, Failure> {
    let context = Context::load(file, texts)?;
    let secrets = crate::secret_sources::read_local(&context.cluster, model::Channel::SECRETS)?;
    let (messages, holder) = (of_messages(&context.cluster), context::holder());
    let machine = holder.rsplit('@').next().unwrap_or_default();
    let begins = |hosts: &str| println!("{}", texts.get("watch-begins", &[("hosts", hosts.to_owned())]));
    notify::watch(&context.cluster, &secrets, &|note| messages.note(note), machine, begins)
        .map_err(|note| Failure::note(exit::FAILED, note))?;
    Ok(ExitCode::SUCCESS)
}
