"""The results of runs, and their JSON file."""

import json
from collections.abc import Callable
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Any

from .rest import Json


@dataclass
class Outcome:
    """What one server did in a scenario. `identity` is its response to `GET /`."""

    identity: Json = field(default_factory=dict)
    figures: dict[str, float] = field(default_factory=dict)
    errors: list[str] = field(default_factory=list)


@dataclass
class Run:
    """One scenario on all servers. The first is this build, and the others are its rivals."""

    scenario: str
    data: str
    options: Json
    servers: dict[str, Outcome] = field(default_factory=dict)

    @property
    def own(self) -> str:
        return next(iter(self.servers))

    @property
    def rivals(self) -> list[str]:
        return list(self.servers)[1:]

    def figures(self) -> list[str]:
        """The names of all figures that any server has, in the order of their measurement."""
        return list({name: None for server in self.servers.values() for name in server.figures})

    def ratio(self, figure: str, rival: str) -> float | None:
        """This build's figure divided by the rival's, if both have it."""
        own, other = (self.servers[name].figures.get(figure) for name in (self.own, rival))
        return own / other if own is not None and other else None


@dataclass
class Suite:
    """The runs of the published page by name, and what they were measured with."""

    setup: dict[str, str]
    runs: dict[str, Run] = field(default_factory=dict)


def read(file: Path) -> list[Run]:
    return load(file, lambda runs: list(map(parse_run, runs)))


def read_suite(file: Path) -> Suite:
    def parse(suite: Json) -> Suite:
        return Suite(suite["setup"], {name: parse_run(run) for name, run in suite["runs"].items()})

    return load(file, parse)


def parse_run(run: Json) -> Run:
    return Run(**run | {"servers": {name: Outcome(**o) for name, o in run["servers"].items()}})


def load[T](file: Path, parse: Callable[[Any], T]) -> T:
    try:
        return parse(json.loads(file.read_text()))
    except (OSError, ValueError, TypeError, KeyError) as error:
        raise ValueError(f"cannot read results from {file}: {error}") from error


def write(results: list[Run] | Suite, file: Path) -> None:
    partial = file.with_name(f"{file.name}.partial")
    partial.write_text(json.dumps(results, default=asdict, indent=1) + "\n")
    partial.replace(file)
