"""Downtime and lost writes from a client's acknowledgements, and their comparison between systems."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from itertools import pairwise
from statistics import median

from .report import table

OUTAGE_SECONDS = 1.0
"""The client's response timeout. A shorter gap is a slow write."""
TIE_SECONDS = 0.25
"""The client's connect timeout, which limits the resolution."""
LOST_HOST, LOST_HOST_RATIO = "host", 0.25
PAIRS = {"default": ("quorate-safe", "patroni-default"), "shortest": ("quorate-fast", "patroni-shortest")}


@dataclass
class Trial:
    system: str
    fault: str
    downtime: float
    longest_gap: float
    acknowledged: int
    lost: int
    primary_changed: bool


def gaps(times: Sequence[float]) -> list[float]:
    return [later - earlier for earlier, later in pairwise(times)]


def downtime(times: Sequence[float]) -> float:
    """The sum of the outages between acknowledgements, or the longest gap if there was no outage."""
    return sum(gap for gap in gaps(times) if gap >= OUTAGE_SECONDS) or max(gaps(times))


def lost_writes(acknowledged: Iterable[int], rows_by_host: Iterable[set[int]]) -> int:
    """The number of acknowledged values that at least one host lacks."""
    expected = set(acknowledged)
    return len(expected - expected.intersection(*rows_by_host))


def downtimes(trials: list[Trial], system: str, fault: str) -> list[float]:
    return [trial.downtime for trial in trials if (trial.system, trial.fault) == (system, fault)]


def compare(trials: list[Trial], fault: str, pair: str) -> tuple[float, bool] | None:
    """Quorate's median downtime relative to Patroni's, and whether it meets the goal. None unless both were measured."""
    measured = [downtimes(trials, system, fault) for system in PAIRS[pair]]
    if not all(measured):
        return None
    ours, theirs = map(median, measured)
    ceiling = theirs * LOST_HOST_RATIO if (fault, pair) == (LOST_HOST, "default") else theirs + TIE_SECONDS
    return ours / theirs, ours <= ceiling


def meets_goals(trials: list[Trial]) -> bool:
    comparisons = [compare(trials, fault, pair) for fault in {trial.fault for trial in trials} for pair in PAIRS]
    has_lost_writes = any(trial.lost for trial in trials for ours, _ in PAIRS.values() if trial.system == ours)
    return all(met for _, met in filter(None, comparisons)) and not has_lost_writes


def markdown(trials: list[Trial], titles: dict[str, str]) -> str:
    """Downtime as median (min–max) for each fault, and then the writes of each system."""
    systems = list(dict.fromkeys(trial.system for trial in trials))

    def cell(system: str, fault: str) -> str:
        seconds = downtimes(trials, system, fault)
        lost = sum(trial.lost for trial in trials if (trial.system, trial.fault) == (system, fault))
        return f"{median(seconds):.2f} s ({min(seconds):.2f}–{max(seconds):.2f}), {lost} lost" if seconds else "–"

    def ratio(fault: str, pair: str) -> str:
        if not (compared := compare(trials, fault, pair)):
            return "–"
        value, met = compared
        return f"{value:.2f}, {'MISSED' if not met else 'met' if value <= 1 else f'within {TIE_SECONDS} s'}"

    rows = [[title, *(cell(s, fault) for s in systems), *(ratio(fault, p) for p in PAIRS)] for fault, title in titles.items()]
    totals = [f"{sum(trial.acknowledged for trial in trials if trial.system == system):,}" for system in systems]
    rows.append(["acknowledged writes", *totals, *("" for _ in PAIRS)])
    return "\n".join(table(["Fault", *systems, "safe / default", "fast / shortest"], rows))
