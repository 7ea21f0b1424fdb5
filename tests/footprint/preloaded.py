"""One collection for several scenarios. A server loads it once, and then starts from copies."""

import json
import re
import shutil
import subprocess
import zlib
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from qdrant_client import grpc as api
from qdrant_client.conversions.conversion import grpc_to_payload

from .conditions import INDEXES, make_fields
from .data import Dataset, normalized
from .peers import PORT_VARIABLE, assemble, await_active, await_formed, form
from .phases import await_quiet, cost
from .rest import Json
from .scenario import Options, Steps
from .server import Server
from .workload import GREEN_SECONDS, PATH, await_index, count, create, index_field, upload

SEALED_SECONDS = 15  # A collection is also green before its last seal.
MIN_COSINE = 0.98  # Between a vector and what a coarse datatype stores of it.


def start_loaded(server: Server, data: Dataset, options: Options) -> Steps:
    """Returns once the server is at rest. Only a real load yields figures."""
    # The scrub's reads and CPU time would be counted as those of the searches.
    server.environment["QDRANT__STORAGE__SCRUB_MB_PER_SEC"] = "0"
    original = Path(options.storage) if options.storage else kept(server.name, data, options)
    if original.exists():
        copy(original, server.storage)
    else:
        yield from load(server, data, options)
        server.stop()
        copy(server.storage, original)
    server.start()
    if not holds(server, data):
        raise ValueError(f"{original} holds other points than the data set")
    await_sealed(server, options)
    await_quiet(server, options)


def launch_plain(server: Server, data: Dataset, options: Options) -> list[Server]:
    """Launches a node, or `--peers`, on a collection of the data that has no payload index."""
    size = options.peers or 1
    original = kept(f"{server.name}-plain-{size}", data, options)
    # It is written last. Peers know each other by their addresses, so they get the same again.
    ports_file = original / "ports.json"
    if ports_file.exists():
        ports = json.loads(ports_file.read_text())
        peers = assemble(server, ports) if ports else [server]
        for number, peer in enumerate(peers):
            peer.folder.mkdir(exist_ok=True)
            copy(original / str(number), peer.storage)
    else:
        peers = load_plain(server, size, data, options)
        shutil.rmtree(original, ignore_errors=True)
        original.mkdir()
        for number, peer in enumerate(peers):
            copy(peer.storage, original / str(number))
        ports = [int(peer.environment[PORT_VARIABLE]) for peer in peers if size > 1]
        ports_file.write_text(json.dumps(ports))
    for peer in peers:
        peer.environment["QDRANT__STORAGE__SCRUB_MB_PER_SEC"] = "0"
        peer.launch()
    return peers


def load_plain(server: Server, size: int, data: Dataset, options: Options) -> list[Server]:
    """Returns the servers after they have stopped."""
    if size == 1:
        server.start()
    peers = form(server, size) if size > 1 else [server]
    create(server, data, **plain_layout(size) | options.settings)
    upload(server, data)
    for peer in peers:
        await_sealed(peer, options)
    with ThreadPoolExecutor(size) as pool:  # A peer that stopped early would be marked as dead.
        list(pool.map(Server.stop, peers))
    return peers


def plain_layout(peers: int) -> Json:
    return {"shard_number": peers, "replication_factor": min(peers, 2)}


def await_started(peers: list[Server], options: Options) -> None:
    """Waits until the servers of `launch_plain` are at rest."""
    peers[0].await_ready()
    if len(peers) > 1:
        await_formed(peers)
        await_active(peers[0])
    for peer in peers:
        await_index(peer, green_seconds=options.scaled(GREEN_SECONDS))
        await_quiet(peer, options)


def kept(name: str, data: Dataset, options: Options) -> Path:
    """Each server, size of data and choice of settings has a directory of its own."""
    assert options.keep
    parts = [safe_name(name), "x".join(map(str, data.vectors.shape))]
    if options.settings:
        parts.append(f"{zlib.crc32(json.dumps(options.settings, sort_keys=True).encode()):08x}")
    return Path(options.keep, "-".join(parts))


def safe_name(name: str) -> str:
    return re.sub(r"[^\w.]", "-", name)


def load(server: Server, data: Dataset, options: Options) -> Steps:
    fields, vectors = make_fields(data), Dataset(data.vectors, data.queries)
    server.start()
    create(server, data, **options.settings)
    for field, schema in INDEXES.items():
        index_field(server, field, schema)
    yield from cost(server, "load and index", lambda: upload(server, vectors, fill=fields.fill))
    await_sealed(server, options)


def await_sealed(server: Server, options: Options) -> None:
    await_index(server, green_seconds=options.scaled(SEALED_SECONDS))


def copy(source: Path, target: Path) -> None:
    """The target appears only when it is complete. Unlike `shutil`, `cp` keeps files sparse."""
    partial = target.with_name(f"{target.name}.partial")
    shutil.rmtree(partial, ignore_errors=True)
    subprocess.run(["cp", "-aT", source.resolve(), partial.resolve()], check=True)
    partial.rename(target)


def holds(server: Server, data: Dataset) -> bool:
    """Compares the number of points, and the last one."""
    if count(server) != len(data.vectors):
        return False
    row, expected = len(data.vectors) - 1, api.PointStruct()
    make_fields(data).fill(expected, row)
    stored, vector = server.call("GET", f"{PATH}/points/{row}"), normalized(data.vectors[row])
    return (
        stored["payload"] == grpc_to_payload(expected.payload)
        and len(stored["vector"]) == len(vector)
        and normalized(stored["vector"]) @ vector > MIN_COSINE
    )
