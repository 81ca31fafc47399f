//! Checks the running kernel against a component's requirements, independently of the distribution. Loads no modules.

use std::fs;
use std::path::Path;

use wire::Note;

/// Reports a kernel that is older than `oldest` (major, minor) or lacks one of the modules.
pub fn check_requirements(oldest: (u32, u32), modules: &[String]) -> Option<Note> {
    let release = fs::read_to_string("/proc/sys/kernel/osrelease").unwrap_or_default();
    let absent: Vec<_> = modules.iter().filter(|name| !Path::new("/sys/module").join(name).exists()).collect();
    let list = |name: &str| fs::read_to_string(Path::new("/lib/modules").join(release.trim()).join(name)).ok();
    let lists = || Some(list("modules.builtin")? + &list("modules.dep")?);
    unmet_requirement(release.trim(), oldest, &absent, lists)
}

/// Checks the version, then the modules. `lists` returns the built-in and loadable modules. A container has no such
/// lists, so modules are not checked there.
fn unmet_requirement(
    release: &str,
    oldest: (u32, u32),
    absent: &[&String],
    lists: impl Fn() -> Option<String>,
) -> Option<Note> {
    let mut numbers = release.split(|c: char| !c.is_ascii_digit()).map_while(|number| number.parse().ok());
    if numbers.next().zip(numbers.next()).is_some_and(|version| version < oldest) {
        let note = Note::new("preflight-kernel-old").with("release", release);
        return Some(note.with("oldest", format!("{}.{}", oldest.0, oldest.1)));
    }
    absent.first()?;
    let lists = lists()?.replace('-', "_");
    let missing = absent.iter().filter(|name| !lists.contains(&format!("/{name}.ko")));
    let missing: Vec<_> = missing.map(|name| name.as_str()).collect();
    let note = || Note::new("preflight-kernel-modules").with("release", release).with("modules", missing.join(", "));
    (!missing.is_empty()).then(note)
}

pub fn memory_mib() -> u64 {
    meminfo_mib("MemTotal:")
}

pub fn available_memory_mib() -> u64 {
    meminfo_mib("MemAvailable:")
}

fn meminfo_mib(field: &str) -> u64 {
    // The `procfs` crate requires many other fields, which the emulated file of a container may lack.
    fs::read_to_string("/proc/meminfo")
        .unwrap_or_default()
        .lines()
        .find_map(|l| l.strip_prefix(field)?.trim().strip_suffix(" kB")?.trim().parse::<u64>().ok())
        .map_or(0, |kib| kib / 1024)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_kernel_version_and_modules_are_checked() {
        let (tables, reject) = ("nf_tables".to_owned(), "nft_reject_inet".to_owned());
        let check = |release, lists: Option<&str>| {
            unmet_requirement(release, (4, 10), &[&tables, &reject], || lists.map(str::to_owned))
                .map(|note| note.to_string())
        };
        let old = "preflight-kernel-old oldest=4.10 release=3.10.0-1160.el7.x86_64";
        assert_eq!(check("3.10.0-1160.el7.x86_64", None).as_deref(), Some(old));
        assert_eq!(check("4.19.90-52.ky10", None), None);
        let one = "kernel/net/netfilter/nf_tables.ko.xz: kernel/lib/libcrc32c.ko.xz\n";
        let missing = "preflight-kernel-modules modules=nft_reject_inet release=6.1.0";
        assert_eq!(check("6.1.0", Some(one)).as_deref(), Some(missing));
        assert_eq!(check("6.1.0", Some(&format!("{one}kernel/net/netfilter/nft_reject_inet.ko\n"))), None);
    }
}
