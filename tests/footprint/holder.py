"""A program that holds all available memory except the MB in its argument, until its input ends."""

import sys
from collections.abc import Callable
from pathlib import Path

MEMINFO = Path("/proc/meminfo")
STEP_MB = 16


def meminfo_mb(name: str, file: Path = MEMINFO) -> float:
    fields = dict(line.split(":") for line in file.read_text().splitlines())
    return int(fields[name].split()[0]) * 1024 / 1e6


def fill(available_mb: Callable[[], float], spare_mb: float) -> list[bytes]:
    held = []
    while available_mb() > spare_mb + STEP_MB / 2:
        held.append(b"\1" * (STEP_MB * 10**6))  # Zeros would get no pages.
    return held


if __name__ == "__main__":
    Path("/proc/self/oom_score_adj").write_text("1000")  # If memory runs out, this process dies.
    held = fill(lambda: meminfo_mb("MemAvailable"), float(sys.argv[1]))
    print("holding", flush=True)
    sys.stdin.read()
