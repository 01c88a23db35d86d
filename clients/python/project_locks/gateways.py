"""Sends each request to a gateway that works, and logs failures."""

from __future__ import annotations

import functools
import logging
from collections.abc import Callable
from dataclasses import dataclass, field, replace

from .clock import now
from .endpoint import Endpoint, Request
from .response import Response
from .settings import URL, Credential, read_urls
from .threads import run_in_background

log = logging.getLogger("locks")

# How many seconds a gateway has to respond while another one is still untried.
CHANGE_AFTER = 3  # counted from the end of the request's wait; exceeds the time that a gateway waits for its store
CHANGE_RELEASE_AFTER = 2  # leaves time for the next gateway after Ctrl-C


@dataclass
class Current:
    """The gateway that gets each request first. There's no mutex, because a fork or a starved thread could keep it locked."""

    index: int = 0
    slow: set[int] = field(default_factory=set)  # gateways that always get the usual timeout


@functools.lru_cache(maxsize=64)
def current_of(urls: tuple[URL, ...]) -> Current:
    """Returns the state that all calls share, so that only one of them has to find out that a gateway has failed."""
    return Current()


class Gateways:
    """Sends the requests for one hold() or every() call."""

    def __init__(self, key: str) -> None:
        urls = read_urls()
        credential = Credential()

        self.key = key
        self.endpoints = [Endpoint(url, key, credential) for url in urls]
        self.current = current_of(urls)
        self.reached = False  # true once a URL is known to be right
        self.logged: set[tuple[str, int, bool]] = set()  # kinds of failure logged since the last success

    def send(self, build: Callable[[], Request], may_continue: Callable[[], bool] = lambda: True) -> Response:
        """Tries each gateway until one serves the request or may_continue returns False.

        If none does, it retries the ones that it gave up on early, since they may only be slow.
        It builds the request again for each gateway, because timeouts and some headers depend on the time.
        """
        if not self.are_several():
            return self.send_to(0, build())

        count = len(self.endpoints)
        failures: dict[int, Response] = {}  # by index, in the order tried
        order = self.order()
        for step, index in enumerate(order):
            if step > 0 and not may_continue():
                break

            request = build()
            is_hurried = step < count - 1 and index not in self.current.slow
            response = self.send_to(index, hurried(request) if is_hurried else request)
            if response.is_answer():
                self.note_speed(index, now() - response.sent, request.wait or 0)
                self.note_change(order[0], index, response, failures)
                return replace(response, in_doubt=may_have_had_effect(failures))

            failures[index] = replace(response, in_doubt=may_have_had_effect(failures))  # keep the doubt from an earlier failure
            if is_hurried and was_cut_short(request, response):
                order.append(index)

        return self.summary(failures)

    def order(self) -> list[int]:
        """Returns the gateways' indexes in the order in which a request tries them."""
        count = len(self.endpoints)
        first = self.current.index
        return [(first + step) % count for step in range(count)]

    def summary(self, failures: dict[int, Response]) -> Response:
        """Returns one of the failures, with an error that describes them all.

        It's a refusal if there is one, because that needs human intervention. Otherwise it's the failure that is most
        likely to be temporary.
        """
        refusals = [failure for failure in failures.values() if failure.is_refusal()]
        others = sorted((failure for failure in failures.values() if not failure.is_refusal()), key=hopelessness)
        problem = "no gateway accepted the request" if refusals else "no gateway is available"
        return replace(
            (refusals or others)[0],
            error=f"{problem}: {self.describe(failures)}",
            is_summary=True,
            in_doubt=may_have_had_effect(failures),
            beside_refusal=others[0] if refusals and others else None,
        )

    def are_several(self) -> bool:
        return len(self.endpoints) > 1

    def send_to(self, index: int, request: Request) -> Response:
        if self.are_several():
            request.headers["X-Volcano-Gateways"] = str(len(self.endpoints))  # a gateway with a local store refuses it

        response = self.endpoints[index].send(request)
        if response.from_gateway and not response.is_refusal():  # a refusal mustn't make another URL's 404 look temporary
            self.reached = True
        return response

    def note_speed(self, index: int, took: float, wait: float) -> None:
        """Records whether a gateway is slow.

        It counts as slow only if it needed more than CHANGE_AFTER, because the longer timeout delays a failover if the
        gateway then freezes.
        """
        if took < CHANGE_RELEASE_AFTER:
            self.current.slow.discard(index)
        elif took >= wait + CHANGE_AFTER:
            self.current.slow.add(index)

    def note_change(self, first: int, index: int, answer: Response, failures: dict[int, Response]) -> None:
        """Switches to the gateway that responded, unless another request has already switched."""
        if index == first or self.current.index != first:
            return

        self.current.index = index
        warn = functools.partial(log.warning, "changed to the gateway %s: %s", self.host(index), self.describe(failures))
        if answer.method == "PATCH":
            run_in_background(warn)  # a slow log handler must not cost the holder its lock
        else:
            warn()

    def describe(self, failures: dict[int, Response]) -> str:
        return "; ".join(f"{self.host(index)}: {failures[index]}" for index in sorted(failures))

    def host(self, index: int) -> str:
        return self.endpoints[index].url.host

    def is_hopeless(self, response: Response) -> bool:
        """Reports whether retrying is pointless. Once a URL is confirmed, a proxy's 404 counts as an outage."""
        if response.beside_refusal:  # an unavailable gateway may still accept the request
            return self.is_hopeless(response.beside_refusal)
        return response.is_refusal() or (response.is_mistake() and not self.reached)

    def log_once(self, response: Response, advice: str = "") -> None:
        """Logs a failure, suppressing repeats."""
        kind = (response.method, response.status, response.from_gateway)
        if response.ok or response.has_code("lock_held"):
            self.logged.clear()
        elif kind not in self.logged:
            self.logged.add(kind)
            status = response.status or "no response"
            log.warning("%s: %s got %s: %s%s", self.key, response.method, status, response.error, advice)


def hurried(request: Request) -> Request:
    """Shortens a request's timeouts, so that a gateway that hangs leaves time for the next one."""
    limit = limit_of(request)
    timeout = min(request.timeout, (request.wait or 0) + limit)
    return replace(request, timeout=timeout, connect_timeout=min(timeout, limit))


def limit_of(request: Request) -> float:
    return CHANGE_RELEASE_AFTER if request.method == "DELETE" else CHANGE_AFTER


def was_cut_short(request: Request, failure: Response) -> bool:
    """Reports whether a hurried request timed out although its usual timeout is longer."""
    allowed = hurried(request).timeout if failure.connected else limit_of(request)
    return request.timeout > limit_of(request) and now() >= failure.sent + allowed


def may_have_had_effect(failures: dict[int, Response]) -> bool:
    return not all(failure.had_no_effect() for failure in failures.values())


def hopelessness(failure: Response) -> int:
    """Ranks a failure other than a refusal. If every gateway fails, the lowest rank decides whether to retry."""
    if failure.from_gateway:
        return 0
    if failure.is_mistake():
        return 3
    return 2 if failure.unknown_host else 1
