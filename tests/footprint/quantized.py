"""The recall of quantized searches, by the number of shards and the limit."""

from collections.abc import Callable
from typing import Any, NamedTuple

from .catalog import match, select
from .data import Dataset, rounded
from .rest import Json
from .scenario import Options, Steps
from .server import Server
from .workload import PATH, await_index, create, index_field, upload

POINTS = 24_000
SHARD_COUNTS = {"1x1": 1, "3x1": 3, "12x1": 12}

# All kinds of quantization share one encoding, so one kind stands for each of its widths.
WIDTHS: dict[str, Json] = {
    "8 bits": {"scalar": {"type": "int8"}},
    "4 bits": {"product": {"compression": "x8"}},
    "2 bits": {"binary": {"encoding": "two_bits"}},
    "1 bit": {"binary": {}},
}


class Search(NamedTuple):
    """`body` takes a query's vector, its number and the search parameters."""

    queries: int
    body: Callable[[list[float], int, Json], Json]


def top(limit: int, queries: int = 50, quantization: Json | None = None, **fields: Any) -> Search:
    own = {"quantization": quantization}
    return Search(queries, lambda v, _, p: {"query": v, "limit": limit, "params": own | p} | fields)


def prefetched(vector: list[float], _: int, params: Json) -> Json:
    return {"prefetch": {"query": vector, "limit": 100, "params": params}, "query": vector}


def recommended(vector: list[float], number: int, params: Json) -> Json:
    return {"query": {"recommend": {"positive": [vector, number]}}, "limit": 100, "params": params}


SEARCHES = {
    "top 10": top(10, queries=300),
    "top 100": top(100, queries=100),
    "top 1,000": top(1_000, queries=20),
    "top 100 of a third": top(100, filter=match("third", value=0)),
    "top 100, oversampling 2": top(100, quantization={"oversampling": 2, "rescore": True}),
    "top 100, not rescored": top(100, quantization={"rescore": False}),
    "top 10 of 100 prefetched": Search(50, prefetched),
    "100 recommended": Search(50, recommended),
}


def quantized(server: Server, data: Dataset, options: Options) -> Steps:
    points = options.points or POINTS
    vectors = data.vectors[:: max(1, len(data.vectors) // points)][:points]
    sample = Dataset(vectors, data.queries)
    server.start()
    for layout in select(options.only, SHARD_COUNTS):
        load(server, sample, SHARD_COUNTS[layout], options)
        yield from compare_with_exact(server, sample, layout, options)
        server.call("DELETE", PATH)


def load(server: Server, data: Dataset, shards: int, options: Options) -> None:
    def fill(point: Any, row: int) -> None:
        point.payload["third"].integer_value = row % 3

    unindexed = {"shard_number": shards, "optimizers_config": {"indexing_threshold": 0}}
    create(server, data, **unindexed | options.settings)
    index_field(server, "third", "integer")
    upload(server, data, fill=fill)
    # Only indexed segments are quantized, and by default a small shard gets no index.
    server.call("PATCH", PATH, {"optimizers_config": {"indexing_threshold": 10}})
    await_index(server, green_seconds=options.scaled(5))


def compare_with_exact(server: Server, data: Dataset, layout: str, options: Options) -> Steps:
    def find(search: Search, **params: object) -> list[set[int]]:
        queries = data.queries[: options.repeats(search.queries)]
        bodies = [search.body(rounded(query), n, params) for n, query in enumerate(queries)]
        results = server.call("POST", f"{PATH}/points/query/batch", {"searches": bodies})
        return [{point["id"] for point in result["points"]} for result in results]

    exact = {name: find(search, exact=True) for name, search in SEARCHES.items()}
    for width, config in WIDTHS.items():
        server.call("PATCH", PATH, {"quantization_config": config})
        await_index(server, green_seconds=options.scaled(3))
        for name, search in SEARCHES.items():
            found = sum(len(a & b) for a, b in zip(find(search), exact[name], strict=True))
            yield f"{layout}, {width}, {name}: recall", found / sum(map(len, exact[name]))
