"""Starts background threads, which isn't always possible."""

from __future__ import annotations

import sys
import threading
from collections.abc import Callable


def run_in_background(target: Callable[[], object]) -> None:
    """Runs target in a new thread, or in this one if the program is exiting or has too many threads."""
    if not start_thread(target):
        target()


def start_thread(target: Callable[[], object]) -> bool:
    """Runs target in a new thread, and reports whether the thread could be started."""
    if sys.is_finalizing():  # before Python 3.12, start would hang
        return False

    try:
        threading.Thread(target=target, daemon=True).start()
    except RuntimeError:
        return False
    return True
