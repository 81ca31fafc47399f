//! Adjusts the health that the cluster file implies to the actual placement of the platform's pods.

use components::Capability;
use components::placement::Placement;

use crate::health::{CapabilityHealth, Health, State};

impl Health {
    /// Lowers each margin to that of the pods. Only a lost quorum changes the state: a single replica is a
    /// property of the installation, and would degrade the cluster permanently.
    #[must_use]
    pub fn with_placement(mut self, placement: Option<Placement>) -> Self {
        if let Some(placement) = &placement {
            self.capabilities.iter_mut().for_each(|capability| limit_margin(capability, placement));
            if let Some(lost) = placement.lost_quorums() {
                self.state = self.state.max(State::Degraded);
                self.remarks.insert(0, lost);
            }
        }
        Self { placement, ..self }
    }
}

fn limit_margin(health: &mut CapabilityHealth, placement: &Placement) {
    if let (Some(margin), Some(full_margin)) = (&mut health.margin, &mut health.full_margin) {
        health.notes.extend(placement.limit_margins(health.capability, margin, full_margin));
    }
    // Services default to `control`, so its service parts do not belong to the platform.
    let is_platform_part =
        |part: &&mut CapabilityHealth| part.service.is_none() || part.capability != Capability::Control;
    health.parts.iter_mut().filter(is_platform_part).for_each(|part| limit_margin(part, placement));
}
