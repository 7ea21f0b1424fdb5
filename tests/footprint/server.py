"""A server process, and what Linux reports about it."""

import os
import signal
import subprocess
import time
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Any

import requests

from node import free_port

MB = 1e6
TIMEOUT_SECONDS = 3_600


def wait_until(condition: Callable[[], bool], interval: float) -> None:
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError
        time.sleep(interval)


class Server:
    def __init__(self, launcher: Path, folder: Path) -> None:
        self.launcher = launcher
        self.folder = folder
        self.grpc_port: int = free_port()
        rest_port = free_port()
        self.url = f"http://127.0.0.1:{rest_port}"
        self.environment = {
            "QDRANT__SERVICE__HOST": "127.0.0.1",
            "QDRANT__SERVICE__HTTP_PORT": str(rest_port),
            "QDRANT__SERVICE__GRPC_PORT": str(self.grpc_port),
            "QDRANT__TELEMETRY_DISABLED": "true",
        }
        self.process: subprocess.Popen[bytes] | None = None

    def start(self, *arguments: str) -> float:
        """Starts the process, and returns the seconds until it is ready."""
        self.folder.mkdir(exist_ok=True)
        began = time.monotonic()
        with open(self.folder / "log", "a") as log:
            self.process = subprocess.Popen(
                [self.launcher, *arguments],
                cwd=self.folder,
                env=os.environ | self.environment,
                stdout=log,
                stderr=log,
            )
        wait_until(self._is_ready, 0.03)
        return time.monotonic() - began

    def _is_ready(self) -> bool:
        if self.process is None or self.process.poll() is not None:
            raise RuntimeError("the server exited:\n" + (self.folder / "log").read_text())
        with suppress(requests.RequestException):
            return requests.get(self.url + "/readyz", timeout=5).ok
        return False

    def stop(self, how: signal.Signals = signal.SIGTERM) -> None:
        if self.process is not None:
            self.process.send_signal(how)
            self.process.wait(TIMEOUT_SECONDS)

    def restart(self, cold_cache: bool = False) -> float:
        self.stop()
        if cold_cache:
            for path in self._files():
                with open(path) as file:
                    os.fsync(file)
                    os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
        return self.start()

    def call(self, method: str, path: str, body: object = None) -> Any:
        response = requests.request(method, self.url + path, json=body, timeout=TIMEOUT_SECONDS)
        if not response.ok:
            raise RuntimeError(f"{method} {path}: {response.text}")
        return response.json()["result"]

    def cpu_seconds(self) -> float:
        assert self.process is not None
        # The id that clock_getcpuclockid(3) returns. /proc counts only in steps of 10 ms.
        return time.clock_gettime(~self.process.pid << 3 | 2)

    def anonymous_mb(self) -> float:
        return self._field("status", "RssAnon") * 1024 / MB

    def read_mb(self) -> float:
        return self._field("io", "read_bytes") / MB

    def written_mb(self) -> float:
        return self._field("io", "write_bytes") / MB

    def disk_mb(self) -> float:
        return sum(file.stat().st_blocks for file in self._files()) * 512 / MB

    def _files(self) -> list[Path]:
        return [path for path in (self.folder / "storage").rglob("*") if path.is_file()]

    def _field(self, file: str, name: str) -> int:
        return int(self._proc(file).partition(f"\n{name}:")[2].split()[0])

    def _proc(self, file: str) -> str:
        assert self.process is not None
        return Path(f"/proc/{self.process.pid}/{file}").read_text()
