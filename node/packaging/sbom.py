"""Completes Maven's CycloneDX SBOM, and writes the third-party notices.

sbom.py bundle BUNDLE MAVEN_BOM     writes both files into a bundle
sbom.py debian BUNDLE DPKG_STATUS   adds the packages of a base image to the bundle's SBOM
"""

import base64
import email
import json
import re
import sys
import uuid
import zipfile
from collections import defaultdict
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from urllib.parse import quote

Json = dict[str, Any]

SBOM = "sbom.cdx.json"
LEGAL_FILE = re.compile(r"(?i)(^|/)[^/]*(licen[cs]e|notice|copying)[^/]*(?<!\.class)$")
RULE = "=" * 100
PREAMBLE = """\
Sampo includes the following libraries, unmodified. Their sources are on Maven Central.
Their licence texts and notices follow the list.

The Java runtime is a build of OpenJDK (https://openjdk.org), under the GPL version 2 with the
Classpath Exception. Its licences and notices are in runtime/legal.
"""
# The MIT and BSD licences require these notices, which the jars of these groups do not contain.
COPYRIGHT_HOLDERS = {
    "com.auth0": "Auth0, Inc.",
    "com.azure": "Microsoft Corporation",
    "com.google.api": "Google Inc.",
    "com.google.auth": "Google Inc.",
    "com.google.protobuf": "Google Inc.",
    "com.microsoft.azure": "Microsoft Corporation",
    "org.brotli": "the Brotli Authors",
    "org.codehaus.mojo": "codehaus.org",
    "org.fusesource.leveldbjni": "FuseSource Corp., the LevelDB Authors and Google Inc.",
}


def jar_name(component: Json) -> str:
    return f"{component['name']}-{component['version']}.jar"


def coordinates(component: Json) -> str:
    return f"{component['group']}:{component['name']}:{component['version']}"


def licence_names(component: Json) -> list[str]:
    return [
        entry.get("expression") or entry["license"].get("id") or entry["license"]["name"]
        for entry in component.get("licenses", [])
    ]


def legal_texts(component: Json, lib: Path) -> Iterator[bytes]:
    """Yields the standard texts of a library's licences, and the legal files in its jar."""
    for entry in component["licenses"]:
        if text := entry.get("license", {}).get("text"):
            yield base64.b64decode(text["content"])
    with zipfile.ZipFile(lib / jar_name(component)) as jar:
        yield from (jar.read(name) for name in jar.namelist() if LEGAL_FILE.search(name))


def notices(libraries: list[Json], lib: Path) -> str:
    lines = [PREAMBLE]
    users_by_text: dict[str, set[str]] = defaultdict(set)
    for library in sorted(libraries, key=coordinates):
        if not licence_names(library):
            sys.exit(f"sbom.py: {coordinates(library)} declares no licence")
        lines.append(f"{coordinates(library)} ({', '.join(licence_names(library))})")
        if holder := COPYRIGHT_HOLDERS.get(library["group"]):
            lines.append(f"    Copyright (c) {holder}")
        for text in legal_texts(library, lib):
            users_by_text[text.decode(errors="replace").strip()].add(coordinates(library))
    for notice, users in users_by_text.items():
        lines += ["", RULE, *sorted(users), RULE, "", notice]
    return "\n".join(lines) + "\n"


def browser_libraries(lib: Path) -> Iterator[tuple[Json, str]]:
    """Yields the component and the notice of each library that is unpacked into the dashboard."""
    (jar,) = lib.glob("sampo-http-*.jar")
    for folder in sorted(zipfile.Path(jar, "dashboard/vendor/").iterdir(), key=str):
        package = json.loads((folder / "package.json").read_bytes())
        name, version, licence = package["name"], package["version"], package["license"]
        component = {
            "type": "library",
            "name": name,
            "version": version,
            "purl": f"pkg:npm/{name}@{version}",
            "licenses": [{"expression": licence}],
        }
        title = f"org.webjars.npm:{name}:{version} ({licence}), in the dashboard"
        text = (folder / "LICENSE").read_text(encoding="utf-8").strip()
        yield component, "\n".join(["", RULE, title, RULE, "", text, ""])


def java_runtime(runtime: Path) -> Json:
    release = dict(re.findall(r'(\w+)="(.*)"', (runtime / "release").read_text()))
    version = release["JAVA_VERSION"]
    return {
        "type": "platform",
        "name": "openjdk",
        "version": version,
        "purl": f"pkg:generic/openjdk@{version}",
        "licenses": [{"expression": "GPL-2.0-only WITH Classpath-exception-2.0"}],
    }


def debian_packages(status: Path) -> Iterator[Json]:
    for paragraph in status.read_text().strip().split("\n\n"):
        fields = email.message_from_string(paragraph)
        name, version = fields["Package"], fields["Version"]
        purl = f"pkg:deb/debian/{quote(name)}@{quote(version)}?arch={fields['Architecture']}"
        yield {"type": "library", "name": name, "version": version, "purl": purl}


def write_sbom(bundle: Path, bom: Json, added: list[Json]) -> None:
    changed = {"serialNumber": uuid.uuid4().urn, "components": bom["components"] + added}
    (bundle / SBOM).write_text(json.dumps(bom | changed, indent=2) + "\n")


def describe_bundle(bundle: Path, bom: Json) -> None:
    lib = bundle / "lib"
    listed = {jar_name(each) for each in [bom["metadata"]["component"], *bom["components"]]}
    if difference := listed ^ {jar.name for jar in lib.glob("*.jar")}:
        sys.exit(f"sbom.py: the SBOM and {lib} differ in {', '.join(sorted(difference))}")
    libraries = [each for each in bom["components"] if each["group"] != "io.sampo"]
    unpacked, texts = zip(*browser_libraries(lib), strict=True)
    (bundle / "THIRD-PARTY-NOTICES.txt").write_text(notices(libraries, lib) + "".join(texts))
    for component in bom["components"]:  # the notices have each text once
        for entry in component["licenses"]:
            entry.get("license", {}).pop("text", None)
    write_sbom(bundle, bom, [*unpacked, java_runtime(bundle / "runtime")])


def main() -> None:
    match sys.argv[1:]:
        case ["bundle", bundle, maven_bom]:
            describe_bundle(Path(bundle), json.loads(Path(maven_bom).read_text()))
        case ["debian", bundle, status]:
            bom = json.loads(Path(bundle, SBOM).read_text())
            write_sbom(Path(bundle), bom, list(debian_packages(Path(status))))
        case _:
            sys.exit(__doc__)


if __name__ == "__main__":
    main()
