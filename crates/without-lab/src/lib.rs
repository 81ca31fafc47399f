//! Tools and privileges that some tests need. They are optional on a contributor's machine, and required in CI.

const TOOLS: &str = include_str!("../tools.txt");

/// The optional tools that are not on `PATH`.
pub fn missing_tools() -> Vec<&'static str> {
    let path = std::env::var_os("PATH").unwrap_or_default();
    TOOLS.lines().filter(|tool| !std::env::split_paths(&path).any(|directory| directory.join(tool).is_file())).collect()
}

/// Whether a test can use this tool. Panics in CI if it is missing.
pub fn has_tool(tool: &str) -> bool {
    assert!(TOOLS.lines().any(|known| known == tool), "add {tool} to tools.txt, so that its absence is reported");
    let installed = !missing_tools().contains(&tool);
    assert!(installed || std::env::var_os("CI").is_none(), "{tool} is not installed: run `make deps`");
    installed
}

/// Whether a test can set the `trusted.*` attributes of a GlusterFS brick. Panics in CI if it cannot.
pub fn is_privileged() -> bool {
    const CAP_SYS_ADMIN: u64 = 1 << 21;
    let read = |name: &str| std::fs::read_to_string(format!("/proc/self/{name}")).unwrap_or_default();
    let effective =
        read("status").lines().find_map(|line| u64::from_str_radix(line.strip_prefix("CapEff:")?.trim(), 16).ok());
    // The capability is effective only in the initial user namespace, which maps every user ID.
    let privileged = effective.is_some_and(|set| set & CAP_SYS_ADMIN != 0) && read("uid_map").contains("4294967295");
    assert!(privileged || std::env::var_os("CI").is_none(), "CI must run the tests as root, with CAP_SYS_ADMIN");
    privileged
}
