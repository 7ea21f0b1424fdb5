"""The plots of docs/benchmarks.md."""

import re
from pathlib import Path

from matplotlib.figure import Figure
from matplotlib.patches import Patch
from matplotlib.ticker import FuncFormatter, LogLocator, NullFormatter

from .catalog import KINDS, WRITES
from .life import EF_VALUES
from .results import Outcome, Run
from .tables import kind_ratios

WIN, LOSS = "#3b7dbf", "#d62728"
DPI = 120


def draw(runs: list[Run], folder: Path) -> None:
    """Draws the last run of `life` on each data set, and the last of `kinds` with each rival."""
    folder.mkdir(parents=True, exist_ok=True)
    lives = {
        run.data: run
        for run in runs
        if run.scenario == "life" and any(map(has_curve, run.servers.values()))
    }
    if lives:
        cost_and_recall(list(lives.values())).savefig(folder / "cost-and-recall.png", dpi=DPI)
    duels = {rival: run for run in runs if run.scenario == "kinds" for rival in run.rivals}
    for rival, run in duels.items():
        if ratios := kind_ratios(run, rival, KINDS):
            slug = re.sub("[^a-z0-9.]+", "-", rival.lower())
            relative_costs(ratios, run.own, rival).savefig(folder / f"kinds-{slug}.png", dpi=DPI)


def has_curve(server: Outcome) -> bool:
    return f"hnsw_ef {EF_VALUES[-1]}: recall" in server.figures


def cost_and_recall(runs: list[Run]) -> Figure:
    figure = Figure(figsize=(1.6 + 4.4 * len(runs), 3.8), layout="constrained")
    names = list({name: None for run in runs for name in run.servers})
    for axes, run in zip(figure.subplots(1, len(runs), squeeze=False)[0], runs, strict=True):
        axes.set(title=run.data, xlabel="Recall@10", ylabel="Server CPU per search, ms")
        for name, server in run.servers.items():
            if has_curve(server):
                recalls = [server.figures[f"hnsw_ef {ef}: recall"] for ef in EF_VALUES]
                costs = [server.figures[f"hnsw_ef {ef}: CPU ms"] for ef in EF_VALUES]
                index = names.index(name)
                axes.plot(recalls, costs, f"C{index % 10}{'os^Dv'[index % 5]}-", label=name)
        axes.set_ylim(bottom=0)
        axes.grid(alpha=0.3)
        axes.legend()
    return figure


def relative_costs(ratios: dict[str, float], own: str, rival: str) -> Figure:
    """Bars from a ratio of 1 on a log scale, with the worst on top."""
    kinds = sorted(ratios, key=ratios.__getitem__)
    values = [ratios[kind] for kind in kinds]
    colors = [LOSS if value > 1 else WIN for value in values]
    figure = Figure(figsize=(7.5, 1.3 + 0.19 * len(kinds)), layout="constrained")
    axes = figure.add_subplot(xscale="log", xlabel=f"Server CPU per request: {own} ÷ {rival}")
    labels = [f"{kind} (write)" if kind in WRITES else kind for kind in kinds]
    bars = axes.barh(labels, [value - 1 for value in values], left=1, height=0.7, color=colors)
    texts = [f"{value:.2f}" if value >= 0.1 else f"{value:.2g}" for value in values]
    axes.bar_label(bars, texts, padding=3, fontsize=8)
    for label, color in zip(axes.get_yticklabels(), colors, strict=True):
        label.set(fontsize=9, color=LOSS if color == LOSS else "black")
    axes.axvline(1, color="black", linewidth=1)
    axes.set(
        xlim=(min(values[0], 1) / 1.8, max(values[-1], 1.25) * 1.8), ylim=(-0.7, len(kinds) - 0.3)
    )
    axes.xaxis.set_major_locator(LogLocator(subs=(1, 2, 5)))
    axes.xaxis.set_major_formatter(FuncFormatter(lambda value, _: f"{value:g}"))
    axes.xaxis.set_minor_formatter(NullFormatter())
    axes.grid(axis="x", alpha=0.3)
    axes.set_axisbelow(True)
    legend = [Patch(color=WIN, label=f"{own} needs less"), Patch(color=LOSS, label="needs more")]
    figure.legend(handles=legend, loc="outside upper right", ncols=2, frameon=False)
    return figure
