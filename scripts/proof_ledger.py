"""Stores the results of `make proof`, and decides what runs next."""

import json
import zlib
from collections.abc import Callable, Collection
from dataclasses import asdict, dataclass
from pathlib import Path

UNKNOWN_SECONDS = 300.0
"""The assumed duration of a check that has never passed."""


@dataclass(frozen=True)
class Check:
    """One end-to-end test, or a part that runs as a whole."""

    part: str
    name: str


@dataclass(frozen=True)
class Result:
    name: str
    commit: str
    """Ends with `+` if the work tree had changes."""
    seed: str
    passed: bool
    ended: float
    seconds: float


class Ledger:
    """One JSON line per result. The files of several machines can be concatenated in any order."""

    def __init__(self, path: Path) -> None:
        self.path = path
        self.results: list[Result] = []
        for number, line in enumerate(path.read_text().splitlines() if path.exists() else [], 1):
            try:
                self.results.append(Result(**json.loads(line)))
            except (ValueError, TypeError) as error:
                raise SystemExit(f"proof: {path}:{number} is not a result ({error}); delete that line") from None
        self.results.sort(key=lambda result: result.ended)

    def add(self, result: Result) -> None:
        self.results.append(result)
        self.path.parent.mkdir(parents=True, exist_ok=True)
        with self.path.open("a") as file:
            print(json.dumps(asdict(result)), file=file)

    def of(self, check: Check) -> list[Result]:
        return [result for result in self.results if result.name == check.name]

    def last_pass(self, check: Check) -> Result | None:
        return next((result for result in reversed(self.of(check)) if result.passed), None)

    def expected_seconds(self, check: Check, default: float = UNKNOWN_SECONDS) -> float:
        result = self.last_pass(check)
        return result.seconds if result else default

    def is_failing(self, check: Check) -> bool:
        return any(not result.passed for result in self.of(check)[-1:])

    def is_flaky(self, check: Check) -> bool:
        """A test that fails and then passes on the same code still has an unexplained failure."""
        last = self.last_pass(check)
        if last is None or last.commit.endswith("+"):
            return False
        return any(not result.passed for result in self.of(check) if result.commit == last.commit)

    def is_proven(self, check: Check, commits: Collection[str]) -> bool:
        """Whether the check's last result is a pass on one of `commits`."""
        last = self.last_pass(check)
        return last is not None and last.commit in commits and not self.is_failing(check) and not self.is_flaky(check)

    def pending(self, checks: list[Check], commits: Collection[str]) -> list[Check]:
        """Failed checks come first, and then those that have gone longest without a result."""

        def urgency(check: Check) -> tuple[bool, float]:
            return not self.is_failing(check), max((result.ended for result in self.of(check)), default=0)

        return sorted((check for check in checks if not self.is_proven(check, commits)), key=urgency)


def shard(checks: list[Check], number: int, count: int) -> list[Check]:
    """Depends only on the names, so that machines with different results agree."""
    return [check for check in checks if zlib.crc32(check.name.encode()) % count == number - 1]


def next_batch(
    pending: list[Check], seconds: dict[Check, float], budget: float, size: int, setup: Callable[[Check], str]
) -> list[Check]:
    """The most urgent check that fits the budget, with further ones that need the same setup."""
    batch: list[Check] = []
    for check in pending:
        if len(batch) < size and seconds[check] <= budget and (not batch or setup(check) == setup(batch[0])):
            batch.append(check)
            budget -= seconds[check]
    return batch
