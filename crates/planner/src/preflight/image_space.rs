//! Checks the disk space for an engine image on the hosts that do not have it yet.

use std::collections::BTreeMap;
use std::path::Path;

use model::HostName;
use wire::engines::{DESCRIPTION_FILE, IMAGES_DIR, directory, space_error};
use wire::query::{self, Query};
use wire::{Architecture, Disk, FactQuery, Facts};

use super::{Finding, Severity};

/// An engine image that will be copied to the hosts.
#[derive(Clone, Copy)]
pub struct ImageSpace<'a> {
    pub digest: &'a str,
    pub bytes: u64,
    pub architecture: Architecture,
}

impl ImageSpace<'_> {
    /// The fact queries that [`Self::findings`] needs from every host.
    pub fn queries(self) -> impl Iterator<Item = FactQuery> {
        disks().map(Into::into).chain([self.image_exists().into()])
    }

    pub fn findings(self, facts: &BTreeMap<HostName, Facts>) -> Vec<Finding> {
        let without_image = facts
            .iter()
            .filter(|(_, f)| f.architecture == self.architecture && f.get(&self.image_exists()) != Some(&true));
        let finding = |(host, facts): (&HostName, &Facts)| {
            let free = disks().find_map(|query| facts.get(&query)?.as_ref()).map(|disk| disk.free);
            Some(Finding { severity: Severity::Error, host: Some(host.clone()), note: space_error(self.bytes, free?)? })
        };
        without_image.filter_map(finding).collect()
    }

    fn image_exists(self) -> Query<bool> {
        query::exists(directory(self.digest).join(DESCRIPTION_FILE))
    }
}

/// If the directory does not exist yet, its nearest existing ancestor determines the disk.
fn disks() -> impl Iterator<Item = Query<Option<Disk>>> {
    Path::new(IMAGES_DIR).ancestors().map(query::disk)
}

#[cfg(test)]
mod tests {
    use wire::Fact;

    use super::*;

    #[test]
    fn free_space_is_checked_on_the_disk_of_the_image() {
        let space = ImageSpace { digest: "0123", bytes: 60 << 20, architecture: Architecture::X86_64 };
        let disk = |path: &str, mib: u64| {
            (FactQuery::Disk(path.into()).key(), Fact::Disk(Some(Disk { free: mib << 20, ..Disk::default() })))
        };
        let found = |opt_free_mib: u64, has_image: bool| {
            let has_image = (FactQuery::from(space.image_exists()).key(), Fact::Exists(has_image));
            let answers = [disk("/", 9000), disk("/opt", opt_free_mib), has_image].into();
            let facts = [(HostName::from("a"), Facts { answers, ..Facts::default() })].into();
            space.findings(&facts).iter().map(|f| f.note.to_string()).collect::<String>()
        };
        assert_eq!(found(100, false), "engines-no-room directory=/opt/quorate/engines free=100 needed=360");
        assert_eq!([found(100, true), found(400, false)], ["", ""]);
    }
}
