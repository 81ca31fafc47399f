//! The database account that socket authentication assigns to this process.

/// This process's database account, which has the name of its operating system user.
///
/// Reads `/etc/passwd`, where the server finds the user too. The C library's lookup loads code at run time, which a
/// static binary should avoid.
pub(super) fn account() -> Option<String> {
    let uid = rustix::process::geteuid().as_raw();
    let users = std::fs::read_to_string("/etc/passwd").ok()?;
    users.lines().find_map(|line| {
        let mut fields = line.split(':');
        let name = fields.next()?;
        (fields.nth(1)?.parse() == Ok(uid)).then(|| name.to_owned())
    })
}
