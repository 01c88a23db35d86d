"""The exceptions that callers can catch."""

from __future__ import annotations

from .response import Response


class LockLost(Exception):
    """The lease has ended, so the work has to stop."""

    request_id = ""  # ID of the failed request, if an error response caused the loss
    reason = ""  # with several gateways, why each of them failed to renew the lease

    def __init__(self, *args: object, request_id: str = "", reason: str = "") -> None:
        super().__init__(*args)
        self.request_id = request_id
        self.reason = reason

    def __str__(self) -> str:
        reason = f": {self.reason}" if self.reason else ""
        request = f" (request {self.request_id})" if self.request_id else ""
        return super().__str__() + reason + request


class NotAcquired(Exception):
    """The wait timed out because the lock was held, the gateway was unavailable or the project was over a limit.

    response.has_code("lock_held") reports whether the lock was held.
    """

    def __init__(self, key: str, response: Response) -> None:
        super().__init__(key, response)  # pass every argument so that a process pool can pickle the exception
        self.key = key
        self.response = response

    def __str__(self) -> str:
        return f"{self.key}: the wait is over: {self.response}"


class Nested(NotAcquired):
    """Waiting would deadlock because the caller already holds the lock."""

    def __str__(self) -> str:
        return (f"{self.key}: this call would wait for itself, because an enclosing block, gateway run, or another task of "
                "this event loop holds the lock. Take it only once, and with asyncio, take it in a thread")


class NotRecorded(Exception):
    """The job succeeded, but the success wasn't recorded, so another process may run it again."""
