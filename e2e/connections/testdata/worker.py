"""Holds a lock with the Python client. All lookups go to the test's name server."""

from __future__ import annotations

import os
import select
import socket
import sys
from typing import Any

from project_locks import Lease, LockLost, every, hold


def getaddrinfo(host: str, port: int, *_: object) -> list[Any]:
    if host[0].isdigit():  # an IP address needs no lookup
        return [(socket.AF_INET, socket.SOCK_STREAM, 0, "", (host, port))]

    with socket.socket() as name_server:
        name_server.connect(("127.0.0.1", int(os.environ["NAMES_PORT"])))
        addresses = name_server.recv(1024, socket.MSG_WAITALL).decode().split()

    if not addresses:
        raise socket.gaierror(socket.EAI_NONAME, "Name or service not known")
    return [(socket.AF_INET, socket.SOCK_STREAM, 0, "", (address, port)) for address in addresses]


def work(lease: Lease) -> None:
    print("holding")
    try:
        while not select.select([sys.stdin], [], [], 0.5)[0]:
            lease.check()
    except LockLost:
        print("lost")
        raise


socket.getaddrinfo = getaddrinfo

if os.environ["VARIANT"] == "job":
    every(os.environ["LOCK"], 3600, work, ttl=int(os.environ["TTL"]))
else:
    with hold(os.environ["LOCK"], ttl=int(os.environ["TTL"]), wait=int(os.environ["WAIT"])) as held:
        work(held)
