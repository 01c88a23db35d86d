"""Runs the scenarios that all clients must pass; clients/conformance/README.md describes them.

To run it, use python3 -B -m unittest discover tests in clients/python.
"""

from __future__ import annotations

import functools
import logging
import math
import os
import re
import tempfile
import unittest
from contextlib import ExitStack
from pathlib import Path
from typing import Any
from unittest import mock

import project_locks as locks
from project_locks.gateways import current_of
from project_locks.job import Turn
from project_locks.settings import MAX_KEY_FILE, Credential, read_urls
from scripted_gateway import KEY_FORMS, LIST_SUITE, SUITE, Connection, ScriptedGateway, host_of, is_within
from virtual_time import Clock

KEY = "nightly-report"
STEP = 0.05  # seconds between two checks of the lease
LONGEST_CALL = 1000  # seconds after which a call that hangs is interrupted

# Overrides for shared scenarios. In Python, Ctrl-C aborts the in-flight request, while other clients can await its response.
REQUEST_OVERRIDES = {
    "waits for the response to a canceled acquire before it releases": [
        {"send": "acquire", "at": [0, 0], "after": 0.5, "get": "granted"},
        {"send": "release", "at": [1, 1], "get": "released"},
    ],
    "job: tries to report for 3 seconds after a cancellation": [
        {"send": "acquire", "at": [0, 0], "prefer": "wait=25", "get": "granted, no mark"},
        {"send": "report success", "at": [1, 1], "get": "no response"},
        {"send": "report success", "at": [2, 2], "get": "no response"},
    ],
}

