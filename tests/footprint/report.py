"""Prints the Markdown tables of saved runs, and draws their plots."""

import argparse
from pathlib import Path

from . import results
from .tables import markdown


def main() -> None:
    parser = argparse.ArgumentParser(prog="./dev bench report", description=__doc__)
    parser.add_argument("files", nargs="+", type=Path, help="what `footprint --json` has written")
    parser.add_argument("--plots", type=Path, metavar="DIR", help="needs matplotlib")
    arguments = parser.parse_args()
    try:
        runs = [run for file in arguments.files for run in results.read(file)]
    except ValueError as error:
        parser.error(str(error))
    print("\n".join(map(markdown, runs)), end="")
    if arguments.plots:
        from .plots import draw

        draw(runs, arguments.plots)


if __name__ == "__main__":
    main()
