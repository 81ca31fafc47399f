//! Saves the hosts' journals and the last command's output when a test fails. The lab is deleted with its test, and a
//! rare failure is hard to reproduce.

use std::fs::{self, File};
use std::path::Path;
use std::process::Command;
use std::sync::{PoisonError, mpsc};
use std::time::Duration;

use crate::support::{CommandOutput, Demo};

const APPLY_LIMIT: Duration = Duration::from_secs(600);
/// For large labs, whose hosts share the processors.
const APPLY_LIMIT_PER_HOST: Duration = Duration::from_secs(6);
/// Prints the last log lines of the units that are starting or stopping.
const PENDING_JOBS: &str = "for unit in $(systemctl list-jobs --no-legend | awk '{print $2}'); do \
                     journalctl --unit $unit --lines 15 --output short --no-hostname | cut -c 8-200; done";

impl Drop for Demo {
    fn drop(&mut self) {
        if !std::thread::panicking() {
            return;
        }
        let directory = Path::new(env!("CARGO_TARGET_TMPDIR")).join(self.lab.name());
        match self.save_journals(&directory) {
            Ok(()) => eprintln!("the hosts' journals are in {}", directory.display()),
            Err(error) => eprintln!("the hosts' journals were not kept: {error}"),
        }
    }
}

impl Demo {
    /// Runs a command. If `apply` hangs, fails the test with its output and the hosts' pending jobs. The test runner's
    /// own timeout would show neither.
    pub fn run_to_completion(&self, args: &[&str]) -> CommandOutput {
        let child = self.spawn(args);
        if args[0] != "apply" {
            return child.wait_with_output().unwrap().into();
        }
        let (pid, (sender, receiver)) = (child.id().to_string(), mpsc::channel());
        std::thread::spawn(move || sender.send(child.wait_with_output()));
        let limit = APPLY_LIMIT.max(APPLY_LIMIT_PER_HOST * u32::try_from(self.lab.hosts().len()).unwrap());
        if let Ok(output) = receiver.recv_timeout(limit) {
            return output.unwrap().into();
        }
        Command::new("kill").args(["-KILL", &pid]).status().unwrap();
        let killed: CommandOutput = receiver.recv().unwrap().unwrap().into();
        for host in self.lab.hosts() {
            let pending_jobs = self.lab.exec(&host.name, &["sh", "-c", PENDING_JOBS]).map(|output| output.stdout);
            eprintln!("{}:\n{}", host.name, pending_jobs.unwrap_or_else(|error| error.to_string()));
        }
        panic!("`{}` did not end within {limit:?}:\n{}{}", args.join(" "), killed.stdout, killed.stderr);
    }

    fn save_journals(&self, directory: &Path) -> Result<(), Box<dyn std::error::Error>> {
        fs::create_dir_all(directory)?;
        fs::write(
            directory.join("last-command.log"),
            &*self.last_command.lock().unwrap_or_else(PoisonError::into_inner),
        )?;
        for host in self.lab.hosts() {
            Command::new("journalctl")
                .args(["--output=short-precise", "--directory"])
                .arg(self.lab.journal(&host.name)?)
                .stdout(File::create(directory.join(format!("{}.log", host.name)))?)
                .status()?;
            // The journal of an emulated host is inside its disk image, so its console is the only record.
            fs::copy(self.lab.console(&host.name)?, directory.join(format!("{}-console.log", host.name)))?;
        }
        Ok(())
    }
}
