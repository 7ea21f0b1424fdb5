"""Writes the tables and plots of a page of benchmarks from the results of `./dev bench suite`."""

import argparse
import re
from collections.abc import Callable, Iterable
from functools import partial
from pathlib import Path
from typing import NamedTuple

from node import HOME

from . import faults, results
from .catalog import KINDS
from .curve import BEAMS, TARGETS
from .neighbours import CASES
from .results import Run, Suite
from .suite import PAGES
from .tables import number, summary_table, table
from .tiers import TIERS

# A comment names a table, and the rows below it are replaced.
MARKED_TABLE = re.compile(r"^(<!-- table: (\w+) -->\n)(?:\|.*\n)*", re.MULTILINE)


class Figure(NamedTuple):
    label: str
    name: str
    best: Callable[[Iterable[float]], float] = min


def cells(run: Run, figure: Figure) -> list[str]:
    """One cell per server. The best is bold, unless another one reads the same."""
    values = [server.figures.get(figure.name) for server in run.servers.values()]
    texts = list(map(number, values))
    known = [value for value in values if value is not None]
    if len(known) > 1 and texts.count(best := number(figure.best(known))) == 1:
        texts[texts.index(best)] = f"**{best}**"
    return texts


def figure_table(figures: list[Figure], run: Run) -> str:
    rows = [[figure.label, *cells(run, figure)] for figure in figures]
    return table(["Figure", *run.servers], rows)


def series_table(
    title: str, series: Iterable[str], figures: list[Figure], run: Run, separator: str = ": "
) -> str:
    """A row for each series, with its figures side by side."""
    header = [title]
    for figure in figures:
        header += [f"{figure.label}: {run.own}", *run.rivals] if run.rivals else [figure.label]
    rows = [
        [
            name,
            *(c for f in figures for c in cells(run, f._replace(name=name + separator + f.name))),
        ]
        for name in series
    ]
    return table(header, rows)


def fault_table(run: Run) -> str:
    """The times are measured in tenths of a second."""
    rows: dict[str, list[str]] = {}
    for name, seconds in run.servers[run.own].figures.items():
        fault = name.partition(": ")[0]
        rows.setdefault(fault, [FAULTS.get(fault, fault)]).append(f"{seconds:.1f}")
    return table(["Fault of one peer", *faults.COLUMNS], list(rows.values()))


def setup_table(suite: Suite) -> str:
    builds: dict[str, str] = {}
    for run in suite.runs.values():
        for name, server in run.servers.items():
            if not server.identity:
                continue
            build = server.identity["version"]
            if name == run.own:  # Its version is that of the API.
                build = f"Commit {server.identity['commit'][:9]}"
            if builds.setdefault(name, build) != build:
                raise ValueError(f"the results are of two builds of {name}")
    return table(["Setup", ""], [list(row) for row in sorted((suite.setup | builds).items())])


