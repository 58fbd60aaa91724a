"""The paths of the HTTP API."""

from urllib.parse import quote


def path_of(*parts: str) -> str:
    """A path below `/v1`. A part that consists of dots could lead to another route."""
    if any(part in ("", ".", "..") for part in parts):
        raise ValueError("a key, name, topic or purpose is empty or consists of dots")
    return "/".join(["/v1", *(quote(part, safe="") for part in parts)])
