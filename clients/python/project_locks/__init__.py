"""A client for the Project Locks Gateway's lock API.

    with hold("import") as lease:           # one process at a time
        ...

    every("report", 24 * 3600, report)      # one process per scheduled run

It reads LOCKS_URL and either LOCKS_KEY or LOCKS_KEY_FILE from the environment. Import only from the package itself,
because its modules can change in any release.

In the gateway's manual, see docs/python.md for a guide and docs/writing-a-client.md for the numbered rules cited in the
comments.
"""

from .block import hold
from .errors import LockLost, NotAcquired, NotRecorded
from .job import every
from .lease import Lease

__all__ = ["Lease", "LockLost", "NotAcquired", "NotRecorded", "every", "hold"]
