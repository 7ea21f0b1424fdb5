"""CPU time per search at equal recall, interpolated between beam widths."""

import time
from collections.abc import Callable
from statistics import median

import numpy as np
from qdrant_client import grpc as api

from .data import HITS, MAX_HITS, Dataset
from .preloaded import start_loaded
from .scenario import Options, Steps, Turn
from .server import Server
from .workload import Searches, connect, nearest, send_batches

# By limit.
BEAMS = {
    HITS: (10, 16, 24, 40, 64, 100, 160, 256, 512, 1_024),
    MAX_HITS: (100, 140, 200, 300, 500, 900, 1_600),
}
TARGETS = (0.95, 0.99)
MIN_MISS_RATE = 1e-4  # Keeps the logarithm of a perfect recall finite.
WARM_UP_SECONDS = 30
ROUNDS = 5

# Sends all queries with a limit and a beam.
Searcher = Callable[[int, int], Searches]


def bracket(recalls: dict[int, float], target: float) -> list[int]:
    """Returns the first beam that reaches the target, after the beam before it, if any."""
    beams = list(recalls)
    for index, beam in enumerate(beams):
        if recalls[beam] >= target:
            return beams[max(0, index - 1) : index + 1]
    return []


def interpolate(target: float, recalls: list[float], costs: list[float]) -> float:
    """Takes the cost for a power of the miss rate, which it nearly is between close beams."""
    wanted, *known = -np.log(np.maximum(1 - np.array([target, *recalls]), MIN_MISS_RATE))
    return float(np.exp(np.interp(wanted, known, np.log(costs))))


def at_equal_recall(search: Searcher, data: Dataset) -> Steps:
    """Widens the beam up to the last target, and then times only the beams around the targets."""
    recalls: dict[int, dict[int, float]] = {limit: {} for limit in BEAMS}
    for limit, beams in BEAMS.items():
        for beam in beams:
            recalls[limit][beam] = data.recall(search(limit, beam).results, limit)
            if recalls[limit][beam] >= max(TARGETS):
                break
    brackets = {(limit, to): bracket(recalls[limit], to) for limit in BEAMS for to in TARGETS}
    cpu_ms: dict[tuple[int, int], list[float]] = {
        (limit, beam): [] for (limit, _), beams in brackets.items() for beam in beams
    }
    for _ in range(ROUNDS):
        yield Turn()
        for (limit, beam), rounds in cpu_ms.items():
            rounds.append(search(limit, beam).cpu_ms_each)
    for (limit, target), around in brackets.items():
        label, reached = f"top {limit}, recall {target}", recalls[limit]
        if around:
            costs = [median(cpu_ms[limit, beam]) for beam in around]
            known = [reached[beam] for beam in around]
            yield f"{label}: CPU ms", interpolate(target, known, costs)
            yield f"{label}: beam", round(interpolate(target, known, around))
        else:
            yield f"{label}: missed, with a recall of", max(reached.values())
    yield Turn()  # The end of this server must not slow the last round of another.


def curve(server: Server, data: Dataset, options: Options) -> Steps:
    _ = data.thresholds  # Computing them later would give one server a rest.
    queries = [nearest(query) for query in data.queries]
    yield from start_loaded(server, data, options)
    yield Turn()
    with connect(server) as channel:

        def search(limit: int, beam: int) -> Searches:
            common = {"limit": limit, "params": api.SearchParams(hnsw_ef=beam)}
            return send_batches(server, channel, [{"query": query} | common for query in queries])

        end = time.monotonic() + options.scaled(WARM_UP_SECONDS)
        while time.monotonic() < end:
            for limit, beams in BEAMS.items():
                search(limit, beams[1])
        yield from at_equal_recall(search, data)
