"""Resolves a gateway's hostname and connects to one of its addresses."""

from __future__ import annotations

import math
import os
import selectors
import socket
import threading
from contextlib import ExitStack, suppress
from dataclasses import dataclass, field
from itertools import zip_longest
from typing import Any, cast

from .clock import now
from .threads import run_in_background

# Durations are in seconds.
ATTEMPT_DELAY = 0.25  # delay before also trying a host's next IP address
FALLBACK_TIMEOUT = 2  # connect timeout for the last known address; short, so that the holder has time to retry DNS

Address = tuple[int, Any]  # address family and socket address


@dataclass
class Dialer:
    """Opens the connection for one request."""

    timeout: float
    fallback: Address | None = None  # used if the DNS lookup fails or times out
    late_lookup: Lookup | None = None  # a timed-out lookup, carried over until a later request uses its result
    limits_lookup: bool = False  # whether the timeout also applies to the DNS lookup
    address: Address | None = None  # the connected peer's address
    cleanup: ExitStack = field(default_factory=ExitStack)  # to be closed after the request

    def dial(self, host_and_port: tuple[str, int], *_: object) -> socket.socket:
        if self.limits_lookup:
            connection = self.connect_or_fall_back(host_and_port)
        else:
            connection = connect(look_up(*host_and_port), self.timeout)

        connection.settimeout(self.timeout)
        with suppress(OSError):  # the connection is already broken; the request will report it
            self.address = (connection.family, connection.getpeername())
        return connection

    def connect_or_fall_back(self, host_and_port: tuple[str, int]) -> socket.socket:
        """Connects to the host, using the fallback address only if DNS fails or times out.

        The fallback address may have been reassigned, so even a late result from an earlier lookup is preferred.
        """
        lookup = self.late_lookup
        if not lookup or now() - lookup.ended_at > self.timeout:
            lookup = Lookup(host_and_port)

        is_done = lookup.done.wait(lookup.started_at + self.timeout - now())
        self.late_lookup = None if is_done else lookup
        if lookup.addresses:
            return connect(lookup.addresses, self.timeout)
        if not self.fallback:
            raise lookup.error or socket.timeout("the DNS lookup timed out")

        connection = connect([self.fallback], min(self.timeout, FALLBACK_TIMEOUT))
        if not is_done:
            lookup.watch(self.fallback, self.cleanup.enter_context(connection.dup()))  # TLS detaches the original socket
        return connection


class Lookup:
    """Resolves a host in a thread, because getaddrinfo has no timeout."""

    def __init__(self, host_and_port: tuple[str, int]) -> None:
        self.host_and_port = host_and_port
        self.addresses: list[Address] = []  # stays empty if the lookup fails
        self.error: OSError | None = None
        self.started_at = now()
        self.ended_at = math.inf
        self.done = threading.Event()
        self.watched: tuple[Address, socket.socket] | None = None

        run_in_background(self.run)

    def run(self) -> None:
        try:
            self.addresses = look_up(*self.host_and_port)
        except OSError as error:
            self.error = error
        self.ended_at = now()
        self.done.set()
        self.interrupt_if_moved()

    def watch(self, address: Address, connection: socket.socket) -> None:
        """Shuts down the connection if the lookup shows that the host no longer resolves to this address.

        Otherwise a hung server at the old address would use up the rest of the lease.
        """
        self.watched = (address, connection)
        self.interrupt_if_moved()

    def interrupt_if_moved(self) -> None:
        if not self.watched or not self.addresses:
            return

        address, connection = self.watched
        if address not in self.addresses:
            with suppress(OSError):  # the request has already finished
                connection.shutdown(socket.SHUT_RDWR)


def connect(addresses: list[Address], timeout: float) -> socket.socket:
    """Connects to the IP address that responds first (Happy Eyeballs, RFC 8305).

    socket.create_connection would spend the whole timeout on an address that drops packets. This function starts the
    next attempt after ATTEMPT_DELAY or a failure, while earlier attempts continue.
    """
    untried = list(addresses)
    until = now() + timeout
    failure = OSError("the host has no IP address")

    with selectors.DefaultSelector() as attempts, ExitStack() as sockets:
        while untried or attempts.get_map():
            if untried:
                family, address = untried.pop(0)
                try:
                    attempt = sockets.enter_context(socket.socket(family, socket.SOCK_STREAM))
                    attempt.setblocking(False)
                    with suppress(BlockingIOError):
                        attempt.connect(address)
                except OSError as error:
                    failure = error
                    continue
                attempts.register(attempt, selectors.EVENT_WRITE)

            left = max(0, until - now())
            finished = attempts.select(min(left, ATTEMPT_DELAY) if untried else left)
            if not finished and now() >= until:
                raise socket.timeout("timed out")

            for entry, _ in finished:
                attempt = cast(socket.socket, attempts.unregister(entry.fileobj).fileobj)
                code = attempt.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)
                if code == 0:
                    attempt.settimeout(timeout)
                    return attempt.dup()  # the with block closes all the original sockets
                failure = OSError(code, os.strerror(code))
    raise failure


def look_up(host: str, port: int) -> list[Address]:
    """Resolves a host. Address families are interleaved, since networks often drop all IPv6 or all IPv4 packets."""
    by_family: dict[int, list[Address]] = {}
    for family, _, _, _, address in socket.getaddrinfo(host, port, 0, socket.SOCK_STREAM):
        by_family.setdefault(family, []).append((family, address))
    return [entry for entries in zip_longest(*by_family.values()) for entry in entries if entry]
