"""Uses each package in target/packages-arm64 under QEMU, and exchanges data with x86-64."""

import random
import shutil
import sys
import zipfile
from pathlib import Path

import pyarrow as pa
import pyarrow.parquet as pq
from client import assert_searches, connect, fill
from container import TIMEOUT_SECONDS, Container, run
from harness import PACKAGES, TREE, ContainerTest, code_blocks, new_directory, unpacked_image
from qdrant_client import models

ARM64 = TREE / "target/packages-arm64"
RELEASED_DATA = TREE / "node/src/test/resources/releases/0.3.0-sparse-damage.zip"
# The warm-up and QEMU's default processor would each take minutes to emulate.
EMULATION = ["QDRANT__STORAGE__WARM_UP=false", "QEMU_CPU=neoverse-n1"]
LARGE_PAGES = "QEMU_PAGESIZE=65536"

_random = random.Random(1)
VECTORS = [[_random.randint(-64, 64) / 64 for _ in range(70)] for _ in range(300)]
QUANTIZATIONS = {
    "default": None,
    "scalar": models.ScalarQuantization(scalar=models.ScalarQuantizationConfig(type="int8")),
    "binary": models.BinaryQuantization(binary=models.BinaryQuantizationConfig()),
}


def build_graphs(server: Container) -> None:
    """Stores vectors with each quantization, and waits until all of them are indexed."""
    vectors = {
        name: models.VectorParams(size=70, distance="Euclid", quantization_config=quantization)
        for name, quantization in QUANTIZATIONS.items()
    }
    with connect(server) as client:
        client.create_collection(
            "graphs",
            vectors,
            hnsw_config=models.HnswConfigDiff(full_scan_threshold=10),
            optimizers_config=models.OptimizersConfigDiff(indexing_threshold=10),
            timeout=TIMEOUT_SECONDS,
        )
        ids = list(range(len(VECTORS)))
        points = models.Batch(ids=ids, vectors=dict.fromkeys(vectors, VECTORS))
        client.upsert("graphs", points, timeout=TIMEOUT_SECONDS)
        indexed = len(VECTORS) * len(vectors)
        server.wait_until(lambda: client.get_collection("graphs").indexed_vectors_count == indexed)


def assert_graphs(server: Container) -> None:
    with connect(server) as client:
        for name in QUANTIZATIONS:
            for i in range(0, len(VECTORS), 50):
                hits = client.query_points("graphs", VECTORS[i], using=name, with_vectors=True)
                assert (hits.points[0].id, hits.points[0].vector[name]) == (i, VECTORS[i]), hits


class Arm64Test(ContainerTest):
    def test_checksums_and_architecture(self) -> None:
        run("sha256sum", "--check", "SHA256SUMS", cwd=ARM64)
        self.assertIn(
            '"org.opencontainers.image.architecture": "arm64"',
            (unpacked_image(ARM64) / "config.json").read_text(),
        )

    def test_tarball_runs_the_readme_and_loads_each_parquet_codec(self) -> None:
        server = self.debian("cd /tmp; tar -xzf /packages/*.tar.gz; mv sampo-* s; exec s/bin/sampo")
        server.start()
        fill(server)  # with a long timeout, which `load` lacks for the slow first collection
        (commands,) = (each for each in code_blocks("README.md", "sh") if "birds.csv" in each)
        (shown,) = (each for each in code_blocks("README.md", "text") if "Swan" in each)
        printed = server.shell(f"cd /tmp/s; {commands}")
        for line in shown.splitlines():
            self.assertIn(line, printed)

        codecs = {codec: codec for codec in ("brotli", "gzip", "lz4", "snappy", "zstd")}
        table = pa.table({codec: [f"text in {codec}"] for codec in codecs})
        pq.write_table(table, server.root / "tmp/codecs.parquet", compression=codecs)
        server.shell("/tmp/s/bin/sampo load /tmp/codecs.parquet --collection codecs --text brotli")
        with connect(server) as client:
            self.assertEqual(
                [each.payload for each in client.scroll("codecs")[0]], table.to_pylist()
            )
        self.assert_complete(server, "/tmp/s", server.log())

    def test_deb_serves_what_x86_wrote(self) -> None:
        data = new_directory()
        writer = self.image_on(data, PACKAGES)
        fill(writer)
        build_graphs(writer)
        self.assertEqual(writer.stop(), 0)

        server = self.debian("dpkg --install /packages/*.deb; cd /data; exec /usr/bin/sampo")
        server.bind(data, "/data", "rw")
        server.start()
        assert_searches(server)
        assert_graphs(server)
        self.assertNotRegex(server.log(), "AOT cache| ERROR ")

    def test_image_opens_released_data_and_writes_what_x86_opens(self) -> None:
        data = new_directory()
        with zipfile.ZipFile(RELEASED_DATA) as archive:
            archive.extractall(data)
        server = self.image_on(data, ARM64, *EMULATION, *self.large_pages())
        fill(server)
        build_graphs(server)
        assert_graphs(server)
        with connect(server) as client:
            released = client.scroll("merged", limit=1000, with_vectors=True)[0]
        self.assertEqual([each.payload["n"] for each in released], list(range(1, 201)))
        self.assertIn("SIMD distance kernels with 4 float lanes", server.log())
        self.assertNotRegex(server.log(), "AOT cache| ERROR ")
        server.close()  # kills it, so that x86-64 also reads its write-ahead log

        reader = self.image_on(data, PACKAGES)
        assert_searches(reader)
        assert_graphs(reader)
        with connect(reader) as client:
            self.assertEqual(client.scroll("merged", limit=1000, with_vectors=True)[0], released)
        self.assertNotIn(" ERROR ", reader.log())

    def large_pages(self) -> list[str]:
        """Returns the variable for pages of 64 KiB, which QEMU emulates before its version 9."""
        root = unpacked_image(ARM64) / "rootfs"
        if run("env", LARGE_PAGES, "chroot", root, "getconf", "PAGESIZE") == "65536\n":
            return [LARGE_PAGES]
        print("SKIPPED: this QEMU cannot emulate pages of 64 KiB", file=sys.stderr)
        return []

    def image_on(self, data: Path, packages: Path, *variables: str) -> Container:
        """Starts an image with its storage and snapshots in `data`."""
        server = self.image(packages=packages)
        for name in ("storage", "snapshots"):
            (data / name).mkdir(exist_ok=True)
            server.bind(data / name, f"/qdrant/{name}", "rw")
        run("chown", "-R", "1000:1000", data)
        server.spec["process"]["env"] += variables
        server.start()
        return server

    def debian(self, script: str) -> Container:
        """Returns the image's Debian without Sampo and Java, with the packages in /packages."""
        image, root = unpacked_image(ARM64), new_directory()
        run("cp", "-a", f"{image}/rootfs/.", root)
        shutil.rmtree(root / "sampo")
        container = self.container(root, image / "config.json")
        granted = ["CAP_CHOWN", "CAP_DAC_OVERRIDE", "CAP_FOWNER"]  # for dpkg
        container.spec["process"] |= {
            "args": ["sh", "-ec", script],
            "capabilities": dict.fromkeys(("bounding", "effective", "permitted"), granted),
            "env": ["PATH=/usr/sbin:/usr/bin", "QDRANT__SERVICE__HOST=0.0.0.0", *EMULATION],
            "user": {"uid": 0, "gid": 0},
        }
        container.bind(ARM64, "/packages")
        return container
