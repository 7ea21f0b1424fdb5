"""Ways to limit a server's page cache. A constructor fails if its way is not available."""

import os
import signal
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from pathlib import Path
from typing import Protocol

from . import holder
from .server import MB, Server

START_ANONYMOUS_MB = 500  # What a server may need beside the page cache, until that is known.


class Limit(Protocol):
    def applied(
        self, server: Server, cache_mb: float, start: Callable[[], None]
    ) -> AbstractContextManager[None]:
        """Calls `start`, and leaves that much memory beside what the server then has allocated."""


class Unlimited:
    """For trials: the cache only starts cold."""

    @contextmanager
    def applied(self, server: Server, cache_mb: float, start: Callable[[], None]) -> Iterator[None]:
        start()
        yield


class Holder:
    """Another process takes the rest of the machine's memory, so the server sees no limit."""

    def __init__(self) -> None:
        if holder.meminfo_mb("SwapTotal"):
            raise RuntimeError("memory cannot be held on a machine with swap")

    @contextmanager
    def applied(self, server: Server, cache_mb: float, start: Callable[[], None]) -> Iterator[None]:
        start()
        command = [sys.executable, "-I", holder.__file__, str(cache_mb)]
        with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
            try:
                if not (process.stdout and process.stdout.readline()):
                    raise RuntimeError("the holder could not take the memory")
                yield
                if process.poll() is not None:
                    raise RuntimeError("the holder died, so the last figures had no limit")
            finally:
                process.kill()


class Cgroup:
    """The server starts in a memory cgroup of its own, as in a container, and ends with it."""

    def __init__(self, root: Path = Path("/")) -> None:
        parent, is_v1 = find_parent(root)
        if not os.access(parent, os.W_OK):
            raise PermissionError(f"cannot create a cgroup in {parent}; run as root")
        self.folder = parent / f"footprint-{os.getpid()}"
        self._limit = self.folder / ("memory.limit_in_bytes" if is_v1 else "memory.max")
        self._swap = self.folder / ("memory.swappiness" if is_v1 else "memory.swap.max")

    @contextmanager
    def applied(self, server: Server, cache_mb: float, start: Callable[[], None]) -> Iterator[None]:
        with self.container(server, cache_mb + START_ANONYMOUS_MB):
            start()
            self._set_limit(cache_mb + server.anonymous_mb())
            yield

    @contextmanager
    def container(self, server: Server, megabytes: float) -> Iterator[None]:
        """Gives each start of the server that much memory, for its process and its page cache."""
        self.folder.mkdir()
        try:
            if self._swap.exists():
                self._swap.write_text("0")
            self._set_limit(megabytes)
            procs = self.folder / "cgroup.procs"
            server.wrapper = ["sh", "-c", 'echo $$ >"$0" && exec "$@"', str(procs)]
            yield
            server.stop()
        finally:
            server.wrapper = []
            server.stop(signal.SIGKILL)  # Only an empty cgroup can be removed.
            self.folder.rmdir()

    def _set_limit(self, megabytes: float) -> None:
        self._limit.write_text(str(round(megabytes * MB)))


def find_parent(root: Path) -> tuple[Path, bool]:
    """Returns the nearest cgroup whose children can have a memory limit, and whether it is of v1.

    In v2 that is usually not this process's own: a cgroup with processes delegates no controller.
    In a container, the own cgroup may have the host's name for it and be mounted at the top.
    """
    for line in (root / "proc/self/cgroup").read_text().splitlines():
        _, controllers, name = line.split(":", 2)
        own = Path(name.lstrip("/"))
        for group in (own, *own.parents):
            if "memory" in controllers.split(","):
                if (folder := root / "sys/fs/cgroup/memory" / group).is_dir():
                    return folder, True
            elif not controllers:
                delegated = root / "sys/fs/cgroup" / group / "cgroup.subtree_control"
                if delegated.exists() and "memory" in delegated.read_text().split():
                    return delegated.parent, False
    raise RuntimeError("found no cgroup that can limit memory; try --limit-by holder")


LIMITS: dict[str, Callable[[], Limit]] = {"cgroup": Cgroup, "holder": Holder, "none": Unlimited}
