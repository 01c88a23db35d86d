"""Reads the gateways' URLs and the key from the environment. Errors never quote a value, since it may be a secret."""

from __future__ import annotations

import os
import re
from dataclasses import dataclass
from urllib.parse import urlsplit

DEFAULT_PORTS = {"http": 80, "https": 443}
MAX_KEY_FILE = 64 << 10  # bytes


@dataclass(frozen=True)
class URL:
    """A gateway's URL, normalized so that two spellings of it are equal."""

    scheme: str
    host: str  # with the port, unless it's the default
    path: str  # without a trailing slash


def read_urls() -> tuple[URL, ...]:
    """Returns the distinct URLs in LOCKS_URL, in order."""
    entries = [unquote(entry) for entry in clean(os.environ.get("LOCKS_URL", "")).split(",")]
    entries = [entry for entry in entries if entry] or [""]
    if any(re.search(r"[\s;]https?://", entry, re.IGNORECASE) for entry in entries):
        raise invalid_url("separate several URLs with commas")

    urls: list[URL] = []
    for number, entry in enumerate(entries, 1):
        name = f"entry {number} of {len(entries)}" if len(entries) > 1 else "it"
        url = parse_url(entry)
        if not url:
            raise invalid_url(f"{name} has to look like https://api.example.com")
        if urls and url.scheme != urls[0].scheme:
            raise invalid_url(f"{name} uses {url.scheme}, but entry 1 uses {urls[0].scheme}: "
                              "use the same scheme for all, or a change of gateway could expose the key")
        urls.append(url)
    return tuple(dict.fromkeys(urls))


def clean(text: str) -> str:
    """Removes what editors and env files leave around a setting: a byte order mark, comments, spaces and quotes."""
    return unquote(re.sub(r"(^|\s)#[^\r\n]*", "", text.lstrip("\ufeff")))


def unquote(text: str) -> str:
    return text.strip().strip("\"'").strip()


def parse_url(text: str) -> URL | None:
    """Returns None for a URL that can never work. Sending a request to it would look like an outage."""
    try:
        url = urlsplit(text)
        port = url.port
        hostname = (url.hostname or "").encode("idna").decode()
    except ValueError:
        return None

    has_host = re.fullmatch(r"[\w.:%-]+", hostname) and port != 0 and "@" not in url.netloc
    if url.scheme not in DEFAULT_PORTS or not has_host or not re.fullmatch(r"[!-~]*", url.path):
        return None

    host = f"[{hostname}]" if ":" in hostname else hostname
    if port and port != DEFAULT_PORTS[url.scheme]:
        host += f":{port}"
    return URL(url.scheme, host, url.path.rstrip("/"))


def invalid_url(problem: str) -> RuntimeError:
    return RuntimeError(f"LOCKS_URL: invalid gateway URL: {problem}")


class Credential:
    """The API key, which may be replaced while a lock is held."""

    def __init__(self) -> None:
        self.last = ""
        self.problem = ""  # why the key couldn't be read
        if not self.read():
            raise RuntimeError(self.problem)

    def read(self) -> str:
        """Returns the key, falling back to the last valid one while the key file is being replaced."""
        try:
            self.last = read_key()
        except ValueError as error:  # keep only the message: error trackers would upload the traceback's local variables
            self.problem = str(error)
        return self.last


def read_key() -> str:
    """Returns the key from the environment. If there is none, it raises a ValueError that quotes no values."""
    if key := clean(os.environ.get("LOCKS_KEY", "")):
        return parse_key(key, "LOCKS_KEY")
    if path := clean(os.environ.get("LOCKS_KEY_FILE", "")):
        return parse_key(clean(read_key_file(path)), "LOCKS_KEY_FILE")
    raise ValueError("there is no key: set LOCKS_KEY, or LOCKS_KEY_FILE to a file that contains the key")


def read_key_file(path: str) -> str:
    try:
        with open(path, "rb") as file:
            data = file.read(MAX_KEY_FILE + 1)
    except OSError as error:  # its own message quotes the path, which may be a misplaced key
        raise ValueError(f"LOCKS_KEY_FILE can't be read: {error.strerror}") from None
    if len(data) > MAX_KEY_FILE:
        raise ValueError("LOCKS_KEY_FILE is larger than 64 KiB: it has to contain only the key")

    # Windows PowerShell writes UTF-16. Keys are ASCII, so it's enough to drop the byte order mark and the zero bytes.
    return re.sub(b"\xff\xfe|\xfe\xff|\0", b"", data).decode(errors="replace")


def parse_key(text: str, source: str) -> str:
    key = re.sub(r"^Bearer +", "", text, flags=re.IGNORECASE)
    if not key:
        raise ValueError(f"{source} contains no key")
    if not re.fullmatch(r"[!-~]+", key):  # validate here: http.client's error would quote the key
        raise ValueError(f"{source} has to contain only the key: one line of ASCII characters without spaces, like sk-eyJhbGci")
    return key
