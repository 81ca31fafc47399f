#!/usr/bin/env python3
"""Runs the commands of a tutorial in one shell, as a reader would.

Every `sh` block is a step. These items may follow it:

    a `text` block          receives the step's output with --record; it is never compared
    <!-- exit: 3 -->        the expected exit code of a one-line step; otherwise every command must succeed
    <!-- check: COMMAND --> must succeed after the step; $output holds the step's output

A tutorial names its lab after its file and has its own subnet, so tutorials can run in parallel.
"""

import argparse
import os
import re
import subprocess
import sys
import tempfile
from dataclasses import dataclass, field
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
ENGLISH, CHINESE = ROOT / "docs/tutorials", ROOT / "docs/zh-CN/tutorials"
ITEM = re.compile(r"^```(\w*)\n(.*?)^```$|^<!-- (\w+): (.*?) -->$", re.MULTILINE | re.DOTALL)
# Ends retry loops before the test runner's own limit, which would skip the cleanup.
TIMEOUT = "14m"
# Lines kept from the start and the end of long output.
HEAD, TAIL = 10, 16


class TutorialError(Exception):
    """A page is malformed, or one of its steps failed."""


@dataclass
class Step:
    commands: str
    exit_code: int = 0
    checks: list[str] = field(default_factory=list)
    output_span: tuple[int, int] | None = None


def parse(page: str) -> list[Step]:
    if re.search("```|<!--", ITEM.sub("", page)):
        raise TutorialError("a code block or comment is indented or malformed, so it would not be tested")
    steps: list[Step] = []
    for item in ITEM.finditer(page):
        language, body, directive, argument = item.groups()
        if language == "sh":
            steps.append(Step(body))
        elif steps and language == "text" and not steps[-1].output_span:
            steps[-1].output_span = item.span(2)
        elif steps and directive == "check":
            steps[-1].checks.append(argument)
        elif steps and directive == "exit" and steps[-1].commands.count("\n") == 1:
            steps[-1].exit_code = int(argument)
        else:
            raise TutorialError(f"unexpected item (see --help):\n{item[0]}")
    return steps


def shell_script(steps: list[Step]) -> str:
    """A Bash script that writes the output of step N to the file $1/N and stops at the first failure."""
    lines = ["set -euo pipefail"]
    for number, step in enumerate(steps):
        block = f'{{\n{step.commands}}} >"$1/{number}" 2>&1'
        if step.exit_code:
            lines += ["code=0", f"{block} || code=$?", f'(set -x; test "$code" = {step.exit_code})']
        else:
            lines.append(block)
        lines.append(f'output=$(<"$1/{number}")')
        lines += [f"(set -x; {check})" for check in step.checks]
    return "\n".join(lines)


def execute(steps: list[Step], binary: Path) -> list[str]:
    """Runs the steps in an empty home directory, prints a transcript and returns each step's output."""
    with tempfile.TemporaryDirectory() as home, tempfile.TemporaryDirectory() as logs:
        path = f"{binary.parent}{os.pathsep}{os.environ['PATH']}"
        result = subprocess.run(
            ["timeout", "--foreground", TIMEOUT, "bash", "-c", shell_script(steps), "tutorial", logs],
            cwd=home,
            env={**os.environ, "HOME": home, "PATH": path, "LANG": "C.UTF-8", "LC_ALL": "C.UTF-8"},
            stdin=subprocess.DEVNULL,
            capture_output=True,
            encoding="utf-8",
            check=False,
        )
        files = sorted(Path(logs).iterdir(), key=lambda file: int(file.name))
        outputs = [file.read_text(encoding="utf-8").replace(home, "~") for file in files]
    for step, output in zip(steps, outputs, strict=False):
        print(f"$ {step.commands}{output}", flush=True)
    if result.returncode or len(outputs) != len(steps):
        raise TutorialError(f"step {len(outputs)} failed with exit code {result.returncode}. Checks:\n{result.stderr}")
    return outputs


def with_outputs(page: str, outputs: list[str]) -> str:
    # Last step first, so that the earlier spans stay valid.
    for step, output in reversed(list(zip(parse(page), outputs, strict=True))):
        if step.output_span:
            lines = [line.rstrip() for line in output.strip("\n").splitlines()]
            if len(lines) > HEAD + TAIL + 1:
                lines[HEAD:-TAIL] = ["[...]"]
            start, end = step.output_span
            page = page[:start] + "".join(f"{line}\n" for line in lines) + page[end:]
    return page


def follow(binary: Path, name: str, record: bool) -> None:
    def lab(action: str) -> bool:
        return subprocess.run([binary, "lab", action, "--name", name], capture_output=True, check=False).returncode == 0

    pages = [ENGLISH / f"{name}.md", CHINESE / f"{name}.md"]
    if lab("status"):
        raise TutorialError(f"the lab already exists; remove it with: quorate lab down --name {name}")
    try:
        outputs = execute(parse(pages[0].read_text(encoding="utf-8")), binary)
        if lab("status"):
            raise TutorialError("the page does not remove its lab")
    finally:
        if "QUORATE_LAB_KEEP" not in os.environ and not lab("down"):
            print(f"cannot remove the lab; run: quorate lab down --name {name}", file=sys.stderr)
    if record:
        for page in pages:
            page.write_text(with_outputs(page.read_text(encoding="utf-8"), outputs), encoding="utf-8")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("binary", type=Path)
    parser.add_argument("tutorial", choices=sorted(page.stem for page in ENGLISH.glob("*.md")))
    parser.add_argument("--record", action="store_true", help="write the output into the English and Chinese pages")
    options = parser.parse_args()
    if options.binary.name != "quorate" or not options.binary.is_file():
        parser.error("the binary must be an existing file named quorate")
    try:
        follow(options.binary.absolute(), options.tutorial, options.record)
    except TutorialError as error:
        sys.exit(f"{options.tutorial}: {error}")
