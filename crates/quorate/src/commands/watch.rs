//! `quorate watch`: sends notifications from this machine, in the cluster file's language.

use std::path::Path;
use std::process::ExitCode;

use messages::Texts;
use model::Cluster;
use ops::Failure;

use crate::args::FileArgs;
use crate::terminal::{self, View};

pub fn notification_texts(cluster: &Cluster) -> Texts {
    Texts::choose(Some(if cluster.notify.as_ref().is_some_and(|notify| notify.chinese) { "zh-CN" } else { "en" }))
}

pub fn watch(file: &Path, texts: &Texts) -> Result<ExitCode, Failure> {
    let args = FileArgs { file: file.to_owned(), accept_new_host_keys: false };
    let (session, file) = terminal::open(&args, View::default(), texts)?;
    let secrets = ops::secrets::read_local(&session, &file.cluster, model::Channel::SECRET_PREFIX)?;
    let (messages, holder) = (notification_texts(&file.cluster), session.settings.lock_holder());
    let machine = holder.rsplit('@').next().unwrap_or_default();
    let on_start = |hosts: &str| println!("{}", texts.get("watch-begins", &[("hosts", hosts.to_owned())]));
    notify::watch(&file.cluster, &secrets, &|note| messages.note(note), machine, on_start).map_err(Failure::failed)?;
    Ok(ExitCode::SUCCESS)
}
