"""Jobs other than a plain search: long texts, token vectors, other datatypes, tiny collections.

Figures are the server's CPU time without its JIT compilers. The vectors are derived from the data
set's, so they serve to compare costs, and say little about relevance.
"""

import gzip
import json
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from itertools import batched, cycle
from statistics import median
from typing import Any

import numpy as np
from qdrant_client import grpc as api
from qdrant_client import models
from qdrant_client.conversions.conversion import RestToGrpc

from .data import HITS, Dataset, Matrix, normalized, rounded
from .phases import await_quiet
from .rest import Json, Request
from .scenario import Options, Steps, Turn
from .server import Server
from .workload import (
    GREEN_SECONDS,
    NAME,
    PATH,
    REQUEST_TIMEOUT_SECONDS,
    await_index,
    connect,
    create,
    index_field,
    upload,
)

QUERIES = 40
WARM_UP_SECONDS = 8
ROUNDS = 3
ROUND_SECONDS = 1
SCROLL_PAGE = 500
VOCABULARY = 30_000
QUERY_PATH = f"{PATH}/points/query"

Call = Callable[[], object]


def work_seconds(server: Server) -> float:
    return server.cpu_seconds() - server.compiler_cpu_seconds()


def once(server: Server, options: Options, label: str, job: Call, name: str = NAME) -> Steps:
    """Measures a job together with the indexing that it causes."""
    yield Turn()
    await_quiet(server, options)
    before = work_seconds(server)
    job()
    await_index(server, name, options.scaled(GREEN_SECONDS) / 3)
    yield f"{label}: CPU s", work_seconds(server) - before


def repeatedly(server: Server, options: Options, label: str, calls: list[Call]) -> Steps:
    await_quiet(server, options)
    yield from in_rounds(server, options, label, calls)


def in_rounds(server: Server, options: Options, label: str, calls: list[Call]) -> Steps:
    """Measures one call, as the median of several rounds after a warm-up."""
    endless, rounds = cycle(calls), []
    for seconds in (WARM_UP_SECONDS, *[ROUND_SECONDS] * ROUNDS):
        yield Turn()
        before, end, count = work_seconds(server), time.monotonic() + options.scaled(seconds), 0
        while not count or time.monotonic() < end:
            next(endless)()
            count += 1
        rounds.append(1000 * (work_seconds(server) - before) / count)
    yield f"{label}: CPU ms", median(rounds[1:])


@contextmanager
def rest_sender(server: Server) -> Iterator[Callable[[Request], bytes]]:
    """Sends on one connection, and accepts gzip as Python's clients do."""
    with server.connection() as connection:
        connection.headers["Accept-Encoding"] = "gzip"
        yield partial(connection.send, timeout=REQUEST_TIMEOUT_SECONDS)


def searches(
    server: Server, options: Options, label: str, bodies: list[Json], scores: Matrix | None = None
) -> Steps:
    """Measures the queries over REST and gRPC. `scores` has each one's exact score by point id."""
    with rest_sender(server) as send, connect(server) as channel:
        requests = [Request.of("POST", QUERY_PATH, body) for body in bodies]
        yield from repeatedly(
            server, options, f"{label}, REST", [partial(send, each) for each in requests]
        )
        query = channel.unary_unary("/qdrant.Points/Query")
        messages = (
            RestToGrpc.convert_query_request(models.QueryRequest(**body), NAME) for body in bodies
        )
        calls: list[Call] = [partial(query, each.SerializeToString()) for each in messages]
        yield from repeatedly(server, options, f"{label}, gRPC", calls)
    if scores is not None:
        found = 0
        for body, exact in zip(bodies, scores, strict=True):
            ids = [hit["id"] for hit in server.call("POST", QUERY_PATH, body)["points"]]
            found += int((exact[ids] >= np.sort(exact)[-HITS]).sum())
        yield f"{label}: recall", found / (HITS * len(bodies))


