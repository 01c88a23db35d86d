"""A client for the locks of a Project Locks Gateway. Copy this file into your project.

It needs only the standard library of Python 3.9 or later, on Linux or macOS. It reads LOCKS_URL, and LOCKS_KEY or
LOCKS_KEY_FILE, from the environment. The numbered rules are those of docs/writing-a-client.md.

    with hold("import") as lease:           # one process at a time
        ...

    every("report", 24 * 3600, report)      # one process in each turn of a schedule
"""

from __future__ import annotations

import inspect
import json
import logging
import math
import os
import re
import socket
import threading
import time
import uuid
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from dataclasses import dataclass, field
from datetime import datetime
from http.client import HTTPConnection, HTTPException, HTTPSConnection
from pathlib import Path
from typing import Any
from urllib.parse import quote, urlsplit

__all__ = ["Lease", "LockLost", "NotAcquired", "NotRecorded", "every", "hold"]

log = logging.getLogger("locks")

# These times are in seconds.
LONGEST_WAIT = 25  # how long one request waits at the gateway
RESPONSE_TIMEOUT = 15  # allows for the gateway waiting for its store
LONGEST_REPORT = 60  # how long the report of a run is repeated
DAY = 24 * 3600


class LockLost(Exception):
    """The lease has ended, so the work has to stop."""


class NotAcquired(Exception):
    """The time to wait is over, and the lock is still held or the gateway is unavailable."""

    def __init__(self, key: str, response: Response) -> None:
        super().__init__(key, response)  # all arguments, so that a pool can pickle the exception
        self.key = key
        self.response = response

    def __str__(self) -> str:
        return f"{self.key}: the wait is over: {self.response}"


class NotRecorded(Exception):
    """A job has succeeded, but the gateway doesn't know that, so another process may run it again."""


def now() -> float:
    """Reads a clock that also runs while the machine is suspended (rule 3)."""
    return time.clock_gettime(getattr(time, "CLOCK_BOOTTIME", time.CLOCK_MONOTONIC))


def seconds(timestamp: str) -> float:
    """Parses a time on the gateway's clock."""
    return datetime.fromisoformat(timestamp.replace("Z", "+00:00")).timestamp()


@dataclass
class Response:
    status: int  # 0 if there was no response
    error: str
    body: dict[str, Any] = field(default_factory=dict)
    retry_after: int = 0
    recorded: bool = False  # the gateway has recorded a job's success

    def __str__(self) -> str:
        return f"status {self.status}: {self.error}" if self.status else self.error

    def has_code(self, code: str) -> bool:
        return self.body.get("code") == code

    def is_outage(self) -> bool:
        return self.status in (0, 408, 429) or self.status >= 500


