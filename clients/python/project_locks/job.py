"""Runs a scheduled job in one of the processes that start it."""

from __future__ import annotations

import math
import re
from collections.abc import Callable
from dataclasses import dataclass

from .acquisition import Acquisition
from .arguments import deferred_work, duration, is_deferred
from .clock import DAY, now, seconds
from .endpoint import Request
from .errors import LockLost, Nested, NotAcquired, NotRecorded
from .gateways import log
from .lease import LONGEST_REPEAT, RESPONSE_TIMEOUT, Lease
from .response import Response


def every(
    key: str, interval: float, work: Callable[[Lease], object], *, overdue: float | None = None, ttl: float | None = None
) -> bool:
    """Performs one run of a job that several processes start on the same schedule. Reports whether this process ran it.

    `interval` is the shortest time between scheduled runs, in seconds. This function doesn't schedule later runs. The
    other processes wait for up to a third of the interval, and one of them takes over if the work raises an exception
    or its process dies. A dead process's lock stays held for `ttl` seconds, 10 to 30 by default.

    The gateway raises an alert if the job keeps failing or hasn't succeeded for `overdue` seconds, which defaults to
    1.5 times the interval. With overdue=0, this call doesn't ask the gateway to watch the job.
    """
    interval = duration(key, "interval", interval)
    overdue = 1.5 * interval if overdue is None else duration(key, "overdue", overdue)
    if ttl is None:
        ttl = min(max(interval / 3 - 5, 10), 30)  # so a dead process's lease expires while the others are still waiting
    ttl = duration(key, "ttl", ttl)

    if not 10 <= interval <= 180 * DAY:
        raise ValueError(f"{key}: the interval has to be 10 seconds to 180 days, in seconds")
    if not 0 <= overdue <= 400 * DAY:
        raise ValueError(f"{key}: overdue has to be 0 to 400 days, in seconds")
    if len(key + ".done") > 128:  # name of the mark, the lock that records the job's last success
        raise ValueError(f"{key}: the name is too long for a job: use up to 123 characters")

    if 0 < overdue < interval:  # the job would be overdue before every run
        log.warning("%s: overdue counts from the last success, so %d is too short; using %d, which you should pass instead",
                    key, overdue, interval + overdue)
        overdue += interval

    return Turn(Lease(key, math.ceil(ttl)), interval, overdue).take(interval / 3, work)


