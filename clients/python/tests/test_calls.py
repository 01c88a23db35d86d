"""Tests the client over real loopback connections."""

from __future__ import annotations

import asyncio
import gc
import os
import socket
import sys
import threading
import time
import traceback
import unittest
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from datetime import timedelta
from decimal import Decimal
from http.server import BaseHTTPRequestHandler, HTTPServer
from typing import Any
from unittest import mock

import project_locks as locks
from project_locks import block, dialer
from project_locks.acquisition import Acquisition
from project_locks.clock import now, wall_offset
from project_locks.endpoint import Endpoint, Request
from project_locks.gateways import Gateways, current_of, log
from project_locks.job import Turn
from project_locks.lease import held_leases
from project_locks.response import MAX_BODY, Response


class GrantsEverything(BaseHTTPRequestHandler):
    bodies: list[bytes] = []
    status = 201

    def do_POST(self) -> None:
        self.bodies.append(self.rfile.read(int(self.headers["Content-Length"])))
        self.send_response_only(self.status)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(b'{"fencing_token": 7}')

    do_PATCH = do_POST

    def do_DELETE(self) -> None:
        self.send_response_only(204)
        self.end_headers()


class Unavailable(GrantsEverything):
    """Responds like a load balancer without a gateway."""

    status = 503


def acquire() -> locks.Lease:
    """Acquires a lock without starting its renewal thread, so that the test sends every request itself."""
    lease = locks.Lease("import", 30)
    Acquisition(lease, 60).run()
    return lease


def send_once(lease: locks.Lease, method: str, timeout: float) -> Response:
    return lease.gateways.send(lambda: lease.request(method, {}, timeout))


class WithServer(unittest.TestCase):
    def setUp(self) -> None:
        self.live = self.serve(GrantsEverything)
        self.patch(mock.patch.dict(os.environ, LOCKS_URL="http://gateway.test", LOCKS_KEY="sk-key"))
        self.resolve_to(self.live)

    def serve(self, handler: type[BaseHTTPRequestHandler]) -> socket.socket:
        server = HTTPServer(("127.0.0.1", 0), handler)
        threading.Thread(target=server.serve_forever, args=[0.01]).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return server.socket

    def refusing(self) -> socket.socket:
        unused = socket.socket()
        self.addCleanup(unused.close)
        unused.bind(("127.0.0.1", 0))
        return unused

    def patch(self, patcher: Any) -> None:
        patcher.start()
        self.addCleanup(patcher.stop)

    def resolve_to(self, *listeners: socket.socket) -> None:
        addresses = [(socket.AF_INET, socket.SOCK_STREAM, 0, "", listener.getsockname()) for listener in listeners]
        self.patch(mock.patch("socket.getaddrinfo", return_value=addresses))


