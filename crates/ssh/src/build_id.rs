//! The build ID, which identifies the binaries of one release across architectures.

use memchr::memmem;

const MAX_LENGTH: usize = 64;

/// A marker of the form `NAME=ID;` that is embedded in every binary, so that it can be read without executing the file.
///
/// `NAME=` is sliced from the marker, because a separate string literal would also match when a binary is searched.
#[derive(Clone, Copy, Debug)]
pub struct BuildId {
    prefix: &'static str,
    id: &'static str,
}

impl BuildId {
    /// `None` if the marker is malformed.
    pub fn from_marker(marker: &'static str) -> Option<Self> {
        let (prefix, rest) = marker.split_at(marker.find('=')? + 1);
        Some(Self { prefix, id: parse(rest.as_bytes())? })
    }

    pub fn as_str(&self) -> &'static str {
        self.id
    }

    /// The build ID that is embedded in another binary.
    pub(crate) fn find_in<'a>(&self, binary: &'a [u8]) -> Option<&'a str> {
        memmem::find_iter(binary, self.prefix).find_map(|start| parse(binary.get(start + self.prefix.len()..)?))
    }
}

fn parse(text: &[u8]) -> Option<&str> {
    let id = text.get(..text.iter().take(MAX_LENGTH + 1).position(|byte| *byte == b';')?)?;
    let is_valid = !id.is_empty() && id.iter().all(|byte| byte.is_ascii_alphanumeric() || b".+-_".contains(byte));
    std::str::from_utf8(id).ok().filter(|_| is_valid)
}

#[cfg(test)]
mod tests {
    use super::*;
    use rstest::rstest;

    #[rstest]
    #[case::between_other_strings("\0abcbuild=0.2.0+ab12;def;", Some("0.2.0+ab12"))]
    #[case::after_a_false_start("build= ;build=dev;", Some("dev"))]
    #[case::absent("other=1;", None)]
    #[case::empty("build=;", None)]
    #[case::unterminated("build=1", None)]
    #[case::control_characters("build=\x1b[2J;", None)]
    fn the_build_id_is_found_in_a_binary(#[case] binary: &str, #[case] expected: Option<&str>) {
        let own = BuildId::from_marker("build=0.1.0;").unwrap();
        assert_eq!(own.as_str(), "0.1.0");
        assert_eq!(own.find_in(binary.as_bytes()), expected);
    }
}
