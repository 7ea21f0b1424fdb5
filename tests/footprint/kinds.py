"""The server's CPU time for each kind of request, and how it grows with the data."""

import json
import time
from collections.abc import Iterable, Iterator
from contextlib import closing
from functools import cache
from statistics import median

from .catalog import KINDS, READS, SEARCHES, VARIANTS, WRITES, Variant, select
from .corpus import Corpus
from .data import Dataset
from .phases import SETTLE_SECONDS
from .rest import Connection, Json, Request, RequestError
from .scenario import Options, Problem, Steps, Turn
from .server import Server
from .workload import REQUEST_TIMEOUT_SECONDS

WARM_UP_ROUNDS = 3
WARM_UP_ROUND_SECONDS = 0.5
ROUNDS = 5
ROUND_SECONDS = 0.24
MIN_REQUESTS_PER_ROUND = 3
MIN_RECALL_QUERIES = 30
GROWTH_FACTOR = 10
LARGE = ", large"


class Requests:
    """The serialized requests of one kind to one corpus, which all servers share."""

    def __init__(self, corpus: Corpus, name: str) -> None:
        kind = KINDS[name]
        path = f"/collections/{corpus.name}{kind.path}"
        bodies = (kind.body(Variant(corpus, number)) for number in range(kind.variants))
        self.variants = [Request.of(kind.method, path, body) for body in bodies]
        self._recall_variants = self.variants[: kind.recall_variants]
        self._exact: list[dict[int, float]] = []  # Scores by id.

    def recall(self, server: Server, count: int) -> float:
        """Compares with the exact results of the first server. A tie with the last one counts."""
        with server.connection() as connection:

            def results(requests: Iterable[Request]) -> Iterator[list[Json]]:
                for request in requests:
                    response = connection.send(request, REQUEST_TIMEOUT_SECONDS)
                    yield from hit_lists(json.loads(response)["result"])

            requests = self._recall_variants[:count]
            self._exact = self._exact or [
                {hit["id"]: hit["score"] for hit in hits}
                for hits in results(map(exactly, requests))
            ]
            found = 0
            for hits, exact in zip(results(requests), self._exact, strict=True):
                last = min(exact.values(), default=0)
                found += sum(
                    hit["id"] in exact or abs(hit["score"] - last) < 1e-6
                    for hit in hits[: len(exact)]
                )
        expected = sum(map(len, self._exact))
        return found / expected if expected else 1.0


def exactly(request: Request) -> Request:
    body = json.loads(request.body)
    for search in body.get("searches", [body]):
        search |= {"with_payload": False, "with_vector": False}
        for stage in (search, *search.get("prefetch", ())):
            stage["params"] = {"exact": True}
    return Request.of(request.method, request.path, body)


def hit_lists(result: Json | list[Json]) -> list[list[Json]]:
    """Returns the hits of each search of a response. Those of all groups form one list."""
    if isinstance(result, list):
        return [each["points"] for each in result]
    if "groups" in result:
        return [[hit for group in result["groups"] for hit in group["hits"]]]
    return [result["points"]]


# All servers share these.
make_corpus = cache(Corpus)
make_requests = cache(Requests)


class Series:
    """The rounds of one kind on one server and corpus."""

    def __init__(self, name: str, suffix: str, requests: Requests) -> None:
        self.name = name
        self.suffix = suffix
        self.requests = requests
        self.failed = False
        self._cpu_ms: list[float] = []
        self._latencies_ms: list[list[float]] = []

    def run_round(self, server: Server, connection: Connection, seconds: float) -> Steps:
        """A round starts with the same variant on every server. An error ends only this series."""
        if self.failed:
            return
        variants = self.requests.variants
        first = len(self._cpu_ms) * len(variants) // (WARM_UP_ROUNDS + ROUNDS)
        latencies_ms: list[float] = []
        cpu, end = server.cpu_seconds(), time.perf_counter() + seconds
        while (began := time.perf_counter()) < end or len(latencies_ms) < MIN_REQUESTS_PER_ROUND:
            request = variants[(first + len(latencies_ms)) % len(variants)]
            try:
                connection.send(request, REQUEST_TIMEOUT_SECONDS)
            except RequestError as error:
                self.failed = True
                yield Problem(f"{self.name}: {error}")
                return
            latencies_ms.append(1000 * (time.perf_counter() - began))
        self._cpu_ms.append(1000 * (server.cpu_seconds() - cpu) / len(latencies_ms))
        self._latencies_ms.append(latencies_ms)

    def cpu_ms(self) -> float:
        return median(self._cpu_ms[WARM_UP_ROUNDS:])

    def p50_ms(self) -> float:
        return median(ms for each in self._latencies_ms[WARM_UP_ROUNDS:] for ms in each)


def measure(server: Server, group: list[list[Series]], options: Options) -> Steps:
    """Every round goes through all kinds, so that a disturbance spoils at most one of each."""
    with closing(Connection(server.rest_port)) as connection:
        for _ in range(WARM_UP_ROUNDS):
            for series in (series for sizes in group for series in sizes):
                yield from series.run_round(
                    server, connection, options.scaled(WARM_UP_ROUND_SECONDS)
                )
            yield Turn()
        for sizes in group * ROUNDS:
            for series in sizes:
                yield from series.run_round(server, connection, options.scaled(ROUND_SECONDS))
            yield Turn()
    for sizes in group:
        measured = [series for series in sizes if not series.failed]
        for series in measured:
            yield f"{series.name}: CPU ms{series.suffix}", series.cpu_ms()
            yield f"{series.name}: p50 ms{series.suffix}", series.p50_ms()
        if len(measured) == 2:
            small, large = measured
            yield f"{small.name}: large / small", large.cpu_ms() / small.cpu_ms()


def compare(
    server: Server, corpora: dict[str, Corpus], options: Options, recall_queries: int
) -> Steps:
    """`corpora` has each corpus under the suffix of its figures."""
    selected = {
        name: [Series(name, suffix, make_requests(each, name)) for suffix, each in corpora.items()]
        for name in select(options.only)
    }
    server.start()
    for suffix, corpus in corpora.items():
        yield from corpus.load(server, options, f"load and index{suffix}")
    yield Turn(options.scaled(SETTLE_SECONDS))
    yield from measure(server, [selected[name] for name in READS if name in selected], options)
    if options.includes("recall"):
        count = max(MIN_RECALL_QUERIES, options.repeats(recall_queries))
        for series in (series for name in SEARCHES for series in selected.get(name, [])):
            if not series.failed:
                yield f"{series.name}: recall{series.suffix}", series.requests.recall(server, count)
    yield Turn()
    yield from measure(server, [selected[name] for name in WRITES if name in selected], options)


def kinds(server: Server, data: Dataset, options: Options) -> Steps:
    yield from compare(server, {"": make_corpus(data, 1)}, options, VARIANTS)


def growth(server: Server, data: Dataset, options: Options) -> Steps:
    """One process holds both sizes, so that their ratio does not depend on its JIT compiler."""
    corpora = {"": make_corpus(data, 1), LARGE: make_corpus(data, GROWTH_FACTOR)}
    yield from compare(server, corpora, options, VARIANTS // GROWTH_FACTOR)
