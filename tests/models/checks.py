"""What the checks with real models share."""

import subprocess
import sys
from pathlib import Path

from node import HOME

MIN_COSINE = 0.999


def require(condition: bool, claim: str) -> None:
    print("ok    " if condition else "FAILED", claim, flush=True)
    if not condition:
        sys.exit(1)


def sampo(port: int, *arguments: str | Path) -> str:
    command = [HOME / "bin/sampo", *arguments, "--url", f"http://127.0.0.1:{port}"]
    output = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True).stdout
    print("$ sampo", *arguments, f"\n{output}", flush=True)
    return output
