"""Holds a lock for a with block or a decorated function."""

from __future__ import annotations

import functools
import inspect
import math
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any, TypeVar, cast

from .acquisition import Acquisition
from .arguments import deferred_work, duration, is_deferred
from .lease import Lease

Function = TypeVar("Function", bound=Callable[..., Any])


def hold(key: str, ttl: float = 30, wait: float = math.inf) -> Hold:
    """Waits for the lock, renews it from a thread, and releases it at the end of the block or the decorated function.

    Raises NotAcquired if the lock isn't acquired within `wait` seconds or if waiting would deadlock. Raises LockLost if
    the lease ends before the block does.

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

    def __enter__(self) -> Lease:
        if self.was_entered:
            raise RuntimeError(f"{self.key}: what hold returns works for only one block: call hold again for each block")
        self.was_entered = True
        return self.block.__enter__()

    def __exit__(self, *exception: Any) -> None:
        self.block.__exit__(*exception)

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
    """Holds a lock for one block. If the block is discarded without being exited, Python closes the generator, which
    releases the lock.

    This isn't a method of Hold because that would create a reference cycle. A discarded block would then keep renewing
    its lease until the next garbage collection.
    """
    lease = Lease(key, ttl)
    with Acquisition(lease, wait).held():
        yield lease
        if not lease.is_inherited():
            lease.raise_if_lost()
