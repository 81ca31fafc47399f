//! Passes a password to a program that accepts it only on its command line, which every user can read, or at a terminal.

use std::fs::File;
use std::io::{self, Write};
use std::os::unix::fs::OpenOptionsExt;

use nix::fcntl::OFlag;
use nix::pty::{PtyMaster, grantpt, posix_openpt, ptsname_r, unlockpt};
use secret::Secret;

/// The kernel truncates longer lines.
const MAX_LINE_BYTES: usize = 4095;

/// Opens a pseudo-terminal with `line` as pending input. The master must stay open while the program reads from the
/// file.
pub(crate) fn pty_with_input(line: &Secret) -> io::Result<(PtyMaster, File)> {
    if line.expose().len() >= MAX_LINE_BYTES || line.expose().contains(char::is_control) {
        return Err(io::Error::other("the password is too long or contains a control character"));
    }
    let mut master = posix_openpt(OFlag::O_RDWR | OFlag::O_NOCTTY | OFlag::O_CLOEXEC)?;
    grantpt(&master)?;
    unlockpt(&master)?;
    let terminal =
        File::options().read(true).write(true).custom_flags(OFlag::O_NOCTTY.bits()).open(ptsname_r(&master)?)?;
    writeln!(master, "{}", line.expose())?;
    Ok((master, terminal))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{DEFAULT_TIMEOUT, run_checked_with_password};

    #[test]
    fn a_program_reads_the_password_from_a_terminal() {
        let read = |password: &str| {
            let script = r#"test -t 0 && read -r line && printf %s "$line""#;
            run_checked_with_password("sh", &["-c", script], &Secret::new(password.to_owned()), DEFAULT_TIMEOUT)
        };
        assert_eq!(read("p:a \\\"$s").unwrap().stdout, "p:a \\\"$s");
        assert!(read("two\nlines").is_err());
    }
}
