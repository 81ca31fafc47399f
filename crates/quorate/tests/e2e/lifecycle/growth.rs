//! Bounds the growth of the daemons' memory, descriptors and disk use.

use std::collections::BTreeMap;

use super::site::Site;

/// Prints `RESOURCE SUBJECT VALUE` for each of Quorate's daemons, and for its directories. Sizes are in KiB.
const SAMPLE: &str = r#"
for pid in $(pgrep -f '^/usr/local/lib/quorate/'); do
  unit=$(sed -n 's|.*/\(quorate-.*\)\.service$|\1|p' /proc/$pid/cgroup | head -n 1)
  [ -n "$unit" ] && [ "$(systemctl show --value -p MainPID $unit)" = $pid ] || continue
  awk -v unit=$unit '/^RssAnon/ { print "memory", unit, $2 } /^Threads/ { print "threads", unit, $2 }' /proc/$pid/status
  echo descriptors $unit $(ls /proc/$pid/fd | wc -l)
done
du -skx /var/lib/quorate /etc/quorate /run/quorate* /usr/local/lib/quorate /tmp | awk '{ print "disk", $2, $1 }'"#;

/// The first and the highest value of each resource and subject. Each sample is the maximum over all hosts, because
/// roles move between them.
#[derive(Default)]
pub struct Growth(BTreeMap<(String, String), (u64, u64)>);

fn allowance(resource: &str, steps: u64) -> u64 {
    match resource {
        "memory" => 24 * 1024,
        "threads" | "descriptors" => 24,
        // The history and the run journal keep a record of each step.
        _ => 4096 + 128 * steps,
    }
}

impl Growth {
    /// Returns the exceeded bounds.
    pub fn sample(&mut self, site: &Site, steps: u64) -> Vec<String> {
        let mut current = BTreeMap::new();
        for host in site.demo.lab.hosts() {
            for line in site.demo.sh(&host.name, SAMPLE).lines() {
                let fields = Vec::from_iter(line.split(' '));
                let highest = current.entry((fields[0].to_owned(), fields[1].to_owned())).or_insert(0);
                *highest = fields[2].parse::<u64>().unwrap().max(*highest);
            }
        }
        assert!(current.contains_key(&("memory".into(), "quorate-agent".into())), "no agent was found: {current:?}");
        let exceeded = current.into_iter().filter_map(|(key, value)| {
            let (first, highest) = self.0.entry(key.clone()).or_insert((value, value));
            *highest = value.max(*highest);
            (value > *first + allowance(&key.0, steps)).then(|| format!("{key:?} grew from {first} to {value}"))
        });
        exceeded.collect()
    }

    pub fn print(&self) {
        for ((resource, subject), (first, highest)) in &self.0 {
            println!("{resource} of {subject}: {first} at first, {highest} at most");
        }
    }
}
