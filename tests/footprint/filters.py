"""CPU time and recall of filtered searches, by the kind of filter and the share that it matches."""

import math
import time
from collections.abc import Callable, Iterator
from functools import cache, partial
from itertools import cycle, islice
from random import Random
from statistics import median
from typing import NamedTuple

import numpy as np

from .catalog import select
from .conditions import (
    EARTH_RADIUS_METRES,
    MAX_DEGREES,
    TAGS,
    Circle,
    Condition,
    Keywords,
    Range,
    Search,
    Truth,
    make_fields,
)
from .data import Dataset
from .preloaded import start_loaded
from .scenario import Options, Steps, Turn
from .server import Server
from .workload import SEARCHES_PER_BATCH, Searches, connect, send_batches

SHARES = (0.001, 0.01, 0.1, 0.5)
FAR_SHARES = (0.01, 0.1)
FINEST_TAG = "tag1000"
QUERIES = 500  # Only 1,000 keyword filters match the smallest share.
MAX_DRAWS_PER_FILTER = 100
WARM_UP_ROUNDS = 3
WARM_UP_ROUND_SECONDS = 0.5
ROUNDS = 5

# Returns a random condition that matches a share of that many points.
Draw = Callable[[int, float, Random], Condition]


def draw_range(points: int, share: float, random: Random) -> Condition:
    width = max(1, round(share * points))
    start = random.randint(0, points - width)
    return Range("rank", start, start + width)


def draw_keywords(_points: int, share: float, random: Random) -> Condition:
    values = range(TAGS[FINEST_TAG])
    return Keywords(FINEST_TAG, tuple(sorted(random.sample(values, round(share * len(values))))))


def draw_circle(_points: int, share: float, random: Random) -> Condition:
    degrees = 2 * MAX_DEGREES * math.sqrt(share / math.pi)
    lon, lat = (random.uniform(degrees - MAX_DEGREES, MAX_DEGREES - degrees) for _ in range(2))
    return Circle(lon, lat, round(math.radians(degrees) * EARTH_RADIUS_METRES))


class Series(NamedTuple):
    """The searches of one figure, and an endless supply of similar ones to warm up with."""

    searches: list[Search]
    warm_up: Iterator[Search]

    @classmethod
    def repeating(cls, conditions: list[Condition | None]) -> Series:
        searches = [Search(*each) for each in enumerate(conditions)]
        return cls(searches, cycle(searches))


def query_count(data: Dataset) -> int:
    return min(QUERIES, len(data.queries))


def shared_condition(draw: Draw, share: float, points: int) -> Condition:
    if draw is draw_keywords:
        return Keywords(f"tag{round(1 / share)}", (0,))
    return draw(points, share, Random(1))


def unfiltered(data: Dataset) -> Series:
    return Series.repeating([None] * query_count(data))


def shared(draw: Draw, share: float, data: Dataset) -> Series:
    return Series.repeating([shared_condition(draw, share, len(data.vectors))] * query_count(data))


def new(draw: Draw, share: float, data: Dataset) -> Series:
    """No filter has occurred before. Those of the warm-up match a thousandth more of the points."""
    points, count, random = len(data.vectors), query_count(data), Random(2)
    seen = {shared_condition(draw, share, points)}
    searches: list[Search] = []
    for _ in range(MAX_DRAWS_PER_FILTER * count):
        if (condition := draw(points, share, random)) not in seen:
            seen.add(condition)
            searches.append(Search(len(searches), condition))
        if len(searches) == count:
            wider = partial(draw, points, share + min(SHARES), random)
            return Series(searches, (Search(query, wider()) for query in cycle(range(count))))
    raise ValueError(f"{points} points are too few for {count} different filters")


def far(share: float, data: Dataset) -> Series:
    """Cuts `source` into ranges. A query gets the one whose nearest point is farthest from it."""
    source, queries = make_fields(data).integers["source"], data.queries[: query_count(data)]
    starts = np.unique(np.quantile(source, np.arange(round(1 / share)) * share, method="higher"))
    bounds = [*starts.tolist(), int(source.max()) + 1]
    nearest = np.full((len(starts), len(queries)), -np.inf)
    for first, scores in data.scan(queries):
        ranges = np.searchsorted(starts, source[first : first + scores.shape[1]], "right") - 1
        for each in np.unique(ranges):
            nearest[each] = np.maximum(nearest[each], scores[:, ranges == each].max(axis=1))
    return Series.repeating([Range("source", *bounds[n : n + 2]) for n in nearest.argmin(axis=0)])


DRAWS = {"range": draw_range, "keyword": draw_keywords, "geo": draw_circle}

FILTERS: dict[str, Callable[[Dataset], Series]] = {
    "no filter": unfiltered,
    **{
        f"{make.__name__} {kind} of {100 * share:g} %": partial(make, draw, share)
        for kind, draw in DRAWS.items()
        for make in (shared, new)
        for share in SHARES
    },
    **{f"far range of {100 * share:g} %": partial(far, share) for share in FAR_SHARES},
}


@cache  # All servers share them.
def prepare(data: Dataset, only: tuple[str, ...]) -> tuple[dict[str, Series], Truth]:
    selected = {name: FILTERS[name](data) for name in select(only, FILTERS)}
    return selected, Truth(data, (each for series in selected.values() for each in series.searches))


def filters(server: Server, data: Dataset, options: Options) -> Steps:
    """Every round goes through all series, with a share of the queries."""
    selected, truth = prepare(data, options.only)
    rounds: dict[str, list[Searches]] = {name: [] for name in selected}
    yield from start_loaded(server, data, options)
    with connect(server) as channel:

        def send(searches: list[Search]) -> Searches:
            return send_batches(server, channel, [search.request(data) for search in searches])

        for _ in range(WARM_UP_ROUNDS):
            yield Turn()
            for series in selected.values():
                end = time.monotonic() + options.scaled(WARM_UP_ROUND_SECONDS)
                while time.monotonic() < end:
                    send(list(islice(series.warm_up, SEARCHES_PER_BATCH)))
        for queries in np.array_split(range(query_count(data)), ROUNDS):
            for name, series in selected.items():
                yield Turn()
                rounds[name].append(send([series.searches[query] for query in queries]))
    yield Turn()
    for name, series in selected.items():
        results = [ids for each in rounds[name] for ids in each.results]
        yield f"{name}: CPU ms", median(each.cpu_ms_each for each in rounds[name])
        yield f"{name}: recall", truth.recall(series.searches, results)
