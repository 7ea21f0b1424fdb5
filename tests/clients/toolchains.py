"""Gets each language's packages and compiles its programs, below `target/clients`."""

import os
import shutil
import subprocess
import sys

from node import HOME

SOURCES = HOME / "tests/clients"
BUILT = HOME / "target/clients"
LIMIT = 1200  # seconds for a first time, which fetches and compiles


class Missing(Exception):
    """The machine lacks a tool."""


def tool(name):
    found = shutil.which(name)
    if not found:
        raise Missing(f"no {name} on this machine")
    return found


def run(*command, folder):
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True, timeout=LIMIT)
    if done.returncode:
        raise RuntimeError(f"{' '.join(map(str, command))}: {(done.stderr or done.stdout).strip()[-2000:]}")


def copied(language):
    """A copy of the sources, so that what tools leave beside them is below `target`."""
    return shutil.copytree(SOURCES / language, BUILT / language, dirs_exist_ok=True)


def once(folder, listed, prepare):
    """Prepares again only when the list of packages is another one."""
    wanted, done = (folder / listed).read_bytes(), folder / "prepared"
    if not done.exists() or done.read_bytes() != wanted:
        prepare()
        done.write_bytes(wanted)


def python(program, sources="python"):
    folder = copied(sources)
    interpreter = folder / "venv/bin/python"

    def install():
        pinned = folder / ".python-version"
        base = tool("python" + pinned.read_text().strip()) if pinned.exists() else sys.executable
        run(base, "-m", "venv", "--clear", "venv", folder=folder)
        run(interpreter, "-m", "pip", "install", "-q", "-r", "requirements.txt", folder=folder)

    once(folder, "requirements.txt", install)
    return [interpreter, folder / program]


def vectordbbench(client):
    """It has an environment of its own, so that its many packages need not fit the frameworks'.

    That has Python 3.14, because h5py has no build for 3.15 yet.
    """
    return [*python("benchmark.py", "vectordbbench"), client]


def javascript(program):
    node, npm = tool("node"), tool("npm")
    folder = copied("javascript")
    once(folder, "package-lock.json", lambda: run(npm, "ci", "--no-audit", "--no-fund", folder=folder))
    return [node, folder / program]


def go(program):
    compiler, folder = tool("go"), copied("go")
    run(compiler, "build", "-o", program, ".", folder=folder)
    return [folder / program]


def rust(program):
    cargo, folder = tool("cargo"), copied("rust")
    run(cargo, "build", "-q", "--locked", folder=folder)
    return [folder / "target/debug" / program]


def java(program):
    maven, folder = tool("mvn"), copied("java")
    goal = "org.apache.maven.plugins:maven-dependency-plugin:3.9.0:build-classpath"
    once(
        folder,
        "pom.xml",
        lambda: run(maven, "-q", "-B", "-ntp", goal, "-Dmdep.outputFile=classpath", folder=folder),
    )
    options = ["--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow"]
    virtual_machine = f"{os.environ['JAVA_HOME']}/bin/java"
    return [virtual_machine, *options, "-cp", (folder / "classpath").read_text(), folder / program]
