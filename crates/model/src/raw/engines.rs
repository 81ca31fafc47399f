//! The `engines` key: the word `packages`, one or more image paths, or a mapping with the paths and a signer.

use std::borrow::Cow;

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::value::{MapAccessDeserializer, SeqAccessDeserializer};
use serde::de::{Error, MapAccess, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer};

use crate::yaml::AT_LEAST_ONE_IMAGE;

/// `packages`, or the paths of images; and the key that must have signed them.
#[derive(Debug)]
pub(crate) struct Engines {
    pub from: Vec<String>,
    pub signer: Option<String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Image {
    #[serde(deserialize_with = "one_or_more")]
    image: Vec<String>,
    signer: Option<String>,
}

impl<'de> Deserialize<'de> for Engines {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(EnginesVisitor)
    }
}

struct EnginesVisitor;

impl<'de> Visitor<'de> for EnginesVisitor {
    type Value = Engines;

    fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("`packages`, or the path of an image")
    }

    fn visit_str<E>(self, text: &str) -> Result<Engines, E> {
        Ok(Engines { from: vec![text.to_owned()], signer: None })
    }

    fn visit_seq<A: SeqAccess<'de>>(self, list: A) -> Result<Engines, A::Error> {
        Ok(Engines { from: PathsVisitor.visit_seq(list)?, signer: None })
    }

    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<Engines, A::Error> {
        let Image { image, signer } = Image::deserialize(MapAccessDeserializer::new(map))?;
        Ok(Engines { from: image, signer })
    }
}

/// Deserializes one path, or a non-empty list of paths.
pub fn one_or_more<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<String>, D::Error> {
    deserializer.deserialize_any(PathsVisitor)
}

struct PathsVisitor;

impl<'de> Visitor<'de> for PathsVisitor {
    type Value = Vec<String>;

    fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("a string with the path of an image")
    }

    fn visit_str<E>(self, path: &str) -> Result<Self::Value, E> {
        Ok(vec![path.to_owned()])
    }

    fn visit_seq<A: SeqAccess<'de>>(self, list: A) -> Result<Self::Value, A::Error> {
        let paths = Vec::<String>::deserialize(SeqAccessDeserializer::new(list))?;
        if paths.is_empty() { Err(A::Error::invalid_length(0, &AT_LEAST_ONE_IMAGE)) } else { Ok(paths) }
    }
}

impl JsonSchema for Engines {
    fn schema_name() -> Cow<'static, str> {
        "Engines".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({
            "anyOf": [
                { "type": "string" },
                { "type": "array", "items": { "type": "string" }, "minItems": 1 },
                {
                    "type": "object",
                    "properties": {
                        "image": {
                            "type": ["string", "array"],
                            "items": { "type": "string" },
                            "description": "Path of an image built by `quorate engines build`, or a list with one for each architecture.",
                        },
                        "signer": { "type": "string", "description": "Public key that the image must be signed with, as printed by `quorate engines show`." },
                    },
                    "required": ["image"],
                    "additionalProperties": false,
                },
            ],
        })
    }
}
