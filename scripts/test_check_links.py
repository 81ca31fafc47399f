import tempfile
import unittest
from pathlib import Path

from check_links import problems


def check(page, summary="[Page](page.md)"):
    with tempfile.TemporaryDirectory() as directory:
        root = Path(directory).resolve()
        (root / "docs").mkdir()
        (root / "docs/SUMMARY.md").write_text(summary)
        (root / "docs/page.md").write_text(page, encoding="utf-8")
        return list(problems(root))


class Links(unittest.TestCase):
    def test_valid_anchors_pass(self):
        page = '# `a.b`\n# `a.b`\n# 轮换 CA（根）\n<a id="x"></a>[1](#ab) [2](page.md#ab-1) [3](#轮换-ca根) [4](#x)'
        self.assertEqual(check(page), [])

    def test_code_and_external_links_are_ignored(self):
        self.assertEqual(check("```\n[a](gone)\n```\n`[b](gone)` [c](https://example.com/#x)"), [])

    def test_broken_links_are_reported_with_their_line(self):
        self.assertEqual(
            check("```sh\n# comment\n```\n[a](#comment)\n![b](gone.svg)"),
            ["docs/page.md:4: docs/page.md has no anchor #comment", "docs/page.md:5: docs/gone.svg does not exist"],
        )

    def test_a_page_must_be_in_the_summary(self):
        self.assertEqual(check("", summary=""), ["docs/page.md: not listed in docs/SUMMARY.md"])
