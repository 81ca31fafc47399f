//! Validates the files of a step before any of them is written.

use std::collections::BTreeSet;

use components::validators::{self, Acceptance};
use host_system::Error;
use host_system::validate::{Candidate, run};
use wire::{Note, Resource};

use crate::resources;

/// The validation of one step. Its files are checked together, because they refer to each other.
pub struct Validation {
    files: Vec<Candidate>,
    commands_run: BTreeSet<Vec<String>>,
}

impl Validation {
    pub fn new(resources: &[Resource]) -> Self {
        let files = resources.iter().flat_map(resources::candidate_files);
        let files = files.filter(|file| validators::for_file(&file.path).is_some()).collect();
        Self { files, commands_run: BTreeSet::new() }
    }

    /// Runs the validators that cover this resource, unless an earlier resource of the step has triggered them.
    /// Returns a warning for each validator that could not run.
    pub fn check(&mut self, resource: &Resource) -> Result<Vec<Note>, Error> {
        if let Some(node) = validators::kubeadm_input(resource) {
            host_kubernetes::validate_configuration(node)?;
        }
        let mut warnings = Vec::new();
        for path in resource.files() {
            let Some(validator) = validators::for_file(&path) else { continue };
            // `NoNewErrors` compares with the errors of the current file, so it cannot check a new file.
            let comparable = path.exists() || !matches!(validator.acceptance, Acceptance::NoNewErrors(_));
            if comparable && self.commands_run.insert(validator.command_for(&path)) {
                warnings.extend(run(validator, &path, &self.files)?);
            }
        }
        Ok(warnings)
    }
}

/// Checks all files of a step without applying it.
pub fn validate_step(resources: &[Resource]) -> Result<Vec<Note>, Error> {
    for resource in resources {
        if let Resource::Openings { openings } = resource {
            host_system::firewall::ensure_manageable(openings)?;
        }
    }
    let mut validation = Validation::new(resources);
    Ok(resources.iter().map(|resource| validation.check(resource)).collect::<Result<Vec<_>, _>>()?.concat())
}
