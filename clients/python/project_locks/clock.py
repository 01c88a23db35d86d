"""Reads the clocks that time a lease."""

from __future__ import annotations

import time
from datetime import datetime

DAY = 24 * 3600


def now() -> float:
    """Reads a clock that keeps running while the machine is suspended (rule 3)."""
    return time.clock_gettime(getattr(time, "CLOCK_BOOTTIME", time.CLOCK_MONOTONIC))


def wall_offset() -> float:
    """Returns how far the wall clock is ahead of now()."""
    return time.time() - now()


def seconds(timestamp: str) -> float:
    """Parses a gateway timestamp into seconds since the epoch."""
    return datetime.fromisoformat(timestamp.replace("Z", "+00:00")).timestamp()
