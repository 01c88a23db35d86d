"""Reads the gateways' URLs and the key from the environment. Errors never quote a value, since it may be a secret."""

from __future__ import annotations

import os
import re
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import urlsplit

DEFAULT_PORTS = {"http": 80, "https": 443}


@dataclass(frozen=True)
class URL:
    """A gateway's URL, normalized so that two spellings of it are equal."""

    scheme: str
    host: str  # with the port, unless it's the default
    path: str  # without a trailing slash


def read_urls() -> tuple[URL, ...]:
    """Returns the distinct URLs in LOCKS_URL, in order."""
    text = re.sub(r"(^|\s)#.*", "", os.environ.get("LOCKS_URL", "").lstrip("\ufeff"))  # env files can leave comments
    entries = [entry.strip().strip("\"'").strip() for entry in text.split(",")]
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
        if not self.read():
            raise RuntimeError("there is no valid key: set LOCKS_KEY, or LOCKS_KEY_FILE to a file that has only the key")

    def read(self) -> str:
        """Returns the key, falling back to the last valid one while the key file is being replaced."""
        try:
            key = os.environ.get("LOCKS_KEY") or Path(os.environ["LOCKS_KEY_FILE"]).read_text()
        except (KeyError, OSError, UnicodeError):
            key = ""

        if re.fullmatch(r"[!-~]+", key.strip()):  # validate here: http.client's error would quote the key
            self.last = key.strip()
        return self.last
