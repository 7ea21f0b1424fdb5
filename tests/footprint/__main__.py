"""Runs scenarios against this build and, in the same run, against a baseline."""

import argparse
import signal
import sys
import tempfile
from pathlib import Path

from node import HOME

from .data import Dataset
from .scenarios import EF_VALUES, SCENARIOS
from .server import Server

Results = dict[str, dict[str, float]]


def measure(scenario: str, launcher: Path, data: Dataset) -> dict[str, float]:
    figures = {}
    with tempfile.TemporaryDirectory(prefix="footprint") as folder:
        server = Server(launcher.resolve(), Path(folder))
        try:
            for name, value in SCENARIOS[scenario](server, data):
                print(f"  {name} {value:.3f}", file=sys.stderr, flush=True)
                figures[name] = value
        finally:
            server.stop(signal.SIGKILL)
    return figures


def print_table(scenario: str, results: Results) -> None:
    print(f"{scenario:44}" + "".join(f"{server:>12}" for server in results))
    own, *others = results.values()
    for name, value in own.items():
        line = f"{name:44}{value:12.3f}"
        for other in others:
            line += f"{other[name]:12.3f}" + (f"{value / other[name]:8.2f}x" if other[name] else "")
        print(line, flush=True)


def plot(results: Results, file: Path) -> None:
    from matplotlib.figure import Figure

    figure = Figure(figsize=(6.4, 3.6), layout="constrained")
    axes = figure.add_subplot(xlabel="Recall@10", ylabel="Server CPU per search, ms")
    for server, figures in results.items():
        recalls = [figures[f"hnsw_ef {ef}: recall"] for ef in EF_VALUES]
        costs = [figures[f"hnsw_ef {ef}: CPU ms"] for ef in EF_VALUES]
        axes.plot(recalls, costs, marker="o", label=server)
    axes.set_ylim(bottom=0)
    axes.grid(alpha=0.3)
    axes.legend()
    figure.savefig(file, dpi=120)


def main() -> None:
    parser = argparse.ArgumentParser(prog="./dev bench footprint", description=__doc__)
    parser.add_argument("scenarios", nargs="+", choices=SCENARIOS)
    parser.add_argument("--data", type=Path, required=True, help="see docs/benchmarks.md")
    parser.add_argument("--baseline", type=Path, help="the launcher of another build, or Qdrant")
    parser.add_argument("--plot", type=Path, help="where `life` draws cost against recall")
    options = parser.parse_args()
    data = Dataset.read(options.data)
    launchers = {"this build": HOME / "bin/sampo", "baseline": options.baseline}
    for scenario in options.scenarios:
        results = {name: measure(scenario, path, data) for name, path in launchers.items() if path}
        print_table(scenario, results)
        if options.plot and scenario == "life":
            plot(results, options.plot)


if __name__ == "__main__":
    main()
