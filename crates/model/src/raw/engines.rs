//! Where hosts have their engines from: one word, the path of an image, or a mapping with it.

use std::borrow::Cow;

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::{MapAccess, Visitor, value::MapAccessDeserializer};
use serde::{Deserialize, Deserializer};

use crate::yaml::At;

/// `packages`, or the path of an image; and the key that must have signed it.
#[derive(Debug)]
pub(crate) struct Engines {
    pub from: String,
    pub signer: Option<String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Image {
    image: At<String>,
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
        Ok(Engines { from: text.to_owned(), signer: None })
    }

    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<Engines, A::Error> {
        let Image { image, signer } = Image::deserialize(MapAccessDeserializer::new(map))?;
        Ok(Engines { from: image.value, signer })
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
                {
                    "type": "object",
                    "properties": {
                        "image": { "type": "string", "description": "Path of an image built by `quorate engines build`." },
                        "signer": { "type": "string", "description": "Public key that the image must be signed with, as printed by `quorate engines show`." },
                    },
                    "required": ["image"],
                    "additionalProperties": false,
                },
            ],
        })
    }
}
