"""Holds a lock with the Python client. All lookups go to the test's name server."""

from __future__ import annotations

import os
import select
import socket
import sys
from typing import Any

from project_locks import LockLost, hold


def getaddrinfo(host: str, port: int, *_: object) -> list[Any]:
    with socket.socket() as name_server:
        name_server.connect(("127.0.0.1", int(os.environ["NAMES_PORT"])))
        addresses = name_server.recv(1024, socket.MSG_WAITALL).decode().split()

    if not addresses:
        raise socket.gaierror(socket.EAI_NONAME, "Name or service not known")
    return [(socket.AF_INET, socket.SOCK_STREAM, 0, "", (address, port)) for address in addresses]


socket.getaddrinfo = getaddrinfo

with hold(os.environ["LOCK"], ttl=int(os.environ["TTL"]), wait=10) as lease:
    print("holding")
    try:
        while not select.select([sys.stdin], [], [], 0.5)[0]:
            lease.check()
    except LockLost:
        print("lost")
        raise