def upserts(server: Server, vectors: list[Any], batch: int) -> Call:
    """Returns a job that stores the vectors over REST, numbered from 0."""
    points = ({"id": row, "vector": vector} for row, vector in enumerate(vectors))
    requests = [
        Request.of("PUT", f"{PATH}/points?wait=true", {"points": some})
        for some in batched(points, batch, strict=False)
    ]
    return lambda: [server.send(request) for request in requests]


def sample(data: Dataset, options: Options, points: int) -> Matrix:
    """Returns that many of the data set's vectors, or `--points`, with noisy copies if need be."""
    count = options.points or points
    vectors = data.multiplied(-(-count // len(data.vectors))).vectors
    return normalized(vectors[np.random.default_rng(1).permutation(len(vectors))[:count]])


def scroll_rest(server: Server) -> None:
    body = {"limit": SCROLL_PAGE, "with_vector": True, "offset": 0}
    with rest_sender(server) as send:
        while body["offset"] is not None:
            page = send(Request.of("POST", f"{PATH}/points/scroll", body))
            text = page if page.startswith(b"{") else gzip.decompress(page)
            body["offset"] = json.loads(text)["result"]["next_page_offset"]


def scroll_grpc(server: Server) -> None:
    request = api.ScrollPoints(collection_name=NAME, limit=SCROLL_PAGE)
    request.with_vectors.enable = True
    with connect(server) as channel:
        points = api.PointsStub(channel)
        while (page := points.Scroll(request)).HasField("next_page_offset"):
            request.offset.CopyFrom(page.next_page_offset)


def chunks(server: Server, data: Dataset, options: Options) -> Steps:
    """30,000 chunks of documents, each with 1,536 dimensions and 2 kB of text."""
    wide = Dataset(sample(data, options, 30_000), data.queries[:QUERIES]).widened(1_536)
    glosses = np.array([payload["gloss"] for payload in data.wordnet_payloads()], object)
    random = np.random.default_rng(2)
    wide.payloads = [
        {
            "text": " ".join(random.choice(glosses, 26)),
            "file": f"docs/{row // 30}.pdf",
            "at": f"2026-{row % 12 + 1:02}-{row % 28 + 1:02}T10:00:00Z",
        }
        for row in range(len(wide.vectors))
    ]
    server.start()
    create(server, wide)
    yield from once(server, options, "load and index", lambda: upload(server, wide))
    near = [{"query": rounded(query), "with_payload": True} for query in wide.queries]
    yield from searches(server, options, "top 10", near, wide.queries @ wide.vectors.T)
    with_vectors = [body | {"limit": 50, "with_vector": True} for body in near]
    yield from searches(server, options, "top 50 with vectors", with_vectors)
    yield from once(server, options, "scroll, REST", lambda: scroll_rest(server))
    yield from once(server, options, "scroll, gRPC", lambda: scroll_grpc(server))
    for field, kind in {"file": "keyword", "at": "datetime", "text": "text"}.items():
        schema = {"type": kind, "enable_hnsw": False}  # Qdrant would build its graph again.
        yield from once(
            server, options, f"{kind} index", partial(index_field, server, field, schema)
        )
    snapshot = partial(server.call, "POST", f"{PATH}/snapshots?wait=true")
    yield from once(server, options, "snapshot", snapshot)


def tokens(server: Server, data: Dataset, options: Options) -> Steps:
    """4,000 passages of 40 token vectors with 128 dimensions, and queries of 32, as in ColBERT."""
    random = np.random.default_rng(3)
    passages, queries = sample(data, options, 4_000), data.queries[:QUERIES]
    projection = np.linalg.qr(random.normal(size=(passages.shape[1], 128)))[0]

    def split(vectors: Matrix, count: int) -> Matrix:
        mixed = (
            vector + passages[random.integers(len(passages), size=count)] for vector in vectors
        )
        return normalized(np.array([each @ projection for each in mixed]))

    def rows(matrix: Matrix) -> list[list[float]]:
        return [rounded(row) for row in matrix]

    stored, asked = split(passages, 40), split(queries, 32)
    late = {"size": 128, "distance": "Cosine", "multivector_config": {"comparator": "max_sim"}}
    whole = {"size": passages.shape[1], "distance": "Cosine"}
    vectors = [
        {"whole": rounded(passage), "late": rows(matrix)}
        for passage, matrix in zip(passages, stored, strict=True)
    ]
    server.start()
    server.call("PUT", PATH, {"vectors": {"whole": whole, "late": late}})
    yield from once(server, options, "load and index", upserts(server, vectors, 20))
    alone = [{"query": rows(matrix), "using": "late"} for matrix in asked]
    scores = np.array([(stored @ matrix.T).max(axis=1).sum(axis=1) for matrix in asked])
    yield from searches(server, options, "top 10", alone, scores)
    reranking = [
        body | {"prefetch": {"query": rounded(query), "using": "whole", "limit": 100}}
        for body, query in zip(alone, queries, strict=True)
    ]
    yield from searches(server, options, "rerank 100", reranking)


def learned_sparse(server: Server, _data: Dataset, options: Options) -> Steps:
    """60,000 vectors of about 120 terms, and queries of 40. Rare terms weigh more, as in SPLADE."""
    random = np.random.default_rng(4)
    shifted_ranks = np.arange(VOCABULARY) + 20
    shares = np.cumsum(1 / shifted_ranks)

    def draw(count: int) -> Json:
        terms = np.unique(np.searchsorted(shares, shares[-1] * random.random(count)))
        weights = random.exponential(0.06, len(terms)) * np.log(shifted_ranks[terms]) + 0.01
        return {"indices": terms.tolist(), "values": rounded(weights)}

    vectors = [{"terms": draw(130)} for _ in range(options.points or 60_000)]
    server.start()
    server.call("PUT", PATH, {"sparse_vectors": {"terms": {}}})
    yield from once(server, options, "load and index", upserts(server, vectors, 250))
    queries = [{"query": draw(40), "using": "terms"} for _ in range(QUERIES)]
    yield from searches(server, options, "top 10", queries)


def datatypes(server: Server, data: Dataset, options: Options) -> Steps:
    """30,000 points with each setting, searched without parameters."""
    points = Dataset(sample(data, options, 30_000), data.queries[:QUERIES])
    cosines = points.queries @ points.vectors.T
    manhattan = np.array([-np.abs(points.vectors - query).sum(axis=1) for query in points.queries])
    variants: dict[str, tuple[Json, Matrix]] = {
        "float16": ({"vectors": {"datatype": "float16"}}, cosines),
        "Manhattan": ({"vectors": {"distance": "Manhattan"}}, manhattan),
        "scalar": ({"quantization_config": {"scalar": {"type": "int8"}}}, cosines),
        "binary": ({"quantization_config": {"binary": {}}}, cosines),
    }
    queries = [{"query": rounded(query)} for query in points.queries]
    server.start()
    for name, (settings, scores) in variants.items():
        create(server, points, **settings)
        yield from once(server, options, f"{name}: load and index", lambda: upload(server, points))
        yield from searches(server, options, f"{name}: top 10", queries, scores)
        server.call("DELETE", PATH)


def tiny(server: Server, data: Dataset, options: Options) -> Steps:
    """What a test of an application does: create, index, fill, search and delete a collection."""
    vectors = sample(data, options, 20)
    points = [
        {"id": row, "vector": rounded(vector), "payload": {"n": row}}
        for row, vector in enumerate(vectors)
    ]
    life = [
        Request.of("PUT", PATH, {"vectors": {"size": vectors.shape[1], "distance": "Cosine"}}),
        Request.of(
            "PUT", f"{PATH}/index?wait=true", {"field_name": "n", "field_schema": "integer"}
        ),
        Request.of("PUT", f"{PATH}/points?wait=true", {"points": points}),
        Request.of("POST", QUERY_PATH, {"query": rounded(data.queries[0]), "with_payload": True}),
        Request.of("DELETE", PATH),
    ]
    server.start()
    with rest_sender(server) as send:
        yield from repeatedly(server, options, "life", [lambda: list(map(send, life))])
