"""Containers under runc, connected by a bridge in the caller's network namespace."""

import itertools
import json
import os
import subprocess
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

Json = dict[str, Any]

TIMEOUT_SECONDS = 900  # under QEMU, a start takes minutes
BRIDGE = "containers"
HOST_NUMBERS = itertools.count(2)


def run(*command: str | Path, cwd: Path | None = None) -> str:
    """Returns all output of a command, which must succeed."""
    result = subprocess.run(
        command,
        cwd=cwd,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        timeout=TIMEOUT_SECONDS,
        check=False,
    )
    assert result.returncode == 0, f"{command} exited with {result.returncode}:\n{result.stdout}"
    return result.stdout


def create_bridge() -> None:
    assert not run("ip", "route"), "needs an empty network namespace: use ./dev check-packages"
    run("ip", "link", "add", BRIDGE, "address", "02:00:00:00:00:01", "up", "type", "bridge")
    run("ip", "address", "add", "10.0.0.1/24", "dev", BRIDGE)


class Container:
    """A container with its own address. Adjust `spec`, the OCI configuration, before `start`."""

    def __init__(self, directory: Path, root: Path, spec: Json) -> None:
        self._number = next(HOST_NUMBERS)
        self._name = f"sampo-{os.getpid()}-{self._number}"
        self._directory = directory
        self._runc = ("runc", "--root", str(directory / "state"))
        self._process: subprocess.Popen[bytes] | None = None
        self.address = f"10.0.0.{self._number}"
        self.root = root
        self.spec = spec
        spec["root"]["path"] = str(root)
        spec["process"]["terminal"] = False
        del spec["process"]["rlimits"]
        others = ("pid", "ipc", "uts", "mount", "cgroup")
        spec["linux"]["namespaces"] = [{"type": kind} for kind in others]
        spec["linux"]["namespaces"].append({"type": "network", "path": self._create_network()})

    def _create_network(self) -> str:
        """Returns the path of a new namespace, which lives until the input of `cat` is closed."""
        self._network = subprocess.Popen(
            ["unshare", "--net", "sh", "-c", "echo; exec cat"],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
        )
        assert self._network.stdout and self._network.stdout.readline()
        pid, link = str(self._network.pid), f"veth{self._number}"
        run("ip", "link", "add", link, "type", "veth", "peer", "eth0", "netns", pid)
        run("ip", "link", "set", link, "master", BRIDGE, "up")
        inside = ("nsenter", "--target", pid, "--net", "ip")
        run(*inside, "address", "add", f"{self.address}/24", "dev", "eth0")
        run(*inside, "link", "set", "eth0", "up")
        run(*inside, "link", "set", "lo", "up")
        return f"/proc/{pid}/ns/net"

    def bind(self, source: Path, target: str, mode: str = "ro") -> None:
        mount = {"destination": target, "source": str(source), "options": ["bind", mode]}
        self.spec["mounts"].append(mount)

    def tmpfs(self, target: str) -> None:
        self.spec["mounts"].append({"destination": target, "source": "tmpfs", "type": "tmpfs"})

    def volume(self, target: str) -> Path:
        """Mounts a directory with the owner that the image gives `target`, as Docker does."""
        source = self._directory / Path(target).name
        run("cp", "-a", f"{self.root}{target}", source)
        self.bind(source, target, "rw")
        return source

    def start(self) -> None:
        (self._directory / "config.json").write_text(json.dumps(self.spec))
        pid_file = self._directory / "pid"
        pid_file.unlink(missing_ok=True)
        with (self._directory / "log").open("w") as log:
            self._process = subprocess.Popen(
                [*self._runc, "run", "--pid-file", pid_file, self._name],
                cwd=self._directory,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
            )
        self.wait_until(pid_file.exists)

    def exec(self, *command: str) -> str:
        return run(*self._runc, "exec", self._name, *command)

    def shell(self, script: str) -> str:
        return self.exec("bash", "-euo", "pipefail", "-c", script)

    def log(self) -> str:
        return (self._directory / "log").read_text()

    def wait_until(self, condition: Callable[[], object]) -> None:
        """Polls until the condition neither fails nor returns False."""
        deadline = time.monotonic() + TIMEOUT_SECONDS
        failure = None
        while self._process and self._process.poll() is None and time.monotonic() < deadline:
            try:
                if condition() is not False:
                    return
            except (AssertionError, OSError) as error:
                failure = error
            time.sleep(0.5)
        raise AssertionError(f"the container exited or timed out:\n{self.log()}") from failure

    def stop(self) -> int:
        """Sends SIGTERM and returns the exit code."""
        assert self._process
        run(*self._runc, "kill", self._name, "TERM")
        return self._process.wait(TIMEOUT_SECONDS)

    def close(self) -> None:
        if self._process and self._process.poll() is None:
            run(*self._runc, "kill", self._name, "KILL")
            self._process.wait(TIMEOUT_SECONDS)
        self._network.communicate()