class Lease:
    """A lock that this process holds. Pass fencing_token along with your writes."""

    def __init__(self, key: str, ttl: int) -> None:
        self.key = key
        self.ttl = ttl
        self.fencing_token = 0

        self.token = str(uuid.uuid4())  # rule 1
        self.pid = os.getpid()
        self.holder = re.sub(r"[^ -~]", "?", f"{socket.gethostname()} pid {self.pid}")[-128:]
        self.credential = ""
        self.renew_at = 0.0
        self.ends_at = 0.0
        self.may_hold = False  # true if a release is needed
        self.logged: set[tuple[str, int]] = set()  # method and status of the failures since the last success

    def check(self) -> None:
        """Raises LockLost if the work has to stop (rule 6)."""
        if self.is_inherited():
            raise LockLost(f"{self.key}: the lease belongs to process {self.pid}, so check it there")
        if now() >= self.ends_at:
            raise LockLost(self.key)

    def is_inherited(self) -> bool:
        """Reports whether this is the copy that a forked child has. It isn't renewed, and may not be released."""
        return os.getpid() != self.pid

    @contextmanager
    def held(self, wait: float, headers: dict[str, str]) -> Iterator[Response]:
        """Acquires the lock, renews it during the block, and releases it. The block gets the acquire's response."""
        done = threading.Event()
        try:
            granted = self.acquire(wait, headers)
            threading.Thread(target=self.keep, args=[done], daemon=True).start()
            yield granted
        finally:
            if not self.is_inherited():
                done.set()
                self.release()

    def acquire(self, wait: float, headers: dict[str, str]) -> Response:
        until = now() + wait
        while True:
            sent = now()
            was_in_doubt = self.may_hold
            self.may_hold = True  # also if Ctrl-C interrupts the request
            response = self.send("POST", headers, wait=math.ceil(min(max(until - sent, 0), LONGEST_WAIT)))  # rule 2
            if now() < self.renew_at:
                return response
            if response.status == 201 and self.fencing_token:  # the wait has used up much of the lease, so extend it
                continue

            if 0 < response.status < 500:  # a refusal has changed nothing
                self.may_hold = was_in_doubt and not response.has_code("lock_held")

            if response.status == 409:
                pause = sent + 1 - now()  # pauses only if the request didn't wait
            elif response.is_outage():
                pause = min(max(response.retry_after, 2), 60)
            else:
                raise RuntimeError(f"{self.key}: check the name, the TTL, LOCKS_URL and the key: {response}")

            if now() >= until:
                raise NotAcquired(self.key, response)
            time.sleep(max(0, min(pause, until - now())))

    def keep(self, done: threading.Event) -> None:  # rules 4 and 5
        while not done.wait(0.5) and now() < self.ends_at:
            if now() >= self.renew_at:
                self.send("PATCH", {})

    def release(self) -> None:  # rules 7 and 8
        if self.may_hold:
            if not self.renew_at:
                time.sleep(1)  # so that the release doesn't overtake the acquire
            self.send("DELETE", {})
        self.ends_at = 0

    def send(self, method: str, headers: dict[str, str], wait: int = 0) -> Response:
        """Sends a request about the lease, and notes what the response says about it."""
        sent = now()
        response = self.exchange(method, headers, wait)

        if response.status in (200, 201) and "fencing_token" in response.body:
            self.fencing_token = response.body["fencing_token"]
            self.renew_at = sent + min(self.ttl / 3, 60)
            self.ends_at = sent + self.ttl - 1  # rule 3
        if response.has_code("lock_ownership_lost"):
            self.ends_at = 0

        # Log a problem once, not for each repeat.
        if 200 <= response.status < 300 or response.has_code("lock_held"):
            self.logged.clear()
        elif self.may_hold and (method, response.status) not in self.logged:
            self.logged.add((method, response.status))
            log.warning("%s: %s got %s: %s", self.key, method, response.status or "no response", response.error)
        return response

    def exchange(self, method: str, headers: dict[str, str], wait: int) -> Response:
        url = urlsplit(os.environ["LOCKS_URL"])
        connect = {"http": HTTPConnection, "https": HTTPSConnection}[url.scheme]
        path = f"{url.path.rstrip('/')}/locks/{quote(self.key, safe='')}/lease"
        body = None if method == "DELETE" else json.dumps({"ttl_seconds": self.ttl})
        timeout = wait + RESPONSE_TIMEOUT if method == "POST" else min(self.ttl / 3, RESPONSE_TIMEOUT)

        headers = {
            "Authorization": "Bearer " + self.read_credential(),
            "X-Volcano-Lock-Token": self.token,
            "X-Volcano-Lock-Holder": self.holder,
            **headers,
        }
        if wait:
            headers["Prefer"] = f"wait={wait}"

        try:
            with closing(connect(url.netloc, timeout=timeout)) as connection:
                connection.request(method, path, body, headers)
                response = connection.getresponse()
                content = json.load(response) if response.headers.get_content_type() == "application/json" else {}
        except (OSError, HTTPException, json.JSONDecodeError, UnicodeDecodeError) as error:
            return Response(0, str(error))

        content = content if isinstance(content, dict) else {}  # a proxy may send anything
        retry_after = response.getheader("Retry-After", "")
        return Response(
            status=response.status,
            error=content.get("error", response.reason),
            body=content,
            retry_after=int(retry_after) if retry_after.isdecimal() else 0,
            recorded="X-Volcano-Job-Recorded" in response.headers,
        )

    def read_credential(self) -> str:
        """Returns the key. While its file is being replaced, the last key stays in use."""
        try:
            key = os.environ.get("LOCKS_KEY") or Path(os.environ["LOCKS_KEY_FILE"]).read_text()
        except (KeyError, OSError, UnicodeError):
            key = ""

        if re.fullmatch(r"[!-~]+", key.strip()):  # the error for an invalid header would quote the key
            self.credential = key.strip()
        if not self.credential:
            self.may_hold = False
            raise RuntimeError("there is no valid key: set LOCKS_KEY, or LOCKS_KEY_FILE to a file that has only the key")
        return self.credential


@contextmanager
def hold(key: str, ttl: int = 30, wait: float = math.inf) -> Iterator[Lease]:
    """Waits for the lock, renews it from a thread, and releases it at the end of the block.

    Raises NotAcquired if it has no lock after wait seconds, and LockLost if the lease ends before the block does.
    """
    lease = Lease(key, ttl)
    with lease.held(wait, {}):
        yield lease
        if not lease.is_inherited():
            lease.check()


