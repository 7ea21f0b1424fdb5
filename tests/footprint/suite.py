"""Measures everything that docs/benchmarks.md shows. A second call adds what is missing."""

import argparse
import os
import platform
import re
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import NamedTuple

from node import HOME

from . import holder, results
from .arguments import executable, library, positive
from .data import Dataset
from .libraries import libraries_of
from .results import Run, Suite

RESULTS = HOME / "docs/benchmarks.json"
OWN, RIVAL = "Sampo", "Qdrant"


class Part(NamedTuple):
    data: str = "wordnet"
    with_rival: bool = True
    options: tuple[str, ...] = ()


# By scenario. The first one on the passages also measures their load.
PARTS = {
    "life": Part(),
    "kinds": Part(),
    "curve": Part(options=tuple(f"--library={name}" for name in libraries_of("curve"))),
    "cluster": Part(),
    "saturate": Part("passages"),
    "filters": Part("passages"),
    "scarce": Part("passages"),
    "reshard": Part(with_rival=False),
    "tenant_collections": Part(with_rival=False, options=("--tenants=10000", "--skip=idle")),
    "reopen": Part(with_rival=False),
    "fork": Part(with_rival=False),
    "archive": Part(with_rival=False),
}


def make_parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="./dev bench suite", description=__doc__)
    add = parser.add_argument
    add("--wordnet", type=Path, required=True, metavar="DIR")
    add("--passages", type=Path, required=True, metavar="DIR")
    add("--qdrant", type=executable, required=True, metavar="EXECUTABLE")
    add("--qdrant-build", default="Official binary", metavar="TEXT", help="where it is from")
    add("--launcher", type=executable, default=HOME / "bin/sampo", help="replaces this build")
    add("--json", type=Path, default=RESULTS, metavar="FILE")
    add("--keep", type=Path, metavar="DIR", help="keeps the loaded collections for a second call")
    add("--time-scale", type=positive, default=1, metavar="FACTOR", help="for a trial")
    return parser


def describe_machine() -> str:
    info = Path("/proc/cpuinfo").read_text()
    model = re.search(r"^model name\s*: (.*)", info, re.MULTILINE)
    traits = {"hypervisor": "virtual", "avx2": "AVX2", "avx512f": "AVX-512"}
    return ", ".join(
        [
            f"{len(os.sched_getaffinity(0))} cores of {model[1] if model else platform.machine()}",
            *(name for flag, name in traits.items() if flag in info.split()),
            f"{holder.meminfo_mb('MemTotal') / 1000:.0f} GB of memory",
        ]
    )


def missing(suite: Suite) -> list[str]:
    """The scenarios that have not run, or in which a server failed."""
    return [
        name
        for name in PARTS
        if name not in suite.runs or any(each.errors for each in suite.runs[name].servers.values())
    ]


def measure(scenario: str, arguments: argparse.Namespace, scratch: Path) -> Run:
    """Each scenario has a process of its own, so that none holds the memory of another."""
    part, file = PARTS[scenario], scratch / f"{scenario}.json"
    command = [sys.executable, "-m", "footprint", scenario, *part.options, f"--json={file}"]
    command += [f"--data={getattr(arguments, part.data)}", f"--keep={arguments.keep or scratch}"]
    command += [f"--name={OWN}", f"--launcher={arguments.launcher}"]
    command += [f"--time-scale={arguments.time_scale}"]
    if part.with_rival:
        command += [f"--rival={RIVAL}={arguments.qdrant}"]
    subprocess.run(command, check=False)  # A server's failure is in the results.
    (run,) = results.read(file)
    del run.options["keep"]
    return run


def main() -> None:
    parser = make_parser()
    arguments = parser.parse_args()
    suite = Suite({"Machine": describe_machine(), f"{RIVAL}'s build": arguments.qdrant_build})
    try:
        for name in libraries_of("curve"):
            library(name)
        Dataset.read(arguments.wordnet).wordnet_payloads()
        Dataset.read(arguments.passages)
        if arguments.json.exists():
            earlier = results.read_suite(arguments.json)
            if earlier.setup != suite.setup or not missing(earlier):
                raise ValueError(f"{arguments.json} is of another run; delete it to measure again")
            suite = earlier
        results.write(suite, arguments.json)
    except (OSError, ValueError, argparse.ArgumentTypeError) as error:
        parser.error(str(error))
    with tempfile.TemporaryDirectory(prefix="footprint") as scratch:
        for scenario in missing(suite):
            suite.runs[scenario] = measure(scenario, arguments, Path(scratch))
            results.write(suite, arguments.json)
    if failed := missing(suite):
        sys.exit(f"A server failed in: {', '.join(failed)}")


if __name__ == "__main__":
    main()