class Calls(WithServer):
    def test_invalid_json_is_a_permanent_error_unless_possibly_truncated(self) -> None:
        class Raw(BaseHTTPRequestHandler):
            rest = b""

            def do_POST(self) -> None:
                self.rfile.read(int(self.headers["Content-Length"]))
                self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Type: application/json\r\n" + self.rest)

            do_DELETE = GrantsEverything.do_DELETE

        self.resolve_to(self.serve(Raw))
        for rest, error in [
            (b"Content-Length: 0\r\n\r\n", RuntimeError),
            (b"Transfer-Encoding: chunked\r\n\r\n2\r\nOK\r\n0\r\n\r\n", RuntimeError),
            (b"\r\nOK", RuntimeError),
            (b"\r\n{" + b" " * (MAX_BODY - 1), RuntimeError),
            (b"Content-Length: 20\r\n\r\n", locks.NotAcquired),
            (b"Content-Length: 20\r\n\r\n{", locks.NotAcquired),
            (b"Transfer-Encoding: chunked\r\n\r\n1\r\n{\r\n", locks.NotAcquired),
            (b"\r\n{", locks.NotAcquired),
        ]:
            Raw.rest = rest
            with self.subTest(rest[:60]), self.assertLogs("locks"):
                self.assertRaises(error, locks.hold("import", wait=0).__enter__)

    def test_durations_must_be_numbers(self) -> None:
        not_numbers: list[Any] = ["30", timedelta(seconds=30)]
        calls: list[tuple[str, list[Any], Callable[[Any], object]]] = [
            ("ttl", [*not_numbers, None], lambda value: locks.hold("import", ttl=value)),
            ("wait", [*not_numbers, None], lambda value: locks.hold("import", wait=value)),
            ("interval", [*not_numbers, None], lambda value: locks.every("job", value, print)),
            ("overdue", not_numbers, lambda value: locks.every("job", 60, print, overdue=value)),
            ("ttl", not_numbers, lambda value: locks.every("job", 60, print, ttl=value)),
            ("ttl", [*not_numbers, None], lambda value: locks.Lease("import", value)),
        ]
        for row, (name, values, call) in enumerate(calls):
            for value in values:
                with self.subTest(row=row, value=value), self.assertRaisesRegex(TypeError, f": {name} has to be a number"):
                    call(value)

    def test_durations_can_be_any_kind_of_number(self) -> None:
        cases: list[dict[str, Any]] = [{"wait": False}, {"wait": 0}, {"wait": -1}, {"ttl": Decimal(60)}]
        for arguments in cases:
            with self.subTest(arguments), locks.hold("import", **arguments) as lease:
                lease.check()

    def test_reusing_a_context_manager_says_to_call_hold_again(self) -> None:
        lock = locks.hold("import")
        with lock as lease:
            self.assertRaisesRegex(RuntimeError, "call hold again", lock.__enter__)
            lease.check()
        self.assertRaisesRegex(RuntimeError, "call hold again", lock.__enter__)

    def test_threads_share_one_renewal_after_a_clock_jump(self) -> None:
        threads = 16
        started = threading.Barrier(threads)
        methods = []

        def send(_: Endpoint, request: Request) -> Response:
            methods.append(request.method)
            time.sleep(0.2)  # the network's latency
            return Response(200, "", {"fencing_token": 7}, ok=True)

        def check(_: int) -> None:
            started.wait()
            lease.check()

        self.patch(mock.patch.object(Endpoint, "send", send))
        with locks.hold("import", ttl=300) as lease, ThreadPoolExecutor(threads) as pool:
            self.patch(mock.patch("project_locks.lease.wall_offset", return_value=wall_offset() + 2))
            list(pool.map(check, range(threads)))
        self.assertIn(methods.count("PATCH"), range(1, threads // 2), f"renewals after {threads} threads called check()")

    def assert_held_after_collection(self, enter: Callable[[], object]) -> None:
        """Checks that a block which `enter` enters and discards keeps its lock, with one warning."""
        with self.assertLogs("locks") as logs:
            enter()
            gc.collect()
        self.addCleanup(lambda: block.open_blocks.pop().__exit__(None, None, None))

        self.assertEqual([lease.left() > 0 for lease in held_leases], [True], "whether each lease is still held")
        self.assertEqual(len(logs.output), 1, logs.output)
        self.assertIn("import: the block was discarded without being exited", logs.output[0])

    def test_discarded_block_keeps_its_lock(self) -> None:
        self.assert_held_after_collection(lambda: locks.hold("import").__enter__())

    def test_exit_stack_in_a_discarded_cycle_keeps_its_lock(self) -> None:
        def enter() -> None:
            cycle: list[Any] = [ExitStack()]
            cycle.append(cycle)
            cycle[0].enter_context(locks.hold("import"))

        self.assert_held_after_collection(enter)

    def test_exited_or_unused_block_is_collected_silently(self) -> None:
        with mock.patch.object(log, "warning") as warning:
            locks.hold("import")
            with locks.hold("import"):
                pass
            gc.collect()
        warning.assert_not_called()

    def test_canceled_task_keeps_the_lock_that_its_thread_acquires(self) -> None:
        asked, may_grant = threading.Event(), threading.Event()

        def send(_: Endpoint, request: Request) -> Response:
            asked.set()
            may_grant.wait()
            return Response(201, "", {"fencing_token": 7}, ok=True)

        async def enter() -> None:
            await asyncio.to_thread(locks.hold("import", ttl=300).__enter__)

        async def cancel_while_waiting() -> None:
            task = asyncio.create_task(enter())
            await asyncio.to_thread(asked.wait)
            task.cancel()
            await asyncio.wait([task])
            may_grant.set()

        self.patch(mock.patch.object(Endpoint, "send", send))
        self.assert_held_after_collection(lambda: asyncio.run(cancel_while_waiting()))  # run() waits for the thread

    def test_ttl_may_be_a_whole_float(self) -> None:
        with locks.hold("import", ttl=30.0):
            self.assertEqual(GrantsEverything.bodies[-1], b'{"ttl_seconds": 30}')

    def test_renewal_refused_after_a_job_report_logs_no_lost_lock(self) -> None:
        def send(_: Endpoint, request: Request) -> Response:
            if request.method == "PATCH":
                return Response(409, "stop the work", {"code": "lock_ownership_lost"}, method="PATCH")
            if renews_during_report:
                turn.lease.renew()
            return Response(204, "", ok=True, recorded=True)

        self.patch(mock.patch.object(Endpoint, "send", send))
        for renews_during_report in (True, False):
            with self.subTest(renews_during_report=renews_during_report), mock.patch.object(log, "warning") as warning:
                turn = Turn(locks.Lease("import", 30), interval=3600, overdue=0)
                turn.note_result("succeeded", {})
                turn.report_success()
                turn.lease.renew()
                warning.assert_not_called()

        with self.assertLogs("locks"):  # without a report, the loss is real
            locks.Lease("import", 30).renew()

    def test_interrupted_wait_logs_no_lost_lock(self) -> None:
        refusal = Response(409, "stop the work", {"code": "lock_ownership_lost"}, method="DELETE")
        self.patch(mock.patch.object(Endpoint, "send", side_effect=[SystemExit, refusal]))
        with mock.patch.object(log, "warning") as warning, mock.patch("time.sleep"), self.assertRaises(SystemExit):
            acquire()
        warning.assert_not_called()

    def test_interrupted_request_keeps_the_key_out_of_local_variables(self) -> None:
        self.patch(mock.patch.object(Response, "read", side_effect=SystemExit))
        try:
            Gateways("import").send(lambda: Request("DELETE", {}, 5))
        except SystemExit as error:  # assertRaises would clear the frames
            report = traceback.TracebackException.from_exception(error, capture_locals=True)
        self.assertNotIn("sk-key", "".join(report.format()))

    def test_lock_lost_error_includes_the_request_id(self) -> None:
        lease = acquire()

        lost = Response(409, "lost", {"code": "lock_ownership_lost"}, request_id="r1")
        self.patch(mock.patch.object(Endpoint, "send", return_value=lost))
        with self.assertLogs("locks"), self.assertRaises(locks.LockLost) as raised:
            lease.renew()
            lease.check()
        self.assertEqual((str(raised.exception), raised.exception.args), ("import (request r1)", ("import",)))


class FailingLookups(WithServer):
    def break_dns(self, code: int = socket.EAI_AGAIN) -> None:
        self.patch(mock.patch("socket.getaddrinfo", side_effect=socket.gaierror(code, "no address")))

    def test_renewal_and_release_use_the_last_address(self) -> None:
        for code in (socket.EAI_AGAIN, socket.EAI_NONAME):
            self.resolve_to(self.live)
            lease = acquire()

            self.break_dns(code)
            statuses = [send_once(lease, method, 60).status for method in ("PATCH", "PATCH", "DELETE", "POST")]
            self.assertEqual(statuses, [201, 201, 204, 0], "two renewals, a release and an acquire")

    def test_last_address_is_not_used_while_the_name_resolves(self) -> None:
        lease = acquire()

        self.resolve_to(self.refusing())
        self.assertIn("refused", send_once(lease, "PATCH", 60).error)

    def test_address_of_a_non_gateway_is_not_remembered(self) -> None:
        lease = acquire()

        self.resolve_to(self.serve(Unavailable))
        self.assertEqual(send_once(lease, "PATCH", 60).status, 503)
        self.break_dns()
        self.assertEqual(send_once(lease, "PATCH", 60).status, 201)

    def test_slow_lookup_is_not_repeated_and_its_result_is_used_once(self) -> None:
        lease = acquire()
        moved = [(socket.AF_INET, self.serve(Unavailable).getsockname())]
        may_end = threading.Event()
        look_up = mock.Mock(side_effect=lambda *_: may_end.wait() and moved)

        with mock.patch("project_locks.dialer.look_up", look_up):
            for _ in range(3):
                send_once(lease, "PATCH", 0.05)
            may_end.set()
            self.assertEqual(send_once(lease, "PATCH", 60).status, 503, "the retry uses the address from the slow lookup")
            self.assertEqual(look_up.call_count, 1)
        self.assertEqual(send_once(lease, "PATCH", 60).status, 201, "the next renewal looks the name up again")

    def test_release_works_if_no_thread_can_start(self) -> None:
        lease = acquire()

        self.patch(mock.patch("threading.Thread.start", side_effect=RuntimeError("can't start new thread")))
        self.assertEqual(send_once(lease, "DELETE", 60).status, 204)

    def test_tls_verifies_the_hostname_when_using_the_last_address(self) -> None:
        context = mock.Mock(**{"wrap_socket.side_effect": lambda plain, server_hostname: plain})
        self.patch(mock.patch("project_locks.endpoint.tls_context", return_value=context))
        self.patch(mock.patch.dict(os.environ, LOCKS_URL="https://gateway.test"))
        lease = acquire()

        self.break_dns()
        context.reset_mock()
        self.assertTrue(send_once(lease, "PATCH", 60).ok)
        context.wrap_socket.assert_called_once_with(mock.ANY, server_hostname="gateway.test")


class SeveralGateways(WithServer):
    """The conformance suite covers the rest, without real connections."""

    def setUp(self) -> None:
        super().setUp()
        self.patch(mock.patch.dict(os.environ, LOCKS_URL="http://failing.test,http://gateway.test"))
        current_of.cache_clear()

    def resolve_first_with(self, look_up: Callable[[], object]) -> None:
        live = [(socket.AF_INET, self.live.getsockname())]
        self.patch(mock.patch("project_locks.dialer.look_up", lambda host, _: look_up() if host == "failing.test" else live))

    def test_later_calls_start_with_the_gateway_that_answered(self) -> None:
        look_up = mock.Mock(side_effect=socket.gaierror(socket.EAI_NONAME, "no address"))
        self.resolve_first_with(look_up)

        with self.assertLogs("locks") as logs:
            acquire()
            acquire()
        self.assertEqual(look_up.call_count, 1)
        self.assertEqual(len(logs.output), 1, logs.output)
        self.assertRegex(logs.output[0], "changed to the gateway gateway.test: failing.test: .*no address")

    def test_stalled_lookup_leaves_time_for_the_next_gateway(self) -> None:
        may_end = threading.Event()
        self.addCleanup(may_end.set)
        self.resolve_first_with(lambda: may_end.wait() and [])
        self.patch(mock.patch("project_locks.gateways.CHANGE_AFTER", 0.05))

        with self.assertLogs("locks") as logs:
            response = Gateways("import").send(lambda: Request("POST", {}, 3600, "{}", wait=3000))
        self.assertTrue(response.ok, response)
        self.assertIn("failing.test: the DNS lookup timed out", logs.output[0])

    def test_renewal_leaves_a_frozen_gateway_if_no_thread_can_start(self) -> None:
        frozen = self.refusing()
        frozen.listen()
        self.resolve_first_with(lambda: [(socket.AF_INET, frozen.getsockname())])
        self.patch(mock.patch("project_locks.gateways.CHANGE_AFTER", 0.05))
        self.patch(mock.patch("threading.Thread.start", side_effect=RuntimeError("can't start new thread")))
        lease = locks.Lease("import", 30)
        lease.ends_at = now() + 5  # less than a renewal's usual timeout

        with self.assertLogs("locks"):
            lease.renew(lease.send_overlapping)
        self.assertGreater(lease.left(), 5)

    def test_blocked_log_does_not_delay_a_renewal(self) -> None:
        self.resolve_first_with(mock.Mock(side_effect=socket.gaierror(socket.EAI_AGAIN, "no address")))
        may_end = threading.Event()
        self.addCleanup(may_end.set)
        self.patch(mock.patch.object(log, "warning", lambda *_: may_end.wait()))

        self.assertTrue(send_once(locks.Lease("import", 30), "PATCH", 60).ok)


@unittest.skipUnless(sys.platform == "linux", "only Linux drops packets for a listener with a backlog of 0")
class Addresses(WithServer):
    def dropping(self) -> socket.socket:
        """Returns a listener whose backlog is full."""
        listener = self.refusing()
        listener.listen(0)
        self.refusing().connect(listener.getsockname())
        return listener

    def connect(self, timeout: float) -> socket.socket:
        return dialer.connect(dialer.look_up("gateway.test", 80), timeout)

    def test_earlier_attempt_continues_after_the_next_one_starts(self) -> None:
        slow = self.dropping()
        self.resolve_to(slow, self.dropping())
        threading.Timer(0.6, lambda: slow.accept()[0].close()).start()  # the retransmitted SYN then gets through

        with self.connect(60) as connection:
            self.assertEqual((connection.getpeername(), connection.gettimeout()), (slow.getsockname(), 60))

    def test_fails_if_no_address_works(self) -> None:
        self.resolve_to(self.refusing(), self.refusing())
        self.assertRaises(ConnectionRefusedError, self.connect, 60)

        self.resolve_to(self.dropping(), self.dropping())
        self.assertRaises(socket.timeout, self.connect, 0.05)

    def test_lookup_alternates_address_families(self) -> None:
        found = [(family, 0, 0, "", (name, 80)) for family, name in [(6, "a"), (6, "b"), (6, "c"), (4, "d")]]
        self.patch(mock.patch("socket.getaddrinfo", return_value=found))
        self.assertEqual([address[0] for _, address in dialer.look_up("gateway.test", 80)], ["a", "d", "b", "c"])
