#!/usr/bin/env python3
"""Runs every case of every test, a long soak and a long fuzz, and reports the commit at which each last passed.

Results are kept per test. A run skips what has passed on this commit. Settings:

  PARTS="A B"   only these parts: quick, a suite's name, bare, downtime, fuzz, soak, installed
  MINUTES=N     start nothing that is expected to end later; 0 only prints the report
  SINCE=COMMIT  also skip what has passed on this earlier commit or after it
  RESULTS=FILE  where results are kept, instead of target/proof/results.jsonl
  SHARD=2/4     only the second of four disjoint shares
  HOURS=1       the duration of the soak
  SEED=N        the seed for random inputs; derived from the commit by default

Needs root.
"""

import math
import os
import re
import subprocess
import sys
import time
import tomllib
from pathlib import Path

from proof_ledger import UNKNOWN_SECONDS, Check, Ledger, Result, next_batch, shard
from suites import DEFINITION, suite_of

ROOT = Path(__file__).resolve().parent.parent
LOGS = Path("target/proof")
BATCH_SIZE = 24
"""Two tests run at a time, so one lab is idle at the end of each batch."""
NEEDS_OTHER_BUILDS = re.compile(r"compatibility|large|emulated.*")
"""scripts/test builds further binaries for these suites."""
ENGINE_TESTS = re.compile(r"(deploy|backup|drills|galera::matrix|replication(::failover|::returning)?)::\w+$")
"""These run again on hosts that install nothing."""
VERDICT = re.compile(r" +(PASS|LEAK|FAIL|FL\+LK|TIMEOUT|SIG(?!INT|TERM|HUP)[A-Z]+)(?: \+ LEAK)? \[ *([0-9.]+)s\] \([^)]*\) +quorate::e2e (\S+)")
"""The test runner's line for a test that has ended by itself."""
COMMANDS = {
    "quick": "make lint && CASES=all scripts/test -E 'not binary_id(quorate::e2e)'",
    "downtime": """make deps build || exit; failed=0
        for bench in failover.py replication.py "replication.py --timing fast"; do bench/$bench || failed=1; done
        exit $failed""",
    "fuzz": "scripts/fuzz",
    "soak": "cargo build --release --locked --package quorate && scripts/soak",
    # Outside this tree, cargo does not read its settings for linking. The short soak is a drill.
    "installed": """tree=$PWD work=$(mktemp -d); trap 'rm -rf "$work"' EXIT
        (cd "$work" && cargo install --locked --root . --git "file://$tree" quorate) || exit
        export QUORATE_PROGRAM=$work/bin/quorate
        demo/run && HOURS=0.05 scripts/soak""",
}


class UsageError(Exception):
    pass


def output(*command: str) -> str:
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout


def number(name: str, default: float) -> float:
    try:
        value = float(os.environ.get(name) or default)
    except ValueError:
        value = math.nan
    if not value >= 0:
        raise UsageError(f"{name} must be a number that is not negative, not '{os.environ[name]}'")
    return value


def selected_checks() -> dict[Check, float]:
    """Each with its expected seconds before it has ever passed."""
    suites = tomllib.loads(DEFINITION.read_text())["suites"]
    known = ["quick", *suites, "bare", "downtime", "fuzz", "soak", "installed"]
    parts = os.environ.get("PARTS", "").split() or known
    if unknown := [part for part in parts if part not in known]:
        raise UsageError(f"there is no part '{unknown[0]}'; choose from: {' '.join(known)}")
    share = re.fullmatch(r"([1-9]\d*)/([1-9]\d*)", os.environ.get("SHARD") or "1/1")
    if not share or int(share[1]) > int(share[2]):
        raise UsageError(f"SHARD must name a share and their number, such as 2/4, not '{os.environ['SHARD']}'")
    # A short soak or fuzz does not stand for a long one.
    hours, fuzz_seconds = number("HOURS", 1), number("FUZZ_SECONDS", 600)
    checks = {Check("quick", "quick"): 1800.0}
    if any(part not in COMMANDS for part in parts):
        for test in end_to_end_tests():
            checks[Check(suite_of(test, suites), test)] = UNKNOWN_SECONDS
            if ENGINE_TESTS.match(test):
                checks[Check("bare", f"bare/{test}")] = UNKNOWN_SECONDS
    checks[Check("downtime", "downtime")] = 3600.0
    checks[Check("fuzz", f"fuzz-{fuzz_seconds:g}s")] = 4 * fuzz_seconds
    checks[Check("soak", f"soak-{hours:g}h")] = 3600 * hours
    checks[Check("installed", "installed")] = 1800.0
    return {check: checks[check] for check in shard(list(checks), int(share[1]), int(share[2])) if check.part in parts}


def end_to_end_tests() -> list[str]:
    def listed(*options: str) -> list[str]:
        text = output("cargo", "test", "--quiet", "--locked", "--workspace", "--test", "e2e", "--", "--list", *options)
        return re.findall(r"^(\S+): test$", text, re.MULTILINE)

    # Ignored tests are child processes of other tests.
    ignored = listed("--ignored")
    return [test for test in listed() if test not in ignored]


def setup(check: Check) -> str:
    """Checks with the same setup can run in one command."""
    is_special = check.part in COMMANDS or check.part == "bare" or NEEDS_OTHER_BUILDS.fullmatch(check.part)
    return check.part if is_special else "suites"


