"""Reads a response and classifies failures."""

from __future__ import annotations

import json
import random
import re
import socket
import ssl
from dataclasses import dataclass, field
from http.client import BadStatusLine, HTTPResponse, InvalidURL
from typing import Any

from .clock import now

LONGEST_RETRY_AFTER = 60  # cap on Retry-After, in seconds; a proxy's maintenance page may ask for hours
MAX_BODY = 1 << 20  # maximum response size in bytes; a gateway sends far less

# Error codes that identify a response as coming from a gateway. Proxies may send codes of their own.
GATEWAY_CODES = (
    "invalid_request", "unauthorized", "forbidden", "lock_held", "lock_ownership_lost", "lock_rate_limited",
    "lease_limit_reached", "lock_service_unavailable",
)

# OpenSSL's reason strings for trust failures and protocol mismatches.
TLS_MISMATCH = re.compile("CERTIFICATE|UNKNOWN_CA|HANDSHAKE_FAILURE|VERSION|UNRECOGNIZED_NAME|RECORD_LAYER_FAILURE")

UNKNOWN_HOST = (socket.EAI_NONAME, getattr(socket, "EAI_NODATA", socket.EAI_NONAME))


@dataclass
class Response:
    status: int  # 0 if there was no response
    error: str
    body: dict[str, Any] = field(default_factory=dict)
    retry_after: int = 0
    recorded: bool = False  # the gateway recorded the job's success
    method: str = ""  # the request method
    ok: bool = False  # the gateway granted, renewed or released the lease, or described the lock
    from_gateway: bool = False  # the response came from a gateway, not a proxy or another server
    waited: bool = False  # the request waited at the gateway
    position: str = ""  # position in the queue
    old_key: bool = False  # the API key was refused, but has been replaced since the request was sent
    sent: float = field(default_factory=lambda: now())
    received: float = field(default_factory=lambda: now())

    # These fields explain why there was no response.
    connected: bool = True
    unknown_host: bool = False
    mismatch: bool = False  # invalid URL, TLS trust failure or protocol mismatch
    bad_tls: bool = False  # the mismatch is in the TLS handshake

    request_id: str = ""  # identifies the request in `gateway audit`

    # These fields are set only with several gateways.
    in_doubt: bool = False  # a gateway that failed may still have applied the request
    is_summary: bool = False  # every gateway failed, and `error` describes each failure
    beside_refusal: Response | None = None  # another gateway's failure, if only some of the gateways refused

    @staticmethod
    def read(method: str, http: HTTPResponse) -> Response:
        body = read_object(http)
        is_success = 200 <= http.status < 300
        has_lease = is_success and isinstance(body.get("fencing_token"), int)
        has_state = is_success and isinstance(body.get("held"), bool)
        ok = {"DELETE": http.status == 204, "GET": has_state}.get(method, has_lease)
        retry_after = http.headers.get("Retry-After", "")
        return Response(
            status=http.status,
            error="the response isn't from a gateway" if is_success and not ok else body.get("error", http.reason),
            body=body,
            retry_after=int(retry_after) if retry_after.isdecimal() else 0,
            recorded="X-Volcano-Job-Recorded" in http.headers,
            method=method,
            ok=ok,
            from_gateway=ok or body.get("code") in GATEWAY_CODES or ("code" in body and "X-Volcano-Request-Id" in http.headers),
            waited="Preference-Applied" in http.headers,
            position=http.headers.get("X-Volcano-Lock-Position", ""),
            request_id=http.headers.get("X-Volcano-Request-Id", ""),
        )

    @staticmethod
    def missing(method: str, error: Exception, connected: bool) -> Response:
        bad_url = isinstance(error, InvalidURL) or (isinstance(error, UnicodeError) and not connected)
        bad_tls = isinstance(error, ssl.SSLError) and bool(TLS_MISMATCH.search(getattr(error, "reason", None) or ""))
        not_http = type(error) is BadStatusLine  # its subclass RemoteDisconnected means the connection was closed
        return Response(
            status=0,
            error="the server doesn't speak HTTP" if not_http else str(error),
            method=method,
            connected=connected,
            unknown_host=isinstance(error, socket.gaierror) and error.errno in UNKNOWN_HOST,
            mismatch=bad_url or bad_tls or not_http,
            bad_tls=bad_tls,
        )

    def __str__(self) -> str:
        text = f"status {self.status}: {self.error}" if self.status and not self.is_summary else self.error
        if "holder" in self.body:
            text += f" The holder is {self.body['holder']}."
        if self.position:
            text += f" This call was number {self.position} in line."
        return text

    def has_code(self, code: str) -> bool:
        return self.body.get("code") == code

    def is_answer(self) -> bool:
        """Reports whether the other gateways would respond the same way.

        That isn't true of a refused key, because another gateway may have a newer secret or policy.
        """
        return self.from_gateway and self.status < 500 and not self.is_key_refused()

    def is_key_refused(self) -> bool:
        return self.status in (401, 403)

    def is_outage(self) -> bool:
        """Reports whether there was no response or the status indicates a temporary failure."""
        return self.status in (0, 408, 429) or self.status >= 500

    def is_mistake(self) -> bool:
        """Reports whether the failure suggests bad settings or a bad request rather than an outage."""
        if self.ok or self.old_key or self.status in (408, 409, 429):
            return False
        return self.mismatch or 0 < self.status < 500 or self.status in (501, 505)

    def is_refusal(self) -> bool:
        return self.from_gateway and self.is_mistake()

    def had_no_effect(self) -> bool:
        """Reports whether the request definitely had no effect."""
        was_declined = 400 <= self.status < 500 or self.body.get("outcome") == "not_applied"
        return not self.in_doubt and (was_declined or self.is_mistake() or not self.connected)

    def pause(self, left: float) -> float:
        """Returns the retry delay, adding up to a minute of Retry-After if the uncapped delay fits in the time left."""
        pause = between(0.1, 1)
        if pause + self.retry_after >= left:
            return pause
        return pause + min(self.retry_after, LONGEST_RETRY_AFTER)


def read_object(http: HTTPResponse) -> dict[str, Any]:
    """Returns the response's JSON object, or {} if it has none. Servers other than a gateway may send anything."""
    if http.status == 204 or http.headers.get_content_type() != "application/json":
        return {}

    data = http.read(MAX_BODY)
    try:
        body = json.loads(data)
    except (json.JSONDecodeError, UnicodeError):
        is_complete = http.length == 0 or http.chunked  # read() raises an error if a chunk is missing
        may_be_from_gateway = data[:1] in (b"", b"{") and len(data) < MAX_BODY
        if may_be_from_gateway and not is_complete:
            raise  # the connection may have dropped, so the caller retries
        return {}
    return body if isinstance(body, dict) else {}


def between(shortest: float, longest: float) -> float:
    """Returns a random value that differs across forked workers, without touching the global random state."""
    return random.SystemRandom().uniform(shortest, longest)
