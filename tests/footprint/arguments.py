"""Checks and converts the values of command-line options."""

import argparse
import json
import math
import os
from collections.abc import Iterable
from importlib.util import find_spec
from pathlib import Path

from .aging import LAYOUTS
from .catalog import KINDS, select
from .chores import CHORES
from .filters import FILTERS
from .heavy_work import PAIRS
from .layouts import CLUSTER_LAYOUTS, NODE_LAYOUTS
from .libraries import LIBRARIES
from .neighbours import CASES
from .quantized import SHARD_COUNTS
from .rest import Json
from .scenario import PARTS
from .tiers import TIERS

# By scenario, the names among which `--only` selects.
SELECTABLE: dict[str, Iterable[str]] = {
    "kinds": KINDS,
    "growth": KINDS,
    "chores": CHORES,
    "filters": FILTERS,
    "aging": LAYOUTS,
    "quantized": SHARD_COUNTS,
    "tiers": TIERS,
    "shards": NODE_LAYOUTS,
    "replicas": CLUSTER_LAYOUTS,
    "neighbours": [*CASES, *PAIRS],
}


def executable(text: str) -> Path:
    if not (os.path.isfile(text) and os.access(text, os.X_OK)):
        raise argparse.ArgumentTypeError(f"{text} is not an executable file")
    return Path(text).resolve()


def rival(text: str) -> tuple[str, Path]:
    name, _, path = text.partition("=")
    if not (name and path):
        raise argparse.ArgumentTypeError(f"{text} is not NAME=EXECUTABLE")
    return name, executable(path)


def baseline(text: str) -> tuple[str, Path]:
    return "baseline", executable(text)


def library(text: str) -> str:
    if text not in LIBRARIES:
        raise argparse.ArgumentTypeError(f"the libraries are {', '.join(LIBRARIES)}")
    if not find_spec(LIBRARIES[text].module):
        raise argparse.ArgumentTypeError(f"{text} needs `pip install {LIBRARIES[text].package}`")
    return text


def storage(text: str) -> str:
    if not os.path.isdir(os.path.join(text, "collections")):
        raise argparse.ArgumentTypeError(f"{text} is not a server's storage directory")
    return text


def name_words(text: str) -> tuple[str, ...]:
    words = tuple(word.strip() for word in text.split(","))
    for word in words:
        if not word or not any(select((word,), names) for names in SELECTABLE.values()):
            raise argparse.ArgumentTypeError(f"no part of a scenario has '{word}' in its name")
    return words


def parts(text: str) -> tuple[str, ...]:
    names = tuple(text.split(","))
    if not set(names) <= set(PARTS):
        raise argparse.ArgumentTypeError(f"the parts are {', '.join(PARTS)}")
    return names


def json_object(text: str) -> Json:
    if not isinstance(value := json.loads(text), dict):
        raise argparse.ArgumentTypeError(f"{text} is not a JSON object")
    return value


def positive(text: str) -> float:
    if not 0 < (value := float(text)) < math.inf:
        raise argparse.ArgumentTypeError(f"{text} is not a positive number")
    return value


def positive_count(text: str) -> int:
    if (count := int(text)) < 1:
        raise argparse.ArgumentTypeError(f"{text} is not a positive number")
    return count


def tenant_count(text: str) -> int:
    if (count := int(text)) < 10:
        raise argparse.ArgumentTypeError("there must be at least 10 tenants")
    return count
