"""Sends requests to the gateway."""

from __future__ import annotations

import json
import logging
import os
import re
import ssl
from contextlib import closing
from http.client import HTTPConnection, HTTPException, HTTPSConnection
from pathlib import Path
from urllib.parse import quote, urlsplit

from .clock import now
from .dialer import Address, Dialer, Lookup
from .response import Response

log = logging.getLogger("locks")

SLOW_CONNECT = 1  # seconds; after a slower connect, a renewal waits for the store rather than risk a slow retry

tls_contexts: dict[int, ssl.SSLContext] = {}  # keyed by PID: a context inherited by fork may be stuck locked


class Gateway:
    """Sends the requests for one hold() or every() call."""

    def __init__(self, key: str) -> None:
        self.key = key
        self.reached = False  # true once the URL is known to be right
        self.logged: set[tuple[str, int, bool]] = set()  # kinds of failure logged since the last success
        self.last_address: Address | None = None  # last address that a gateway responded from
        self.late_lookup: Lookup | None = None  # a DNS lookup that outlived its request

        self.url = urlsplit(os.environ.get("LOCKS_URL", ""))
        has_host = self.url.hostname and "@" not in self.url.netloc  # an error could leak a password in the URL
        if self.url.scheme not in ("http", "https") or not has_host or not self.url.path.isascii():
            raise RuntimeError("there is no valid URL: set LOCKS_URL to the gateway's, such as https://api.example.com")

        self.credential = ""
        if not self.read_credential():
            raise RuntimeError("there is no valid key: set LOCKS_KEY, or LOCKS_KEY_FILE to a file that has only the key")

    def read_credential(self) -> str:
        """Returns the key, falling back to the last valid one while the key file is being replaced."""
        try:
            key = os.environ.get("LOCKS_KEY") or Path(os.environ["LOCKS_KEY_FILE"]).read_text()
        except (KeyError, OSError, UnicodeError):
            key = ""

        if re.fullmatch(r"[!-~]+", key.strip()):  # validate here: http.client's error would quote the key
            self.credential = key.strip()
        return self.credential

    def send(self, method: str, headers: dict[str, str], body: str | None, timeout: float) -> Response:
        """Sends a request to the lock's endpoint for GET, or to its lease endpoint for other methods."""
        # No request id is sent, so each retry gets a new id in the audit log.
        #
        # Set User-Agent and Content-Type because a web application firewall may refuse requests without them.
        headers = {"User-Agent": "project-locks-python", **headers}
        if body:
            headers["Content-Type"] = "application/json"

        had_context = os.getpid() in tls_contexts
        response = self.exchange(method, headers, body, timeout)
        if response.bad_tls:  # the CAs may have changed since they were loaded
            tls_contexts.clear()
            if had_context:
                return self.exchange(method, headers, body, timeout)
        return response

    def exchange(self, method: str, headers: dict[str, str], body: str | None, timeout: float) -> Response:
        path = f"{self.url.path.rstrip('/')}/locks/{quote(self.key, safe='')}" + ("" if method == "GET" else "/lease")
        sent_key = hash(self.read_credential())  # not the key itself, because error trackers upload local variables

        # Renewals and releases can fall back to the last known address, so that a DNS outage doesn't cost the holder
        # its lock or delay the release.
        dialer = Dialer(timeout)
        if method in ("PATCH", "DELETE"):
            dialer = Dialer(timeout, self.last_address, self.late_lookup)

        began = now()
        connected = False
        try:
            with dialer.cleanup, closing(self.new_connection(dialer)) as connection:
                connection.connect()
                connected = True
                if method == "PATCH" and now() - began > SLOW_CONNECT:
                    headers = {name: value for name, value in headers.items() if name != "Prefer"}
                connection.request(method, path, body, {"Authorization": "Bearer " + self.credential, **headers})
                response = Response.read(method, connection.getresponse())
        except (OSError, HTTPException, json.JSONDecodeError, UnicodeError) as error:
            return Response.missing(method, error, connected)
        finally:
            self.late_lookup = dialer.late_lookup

        response.old_key = response.status == 401 and hash(self.read_credential()) != sent_key
        if response.from_gateway:
            self.reached = True
            self.last_address = dialer.address
        return response

    def new_connection(self, dialer: Dialer) -> HTTPConnection:
        connection: HTTPConnection
        if self.url.scheme == "https":
            connection = HTTPSConnection(self.url.netloc, timeout=dialer.timeout, context=tls_context())
        else:
            connection = HTTPConnection(self.url.netloc, timeout=dialer.timeout)

        # http.client has no public hook for opening the socket. TLS still verifies the URL's hostname.
        setattr(connection, "_create_connection", dialer.dial)
        return connection

    def is_hopeless(self, response: Response) -> bool:
        """Reports whether retrying is pointless. Once the URL is confirmed, a proxy's 404 counts as an outage."""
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
