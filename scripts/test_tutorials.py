"""The tutorial runner detects failures, and every page in both languages is covered by a lab test."""

import contextlib
import io
import re
import unittest
from pathlib import Path

from tutorials import (
    CHINESE,
    ENGLISH,
    ROOT,
    TutorialError,
    execute,
    parse,
    with_outputs,
)


def sh(commands):
    return f"```sh\n{commands}\n```\n"


def run(page):
    with contextlib.redirect_stdout(io.StringIO()):
        return execute(parse(page), Path("quorate"))


def code_blocks(directory):
    return {
        page.stem: re.findall("```.*?```", page.read_text(encoding="utf-8"), re.DOTALL) for page in directory.glob("*.md")
    }


class Runner(unittest.TestCase):
    def test_steps_share_a_shell(self):
        page = sh("a=1") + sh("(exit 3)") + "<!-- exit: 3 -->\n" + sh("echo $a") + "<!-- check: test $output = 1 -->\n"
        self.assertEqual(run(page), ["", "", "1\n"])

    def test_failures_and_untested_blocks_are_errors(self):
        for page in [
            sh("false\ntrue"),
            sh("false | cat"),
            sh("exit 0") + sh("true"),
            sh("true") + "<!-- exit: 3 -->",
            sh("(exit 4)") + "<!-- exit: 3 -->",
            sh("true") + "<!-- check: ! true -->\n" + sh("true"),
            sh("true") + "<!-- chekc: true -->",
            "```bash\ntrue\n```",
            "  ```sh\n  true\n  ```",
        ]:
            with self.subTest(page), self.assertRaises(TutorialError):
                run(page)

    def test_recording_replaces_only_output_and_hides_the_home_directory(self):
        template = sh("pwd") + "```text\n{}```\nProse\n" + sh("echo a") + sh("echo b >&2") + "```text\n{}```\n"
        page = template.format("old\n", "")
        self.assertEqual(with_outputs(page, run(page)), template.format("~\n", "b\n"))


class Pages(unittest.TestCase):
    def test_translations_have_the_same_commands_and_output(self):
        self.assertEqual(code_blocks(ENGLISH), code_blocks(CHINESE))

    def test_every_page_has_a_lab_test(self):
        module = (ROOT / "crates/quorate/tests/e2e/tutorials/mod.rs").read_text(encoding="utf-8")
        self.assertCountEqual(re.findall(r'follow\("(.*)"\)', module), list(code_blocks(ENGLISH)))