class Turn:
    """This process's attempt at one scheduled run of a job."""

    def __init__(self, lease: Lease, interval: float, overdue: float) -> None:
        self.lease = lease
        self.interval = interval
        self.period = interval / 2  # how long the job counts as done after a successful run starts
        self.overdue = math.ceil(overdue)
        self.called = now()
        self.started = ""  # start of this process's run, on the gateway's clock

    def header(self, text: str) -> dict[str, str]:
        return {"X-Volcano-Job": f"{text}; overdue={self.overdue}" if self.overdue else text}

    def take(self, wait: float, work: Callable[[Lease], object]) -> bool:
        acquisition = Acquisition(self.lease, wait, self)
        try:
            with acquisition.held() as granted:
                other = self.covering_run(granted)
                if not other and acquisition.is_too_late(self.period):
                    raise RuntimeError(f"{self.lease.key}: not running the job: failover took too long to tell "
                                       "whether another worker has already run it")
                if not other:
                    return self.run(granted, work)
        except NotAcquired as error:
            if self.started or isinstance(error, Nested):  # if the work started, it raised this for another lock
                raise
            other = self.covering_run(error.response) or self.current_run(error.response)
            if not other:
                raise

        self.warn_if_off_schedule(other)
        return False

    def covering_run(self, response: Response) -> OtherRun | None:
        """Returns the last successful run if it started within the period or finished while this process was waiting.

        This also works on a lease_limit_reached response. The job's success mark is a lease too, so a job that is
        already done may be what brought the project to its limit.
        """
        job = response.body.get("job")
        if not job or not job["mark"]["held"]:
            return None

        holder = job["mark"].get("holder", "")
        named = re.fullmatch(r"(.*?) ?\(started (\S+)\)", holder)
        ended = seconds(job["mark"]["acquired_at"])
        started = seconds(named[2]) if named else ended
        responded = seconds(job["now"])
        called = responded - (response.received - self.called)

        # Time lost at a failed gateway must not make the job due again.
        as_of = called if self.lease.gateways.are_several() else responded
        if as_of - started < self.period or ended > called:
            return OtherRun(named[1] if named else holder, called - started)
        return None

    def current_run(self, refusal: Response) -> OtherRun | None:
        """Returns the lock holder's run if it's the current scheduled run rather than an earlier one."""
        holder = refusal.body.get("holder", "")
        if holder == "next in line" or "acquired_at" not in refusal.body:  # a reservation isn't a run
            return None

        responded = seconds(refusal.body["available_at"]) - refusal.retry_after
        called = responded - (refusal.received - self.called)
        run = OtherRun(holder, called - seconds(refusal.body["acquired_at"]))
        return run if run.lead < self.period else None

    def warn_if_off_schedule(self, other: OtherRun) -> None:
        skipped = f"{self.lease.key}: this turn is skipped, because {other.worker} started the job {other.lead:.0f} s earlier"
        if other.lead >= self.period:
            log.warning("%s. That run of an earlier turn was still going: make the job faster, or run it less often", skipped)
        elif other.lead > self.interval / 10:
            log.warning("%s. Either this process is late, or that run was early", skipped)

    def run(self, granted: Response, work: Callable[[Lease], object]) -> bool:
        lease = self.lease
        job = granted.body.get("job")
        if not job:
            raise RuntimeError(f"{lease.key}: the gateway doesn't keep the marks of jobs: upgrade it")
        if job.get("unwatched"):
            log.warning("%s: the job isn't watched, because its project has too many", lease.key)

        self.started = job["now"]
        try:
            if is_deferred(work(lease)):  # work that hasn't run yet must not count as a success
                raise deferred_work(lease.key)
            if lease.is_inherited():
                return False
            lease.raise_if_lost()
        except BaseException as error:
            # Report only the exception's type, because its message may contain secrets.
            reason = "lock lost" if isinstance(error, LockLost) else ascii(type(error).__name__).strip("'")
            self.note_result("failed", {"X-Volcano-Job-Reason": reason})
            raise

        self.note_result(f"succeeded; period={math.ceil(self.period)}", {})
        self.report_success()
        return True

    def note_result(self, result: str, headers: dict[str, str]) -> None:
        """Records the run's result so that every release request reports it."""
        ended = now()
        self.lease.report = lambda: {**self.header(f"{result}; started={self.started}; ago={now() - ended:.3f}"), **headers}

    def report_success(self) -> None:
        lease = self.lease
        until = now() + LONGEST_REPEAT
        response = lease.repeat(until, lambda: lease.send_release(until))

        # Only the holder can report success, so reacquire the lock if the lease expired during an outage.
        if response.ok and not response.recorded:
            response = lease.repeat(until, lambda: lease.extend(self.reacquire_request))
            if response.ok:
                response = lease.repeat(until, lambda: lease.send_release(until))

        lease.report = None
        lease.may_hold = response.has_code("invalid_request")  # the report was refused, so a plain release is needed
        if not response.recorded:
            if now() < lease.ends_at:
                lease.raise_if_taken(response)
            raise NotRecorded(f"{lease.key}: the job has succeeded, but that couldn't be recorded: {response}")

    def reacquire_request(self) -> Request:
        return self.lease.request("POST", self.header("start"), RESPONSE_TIMEOUT)


@dataclass
class OtherRun:
    """A run that makes this process's run unnecessary."""

    worker: str
    lead: float  # how many seconds before this process's call the run started
