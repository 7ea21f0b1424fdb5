"""What a broad condition or `order_by` adds to the cost of a read with a narrow filter."""

import random
from collections.abc import Iterator
from contextlib import closing
from datetime import UTC, datetime
from statistics import median
from typing import Any

from .data import Dataset
from .rest import Connection, Json, Request
from .scenario import Options, Steps
from .server import Server
from .workload import PATH, REQUEST_TIMEOUT_SECONDS, await_index

POINTS = 300_000
BATCH = 5_000
WARM_UP_ROUNDS = 12
ROUNDS = 9
REQUESTS_PER_ROUND = 12

# The narrow fields, and the number of points that share a value.
NARROW = {"owner": 100, "team": 1_000}

INDEXES = {
    **dict.fromkeys([*NARROW, "half", "color", "code", "tags", "parts[].kind"], "keyword"),
    "sold": "bool",
    "price": "integer",
    "age": "integer",
    "visit": "integer",
    "created": "datetime",
    "place": "geo",
    "note": {"type": "text", "phrase_matching": True},
    "offers[].price": {"type": "integer", "nested": "offers"},
}


def match(key: str, **clause: Any) -> Json:
    return {"key": key, "match": clause}


def nested(key: str, condition: Json) -> Json:
    return {"nested": {"key": key, "filter": {"must": [condition]}}}


CHEAP = {"key": "price", "range": {"lt": 500_000}}
BROAD = {
    "keyword": match("half", value="even"),
    "any": match("color", any=[f"color {n}" for n in range(10)]),
    "except": match("code", **{"except": ["code 1"]}),
    "except, several values": match("tags", **{"except": ["tag 1"]}),
    "prefix": match("color", prefix="color 1"),
    "bool": match("sold", value=True),
    "range": CHEAP,
    "datetime": {"key": "created", "range": {"gte": "2022-01-01T00:00:00Z"}},
    "must_not keyword": {"must_not": [match("half", value="even")]},
    "must_not range": {"must_not": [CHEAP]},
    "should": {"should": [CHEAP, match("half", value="even"), {"key": "age", "range": {"lt": 9}}]},
    "text": match("note", text="good order"),
    "text_any": match("note", text_any="good poor"),
    "phrase": match("note", phrase="good order"),
    "geo": {"key": "place", "geo_radius": {"center": {"lat": 50, "lon": 10}, "radius": 300_000}},
    "is_empty": {"is_empty": {"key": "tags"}},
    "values_count": {"key": "tags", "values_count": {"gte": 1}},
    "nested": nested("parts", match("kind", value="kind 0")),
    "nested index": nested("offers", CHEAP),
    "unindexed": match("stock", value=0),
}


def payload(row: int, values: random.Random) -> Json:
    created = datetime.fromtimestamp(1_600_000_000 + values.randrange(10**8), UTC)
    return {key: str(row % (POINTS // size)) for key, size in NARROW.items()} | {
        "half": values.choice(["even", "odd"]),
        "color": f"color {values.randrange(20)}",
        "code": f"code {row}",
        "tags": [f"tag {n}" for n in values.sample(range(20), values.choice([0, 0, 1, 2]))],
        "sold": values.random() < 0.5,
        "price": values.randrange(10**6),
        "age": POINTS - row,
        # The points of a team are adjacent in this order, mostly far from its start.
        "visit": row % (POINTS // NARROW["team"]) * POINTS + row,
        "created": created.isoformat(),
        "place": {"lat": values.uniform(47, 55), "lon": values.uniform(6, 15)},
        "note": values.choice(["in good order", "in good shape", "in poor order"]),
        "parts": [{"kind": f"kind {values.randrange(3)}"} for _ in range(2)],
        "offers": [{"price": values.randrange(10**6)} for _ in range(2)],
        "stock": values.randrange(2),
    }


def point(row: int, values: random.Random) -> Json:
    vector = [values.random() for _ in range(4)]
    return {"id": row, "vector": vector, "payload": payload(row, values)}


def load(server: Server) -> None:
    """Uploads points whose vectors are so short that the filter dominates a search."""
    values = random.Random(1)
    settings = {"hnsw_config": {"m": 0}, "optimizers_config": {"indexing_threshold": 100}}
    server.call("PUT", PATH, {"vectors": {"size": 4, "distance": "Dot"}} | settings)
    for field, schema in INDEXES.items():
        server.call("PUT", f"{PATH}/index?wait=true", {"field_name": field, "field_schema": schema})
    for first in range(0, POINTS, BATCH):
        points = [point(row, values) for row in range(first, first + BATCH)]
        server.call("PUT", f"{PATH}/points?wait=true", {"points": points})
    await_index(server)


def variants(read: str) -> dict[str, tuple[list[Json], Json]]:
    """Returns the further conditions and parameters of each request."""
    found: dict[str, tuple[list[Json], Json]] = {"alone": ([], {})}
    found |= {name: ([condition], {}) for name, condition in BROAD.items()}
    if read == "scroll":
        for key in ("price", "created", "visit"):
            found[f"order_by {key}"] = ([], {"order_by": key})
        found["order_by created, range"] = ([CHEAP], {"order_by": "created"})
    return found


def compare(server: Server, read: str, key: str) -> Iterator[tuple[str, float]]:
    """Alternates all variants, so that a change of the machine's load affects them alike."""
    values = random.Random(2)
    query = {"query": [1, 1, 1, 1]} if read == "query" else {}

    def cpu_ms(conditions: list[Json], parameters: Json) -> float:
        began = server.cpu_seconds()
        for _ in range(REQUESTS_PER_ROUND):
            few = match(key, value=str(values.randrange(POINTS // NARROW[key])))
            body = {"filter": {"must": [*conditions, few]}} | query | parameters
            request = Request.of("POST", f"{PATH}/points/{read}", body)
            connection.send(request, REQUEST_TIMEOUT_SECONDS)
        return 1000 * (server.cpu_seconds() - began) / REQUESTS_PER_ROUND

    with closing(Connection(server.rest_port)) as connection:
        rounds = [
            {name: cpu_ms(*variant) for name, variant in variants(read).items()}
            for _ in range(WARM_UP_ROUNDS + ROUNDS)
        ][WARM_UP_ROUNDS:]
    alone, *others = rounds[0]
    label = f"{read} of {NARROW[key]}"
    yield f"{label}: CPU ms", median(costs[alone] for costs in rounds)
    for name in others:
        yield f"{label}, {name}: ratio", median(costs[name] / costs[alone] for costs in rounds)


def narrow(server: Server, _data: Dataset, _options: Options) -> Steps:
    server.start()
    load(server)
    for key in NARROW:
        for read in ("query", "count", "scroll"):
            yield from compare(server, read, key)
