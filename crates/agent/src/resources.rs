//! The host's load, memory and root filesystem. They are read only when metrics are requested, and no probe uses them.

use std::path::Path;

use host_system::{disk, kernel};

const MIB: f64 = 1024.0 * 1024.0;

/// The name, help text and value of each gauge that can be read.
pub fn gauges() -> impl Iterator<Item = (&'static str, &'static str, f64)> {
    let averages = std::fs::read_to_string("/proc/loadavg").unwrap_or_default();
    let load = |index: usize| averages.split(' ').nth(index)?.parse::<f64>().ok();
    let cores = std::thread::available_parallelism().ok().map(|count| count.get() as f64);
    let bytes = |mib: u64| (mib > 0).then_some(mib as f64 * MIB);
    let root = disk::usage_of_mount(Path::new("/"));
    [
        ("quorate_host_cores", "Processor cores of the host.", cores),
        ("quorate_host_load1", "Load average over 1 minute.", load(0)),
        ("quorate_host_load5", "Load average over 5 minutes.", load(1)),
        ("quorate_host_load15", "Load average over 15 minutes.", load(2)),
        ("quorate_host_memory_size_bytes", "Memory of the host.", bytes(kernel::memory_mib())),
        ("quorate_host_memory_free_bytes", "Memory available without swapping.", bytes(kernel::available_memory_mib())),
        ("quorate_host_root_size_bytes", "Size of the root filesystem.", root.as_ref().map(|it| it.size as f64)),
        ("quorate_host_root_free_bytes", "Free space on the root filesystem.", root.as_ref().map(|it| it.free as f64)),
    ]
    .into_iter()
    .filter_map(|(name, help, value)| Some((name, help, value?)))
}

#[cfg(test)]
mod tests {
    #[test]
    fn all_gauges_are_readable_on_this_machine() {
        assert_eq!(super::gauges().count(), 8);
    }
}
