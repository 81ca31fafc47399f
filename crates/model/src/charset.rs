//! Character sets for database schemas.

use serde::{Deserialize, Serialize};

/// A character set that MariaDB and every MySQL since 5.6 have.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum Charset {
    /// All of Unicode.
    #[default]
    Utf8mb4,
    /// The Basic Multilingual Plane only, with up to three bytes per character. Also called utf8mb3.
    Utf8,
    Latin1,
    Gbk,
    Ascii,
}

impl Charset {
    pub const ALL: [Self; 5] = [Self::Utf8mb4, Self::Utf8, Self::Latin1, Self::Gbk, Self::Ascii];

    /// The name in the cluster file and in SQL.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Utf8mb4 => "utf8mb4",
            Self::Utf8 => "utf8",
            Self::Latin1 => "latin1",
            Self::Gbk => "gbk",
            Self::Ascii => "ascii",
        }
    }

    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|c| c.as_str() == name)
    }

    /// Whether a collation belongs to this character set, based on the prefix of its name.
    pub fn has_collation(self, collation: &str) -> bool {
        let rest = match self {
            Self::Utf8 => collation.strip_prefix("utf8mb3").or_else(|| collation.strip_prefix("utf8")),
            _ => collation.strip_prefix(self.as_str()),
        };
        rest.is_some_and(|r| {
            r.len() > 1 && r.starts_with('_') && r.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'_')
        })
    }
}
