"""Simulates the gateway in a conformance scenario by replacing http.client.HTTPSConnection."""

from __future__ import annotations

import io
import json
import math
import re
import socket
import ssl
from email.message import Message
from http.client import RemoteDisconnected
from pathlib import Path
from types import SimpleNamespace
from typing import Any

from virtual_time import Clock

CONFORMANCE = Path(__file__).parents[2] / "conformance"
SUITE = json.loads((CONFORMANCE / "scenarios.json").read_text())
LIST_SUITE = json.loads((CONFORMANCE / "gateways.json").read_text())
KEY_FORMS = json.loads((CONFORMANCE / "keys.json").read_text())
RESPONSES = {**SUITE["responses"], **LIST_SUITE["responses"]}

# Maps a request's method and its path after /locks/nightly-report to an operation name.
OPERATIONS = {"POST /lease": "acquire", "PATCH /lease": "renew", "DELETE /lease": "release", "GET ": "read"}

UNTRUSTED = ssl.SSLCertVerificationError("certificate verify failed")
UNTRUSTED.reason = "CERTIFICATE_VERIFY_FAILED"

NO_CONNECTION = {
    "refused connection": ConnectionRefusedError("Connection refused"),
    "unknown host": socket.gaierror(socket.EAI_NONAME, "Name or service not known"),
    "untrusted certificate": UNTRUSTED,
}


def is_within(time: float, window: list[float]) -> bool:
    return window[0] - 0.01 < time < window[1] + 0.01


def host_of(number: int) -> str:
    return f"gw{number}.example.com"