def every(key: str, interval: float, work: Callable[[Lease], object]) -> bool:
    """Runs one turn of a job that several processes start on the same schedule, and reports whether this one ran it.

    The interval is the shortest time between two starts, in seconds. This function doesn't repeat the work by itself.
    The other processes wait for up to a third of the interval, and one of them takes over if the work raises an
    exception or its process dies. The gateway reports the job if it keeps failing, or has no success for one and a half
    intervals.
    """
    if not 10 <= interval <= 180 * DAY:
        raise ValueError(f"{key}: the interval has to be 10 seconds to 180 days, in seconds")

    ttl = math.ceil(min(max(interval / 3 - 5, 10), 30))  # a dead process's lease ends while the others still wait
    turn = Turn(Lease(key, ttl), interval)
    try:
        with turn.lease.held(interval / 3, turn.header("start")) as granted:
            return turn.run_if_due(granted, work)
    except NotAcquired as error:
        if turn.started or not turn.is_running_elsewhere(error.response):  # the work may hold other locks
            raise
        return False


class Turn:
    """One process's part in one turn of a job."""

    def __init__(self, lease: Lease, interval: float) -> None:
        self.lease = lease
        self.period = interval / 2  # how long a success counts
        self.overdue = math.ceil(1.5 * interval)
        self.called = now()
        self.started = ""  # start of this process's run, on the gateway's clock

    def header(self, text: str) -> dict[str, str]:
        return {"X-Volcano-Job": f"{text}; overdue={self.overdue}"}

    def run_if_due(self, granted: Response, work: Callable[[Lease], object]) -> bool:
        job = granted.body.get("job")
        if not job:
            raise RuntimeError(f"{self.lease.key}: the gateway doesn't keep the marks of jobs: upgrade it")
        if job.get("unwatched"):
            log.warning("%s: the job isn't watched, because its project has too many", self.lease.key)
        if self.is_done(job["mark"], seconds(job["now"])):
            return False

        self.started = job["now"]
        try:
            result = work(self.lease)
            is_deferred = inspect.isawaitable(result) or inspect.isgenerator(result) or inspect.isasyncgen(result)
            if is_deferred:  # it must not count as a success
                raise TypeError("the work has returned before it has run: pass a plain function, which may call asyncio.run")
            if self.lease.is_inherited():
                return False
            self.lease.check()
        except BaseException as error:
            if not self.lease.is_inherited():
                self.report_failure(error)
            raise

        self.report_success()
        return True

    def is_done(self, mark: dict[str, Any], granted_at: float) -> bool:
        """Reports whether a successful run has started within the period, or has ended while this process waited."""
        if not mark["held"]:
            return False

        named_start = re.search(r"\(started (\S+)\)$", mark.get("holder", ""))
        ended = seconds(mark["acquired_at"])
        started = seconds(named_start[1]) if named_start else ended
        return granted_at - started < self.period or granted_at - ended < now() - self.called

    def is_running_elsewhere(self, refusal: Response) -> bool:
        """Reports whether the lock's holder is running this turn, and not an earlier one."""
        is_reserved = refusal.body.get("holder") == "next in line"  # a reservation may lapse
        if is_reserved or "acquired_at" not in refusal.body:
            return False

        refused_at = seconds(refusal.body["available_at"]) - refusal.retry_after
        called_at = refused_at - (now() - self.called)
        return seconds(refusal.body["acquired_at"]) > called_at - self.period

    def report_failure(self, error: BaseException) -> None:
        # The text of an exception may contain secrets, so the reason is only its type.
        reason = "lock lost" if isinstance(error, LockLost) else ascii(type(error).__name__).strip("'")
        ended = now()
        until = min(self.lease.ends_at, ended + LONGEST_REPORT)
        self.repeat(until, lambda: self.report("failed", ended, {"X-Volcano-Job-Reason": reason}))

    def report_success(self) -> None:
        ended = now()
        until = ended + LONGEST_REPORT
        result = f"succeeded; period={math.ceil(self.period)}"
        response = self.repeat(until, lambda: self.report(result, ended, {}))

        # Only the holder can report a success, so a lease that has run out in an outage has to be acquired again.
        if response.status == 204 and not response.recorded:
            response = self.repeat(until, lambda: self.lease.send("POST", self.header("start")))
            if response.status == 201:
                response = self.repeat(until, lambda: self.report(result, ended, {}))

        if not response.recorded:
            raise NotRecorded(f"{self.lease.key}: the job has succeeded, but that couldn't be recorded: {response}")

    def report(self, result: str, ended: float, headers: dict[str, str]) -> Response:
        """Releases the lock, and says how the run has ended."""
        job = self.header(f"{result}; started={self.started}; ago={now() - ended:.3f}")
        response = self.lease.send("DELETE", {**job, **headers})
        self.lease.may_hold = response.status not in (204, 409)
        return response

    def repeat(self, until: float, send: Callable[[], Response]) -> Response:
        """Repeats a request until it's settled. While the lease lasts, a refused key may still be replaced."""
        while True:
            response = send()
            is_settled = response.status in (201, 204, 400, 409)
            is_too_late = response.status in (401, 403) and now() >= self.lease.ends_at
            if is_settled or is_too_late or now() >= until:
                return response
            time.sleep(0.5)
