"""Puts the same random collections, writes and reads to Sampo and to engines that nobody here wrote.

The judges are the in-memory mode of qdrant-client and, where it is installed, qdrant-edge-py, the
reference's own engine. Sampo is asked over REST and gRPC, with one shard or several. Every case
follows from its seed; one that goes wrong prints it.
"""

import argparse
import sys
import time
import warnings

from differential.trial import Bench
from node import running


def main():
    options = argparse.ArgumentParser(prog="./dev compat differential", description=__doc__)
    options.add_argument("--seeds", type=int, default=100, help="how many cases")
    options.add_argument("--first", type=int, default=1, help="the first seed")
    options.add_argument("--queries", type=int, default=20, help="for each case")
    options.add_argument("--seconds", type=float, help="begins no other case after them")
    options.add_argument("--ports", type=int, nargs=2, help="REST and gRPC of a running server")
    options.add_argument("--local-only", action="store_true", help="the client's mode judges every case alone")
    given = options.parse_args()
    warnings.filterwarnings("ignore")
    wrong = done = 0
    with running(given.ports) as ports:
        bench = Bench(*ports, queries=given.queries, with_engine=not given.local_only)
        end = time.monotonic() + given.seconds if given.seconds else float("inf")
        for seed in range(given.first, given.first + given.seeds):
            if time.monotonic() > end:
                break
            done += 1
            for what in bench.differences(seed):
                wrong += 1
                print(f"seed {seed}, {what}", flush=True)
        bench.close()
    print(f"seeds {given.first} to {given.first + done - 1}, {bench.summary()}: {wrong} differences")
    sys.exit(1 if wrong else 0)


if __name__ == "__main__":
    main()
