"""Cost against recall of MaxSim searches. Each vector is cut into four."""

from functools import cache

import numpy as np
from qdrant_client import grpc as api

from .data import HITS, Dataset, Matrix, normalized, rounded
from .life import EF_VALUES
from .phases import cost
from .rest import Json
from .scenario import Options, Steps, Turn
from .server import Server
from .workload import BATCH, PATH, create, send_queries

POINTS = 20_000
PIECES = 4
WARM_UP_PASSES = 10


def cut(vectors: Matrix) -> Matrix:
    return normalized(vectors.reshape(len(vectors), PIECES, -1))


@cache
def thresholds(data: Dataset) -> list[float]:
    """The score of each query's tenth best point, by brute force."""
    points = cut(data.vectors[:POINTS])
    return [np.partition(max_sim(points, query), -HITS)[-HITS] for query in cut(data.queries)]


def max_sim(points: Matrix, query: Matrix) -> Matrix:
    pairs = points.reshape(-1, query.shape[1]) @ query.T
    return np.asarray(pairs.reshape(-1, PIECES, PIECES).max(axis=1).sum(axis=1))


def multivectors(server: Server, data: Dataset, options: Options) -> Steps:
    points, queries = cut(data.vectors[:POINTS]), cut(data.queries)

    def upload() -> None:
        for first in range(0, len(points), BATCH):
            rows = enumerate(points[first : first + BATCH], first)
            batch = [{"id": row, "vector": list(map(rounded, point))} for row, point in rows]
            server.call("PUT", f"{PATH}/points?wait=true", {"points": batch})

    def with_beam(ef: int) -> list[Json]:
        vectors = ({"vectors": [{"data": row} for row in query.tolist()]} for query in queries)
        nearest = (api.Query(nearest={"multi_dense": vector}) for vector in vectors)
        return [{"query": query, "params": api.SearchParams(hnsw_ef=ef)} for query in nearest]

    server.start()
    vectors = {"size": points.shape[2], "multivector_config": {"comparator": "max_sim"}}
    create(server, data, **{"vectors": vectors} | options.settings)
    yield from cost(server, "load and index", upload)
    send_queries(server, with_beam(EF_VALUES[0]), WARM_UP_PASSES)
    for ef in EF_VALUES:
        yield Turn()
        searches = send_queries(server, with_beam(ef), 1)
        found = sum(
            int((max_sim(points[ids], query) >= threshold - 1e-4).sum())
            for ids, query, threshold in zip(
                searches.results, queries, thresholds(data), strict=True
            )
        )
        yield f"hnsw_ef {ef}: CPU ms", searches.cpu_ms_each
        yield f"hnsw_ef {ef}: recall", found / (HITS * len(queries))
