"""Downtime, lost writes and the verdicts of the comparison with Patroni."""

import unittest

from measure.downtime import Trial, compare, downtime, lost_writes, markdown, meets_goals


def trials(system: str, fault: str, *seconds: float, lost: int = 0) -> list[Trial]:
    return [Trial(system, fault, each, each, 1000, lost, True) for each in seconds]


class Downtime(unittest.TestCase):
    def test_outages_add_up_and_slow_writes_do_not(self) -> None:
        for times, expected in (
            ([0, 0.1, 5.1, 5.2], 5),
            ([0, 2, 2.5, 3, 6], 5),
            ([0, 1, 2], 2),
            ([0, 0.2, 0.6, 0.9], 0.4),
        ):
            with self.subTest(times):
                self.assertAlmostEqual(downtime(times), expected)

    def test_a_write_is_lost_once_if_any_host_lacks_it(self) -> None:
        for rows, expected in (
            ([{1, 2, 4}, {1, 2, 3, 4, 5}], 0),
            ([{1, 2, 4}, {1, 2, 3}], 1),
            ([{1, 2}, {1, 2}], 1),
            ([{1, 2}, {2, 4}], 2),
            ([set(), {1, 2, 4}], 3),
        ):
            with self.subTest(rows):
                self.assertEqual(lost_writes([1, 2, 4], rows), expected)


class Goals(unittest.TestCase):
    def test_medians_are_compared_within_each_pair(self) -> None:
        for fault, ours, theirs, seconds, met in (
            ("host", "quorate-safe", "patroni-default", 5, True),
            ("host", "quorate-safe", "patroni-default", 5.1, False),
            ("host", "quorate-fast", "patroni-shortest", 19, True),
            ("stall", "quorate-safe", "patroni-default", 20.2, True),
            ("stall", "quorate-fast", "patroni-shortest", 20.3, False),
        ):
            with self.subTest(fault=fault, ours=ours, seconds=seconds):
                self.assertEqual(meets_goals(trials(ours, fault, 0, seconds, 99) + trials(theirs, fault, 1, 20, 21)), met)

    def test_one_system_has_no_ratio(self) -> None:
        self.assertIsNone(compare(trials("quorate-safe", "host", 5), "host", "default"))

    def test_only_quorates_lost_writes_fail_the_run(self) -> None:
        self.assertFalse(meets_goals(trials("quorate-fast", "host", 2, lost=1)))
        self.assertTrue(meets_goals(trials("patroni-default", "host", 25, lost=1)))

    def test_the_table_does_not_show_a_tie_as_a_win(self) -> None:
        measured = trials("patroni-default", "quorum", 0.1) + trials("quorate-safe", "quorum", 0.3)
        self.assertIn("3.00, within 0.25 s", markdown(measured, {"quorum": "no quorum"}))

    def test_the_table_shows_a_row_that_quorate_loses(self) -> None:
        measured = trials("patroni-default", "loss", 1, 2, 4, lost=1) + trials("quorate-safe", "loss", 6)
        row = markdown(measured, {"loss": "packet loss"}).splitlines()[2]
        self.assertEqual(
            [cell.strip() for cell in row.strip("|").split("|")],
            ["packet loss", "2.00 s (1.00–4.00), 3 lost", "6.00 s (6.00–6.00), 0 lost", "3.00, MISSED", "–"],
        )
