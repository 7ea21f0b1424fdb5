"""Starts a node and puts programs to it that use official clients and frameworks, unchanged."""

import argparse
import os
import subprocess
import sys
import time

from clients import toolchains
from node import running

PROGRAMS = {
    "langchain": (toolchains.python, "langchain_search.py"),
    "llama-index": (toolchains.python, "llama_index_search.py"),
    "haystack": (toolchains.python, "haystack_search.py"),
    "vectordbbench-local": (toolchains.vectordbbench, "qdrantlocal"),
    "vectordbbench-cloud": (toolchains.vectordbbench, "qdrantcloud"),
    "python": (toolchains.python, "official.py"),
    "java": (toolchains.java, "Scenario.java"),
    "javascript-rest": (toolchains.javascript, "rest.mjs"),
    "javascript-grpc": (toolchains.javascript, "grpc.mjs"),
    "go": (toolchains.go, "scenario"),
    "rust": (toolchains.rust, "sampo-clients"),
}
LIMIT = 300  # seconds for a program


def outcome(name, environment):
    """What became of a program: a word, and what it says."""
    prepare, program = PROGRAMS[name]
    try:
        command = prepare(program)
        done = subprocess.run(command, env=environment, capture_output=True, text=True, timeout=LIMIT)
    except toolchains.Missing as missing:
        return "left out", str(missing)
    except (RuntimeError, subprocess.TimeoutExpired) as failure:
        return "FAILED", str(failure)
    if done.returncode:
        return "FAILED", (done.stderr or done.stdout).strip()[-2000:]
    return "ok", done.stdout.strip().splitlines()[-1]


def main():
    options = argparse.ArgumentParser(prog="./dev compat clients", description=__doc__)
    options.add_argument("names", nargs="*", metavar="NAME", help=f"some of {', '.join(PROGRAMS)}")
    options.add_argument("--ports", type=int, nargs=2, help="REST and gRPC of a running server")
    given = options.parse_args()
    unknown = set(given.names) - PROGRAMS.keys()
    if unknown:
        options.error(f"unknown: {', '.join(sorted(unknown))}")
    failed = False
    with running(given.ports) as (http, grpc):
        environment = dict(
            os.environ,
            SAMPO_URL=f"http://127.0.0.1:{http}",
            SAMPO_GRPC_PORT=str(grpc),
            SAMPO_SCENARIO=str(toolchains.SOURCES / "scenario.json"),
        )
        for name in given.names or PROGRAMS:
            began = time.monotonic()
            word, said = outcome(name, environment)
            failed |= word == "FAILED"
            print(f"{word:9} {name:20} {time.monotonic() - began:5.1f} s  {said}", flush=True)
    sys.exit(1 if failed else 0)


if __name__ == "__main__":
    main()
