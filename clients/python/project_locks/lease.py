"""Renews a lease, tells the work when it has ended, and releases it."""

from __future__ import annotations

import asyncio
import json
import os
import re
import socket
import threading
import time
import uuid
from collections.abc import Callable
from contextvars import ContextVar

from .arguments import duration
from .clock import DAY, now, wall_offset
from .endpoint import Request
from .errors import LockLost
from .gateways import Gateways
from .overlap import Overlap
from .response import Response

# Durations are in seconds.
RESPONSE_TIMEOUT = 15  # longer than the gateway waits for its store
SHORT_TIMEOUT = 2  # response timeout once the wait or the lease has expired
LAST_ATTEMPT = 2  # renewals this close to expiry wait for the store instead of failing fast; exceeds the retry delay
LONGEST_REPEAT = 60  # how long to retry a release or a job's report
TICK = 0.25  # how often a lease's threads check the clock; one long sleep would miss time spent suspended

Send = Callable[[Callable[[], Request], Callable[[], bool]], Response]  # see Gateways.send

held_leases: set[Lease] = set()  # all leases held by this process
enclosing_leases: ContextVar[tuple[Lease, ...]] = ContextVar("enclosing_leases", default=())  # some may have ended


class Lease:
    """A lock held by this process. Call check() before each step of the work, and send fencing_token with writes."""

    def __init__(self, key: str, ttl: float) -> None:
        ttl = duration(key, "ttl", ttl)
        self.key = key
        self.ttl = int(ttl) if ttl % 1 == 0 else ttl  # the gateway refuses 30.0
        self.fencing_token = 0

        self.gateways = Gateways(key)
        self.token = str(uuid.uuid4())  # rule 1
        self.pid = os.getpid()
        self.holder = re.sub(r"[^ -~]", "?", f"{socket.gethostname()} pid {self.pid}")[-128:]
        self.loop = running_loop()
        self.timeout = min(ttl / 3, RESPONSE_TIMEOUT)

        self.asked_at = now()  # earliest possible start of the lease
        self.renew_at = 0.0
        self.ends_at = 0.0
        self.offset = wall_offset()  # as of the start of the last completed renewal attempt
        self.jump_renewal_ends = 0.0  # deadline of a renewal that check() is sending after a clock jump
        self.ended = threading.Event()
        self.ticked_at = 0.0
        self.tick_was_late = False
        self.failed_request = ""  # request ID of the last renewal that got a gateway error; cleared on success
        self.overlap = Overlap(self.gateways)  # the renewal thread's next or current renewal; unused with one URL

        self.may_hold = False  # true if a release is needed
        self.may_have_released = False
        self.report: Callable[[], dict[str, str]] | None = None  # builds the release headers with a job's result

    def check(self) -> None:
        """Raises LockLost if the work must stop (rule 6).

        It renews the lease itself if background threads are starved or the wall clock has jumped forward. After a jump, it
        doesn't rely on the renewal thread, because the work would continue until that thread got its response.
        """
        jumped = self.clock_jumped()  # read first, or a renewal that finds the lock lost could slip in between
        self.raise_if_lost()

        if jumped:
            self.renew_after_jump()
            self.raise_if_lost()
        elif self.threads_starve() and now() >= self.renew_at:
            self.renew()
            self.raise_if_lost()

    def renew_after_jump(self) -> None:
        """Renews the lease or waits for another thread's check() to do so. A renewal per thread could use up the quota."""
        while self.clock_jumped() and self.left() > 0:
            if now() >= self.jump_renewal_ends:
                self.jump_renewal_ends = now() + self.timeout + 1
                self.renew()
                self.jump_renewal_ends = 0.0
                return
            self.ended.wait(TICK / 10)

    def clock_jumped(self) -> bool:
        """Reports whether the wall clock has jumped forward, which may be the only sign that a virtual machine was paused.

        The jump may also be a harmless correction, so it triggers a renewal but doesn't shorten the lease.
        """
        return wall_offset() > self.offset + 1

    def threads_starve(self) -> bool:
        return self.tick_was_late or now() - self.ticked_at > 2 * TICK

    def raise_if_lost(self) -> None:
        if self.is_inherited():
            raise LockLost(f"{self.key}: the lease belongs to process {self.pid}, so check it there")
        if self.left() <= 0:
            self.ended.set()  # so that a late response can't revive it
            raise LockLost(self.key, request_id=self.failed_request, reason=self.overlap.problem)

    def left(self) -> float:
        return 0 if self.ended.is_set() else self.ends_at - now()

    def is_inherited(self) -> bool:
        """Reports whether this is a forked child's copy of the lease, which isn't renewed and must not be released."""
        return os.getpid() != self.pid

    def start(self) -> None:
        # Prune ended leases here instead of resetting enclosing_leases when the block exits. A web framework may exit
        # the block in a different context, where a reset would fail.
        still_held = [lease for lease in enclosing_leases.get() if not lease.ended.is_set()]
        enclosing_leases.set((*still_held, self))
        held_leases.add(self)

        self.ticked_at = now()
        threading.Thread(target=self.tick, daemon=True).start()
        threading.Thread(target=self.keep, daemon=True).start()

    def tick(self) -> None:
        """Records a regular heartbeat so that check() can tell when background threads are starved.

        The renewal thread can't provide the heartbeat, because it blocks while waiting for responses.
        """
        while not self.ended.wait(TICK):
            self.tick_was_late = now() - self.ticked_at > 2 * TICK
            self.ticked_at = now()

    def keep(self) -> None:  # rule 4
        while self.left() > 0:
            if self.clock_jumped():  # only a request sent after the jump can show that the lease has survived it
                self.renew()
            elif now() >= self.renew_at or self.overlap.has_verdict():
                self.renew(self.send_overlapping if self.gateways.are_several() else None)
            self.ended.wait(min(self.renew_at - now(), TICK))

    def send_overlapping(self, build: Callable[[], Request], may_continue: Callable[[], bool]) -> Response:
        response = self.overlap.send(build, may_continue)
        if response.ok or self.overlap.verdict:
            self.overlap = Overlap(self.gateways)
        return response

    def renew(self, send: Send | None = None) -> None:  # rule 5
        # Postpone renew_at so that other threads don't renew at the same time. A mutex wouldn't work, because a starved
        # thread could be stuck holding it.
        self.renew_at = now() + 2 * TICK
        offset = wall_offset()

        response = self.extend(self.renewal, lambda: self.left() > 0, send)
        if self.ended.is_set():  # a release may have overtaken the renewal
            return

        if not response.ok:
            self.renew_at = now() + response.pause(self.left())
            self.failed_request = response.request_id or self.failed_request
        if response.has_code("lock_ownership_lost"):
            self.may_hold = False
            self.ended.set()

            # Renewals continue while a job reports success, and that report releases the lock. Only the report's
            # response can show whether the lock was really lost.
            if self.report or self.may_have_released:
                return

        self.offset = offset  # only now, so that check() can't pass between a jump and the result of this renewal

        # Outages resolve on their own, but a refusal needs human intervention.
        advice = f" The lock will be lost in {self.left():.0f} s unless that is fixed." if response.is_refusal() else ""
        self.gateways.log_once(response, advice)

    def renewal(self) -> Request:
        # Fail fast if the gateway can't reach its store, since a retry may find a healthy gateway. Don't fail fast if
        # threads are starved, because the retry might not be sent in time.
        can_try_elsewhere = self.left() > LAST_ATTEMPT and not self.threads_starve()
        return self.request("PATCH", {}, self.timeout, wait=0 if can_try_elsewhere else None)

    def extend(
        self, build: Callable[[], Request], may_continue: Callable[[], bool] = lambda: True, send: Send | None = None
    ) -> Response:
        """Acquires or renews the lease. See Gateways.send, the default for `send`, for the other arguments."""
        response = (send or self.gateways.send)(build, may_continue)
        if response.ok:
            self.fencing_token = response.body["fencing_token"]
            self.failed_request = ""
            self.renew_at = max(self.renew_at, response.sent + min(self.ttl / 3, 60))
            self.ends_at = max(self.ends_at, min(response.sent + self.ttl, self.asked_at + 90 * DAY) - 1)  # rule 3
        return response

    def release(self, limit: float) -> None:  # rule 7
        """Releases the lock, retrying for up to `limit` seconds. Raises LockLost if it already had another owner."""
        if self.is_inherited():
            return

        left = self.left()
        self.ended.set()
        held_leases.discard(self)
        if not self.may_hold and not self.report:
            return

        until = now() + min(left, limit)
        self.raise_if_taken(self.repeat(until, lambda: self.send_release(until)))

    def send_release(self, until: float) -> Response:
        def build() -> Request:
            timeout = max(SHORT_TIMEOUT, min(self.timeout, until - now()))
            return self.request("DELETE", self.report() if self.report else {}, timeout)

        response = self.gateways.send(build)
        self.may_have_released = self.may_have_released or not response.had_no_effect()
        return response

    def raise_if_taken(self, released: Response) -> None:
        """Raises LockLost if the release found another owner, unless an earlier attempt may have freed the lock."""
        if released.has_code("lock_ownership_lost") and not self.may_have_released:
            raise LockLost(self.key, request_id=released.request_id)

    def repeat(self, until: float, send: Callable[[], Response]) -> Response:
        """Retries a request until it gets a final response or the deadline passes.

        A job report is retried even if the gateway refuses the API key. The key may be replaced in time, and giving up
        would lose the run's result.
        """
        while True:
            response = send()
            self.gateways.log_once(response)

            waits_for_key = self.report and response.is_key_refused() and now() < self.ends_at
            is_hopeless = self.gateways.is_hopeless(response) and not waits_for_key
            pause = response.pause(until - now())
            if response.ok or response.status == 409 or is_hopeless or now() + pause > until:
                return response
            time.sleep(pause)

    def request(self, method: str, headers: dict[str, str], timeout: float, wait: int | None = None) -> Request:
        headers = {"X-Volcano-Lock-Token": self.token, "X-Volcano-Lock-Holder": self.holder, **headers}
        body = None if method == "DELETE" else json.dumps({"ttl_seconds": self.ttl})
        return Request(method, headers, timeout, body, wait)


def running_loop() -> asyncio.AbstractEventLoop | None:
    try:
        return asyncio.get_running_loop()
    except RuntimeError:
        return None
