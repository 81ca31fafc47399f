//! The cluster files that a design can start from: the presets of `quorate init`, and one for each vendor's guide.

use messages::Texts;
use model::{Preset, Role};

use crate::api::{Template, Templates};

const PRESETS: [(&str, Preset); 8] = [
    ("three-node", Preset::ThreeNode),
    ("five-node", Preset::FiveNode),
    ("kubernetes", Preset::Kubernetes),
    ("single", Preset::Single),
    ("install-cloudpods", Preset::Cloudpods),
    ("install-rainbond-6", Preset::Rainbond6),
    ("install-rainbond-5-17", Preset::Rainbond517),
    ("install-rancher-2", Preset::Rancher2),
];

const GUIDES: [(&str, &str); 5] = [
    ("rainbond-5-17", include_str!("../../../examples/rainbond-5.17-external.yaml")),
    ("rainbond-5-1", include_str!("../../../examples/rainbond-5.1-shared.yaml")),
    ("rancher", include_str!("../../../examples/rancher-1.6.yaml")),
    ("dce", include_str!("../../../examples/dce-5.yaml")),
    ("cloudpods", include_str!("../../../examples/cloudpods-3.yaml")),
];

pub fn all(texts: &Texts) -> Templates {
    let preset = if texts.is_english() { model::preset } else { model::preset_in_chinese };
    let presets = PRESETS.map(|(id, which)| (id, preset(which), false));
    let template = |(id, text, is_guide): (&str, &str, bool)| Template {
        id: id.to_owned(),
        title: texts.plain(&format!("console-template-{id}")),
        description: texts.plain(&format!("console-template-{id}-about")),
        is_guide,
        hosts: model::parse(text).map_or(0, |cluster| cluster.hosts.len()),
        text: text.to_owned(),
    };
    Templates {
        templates: presets.into_iter().chain(GUIDES.map(|(id, text)| (id, text, true))).map(template).collect(),
        roles: Role::ALL.map(|role| role.as_str().to_owned()).into(),
    }
}
