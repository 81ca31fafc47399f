//! Warnings about versions in the cluster file that no longer receive security fixes from their projects.

use messages::Texts;
use model::Cluster;
use time::Date;
use time::macros::date;

/// A major and a minor version.
type Series = (u32, u32);

/// The published end-of-life dates of a project's series, oldest first. Earlier series are past their end of life too.
/// Later ones have no date yet.
struct Schedule {
    project: &'static str,
    end_of_life: &'static [(Series, Date)],
}

const KUBERNETES: Schedule = Schedule {
    project: "Kubernetes",
    end_of_life: &[
        ((1, 33), date!(2026 - 06 - 28)),
        ((1, 34), date!(2026 - 10 - 27)),
        ((1, 35), date!(2027 - 02 - 28)),
        ((1, 36), date!(2027 - 06 - 28)),
    ],
};
const ETCD: Schedule = Schedule { project: "etcd", end_of_life: &[((3, 5), date!(2027 - 07 - 08))] };
const CONTAINERD: Schedule = Schedule {
    project: "containerd",
    end_of_life: &[
        ((1, 7), date!(2026 - 09 - 30)),
        ((2, 0), date!(2027 - 03 - 31)),
        ((2, 1), date!(2026 - 07 - 03)),
        ((2, 2), date!(2026 - 11 - 06)),
        ((2, 3), date!(2028 - 04 - 30)),
    ],
};

impl Schedule {
    fn is_end_of_life(&self, series: Series, today: Date) -> bool {
        self.end_of_life.iter().find(|(known, _)| *known >= series).is_some_and(|(_, end)| *end < today)
    }
}

/// One warning for all series that are past their end of life. Distribution packages are omitted, because their vendor
/// maintains them.
pub fn warning(cluster: &Cluster, today: Date, texts: &Texts) -> Option<crate::Line> {
    let ended = end_of_life_series(cluster, today);
    (!ended.is_empty())
        .then(|| crate::Line::new(crate::Tone::Warning, "end-of-life", &[("versions", ended.join(", "))], texts))
}

fn end_of_life_series(cluster: &Cluster, today: Date) -> Vec<String> {
    let Some(kubernetes) = &cluster.kubernetes else { return vec![] };
    let versions = [
        (KUBERNETES, Some((1, kubernetes.minor))),
        (ETCD, kubernetes.upstream.etcd.map(model::Version::series)),
        (CONTAINERD, kubernetes.upstream.runtime.map(|runtime| runtime.containerd.series())),
    ];
    let name_if_ended = |(schedule, series): (Schedule, Option<Series>)| {
        let (major, minor) = series.filter(|series| schedule.is_end_of_life(*series, today))?;
        Some(format!("{} {major}.{minor}", schedule.project))
    };
    versions.into_iter().filter_map(name_if_ended).collect()
}

#[cfg(test)]
mod tests {
    use model::{Preset, RuntimeVersions, Version};

    use super::*;

    #[test]
    fn only_series_past_their_end_of_life_are_reported() {
        for (today, minor, etcd, containerd, expected) in [
            (date!(2026 - 10 - 27), 34, "3.5.30", "2.3.4", ""),
            (date!(2026 - 10 - 28), 34, "3.5.30", "2.1.9", "Kubernetes 1.34, containerd 2.1"),
            (date!(2026 - 10 - 28), 35, "3.5.30", "2.0.11", ""),
            (date!(2026 - 10 - 28), 20, "", "", "Kubernetes 1.20"),
            (date!(2030 - 01 - 01), 37, "3.5.30", "2.4.0", "etcd 3.5"),
            (date!(2030 - 01 - 01), 37, "3.6.14", "", ""),
        ] {
            let mut cluster = model::parse(model::preset(Preset::Kubernetes)).unwrap();
            let settings = cluster.kubernetes.as_mut().unwrap();
            let runtime = settings.upstream.runtime.unwrap();
            settings.minor = minor;
            settings.upstream.etcd = Version::parse(etcd);
            settings.upstream.runtime =
                Version::parse(containerd).map(|containerd| RuntimeVersions { containerd, ..runtime });
            assert_eq!(end_of_life_series(&cluster, today).join(", "), expected, "1.{minor} on {today}");
        }
        assert!(end_of_life_series(&model::parse(model::preset(Preset::ThreeNode)).unwrap(), Date::MAX).is_empty());
    }
}
