"""Runs scenarios on this build and on its rivals. See docs/contributing/benchmarks.md."""

import argparse
import os
import signal
import sys
import tempfile
from dataclasses import asdict, replace
from functools import partial
from pathlib import Path

from node import HOME

from . import results
from .arguments import (
    SELECTABLE,
    baseline,
    executable,
    json_object,
    library,
    name_words,
    parts,
    positive,
    positive_count,
    rival,
    storage,
    tenant_count,
)
from .catalog import select
from .data import Dataset
from .libraries import LIBRARIES
from .limits import LIMITS
from .runner import Column, measure
from .scenario import PARTS, Options, Scenario
from .scenarios import SCENARIOS
from .tables import markdown


def make_parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="./dev bench footprint", description=__doc__)
    parser.set_defaults(rivals=[], libraries=[], **asdict(Options()))
    add = parser.add_argument
    add("scenarios", nargs="+", choices=SCENARIOS)
    add("--data", type=Path, required=True, metavar="DIR")
    add_rival = partial(add, action="append", dest="rivals")
    add_rival("--rival", type=rival, metavar="NAME=EXECUTABLE", help="a server to compare with")
    add_rival("--baseline", type=baseline, metavar="LAUNCHER", help="a rival named 'baseline'")
    add_library = partial(add, action="append", dest="libraries", metavar="|".join(LIBRARIES))
    add_library("--library", type=library, help="a library to compare with")
    add("--launcher", type=executable, default=HOME / "bin/sampo", help="replaces this build")
    add("--name", default="this build", help="the name of this build in tables and plots")
    add("--json", type=Path, metavar="FILE", help="adds the results, for ./dev bench report")
    add("--only", type=name_words, metavar="WORD,...", help="selects parts of a scenario by name")
    add("--skip", type=parts, metavar="PART,...", help=f"any of {', '.join(PARTS)}")
    add("--settings", type=json_object, metavar="JSON", help="more settings of the collection")
    add("--tenants", type=tenant_count, metavar="N", help="the number of collections or keys")
    add(
        "--points",
        type=positive_count,
        metavar="N",
        help="the number of points, if a scenario makes its own",
    )
    add("--peers", type=positive_count, metavar="N", help="the size of a scenario's cluster")
    add_source = partial(parser.add_mutually_exclusive_group().add_argument, metavar="DIR")
    add_source("--keep", help="keeps what each server has loaded, for later runs")
    add_source("--storage", type=storage, help="a loaded storage directory for all servers")
    add("--cache-share", type=positive, metavar="SHARE", help="of the files, for `scarce`")
    add("--limit-by", choices=LIMITS, help="how `scarce` limits the page cache")
    add("--time-scale", type=positive, metavar="FACTOR", help="scales rests, phases and repeats")
    add("--seconds", type=positive, metavar="S", help="of a measured phase of a live collection")
    add("--lead-seconds", type=positive, metavar="S", help="of the requests that warm up for it")
    add(
        "--time-limit", type=positive, default=60, metavar="MINUTES", help="per server and scenario"
    )
    return parser


def main() -> None:
    parser = make_parser()
    arguments = parser.parse_args()
    executables = dict([(arguments.name, arguments.launcher), *arguments.rivals])
    if len(executables) <= len(arguments.rivals) or executables.keys() & arguments.libraries:
        parser.error("two servers have the same name")
    for name in arguments.libraries:
        if LIBRARIES[name].scenario not in arguments.scenarios:
            parser.error(f"--library {name} needs the scenario `{LIBRARIES[name].scenario}`")
    for name, names in SELECTABLE.items():
        if name in arguments.scenarios and not select(arguments.only, names):
            parser.error(f"--only selects nothing of `{name}`")
    if arguments.storage and arguments.settings:
        parser.error("--settings cannot change the collection of --storage")
    defaults = asdict(Options())
    chosen = {k: v for k, v in vars(arguments).items() if k in defaults and v != defaults[k]}
    runs: list[results.Run] = []

    def save() -> None:
        if arguments.json:
            results.write(runs, arguments.json)

    try:
        data, options = Dataset.read(arguments.data), Options(**chosen)
        if arguments.json and arguments.json.exists():
            runs += results.read(arguments.json)
        if options.keep:
            os.makedirs(options.keep, exist_ok=True)
        save()
    except (OSError, ValueError) as error:
        parser.error(str(error))

    def columns(name: str, options: Options) -> dict[str, Column]:
        def bind(scenario: Scenario, executable: Path) -> Column:
            return Column(executable, lambda server: scenario(server, data, options))

        found = {each: bind(SCENARIOS[name], path) for each, path in executables.items()}
        for each in arguments.libraries:
            if LIBRARIES[each].scenario == name:
                found[each] = bind(LIBRARIES[each].run, Path(sys.executable))
        return found

    signal.signal(signal.SIGTERM, lambda *_: sys.exit("terminated"))  # Stops the servers too.
    failed = False
    with tempfile.TemporaryDirectory(prefix="footprint") as loads:
        options = replace(options, keep=options.keep or loads)
        for name in arguments.scenarios:
            points, dimensions = data.vectors.shape
            run = results.Run(name, f"{points:,} points of {dimensions:,} dimensions", chosen)
            runs.append(run)
            measure(run, columns(name, options), 60 * arguments.time_limit, save)
            print(markdown(run), flush=True)
            failed |= any(server.errors for server in run.servers.values())
    sys.exit(failed)


if __name__ == "__main__":
    main()
