"""Sparse searches in batches, on a server and on Qdrant's engine as a library."""

import time
from collections import Counter
from collections.abc import Callable, Iterator
from importlib import import_module
from importlib.metadata import version
from itertools import pairwise
from pathlib import Path
from statistics import fmean, median

import numpy as np
from qdrant_client import grpc as api

from .corpus import words
from .data import HITS, MAX_HITS, Dataset
from .phases import await_quiet, cost
from .preloaded import await_sealed, copy, safe_name
from .scenario import Options, Steps, Turn
from .server import Server
from .workload import NAME, PATH, SEARCHES_PER_BATCH, connect, message

VECTOR = "words"
POINTS = 1_000_000
BATCH = 1_000
STOP_WORDS = 30
RUNS, GLOSSES_PER_RUN = 2, 3  # Glosses that follow each other have related subjects.
K1, B = 1.2, 0.75
QUERIES = 500
QUERY_TERMS = {"short": 3, "long": 25}
WARM_UP_ROUNDS = 3
ROUNDS = 5

Vector = tuple[list[int], list[float]]
# Takes a limit and queries. Returns a function that sends them, and returns their CPU time in
# seconds and the scores of all hits.
Prepare = Callable[[int, list[Vector]], Callable[[], tuple[float, list[float]]]]


