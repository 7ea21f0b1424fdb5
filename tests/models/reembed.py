"""Runs `sampo embed` with a real model, under edits and one kill.

A proxy in front of llama.cpp records each text and its vector. While it holds a call, it also
writes to the collection as a client would, so the edits follow the run and not the clock.
"""

import json
import random
import subprocess
import sys
import threading
import urllib.request
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from itertools import product
from pathlib import Path
from typing import Any

import numpy as np
from huggingface_hub import snapshot_download

import node
from models import servers
from models.convert import convert

MODEL = "sentence-transformers/all-MiniLM-L6-v2"
POINTS = 5000
KILL_AFTER = 2000
EDITS_WHILE_DOWN = 20
MAX_OVERHEAD = 1.1
MAX_DISTANCE = 1e-5
TIMEOUT_SECONDS = 1800
WORDS = "red old wet cat dog sun sea car map egg ice oak tea war art law bed cup gold fish"


def send(method: str, url: str, body: Any) -> Any:
    headers = {"Content-Type": "application/json"}
    request = urllib.request.Request(url, json.dumps(body).encode(), headers, method=method)
    with urllib.request.urlopen(request, timeout=TIMEOUT_SECONDS) as response:
        return json.load(response)


class Workload:
    """The client's texts, and what the model has made of them."""

    def __init__(self) -> None:
        self.random = random.Random(1)
        self.unused = [" ".join(words) for words in product(WORDS.split(), repeat=3)]
        self.random.shuffle(self.unused)
        self.url = ""
        self.texts: dict[int, str] = {}
        self.vectors: dict[str, list[float]] = {}
        self.embedded = 0
        self.edits = 0
        self.overtaken = 0  # texts that were edited or deleted after the model had got them
        self.lock = threading.Lock()
        self.may_kill = threading.Event()

    def create(self, url: str) -> None:
        self.url = url
        send("PUT", url, {"vectors": {"old": {"size": 1, "distance": "Dot"}}, "shard_number": 2})
        self.upsert(list(range(POINTS)))

    def upsert(self, ids: list[int]) -> None:
        self.texts.update((id_, self.unused.pop()) for id_ in ids)
        points = [{"id": i, "vector": {"old": [1]}, "payload": {"t": self.texts[i]}} for i in ids]
        send("PUT", self.url + "/points?wait=true", {"points": points})

    def edit(self, held: list[str]) -> None:
        """Changes a point, which every third time is one whose text the model holds."""
        racing = [id_ for id_, text in self.texts.items() if text in held]
        id_ = self.random.choice(racing if racing and self.edits % 3 == 0 else list(self.texts))
        self.edits += 1
        kind = self.random.choice(["payload", "payload", "upsert", "delete", "insert"])
        if kind == "insert":
            self.upsert([POINTS + self.edits])
            return
        self.overtaken += self.texts.pop(id_) in self.vectors
        if kind == "upsert":
            self.upsert([id_])
        elif kind == "delete":
            send("POST", self.url + "/points/delete?wait=true", {"points": [id_]})
        else:
            self.texts[id_] = self.unused.pop()
            change = {"points": [id_], "payload": {"t": self.texts[id_]}}
            send("POST", self.url + "/points/payload?wait=true", change)

    def record(self, texts: list[str], results: list[Any]) -> None:
        with self.lock:
            self.embedded += len(texts)
            self.vectors.update((texts[each["index"]], each["embedding"]) for each in results)
            if self.embedded < POINTS:
                self.edit(texts)
            if self.embedded >= KILL_AFTER:
                self.may_kill.set()

    def count_mismatches(self) -> int:
        request = {"limit": 2 * POINTS, "with_vector": ["new"]}
        points = send("POST", self.url + "/points/scroll", request)["result"]["points"]
        stored = {point["id"]: (point["vector"] or {}).get("new") for point in points}
        return sum(
            not is_close(stored.get(id_), self.vectors.get(self.texts.get(id_, "")))
            for id_ in stored.keys() | self.texts.keys()
        )


def is_close(stored: list[float] | None, expected: list[float] | None) -> bool:
    if stored is None or expected is None:
        return False
    return bool(1 - np.dot(stored, expected) <= MAX_DISTANCE)


@contextmanager
def proxy(model_url: str, workload: Workload) -> Iterator[str]:
    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            response = send("POST", model_url + self.path, request | {"encoding_format": "float"})
            workload.record(request["input"], response["data"])
            body = json.dumps(response).encode()
            self.send_response(200)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, *_: Any) -> None:
            pass

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()


def run_with_kill(url: str, workload: Workload) -> None:
    command = [str(node.HOME / "bin/sampo"), "embed", "texts", "--url", url]
    command += ["--text", "t", "--model", "llama/model", "--vector", "new"]
    with subprocess.Popen(command) as first:
        for _ in range(TIMEOUT_SECONDS):
            if workload.may_kill.wait(1) or first.poll() is not None:
                break
        interrupted = workload.may_kill.is_set() and first.poll() is None
        first.kill()
    if not interrupted:
        sys.exit("FAILED the first run ended or stalled before the kill")
    with workload.lock:
        for _ in range(EDITS_WHILE_DOWN):
            workload.edit([])
    subprocess.run(command, check=True, timeout=TIMEOUT_SECONDS)


def main() -> None:
    source = snapshot_download(MODEL, allow_patterns=["config.json", "vocab.txt", "*.safetensors"])
    workload = Workload()
    with ExitStack() as stack:
        folder = Path(stack.enter_context(node.scratch()))
        convert(Path(source), folder / "model.gguf")
        model = stack.enter_context(servers.llama_cpp(folder / "model.gguf", "--embeddings"))
        provider = stack.enter_context(proxy(model, workload))
        variables = {"SAMPO__INFERENCE__PROVIDERS__LLAMA__URL": provider}
        _, port, _ = stack.enter_context(node.started(folder, **variables))
        url = f"http://127.0.0.1:{port}"
        workload.create(url + "/collections/texts")
        run_with_kill(url, workload)
        mismatches = workload.count_mismatches()
    needed = len(workload.texts) + workload.overtaken
    passed = mismatches == 0 and workload.embedded <= MAX_OVERHEAD * needed
    print(
        "ok    " if passed else "FAILED",
        f"embed: {mismatches} of {len(workload.texts)} vectors differ, {workload.edits} edits;",
        f"{workload.embedded} texts were embedded, and {needed} needed",
    )
    sys.exit(0 if passed else 1)


if __name__ == "__main__":
    main()
