"""Runs `./dev bench faults` for the suite. That program is in Java, beside the soak's faults."""

import os
import re
import subprocess
from pathlib import Path

from node import HOME

from .results import Outcome, Run

SCENARIO = "faults"
COLUMNS = ("Read, s", "Write, s", "Linearizable write, s", "Named after, s")
# A row has the fault, the sick peer's roles and the columns.
ROW = re.compile(r"^\| ([a-z_]+) \| [^|]+ \| (.*) \|$", re.MULTILINE)


def measure(name: str, launcher: Path) -> Run:
    environment = os.environ | {"SAMPO_JAVA_OPTS": f"-Dsampo.launcher={launcher}"}
    command = [str(HOME / "dev"), "bench", SCENARIO]
    done = subprocess.run(command, env=environment, stdout=subprocess.PIPE, text=True, check=False)
    print(done.stdout, flush=True)
    return Run(SCENARIO, "none", {}, {name: parse(done.stdout, done.returncode)})


def parse(output: str, status: int) -> Outcome:
    """A fault that struck several roles gets the longest time of each column."""
    outcome = Outcome()
    for fault, cells in ROW.findall(output):
        for column, cell in zip(COLUMNS, cells.split(" | "), strict=True):
            figure = f"{fault}: {column}"
            try:
                outcome.figures[figure] = max(float(cell), outcome.figures.get(figure, 0))
            except ValueError:
                outcome.errors.append(f"{figure} {cell}")
    if status or not outcome.figures:
        outcome.errors.append(f"exited with status {status} after {len(outcome.figures)} figures")
    return outcome
