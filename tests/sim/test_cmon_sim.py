#!/usr/bin/python3
"""Tests of the simulator itself: loopback only, free ports, short timers.

With CMON_SIM_RECORDINGS=DIR the table in simtests/replies.py is compared with the recordings
it was made from. The tests are in simtests/, by subject; a name chooses one or a class of
them, as in `test_cmon_sim.py Rpc.test_ping`.
"""

import pathlib
import sys
import unittest

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent))

from simtests.ccmgr import Ccmgr  # noqa: E402
from simtests.elections import Elections  # noqa: E402
from simtests.faults import Faults  # noqa: E402
from simtests.habits import Habits, S9s  # noqa: E402
from simtests.life import Life  # noqa: E402
from simtests.replies import RecordedReplies  # noqa: E402
from simtests.rpc import Rpc  # noqa: E402
from simtests.ui import Ui  # noqa: E402

# It is here that unittest looks for them.
__all__ = ["Ccmgr", "Elections", "Faults", "Habits", "Life", "RecordedReplies", "Rpc", "S9s", "Ui"]


if __name__ == "__main__":
    unittest.main()
