"""What operators do to a cluster, and what must hold afterwards."""

import time
from collections.abc import Iterator
from contextlib import contextmanager
from http import HTTPStatus
from pathlib import Path

from k8s.deployment import HERE, Deployment, eventually
from k8s.rest import RequestError, request
from k8s.workload import Workload

ONE_NODE = "--set=cluster.enabled=false,replicaCount=1,apiKeySecret="


def announce(text: str) -> None:
    print(time.strftime("%X"), text, flush=True)


class Scenario:
    """A new cluster of three peers, and its clients."""

    def __init__(self, sampo: Deployment) -> None:
        self._sampo = sampo
        self._peers = 3
        sampo.await_ready(self._peers)
        service = sampo.service_address()
        eventually(lambda: request(service, "GET", "/collections"))
        self._workload = Workload(service)

    @contextmanager
    def under_load(self, title: str, peers_after: int = 3) -> Iterator[None]:
        """Runs the clients from before a change until the cluster has settled."""
        announce(title)
        with self._workload.running(self._peers):
            yield
            self._sampo.await_balanced(peers_after)
        self._peers = peers_after
        self.verify()

    def verify(self) -> None:
        workload = self._workload
        workload.service = self._sampo.service_address()  # a reinstallation changes it
        workload.verify()
        assert self._sampo.restarts() == 0, "a container has restarted"
        assert requires_key(workload.service)
        announce(
            f"  ok so far: {len(workload.latencies)} requests (slowest "
            f"{max(workload.latencies):.1f} s), {len(workload.acknowledged)} points"
        )


def requires_key(host: str) -> bool:
    try:
        request(host, "GET", "/collections", key="wrong")
    except RequestError as error:
        return error.status == HTTPStatus.UNAUTHORIZED
    return False


def uninstall(sampo: Deployment) -> None:
    sampo.helm("uninstall", "sampo")
    sampo.await_ready(0)


def await_served(sampo: Deployment, key: str) -> None:
    sampo.kubectl("rollout", "status", "statefulset/sampo")
    eventually(lambda: request(sampo.service_address(), "GET", "/collections", key=key))


def generated_key() -> None:
    announce("Install one node without a key, and get one")
    sampo = Deployment("generated")
    sampo.install_or_upgrade(ONE_NODE)
    key = sampo.generated_key()
    await_served(sampo, key)
    assert requires_key(sampo.service_address())

    announce("Keep that key through an upgrade and a reinstallation")
    sampo.install_or_upgrade(ONE_NODE)
    assert sampo.generated_key() == key
    uninstall(sampo)
    sampo.install_or_upgrade(ONE_NODE)
    await_served(sampo, key)
    assert requires_key(sampo.service_address())

    announce("Replace a deleted Secret, and prefer a key of the configuration")
    sampo.kubectl("delete", "secret/sampo-api-key")
    sampo.install_or_upgrade(ONE_NODE, "--set=config.service.api_key=configured")
    assert sampo.generated_key() not in ("", key)
    await_served(sampo, "configured")
    assert requires_key(sampo.service_address())
    uninstall(sampo)


def keyless_upgrade(released_chart: Path) -> None:
    announce("Upgrade a release without a key")
    sampo = Deployment("keyless")
    sampo.install_or_upgrade(ONE_NODE, "--set=image.tag=released", chart=released_chart)
    await_served(sampo, "")
    sampo.install_or_upgrade(ONE_NODE)
    await_served(sampo, "")
    assert not sampo.generated_key()
    uninstall(sampo)


def lifecycle() -> None:
    announce("Install the chart under Pod Security `restricted`")
    sampo = Deployment("lifecycle")
    sampo.kubectl("label", "namespace/lifecycle", "pod-security.kubernetes.io/enforce=restricted")
    sampo.install_or_upgrade()
    scenario = Scenario(sampo)
    original = sampo.peer_ids()

    with scenario.under_load("Delete a pod"):
        sampo.kubectl("delete", "pod/sampo-1")
    assert sampo.peer_ids() == original

    with scenario.under_load("Lose the volume of the first pod"):
        sampo.kubectl("delete", "pvc/data-sampo-0", "pod/sampo-0")
    assert sampo.peer_ids()[0] not in original

    announce("Uninstall, lose that volume again, and start the first pod before the others")
    uninstall(sampo)
    sampo.kubectl("delete", "pvc/data-sampo-0")
    sampo.scale(1)
    sampo.await_log("sampo-0", "their volumes may hold one: sampo-1, sampo-2")
    sampo.scale(3)
    sampo.await_balanced(3)
    scenario.verify()

    with scenario.under_load("Scale from 3 to 2", peers_after=2):
        sampo.scale(2)

    with scenario.under_load("Scale from 2 to 4", peers_after=4):
        sampo.scale(4)

    uninstall(sampo)


def upgrade(released_manifest: Path) -> None:
    announce("Install the released manifest and image")
    sampo = Deployment("upgrade")
    manifest = released_manifest.read_text().replace("replicas: 3", "replicas: 0")
    sampo.kubectl("apply", "--filename=-", stdin=manifest)
    sampo.kubectl("patch", "statefulset/sampo", f"--patch-file={HERE / 'config' / 'released.yaml'}")
    scenario = Scenario(sampo)
    original = sampo.peer_ids()

    with scenario.under_load("Upgrade to this build and its chart"):
        sampo.install_or_upgrade("--take-ownership", "--force-conflicts")
        sampo.kubectl("rollout", "status", "statefulset/sampo")
    images = sampo.kubectl("get", "pods", "--output=jsonpath={.items[*].spec.containers[0].image}")
    assert images.split() == ["sampo:test"] * 3
    assert sampo.peer_ids() == original
