"""A missed ceiling fails the benchmark."""

import io
import unittest
from contextlib import redirect_stderr

from measure.ceilings import Ceilings


class ExitCode(unittest.TestCase):
    def test_only_a_missed_ceiling_fails(self):
        ceilings = Ceilings()
        ceilings.check("ingress", 800, 800, "ms")
        self.assertEqual(ceilings.report(), 0)
        ceilings.check("database", 1501, 1500, "ms")
        with redirect_stderr(io.StringIO()) as output:
            self.assertEqual(ceilings.report(), 1)
        self.assertEqual(output.getvalue(), "missed: database: 1501 ms exceeds the ceiling of 1500 ms\n")
