"""Delivers the life of each preset to one node, in several orders and with repeats.

    python3 -B tests/presets/run.py PROGRAM [PRESET...]
"""

import importlib
import sys
import unittest
from pathlib import Path
from urllib.parse import urlsplit

HERE = Path(__file__).resolve().parent
sys.path.append(str(HERE.parent.parent / "benches"))

from life import Life
from live_node import node

PRESETS = HERE.parent.parent / "crates/service/connector/presets"


def main() -> None:
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    # A new preset fails here until it has a life.
    for preset in sys.argv[2:] or sorted(path.stem for path in PRESETS.glob("*.toml")):
        importlib.import_module(f"life_of_{preset}")
    lives = Life.__subclasses__()
    suite = unittest.TestSuite(map(unittest.defaultTestLoader.loadTestsFromTestCase, lives))
    with node(sys.argv[1], True, "".join(life.configuration() for life in lives)) as (api, _):
        Life.address = urlsplit(api).netloc
        result = unittest.TextTestRunner().run(suite)
    sys.exit(not result.wasSuccessful())


if __name__ == "__main__":
    main()
