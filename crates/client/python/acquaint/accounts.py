"""The calls of the client for accounts."""

from __future__ import annotations

from typing import Any, Callable, cast

from . import models
from .experience import Parameter
from .paths import path_of


class AccountCalls:
    """A part of `Client`. Both reads take `limit`, `page`, `after` and `purpose`."""

    _request: Callable[..., Any]

    def accounts(self, q: str | None = None, **query: Parameter) -> models.AccountsBody:
        """A page of the accounts with the words `q`, or of a `kind` such as `household`.

        A filtered page can be empty and still have a `next`.
        """
        return cast(models.AccountsBody, self._request("GET", "/v1/accounts", {"q": q, **query}))

    def account(self, id: str, **query: Parameter) -> models.AccountBody:
        """An account with a page of its members; with `open=True`, those with an open matter."""
        return cast(models.AccountBody, self._request("GET", path_of("accounts", id), query))
