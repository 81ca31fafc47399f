#!/usr/bin/env python3
"""Checks the relative links and anchors of all Markdown pages, offline.

Usage: scripts/check_links.py [ROOT]   the source tree by default, or the doc directory of an unpacked package
"""

import os
import re
import sys
from collections import Counter
from collections.abc import Iterator
from functools import cache
from pathlib import Path
from urllib.parse import unquote, urlsplit

FENCE = re.compile(r"^ *(`{3,}).*?^ *\1 *$", re.MULTILINE | re.DOTALL)


@cache
def prose(page: Path) -> str:
    """The page without its code blocks. Line numbers are preserved."""
    return FENCE.sub(lambda block: "\n" * block[0].count("\n"), page.read_text(encoding="utf-8"))


@cache
def anchors(page: Path) -> list[str]:
    """Heading anchors by GitHub's rules, followed by explicit anchors."""
    seen: Counter[str] = Counter()
    found = []
    for heading in re.findall(r"^#+ +(.*?) *$", prose(page), re.MULTILINE):
        slug = re.sub(r"\]\([^)]*\)|[^\w -]", "", heading.lower()).replace(" ", "-")
        found.append(f"{slug}-{seen[slug]}" if seen[slug] else slug)
        seen[slug] += 1
    return found + re.findall(r'<a id="([^"]+)"', prose(page))


def links(page: Path) -> Iterator[tuple[int, Path, str]]:
    """The line, target file and anchor of each relative inline link or image."""
    for number, line in enumerate(prose(page).splitlines(), 1):
        for link in re.findall(r"\]\(([^)\s]+)[^)]*\)", re.sub(r"`[^`]*`", "", line)):
            url = urlsplit(link)
            if not url.scheme:
                target = page.parent / unquote(url.path) if url.path else page
                yield number, target.resolve(), unquote(url.fragment)


def problems(root: Path) -> Iterator[str]:
    summary = root / "docs/SUMMARY.md"
    listed = {summary} | {target for _, target, _ in links(summary)}
    for page in sorted(page for pattern in ("*.md", "bench/*.md", "docs/**/*.md") for page in root.glob(pattern)):
        name = page.relative_to(root)
        if page not in listed:
            yield f"{name}: not listed in docs/SUMMARY.md"
        for line, target, anchor in links(page):
            if not target.exists():
                yield f"{name}:{line}: {os.path.relpath(target, root)} does not exist"
            elif anchor and target.suffix == ".md" and anchor not in anchors(target):
                yield f"{name}:{line}: {os.path.relpath(target, root)} has no anchor #{anchor}"


if __name__ == "__main__":
    tree = Path(sys.argv[1]) if len(sys.argv) > 1 else Path(__file__).parent.parent
    sys.exit("\n".join(problems(tree.resolve())) or None)
