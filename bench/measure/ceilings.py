"""Time ceilings. A benchmark that misses one exits non-zero."""

import sys


class Ceilings:
    def __init__(self) -> None:
        self.missed: list[str] = []

    def check(self, what: str, measured: float, ceiling: float, unit: str) -> None:
        if measured > ceiling:
            self.missed.append(f"{what}: {measured:g} {unit} exceeds the ceiling of {ceiling:g} {unit}")

    def report(self) -> int:
        """Prints the missed ceilings and returns the exit code."""
        for line in self.missed:
            print(f"missed: {line}", file=sys.stderr)
        return 1 if self.missed else 0
