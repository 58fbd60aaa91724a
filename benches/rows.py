"""The results of a script, as the benchmark harness reads them.

- Standard output has nothing but rows, one JSON object a line.
- An id is stable and unique within a script. The harness puts the script's name before it.
- All figures of a row have its unit. The harness prints the ratio of the first to each other one.
"""

import json
from typing import Any

Details = dict[str, float]
Figure = dict[str, Any]


def rounded(number: float) -> float:
    return float(f"{number:.6g}")


def figure(name: str, *rounds: float, details: Details | None = None) -> Figure:
    """One number for each round. The name of a detail has its unit, unless that is the row's."""
    result: Figure = {"name": name, "rounds": [rounded(number) for number in rounds]}
    if details:
        result["details"] = [[label, rounded(number)] for label, number in details.items()]
    return result


def print_row(id_: str, title: str, unit: str, *figures: Figure) -> None:
    """The first figure is what is measured, named `node`. Floors, peers and variants follow."""
    row = {"id": id_, "title": title, "unit": unit, "figures": figures}
    print(json.dumps(row, allow_nan=False, separators=(",", ":")), flush=True)
