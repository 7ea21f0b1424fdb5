"""What a scenario is: a generator that drives one server, which has not started yet.

It yields named figures. Where it yields a `Turn`, the same scenario continues with the next server,
so it must yield as many turns for each. Without any, the servers run one after the other.
"""

import math
from collections.abc import Callable, Generator
from dataclasses import dataclass, field

from .data import Dataset
from .rest import Json
from .server import Server

PARTS = (
    *("warm", "throughput", "curve", "rest", "restart", "recall", "idle"),
    *("lag", "switchovers", "cut"),
    *("filtered", "on_disk"),
    *("searches", "writes"),
)


@dataclass(frozen=True)
class Options:
    only: tuple[str, ...] = ()
    skip: tuple[str, ...] = ()
    settings: Json = field(default_factory=dict)
    tenants: int | None = None
    points: int | None = None
    peers: int | None = None
    time_scale: float = 1
    seconds: float | None = None
    lead_seconds: float | None = None
    keep: str | None = None
    storage: str | None = None
    cache_share: float = 1 / 3
    limit_by: str = "cgroup"

    def includes(self, part: str) -> bool:
        assert part in PARTS
        return part not in self.skip

    def scaled(self, seconds: float) -> float:
        return seconds * self.time_scale

    def measured(self, seconds: float) -> float:
        return self.seconds or self.scaled(seconds)

    def lead(self, seconds: float) -> float:
        return self.lead_seconds or self.scaled(seconds)

    def repeats(self, count: int) -> int:
        return math.ceil(count * self.time_scale)


@dataclass(frozen=True)
class Turn:
    """Hands over to the next server. This one stays alive, and rests for at least that long."""

    rest_seconds: float = 0


@dataclass(frozen=True)
class Problem:
    """An error after which the scenario continues."""

    message: str


Steps = Generator[tuple[str, float] | Turn | Problem]
Scenario = Callable[[Server, Dataset, Options], Steps]
