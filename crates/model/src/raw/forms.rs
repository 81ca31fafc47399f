//! Values with a short and a long syntax. They are read by visitors, because an untagged enum loses positions and
//! rewrites scalars such as `1.10`.

use std::collections::BTreeMap;
use std::marker::PhantomData;

use schemars::JsonSchema;
use serde::de::value::{MapAccessDeserializer, SeqAccessDeserializer};
use serde::de::{Error, MapAccess, SeqAccess, Unexpected, Visitor};
use serde::{Deserialize, Deserializer};

use super::{FileSource, Route, Service};
use crate::problem::Span;
use crate::units;
use crate::yaml::{self, At};

/// A value in its full form, or abbreviated as one string.
#[derive(Debug, JsonSchema)]
#[schemars(untagged, inline)]
pub(crate) enum OrText<T> {
    Full(T),
    Text(#[schemars(with = "super::Scalar")] String),
}

/// Entries as a mapping or as a list.
#[derive(Debug, JsonSchema)]
#[schemars(untagged, inline)]
pub(crate) enum Entries<T> {
    Map(BTreeMap<String, T>),
    List(Vec<T>),
}

/// An argument list or a command line.
pub(crate) type CommandLine = OrText<Vec<At<String>>>;

impl<T> OrText<T> {
    /// The full form, which every value has once `check::compose` has expanded it.
    pub fn full(&self) -> Option<&T> {
        if let Self::Full(value) = self { Some(value) } else { None }
    }
}

impl CommandLine {
    pub fn list(&self) -> &[At<String>] {
        self.full().map_or(&[], Vec::as_slice)
    }
}

struct FormVisitor<T>(PhantomData<T>);

impl<'de, T: Deserialize<'de>> Deserialize<'de> for OrText<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(FormVisitor::<Self>(PhantomData))
    }
}

impl<'de, T: Deserialize<'de>> Visitor<'de> for FormVisitor<OrText<T>> {
    type Value = OrText<T>;

    fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("a value")
    }

    fn visit_str<E>(self, text: &str) -> Result<Self::Value, E> {
        Ok(OrText::Text(text.to_owned()))
    }

    fn visit_u64<E>(self, number: u64) -> Result<Self::Value, E> {
        Ok(OrText::Text(number.to_string()))
    }

    fn visit_i64<E>(self, number: i64) -> Result<Self::Value, E> {
        Ok(OrText::Text(number.to_string()))
    }

    fn visit_f64<E: Error>(self, number: f64) -> Result<Self::Value, E> {
        Err(E::invalid_type(Unexpected::Float(number), &"a whole number"))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, list: A) -> Result<Self::Value, A::Error> {
        T::deserialize(SeqAccessDeserializer::new(list)).map(OrText::Full)
    }

    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<Self::Value, A::Error> {
        T::deserialize(MapAccessDeserializer::new(map)).map(OrText::Full)
    }
}

impl<'de, T: Deserialize<'de>> Deserialize<'de> for Entries<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(FormVisitor::<Self>(PhantomData))
    }
}

impl<'de, T: Deserialize<'de>> Visitor<'de> for FormVisitor<Entries<T>> {
    type Value = Entries<T>;

    fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("a mapping")
    }

    fn visit_unit<E>(self) -> Result<Self::Value, E> {
        Ok(Entries::List(Vec::new()))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, list: A) -> Result<Self::Value, A::Error> {
        Vec::deserialize(SeqAccessDeserializer::new(list)).map(Entries::List)
    }

    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<Self::Value, A::Error> {
        BTreeMap::deserialize(MapAccessDeserializer::new(map)).map(Entries::Map)
    }
}

/// A value of `files`.
#[derive(Debug)]
pub(crate) struct FileEntry {
    pub value: At<FileValue>,
    /// The position of the value's text. For an alias, this is its anchor.
    pub definition_span: Span,
}

#[derive(Debug)]
pub(crate) enum FileValue {
    Text(String),
    /// Content that YAML reads as a number or a boolean, such as `1.10` or `on`. It must be taken from the file's text.
    NonStringScalar,
    Source(FileSource),
}

