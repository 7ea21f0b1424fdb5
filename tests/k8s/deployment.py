"""A Sampo cluster in a namespace of its own, operated with kubectl and helm."""

import base64
import json
import subprocess
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from k8s.rest import API_KEY, COLLECTION, RequestError, request
from k8s.workload import REPLICAS, SHARDS

HERE = Path(__file__).parent
CHART = HERE.parents[1] / "k8s" / "chart"
TIMEOUT_SECONDS = 420
POLL_SECONDS = 2


def eventually(check: Callable[[], object]) -> None:
    """Repeats a check until it passes; raises its last failure after the timeout."""
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while True:
        try:
            check()
        except AssertionError, RequestError:
            if time.monotonic() > deadline:
                raise
            time.sleep(POLL_SECONDS)
        else:
            return


class Deployment:
    """The StatefulSet `sampo`. Creates its namespace and the Secret with its API key."""

    def __init__(self, namespace: str) -> None:
        self._namespace = namespace
        self.kubectl("create", "namespace", namespace)
        self.kubectl("create", "secret", "generic", "keys", f"--from-literal=api-key={API_KEY}")

    def kubectl(self, *arguments: str, stdin: str = "") -> str:
        return self._run("kubectl", *arguments, stdin=stdin)

    def helm(self, *arguments: str) -> str:
        return self._run("helm", *arguments)

    def install_or_upgrade(self, *options: str, chart: Path = CHART) -> None:
        values = f"--values={HERE / 'config' / 'values.yaml'}"
        self.helm("upgrade", "--install", "sampo", str(chart), values, *options)

    def scale(self, replicas: int) -> None:
        self.install_or_upgrade(f"--set=replicaCount={replicas}")

    def service_address(self) -> str:
        return self.kubectl("get", "service/sampo", "--output=jsonpath={.spec.clusterIP}")

    def generated_key(self) -> str:
        """Returns the key in the chart's own Secret, or an empty string without that Secret."""
        entry = "--output=jsonpath={.data.api-key}"
        encoded = self.kubectl("get", "secret/sampo-api-key", "--ignore-not-found", entry)
        return base64.b64decode(encoded).decode()

    def peer_ids(self) -> list[int]:
        """Returns the peer id of each pod, by ordinal."""
        return [status["peer_id"] for status in self._get_from_each(self._pods(), "/cluster")]

    def await_ready(self, peers: int) -> None:
        """Waits until exactly this many pods are ready and form one cluster."""
        eventually(lambda: self._ready_pods(peers))

    def await_balanced(self, peers: int) -> None:
        """Also waits until all replicas are Active and evenly spread."""

        def check() -> None:
            for info in self._get_from_each(self._ready_pods(peers), f"{COLLECTION}/cluster"):
                states = [shard["state"] for shard in info["local_shards"] + info["remote_shards"]]
                assert states == ["Active"] * SHARDS * REPLICAS, info
                assert len(info["local_shards"]) == SHARDS * REPLICAS // peers, info
                assert not info["shard_transfers"], info

        eventually(check)

    def await_log(self, pod: str, text: str) -> None:
        def check() -> None:
            assert text in self.kubectl("logs", pod), f"{pod} has not logged: {text}"

        eventually(check)

    def restarts(self) -> int:
        """Returns how often the containers of the current pods have crashed or were killed."""
        return sum(pod["status"]["containerStatuses"][0]["restartCount"] for pod in self._pods())

    def _ready_pods(self, peers: int) -> list[Any]:
        pods = self._pods()
        assert len(pods) == peers, f"{len(pods)} pods instead of {peers}"
        for pod in pods:
            conditions = {c["type"]: c["status"] for c in pod["status"].get("conditions", [])}
            assert conditions.get("Ready") == "True", f"{pod['metadata']['name']} is not ready"
        statuses = self._get_from_each(pods, "/cluster")
        members = {str(status["peer_id"]) for status in statuses}
        assert all(set(status["peers"]) == members for status in statuses), statuses
        return pods

    def _pods(self) -> list[Any]:
        path = f"/api/v1/namespaces/{self._namespace}/pods"
        return list(json.loads(self.kubectl("get", "--raw", path))["items"])

    @staticmethod
    def _get_from_each(pods: list[Any], path: str) -> list[Any]:
        return [request(pod["status"]["podIP"], "GET", path) for pod in pods]

    def _run(self, program: str, *arguments: str, stdin: str = "") -> str:
        command = [program, "--namespace", self._namespace, *arguments]
        result = subprocess.run(
            command,
            input=stdin,
            capture_output=True,
            text=True,
            timeout=TIMEOUT_SECONDS,
            check=False,
        )
        assert result.returncode == 0, f"{' '.join(command)}: {result.stderr}"
        return result.stdout
