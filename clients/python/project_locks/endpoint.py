"""Sends a request to one gateway."""

from __future__ import annotations

import json
import os
import ssl
from contextlib import closing
from dataclasses import dataclass
from http.client import HTTPConnection, HTTPException, HTTPSConnection
from urllib.parse import quote

from .clock import now
from .dialer import Address, Dialer, Lookup
from .response import Response
from .settings import URL, Credential

SLOW_CONNECT = 1  # seconds; after a slower connect, a renewal waits for the store rather than risk a slow retry

tls_contexts: dict[int, ssl.SSLContext] = {}  # keyed by PID: a context inherited by fork may be stuck locked


@dataclass
class Request:
    """A request to the lock's endpoint for GET, or to its lease endpoint for other methods. Durations are in seconds."""

    method: str
    headers: dict[str, str]
    timeout: float
    body: str | None = None
    wait: int | None = None  # how long the gateway may wait for the lock or the store; None leaves that to the gateway
    connect_timeout: float | None = None  # a shorter timeout for connecting, which also applies to the DNS lookup


class Endpoint:
    """One gateway, as seen by one hold() or every() call."""

    def __init__(self, url: URL, key: str, credential: Credential) -> None:
        self.url = url
        self.path = f"{url.path}/locks/{quote(key, safe='')}"
        self.credential = credential
        self.last_address: Address | None = None  # last address that a gateway responded from
        self.late_lookup: Lookup | None = None  # a DNS lookup that outlived its request

    def send(self, request: Request) -> Response:
        sent = now()
        had_context = os.getpid() in tls_contexts
        response = self.exchange(request)
        if response.bad_tls:  # the CAs may have changed since they were loaded
            tls_contexts.clear()
            if had_context:
                response = self.exchange(request)

        response.sent = sent
        return response

    def exchange(self, request: Request) -> Response:
        method = request.method
        path = self.path if method == "GET" else self.path + "/lease"
        sent_key = hash(self.credential.read())  # not the key itself, because error trackers upload local variables
        dialer = self.new_dialer(request)

        began = now()
        connected = False
        try:
            with dialer.cleanup, closing(self.new_connection(dialer)) as connection:
                connection.connect()
                connected = True
                connection.sock.settimeout(request.timeout)
                headers = all_headers(request, was_slow=now() - began > SLOW_CONNECT)
                connection.request(method, path, request.body, {"Authorization": "Bearer " + self.credential.last, **headers})
                response = Response.read(method, connection.getresponse())
        except (OSError, HTTPException, json.JSONDecodeError, UnicodeError) as error:
            return Response.missing(method, error, connected)
        finally:
            self.late_lookup = dialer.late_lookup

        response.old_key = response.status == 401 and hash(self.credential.read()) != sent_key
        if response.from_gateway:
            self.last_address = dialer.address
        return response

    def new_dialer(self, request: Request) -> Dialer:
        # Renewals and releases can fall back to the last known address, so that a DNS outage doesn't cost the holder
        # its lock or delay the release.
        fallback = self.last_address if request.method in ("PATCH", "DELETE") else None
        if fallback or request.connect_timeout:
            return Dialer(request.connect_timeout or request.timeout, fallback, self.late_lookup, limits_lookup=True)
        return Dialer(request.timeout)

    def new_connection(self, dialer: Dialer) -> HTTPConnection:
        connection: HTTPConnection
        if self.url.scheme == "https":
            connection = HTTPSConnection(self.url.host, timeout=dialer.timeout, context=tls_context())
        else:
            connection = HTTPConnection(self.url.host, timeout=dialer.timeout)

        # http.client has no public hook for opening the socket. TLS still verifies the URL's hostname.
        setattr(connection, "_create_connection", dialer.dial)
        return connection


def all_headers(request: Request, was_slow: bool) -> dict[str, str]:
    """Returns every header except Authorization. `was_slow` says whether connecting was slow."""
    # No request id is sent, so each retry gets a new id in the audit log.
    #
    # Set User-Agent and Content-Type because a web application firewall may refuse requests without them.
    headers = {"User-Agent": "project-locks-python", **request.headers}
    if request.body:
        headers["Content-Type"] = "application/json"
    if request.wait is not None and not (request.method == "PATCH" and was_slow):
        headers["Prefer"] = f"wait={request.wait}"
    return headers


def tls_context() -> ssl.SSLContext:
    """Returns a TLS context matching http.client's default. It's cached because loading the CAs is slow."""
    context = tls_contexts.get(os.getpid())
    if context is None:
        context = ssl._create_default_https_context()  # a program may have replaced this function, as PEP 476 allows
        context.set_alpn_protocols(["http/1.1"])
        if context.post_handshake_auth is not None:
            context.post_handshake_auth = True
        tls_contexts[os.getpid()] = context
    return context