class ScriptedGateway:
    def __init__(self, scenario: dict[str, Any], clock: Clock, key_file: Path) -> None:
        self.steps: list[dict[str, Any]] = list(scenario["requests"])
        self.ttl = scenario.get("ttl", scenario.get("default_ttl", 30))
        self.period = scenario.get("once", scenario.get("every", 0) / 2)
        self.overdue = scenario.get("corrected_overdue", scenario.get("overdue", 1.5 * scenario.get("every", 0)))
        self.count = scenario.get("gateways", 1)
        self.clock = clock
        self.key_file = key_file

        self.problems: list[str] = []  # collected rather than raised, because the client would catch exceptions
        self.is_repeating = False  # steps[0] repeats and has already matched a request
        self.responded = 0.0
        self.token = ""
        self.work_ended = math.nan
        self.reason = ""  # why the work failed

    def check(self, ok: object, problem: str) -> None:
        if not ok:
            self.problems.append(f"after {self.clock.now:.2f} s: {problem}")

    def missing_steps(self) -> list[dict[str, Any]]:
        return self.steps[1:] if self.is_repeating else self.steps

    def peek(self) -> dict[str, Any]:
        """Returns the step that a new connection would use, without consuming it."""
        is_over = self.is_repeating and self.clock.now >= self.steps[0]["until"]
        steps = self.steps[1:] if is_over else self.steps
        return steps[0] if steps else {"send": "nothing", "get": "broken connection", "at": [0, math.inf]}

    def take(self, operation: str, host: str) -> dict[str, Any]:
        """Returns the step for a request and checks the request's gateway and timing."""
        if self.is_repeating and (self.steps[0]["send"] != operation or self.clock.now >= self.steps[0]["until"]):
            self.steps.pop(0)
            self.is_repeating = False

        step = self.peek()
        self.check(step["send"] == operation, f"got {operation}, want {step['send']}")
        self.check(host == host_of(step.get("to", 1)), f"{operation} went to {host}, want gateway {step.get('to', 1)}")
        if self.is_repeating:
            pause = self.clock.now - self.responded
            self.check(is_within(pause, step.get("every", [0.1, 1])), f"got {operation} again after {pause:.2f} s")
        else:
            self.check(is_within(self.clock.now, step["at"]), f"got {operation}, want it at {step['at']}")

        self.is_repeating = "until" in step
        if not self.is_repeating:
            self.steps = self.steps[1:]
        return step

    def respond(self, step: dict[str, Any], timeout: float) -> SimpleNamespace:
        self.clock.sleep(step.get("lookup", 0))
        takes = math.inf if step["get"] == "no response" else step.get("after", 0)
        self.clock.sleep(min(takes, timeout))
        self.responded = self.clock.now
        if takes > timeout:
            raise socket.timeout("timed out")
        if step["get"] == "broken connection":
            raise RemoteDisconnected("Remote end closed connection without response")
        if step["get"] in NO_CONNECTION:
            raise NO_CONNECTION[step["get"]]

        response = RESPONSES[step["get"]]
        headers = Message()
        for name, value in response.get("headers", {}).items():
            headers[name] = value
        if "body" in response:
            headers["Content-Type"] = "application/json"
        text = json.dumps(response["body"]) if "body" in response else response.get("text", "")
        return SimpleNamespace(status=response["status"], reason="", headers=headers, read=io.BytesIO(text.encode()).read)

    def check_request(self, step: dict[str, Any], body: str | None, headers: dict[str, str]) -> None:
        operation = step["send"]
        self.check(headers["Authorization"] == f"Bearer {self.key_file.read_text()}", f"{operation} has the wrong key")
        may_not_wait = operation == "renew" and "prefer" not in step and self.count == 1  # the scenarios allow either
        preferences = (None, "wait=0") if may_not_wait else (step.get("prefer"),)
        self.check(headers.get("Prefer") in preferences, f"{operation} has Prefer: {headers.get('Prefer')}, want {preferences}")
        wanted_headers = {
            "User-Agent": "project-locks-python",
            "Content-Type": body and "application/json",
            "X-Volcano-Gateways": str(self.count) if self.count > 1 else None,
        }
        for name, want in wanted_headers.items():
            self.check(headers.get(name) == want, f"{operation} has {name}: {headers.get(name)}, want {want}")
        if operation == "read":
            return

        self.token = self.token or headers["X-Volcano-Lock-Token"]
        self.check(headers["X-Volcano-Lock-Token"] == self.token, f"{operation} has a different lock token than earlier requests")
        self.check(headers["X-Volcano-Lock-Holder"], f"{operation} names no holder")
        wanted_body = json.dumps({"ttl_seconds": self.ttl}) if operation in ("acquire", "renew") else None
        self.check(body == wanted_body, f"{operation} has the body {body}, want {wanted_body}")
        self.check_job(operation, headers)

    def check_job(self, operation: str, headers: dict[str, str]) -> None:
        run = "started=2026-12-17T09:17:32.964Z; ago="
        texts = {"acquire": "start", "report success": f"succeeded; period={math.ceil(self.period)}; {run}"}
        if self.reason:
            texts["release"] = f"failed; {run}"
        wanted = texts.get(operation, "") if self.period else ""
        if wanted and self.overdue:
            wanted += f"; overdue={math.ceil(self.overdue)}"

        header = headers.get("X-Volcano-Job", "")
        self.check(re.sub(r"(?<=ago=)[\d.]+", "", header) == wanted, f"{operation} has X-Volcano-Job: {header}, want {wanted}")
        ago = re.search(r"ago=([\d.]+)", header)
        self.check(not ago or abs(self.clock.now - float(ago[1]) - self.work_ended) < 0.01, f"wrong run end time in {header}")

        reason = headers.get("X-Volcano-Job-Reason", "")
        wanted_reason = self.reason if wanted.startswith("failed") else ""
        self.check(reason == wanted_reason, f"{operation} has the reason {reason!r}, want {wanted_reason!r}")


class Connection:
    def __init__(self, gateway: ScriptedGateway, host: str, timeout: float, context: object = None) -> None:
        self.gateway = gateway
        self.host = host
        self.timeout = timeout
        self.sock = SimpleNamespace(settimeout=lambda seconds: setattr(self, "timeout", seconds))

    def connect(self) -> None:
        step = self.gateway.peek()
        if "connect" in step:
            self.gateway.clock.sleep(step["connect"])
        if step["get"] in NO_CONNECTION:
            self.gateway.respond(self.gateway.take(step["send"], self.host), self.timeout)

    def request(self, method: str, path: str, body: str | None, headers: dict[str, str]) -> None:
        is_success = headers.get("X-Volcano-Job", "").startswith("succeeded")
        operation = OPERATIONS[f"{method} {path.removeprefix('/locks/nightly-report')}"]
        self.step = self.gateway.take("report success" if is_success else operation, self.host)
        self.gateway.check_request(self.step, body, headers)

    def getresponse(self) -> SimpleNamespace:
        return self.gateway.respond(self.step, self.timeout)

    def close(self) -> None:
        pass
