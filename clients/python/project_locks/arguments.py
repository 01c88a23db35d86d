"""Checks the durations and the work that a caller passes."""

from __future__ import annotations

import inspect
from typing import SupportsFloat


def duration(key: str, name: str, value: object) -> float:
    """Returns a duration argument as a float. Any kind of number is accepted, such as a Decimal from a database."""
    if not isinstance(value, SupportsFloat):
        raise TypeError(f"{key}: {name} has to be a number of seconds, not {type(value).__name__}")
    return float(value)


def is_deferred(result: object) -> bool:
    """Reports whether result is an awaitable or generator, which would run later without the lock."""
    return inspect.isawaitable(result) or inspect.isgenerator(result) or inspect.isasyncgen(result)


def deferred_work(key: str) -> TypeError:
    return TypeError(f"{key}: the work returns before it has run, as a coroutine or a generator does: "
                     "use a plain function, which may call asyncio.run")
