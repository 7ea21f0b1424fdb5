"""Measures everything that a page of benchmarks shows. A second call adds what is missing."""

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

from . import faults, holder, results
from .arguments import executable, library, positive
from .data import Dataset
from .libraries import libraries_of
from .results import Run, Suite

OWN, RIVAL = "Sampo", "Qdrant"


class Part(NamedTuple):
    with_rival: bool = True
    options: tuple[str, ...] = ()


class Page(NamedTuple):
    """A page of the manual that shows one run on one data set."""

    file: Path
    parts: dict[str, Part]  # By scenario.

    @property
    def results(self) -> Path:
        return self.file.with_suffix(".json")

    @property
    def has_rival(self) -> bool:
        return any(part.with_rival for part in self.parts.values())


WORDNET = Page(
    HOME / "docs/benchmarks.md",
    {
        "life": Part(),
        "rush": Part(),
        "kinds": Part(),
        "replicas": Part(options=("--only=3x2", "--skip=idle")),
        "neighbours": Part(),
        "cluster": Part(),
        "curve": Part(options=tuple(f"--library={name}" for name in libraries_of("curve"))),
        "reshard": Part(with_rival=False),
        "tenant_collections": Part(with_rival=False, options=("--tenants=10000", "--skip=idle")),
        "reopen": Part(with_rival=False),
        "fork": Part(with_rival=False),
        "archive": Part(with_rival=False),
        faults.SCENARIO: Part(with_rival=False),
    },
)
PASSAGES = Page(
    HOME / "docs/operations/sizing.md",
    {"tiers": Part(with_rival=False, options=("--time-limit=180",))},
)
PAGES = {"wordnet": WORDNET, "passages": PASSAGES}


def make_parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="./dev bench suite", description=__doc__)
    add = parser.add_argument
    add("page", choices=PAGES, help="the page of this data set")
    add("--data", type=Path, required=True, metavar="DIR")
    add("--qdrant", type=executable, metavar="EXECUTABLE", help="the rival, for wordnet")
    add("--qdrant-build", default="Official binary", metavar="TEXT", help="where it is from")
    add("--processor", required=True, metavar="TEXT", help="its generation, such as Skylake")
    add("--launcher", type=executable, default=HOME / "bin/sampo", help="replaces this build")
    add("--json", type=Path, metavar="FILE", help="replaces the file beside the page")
    add("--keep", type=Path, metavar="DIR", help="keeps the loaded collections for a second call")
    add("--time-scale", type=positive, default=1, metavar="FACTOR", help="for a trial")
    return parser


def describe_machine(generation: str) -> str:
    """A virtual machine often hides the generation of its processor in the model's name."""
    info = Path("/proc/cpuinfo").read_text()
    model = re.search(r"^model name\s*: (.*)", info, re.MULTILINE)
    traits = {"hypervisor": "virtual", "avx2": "AVX2", "avx512f": "AVX-512"}
    return ", ".join(
        [
            f"{len(os.sched_getaffinity(0))} cores of {model[1] if model else platform.machine()}",
            generation,
            *(name for flag, name in traits.items() if flag in info.split()),
            f"{holder.meminfo_mb('MemTotal') / 1000:.0f} GB of memory",
        ]
    )


def missing(page: Page, suite: Suite) -> list[str]:
    """The scenarios that have not run, or in which a server failed."""
    return [
        name
        for name in page.parts
        if name not in suite.runs or any(each.errors for each in suite.runs[name].servers.values())
    ]


def measure(scenario: str, arguments: argparse.Namespace, scratch: Path) -> Run:
    """Each scenario has a process of its own, so that none holds the memory of another."""
    if scenario == faults.SCENARIO:
        return faults.measure(OWN, arguments.launcher)
    part, file = PAGES[arguments.page].parts[scenario], scratch / f"{scenario}.json"
    command = [sys.executable, "-m", "footprint", scenario, *part.options, f"--json={file}"]
    command += [f"--data={arguments.data}", f"--keep={arguments.keep or scratch}"]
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
    page = PAGES[arguments.page]
    file = arguments.json or page.results
    suite = Suite({"Machine": describe_machine(arguments.processor)})
    if page.has_rival:
        if not arguments.qdrant:
            parser.error(f"{arguments.page} needs --qdrant")
        suite.setup[f"{RIVAL}'s build"] = arguments.qdrant_build
    try:
        data = Dataset.read(arguments.data)
        if page is WORDNET:
            data.wordnet_payloads()
            for name in libraries_of("curve"):
                library(name)
        if file.exists():
            earlier = results.read_suite(file)
            if earlier.setup != suite.setup or not missing(page, earlier):
                raise ValueError(f"{file} is of another run; delete it to measure again")
            suite = earlier
        results.write(suite, file)
    except (OSError, ValueError, argparse.ArgumentTypeError) as error:
        parser.error(str(error))
    with tempfile.TemporaryDirectory(prefix="footprint") as scratch:
        for scenario in missing(page, suite):
            suite.runs[scenario] = measure(scenario, arguments, Path(scratch))
            results.write(suite, file)
    if failed := missing(page, suite):
        sys.exit(f"A server failed in: {', '.join(failed)}")


if __name__ == "__main__":
    main()