impl<'de> Deserialize<'de> for FileEntry {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        yaml::with_definition(deserializer).map(|(value, defined)| Self { value, definition_span: defined })
    }
}

impl<'de> Deserialize<'de> for FileValue {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(FormVisitor::<Self>(PhantomData))
    }
}

impl<'de> Visitor<'de> for FormVisitor<FileValue> {
    type Value = FileValue;

    fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("a string")
    }

    fn visit_str<E>(self, text: &str) -> Result<FileValue, E> {
        Ok(FileValue::Text(text.to_owned()))
    }

    fn visit_bool<E>(self, _: bool) -> Result<FileValue, E> {
        Ok(FileValue::NonStringScalar)
    }

    fn visit_u64<E>(self, _: u64) -> Result<FileValue, E> {
        Ok(FileValue::NonStringScalar)
    }

    fn visit_i64<E>(self, _: i64) -> Result<FileValue, E> {
        Ok(FileValue::NonStringScalar)
    }

    fn visit_f64<E>(self, _: f64) -> Result<FileValue, E> {
        Ok(FileValue::NonStringScalar)
    }

    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<FileValue, A::Error> {
        FileSource::deserialize(MapAccessDeserializer::new(map)).map(FileValue::Source)
    }
}

/// A list of services, or a mapping from names to services as in a Compose file.
pub(super) fn services<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<Service>, D::Error> {
    let named = |(name, At { value: mut service, span }): (String, At<Service>)| {
        if service.name.value.is_empty() {
            service.name = At { value: name, span: span.start() };
        }
        service
    };
    Ok(match Entries::deserialize(deserializer)? {
        Entries::Map(map) => map.into_iter().map(named).collect(),
        Entries::List(list) => list.into_iter().map(|at| named((String::new(), at))).collect(),
    })
}

/// Routes, each of which may be `PORT` or `ENDPOINT_PORT:PORT` as in `docker run --publish`.
pub(super) fn routes<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<At<Route>>, D::Error> {
    let route = |At { value, span }| match value {
        OrText::Full(value) => Ok(At { value, span }),
        OrText::Text(text) => {
            let invalid = |_| D::Error::invalid_type(Unexpected::Other("text"), &"a mapping");
            let number = |text: &str| text.parse::<i64>().map(|value| At { value, span }).map_err(invalid);
            let (at, port) = text.split_once(':').map_or((None, text.as_str()), |(at, port)| (Some(at), port));
            Ok(At { value: Route { at: at.map(number).transpose()?, port: number(port)?, ..Route::default() }, span })
        }
    };
    Vec::<At<OrText<Route>>>::deserialize(deserializer)?.into_iter().map(route).collect()
}

type Quantity = Option<At<i64>>;

fn quantity<'de, D: Deserializer<'de>>(deserializer: D, parse: fn(&str) -> Option<i64>) -> Result<Quantity, D::Error> {
    let Some(At { value, span }) = Option::<At<OrText<i64>>>::deserialize(deserializer)? else { return Ok(None) };
    let value = match value {
        OrText::Full(number) => Some(number),
        OrText::Text(text) => yaml::read(&text).ok().or_else(|| parse(&text)),
    };
    let value = value.ok_or_else(|| D::Error::invalid_type(Unexpected::Other("text"), &"a number"))?;
    Ok(Some(At { value, span }))
}

/// A number of seconds, or a duration such as `1m30s`.
pub(super) fn seconds<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Quantity, D::Error> {
    quantity(deserializer, units::seconds)
}

/// A number of minutes, or a duration of whole minutes.
pub(super) fn minutes<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Quantity, D::Error> {
    quantity(deserializer, |text| units::seconds(text).filter(|seconds| seconds % 60 == 0).map(|seconds| seconds / 60))
}

/// A number of MiB, or a size such as `2g`.
pub(super) fn mib<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Quantity, D::Error> {
    quantity(deserializer, units::mib)
}
