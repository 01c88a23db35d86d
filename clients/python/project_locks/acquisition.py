"""Waits for a lock, and detects a wait that would deadlock."""

from __future__ import annotations

import math
import os
import re
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from typing import Protocol

from .clock import now
from .endpoint import Request
from .errors import LockLost, Nested, NotAcquired
from .lease import LONGEST_REPEAT, RESPONSE_TIMEOUT, SHORT_TIMEOUT, Lease, enclosing_leases, held_leases
from .response import Response, between

# Durations are in seconds.
LONGEST_WAIT = 25  # how long one request waits at the gateway
ABANDON_TIMEOUT = 0.7  # timeout for the release that follows a failed acquire
LONGEST_LOOKUP = 10  # how long an unlimited wait keeps retrying a hostname that doesn't resolve
LONGEST_EXIT = 3  # how long to retry a release after Ctrl-C or sys.exit

# The limit on failed or slow renewals before the work starts. Without it, a slow client could lock everyone else out
# and never start its own work.
MAX_FAILED_STARTS = 3


class JobTurn(Protocol):
    """What an acquisition needs from the scheduled run that it takes the lock for."""

    def header(self, text: str) -> dict[str, str]:
        """Returns the header that tells the gateway about the run."""

    def covering_run(self, response: Response) -> object:
        """Returns the run that makes this one unnecessary, or None."""


