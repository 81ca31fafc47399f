"""A proof resumes across commits, and hides no failure."""

import contextlib
import os
import subprocess
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from proof import VERDICT, UsageError, accepted_commits, current_commit, setup
from proof_ledger import Check, Ledger, Result, next_batch, shard

OLD, RECENT, FAILED, NEW, DONE = CHECKS = [Check("deploy", name) for name in ("old", "recent", "failed", "new", "done")]


class Proof(unittest.TestCase):
    def setUp(self):
        self.path = Path(self.enterContext(tempfile.TemporaryDirectory())) / "proof/results.jsonl"

    def ledger(self, *results):
        for check, commit, passed, ended in results:
            Ledger(self.path).add(Result(check.name, commit, "1", passed, ended, 60))
        return Ledger(self.path)

    def test_failed_and_longest_untested_checks_run_first(self):
        ledger = self.ledger((RECENT, "b", True, 2), (OLD, "a", True, 1), (FAILED, "c", False, 3), (DONE, "c", True, 4))
        self.assertEqual(ledger.pending(CHECKS, {"c"}), [FAILED, NEW, OLD, RECENT])
        self.assertEqual(ledger.pending(CHECKS, {"d"})[-1], DONE)
        self.assertEqual(ledger.pending(CHECKS, {"b", "c"}), [FAILED, NEW, OLD])

    def test_only_committed_code_from_the_given_commit_on_counts(self):
        tree = self.path.parent.parent.resolve()
        self.enterContext(contextlib.chdir(tree))
        self.enterContext(mock.patch("proof.ROOT", tree))
        self.enterContext(mock.patch.dict(os.environ, SINCE=""))

        def git(*arguments):
            identity = ["-c", "user.name=test", "-c", "user.email=test@example.com"]
            return subprocess.run(["git", *identity, *arguments], check=True, capture_output=True, text=True).stdout

        git("init")
        for _ in range(3):
            git("commit", "--allow-empty", "--message", "empty")
        last, frozen, _ = (commit[:12] for commit in git("rev-list", "HEAD").split())
        ledger = self.ledger((DONE, last, True, 1))
        self.assertEqual(accepted_commits(ledger), {last})
        (tree / "edited").touch()
        self.assertEqual((current_commit(ledger), accepted_commits(ledger)), (f"{last}+", set()))
        os.environ["SINCE"] = frozen
        self.assertEqual(accepted_commits(ledger), {frozen, last})
        os.environ["SINCE"] = "missing"
        self.assertRaises(UsageError, accepted_commits, ledger)

    def test_only_a_new_commit_clears_a_failure(self):
        ledger = self.ledger((FAILED, "a", False, 1), (FAILED, "a", True, 2))
        self.assertTrue(ledger.is_flaky(FAILED))
        self.assertFalse(ledger.is_proven(FAILED, {"a", "b"}))
        ledger = self.ledger((FAILED, "b", True, 3))
        self.assertTrue(ledger.is_proven(FAILED, {"a", "b"}))

    def test_merged_results_are_ordered_by_time(self):
        self.assertTrue(self.ledger((FAILED, "b", False, 2), (FAILED, "a", True, 1)).is_failing(FAILED))

    def test_a_damaged_line_is_named(self):
        self.ledger((DONE, "a", True, 1))
        self.path.write_text(self.path.read_text() + '{"name": "do')
        with self.assertRaisesRegex(SystemExit, "results.jsonl:2"):
            Ledger(self.path)

    def test_shards_are_disjoint_and_complete(self):
        shares = [shard(CHECKS, number, 3) for number in (1, 2, 3)]
        self.assertCountEqual(sum(shares, []), CHECKS)
        self.assertLess(max(map(len, shares)), len(CHECKS))

    def test_a_batch_has_one_setup_and_fits_the_budget(self):
        emulated, storage = Check("emulated", "emulated"), Check("storage", "storage")
        seconds = {OLD: 500, NEW: 100, emulated: 1, storage: 100, DONE: 150}
        self.assertEqual(next_batch(list(seconds), seconds, 300, 8, setup), [NEW, storage])
        self.assertEqual(next_batch(list(seconds), seconds, 9000, 2, setup), [OLD, NEW])
        self.assertEqual(next_batch(list(seconds), seconds, 0, 8, setup), [])

    def test_an_interrupted_test_has_no_verdict(self):
        line = "        {} [  12.500s] ( 3/25) quorate::e2e vip::moves"
        self.assertEqual(VERDICT.match(line.format("FAIL")).groups(), ("FAIL", "12.500", "vip::moves"))
        self.assertIsNone(VERDICT.match(line.format("SIGINT")))
