"""Holds a lock for a with block or a decorated function."""

from __future__ import annotations

import functools
import inspect
import math
import sys
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from typing import Any, TypeVar, cast

from .acquisition import Acquisition
from .arguments import deferred_work, duration, is_deferred
from .gateways import log
from .lease import Lease

Function = TypeVar("Function", bound=Callable[..., Any])

# The blocks that have been entered but not exited. Without this reference, garbage collection would release a lock while
# the program still relies on it, and a stuck lock is safer than two owners.
open_blocks: set[AbstractContextManager[Lease]] = set()


def hold(key: str, ttl: float = 30, wait: float = math.inf) -> Hold:
    """Waits for the lock, renews it from a thread, and releases it at the end of the block or the decorated function.

    Raises NotAcquired if the lock isn't acquired within `wait` seconds or if waiting would deadlock. Raises LockLost if
    the lease ends before the block does.

    A block that has been entered holds its lock until it's exited or the process ends, even if it's garbage collected.

    Waiting is treated as a deadlock if the lock is held by:

    - a block in the same context (see contextvars). Tasks, asyncio.to_thread and forked children inherit the context.
    - another task on the event loop that the call would block.
    - the `gateway run` command that started the program.

    To wait for a lock that a block in the current context holds, call hold() in a new context:
    contextvars.Context().run(work).

    Some frameworks enter a block on a pool thread and let that thread serve other requests before the block exits. They
    must give each request its own context, as asyncio.to_thread does. Otherwise the other requests look like deadlocks.

    A plain thread doesn't inherit the context, so it waits for the lock. If the block holding the lock waits for that
    thread, both hang. Share one lease among a pool's threads instead. In free-threaded Python, threads do inherit it.
    """
    return Hold(key, duration(key, "ttl", ttl), duration(key, "wait", wait))


class Hold:
    """The result of hold(), usable as a single-use context manager or as a decorator."""

    def __init__(self, key: str, ttl: float, wait: float) -> None:
        self.key = key
        self.ttl = ttl
        self.wait = wait
        self.block = new_block(key, ttl, wait)
        self.was_entered = False
        self.lease: Lease | None = None  # set while the block is open

    def __enter__(self) -> Lease:
        if self.was_entered:
            raise RuntimeError(f"{self.key}: what hold returns works for only one block: call hold again for each block")
        self.was_entered = True

        self.lease = self.block.__enter__()
        open_blocks.add(self.block)
        return self.lease

    def __exit__(self, *exception: Any) -> None:
        self.lease = None
        open_blocks.discard(self.block)
        self.block.__exit__(*exception)

    def __del__(self) -> None:
        if self.lease and not sys.is_finalizing() and not self.lease.is_inherited() and self.lease.left() > 0:
            log.warning("%s: the block was discarded without being exited, so this process holds the lock until it ends. "
                        "Use a with statement, or keep the result of hold() and exit it later", self.key)

    def __call__(self, work: Function) -> Function:
        if inspect.iscoroutinefunction(work) or inspect.isgeneratorfunction(work) or inspect.isasyncgenfunction(work):
            raise deferred_work(self.key)

        @functools.wraps(work)
        def locked(*args: Any, **kwargs: Any) -> Any:
            with new_block(self.key, self.ttl, self.wait):
                result = work(*args, **kwargs)
                if is_deferred(result):  # another decorator can hide what kind of function it is
                    raise deferred_work(self.key)
                return result

        return cast(Function, locked)


@contextmanager
def new_block(key: str, ttl: float, wait: float) -> Iterator[Lease]:
    """Holds a lock for one block."""
    lease = Lease(key, ttl)
    with Acquisition(lease, wait).held():
        yield lease
        if not lease.is_inherited():
            lease.raise_if_lost()
