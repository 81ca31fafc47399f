//! Runs `helm template` on this machine to find the container images of a Helm release.
#![allow(clippy::disallowed_methods, reason = "only Helm can render a chart")]

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{self, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;
use std::process::{Command, Output, Stdio};

use flate2::read::GzDecoder;
use helm::archive::ChartFiles;
use helm::errors::Secrets;
use helm::objects;
use wire::Note;
use wire::platform::Release;

use super::Platform;

fn unpack(archive: &[u8], binary: &Path) -> io::Result<()> {
    for entry in tar::Archive::new(GzDecoder::new(archive)).entries()? {
        let mut entry = entry?;
        if entry.header().entry_type().is_file() && entry.path()?.ends_with("helm") {
            let mut file = File::options().write(true).create_new(true).mode(0o700).open(binary)?;
            return io::copy(&mut entry, &mut file).map(drop);
        }
    }
    Err(io::Error::other("its archive has no file named helm"))
}

impl Platform<'_> {
    fn template(self, release: &Release, helm: &[u8], chart: &ChartFiles, work_dir: &Path) -> io::Result<Output> {
        // Not in /tmp, which may be mounted with noexec.
        fs::create_dir_all(work_dir)?;
        let home = tempfile::tempdir_in(work_dir)?;
        let (binary, directory) = (home.path().join("helm"), home.path().join("chart"));
        unpack(helm, &binary)?;
        chart.write(&directory)?;
        let profile = self.definition.profile();
        let kubernetes = self.cluster.kubernetes.as_ref().map(model::Kubernetes::version).unwrap_or_default();
        let mut command = Command::new(binary);
        command.args(["template", profile.release]).arg(directory).args(["--namespace", profile.namespace]);
        command.args(["--values", "-", "--include-crds", "--kube-version", &kubernetes]);
        // The operator's plugins and kubeconfig must not affect the result.
        command.env_clear().env("HOME", home.path());
        let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn()?;
        if let Some(mut input) = child.stdin.take() {
            // If Helm exits early, its own error is more useful than the broken pipe.
            let _ = input.write_all(release.values.to_string().as_bytes());
        }
        child.wait_with_output()
    }

    /// The images for which nodes depend on the bundle. `helm` is Helm's archive for this machine.
    pub(super) fn images(
        self,
        release: &Release,
        helm: &[u8],
        chart: &ChartFiles,
        work_dir: &Path,
    ) -> Result<BTreeSet<String>, Note> {
        let output = self.template(release, helm, chart, work_dir);
        let output = output.map_err(|error| Note::new("bundle-helm-unusable").with("error", error))?;
        if !output.status.success() {
            let mut secrets = Secrets::default();
            for (key, value) in self.install.inputs.iter().flat_map(|inputs| &inputs.values).flatten() {
                secrets.add(key, value);
            }
            let stderr = secrets.redacted_excerpt(&String::from_utf8_lossy(&output.stderr));
            return Err(Note::new("bundle-helm-failed").with("said", stderr));
        }
        let objects = objects::parse_and_patch(&String::from_utf8_lossy(&output.stdout), &release.patches)?;
        objects::require_matches(&objects, &release.patches)?;
        let mut images = self.definition.images(release, &objects);
        images.retain(|image| self.needs_bundled(image));
        Ok(images)
    }
}
