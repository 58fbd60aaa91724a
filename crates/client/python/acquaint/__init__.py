"""The client of Acquaint, the customer profile store."""

from .cache import PreferenceAnswer, PreferenceCache
from .client import AcquaintError, Client
from .values import parse_time

__all__ = ["AcquaintError", "Client", "PreferenceAnswer", "PreferenceCache", "parse_time"]
