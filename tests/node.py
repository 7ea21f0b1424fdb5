"""A node of this build, for the programs in Python among the tests."""

import os
import random
import socket
import subprocess
import sys
import tempfile
import time
import urllib.request
from contextlib import contextmanager, suppress
from itertools import cycle, islice
from pathlib import Path

HOME = Path(__file__).resolve().parents[1]
MEMORY = Path("/dev/shm")
PORTS = range(10_000, 32_768)
PORTS_IN_TURN = cycle(random.SystemRandom().sample(PORTS, len(PORTS)))


def scratch():
    """A folder for a while, in memory where there is one: nothing in it has to outlive a crash."""
    return tempfile.TemporaryDirectory(dir=MEMORY if os.access(MEMORY, os.W_OK) else None)


def free_port():
    """One that nobody listens on, and that the system never chooses for a connection."""
    for port in islice(PORTS_IN_TURN, len(PORTS)):
        with socket.socket() as probe, suppress(OSError):
            probe.bind(("127.0.0.1", port))
            return port
    sys.exit("no port is free")


@contextmanager
def running(ports=None):
    """Ports of REST and gRPC: those given, or of a node that is started and stopped here."""
    if ports:
        yield tuple(ports)
        return
    with scratch() as folder, started(folder) as (_, http, grpc):
        yield http, grpc


@contextmanager
def started(folder, **variables):
    """The process of a node that keeps its files in that folder, and its ports of REST and gRPC."""
    http, grpc = free_port(), free_port()
    with open(f"{folder}/log", "w+") as log:
        env = dict(
            os.environ,
            QDRANT__SERVICE__HOST="127.0.0.1",
            QDRANT__SERVICE__HTTP_PORT=str(http),
            QDRANT__SERVICE__GRPC_PORT=str(grpc),
            QDRANT__STORAGE__STORAGE_PATH=f"{folder}/storage",
            QDRANT__STORAGE__SNAPSHOTS_PATH=f"{folder}/snapshots",
            **variables,
        )
        process = subprocess.Popen([HOME / "bin/sampo"], cwd=folder, env=env, stdout=log, stderr=log)
        try:
            _await_ready(process, http, log)
            yield process, http, grpc
        finally:
            process.terminate()
            process.wait(30)


def _await_ready(process, port, log):
    deadline = time.monotonic() + 300  # a first start builds
    while time.monotonic() < deadline and process.poll() is None:
        try:
            with urllib.request.urlopen(f"http://127.0.0.1:{port}/readyz", timeout=1):
                return
        except OSError:
            time.sleep(0.1)
    log.seek(0)
    sys.exit("the server did not start:\n" + log.read())
