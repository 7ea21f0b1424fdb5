"""Generated payload fields, filters on them, and the exact results of filtered searches."""

import math
from collections.abc import Iterable
from dataclasses import dataclass
from functools import cache
from typing import Any, NamedTuple

import numpy as np
from qdrant_client import grpc as api

from .corpus import POINTS_PER_DOCUMENT
from .data import HITS, Dataset, Matrix
from .rest import Json
from .workload import nearest

TAGS = {f"tag{values}": values for values in (1_000, 100, 10, 2)}
PLAIN_VALUES = 100
MAX_DEGREES = 10
EARTH_RADIUS_METRES = 6_371_008.8

INDEXES: dict[str, str | Json] = {
    "rank": {"type": "integer", "lookup": False, "range": True, "enable_hnsw": False},
    "source": "integer",
    "where": "geo",
    **dict.fromkeys(TAGS, "keyword"),
}


def direction(lon: Matrix | float, lat: Matrix | float) -> Matrix:
    """Returns places as unit vectors from the center of the Earth."""
    lon, lat = np.radians(lon), np.radians(lat)
    return np.stack([np.cos(lat) * np.cos(lon), np.cos(lat) * np.sin(lon), np.sin(lat)], axis=-1)


class Fields:
    """The payloads of all rows. Only `source` is correlated with the vectors."""

    def __init__(self, data: Dataset) -> None:
        points = len(data.vectors)
        rank = np.random.default_rng(1).permutation(points)
        source = np.arange(points) // POINTS_PER_DOCUMENT if data.sources is None else data.sources
        self.integers = {"rank": rank, "plain": rank % PLAIN_VALUES, "source": source}
        self.places = np.random.default_rng(2).uniform(-MAX_DEGREES, MAX_DEGREES, (points, 2))
        self.directions = direction(*self.places.T)

    def fill(self, point: Any, row: int) -> None:
        for key, column in self.integers.items():
            point.payload[key].integer_value = int(column[row])
        for key, values in TAGS.items():
            point.payload[key].string_value = str(self.integers["rank"][row] % values)
        for axis, degrees in zip(("lon", "lat"), self.places[row].tolist(), strict=True):
            point.payload["where"].struct_value.fields[axis].double_value = degrees


make_fields = cache(Fields)  # All servers share them.


@dataclass(frozen=True)
class Range:
    key: str
    start: int
    end: int  # Exclusive.

    def clause(self) -> Json:
        return {"key": self.key, "range": {"gte": self.start, "lt": self.end}}

    def matches(self, fields: Fields, rows: Matrix) -> Matrix:
        values = fields.integers[self.key][rows]
        return np.asarray((self.start <= values) & (values < self.end))


@dataclass(frozen=True)
class Keywords:
    key: str
    values: tuple[int, ...]

    def clause(self) -> Json:
        words = list(map(str, self.values))
        match = {"keywords": {"strings": words}} if len(words) > 1 else {"keyword": words[0]}
        return {"key": self.key, "match": match}

    def matches(self, fields: Fields, rows: Matrix) -> Matrix:
        return np.isin(fields.integers["rank"][rows] % TAGS[self.key], self.values)


@dataclass(frozen=True)
class Circle:
    lon: float
    lat: float
    metres: int  # gRPC has a float32, which would round a fraction.

    def clause(self) -> Json:
        center = {"lon": self.lon, "lat": self.lat}
        return {"key": "where", "geo_radius": {"center": center, "radius": self.metres}}

    def matches(self, fields: Fields, rows: Matrix) -> Matrix:
        cosines = fields.directions[rows] @ direction(self.lon, self.lat)
        return np.asarray(cosines > math.cos(self.metres / EARTH_RADIUS_METRES))


Condition = Range | Keywords | Circle


class Search(NamedTuple):
    query: int  # Its number in the data set.
    condition: Condition | None

    def request(self, data: Dataset) -> Json:
        request = {"query": nearest(data.queries[self.query])}
        if self.condition:
            request["filter"] = api.Filter(must=[{"field": self.condition.clause()}])
        return request

    def matching(self, fields: Fields, rows: Matrix) -> Matrix:
        return rows[self.condition.matches(fields, rows)] if self.condition else rows


class Truth:
    """The best scores of searches, by brute force in one pass over the vectors."""

    def __init__(self, data: Dataset, searches: Iterable[Search]) -> None:
        self._data, self._fields = data, make_fields(data)
        self._best = {search: np.full(HITS, -np.inf, np.float32) for search in searches}
        queries = 1 + max((search.query for search in self._best), default=0)
        for first, block in data.scan(data.queries[:queries]):
            for search, best in self._best.items():
                scores = block[search.query]
                rows = search.matching(self._fields, first + np.flatnonzero(scores > best.min()))
                best[:] = np.partition(np.append(best, scores[rows - first]), -HITS)[-HITS:]

    def recall(self, searches: list[Search], results: list[list[int]]) -> float:
        """Recall@10 of results for the first searches. A hit outside its filter is a miss."""
        found = expected = 0
        for search, ids in zip(searches, results, strict=False):
            best, query = self._best[search], self._data.queries[search.query]
            rows = search.matching(self._fields, np.unique(np.array(ids, int)))
            found += self._data.count_found(rows, query, best.min())
            expected += int(np.isfinite(best).sum())
        return found / expected if expected else 1.0
