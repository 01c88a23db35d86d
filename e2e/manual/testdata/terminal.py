"""Runs a command in a terminal of 100 columns, and copies what it prints to stdout."""

import contextlib
import fcntl
import os
import struct
import subprocess
import sys
import termios

ROWS: int = 40
COLUMNS: int = 100


def main(command: list[str]) -> int:
    screen, terminal = os.openpty()
    fcntl.ioctl(terminal, termios.TIOCSWINSZ, struct.pack("HHHH", ROWS, COLUMNS, 0, 0))
    process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=terminal, stderr=terminal)
    os.close(terminal)

    with contextlib.suppress(OSError):  # Linux reports the end of a terminal's output as EIO.
        while output := os.read(screen, 4096):
            sys.stdout.buffer.write(output)
    return process.wait()


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
