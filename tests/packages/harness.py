"""What the checks share: the built packages, and containers that end with their test."""

import json
import tempfile
import unittest
from functools import cache
from pathlib import Path

from client import API_KEY
from container import Container, create_bridge, run

TREE = Path(__file__).resolve().parents[2]
PACKAGES = TREE / "target/packages"


def package(suffix: str, packages: Path = PACKAGES) -> Path:
    found = list(packages.glob(f"*{suffix}"))
    assert found, f"{packages} has no {suffix} file: run ./dev package"
    return found[0]


def new_directory() -> Path:
    """The `run` script deletes all temporary directories."""
    return Path(tempfile.mkdtemp())


@cache
def unpacked_image(packages: Path) -> Path:
    layout = new_directory()
    run("tar", "-xf", package(".oci.tar", packages), "-C", layout)
    tags = run("umoci", "list", "--layout", layout).split()
    tag = next(tag for tag in tags if tag.endswith("-unprivileged"))
    run("umoci", "unpack", "--image", f"{layout}:{tag}", layout / "unpacked")
    return layout / "unpacked"


def code_blocks(page: str, language: str) -> list[str]:
    """Returns the examples in a page of the manual."""
    blocks = (TREE / page).read_text().split(f"```{language}\n")[1:]
    return [block.partition("```")[0] for block in blocks]


class ContainerTest(unittest.TestCase):
    def assert_complete(self, server: Container, home: str, log: str) -> None:
        server.shell(
            f"""cd '{home}'
            sha256sum --quiet --check SHA256SUMS
            ls LICENSE conf/config.yaml lib/*.aot runtime/legal/java.base/LICENSE
            grep -q 'Apache Pekko' THIRD-PARTY-NOTICES.txt
            grep -q pkg:maven/org.apache.pekko sbom.cdx.json"""
        )
        status = server.exec(f"{home}/bin/sampo", "status", "--api-key", API_KEY)
        self.assertNotIn("WARNING", status)
        self.assertIn("All shards are ready", log)
        self.assertNotRegex(log, "AOT cache| ERROR ")

    def container(self, root: Path, config: Path) -> Container:
        container = Container(new_directory(), root, json.loads(config.read_text()))
        container.spec["process"]["capabilities"] = {}
        self.addCleanup(container.close)
        return container

    def image(self, *volumes: str, packages: Path = PACKAGES) -> Container:
        """Returns a container of the unprivileged image, which can write only to the volumes."""
        unpacked = unpacked_image(packages)
        container = self.container(unpacked / "rootfs", unpacked / "config.json")
        container.spec["root"]["readonly"] = True
        for volume in volumes:
            container.volume(volume)
        return container


if __name__ == "__main__":
    create_bridge()
    unittest.main(module=None, warnings="ignore")  # the client warns of an API key without TLS
