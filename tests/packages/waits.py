"""Starts the image as the Qdrant modules of Testcontainers do, and uses it once their wait ends.

The Python module runs unmodified, with runc in the place of Docker. The conditions of the others
are restated here: Node.js 12.1, Java 2.0, Go 0.44 and .NET.
"""

import socket
import ssl
import urllib.request
from collections.abc import Callable
from typing import Any
from unittest import mock

from client import API_KEY, assert_searches, fill
from container import Container, run
from harness import ContainerTest, code_blocks, new_directory
from qdrant_client import QdrantClient, models
from qdrant_client.http.exceptions import UnexpectedResponse
from testcontainers.community.qdrant import QdrantContainer
from testcontainers.core.config import ConnectionMode

CONFIG_FILE = "/qdrant/config/config.yaml"


class RuncEngine:
    """Replaces the Docker client of Testcontainers, for one container."""

    def __init__(self, server: Container) -> None:
        self._server = server
        self.client = mock.Mock()

    def create(
        self,
        image: str,
        environment: dict[str, str | None],
        volumes: dict[str, dict[str, str]],
        **_: Any,
    ) -> mock.Mock:
        variables = [f"{name}={value}" for name, value in environment.items() if value is not None]
        self._server.spec["process"]["env"] += variables
        for source, mount in volumes.items():
            self._server.bind(source, mount["bind"], mount["mode"])
        return mock.Mock(status="running", logs=lambda **_: self._server.log().encode())

    def start(self, _: mock.Mock) -> None:
        self._server.start()

    def get_connection_mode(self) -> ConnectionMode:
        return ConnectionMode.bridge_ip

    def bridge_ip(self, _: str) -> str:
        return self._server.address


class TestcontainersTest(ContainerTest):
    def setUp(self) -> None:
        self.server = self.image("/qdrant")
        self.server.tmpfs("/tmp")
        self.server.spec["process"]["user"] = {"uid": 0, "gid": 0}  # as with the default tag
        engine = RuncEngine(self.server)
        self.enterContext(mock.patch("testcontainers.core.container.DockerClient", lambda: engine))
        # Ryuk is a container that removes the others.
        self.enterContext(mock.patch("testcontainers.core.container.Reaper"))

    def test_python_module_runs_the_example_of_the_guide(self) -> None:
        (example,) = code_blocks("docs/guides/testcontainers.md", "python")
        names: dict[str, Callable[[], None]] = {}
        exec(example, names)
        (test,) = (value for name, value in names.items() if name.startswith("test_"))
        test()

    def test_python_module_sets_an_api_key(self) -> None:
        with QdrantContainer("sampo", api_key=API_KEY) as sampo:
            self.assert_writes(sampo.get_client(prefer_grpc=True))
            self.assert_needs_key()

    def test_node_and_java_modules_wait_without_the_key_of_a_config_file(self) -> None:
        config = new_directory() / "config.yaml"
        config.write_text(f"service:\n  api_key: {API_KEY}\n")
        self.server.bind(config, CONFIG_FILE)
        self.server.start()
        self.await_readyz("http")
        self.server.wait_until(  # only Node.js
            lambda: "Actix runtime found; starting in Actix runtime" in self.server.log()
        )
        self.assert_needs_key()
        fill(self.server)
        assert_searches(self.server)

    def test_a_config_file_without_a_key_or_host_leaves_the_ports_usable(self) -> None:
        config = new_directory() / "config.yaml"
        config.write_text("log_level: INFO\n")
        self.server.bind(config, CONFIG_FILE)
        self.server.start()
        self.await_readyz("http")
        self.assert_writes(QdrantClient(self.server.address))

    def test_go_module_waits_for_both_ports(self) -> None:
        address = self.server.address
        self.server.start()
        self.server.wait_until(lambda: socket.create_connection((address, 6333), 10).close())
        self.assert_writes(QdrantClient(address, prefer_grpc=True))
        for port in (6333, 6334):  # it also looks from inside, with these programs
            self.server.exec(
                "/bin/sh", "-c", f"cat /proc/net/tcp* | awk '{{print $2}}' | grep -i :{port:04x}"
            )

    def test_dotnet_module_waits_over_tls(self) -> None:
        tls = new_directory()
        request = "openssl req -x509 -newkey rsa:2048 -nodes -keyout key.pem -out cert.pem"
        name = f"subjectAltName=IP:{self.server.address}"
        run(*request.split(), "-subj", "/CN=sampo", "-addext", name, cwd=tls)
        self.server.bind(tls, "/qdrant/tls")
        self.server.spec["process"]["env"] += [
            f"QDRANT__SERVICE__API_KEY={API_KEY}",
            "QDRANT__SERVICE__ENABLE_TLS=1",
            "QDRANT__TLS__CERT=/qdrant/tls/cert.pem",
            "QDRANT__TLS__KEY=/qdrant/tls/key.pem",
        ]
        self.server.start()
        trust = ssl.create_default_context(cafile=tls / "cert.pem")
        self.await_readyz("https", trust)
        self.assert_writes(QdrantClient(self.server.address, api_key=API_KEY, verify=trust))

    def await_readyz(self, scheme: str, trust: ssl.SSLContext | None = None) -> None:
        url = f"{scheme}://{self.server.address}:6333/readyz"
        self.server.wait_until(
            lambda: urllib.request.urlopen(url, timeout=10, context=trust).close()
        )

    def assert_writes(self, client: QdrantClient) -> None:
        self.addCleanup(client.close)
        client.create_collection("first", models.VectorParams(size=1, distance="Dot"), timeout=60)
        client.upsert("first", [models.PointStruct(id=1, vector=[1.0])])
        self.assertEqual(client.count("first").count, 1)

    def assert_needs_key(self) -> None:
        client = QdrantClient(self.server.address, check_compatibility=False)
        self.addCleanup(client.close)
        with self.assertRaisesRegex(UnexpectedResponse, "401"):
            client.get_collections()
