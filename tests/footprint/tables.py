"""Markdown tables of a run."""

import json
from collections.abc import Iterable
from statistics import geometric_mean

from .catalog import KINDS, READS, WRITES
from .kinds import LARGE
from .results import Run

# What the table of kinds shows beside their CPU time, for all servers in one cell.
DETAILS = (f"CPU ms{LARGE}", "large / small", "recall", f"recall{LARGE}")


def number(value: float | None) -> str:
    if value is None:
        return "-"
    if abs(value) >= 100 or isinstance(value, int):
        return f"{value:,.0f}"
    return f"{value:#.3g}".rstrip(".")


def table(header: list[str], rows: list[list[str]]) -> str:
    if not rows:
        return ""
    lines = ["| " + " | ".join(cells) + " |" for cells in (header, *rows)]
    return "\n".join([lines[0], "|---" * len(header) + "|", *lines[1:]])


def kind_ratios(run: Run, rival: str, kinds: Iterable[str]) -> dict[str, float]:
    """This build's CPU time divided by the rival's, for those of the kinds that both served."""
    return {kind: ratio for kind in kinds if (ratio := run.ratio(f"{kind}: CPU ms", rival))}


def columns(run: Run) -> list[str]:
    return [*run.servers, *(f"÷ {rival}" for rival in run.rivals)]


def values(run: Run, figure: str) -> list[str]:
    return [number(server.figures.get(figure)) for server in run.servers.values()]


def comparison(run: Run, figure: str) -> list[str]:
    return [*values(run, figure), *(number(run.ratio(figure, rival)) for rival in run.rivals)]


def server_table(run: Run) -> str:
    fields = ("title", "version", "commit")
    rows = [
        [name, *(str(server.identity.get(field, "-")) for field in fields)]
        for name, server in run.servers.items()
    ]
    return table(["Server", *(field.capitalize() for field in fields)], rows)


def figure_table(run: Run) -> str:
    kinds = KINDS if run.scenario in ("kinds", "growth") else {}
    figures = [name for name in run.figures() if name.rpartition(": ")[0] not in kinds]
    return table(["Figure", *columns(run)], [[name, *comparison(run, name)] for name in figures])


def kind_table(run: Run) -> str:
    figures = run.figures()
    kinds = [kind for kind in KINDS if f"{kind}: CPU ms" in figures]
    details = [name for name in DETAILS if any(f"{kind}: {name}" in figures for kind in kinds)]

    def row(kind: str) -> list[str]:
        names = [f"{kind}: {detail}" for detail in details]
        cells = [" / ".join(values(run, name)) if name in figures else "" for name in names]
        return [kind, *comparison(run, f"{kind}: CPU ms"), *cells]

    return table(["CPU ms per request", *columns(run), *details], list(map(row, kinds)))


def summary_table(run: Run) -> str:
    def worst(ratios: dict[str, float]) -> str:
        kind = max(ratios, key=ratios.__getitem__, default=None)
        return f"{number(ratios[kind])} ({kind})" if kind else "-"

    rows = []
    for rival in run.rivals:
        reads, writes = kind_ratios(run, rival, READS), kind_ratios(run, rival, WRITES)
        if reads or writes:
            mean = number(geometric_mean(reads.values()) if reads else None)
            cheaper = f"{sum(ratio < 1 for ratio in reads.values())} of {len(reads)}"
            rows.append([rival, mean, cheaper, worst(reads), worst(writes)])
    return table(
        ["CPU ÷", "Geometric mean of reads", "Cheaper reads", "Worst read", "Worst write"], rows
    )


def markdown(run: Run) -> str:
    options = f"Options: `{json.dumps(run.options)}`" if run.options else ""
    errors = [
        f"- {name} failed: {' '.join(error.split())}"
        for name, server in run.servers.items()
        for error in server.errors
    ]
    tables = (each(run) for each in (server_table, figure_table, kind_table, summary_table))
    blocks = [f"## `{run.scenario}` (data set: {run.data})", options, *tables, "\n".join(errors)]
    return "\n\n".join(filter(None, blocks)) + "\n"
