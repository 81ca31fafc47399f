//! A guard that removes a test's lab, even if the test panics.

use std::ops::{Deref, DerefMut};

use crate::{Lab, Options, Result, down};

/// Takes its lab down when dropped. Set `QUORATE_LAB_KEEP` to keep the hosts for inspection.
#[derive(Debug)]
pub struct LabGuard {
    lab: Lab,
}

impl LabGuard {
    /// Creates a lab, after removing any earlier one of the same name. If the creation fails, the partial lab is
    /// removed.
    pub fn up(options: Options) -> Result<Self> {
        if options.site.lab_dir(&options.name).exists() {
            down::down(&options.site, &options.name)?;
        }
        let (site, name) = (options.site.clone(), options.name.clone());
        match Lab::up(options) {
            Ok(lab) => Ok(Self { lab }),
            Err(error) => {
                if !should_keep_lab() && site.lab_dir(&name).exists() {
                    down::down(&site, &name)?;
                }
                Err(error)
            }
        }
    }

    /// Takes over a lab that an earlier run has kept.
    pub fn resume(name: &str) -> Result<Self> {
        Ok(Self { lab: Lab::open(&crate::Site::from_env(), name)? })
    }
}

fn should_keep_lab() -> bool {
    std::env::var_os("QUORATE_LAB_KEEP").is_some()
}

impl Deref for LabGuard {
    type Target = Lab;

    fn deref(&self) -> &Lab {
        &self.lab
    }
}

impl DerefMut for LabGuard {
    fn deref_mut(&mut self) -> &mut Lab {
        &mut self.lab
    }
}

impl Drop for LabGuard {
    fn drop(&mut self) {
        if !should_keep_lab()
            && let Err(error) = down::down(&self.lab.site, &self.lab.state.name)
        {
            tracing::error!(%error, "the lab of a test could not be taken down");
        }
    }
}
