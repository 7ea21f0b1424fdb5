"""Model servers on loopback. Each context manager yields the server's base URL."""

import json
import subprocess
import sys
import threading
import time
import urllib.request
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from typing import Any

from sentence_transformers import CrossEncoder

from node import free_port

START_SECONDS = 300


@contextmanager
def llama_cpp(model: Path, mode: str) -> Iterator[str]:
    port = free_port()
    url = f"http://127.0.0.1:{port}"
    log = model.with_suffix(".log")
    command = [Path(sys.executable).with_name("llama-server"), "--model", model, mode]
    command += ["--offline", "--host", "127.0.0.1", "--port", str(port), "--threads", "1"]
    with log.open("w") as out, subprocess.Popen(command, stdout=out, stderr=out) as process:
        try:
            if not becomes_healthy(process, url):
                sys.exit("llama-server did not start:\n" + log.read_text())
            yield url + "/v1"
        finally:
            process.terminate()


def becomes_healthy(process: subprocess.Popen, url: str) -> bool:
    deadline = time.monotonic() + START_SECONDS
    while process.poll() is None and time.monotonic() < deadline:
        try:
            with urllib.request.urlopen(url + "/health", timeout=10):
                return True
        except OSError:
            time.sleep(0.1)
    return False


@contextmanager
def cross_encoder(model: CrossEncoder) -> Iterator[str]:
    """Serves `/rerank` with sentence-transformers."""

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            results = [
                {"index": hit["corpus_id"], "relevance_score": float(hit["score"])}
                for hit in model.rank(request["query"], request["documents"], request["top_n"])
            ]
            body = json.dumps({"results": results}).encode()
            self.send_response(200)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, *_: Any) -> None:
            pass

    with HTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}/v1"
        finally:
            server.shutdown()