# Python-only scenarios, mostly for lease.check(). Starting at work.blocks_from, each step of the work starves other threads
# for a second, as a blocking call does under gevent. With work.yields, they get to run once after each step.
PYTHON_SCENARIOS = [
    {
        "name": "check renews if the thread starves",
        "work": {"takes": 40, "blocks_from": 0},
        "requests": [
            {"send": "acquire", "at": [0, 0], "get": "granted"},
            {"send": "renew", "at": [10, 11], "get": "renewed"},
            {"send": "renew", "at": [20, 22], "prefer": None, "get": "unavailable"},
            {"send": "renew", "at": [21, 23], "get": "renewed"},
            {"send": "renew", "at": [31, 34], "get": "renewed"},
            {"send": "release", "at": [40, 41], "get": "released"},
        ],
        "result": "ok",
    },
    {
        "name": "check renews if the thread starves in the middle of a renewal",
        "work": {"takes": 20, "blocks_from": 10.5},
        "requests": [
            {"send": "acquire", "at": [0, 0], "get": "granted"},
            {"send": "renew", "at": [10, 10], "get": "no response"},
            {"send": "renew", "at": [11, 12], "get": "renewed"},
            {"send": "release", "at": [20, 21], "get": "released"},
        ],
        "result": "ok",
    },
    {
        "name": "check renews if threads run too rarely to finish a renewal",
        "work": {"takes": 15, "blocks_from": 0, "yields": True},
        "requests": [
            {"send": "acquire", "at": [0, 0], "get": "granted"},
            {"send": "renew", "at": [10, 10], "get": "no response"},
            {"send": "renew", "at": [11, 11], "get": "renewed"},
            {"send": "release", "at": [15, 15], "get": "released"},
        ],
        "result": "ok",
    },
    {
        "name": "a late response doesn't revive a lease that check reported as lost",
        "work": {"takes": 35, "ignores_loss": True},
        "requests": [
            {"send": "acquire", "at": [0, 0], "get": "granted"},
            {"send": "renew", "at": [10, 10], "get": "no response"},
            {"send": "renew", "at": [20, 21], "after": 9.5, "get": "renewed"},
            {"send": "release", "at": [35, 35], "get": "released"},
        ],
        "told": [29, 29.1],
        "result": "lost",
    },
    {
        "name": "check stops the work if its own renewal finds the lock lost",
        "work": {"takes": 40, "blocks_from": 0},
        "requests": [
            {"send": "acquire", "at": [0, 0], "get": "granted"},
            {"send": "renew", "at": [10, 11], "get": "ownership lost"},
        ],
        "told": [10, 10.5],
        "result": "lost",
    },
    {
        "name": "a renewal waits for the store only in the last two seconds",
        "work": {"takes": 35},
        "requests": [
            {"send": "acquire", "at": [0, 0], "get": "granted"},
            {"send": "renew", "at": [10, 10], "until": 27, "prefer": "wait=0", "get": "unavailable"},
            {"send": "renew", "at": [27, 28], "prefer": None, "get": "renewed"},
            {"send": "release", "at": [35, 35], "get": "released"},
        ],
        "result": "ok",
    },
    {
        "name": "a renewal doesn't move on to the next gateway after the release",
        "gateways": 2,
        "work": {"takes": 11},
        "requests": [
            {"send": "acquire", "to": 1, "at": [0, 0], "get": "granted"},
            {"send": "renew", "to": 1, "at": [10, 10], "prefer": "wait=0", "get": "no response"},
            {"send": "release", "to": 1, "at": [11, 11], "get": "released"},
        ],
        "result": "ok",
    },
    {
        "name": "a renewal waits for the store if connecting was slow",
        "work": {"takes": 19},
        "requests": [
            {"send": "acquire", "at": [0, 0], "get": "granted"},
            {"send": "renew", "connect": 8, "at": [18, 18], "prefer": None, "get": "renewed"},
            {"send": "release", "at": [19, 19], "get": "released"},
        ],
        "result": "ok",
    },
    # At paused_at, only the wall clock jumps forward, by more than the TTL.
    {
        "name": "a clock jump triggers one renewal and doesn't end the lease",
        "work": {"takes": 20},
        "paused_at": 5.12,
        "requests": [
            {"send": "acquire", "at": [0, 0], "get": "granted"},
            {"send": "renew", "at": [5.1, 5.2], "get": "renewed"},
            {"send": "renew", "at": [15.1, 15.2], "get": "renewed"},
            {"send": "release", "at": [20, 20], "get": "released"},
        ],
        "result": "ok",
    },
    {
        "name": "check notices a clock jump if the thread starves",
        "work": {"takes": 20, "blocks_from": 0},
        "paused_at": 4.5,
        "requests": [
            {"send": "acquire", "at": [0, 0], "get": "granted"},
            {"send": "renew", "at": [5, 5], "until": 5.1, "every": [0, 6], "get": "ownership lost"},  # the thread may renew too
        ],
        "told": [5, 5],
        "result": "lost",
    },
    {
        "name": "check doesn't pass while the thread's renewal after a clock jump is in flight",
        "work": {"takes": 20, "step": 3},
        "paused_at": 4.1,
        "requests": [
            {"send": "acquire", "at": [0, 0], "get": "granted"},
            {"send": "renew", "at": [4.1, 4.4], "get": "no response"},
            {"send": "renew", "at": [6, 6], "get": "ownership lost"},
        ],
        "told": [6, 6],
        "result": "lost",
    },
    {
        "name": "the work continues after a clock jump while the gateway is unavailable",
        "work": {"takes": 20},
        "paused_at": 5.12,
        "requests": [
            {"send": "acquire", "at": [0, 0], "get": "granted"},
            {"send": "renew", "at": [5.1, 5.2], "until": 8, "get": "unavailable"},
            {"send": "renew", "at": [8, 9], "get": "ownership lost"},
        ],
        "told": [8, 9.1],
        "result": "lost",
    },
    # No timeout applies to a DNS look-up, so a renewal can succeed after the next one is already due.
    {
        "name": "releases the lock and fails if three renewals before the work succeed too late",
        "ttl": 6,
        "requests": [
            {"send": "acquire", "at": [0, 0], "lookup": 3, "get": "granted"},
            {"send": "renew", "at": [3, 3], "lookup": 3, "get": "renewed"},
            {"send": "renew", "at": [6, 6], "lookup": 3, "get": "renewed"},
            {"send": "renew", "at": [9, 9], "lookup": 3, "get": "renewed"},
            {"send": "release", "at": [12, 12], "lookup": 3, "get": "released"},
        ],
        "result": "error",
    },
]

