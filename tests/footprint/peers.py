"""Forms a cluster, and changes it."""

import signal
import time
from typing import Any

from node import free_port

from .rest import HOST
from .server import Server, wait_until
from .workload import PATH

RECOVERY_TIMEOUT_SECONDS = 120
PORT_VARIABLE = "QDRANT__CLUSTER__P2P__PORT"


def form(first: Server, size: int = 3, /, **environment: str) -> list[Server]:
    """Starts the server and its peers, and waits until all are voters with the same log."""
    peers = assemble(first, [free_port() for _ in range(size)], **environment)
    first.start()
    for peer in peers[1:]:
        peer.launch()
    await_formed(peers)
    return peers


def assemble(first: Server, ports: list[int], /, **environment: str) -> list[Server]:
    """Configures the server and its peers, each with one of the ports, and starts none."""
    peers = [first, *(first.add_peer() for _ in ports[1:])]
    for peer, port in zip(peers, ports, strict=True):
        peer.environment |= environment
        peer.environment["QDRANT__CLUSTER__ENABLED"] = "true"
        peer.environment[PORT_VARIABLE] = str(port)
        peer.arguments = ["--uri", f"http://{HOST}:{port}"]
        if peer is not first:
            peer.arguments += ["--bootstrap", f"http://{HOST}:{ports[0]}"]
    return peers


def await_formed(peers: list[Server]) -> None:
    for peer in peers:
        peer.await_ready()

    def is_formed() -> bool:
        views = [peer.call("GET", "/cluster") for peer in peers]
        rafts = [view["raft_info"] for view in views]
        return (
            all(len(view["peers"]) == len(peers) for view in views)
            and all(raft["leader"] and raft["is_voter"] for raft in rafts)
            and len({raft["commit"] for raft in rafts}) == 1
        )

    wait_until(is_formed, 0.1, RECOVERY_TIMEOUT_SECONDS)


def is_leader(peer: Server) -> bool:
    return bool(peer.call("GET", "/cluster")["raft_info"]["role"] == "Leader")


def layout(peer: Server) -> Any:
    return peer.call("GET", f"{PATH}/cluster")


def await_active(observer: Server) -> float:
    def is_active() -> bool:
        view = layout(observer)
        states = {shard["state"] for shard in view["local_shards"] + view["remote_shards"]}
        return states == {"Active"} and not view["shard_transfers"]

    return wait_until(is_active, 0.25, RECOVERY_TIMEOUT_SECONDS)


def move_shard(source: Server, target: Server) -> float:
    """Moves a shard that the target lacks, and returns the seconds that this took."""
    views = layout(source), layout(target)
    here, there = ({shard["shard_id"] for shard in view["local_shards"]} for view in views)
    move = {
        "shard_id": min(here - there),
        "from_peer_id": views[0]["peer_id"],
        "to_peer_id": views[1]["peer_id"],
    }
    source.call("POST", f"{PATH}/cluster", {"move_shard": move})
    return await_active(source)


def change_shard_number(peer: Server, number: int) -> None:
    direction = "up" if number > layout(peer)["shard_count"] else "down"
    change = {"direction": direction, "shard_number": number}
    peer.call("POST", f"{PATH}/cluster", {"start_resharding": change})
    wait_until(lambda: "resharding_operations" not in layout(peer), 0.1)
    if layout(peer)["shard_count"] != number:
        raise RuntimeError("the resharding was aborted")


def crash(victim: Server, observer: Server, down_seconds: float) -> float:
    """Kills a peer, and returns the seconds from its restart until all replicas are active."""
    victim.stop(signal.SIGKILL)
    time.sleep(down_seconds)
    return victim.start() + await_active(observer)
