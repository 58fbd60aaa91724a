"""A cache of preferences that follows the feed of changes.

`Entries` decides what may be served, `Follower` applies the feed to it, and `PreferenceCache`
reads what is missing from the `Nodes`.
"""

from .preference_cache import PreferenceAnswer, PreferenceCache

__all__ = ["PreferenceAnswer", "PreferenceCache"]
