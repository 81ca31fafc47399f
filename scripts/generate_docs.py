#!/usr/bin/env python3
"""Generates the CLI reference, the tables of the cluster file reference and the pictures from the binary.

Fails if an example's alert has no runbook entry, or if a field has no Chinese description in docs/zh-CN/fields.toml.
"""

import argparse
import html
import json
import re
import subprocess
import sys
import tempfile
import tomllib
import unicodedata
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from field_reference import TABLE, FieldReference

ROOT = Path(__file__).resolve().parent.parent
DIRECTORIES = {"en": ROOT / "docs", "zh-CN": ROOT / "docs/zh-CN"}
HEADERS = {
    "en": "# CLI reference\n\n[简体中文](../zh-CN/reference/cli.md) · [All pages](../../README.md#documentation)\n\n"
    "Generated from `--help` by `make docs-generate`. See also [exit codes](commands.md#exit-codes).\n",
    "zh-CN": "# CLI 参考\n\n[English](../../reference/cli.md) · [全部文档](../../../README.zh-CN.md#文档)\n\n"
    "由 `make docs-generate` 根据 `--help` 生成。另见[退出码](commands.md#退出码)。\n",
}
TOPOLOGIES = ["cloudpods-3", "dce-5", "rainbond-5.1-shared", "rainbond-5.17-external", "rancher-1.6"]
# The terminal picture: its width in cells, and sizes in pixels.
COLUMNS, CELL, ROW, PADDING = 104, 8, 18, 16


@dataclass
class Cli:
    binary: Path
    language: str

    def run(self, *arguments: str) -> str:
        # A fixed environment keeps the caller's terminal width and colours out of the output.
        command = ["quorate", "--lang", self.language, *arguments]
        return subprocess.check_output(
            command, executable=self.binary, cwd=ROOT, env={"COLUMNS": "100"}, stdin=subprocess.DEVNULL, encoding="utf-8"
        )


def reference(cli: Cli, *command: str) -> Iterator[str]:
    text = "\n".join(line.rstrip() for line in cli.run(*command, "--help").splitlines())
    yield f"\n{'###' if len(command) > 1 else '##'} {' '.join(['quorate', *command])}\n\n```text\n{text}\n```\n"
    # The longest name is followed by only one space.
    for name in re.findall(r"^  (?!quorate )([a-z][a-z-]*) +\S", text, re.MULTILINE):
        if name != "help":
            yield from reference(cli, *command, name)


def extract(pattern: str, report: str) -> str:
    match = re.search(pattern, report, re.DOTALL)
    if not match:
        sys.exit(f"the HTML report has changed: nothing matches {pattern}")
    return match[0]


def topology(cli: Cli, example: str) -> str:
    """The diagram of `survive --html` as a standalone image, in the report's light colours."""
    with tempfile.TemporaryDirectory() as directory:
        page = Path(directory, "report.html")
        cli.run("survive", f"examples/{example}.yaml", "--html", str(page))
        report = page.read_text(encoding="utf-8")
    colours: dict[str, str] = dict(re.findall(r"(--[\w-]+): (#\w+)", extract(r":root \{.*?\}", report)))
    rules = "\n".join(re.findall(r"^svg [^{].*\}$", report, re.MULTILINE))
    rules = re.sub(r"var\((--[\w-]+)\)", lambda variable: colours[variable[1]], rules)
    tag, body = extract(r'<svg id="architecture".*?</svg>', report).split(">", 1)
    background = f'<rect width="100%" height="100%" fill="{colours["--paper"]}"/>'
    return f'{tag} font-family="system-ui, sans-serif"><style>\n{rules}\n</style>{background}{body}\n'


def cells(text: str) -> int:
    return sum(2 if unicodedata.east_asian_width(character) in "WF" else 1 for character in text)


def screenshot(cli: Cli, *arguments: str) -> str:
    """A command with its complete output. Words are placed on a grid, so that columns align in any font."""
    command = " ".join(["quorate", *arguments])
    body, row = [], 0
    for line in [f"$ {command}", *cli.run(*arguments).splitlines()]:
        row, column = row + 1, 0
        words = ""
        for word in re.findall(r" +|[^ ]+", line):
            if word.strip():
                if column + cells(word) > COLUMNS:
                    row, column = row + 1, 0
                words += f'<tspan x="{PADDING + column * CELL}" y="{PADDING + row * ROW}">{html.escape(word)}</tspan>'
            column += cells(word)
        body.append(f'<text fill="{"#74cf98" if line.startswith(("$", "✔")) else "#e6e8eb"}">{words}</text>\n')
    width, height = COLUMNS * CELL + 2 * PADDING, row * ROW + 2 * PADDING
    return (
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width} {height}" width="{width}" height="{height}" '
        f'role="img" font-family="Menlo, DejaVu Sans Mono, monospace" font-size="13"><title>{command}</title>\n'
        f'<rect width="100%" height="100%" rx="8" fill="#15181c"/>\n{"".join(body)}</svg>\n'
    )


def generated(cli: Cli) -> Iterator[tuple[str, str]]:
    yield "reference/cli.md", HEADERS[cli.language] + "".join(reference(cli))
    yield "images/survive.svg", screenshot(cli, "survive", "examples/replication.yaml")
    for example in TOPOLOGIES:
        yield f"images/{example}.svg", topology(cli, example)


def alert_anchors(cli: Cli) -> Iterator[str]:
    for example in ROOT.glob("examples/*.yaml"):
        for group in json.loads(cli.run("alerts", str(example)))["groups"]:
            yield from (rule["annotations"]["runbook"].split("#")[1] for rule in group["rules"])


def problems(binary: Path, check: bool) -> Iterator[str]:
    alerts = sorted(set(alert_anchors(Cli(binary, "en"))))
    schema = json.loads(Cli(binary, "en").run("schema"))
    translations = {"zh-CN": tomllib.loads((DIRECTORIES["zh-CN"] / "fields.toml").read_text(encoding="utf-8"))}
    layouts = set()
    for language, directory in DIRECTORIES.items():
        fields = FieldReference(schema, translations.get(language))
        page = fields.render((directory / "reference/cluster-file.md").read_text(encoding="utf-8"))
        layouts.add(tuple(TABLE.findall(page)))
        yield from (f"{directory}: {problem}" for problem in sorted(fields.problems))
        for name, text in [("reference/cluster-file.md", page), *generated(Cli(binary, language))]:
            path = directory / name
            if not check:
                path.parent.mkdir(exist_ok=True)
                path.write_text(text, encoding="utf-8")
            elif not path.exists() or path.read_text(encoding="utf-8") != text:
                yield f"{path} is outdated; run: make docs-generate"
        runbook = (directory / "runbook.md").read_text(encoding="utf-8")
        yield from (f"{directory}/runbook.md has no anchor #{a}" for a in alerts if f'<a id="{a}">' not in runbook)
    if len(layouts) > 1:
        yield "cluster-file.md must have the same field tables in both languages"


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary", type=Path)
    parser.add_argument("--check", action="store_true", help="write nothing, and fail if a file is outdated")
    options = parser.parse_args()
    sys.exit("\n".join(problems(options.binary.resolve(), options.check)) or None)