class Acquisition:
    """Waits for a lock."""

    def __init__(self, lease: Lease, wait: float, turn: JobTurn | None = None) -> None:
        self.lease = lease
        self.wait = wait
        self.turn = turn
        self.headers = turn.header("start") if turn else {}
        self.started = now()
        self.sent = self.started  # time of the last acquire request
        self.failures = 0  # consecutive failed requests; lock_held isn't a failure
        self.failed_starts = 0  # failed or slow renewals before the work starts
        self.is_host_known = False
        self.refused_at = math.inf  # start of the current series of refusals; infinite if the last attempt wasn't refused

        # The first request normally doesn't wait, so a wrong URL or a nested call is detected immediately. Jobs skip
        # that extra request because many of them start at the same time and share one quota. With several gateways they
        # still send it, because the last run's mark could expire during a wait at a frozen gateway.
        self.is_waiting = turn is not None and not lease.gateways.are_several() and not self.enclosing_tokens()

    def left(self) -> float:
        return min(self.wait - (now() - self.started), self.left_after_refusal())

    def left_after_refusal(self) -> float:
        """Returns how much longer an unavailable gateway has to come back and accept a key that another one refuses.

        Without a limit, a dead gateway in the list would hide a revoked key forever.
        """
        return self.refused_at + LONGEST_REPEAT - now()

    def is_too_late(self, period: float) -> bool:
        """Reports whether failed gateways delayed the acquire so much that another run's mark, which lasts `period`, may be gone.

        A standby knows of another worker, so it doesn't take over once its wait has ended.
        """
        delay = self.sent - self.started
        missed_wait = self.is_waiting and delay >= self.wait + 1  # the last retry comes just as the wait ends
        return self.lease.gateways.are_several() and (missed_wait or delay >= period)

    @contextmanager
    def held(self) -> Iterator[Response]:
        """Acquires the lock, renews it during the block, and releases it. Yields the acquire response."""
        try:
            granted = self.run()
            self.lease.start()
            yield granted
        except BaseException as error:
            with suppress(LockLost):  # the block's own exception is more informative
                self.lease.release(LONGEST_REPEAT if isinstance(error, Exception) else LONGEST_EXIT)
            raise
        self.lease.release(LONGEST_REPEAT)

    def run(self) -> Response:
        try:
            while True:
                sent = now()
                response = self.attempt()
                self.lease.gateways.log_once(response)
                if response.ok:
                    return response

                self.is_host_known = self.is_host_known or not response.unknown_host
                pause = self.note_held(response, sent) if response.has_code("lock_held") else self.note_failure(response, sent)
                self.raise_if_final(response)
                time.sleep(max(0, min(pause, self.left())))
        except BaseException:
            self.abandon()
            raise

    def attempt(self) -> Response:
        """Tries to acquire the lock once. On success, the lease has most of its TTL left."""
        lease = self.lease
        try:
            granted = lease.extend(self.request)
        except BaseException:  # such as Ctrl-C
            lease.may_hold = True
            time.sleep(max(0, self.sent + 1 - now()))  # so that the release doesn't overtake the acquire
            raise
        lease.may_hold = lease.may_hold or not granted.had_no_effect()
        self.refused_at = min(self.refused_at, now()) if granted.is_refusal() else math.inf

        while granted.ok and now() >= lease.renew_at:  # the wait has used up much of the lease
            renewed = self.renew_before_work()
            if not renewed.ok:
                return renewed
        return granted

    def request(self) -> Request:  # rule 2
        self.sent = now()
        wait = math.ceil(max(0, min(self.left(), LONGEST_WAIT))) if self.is_waiting else 0
        return self.lease.request("POST", self.headers, self.within_wait(wait + RESPONSE_TIMEOUT), wait or None)

    def renew_before_work(self) -> Response:
        """Renews the lease once, counting a failed or slow renewal as a failed start.

        Rate-limited renewals don't count, since rate limits clear on their own.
        """
        lease = self.lease
        renewed = lease.extend(lambda: lease.request("PATCH", {}, self.within_wait(lease.timeout)))
        can_start = renewed.ok and now() < lease.renew_at
        if can_start or renewed.has_code("lock_rate_limited"):
            return renewed

        self.failed_starts += 1
        if self.failed_starts < MAX_FAILED_STARTS:
            return renewed

        reason = "it took over a third of the TTL" if renewed.ok else renewed
        raise RuntimeError(f"{lease.key}: the work can't start, because the lease couldn't be renewed in time ({reason}): "
                           "check the network, or use a longer TTL")

    def within_wait(self, timeout: float) -> float:
        """Caps a request's timeout so that it expires shortly after the wait deadline."""
        return min(timeout, max(0, self.left()) + SHORT_TIMEOUT)

    def note_held(self, refusal: Response, sent: float) -> float:
        """Records that another owner holds the lock and returns the delay before the next attempt."""
        has_waited = refusal.waited and now() - sent >= 1  # a gateway that is shutting down responds immediately
        asks_at_once = has_waited or not self.is_waiting

        self.is_waiting = True
        self.failures = 0
        self.lease.may_hold = False
        self.lease.asked_at = now()
        return 0 if asks_at_once else min(max(refusal.retry_after, 1), 5) * between(0.9, 1.1)

    def note_failure(self, failure: Response, sent: float) -> float:
        """Records a failed attempt and returns the delay before the next one."""
        # Normally a quick first response proves that the URL is correct. There is no such response if the first request
        # waits at the gateway, so trust the URL if the request may have reached the gateway.
        may_have_waited = failure.connected and now() - sent >= 1
        if self.is_waiting and (self.lease.may_hold or may_have_waited):
            self.lease.gateways.reached = True

        self.failures += 1
        return failure.pause(self.left()) + min(self.failures - 1, 4)

    def raise_if_final(self, response: Response) -> None:
        key = self.lease.key
        is_misspelled = not self.is_host_known and self.wait == math.inf and now() - self.started >= LONGEST_LOOKUP
        if is_misspelled or self.left_after_refusal() <= 0 or self.lease.gateways.is_hopeless(response):
            raise RuntimeError(f"{key}: check the name, the TTL, LOCKS_URL and the key: {response}")
        if response.has_code("lock_held") and self.is_nested():
            raise Nested(key, response)
        if self.left() <= 0 or (self.turn and self.turn.covering_run(response)):
            raise NotAcquired(key, response)

    def is_nested(self) -> bool:
        """Reports whether the caller already holds the lock.

        This checks with the gateway, since an enclosing lease may have ended or may belong to another project.
        """
        tokens = self.enclosing_tokens()
        if not tokens:
            return False

        lock = self.lease.gateways.send(lambda: Request("GET", {}, SHORT_TIMEOUT))
        return lock.body.get("fencing_token") in tokens

    def enclosing_tokens(self) -> list[int]:
        """Returns the fencing tokens of the leases on this lock that can't end while the caller waits."""
        key = self.lease.key
        on_this_loop = [lease for lease in held_leases.copy() if lease.loop and lease.loop is self.lease.loop]
        leases = [lease for lease in (*enclosing_leases.get(), *on_this_loop) if lease.key == key and not lease.ended.is_set()]
        of_gateway_run = re.findall(rf"(?:^| ){re.escape(key)}=([0-9]+)", os.environ.get("LOCKS_HELD", ""))
        return [lease.fencing_token for lease in leases] + [int(token) for token in of_gateway_run]

    def abandon(self) -> None:  # rule 8
        if self.lease.may_hold:
            self.lease.may_hold = False
            released = self.lease.gateways.send(lambda: self.lease.request("DELETE", {}, ABANDON_TIMEOUT))
            if not released.has_code("lock_ownership_lost"):  # expected if the client was still waiting
                self.lease.gateways.log_once(released)