CPU = Figure("CPU ms", "CPU ms")
RECALL = Figure("Recall", "recall", max)
THROUGHPUT = [
    Figure("Searches per second, 16 REST clients", "16 REST clients: searches per second", max),
    Figure("Their p99, ms", "16 REST clients: p99 ms"),
    Figure("Recall@10", "recall", max),
]
LOAD = [
    Figure("Time until the upload is acknowledged, s", "load and index: s until acknowledged"),
    Figure("CPU to load and index, s", "load and index: CPU s"),
    Figure("Written for that, MB", "load and index: MB written"),
]
LIFE = [
    *THROUGHPUT,
    Figure("CPU per gRPC search: the first 1,000, ms", "first 1,000 searches: CPU ms"),
    Figure("The same after 5,000 searches", "after 5,000: CPU ms"),
    Figure("The same after 30,000 searches", "after 30,000: CPU ms"),
    *LOAD,
    Figure("Storage directory at rest, MB", "at rest: disk MB"),
    Figure("Memory at rest, other than mapped files, MB", "at rest: anonymous memory MB"),
    Figure("Mapped files in memory then, MB", "at rest: mapped files MB"),
    Figure("Restart: time until ready, s", "restart: s until ready"),
    Figure("Time for the next 100 searches, s", "restart: s for the first 100 searches"),
]
RUSH = [
    Figure("Searches per second at rest", "at rest: requests per second", max),
    Figure("Searches per second beside the writes", "beside writes: requests per second", max),
    Figure("Their p99, ms", "beside writes: p99 ms"),
    Figure("Their recall@10, percent", "beside writes: recall, %", max),
    Figure("The writes' p50, ms", "writes: p50 ms"),
    Figure("The writes' p99, ms", "writes: p99 ms"),
    Figure("Searches that missed an acknowledged point", "acknowledged points not found"),
    Figure("Bytes written per byte of the vectors", "bytes written per byte"),
]
CURVE = [
    Figure(f"Top {limit} at recall {target}, CPU ms", f"top {limit}, recall {target}: CPU ms")
    for limit in BEAMS
    for target in TARGETS
]
TIER_SEARCHES = [
    Figure("Memory MB", "memory MB"),
    Figure("Searches per second", "16 REST clients: searches per second"),
    Figure("p50 ms", "one client: p50 ms"),
    Figure("p99 ms", "one client: p99 ms"),
    Figure("Read kB", "KB read"),
    Figure("Recall@10", "recall"),
]
TIER_LOADS = [
    Figure("Acknowledged, s", "s until acknowledged"),
    Figure("Indexed, s", "s until green"),
    Figure("CPU µs per point", "CPU µs per point"),
    Figure("Bytes written per point", "bytes written per point"),
    Figure("Segments", "segments"),
]
WARM = [Figure("Per second", "per second", max), CPU, Figure("p99 ms", "p99 ms"), RECALL]
WARM_SERIES = ["3x2, top 10", "3x2, top 100", "3x3, upsert 1"]
NEIGHBOURS = [
    Figure("p50 ms alone", "alone: p50 ms"),
    Figure("p50 ms flooded", "flooded: p50 ms"),
    Figure("p99 ms flooded", "flooded: p99 ms"),
    Figure("Flood per second", "the flood: searches per second", max),
]
FAULTS = {
    "disk_hung": "Its disk hangs",
    "disk_full": "Its disk is full",
    "disk_read_only": "Its disk turns read-only",
    "port_blocked": "The others cannot connect to it",
    "one_way": "It cannot connect to the others",
    "cut_from_leader": "Its link to the Raft leader falls silent",
    "name_unresolved": "Its host name stops resolving",
    "stranger": "Its address leads to another cluster",
    "wrong_key": "It restarts with another API key",
    "wrong_clock": "Its clock is off by an hour",
    "certificate_untrusted": "Its certificate is not trusted",
    "certificate_expired": "Its certificate has expired",
}
CLUSTER = [
    Figure("CPU to load and index, s", "load and index: CPU s"),
    Figure("Idle a minute later, percent of a core", "idle: % of a core"),
    Figure("Memory then, other than mapped files, MB", "idle: anonymous memory MB"),
]
PHASE = [
    Figure("Percent of a core", "% of a core"),
    Figure("Search p99 ms", "search p99 ms"),
    Figure("Write p99 ms", "write p99 ms"),
    Figure("Failed", "failed requests"),
]
RESHARD = [
    Figure("Time s", "s"),
    Figure("CPU s", "CPU s"),
    Figure("Read p99 ms", "read p99 ms"),
    Figure("Failed", "failed requests"),
]
RESHARD_SERIES = [f"{phase} {shards} shards" for shards in (8, 4) for phase in ("before", "to")]
TENANTS = [
    Figure("CPU to create and fill one of the second 1,000, ms", "one of the second 1,000: CPU ms"),
    Figure("The same for one of the last 1,000", "one of the last 1,000: CPU ms"),
    Figure("Growth of the heap per collection, kB", "closed shard: kB of heap"),
    Figure("Restart of the empty node, s", "empty, restart: s until ready"),
    Figure("Restart of the full node, s", "full, restart: s until ready"),
]
REOPEN = [
    Figure("Median time of the search that opens it, ms", "closed shard: search p50 ms"),
    Figure("Median time of a later search, ms", "open shard: search p50 ms"),
]
FORK = [
    Figure("Median time of a fork, s", "fork: s until the first read, median"),
    Figure("Median time of a snapshot and its restore, s", "snapshot and restore: s, median"),
    Figure("The fork's own files, MB", "fork: own files MB"),
    Figure("Files that it shares, MB", "fork: shared files MB"),
]
ARCHIVE = [
    Figure("CPU with archiving over without: median", "CPU with archiving / without, median"),
    Figure("The worst of the five pairs", "CPU with archiving / without, most"),
    Figure(
        "Greatest age of the newest restorable moment, s",
        "steady writes: s that the archive is behind, most",
    ),
]

