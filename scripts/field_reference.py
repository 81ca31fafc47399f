"""Renders the field tables of the cluster file reference from the JSON Schema.

A page marks each table with `<!-- fields: PATH -->` and `<!-- end -->`. A nested object is listed in its parent's table
unless its type has a table of its own, so every field appears. A description may end with lines that start with
`Default:`, `Example:` and `See:`. Translations are keyed by type and field.
"""

import posixpath
import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

Schema = dict[str, Any]
Translations = dict[str, dict[str, dict[str, str]]]

TABLE = re.compile(r"(<!-- fields: (\S+) -->\n).*?(<!-- end -->)", re.DOTALL)
HEADER = "| Path | Type | Default | Description | Example |"
CHINESE = {
    HEADER: "| 路径 | 类型 | 默认值 | 说明 | 示例 |",
    "required": "必填",
    "string": "字符串",
    "integer": "整数",
    "number": "数字",
    "boolean": "布尔值",
    "scalar": "标量",
    "object": "对象",
    "list ({})": "列表（{}）",
    "map ({})": "映射（{}）",
}


def parse_description(description: str) -> dict[str, str]:
    pieces = re.split(r"^(Default|Example|See): ", description, flags=re.MULTILINE)
    labels = ["text", *map(str.lower, pieces[1::2])]
    return {label: " ".join(piece.split()) for label, piece in zip(labels, pieces[::2])}


@dataclass
class FieldReference:
    schema: Schema
    # None for the English page.
    translations: Translations | None = None
    problems: set[str] = field(default_factory=set)
    anchors: dict[str, str] = field(default_factory=dict)
    listed: set[tuple[str, str]] = field(default_factory=set)

    def word(self, english: str) -> str:
        return english if self.translations is None else CHINESE[english]

    def alternatives(self, node: Schema, name: str = "") -> Iterator[tuple[str, Schema]]:
        """The forms that a value can take, each with the name of its definition."""
        if "$ref" in node:
            name = node["$ref"].split("/")[-1]
            yield from self.alternatives({"type": "scalar"} if name == "Scalar" else self.schema["$defs"][name], name)
        elif "type" not in node:
            for child in node.get("anyOf") or node["oneOf"]:
                yield from self.alternatives(child, name)
        elif node["type"] != "null":
            yield name, node

    def objects(self, node: Schema, path: str = "") -> Iterator[tuple[str, Schema, str]]:
        for name, form in self.alternatives(node):
            if "properties" in form:
                yield name, form, path
            elif "items" in form:
                yield from self.objects(form["items"], f"{path}[]")
            elif isinstance(form.get("additionalProperties"), dict):
                yield from self.objects(form["additionalProperties"], f"{path}.*")

    def resolve(self, path: str) -> tuple[str, Schema]:
        name, node = self.schema["title"], self.schema
        for key in re.findall(r"\w+", path):
            name, node, _ = next(self.objects(node["properties"][key]))
        return name, node

    def type_name(self, node: Schema) -> str:
        names = []
        for name, form in self.alternatives(node):
            if "const" in form or "enum" in form:
                names += [f"`{value}`" for value in form.get("enum") or [form["const"]] if value is not None]
            elif "items" in form:
                names.append(self.word("list ({})").format(self.type_name(form["items"])))
            elif isinstance(form.get("additionalProperties"), dict):
                names.append(self.word("map ({})").format(self.type_name(form["additionalProperties"])))
            else:
                word = self.word(form["type"] if isinstance(form["type"], str) else form["type"][0])
                names.append(f"[{word}](#{self.anchors[name]})" if name in self.anchors else word)
        return " / ".join(names)

    def describe(self, name: str, key: str, node: Schema) -> dict[str, str]:
        parts = parse_description(node["description"])
        if self.translations is None:
            for page in re.findall(r"docs/(\S+)", parts.get("see", "")):
                parts["text"] += f" [Details]({posixpath.relpath(page, 'reference')})."
            return parts
        translated = self.translations.get(name, {}).get(key, {})
        # A literal default is not translated, so that it cannot differ between the languages.
        expected = {"text"} if re.fullmatch(r"(`[^`]*`)?", parts.get("default", "")) else {"text", "default"}
        if {label for label, text in translated.items() if text} != expected:
            self.problems.add(f"the translation of {name}.{key} must have exactly: {', '.join(sorted(expected))}")
        return parts | translated

    def rows(self, name: str, node: Schema, path: str) -> Iterator[str]:
        required = node.get("required", [])
        for key in dict.fromkeys([*required, *sorted(node["properties"])]):
            self.listed.add((name, key))
            child, child_path = node["properties"][key], f"{path}.{key}".lstrip(".")
            parts = self.describe(name, key, child)
            default = self.word("required") if key in required else parts.get("default", "")
            cells = [f"`{child_path}`", self.type_name(child), default, parts["text"], parts.get("example", "")]
            yield "| " + " | ".join(cell.replace("|", r"\|") for cell in cells) + " |\n"
            for nested in self.objects(child, child_path):
                if nested[0] not in self.anchors:
                    yield from self.rows(*nested)

    def table(self, marker: re.Match[str]) -> str:
        # A leading ellipsis marks a type that is used in many places. Its fields are listed without a path.
        rows = self.rows(*self.resolve(marker[2]), "" if marker[2].startswith("...") else marker[2])
        return f"{marker[1]}\n{self.word(HEADER)}\n|---|---|---|---|---|\n{''.join(rows)}\n{marker[3]}"

    def render(self, page: str) -> str:
        for marker in TABLE.finditer(page):
            heading = re.findall(r"^#+ (.*)", page[: marker.start()], re.MULTILINE)[-1]
            self.anchors[self.resolve(marker[2])[0]] = re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-")
        if self.schema["title"] not in self.anchors:
            self.problems.add("the top-level table is missing: <!-- fields: . -->")
        page = TABLE.sub(self.table, page)
        translated = {(name, key) for name, keys in (self.translations or {}).items() for key in keys}
        self.problems.update(f"{name}.{key} is translated but does not exist" for name, key in translated - self.listed)
        return page
