"""Compares a server's reported recall with the actual one, and its tuned beam with a fixed one."""

import math
import random
import time
from collections.abc import Callable

from .data import HITS, Dataset, rounded
from .phases import load
from .rest import Connection, Json
from .scenario import Options, Steps
from .server import Server
from .workload import PATH, await_index

TARGET = 0.98
MAX_BEAM = 2_048
NOUNS = {"must": [{"key": "pos", "match": {"value": "noun"}}]}  # 70 % of WordNet


class Kind:
    """The queries with one filter, and their exact results."""

    def __init__(self, name: str, connection: Connection, data: Dataset, only: Json | None) -> None:
        self.name = name
        self._connection = connection
        self._filtered = only is not None
        self.queries = [{"query": rounded(q), "filter": only, "limit": HITS} for q in data.queries]
        self._exact = [self.search(query, exact=True) for query in self.queries]

    def search(self, query: Json, **params: object) -> set[int]:
        found = self._connection.call("POST", f"{PATH}/points/query", query | {"params": params})
        return {point["id"] for point in found["points"]}

    def actual(self, **params: object) -> float:
        pairs = zip(self.queries, self._exact, strict=True)
        found = sum(len(self.search(query, **params) & exact) for query, exact in pairs)
        return found / sum(map(len, self._exact))

    def report(self) -> Json:
        entries = self._connection.call("GET", f"{PATH}/recall")["searches"]
        own = (entry for entry in entries if entry["filtered"] == self._filtered)
        return next(own, {"samples": 0})

    def narrowest_beam(self) -> int:
        low, high = HITS, MAX_BEAM
        while low < high:
            middle = math.isqrt(low * high)
            if self.actual(hnsw_ef=middle) >= TARGET:
                high = middle
            else:
                low = middle + 1
        return low


def recall(server: Server, data: Dataset, options: Options) -> Steps:
    numbers = random.Random(1)
    server.start()
    yield from load(server, data, options)
    await_index(server, green_seconds=options.scaled(15))  # It is also green before a last seal.
    with server.connection() as connection:
        kinds = [Kind("unfiltered", connection, data, None)]
        if data.payloads:
            kinds.append(Kind("filtered", connection, data, NOUNS))

        def search_until(is_done: Callable[[Kind], bool]) -> None:
            while not all(map(is_done, kinds)):
                for kind in numbers.choices(kinds, k=20):
                    kind.search(numbers.choice(kind.queries))
                    time.sleep(0.01)

        began = time.monotonic()
        search_until(lambda _: time.monotonic() > began + options.scaled(60))
        seconds, samples = time.monotonic() - began, sum(each.report()["samples"] for each in kinds)
        yield "sampling: samples per second", samples / seconds
        yield "sampling: % of a core", 100 * server.thread_cpu_seconds("sampo-recall") / seconds

        # A whole core for samples only shortens the wait.
        server.environment["SAMPO__SERVICE__RECALL_CPU_PERCENT"] = "100"
        server.environment["QDRANT__STORAGE__WARM_UP"] = "false"
        server.restart()
        search_until(lambda kind: kind.report()["samples"] >= options.repeats(300))
        for kind in kinds:
            yield from compare(f"{kind.name}, default beam", kind)

        def is_tuned(kind: Kind) -> bool:
            report = kind.report()
            return bool(report.get("beams")) and report["samples"] >= options.repeats(1_000)

        server.call("PATCH", PATH, {"metadata": {"sampo_recall": TARGET}})
        search_until(is_tuned)
        for kind in kinds:
            yield f"{kind.name}, tuned beam", kind.report()["beams"][0]["hnsw_ef"]
            yield from compare(f"{kind.name}, tuned beam", kind)
            yield from compare_with_fixed_beam(server, kind, options)


def compare(label: str, kind: Kind) -> Steps:
    report = kind.report()
    for figure in ("recall", "standard_error", "samples"):
        if report.get(figure) is not None:
            yield f"{label}: reported {figure.replace('_', ' ')}", report[figure]
    yield f"{label}: actual recall", kind.actual()


def compare_with_fixed_beam(server: Server, kind: Kind, options: Options) -> Steps:
    def cpu_seconds(**params: object) -> float:
        before = server.thread_cpu_seconds("sampo-reads")
        kind.actual(**params)
        return server.thread_cpu_seconds("sampo-reads") - before

    beam = kind.narrowest_beam()
    rounds = [(cpu_seconds(), cpu_seconds(hnsw_ef=beam)) for _ in range(options.repeats(5))]
    tuned, fixed = map(sum, zip(*rounds, strict=True))
    yield f"{kind.name}, narrowest fixed beam", beam
    yield f"{kind.name}, CPU of the read threads: tuned / fixed", tuned / fixed