# By name: the scenario, and its table.
TABLES: dict[str, tuple[str, Callable[[Run], str]]] = {
    "life": ("life", partial(figure_table, LIFE)),
    "rush": ("rush", partial(figure_table, RUSH)),
    "kinds_summary": ("kinds", summary_table),
    "kinds": ("kinds", partial(series_table, "Request", KINDS, [CPU, RECALL])),
    "curve": ("curve", partial(figure_table, CURVE)),
    "tier_searches": ("tiers", partial(series_table, "Tier", TIERS, TIER_SEARCHES)),
    "tier_loads": ("tiers", partial(series_table, "Tier", TIERS, TIER_LOADS)),
    "replicas": ("replicas", partial(series_table, "Request", WARM_SERIES, WARM)),
    "neighbours": ("neighbours", partial(series_table, "Case", CASES, NEIGHBOURS, separator=", ")),
    "faults": (faults.SCENARIO, fault_table),
    "cluster": ("cluster", partial(figure_table, CLUSTER)),
    "phases": (
        "cluster",
        partial(series_table, "Phase", ("no writes", "writes", "move", "crash"), PHASE),
    ),
    "reshard": ("reshard", partial(series_table, "Phase", RESHARD_SERIES, RESHARD)),
    "tenants": ("tenant_collections", partial(figure_table, TENANTS)),
    "reopen": ("reopen", partial(figure_table, REOPEN)),
    "fork": ("fork", partial(figure_table, FORK)),
    "archive": ("archive", partial(figure_table, ARCHIVE)),
}


def render(page: str, suite: Suite) -> str:
    """Returns the page with all marked tables written anew."""

    def rewrite(marked: re.Match[str]) -> str:
        comment, name = marked.groups()
        if name == "setup":
            return f"{comment}{setup_table(suite)}\n"
        scenario, make_table = TABLES[name]
        if scenario not in suite.runs:
            raise ValueError(f"the results lack `{scenario}`")
        for server, outcome in suite.runs[scenario].servers.items():
            if outcome.errors:
                raise ValueError(f"{server} failed in `{scenario}`: {outcome.errors[0]}")
        return f"{comment}{make_table(suite.runs[scenario])}\n"

    return MARKED_TABLE.sub(rewrite, page)


def main() -> None:
    parser = argparse.ArgumentParser(prog="./dev bench page", description=__doc__)
    parser.add_argument("page", choices=PAGES, help="the page of this data set")
    parser.add_argument("file", nargs="?", type=Path, help="replaces the file beside the page")
    arguments = parser.parse_args()
    page = PAGES[arguments.page]
    try:
        suite = results.read_suite(arguments.file or page.results)
        text = render(page.file.read_text(), suite)
    except ValueError as error:
        parser.error(str(error))
    from .plots import draw  # Needs matplotlib, which the tests do not.

    draw(list(suite.runs.values()), HOME / "docs/images")
    page.file.write_text(text)


if __name__ == "__main__":
    main()
