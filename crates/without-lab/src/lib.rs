//! Tools that some tests compare Quorate with. A contributor's machine may lack them; CI may not.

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
