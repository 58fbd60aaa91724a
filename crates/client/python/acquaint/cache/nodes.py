"""The nodes of a cache. It stays with one until that fails."""

from __future__ import annotations

from collections.abc import Iterable

from ..client import Client
from ..error import AcquaintError

# Seconds after which a request leaves a node that hangs.
TIMEOUT = 3.0


class Nodes:
    """Clients that make one short attempt, because the next node is the retry."""

    def __init__(self, clients: Iterable[Client]) -> None:
        self.clients = [client._copy(TIMEOUT, 0) for client in clients]
        self.current = 0

    def leave(self, node: int) -> None:
        """Moves on from a node. Several requests that fail there together move on once."""
        if self.current == node:
            self.current = (node + 1) % len(self.clients)

    def close(self) -> None:
        """Closes the idle connections."""
        for client in self.clients:
            client.close()


def as_failure(error: Exception) -> AcquaintError:
    """The error of a request. A proxy can respond with the status 200 and any body."""
    if isinstance(error, AcquaintError):
        return error
    failure = AcquaintError(0, "invalid_response", f"cannot read the response: {error!r}")
    failure.__cause__ = error
    return failure
