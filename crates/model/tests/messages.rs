//! Every problem has a message, a reason and a hint in both languages, and none uses an undeclared argument.

use std::collections::{BTreeMap, BTreeSet};

use fluent_syntax::ast::{Entry, Expression, InlineExpression, Pattern, PatternElement};
use model::CODES;

const LANGUAGES: [(&str, &str); 2] = [
    (
        "en",
        concat!(
            include_str!("../../messages/locales/en/problems.ftl"),
            "\n",
            include_str!("../../messages/locales/en/typed.ftl")
        ),
    ),
    (
        "zh-CN",
        concat!(
            include_str!("../../messages/locales/zh-CN/problems.ftl"),
            "\n",
            include_str!("../../messages/locales/zh-CN/typed.ftl")
        ),
    ),
];

/// The arguments of each text, by its identifier (`problem-x`, `problem-x.reason`).
fn message_arguments(source: &str) -> BTreeMap<String, BTreeSet<String>> {
    let resource = fluent_syntax::parser::parse(source).map_err(|(_, errors)| errors).expect("valid Fluent");
    let mut texts = BTreeMap::new();
    for entry in &resource.body {
        let Entry::Message(message) = entry else { continue };
        let id = message.id.name.to_owned();
        if !id.starts_with("problem-") {
            continue;
        }
        let parts = message.value.iter().map(|v| (id.clone(), v));
        let parts = parts.chain(message.attributes.iter().map(|a| (format!("{id}.{}", a.id.name), &a.value)));
        for (name, pattern) in parts {
            let mut arguments = BTreeSet::new();
            collect(pattern, &mut arguments);
            assert!(texts.insert(name.clone(), arguments).is_none(), "{name} is there twice");
        }
    }
    texts
}

fn collect(pattern: &Pattern<&str>, arguments: &mut BTreeSet<String>) {
    for element in &pattern.elements {
        if let PatternElement::Placeable { expression } = element {
            match expression {
                Expression::Inline(inline) => variable(inline, arguments),
                Expression::Select { selector, variants } => {
                    variable(selector, arguments);
                    for v in variants {
                        collect(&v.value, arguments);
                    }
                }
            }
        }
    }
}

fn variable(expression: &InlineExpression<&str>, arguments: &mut BTreeSet<String>) {
    if let InlineExpression::VariableReference { id } = expression {
        arguments.insert(id.name.to_owned());
    }
}

#[test]
fn every_problem_is_explained_in_every_language() {
    for (language, source) in LANGUAGES {
        let mut texts = message_arguments(source);
        for code in CODES {
            for part in ["", ".reason", ".hint"] {
                let id = format!("problem-{}{part}", code.id);
                let arguments = texts.remove(&id).unwrap_or_else(|| panic!("{language} lacks {id}"));
                for argument in arguments {
                    assert!(code.args.contains(&argument.as_str()), "{language}: {id} names ${argument}");
                }
            }
        }
        assert!(texts.is_empty(), "{language} explains what no check finds: {:?}", texts.keys());
    }
}

#[test]
fn english_and_chinese_messages_use_the_same_arguments() {
    let [(_, en), (_, zh)] = LANGUAGES;
    assert_eq!(message_arguments(en), message_arguments(zh));
}
