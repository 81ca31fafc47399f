//! Ctrl-C during a run. At the question it is a no; later the first one lets the steps under way finish and the second
//! leaves at once, and the next run picks up. The pager has its own.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError, mpsc};
use std::time::{Duration, Instant};

use messages::Texts;
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::watch;

use crate::render::pager;
use crate::render::progress::Progress;
use crate::{context, exit};

/// A terminal's Ctrl-C may reach the program twice, from the terminal and from whoever started it: what comes within this time
/// counts as one.
const ECHO: Duration = Duration::from_millis(500);

fn is_echo(last: &mut Option<Instant>) -> bool {
    last.replace(Instant::now()).is_some_and(|last| last.elapsed() < ECHO)
}

/// For commands that go from one thing to the next by themselves: the first Ctrl-C is noted and answered with these words, the
/// second one leaves at once.
pub fn noted(said: String) -> Arc<AtomicBool> {
    let came = Arc::new(AtomicBool::new(false));
    let noted = Arc::clone(&came);
    std::thread::spawn(move || {
        let Ok(runtime) = tokio::runtime::Builder::new_current_thread().enable_all().build() else { return };
        runtime.block_on(async {
            let Ok(mut signals) = signal(SignalKind::interrupt()) else { return };
            let mut last = None;
            while signals.recv().await.is_some() {
                if is_echo(&mut last) {
                    continue;
                }
                if noted.swap(true, Ordering::SeqCst) {
                    std::process::exit(i32::from(exit::INTERRUPTED));
                }
                eprintln!("{said}");
            }
        });
    });
    came
}

/// The first Ctrl-C lets the host under way finish, the second leaves at once.
pub async fn until_ctrl_c(stop: watch::Sender<bool>, said: String) {
    let Ok(mut signals) = signal(SignalKind::interrupt()) else { return };
    while signals.recv().await.is_some() {
        if *stop.borrow() {
            std::process::exit(i32::from(exit::INTERRUPTED));
        }
        eprintln!("{said}");
        let _ = stop.send(true);
    }
}

/// What a run and its question know of Ctrl-C.
pub struct Interrupt {
    stop: watch::Sender<bool>,
    came: AtomicBool,
    /// Who waits for the answer to a question: an answer, or nothing for Ctrl-C.
    asking: Mutex<Option<mpsc::Sender<Option<String>>>>,
}

impl Interrupt {
    /// `stop` is told once the run is to end.
    pub fn new(stop: watch::Sender<bool>) -> Arc<Self> {
        Arc::new(Self { stop, came: AtomicBool::new(false), asking: Mutex::default() })
    }

    /// Whether the operator wanted to stop.
    pub fn came(&self) -> bool {
        self.came.load(Ordering::SeqCst)
    }

    fn asking(&self, who: Option<mpsc::Sender<Option<String>>>) -> Option<mpsc::Sender<Option<String>>> {
        std::mem::replace(&mut *self.asking.lock().unwrap_or_else(PoisonError::into_inner), who)
    }

    /// Asks at the terminal; `None` for Ctrl-C.
    pub fn ask(&self, question: String) -> Option<String> {
        let (sender, answer) = mpsc::channel();
        self.asking(Some(sender.clone()));
        // Nothing wakes a thread that reads from a terminal: after Ctrl-C it is left there until the program ends.
        std::thread::spawn(move || sender.send(Some(context::ask(&question))));
        let answer = answer.recv().ok().flatten();
        self.asking(None);
        answer
    }

    /// Listens until the run ends.
    pub async fn listen(self: Arc<Self>, progress: Progress, texts: Texts) {
        let Ok(mut signals) = signal(SignalKind::interrupt()) else { return };
        let mut last = None;
        while signals.recv().await.is_some() {
            if pager::is_open() || is_echo(&mut last) {
                continue;
            }
            progress.after_ctrl_c();
            if self.came.swap(true, Ordering::SeqCst) {
                progress.end();
                std::process::exit(i32::from(exit::INTERRUPTED));
            }
            match self.asking(None) {
                Some(question) => {
                    eprintln!();
                    let _ = question.send(None);
                }
                None => progress.stopping(&texts),
            }
            let _ = self.stop.send(true);
        }
    }
}
