//! The terminal as the front end of the workflows in `ops`.

pub mod audit;
mod display;
mod interrupt;
pub mod prompt;

use std::io::IsTerminal;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use messages::Texts;
use ops::{
    Answer, ClusterFile, Event, Failure, Frontend, Preview, Question, SecretPrompt, Section, Session, Settings,
    UnknownHostKeys,
};
use secret::Secret;

use self::display::Display;
pub use self::display::stop_message;
use self::interrupt::Interrupt;
pub use self::interrupt::SIGNAL_DEBOUNCE;
use crate::args::FileArgs;
use crate::render;

/// The options of a command that affect only its presentation.
#[derive(Clone, Copy, Default)]
pub struct View {
    /// Confirm without asking. This never extends to SSH host keys.
    pub yes: bool,
    /// Print messages to standard error, because standard output is reserved for the result.
    pub json: bool,
    /// Show every change of a plan, in the pager.
    pub details: bool,
}

impl View {
    pub fn yes(yes: bool) -> Self {
        Self { yes, ..Self::default() }
    }

    pub fn json(json: bool) -> Self {
        Self { json, ..Self::default() }
    }
}

/// Runs a command that connects to hosts. Other commands, and the daemons, start no runtime.
pub fn block_on<T>(command: impl Future<Output = Result<T, Failure>>) -> Result<T, Failure> {
    tokio::runtime::Runtime::new().map_err(|error| Failure::failed(error.to_string()))?.block_on(Box::pin(command))
}

/// Whether `QUORATE_FILE` has selected the cluster file, and the operator has not been told yet.
static IS_FILE_IMPLICIT: AtomicBool = AtomicBool::new(false);

/// Makes the first [`load`] name its cluster, because the command line does not.
pub fn announce_cluster_file() {
    IS_FILE_IMPLICIT.store(true, Ordering::SeqCst);
}

/// Reads a cluster file, and prints its warnings.
pub fn load(path: &Path, texts: &Texts) -> Result<ClusterFile, Failure> {
    load_file(path, false, texts)
}

fn load_file(path: &Path, review: bool, texts: &Texts) -> Result<ClusterFile, Failure> {
    let file = ClusterFile::load(path, &Settings::from_environment());
    if IS_FILE_IMPLICIT.swap(false, Ordering::SeqCst) {
        let path = ("path", path.display().to_string());
        let notice = match &file {
            Ok(file) => texts.get("cluster-from-variable", &[path, ("cluster", file.cluster.name.clone())]),
            Err(_) => texts.get("file-from-variable", &[path]),
        };
        eprintln!("{notice}");
    }
    let file = file?;
    render::file::warn(&file.cluster, review, texts);
    texts.set_service_names(&file.cluster);
    Ok(file)
}

/// Like [`load`], and also creates a session for a workflow.
pub fn open(args: &FileArgs, view: View, texts: &Texts) -> Result<(Session, ClusterFile), Failure> {
    Ok((session(args.accept_new_host_keys, view, texts), load(&args.file, texts)?))
}

/// Like [`open`], with all of the file's warnings.
pub fn open_for_review(args: &FileArgs, view: View, texts: &Texts) -> Result<(Session, ClusterFile), Failure> {
    Ok((session(args.accept_new_host_keys, view, texts), load_file(&args.file, true, texts)?))
}

/// A session for a workflow that needs no cluster file.
pub fn session(accept_new_host_keys: bool, view: View, texts: &Texts) -> Session {
    let unknown_host_keys = match (accept_new_host_keys, std::io::stdin().is_terminal()) {
        (true, _) => UnknownHostKeys::Accept,
        (false, true) => UnknownHostKeys::Ask,
        (false, false) => UnknownHostKeys::Refuse,
    };
    let interrupt = Arc::<Interrupt>::default();
    let cancellation = interrupt.cancellation.clone();
    let terminal =
        Terminal { display: Arc::new(Display::new(texts.clone(), view.json, view.details)), interrupt, yes: view.yes };
    let settings = Settings { unknown_host_keys, ..crate::build_id::settings() };
    audit::attach(Session::new(settings, Arc::new(terminal), cancellation))
}

struct Terminal {
    display: Arc<Display>,
    interrupt: Arc<Interrupt>,
    yes: bool,
}

impl Terminal {
    /// Shows the preview and asks for confirmation. This blocks the main thread, while the runtime's workers keep
    /// renewing the run lock.
    fn ask(&self, preview: &Preview, question: &Question) -> bool {
        let texts = &self.display.texts;
        let complete = render::preview::show(preview, self.display.details, texts);
        let text = match question {
            Question::TrustHostKeys(keys) => {
                eprintln!("{}", texts.plain("host-keys-new"));
                for key in keys {
                    eprintln!("  {:<16} {} {} {}", key.host, key.location(), key.algorithm, key.fingerprint);
                }
                texts.plain("host-keys-question")
            }
            _ if self.yes => return true,
            _ if !std::io::stdin().is_terminal() => {
                eprintln!("{}", texts.plain("confirm-needs-yes"));
                return false;
            }
            Question::ExecutePlan if !complete => texts.plain("apply-question-details"),
            _ => {
                let (id, arguments) = question.message();
                texts.get(id, &arguments)
            }
        };
        self.interrupt.listen(&self.display);
        while let Some(answer) = self.interrupt.ask(text.clone()) {
            match (question, preview.sections.iter().find(|section| matches!(section, Section::Plan { .. }))) {
                (Question::ExecutePlan, Some(Section::Plan { plan, .. }))
                    if answer.trim().eq_ignore_ascii_case("d") =>
                {
                    render::pager::show(&render::plan::detailed(plan, true, texts));
                }
                _ => return prompt::is_yes(&answer),
            }
        }
        false
    }
}

impl Frontend for Terminal {
    fn event(&self, event: Event<'_>) {
        let handles_interrupt = matches!(event, Event::PhaseStarted(phase) if display::handles_ctrl_c(phase));
        if let Event::RunEnded { report, .. } = &event {
            audit::record_run(report);
        }
        self.display.show(event);
        if handles_interrupt {
            self.interrupt.listen(&self.display);
        }
    }

    fn confirm<'a>(&'a self, preview: &'a Preview, question: &'a Question) -> Answer<'a> {
        Box::pin(async move { self.ask(preview, question) })
    }

    fn secret(&self, prompt: SecretPrompt<'_>) -> std::io::Result<Secret> {
        let question = match prompt {
            SecretPrompt::Question { text, .. } => text.to_owned(),
            SecretPrompt::Passphrase { key, retry } => {
                let id = if retry { "passphrase-again" } else { "passphrase-question" };
                self.display.texts.get(id, &[("path", key.display().to_string())])
            }
        };
        rpassword::prompt_password(format!("{question}: ")).map(Secret::new)
    }
}
