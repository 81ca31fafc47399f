#!/usr/bin/env python3
"""Selects end-to-end tests by suite.

Without an argument, prints the suite names. With a suite name, `core` or `ci`, reads all test names from standard input
and prints the selected ones.
"""

import sys
import tomllib
from pathlib import Path

DEFINITION = Path(__file__).resolve().parent.parent / "crates/quorate/tests/e2e/suites.toml"
Groups = dict[str, list[str]]


def suite_of(test: str, suites: Groups) -> str:
    matches = [(len(prefix), name) for name, prefixes in suites.items() for prefix in prefixes if test.startswith(prefix)]
    if not matches:
        sys.exit(f"test: {test} belongs to no suite; add it to {DEFINITION}")
    longest = max(matches)[0]
    owners = [name for length, name in matches if length == longest]
    if len(owners) > 1:
        sys.exit(f"test: {' and '.join(owners)} both claim {test}; keep its prefix in one suite in {DEFINITION}")
    return owners[0]


def select(name: str, tests: list[str], core: Groups, ci: Groups, suites: Groups) -> list[str]:
    # Both directions are checked on every run, so that renaming a test cannot drop it silently.
    for prefixes in [*core.values(), *ci.values(), *suites.values()]:
        for prefix in prefixes:
            if not any(test.startswith(prefix) for test in tests):
                sys.exit(f"test: no test name starts with {prefix}; correct {DEFINITION}")
    owners = {test: suite_of(test, suites) for test in tests}
    if name in ("core", "ci"):
        groups = [*core.values(), *(ci.values() if name == "ci" else [])]
        return [test for test in tests if any(test.startswith(tuple(prefixes)) for prefixes in groups)]
    return [test for test in tests if owners[test] == name]


def main(arguments: list[str]) -> None:
    definition = tomllib.loads(DEFINITION.read_text())
    if arguments:
        print(*select(arguments[0], sys.stdin.read().split(), definition["core"], definition["ci"], definition["suites"]), sep="\n")
    else:
        print(*definition["suites"])


if __name__ == "__main__":
    main(sys.argv[1:])
