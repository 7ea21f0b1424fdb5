"""A server process, and what Linux reports about it."""

import json
import os
import signal
import socket
import subprocess
import time
from collections.abc import Callable
from contextlib import closing, suppress
from pathlib import Path
from typing import Any

from node import free_port

from .rest import HOST, TIMEOUT_SECONDS, Connection, Json, Request, RequestError

MB = 1e6
START_TIMEOUT_SECONDS = 600  # The first start of a source tree builds it.
STOP_TIMEOUT_SECONDS = 120


def wait_until(
    condition: Callable[[], bool], interval: float, timeout: float = TIMEOUT_SECONDS
) -> float:
    """Returns the seconds that it waited."""
    began = time.monotonic()
    while not condition():
        if time.monotonic() - began > timeout:
            raise TimeoutError(f"waited for {timeout} s")
        time.sleep(interval)
    return time.monotonic() - began


class Server:
    """Any executable that takes Qdrant's flags and variables, and whose process is the server."""

    def __init__(self, name: str, executable: Path, folder: Path) -> None:
        self.name = name
        self.executable = executable
        self.folder = folder
        self.storage = folder / "storage"
        self.rest_port: int = free_port()
        self.grpc_port: int = free_port()
        self.url = f"http://{HOST}:{self.rest_port}"
        self.wrapper: list[str] = []  # A command that ends by executing its arguments.
        self.arguments: list[str] = []
        self.environment = {
            "QDRANT__SERVICE__HOST": HOST,  # The port for peers listens there too.
            "QDRANT__SERVICE__HTTP_PORT": str(self.rest_port),
            "QDRANT__SERVICE__GRPC_PORT": str(self.grpc_port),
            "QDRANT__STORAGE__STORAGE_PATH": str(self.storage),
            "QDRANT__TELEMETRY_DISABLED": "true",
        }
        self.identity: Json = {}
        self.aborted = False
        self._process: subprocess.Popen[bytes] | None = None
        self._peers: list[Server] = []

    def add_peer(self) -> Server:
        """Returns another server of the same executable, which is aborted with this one."""
        peer = Server(self.name, self.executable, self.folder / f"peer{len(self._peers) + 1}")
        self._peers.append(peer)
        return peer

    def start(self) -> float:
        """Starts the process, and returns the seconds until it is ready."""
        self.launch()
        return self.await_ready()

    def launch(self) -> None:
        self.folder.mkdir(exist_ok=True)
        with open(self.folder / "log", "a") as log:
            self._process = subprocess.Popen(
                [*self.wrapper, self.executable, *self.arguments],
                cwd=self.folder,
                env=os.environ | self.environment,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
            )

    def await_ready(self) -> float:
        seconds = wait_until(self._is_ready, 0.03, START_TIMEOUT_SECONDS)
        self.identity = self.identity or json.loads(self.send(Request("GET", "/")))
        return seconds

    def check_alive(self) -> None:
        if self.aborted or self._process is None or self._process.poll() is not None:
            log = (self.folder / "log").read_text(errors="replace")
            raise RuntimeError(f"the server exited, and its log ends with: {log[-600:]}")

    def _is_ready(self) -> bool:
        self.check_alive()
        with suppress(OSError, RequestError):
            self.send(Request("GET", "/readyz"), timeout=5)
            # Qdrant can report that it is ready before it listens for gRPC.
            socket.create_connection((HOST, self.grpc_port), timeout=5).close()
            return True
        return False

    def stop(self, how: signal.Signals = signal.SIGTERM) -> None:
        if self._process is not None:
            self._process.send_signal(how)
            self._process.wait(STOP_TIMEOUT_SECONDS)

    def abort(self) -> None:
        """Kills it and its peers, which fails every pending request. Any thread may call this."""
        self.aborted = True
        self.stop(signal.SIGKILL)
        for peer in self._peers:
            peer.abort()

    def restart(self, cold_cache: bool = False) -> float:
        self.stop()
        if cold_cache:
            for path in self._files():
                with open(path) as file:
                    os.fsync(file)
                    os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
        return self.start()

    def connection(self) -> closing[Connection]:
        return closing(Connection(self.rest_port))

    def send(self, request: Request, timeout: float = TIMEOUT_SECONDS) -> bytes:
        with self.connection() as connection:
            return connection.send(request, timeout)

    def call(self, method: str, path: str, body: object = None) -> Any:
        with self.connection() as connection:
            return connection.call(method, path, body)

    def cpu_seconds(self) -> float:
        assert self._process is not None
        # The id that clock_getcpuclockid(3) returns. /proc counts only in steps of 10 ms.
        return time.clock_gettime(~self._process.pid << 3 | 2)

    def thread_cpu_seconds(self, *prefixes: str) -> float:
        """The CPU time of the live threads with such names, which Linux cuts to 15 characters."""
        nanos = 0
        for thread in self._proc("task").iterdir():
            with suppress(FileNotFoundError, ProcessLookupError):  # It has just ended.
                if (thread / "comm").read_text().startswith(prefixes):
                    nanos += int((thread / "schedstat").read_text().split()[0])
        return nanos / 1e9

    def compiler_cpu_seconds(self) -> float:
        return self.thread_cpu_seconds("C1 Compiler", "C2 Compiler")

    def live_heap_mb(self) -> float:
        """The size of a JVM's objects after a full collection."""
        jcmd = self._proc("exe").resolve().with_name("jcmd")
        histogram = subprocess.check_output([jcmd, self._proc(".").name, "GC.class_histogram"])
        return int(histogram.split()[-1]) / MB

    def has_open_shards(self) -> bool:
        return str(self.storage / "collections") in self._proc("maps").read_text()

    def anonymous_mb(self) -> float:
        return self._field("status", "RssAnon") * 1024 / MB

    def mapped_mb(self) -> float:
        return self._field("status", "RssFile") * 1024 / MB

    def threads(self) -> int:
        return self._field("status", "Threads")

    def open_files(self) -> int:
        return len(os.listdir(self._proc("fd")))

    def mappings(self) -> int:
        return self._proc("maps").read_bytes().count(b"\n")

    def read_mb(self) -> float:
        return self._field("io", "read_bytes") / MB

    def written_mb(self) -> float:
        return self._field("io", "write_bytes") / MB

    def disk_mb(self, subfolder: str = "") -> float:
        blocks = 0
        for file in self._files(subfolder):
            with suppress(FileNotFoundError):  # A merge has just deleted it.
                blocks += file.stat().st_blocks
        return blocks * 512 / MB

    def deleted_mapped_mb(self) -> float:
        """What deleted files still take because they are mapped, by the mappings' extents."""
        ends: dict[str, int] = {}
        for line in self._proc("maps").read_text().splitlines():
            if line.endswith(" (deleted)") and str(self.storage) in line:
                addresses, _, offset, _, inode = line.split()[:5]
                first, end = (int(address, 16) for address in addresses.split("-"))
                ends[inode] = max(ends.get(inode, 0), int(offset, 16) + end - first)
        return sum(ends.values()) / MB

    def _files(self, subfolder: str = "") -> list[Path]:
        folders = os.walk(self.storage / subfolder)
        return [Path(folder, name) for folder, _, names in folders for name in names]

    def _field(self, file: str, name: str) -> int:
        return int(self._proc(file).read_text().partition(f"\n{name}:")[2].split()[0])

    def _proc(self, file: str) -> Path:
        assert self._process is not None
        return Path(f"/proc/{self._process.pid}/{file}")
