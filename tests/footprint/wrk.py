"""Saturates servers with requests from `wrk`."""

import json
import subprocess
import tempfile
from collections.abc import Iterable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

from .rest import Json, RequestError
from .server import Server

TIMEOUT_SECONDS = 30
SCRIPT = """
local all, threads, sent = {}, {}, 0
local headers = {["Content-Type"] = "application/json"}
rejected = 0
function setup(thread) table.insert(threads, thread) end
function init(arguments)
  for body in io.lines("bodies") do
    table.insert(all, wrk.format(arguments[1], nil, headers, body))
  end
end
function request() sent = sent + 1; return all[1 + sent % #all] end
function done(summary, latency)
  local e = summary.errors
  local errors = e.connect + e.read + e.write + e.status + e.timeout
  local p50, p99 = latency:percentile(50), latency:percentile(99)
  local rejections = threads[1]:get("rejected")
  print(summary.requests - rejections, summary.duration, p50, p99, errors - rejections, rejections)
end
"""
# With this function, wrk copies every response, so it is defined only where it is needed.
COUNT_REJECTIONS = "function response(status) if status == 429 then rejected = rejected + 1 end end"


class Saturation(NamedTuple):
    """Only the latencies include the rejected requests."""

    per_second: float
    p50_ms: float
    p99_ms: float
    requests: int
    rejected: int


class Wrk:
    def __init__(
        self,
        server: Server,
        path: str,
        bodies: Iterable[Json],
        clients: int,
        method: str = "POST",
        allow_429: bool = False,
    ) -> None:
        self._folder = Path(tempfile.mkdtemp(prefix="wrk", dir=server.folder))
        options = ["-t1", f"-c{clients}", f"--timeout={TIMEOUT_SECONDS}s"]
        self._arguments = [*options, server.url + path, "--", method]
        (self._folder / "bodies").write_text("".join(f"{json.dumps(body)}\n" for body in bodies))
        (self._folder / "send.lua").write_text(SCRIPT + (COUNT_REJECTIONS if allow_429 else ""))

    def run(self, seconds: float) -> Saturation:
        command = ["wrk", "-s", "send.lua", f"-d{max(1, round(seconds))}s", *self._arguments]
        report = subprocess.check_output(command, cwd=self._folder, text=True, timeout=seconds + 60)
        requests, micros, p50, p99, errors, rejected = map(int, report.splitlines()[-1].split())
        if not (errors or requests) and seconds < TIMEOUT_SECONDS:
            return self.run(2 * max(1, seconds))  # A cold server has not answered yet.
        if errors or not requests:
            raise RequestError(report)
        return Saturation(1e6 * requests / micros, p50 / 1000, p99 / 1000, requests, rejected)


def run_together(clients: list[Wrk], seconds: float) -> Saturation:
    """Returns the sums, and the worst latencies."""
    with ThreadPoolExecutor(len(clients)) as pool:
        runs = pool.map(lambda each: each.run(seconds), clients)
        rates, p50s, p99s, requests, rejected = zip(*runs, strict=True)
    return Saturation(sum(rates), max(p50s), max(p99s), sum(requests), sum(rejected))
