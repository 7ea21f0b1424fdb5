"""Saturates a server with POST requests from `wrk`."""

import json
import subprocess
from collections.abc import Iterable
from typing import NamedTuple

from .rest import Json, RequestError
from .server import Server

SCRIPT = """
local all, sent = {}, 0
local headers = {["Content-Type"] = "application/json"}
function init()
  for body in io.lines("bodies") do
    table.insert(all, wrk.format("POST", nil, headers, body))
  end
end
function request() sent = sent + 1; return all[1 + sent % #all] end
function done(summary, latency)
  local e = summary.errors
  local errors = e.connect + e.read + e.write + e.status + e.timeout
  print(summary.requests, summary.duration, latency:percentile(99), errors)
end
"""


class Saturation(NamedTuple):
    per_second: float
    p99_ms: float
    requests: int


class Wrk:
    def __init__(self, server: Server, path: str, bodies: Iterable[Json], clients: int) -> None:
        self._folder = server.folder
        self._command = ["wrk", server.url + path, "-t1", f"-c{clients}", "--timeout=30s"]
        (self._folder / "bodies").write_text("".join(f"{json.dumps(body)}\n" for body in bodies))
        (self._folder / "post.lua").write_text(SCRIPT)

    def run(self, seconds: float) -> Saturation:
        command = [*self._command, "-s", "post.lua", f"-d{max(1, round(seconds))}s"]
        report = subprocess.check_output(command, cwd=self._folder, text=True, timeout=seconds + 60)
        requests, micros, p99_micros, errors = map(float, report.splitlines()[-1].split())
        if errors or not requests:
            raise RequestError(report)
        return Saturation(1e6 * requests / micros, p99_micros / 1000, int(requests))