# URLs that urlsplit accepts, although no request to them can succeed.
PYTHON_LISTS = [
    {"text": text, "error": "invalid gateway URL: it has to look like https://api.example.com"}
    for text in ("http://a:80800", "http://a:0", "http://a:x", "http://a b", "http://a..b", "http://a/b c", "http://[a")
]

RESULTS = {
    "work failed": "WorkFailed", "lost": "LockLost", "held": "NotAcquired", "nested": "Nested", "not recorded": "NotRecorded",
}


class WorkFailed(Exception):
    pass


def missing_feature(scenario: dict[str, Any]) -> str:
    """Returns the feature that the scenario needs but the client lacks, if any. docs/python.md must list each one."""
    if "slots" in scenario:
        return "slots"
    if "work_timeout" in scenario:
        return "a timeout for the work"

    is_job = "once" in scenario or "every" in scenario
    if is_job and any(step["send"].endswith(" mark") for step in scenario["requests"]):
        return "jobs on a gateway that doesn't keep marks"
    return ""


def gateways_in(text: str) -> list[int]:
    return [int(number) for number in re.findall(r"gw(\d)\.example\.com", text)]


class Player(logging.Handler):
    """Acts as the caller in a scenario and captures the client's log."""

    def __init__(self, scenario: dict[str, Any], key_file: Path) -> None:
        super().__init__()
        self.scenario = scenario
        self.key_file = key_file
        self.clock = Clock()
        self.gateway = ScriptedGateway(scenario, self.clock, key_file)
        self.check = self.gateway.check
        self.told: float | None = None
        self.lines: list[tuple[float, str]] = []

    def emit(self, record: logging.LogRecord) -> None:
        self.lines.append((self.clock.now, record.getMessage()))

    def play(self) -> list[str]:
        """Runs the scenario and returns the failed checks."""
        self.schedule_events()
        current_of.cache_clear()
        environment = {
            "LOCKS_URL": ",".join(f"https://{host_of(n + 1)}" for n in range(self.gateway.count)),
            "LOCKS_KEY": "",
            "LOCKS_KEY_FILE": str(self.key_file),
            "LOCKS_HELD": self.scenario.get("locks_held", ""),
        }
        fakes: dict[str, Any] = {
            "acquisition.time": self.clock.time,
            "clock.time": self.clock.time,
            "lease.time": self.clock.time,
            "lease.threading": self.clock.threading,
            "overlap.threading": self.clock.threading,
            "threads.threading": self.clock.threading,
            "endpoint.HTTPSConnection": functools.partial(Connection, self.gateway),
            "endpoint.tls_context": lambda: None,
            "gateways.log.handlers": [self],
        }

        with mock.patch.dict(os.environ, environment), ExitStack() as patches:
            for name, fake in fakes.items():
                patches.enter_context(mock.patch(f"project_locks.{name}", fake))

            try:
                self.check_outcome(self.call())
            except (Exception, KeyboardInterrupt) as error:
                self.check_outcome(error)
            self.clock.interrupt_at = math.inf
            self.clock.sleep(100)  # a thread that is still running would send a request

        self.check(not self.gateway.missing_steps(), f"these requests are missing: {self.gateway.missing_steps()}")
        self.check_log()
        return self.gateway.problems

    def schedule_events(self) -> None:
        self.clock.interrupt_at = self.scenario.get("cancel", LONGEST_CALL)

        self.key_file.write_text("sk-key")
        if "new_key" in self.scenario:
            self.clock.after(self.scenario["new_key"], lambda: self.key_file.write_text("sk-new"))

        for jump in self.scenario.get("wall_clock", []):  # the client's clock counts time suspended and never goes back
            self.clock.after(jump["at"], functools.partial(setattr, self.clock, "suspended", max(0, jump["moves"])))
        self.clock.paused_at = self.scenario.get("paused_at", math.inf)

    def call(self) -> bool:
        """Reports whether the work was run."""
        scenario = self.scenario
        if "every" in scenario and "wait" in scenario:  # every() always waits for a third of the interval
            turn = Turn(locks.Lease(KEY, scenario["ttl"]), scenario["every"], 1.5 * scenario["every"])
            return turn.take(scenario["wait"], self.work)

        if "every" in scenario:
            return locks.every(KEY, scenario["every"], self.work, **{n: scenario[n] for n in ("ttl", "overdue") if n in scenario})

        if "once" in scenario:  # the client has no once(), but every() takes the same steps
            turn = Turn(locks.Lease(KEY, scenario.get("ttl", 30)), 2 * scenario["once"], scenario.get("overdue", 0))
            return turn.take(scenario.get("wait", math.inf), self.work)

        with locks.hold(KEY, **{n: scenario[n] for n in ("ttl", "wait") if n in scenario}) as lease:
            self.work(lease)
        return True

    def work(self, lease: locks.Lease) -> None:
        work = self.scenario.get("work", {})
        self.check(work, "the work started, want it not to run")
        self.check(lease.fencing_token == 2**53 - 1, f"the fencing token is {lease.fencing_token}, want 2^53-1")

        until = self.clock.now + work.get("takes", 0)
        try:
            while self.clock.now < until:
                self.step(lease, until)
        except (locks.LockLost, KeyboardInterrupt) as error:
            self.told = self.clock.now
            if isinstance(error, KeyboardInterrupt):
                raise
            self.gateway.reason = "lock lost"
            if work.get("ignores_loss"):
                self.clock.sleep(until - self.clock.now)

        self.gateway.work_ended = self.clock.now
        if work.get("fails"):
            self.gateway.reason = "WorkFailed"
            raise WorkFailed

    def step(self, lease: locks.Lease, until: float) -> None:
        work = self.scenario["work"]
        if self.clock.now >= work.get("blocks_from", math.inf):
            self.clock.now += 1
        else:
            self.clock.sleep(min(work.get("step", STEP), until - self.clock.now))

        if work.get("yields"):
            self.clock.sleep(0)
        lease.check()

    def check_outcome(self, outcome: object) -> None:
        scenario = self.scenario
        result = scenario["result"]
        if "cancel" in scenario:
            is_right = isinstance(outcome, KeyboardInterrupt)
        elif result == "error":
            wanted = locks.NotAcquired if "wait" in scenario else RuntimeError
            status = f"status {scenario['status']}:" if "status" in scenario else ""
            is_right = isinstance(outcome, wanted) and status in str(outcome)
        elif result in RESULTS:
            is_right = type(outcome).__name__ == RESULTS[result]
        else:
            is_right = outcome is (result in ("ok", "unwatched"))
        self.check(is_right, f"got {outcome!r}, want the result {result!r}")

        self.check(result != "held" or "cron-2 pid 4711" in str(outcome), f"{outcome} doesn't name the holder")
        self.check(("number 3 in line" in str(outcome)) == ("position" in scenario), f"wrong queue position in {outcome}")
        if "tried" in scenario:
            self.check(gateways_in(str(outcome)) == scenario["tried"], f"got {outcome}, want the gateways {scenario['tried']}")
        self.check(is_within(self.clock.now, scenario.get("returns", [0, math.inf])), "wrong return time")

        was_told_in_time = self.told is None if "told" not in scenario else is_within(self.told or -1, scenario["told"])
        self.check(was_told_in_time, f"the work was told to stop after {self.told} s, want {scenario.get('told', 'never')}")

    def check_log(self) -> None:
        scenario = self.scenario
        refusals = [time for time, line in self.lines if "The lock will be lost in" in line]
        windows = scenario.get("warned", [])
        self.check(len(refusals) == len(windows) and all(map(is_within, refusals, windows)), f"warned of refusals at {refusals}")

        changes = [gateways_in(line)[0] for _, line in self.lines if line.startswith("changed to the gateway")]
        self.check(changes == scenario.get("changes", []), f"logged changes to {changes}, want {scenario.get('changes')}")

        warnings = {"isn't watched": scenario["result"] == "unwatched", "is too short": "corrected_overdue" in scenario}
        if "every" in scenario:
            warnings["was still going"] = "overrun" in scenario
            warnings["this process is late"] = "off_schedule" in scenario and "overrun" not in scenario
        for text, is_wanted in warnings.items():
            is_logged = any(text in line for _, line in self.lines)
            self.check(is_logged == is_wanted, f"the log has {self.lines}, want {text!r} in it: {is_wanted}")


