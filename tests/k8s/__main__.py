"""Runs the scenarios inside the sandbox."""

import argparse
import contextlib
import os
import socket
import subprocess
import threading
import time
from pathlib import Path

from k8s import scenarios

LOGS = Path("/var/log")


def keep_pod_logs() -> None:
    """Links each container's log, because the kubelet deletes it with the pod."""
    while True:
        with contextlib.suppress(FileNotFoundError):
            for log in LOGS.glob("pods/*/*/*.log"):
                with contextlib.suppress(FileExistsError):
                    os.link(log, LOGS / f"{log.parents[1].name}_{log.name}")
        time.sleep(1)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("released", type=Path, help="the folder k8s of the last release")
    parser.add_argument("scenario", nargs="?", choices=["keys", "lifecycle", "upgrade"])
    arguments = parser.parse_args()
    if socket.gethostname() != "sandbox":
        parser.error("this test deletes pods and volumes; start it with ./dev k8s")
    threading.Thread(target=keep_pod_logs, daemon=True).start()
    try:
        if arguments.scenario in (None, "keys"):
            scenarios.generated_key()
            scenarios.keyless_upgrade(arguments.released / "chart")
        if arguments.scenario in (None, "lifecycle"):
            scenarios.lifecycle()
        if arguments.scenario in (None, "upgrade"):
            scenarios.upgrade(arguments.released / "cluster.yaml")
    finally:
        with (LOGS / "events.log").open("w") as events:
            subprocess.run(["kubectl", "events", "--all-namespaces"], stdout=events, check=False)
    scenarios.announce("Passed: no request failed and no write was lost")


if __name__ == "__main__":
    main()
