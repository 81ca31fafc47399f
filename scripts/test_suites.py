"""No test can drop out of the suites unnoticed."""

import unittest

from suites import select

TESTS = ["nfs::mounts", "nfs::emulated::hangs", "vip::moves"]
CORE = {"One holder": ["vip::"]}
CI = {"Storage": ["nfs::mounts"]}
SUITES = {"storage": ["nfs::"], "emulated": ["nfs::emulated::"], "services": ["vip::"]}


class Selection(unittest.TestCase):
    def test_the_longest_prefix_wins(self):
        self.assertEqual(select("storage", TESTS, CORE, CI, SUITES), ["nfs::mounts"])
        self.assertEqual(select("emulated", TESTS, CORE, CI, SUITES), ["nfs::emulated::hangs"])

    def test_a_core_test_also_runs_in_its_suite(self):
        for name in ("core", "services"):
            self.assertEqual(select(name, TESTS, CORE, CI, SUITES), ["vip::moves"])

    def test_a_test_without_a_suite_fails_the_core_run(self):
        with self.assertRaisesRegex(SystemExit, "new::test"):
            select("core", [*TESTS, "new::test"], CORE, CI, SUITES)

    def test_a_prefix_in_two_suites_fails_the_run(self):
        with self.assertRaisesRegex(SystemExit, "services and network"):
            select("services", TESTS, CORE, CI, {**SUITES, "network": ["vip::"]})

    def test_a_renamed_core_test_fails_the_run(self):
        with self.assertRaisesRegex(SystemExit, "vip::old"):
            select("core", TESTS, {"One holder": ["vip::old"]}, CI, SUITES)

    def test_ci_adds_its_tests_to_the_core_set(self):
        self.assertEqual(select("ci", TESTS, CORE, CI, SUITES), ["nfs::mounts", "vip::moves"])
