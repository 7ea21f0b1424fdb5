"""Runs the package build on a host that lacks the programs it needs."""

import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from harness import TREE

SHELL_BASICS = ["bash", "dirname", "mktemp", "realpath", "rm"]


class PrerequisitesTest(unittest.TestCase):
    def missing(self, *arguments: str) -> set[str]:
        """Returns the programs that the build asks for on a bare x86-64 host."""
        with tempfile.TemporaryDirectory() as path:
            for program in SHELL_BASICS:
                Path(path, program).symlink_to(shutil.which(program))
            uname = Path(path, "uname")
            uname.write_text("#!/bin/sh\necho x86_64\n")
            uname.chmod(0o755)
            result = subprocess.run(
                [TREE / "node/packaging/package", *arguments],
                env={"PATH": path},
                capture_output=True,
                text=True,
                timeout=60,
                check=False,
            )
        self.assertEqual(result.returncode, 1, result.stderr)
        self.assertRegex(result.stderr, r"\Apackage: install these programs first: .*\n\Z")
        programs = result.stderr.split(":")[-1].split()
        self.assertCountEqual(programs, set(programs))
        return set(programs)

    def test_names_all_missing_programs_before_building(self) -> None:
        self.assertEqual(
            self.missing(),
            {"dpkg", "dpkg-deb", "flock", "gzip", "jq", "mmdebstrap", "mvn", "python3", "umoci"},
        )

    def test_asks_only_for_the_programs_of_the_chosen_formats(self) -> None:
        self.assertEqual(self.missing("tar"), {"gzip", "mvn", "python3"})

    def test_asks_for_the_programs_of_a_cross_build(self) -> None:
        self.assertEqual(
            self.missing("--arm64", "tar") - self.missing("tar"), {"flock", "mmdebstrap"}
        )
        self.assertEqual(self.missing("--arm64", "image") - self.missing("image"), {"arch-test"})
