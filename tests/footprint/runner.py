"""Runs a scenario on several servers in turns, so that a drift of the machine affects all alike."""

import sys
import tempfile
import threading
import time
from collections import deque
from collections.abc import Callable
from contextlib import ExitStack, closing
from pathlib import Path
from typing import NamedTuple

from .results import Outcome, Run
from .scenario import Problem, Steps, Turn
from .server import Server


class Column(NamedTuple):
    """What is measured under one name."""

    executable: Path
    scenario: Callable[[Server], Steps]


class Entrant:
    """One server's way through a scenario. Its failure ends only that."""

    def __init__(
        self, name: str, column: Column, limit_seconds: float, save: Callable[[], None]
    ) -> None:
        self.outcome = Outcome()
        self._name = name
        self._save = save
        self._seconds_left = limit_seconds
        self._rested_at = 0.0
        self._folder = tempfile.TemporaryDirectory(prefix="footprint")
        self._server = Server(name, column.executable, Path(self._folder.name))
        self._steps = column.scenario(self._server)

    def take_turn(self) -> bool:
        """Returns whether the server needs another turn."""
        time.sleep(max(0, self._rested_at - time.monotonic()))
        began = time.monotonic()
        watchdog = threading.Timer(self._seconds_left, self._server.abort)
        watchdog.start()
        try:
            return self._advance()
        except Exception as error:
            cause = f"{type(error).__name__}: {error}"  # repr omits the name of a missing file.
            self._fail("exceeded the time limit" if self._server.aborted else cause)
            return False
        finally:
            watchdog.cancel()
            self._seconds_left -= time.monotonic() - began

    def close(self) -> None:
        self._server.abort()
        self._steps.close()
        self._folder.cleanup()

    def _advance(self) -> bool:
        for step in self._steps:
            if self._server.aborted:
                raise TimeoutError
            match step:
                case Turn(rest_seconds):
                    self._rested_at = time.monotonic() + rest_seconds
                    return True
                case Problem(message):
                    self._fail(message)
                case (figure, value):
                    self.outcome.figures[figure] = value
                    self._publish(f"{figure} {value:.3f}")
        return False

    def _fail(self, message: str) -> None:
        self.outcome.errors.append(message)
        self._publish(f"failed: {message}")

    def _publish(self, line: str) -> None:
        print(f"{time.strftime('%X')} [{self._name}] {line}", file=sys.stderr, flush=True)
        self.outcome.identity = self._server.identity
        self._save()


def measure(
    run: Run, columns: dict[str, Column], limit_seconds: float, save: Callable[[], None]
) -> None:
    """Adds each server's outcome to the run, and calls `save` after every figure."""
    with ExitStack() as running:
        waiting: deque[Entrant] = deque()
        for name, column in columns.items():
            entrant = Entrant(name, column, limit_seconds, save)
            waiting.append(running.enter_context(closing(entrant)))
            run.servers[name] = entrant.outcome
        while waiting:
            entrant = waiting.popleft()
            if entrant.take_turn():
                waiting.append(entrant)
            else:
                entrant.close()