class Conformance(unittest.TestCase):
    def test_scenarios(self) -> None:
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)

        for scenario in SUITE["scenarios"] + LIST_SUITE["scenarios"] + PYTHON_SCENARIOS:
            if not missing_feature(scenario):
                with self.subTest(scenario["name"]):
                    played = {**scenario, "requests": REQUEST_OVERRIDES.get(scenario["name"], scenario["requests"])}
                    problems = Player(played, Path(directory.name) / "key").play()
                    self.assertFalse(problems[:5])

    def test_lists_of_urls(self) -> None:
        for case in LIST_SUITE["lists"] + PYTHON_LISTS:
            with self.subTest(case["text"]), mock.patch.dict(os.environ, LOCKS_URL=case["text"]):
                if "urls" in case:
                    self.assertEqual([f"{url.scheme}://{url.host}{url.path}" for url in read_urls()], case["urls"])
                    continue

                with self.assertRaises(RuntimeError) as raised:
                    read_urls()
                self.assertEqual(str(raised.exception), "LOCKS_URL: " + case["error"])
                self.assertIsNone(raised.exception.__context__, "the parser's error could quote a secret")

    def use_key_file(self) -> Path:
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        path = Path(directory.name) / "key"

        environment = mock.patch.dict(os.environ, LOCKS_KEY="", LOCKS_KEY_FILE=f'"{path}"')  # as an env file may leave it
        environment.start()
        self.addCleanup(environment.stop)
        return path

    def test_key_values(self) -> None:
        for case in KEY_FORMS["values"]:
            with self.subTest(case["name"]), mock.patch.dict(os.environ, LOCKS_KEY=case["text"]):
                self.assertEqual(Credential().read(), case["key"])

    def test_key_files(self) -> None:
        path = self.use_key_file()
        for case in KEY_FORMS["files"]:
            with self.subTest(case["name"]):
                path.write_text("sk-old")
                running = Credential()

                path.write_bytes(case["bytes"].encode("latin-1"))
                self.assertEqual(running.read(), case.get("key", "sk-old"))
                if "key" in case:
                    self.assertEqual(Credential().read(), case["key"])
                else:
                    self.assertRaisesRegex(RuntimeError, "LOCKS_KEY_FILE", Credential)

    def test_key_file_error_names_the_cause(self) -> None:
        path = self.use_key_file()
        self.assertRaisesRegex(RuntimeError, "^LOCKS_KEY_FILE can't be read: No such file or directory$", Credential)

        for content, cause in [("# nothing", "contains no key"), ("a\nb", "one line"), ("k" * (MAX_KEY_FILE + 1), "64 KiB")]:
            path.write_text(content)
            self.assertRaisesRegex(RuntimeError, cause, Credential)

    def test_guide_lists_unsupported_features(self) -> None:
        guide = (Path(__file__).parents[3] / "docs/python.md").read_text()
        for feature in {missing_feature(scenario) for scenario in SUITE["scenarios"]}:
            self.assertTrue(feature in guide, f"docs/python.md doesn't say that the client lacks {feature}")
