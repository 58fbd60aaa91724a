"""The tables of an export in DuckDB."""

import json
from datetime import datetime
from pathlib import Path

import duckdb
from node import Json
from shop import Shop


def load_tables(
    shop: Shop, lines: list[Json], now: datetime, zone: str, script: str
) -> duckdb.DuckDBPyConnection:
    """A database with the tables of `story.sql` and of a further script."""
    export = shop.folder / "export.ndjson"
    export.write_text("\n".join(map(json.dumps, lines)))
    sql = duckdb.connect(config={"threads": 1})
    sql.execute(f"CREATE MACRO clock() AS {int(now.timestamp()) * 1_000}")
    sql.execute(f"SET TimeZone = '{zone}'")
    [(today,)] = sql.execute("SELECT to_timestamp(clock() / 1000)::DATE").fetchall()
    sql.execute(f"CREATE MACRO today() AS DATE '{today}'")
    sql.execute(
        """CREATE TABLE touchpoints AS
        SELECT one.name touchpoint, unnest(one.events) AS event FROM (SELECT unnest(from_json(
            ?, '[{"name": "TEXT", "events": ["TEXT"]}]')) one)""",
        [json.dumps(shop.ok("GET /v1/experience")["settings"]["touchpoint"])],
    )
    sql.execute("CREATE TABLE lines AS FROM read_ndjson_objects(?)", [str(export)])
    for name in ["story.sql", script]:
        sql.execute(Path(__file__).with_name(name).read_text())
    return sql
