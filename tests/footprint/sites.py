"""Clusters in network namespaces of their own, joined by a slow link. Needs root and /dev/net/tun.

The link delays IP packets, so TCP's handshakes, windows and timeouts are as between distant sites.
"""

import ctypes
import fcntl
import http.client
import json
import multiprocessing
import os
import select
import socket
import ssl
import struct
import subprocess
import threading
import time
from collections import deque
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path
from typing import Any

from .server import Server, wait_until

CLONE_NEWNET = 0x40000000
TUNSETIFF = 0x400454CA
IFF_TUN_WITHOUT_HEADER = 0x0001 | 0x1000
KEY = "key-of-both-sites"
ADDRESSES = {"east": "10.99.0.1", "west": "10.99.0.2"}
START_SECONDS = 300
# Four servers share the processors with the clients and the link. Their optimizing compilers and
# warm-ups would take all of them for minutes. The Vector API is slow without that compiler.
DEFAULTS = {
    "SAMPO_JAVA_OPTS": "-Xmx512m -XX:TieredStopAtLevel=1 -Dsampo.simd=false",
    "QDRANT__STORAGE__WARM_UP": "false",
}


def until(condition: Callable[[], object]) -> None:
    wait_until(lambda: bool(condition()), 0.1, START_SECONDS)


def certify(folder: Path) -> None:
    """Writes one certificate, which both sites present and trust."""
    names = ",".join(f"IP:{address}" for address in ADDRESSES.values())
    command = (
        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -subj /CN=sites"
        f" -addext subjectAltName={names} -keyout key.pem -out cert.pem"
    )
    subprocess.run(command.split(), cwd=folder, check=True, capture_output=True)


