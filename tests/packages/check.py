"""Uses each package in target/packages as docs/operations/install.md describes."""

import os
import shlex
import socket
from functools import partial

import yaml
from client import API_KEY, assert_searches, await_ready, connect, fill
from container import Container, run
from harness import PACKAGES, TREE, ContainerTest, new_directory, package
from qdrant_client.http.exceptions import UnexpectedResponse

MAX_TARBALL_BYTES = 190_000_000  # the 165 MB of 0.3.0, and 25 MB for the clouds' libraries
# What dpkg needs, and systemd to set up the sandbox of a service.
INIT_CAPABILITIES = (
    "CHOWN DAC_OVERRIDE FOWNER FSETID KILL MKNOD SETGID SETPCAP SETUID SYS_ADMIN SYS_CHROOT"
)


class PackageTest(ContainerTest):
    def test_checksums_and_size(self) -> None:
        run("sha256sum", "--check", "SHA256SUMS", cwd=PACKAGES)
        self.assertLessEqual(package(".tar.gz").stat().st_size, MAX_TARBALL_BYTES)

    def test_tarball_serves_after_a_copy_to_a_path_with_a_space(self) -> None:
        script = """cd /tmp; tar -xzf /packages/*.tar.gz; cp -r sampo-* 'my copy'; rm -r sampo-*
            exec 'my copy/bin/sampo'"""
        server = self.debian("sh", "-ec", script)
        server.spec["process"]["user"] = {"uid": 1000, "gid": 1000}
        server.spec["process"]["env"].append(f"QDRANT__SERVICE__API_KEY={API_KEY}")
        server.start()
        fill(server)
        assert_searches(server)
        self.assert_complete(server, "/tmp/my copy", server.log())
        self.assertEqual(server.stop(), 0)

    def test_deb_serves_under_systemd_and_keeps_data_through_upgrade_and_purge(self) -> None:
        host = self.boot_systemd()
        host.shell("dpkg --install /packages/*.deb; ! systemctl is-active sampo")
        host.shell("systemctl start sampo")
        host.wait_until(lambda: host.shell("sampo status"))
        with self.assertRaises(ConnectionRefusedError):
            socket.create_connection((host.address, 6333), 10).close()
        host.shell(
            f"""systemctl stop sampo
            sed -i 's/host: .*/host: 0.0.0.0/; s/api_key: null/api_key: {API_KEY}/' \
              /etc/sampo/config.yaml
            systemctl enable --now sampo || {{ journalctl -u sampo; false; }}"""
        )
        fill(host)
        assert_searches(host)
        self.assert_complete(host, "/usr/lib/sampo", host.shell("journalctl -u sampo"))
        host.shell(". /usr/share/bash-completion/completions/sampo; complete -p sampo")
        host.shell("! setpriv --reuid=nobody --regid=nogroup --clear-groups ls /etc/sampo")

        pid = host.shell("systemctl show -P MainPID sampo").strip()
        self.assertEqual(host.shell(f"stat -c %U /proc/{pid}"), "sampo\n")
        host.shell(f"dpkg --install /packages/*.deb; test ! -e /proc/{pid}")
        assert_searches(host)

        host.shell("dpkg --purge sampo; ! systemctl is-active sampo")
        self.assertEqual(host.shell("find /etc /usr -name '*sampo*'"), "")
        host.shell("test -d /var/lib/sampo/storage/collections/points")

    def test_image_serves_unprivileged_with_a_read_only_root(self) -> None:
        server = self.image("/qdrant/storage", "/qdrant/snapshots")
        server.start()
        fill(server)
        assert_searches(server)
        self.assertEqual(server.shell("id -u; pwd"), "1000\n/qdrant\n")
        self.assertRegex(server.shell("./qdrant --version"), r"^sampo \d")
        self.assert_complete(server, "/sampo", server.log())
        server.shell("grep -q pkg:deb/debian/libc6 /sampo/sbom.cdx.json")
        self.assertEqual(server.stop(), 0)

    def test_image_keeps_its_files_to_any_user_and_the_group_of_the_volume(self) -> None:
        server = self.image()
        for target in ("/qdrant/storage", "/qdrant/snapshots"):
            volume = new_directory()  # as Kubernetes prepares it for `fsGroup`
            os.chown(volume, 0, 3000)
            volume.chmod(0o2777)
            server.bind(volume, target, "rw")
        server.spec["process"]["user"] = {"uid": 4321, "gid": 4321, "additionalGids": [3000]}
        server.start()
        fill(server)
        server.shell("chmod o+rx storage/collections")  # as releases up to 0.6.0 left it
        self.assertEqual(server.stop(), 0)
        server.start()
        assert_searches(server)
        modes = server.shell("stat -c '%a %u:%g' storage storage/collections storage/journal")
        self.assertEqual(modes, "2777 0:3000\n2750 4321:3000\n2750 4321:3000\n")

    def test_image_enters_recovery_mode_if_killed_while_starting(self) -> None:
        server = self.image("/qdrant/storage", "/qdrant/snapshots", "/tmp")
        environment = server.spec["process"]["env"]
        environment += ["QDRANT_ALLOW_RECOVERY_MODE=true", "QDRANT_INIT_FILE_PATH=/tmp/ready"]
        server.start()
        fill(server)
        self.assertEqual(server.stop(), 0)

        # The JVM waits before it starts until the file that it has created is deleted.
        pause = (
            "-XX:+UnlockDiagnosticVMOptions -XX:+PauseAtStartup -XX:PauseAtStartupFile=/tmp/paused"
        )
        environment.append(f"SAMPO_JAVA_OPTS={pause}")
        server.start()
        server.wait_until(lambda: server.shell("test -e /tmp/paused"))
        server.shell(
            """jvm=$(grep -slx java /proc/[0-9]*/comm | cut -d/ -f3 || true)
            kill -STOP "$jvm"; rm /tmp/paused; kill -KILL "$jvm" """
        )
        server.wait_until(lambda: server.shell("rm /tmp/paused"))
        await_ready(server)
        with connect(server) as client:
            with self.assertRaisesRegex(UnexpectedResponse, "killed while starting"):
                client.count("points")
            self.assertTrue(client.delete_collection("points"))

    def test_compose_services_form_one_cluster_even_if_the_first_is_emptied(self) -> None:
        services = yaml.safe_load((TREE / "compose.yaml").read_text())["services"]
        hosts = new_directory() / "hosts"
        peers = {name: self.image() for name in services}
        mounts = [
            (peers[name], *each.split(":"))
            for name, service in services.items()
            for each in service["volumes"]
        ]
        volumes = {name: peer.volume(target) for peer, name, target, *mode in mounts if not mode}
        for peer, name, target, *mode in mounts:
            if mode:
                peer.bind(volumes[name], target, *mode)
        for name, service in services.items():
            peer = peers[name]
            peer.tmpfs(*service["tmpfs"])
            peer.bind(hosts, "/etc/hosts")
            peer.spec["process"]["args"] = shlex.split(service["command"])
            peer.spec["process"]["env"] += [each for each in service["environment"] if "=" in each]
            peer.spec["process"]["env"].append(f"QDRANT__SERVICE__API_KEY={API_KEY}")
        hosts.write_text("".join(f"{peer.address} {name}\n" for name, peer in peers.items()))
        for name, peer in peers.items():
            peer.start()
            peer.wait_until(partial(peer.exec, *services[name]["healthcheck"]["test"][1:]))

        first, *others = peers.values()
        fill(first, replicas=3)
        self.assertEqual(first.stop(), 0)
        for peer in others:
            assert_searches(peer)

        run("find", volumes["storage-1"], "-mindepth", "1", "-delete")
        first.start()
        first.wait_until(partial(first.exec, *services["sampo-1"]["healthcheck"]["test"][1:]))
        assert_searches(first)

    def debian(self, *command: str) -> Container:
        """Returns a fresh Debian without Java, with the packages in /packages."""
        root, bundle = new_directory(), new_directory()
        run("tar", "--numeric-owner", "-xf", os.environ["DEBIAN_ROOT"], "-C", root)
        run("runc", "spec", cwd=bundle)
        container = self.container(root, bundle / "config.json")
        container.spec["root"]["readonly"] = False
        container.spec["process"]["args"] = command
        container.bind(PACKAGES, "/packages")
        return container

    def boot_systemd(self) -> Container:
        host = self.debian("/lib/systemd/systemd", "--unit=basic.target")
        granted = [f"CAP_{name}" for name in INIT_CAPABILITIES.split()]
        process = host.spec["process"]
        process["capabilities"] = dict.fromkeys(("bounding", "effective", "permitted"), granted)
        process["env"].append("container=runc")
        for mount in host.spec["mounts"]:
            if mount.get("type") == "cgroup":  # only the container's own subtree
                mount["options"].remove("ro")
        host.tmpfs("/run")
        host.start()
        host.wait_until(lambda: host.shell("systemctl is-active basic.target"))
        return host