class Passages:
    """Passages of WordNet's glosses without stop words, weighted by BM25's term frequency."""

    def __init__(self, data: Dataset, options: Options) -> None:
        glosses = [words(payload["gloss"]) for payload in data.wordnet_payloads()]
        ranked = Counter(word for gloss in glosses for word in gloss).most_common()
        terms = {word: term for term, (word, _) in enumerate(ranked[STOP_WORDS:])}
        self._glosses = [[terms[word] for word in gloss if word in terms] for gloss in glosses]
        texts = list(map(words, data.query_texts)) if data.query_texts else glosses
        self._sentences = [[terms[word] for word in text if word in terms] for text in texts]
        self.size = options.points or POINTS

    def batches(self) -> Iterator[list[tuple[int, Vector]]]:
        random = np.random.default_rng(7)
        lengths = np.array([len(gloss) for gloss in self._glosses])
        offsets, terms = np.append(0, np.cumsum(lengths)), np.concatenate(self._glosses).astype(int)
        mean_length = RUNS * GLOSSES_PER_RUN * lengths.mean()
        for first in range(0, self.size, BATCH):
            count = min(BATCH, self.size - first)
            glosses = random.integers(len(lengths) - GLOSSES_PER_RUN, size=count * RUNS)
            starts, ends = offsets[glosses], offsets[glosses + GLOSSES_PER_RUN]
            rows = np.repeat(np.arange(count * RUNS) // RUNS, ends - starts)
            text = np.concatenate([terms[a:b] for a, b in zip(starts, ends, strict=True)])
            postings, frequencies = np.unique(rows << 32 | text, return_counts=True)
            norms = K1 * (1 - B + B * np.bincount(rows) / mean_length)
            weights = (frequencies * (K1 + 1) / (frequencies + norms[postings >> 32])).tolist()
            indices = (postings & 0xFFFF_FFFF).tolist()
            bounds = pairwise(np.searchsorted(postings >> 32, range(count + 1)))
            yield list(enumerate(((indices[a:b], weights[a:b]) for a, b in bounds), first))

    def queries(self, length: int) -> list[Vector]:
        """Each has the first different terms of the data set's query texts, from a random one."""
        queries = []
        for last in np.random.default_rng(length).integers(len(self._sentences), size=QUERIES):
            text = (term for k in range(4 * length) for term in self._sentences[last - k])
            queries.append((sorted(list(dict.fromkeys(text))[:length]), [1.0] * length))
        return queries


def kept(name: str, passages: Passages, options: Options) -> Path:
    assert options.keep
    return Path(options.keep, f"{safe_name(name)}-sparse-{passages.size}")


def sparse(server: Server, data: Dataset, options: Options) -> Steps:
    passages = Passages(data, options)
    server.environment["QDRANT__STORAGE__SCRUB_MB_PER_SEC"] = "0"
    server.environment["QDRANT__STORAGE__WARM_UP"] = "false"
    if (original := kept(server.name, passages, options)).exists():
        copy(original, server.storage)
    else:
        server.start()
        server.call("PUT", PATH, {"sparse_vectors": {VECTOR: {"modifier": "idf"}}})
        yield from cost(server, "load and index", lambda: upload(server, passages))
        await_sealed(server, options)
        server.stop()
        copy(server.storage, original)
    server.start()
    await_quiet(server, options)

    def prepare(limit: int, queries: list[Vector]) -> Callable[[], tuple[float, list[float]]]:
        inputs = (api.VectorInput(sparse=api.SparseVector(indices=i, values=v)) for i, v in queries)
        options = {"using": VECTOR, "limit": limit}
        searches = [message({"query": api.Query(nearest=each)} | options) for each in inputs]
        batches = [
            api.QueryBatchPoints(collection_name=NAME, query_points=each)
            for each in in_batches(searches)
        ]

        def send() -> tuple[float, list[float]]:
            cpu = server.cpu_seconds() - server.compiler_cpu_seconds()
            responses = list(map(api.PointsStub(channel).QueryBatch, batches))
            cpu = server.cpu_seconds() - server.compiler_cpu_seconds() - cpu
            results = (result for response in responses for result in response.result)
            return cpu, [hit.score for result in results for hit in result.result]

        return send

    with connect(server) as channel:
        yield from measure(prepare, passages, options)


def upload(server: Server, passages: Passages) -> None:
    with connect(server) as channel:
        for batch in passages.batches():
            request = api.UpsertPoints(collection_name=NAME, wait=True)
            for row, (indices, values) in batch:
                point = request.points.add()
                point.id.num = row
                vector = point.vectors.vectors.vectors[VECTOR].sparse
                vector.indices.extend(indices)
                vector.values.extend(values)
            api.PointsStub(channel).Upsert(request)


def edge_sparse(column: Server, data: Dataset, options: Options) -> Steps:
    """The server only carries the library's identity. The library opens no sockets."""
    edge, passages = import_module("qdrant_edge"), Passages(data, options)
    column.identity = {"title": "qdrant-edge-py", "version": version("qdrant-edge-py")}
    if not (folder := kept(column.name, passages, options)).exists():
        column.storage.mkdir()
        config = edge.EdgeConfig(
            sparse_vectors={VECTOR: edge.EdgeSparseVectorParams(modifier=edge.Modifier.Idf)},
            optimizers=edge.EdgeOptimizersConfig(default_segment_number=1),
            max_search_threads=1,
            wal_enabled=False,
        )
        shard = edge.EdgeShard.create(str(column.storage), config)
        for batch in passages.batches():
            points = [edge.Point(row, {VECTOR: edge.SparseVector(*v)}) for row, v in batch]
            shard.update(edge.UpdateOperation.upsert_points(points))
        shard.optimize()
        shard.close()
        copy(column.storage, folder)
    shard = edge.EdgeShard.load(str(folder))

    def prepare(limit: int, queries: list[Vector]) -> Callable[[], tuple[float, list[float]]]:
        nearest = (edge.Query.Nearest(edge.SparseVector(*query), VECTOR) for query in queries)
        searches = [edge.QueryRequest(limit, query=each, with_payload=False) for each in nearest]
        batches = list(map(edge.QueryBatchRequest, in_batches(searches)))

        def send() -> tuple[float, list[float]]:
            cpu = time.process_time()
            responses = list(map(shard.query_batch, batches))
            cpu = time.process_time() - cpu
            return cpu, [hit.score for response in responses for hits in response for hit in hits]

        return send

    try:
        yield from measure(prepare, passages, options)
    finally:
        shard.close()


def in_batches[T](searches: list[T]) -> list[list[T]]:
    firsts = range(0, len(searches), SEARCHES_PER_BATCH)
    return [searches[first : first + SEARCHES_PER_BATCH] for first in firsts]


def measure(prepare: Prepare, passages: Passages, options: Options) -> Steps:
    """Exact searches have the same mean score."""
    senders = {
        f"{name}, top {limit}": prepare(limit, passages.queries(length))
        for name, length in QUERY_TERMS.items()
        for limit in (HITS, MAX_HITS)
    }
    for _ in range(options.repeats(WARM_UP_ROUNDS)):
        scores = {label: send()[1] for label, send in senders.items()}
    seconds: dict[str, list[float]] = {label: [] for label in senders}
    for _ in range(options.repeats(ROUNDS)):
        yield Turn()
        for label, send in senders.items():
            seconds[label].append(send()[0])
    for label in senders:
        yield f"{label}: CPU ms", 1000 * median(seconds[label]) / QUERIES
        yield f"{label}: mean score", fmean(scores[label])