class Site:
    """A cluster whose processes and sockets are created by a thread in its namespace."""

    def __init__(self, name: str, folder: Path, servers: list[Server]) -> None:
        self.name = name
        self.other = next(site for site in ADDRESSES if site != name)
        self.address = ADDRESSES[name]
        self.folder = folder
        self.servers = servers
        self.peers = len(servers)
        self.tls = ssl.create_default_context(cafile=folder / "cert.pem")
        self.inside = ThreadPoolExecutor(1)
        self.connections = threading.local()
        self.tunnel = self.inside.submit(self._isolate).result()

    def _isolate(self) -> int:
        if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET):
            raise OSError(ctypes.get_errno(), "cannot create a network namespace; run as root")
        tunnel = os.open("/dev/net/tun", os.O_RDWR)
        fcntl.ioctl(tunnel, TUNSETIFF, struct.pack("16sH22x", b"wan", IFF_TUN_WITHOUT_HEADER))
        for command in (
            "link set lo up",
            f"addr add {self.address}/30 dev wan",
            "link set wan txqueuelen 10000 up",
        ):
            subprocess.run(["ip", *command.split()], check=True)
        return tunnel

    def start(self, settings: dict[str, int]) -> None:
        for peer, server in enumerate(self.servers):
            self._configure(peer, settings)
            self.inside.submit(server.launch).result()
        until(lambda: all(self.send("GET", "/readyz", peer=p)[0] == 200 for p in range(self.peers)))

    def _configure(self, peer: int, more: dict[str, int]) -> None:
        urls = (f"https://{ADDRESSES[self.other]}:{7000 + other}" for other in range(self.peers))
        settings = {
            "SERVICE__HOST": self.address,
            "SERVICE__HTTP_PORT": 7000 + peer,
            "SERVICE__GRPC_PORT": 7100 + peer,
            "SERVICE__API_KEY": KEY,
            "SERVICE__ENABLE_TLS": "true",
            "TLS__CERT": self.folder / "cert.pem",
            "TLS__CA_CERT": self.folder / "cert.pem",
            "TLS__KEY": self.folder / "key.pem",
            "CLUSTER__ENABLED": "true",
            "CLUSTER__P2P__PORT": 7200 + 2 * peer,
            "CLUSTER__CONSENSUS__BOOTSTRAP_TIMEOUT_SEC": START_SECONDS,
            f"REMOTES__{self.other.upper()}__URLS": ",".join(urls),
            f"REMOTES__{self.other.upper()}__API_KEY": KEY,
            **more,
        }
        server = self.servers[peer]
        server.environment |= {key: os.environ.get(key, value) for key, value in DEFAULTS.items()}
        server.environment |= {f"QDRANT__{key}": str(value) for key, value in settings.items()}
        server.environment["no_proxy"] = "*"
        server.arguments = ["--uri", f"http://{self.address}:{7200 + 2 * peer}"]
        if peer:
            server.arguments += ["--bootstrap", f"http://{self.address}:7200"]

    def send(self, method: str, path: str, body: object = None, peer: int = 0) -> tuple[int, bytes]:
        """Returns the status, which is 0 without a response, and the response."""
        self.servers[peer].check_alive()
        connections = vars(self.connections)
        data = body if body is None or isinstance(body, str) else json.dumps(body)
        try:
            if peer not in connections:
                connections[peer] = self._connect(7000 + peer)
            headers = {"api-key": KEY, "content-type": "application/json"}
            connections[peer].request(method, path, data, headers)
            response = connections[peer].getresponse()
            return response.status, response.read()
        except (OSError, http.client.HTTPException) as error:
            connections.pop(peer, None)
            return 0, str(error).encode()

    def _connect(self, port: int) -> http.client.HTTPConnection:
        plain = self.inside.submit(socket.create_connection, (self.address, port), 240).result()
        plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        connection = http.client.HTTPConnection(self.address, port)
        connection.auto_open = 0  # a new socket would be outside the namespace
        connection.sock = self.tls.wrap_socket(plain, server_hostname=self.address)
        return connection

    def attempt(self, method: str, path: str, body: object = None) -> dict[str, Any] | None:
        """Returns the result, or None after an error."""
        status, text = self.send(method, path, body)
        return json.loads(text)["result"] if status == 200 else None

    def call(self, method: str, path: str, body: object = None) -> dict[str, Any]:
        status, text = self.send(method, path, body)
        if status == 0:  # the server has closed an idle connection
            status, text = self.send(method, path, body)
        if status != 200:
            raise RuntimeError(f"{self.name}: {method} {path}: {status} {text.decode()}")
        return json.loads(text)["result"]

    def close(self) -> None:
        self.inside.shutdown()
        os.close(self.tunnel)


class Link:
    """Carries packets between two sites after half a round trip, or drops them while it is cut.

    It is a process of its own, so that the clients' threads do not delay it.
    """

    def __init__(self, one: Site, other: Site, round_trip: float) -> None:
        forking = multiprocessing.get_context("fork")
        self.cut = forking.RawValue(ctypes.c_bool)
        self.bytes = forking.RawValue(ctypes.c_long)
        targets = {one.tunnel: other.tunnel, other.tunnel: one.tunnel}
        self.process = forking.Process(target=self._relay, args=(targets, round_trip / 2))
        self.process.start()

    def _relay(self, targets: dict[int, int], delay: float) -> None:
        with suppress(PermissionError):
            os.nice(-10)  # a real link does not wait for a processor
        packets: deque[tuple[float, int, bytes]] = deque()
        while True:
            timeout = max(0, packets[0][0] - time.monotonic()) if packets else None
            for tunnel in select.select(list(targets), [], [], timeout)[0]:
                packet = os.read(tunnel, 2048)
                if not self.cut.value:
                    self.bytes.value += len(packet)
                    packets.append((time.monotonic() + delay, targets[tunnel], packet))
            while packets and packets[0][0] <= time.monotonic():
                os.write(*packets.popleft()[1:])

    def close(self) -> None:
        self.process.kill()
        self.process.join()
