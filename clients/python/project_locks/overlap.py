"""Sends one renewal to several gateways, so that a holder does no worse than with the best of them alone.

A client can't tell a slow gateway from a frozen one. Giving up early would never let the slow one finish, and waiting for
the frozen one would use up the lease. So a request to a silent gateway stays open for its usual timeout, while the others
are tried and retried. That's safe, because renewals are idempotent.
"""

from __future__ import annotations

import functools
import threading
from collections import deque
from collections.abc import Callable
from dataclasses import replace

from .clock import now
from .endpoint import Request
from .gateways import CHANGE_AFTER, Gateways
from .response import Response
from .threads import start_thread


class Overlap:
    """The requests of one renewal. Only the lease's renewal thread calls its methods."""

    def __init__(self, gateways: Gateways) -> None:
        self.gateways = gateways
        self.order: list[int] = []  # set by the first send()
        self.open: set[int] = set()  # gateways with a request in flight
        self.arrived: deque[tuple[int, Response]] = deque()  # responses that the requests' threads have handed over
        self.has_arrived = threading.Event()
        self.failures: dict[int, Response] = {}
        self.problem = ""  # describes the failures so far, because the lease may end before every gateway is tried
        self.verdict: Response | None = None  # the success or lock_ownership_lost that ends the renewal

    def send(self, build: Callable[[], Request], may_continue: Callable[[], bool]) -> Response:
        """Tries each gateway that has no open request, and moves on when it fails or stays silent."""
        self.order = self.order or self.gateways.order()
        for index in self.order:
            if self.has_verdict() or (self.failures and not may_continue()):
                break
            if index in self.open:
                continue
            if not self.start_request(index, build()):  # without threads, try one gateway at a time
                return self.gateways.send(build, may_continue)
            self.wait_for(index)

        return self.verdict or self.gateways.summary(self.failures)

    def start_request(self, index: int, request: Request) -> bool:
        """Sends a request from a new thread, and reports whether the thread could be started."""
        limited = replace(request, connect_timeout=request.timeout)  # a stalled DNS lookup must not keep it open forever
        has_started = start_thread(functools.partial(self.exchange, index, limited))
        if has_started:
            self.open.add(index)
        return has_started

    def wait_for(self, index: int) -> None:
        """Waits until there is a verdict, or until the gateway has failed or been silent for too long."""
        until = now() + CHANGE_AFTER
        while True:
            self.has_arrived = threading.Event()  # replace it before checking, so that no response is missed
            if self.has_verdict() or index not in self.open:
                return
            if now() >= until:
                self.note_failure(index, Response(0, f"no response after {CHANGE_AFTER} s", method="PATCH"))
                return
            self.has_arrived.wait(until - now())

    def exchange(self, index: int, request: Request) -> None:
        """Runs in the request's own thread."""
        self.arrived.append((index, self.gateways.send_to(index, request)))
        self.has_arrived.set()

    def has_verdict(self) -> bool:
        """Processes the responses that have arrived, and reports whether one of them ends the renewal."""
        while self.arrived and not self.verdict:
            index, response = self.arrived.popleft()
            self.open.discard(index)
            if response.ok or response.has_code("lock_ownership_lost"):
                self.verdict = response
                self.gateways.note_speed(index, response.received - response.sent, 0)
                self.gateways.note_change(self.order[0], index, response, self.failures)
            else:
                self.note_failure(index, response)
        return self.verdict is not None

    def note_failure(self, index: int, failure: Response) -> None:
        self.failures[index] = failure
        self.problem = self.gateways.summary(self.failures).error