def run(batch: list[Check], ledger: Ledger, commit: str) -> None:
    """Records each test when it ends, so that an interruption loses only the running ones."""
    part, tests = setup(batch[0]), {check.name.removeprefix("bare/"): check for check in batch}
    # CI makes a missing tool a failure. Without the test runner, there would be no results per test.
    settings = {"CI": "true", "CARGO_TERM_COLOR": "never", "FUZZ_SECONDS": os.environ.get("FUZZ_SECONDS") or "600"}
    if not os.environ.get("CI") and part not in ("downtime", "soak", "installed"):
        # CI also disables incremental compilation, which would rebuild the whole workspace. Releases are not incremental.
        settings["CARGO_INCREMENTAL"] = os.environ.get("CARGO_INCREMENTAL", "1")
    if part in COMMANDS:
        command = ["bash", "-c", COMMANDS[part]]
    elif part in ("suites", "bare"):
        names = " | ".join(f"test(={test})" for test in tests)
        command = ["scripts/test", "-E", f"binary_id(quorate::e2e) & ({names})"]
        settings |= {"CASES": "all"} | ({"QUORATE_BARE": "1"} if part == "bare" else {})
    else:
        command = ["scripts/test"]
        settings |= {"SUITE": part, "TESTS": " ".join(tests)}

    def record(check: Check, passed: bool, seconds: float) -> None:
        ledger.add(Result(check.name, commit, os.environ["SEED"], passed, time.time(), round(seconds, 1)))

    started = time.monotonic()
    LOGS.mkdir(parents=True, exist_ok=True)
    with (
        (LOGS / f"{commit}-{part}.log").open("a") as log,
        subprocess.Popen(command, env=os.environ | settings, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                         text=True, errors="replace") as process,
    ):
        assert process.stdout
        try:
            for line in process.stdout:
                for stream in (sys.stdout, log):
                    print(line, end="", file=stream, flush=True)
                if (verdict := VERDICT.match(line)) and verdict[3] in tests:
                    record(tests.pop(verdict[3]), verdict[1] in ("PASS", "LEAK"), float(verdict[2]))
        except KeyboardInterrupt:
            # Ctrl-C has reached the command too. It needs its output open to remove its labs.
            log.write(process.stdout.read())
            raise
    # A test without a verdict could not be built or started.
    for check in tests.values():
        record(check, part in COMMANDS and process.returncode == 0, time.monotonic() - started)


def report(checks: list[Check], ledger: Ledger) -> bool:
    """Returns whether there is no failure."""
    print(f"\nproof: commit {current_commit(ledger)}; the results are in {ledger.path}, and the output is in {LOGS}")
    failures = [check for check in checks if ledger.is_failing(check) or ledger.is_flaky(check)]
    for check in sorted(checks, key=lambda check: check in failures):
        last = ledger.last_pass(check)
        state = f"last passed at {last.commit} in {last.seconds:.0f} s" if last else "never passed"
        if check in failures:
            failed = [result for result in ledger.of(check) if not result.passed][-1]
            state = f"FAILED at {failed.commit} with SEED={failed.seed}; {state}"
        print(f"{check.part}: {check.name}: {state}")
    commits = accepted_commits(ledger)
    proven = sum(ledger.is_proven(check, commits) for check in checks)
    where = f"{since} or a later commit" if (since := os.environ.get("SINCE")) else "this commit"
    print(f"proof: {proven} of {len(checks)} passed on {where}, {len(failures)} failed")
    return not failures


def current_commit(ledger: Ledger) -> str:
    """Ends with `+` if a file other than the results has uncommitted changes."""
    results = ledger.path.resolve()
    exclusion = [f":(exclude,literal){results.relative_to(ROOT)}"] if results.is_relative_to(ROOT) else []
    changes = output("git", "status", "--porcelain", "--untracked-files=all", "--", ".", *exclusion)
    return output("git", "rev-parse", "HEAD")[:12] + ("+" if changes else "")


def accepted_commits(ledger: Ledger) -> set[str]:
    """The commits whose results count."""
    if not (since := os.environ.get("SINCE")):
        return {commit for commit in [current_commit(ledger)] if not commit.endswith("+")}
    found = subprocess.run(["git", "merge-base", "--is-ancestor", "--end-of-options", since, "HEAD"], capture_output=True, check=False)
    if found.returncode:
        raise UsageError(f"SINCE must name this commit or an earlier one in its history, not '{since}'")
    commits = output("git", "rev-parse", f"{since}^{{commit}}") + output("git", "rev-list", "--ancestry-path", f"{since}..HEAD")
    return {commit[:12] for commit in commits.split()}


def main() -> int:
    os.chdir(ROOT)
    deadline = time.monotonic() + 60 * number("MINUTES", math.inf)
    ledger = Ledger(Path(os.environ.get("RESULTS") or LOGS / "results.jsonl"))
    commits, checks = accepted_commits(ledger), selected_checks()
    os.environ.setdefault("SEED", str(int(current_commit(ledger)[:7], 16)))
    pending = ledger.pending(list(checks), commits)
    seconds = {check: ledger.expected_seconds(check, checks[check]) for check in pending}
    try:
        while batch := next_batch(pending, seconds, deadline - time.monotonic(), BATCH_SIZE, setup):
            # Each batch builds the work tree as it is now.
            run(batch, ledger, current_commit(ledger))
            pending = [check for check in pending if check not in batch]
    except KeyboardInterrupt:
        report(list(checks), ledger)
        return 130
    return 0 if report(list(checks), ledger) else 1


if __name__ == "__main__":
    try:
        sys.exit(main())
    except UsageError as error:
        print(f"proof: {error}", file=sys.stderr)
        sys.exit(2)
    except subprocess.CalledProcessError as error:
        sys.exit(f"proof: `{' '.join(error.cmd)}` failed; see its output above")
