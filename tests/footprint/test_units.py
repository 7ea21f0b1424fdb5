"""Tests of what needs no server. `FootprintTest` runs them."""

import json
import socket
import subprocess
import tempfile
import unittest
from itertools import islice
from pathlib import Path
from unittest.mock import Mock, patch

import numpy as np

from . import holder
from .conditions import Circle, Range, Search, Truth, make_fields
from .curve import at_equal_recall, bracket, interpolate
from .data import Dataset, normalized
from .filters import DRAWS, FILTERS, SHARES, draw_range, far, new, shared
from .heavy_work import with_skipped
from .kinds import exactly
from .limits import START_ANONYMOUS_MB, Cgroup, find_parent
from .live import Probe, Write, probed_recall
from .preloaded import kept
from .rest import HOST, Request
from .scenario import Options, Turn
from .server import Server
from .workload import Searches

DATA = Dataset.random(20_000, 8)
ROWS = np.arange(len(DATA.vectors))
UNIT_VECTORS = normalized(DATA.vectors)


def ranking(search: Search) -> list[int]:
    rows = search.matching(make_fields(DATA), ROWS)
    return list(rows[np.argsort(-UNIT_VECTORS[rows] @ DATA.queries[search.query])].tolist())


class HeavyWorkTest(unittest.TestCase):
    def test_a_stall_counts_for_each_request_that_was_due(self) -> None:
        self.assertEqual(with_skipped([2, 160, 60], period_ms=50), [2, 160, 110, 60, 60])


class ServerTest(unittest.TestCase):
    def test_is_not_ready_until_it_listens_for_grpc(self) -> None:
        server = Server("rival", Path("/bin/false"), Path())
        with (
            socket.socket() as grpc,
            patch.multiple(server, check_alive=Mock(), send=Mock(return_value=b"{}")),
            patch("time.sleep", side_effect=lambda _: grpc.listen()) as pause,
        ):
            grpc.bind((HOST, server.grpc_port))
            server.await_ready()
        pause.assert_called_once()


class CurveTest(unittest.TestCase):
    def test_bracket_ends_at_the_first_beam_that_reaches_the_target(self) -> None:
        recalls = {10: 0.9, 20: 0.96, 40: 0.94, 80: 0.98}
        self.assertEqual(bracket(recalls, 0.95), [10, 20])
        self.assertEqual(bracket(recalls, 0.9), [10])
        self.assertEqual(bracket(recalls, 0.99), [])

    def test_cost_is_a_power_of_the_miss_rate(self) -> None:
        self.assertAlmostEqual(interpolate(0.99, [0.9, 0.999], [1, 4]), 2)
        self.assertAlmostEqual(interpolate(0.99, [0.9, 1], [1, 8]), 2)
        self.assertAlmostEqual(interpolate(0.95, [0.97], [3]), 3)

    def test_reports_the_targets_that_it_reaches_and_those_that_it_misses(self) -> None:
        data, exact = Dataset(DATA.vectors, DATA.queries[:1]), ranking(Search(0, None))

        def search(limit: int, beam: int) -> Searches:
            found = {10: 10, 100: 95 if beam >= 200 else 80}[limit]
            return Searches([exact[:found] + exact[-1 : found - limit - 1 : -1]], [], beam / 100)

        figures = dict(step for step in at_equal_recall(search, data) if not isinstance(step, Turn))
        self.assertAlmostEqual(figures["top 10, recall 0.99: CPU ms"], 0.1)
        self.assertAlmostEqual(figures["top 100, recall 0.95: CPU ms"], 2)
        self.assertEqual(figures["top 100, recall 0.99: missed, with a recall of"], 0.95)


class FiltersTest(unittest.TestCase):
    def test_filters_match_their_share(self) -> None:
        for kind, draw in DRAWS.items():
            for share in SHARES:
                searches = new(draw, share, DATA).searches[:20] + shared(draw, share, DATA)[0][:1]
                matches = np.mean([len(s.matching(make_fields(DATA), ROWS)) for s in searches])
                self.assertAlmostEqual(matches / len(ROWS) / share, 1, delta=0.15, msg=kind)

    def test_new_filters_occur_nowhere_else_in_the_run(self) -> None:
        fresh, others = [], set()
        for name, make in FILTERS.items():
            series = make(DATA)
            others.update(search.condition for search in islice(series.warm_up, 200))
            if name.startswith("new"):
                fresh += [search.condition for search in series.searches]
        self.assertEqual(len(set(fresh) - others), 3 * 4 * 500)

    def test_rejects_too_few_points_for_new_filters(self) -> None:
        with self.assertRaisesRegex(ValueError, "100 points are too few"):
            new(draw_range, 0.5, DATA.head(100))

    def test_a_far_filter_has_the_range_whose_nearest_point_is_farthest(self) -> None:
        angles = np.radians(np.arange(100))
        vectors = np.stack([np.cos(angles), np.sin(angles)], axis=1)
        data = Dataset(vectors, vectors[[0, 99]], sources=np.arange(100) // 2)
        with patch("footprint.data.BLOCK_ROWS", 7):
            conditions = [search.condition for search in far(0.1, data).searches]
        self.assertEqual(conditions, [Range("source", 45, 50), Range("source", 0, 5)])


class TruthTest(unittest.TestCase):
    def test_counts_only_the_nearest_matches_once_each(self) -> None:
        search = Search(3, Circle(1, 2, 400_000))
        with patch("footprint.data.BLOCK_ROWS", 3_000):
            truth = Truth(DATA, [search])
        best = ranking(search)
        outside = next(row for row in ranking(Search(3, None)) if row not in best)
        self.assertEqual(truth.recall([search], [best[:10]]), 1)
        self.assertEqual(truth.recall([search], [best[2:12]]), 0.8)
        self.assertEqual(truth.recall([search], [[outside, best[0], *best[:8]]]), 0.8)
        self.assertEqual(truth.recall([search], [[]]), 0)

    def test_expects_no_more_hits_than_match(self) -> None:
        search = Search(0, Range("rank", 5, 9))
        self.assertEqual(Truth(DATA, [search]).recall([search], [ranking(search)[1:]]), 0.75)

    def test_an_exact_request_is_exact_in_every_stage(self) -> None:
        request = Request.of("POST", "/", {"searches": [{"prefetch": [{}]}]})
        (search,) = json.loads(exactly(request).body)["searches"]
        self.assertEqual([search["params"], search["prefetch"][0]["params"]], [{"exact": True}] * 2)


class LiveTest(unittest.TestCase):
    def test_a_probe_is_compared_with_the_points_that_were_acknowledged_by_then(self) -> None:
        angles = np.radians(np.arange(30))
        vectors = np.stack([np.cos(angles), np.sin(angles)], axis=1)
        data = Dataset(vectors, vectors[[29]])
        writes = [Write(np.array([20]), np.array([20])), Write(np.array([0]), np.array([29]))]
        first, second = list(range(11, 21)), [0, *range(12, 21)]

        def recall(*results: list[int]) -> float:
            return probed_recall(data, 20, writes, [Probe(True, {0: ids}) for ids in results])

        self.assertEqual(recall(first, second), 1)
        self.assertEqual(recall(first, first), 0.95)
        self.assertEqual(recall(second, second), 0.95)


class PreloadedTest(unittest.TestCase):
    def test_servers_sizes_and_settings_do_not_share_a_load(self) -> None:
        plain, tuned = Options(keep="loads"), Options(keep="loads", settings={"shard_number": 2})
        self.assertEqual(kept("this build", DATA, plain), Path("loads/this-build-20000x8"))
        self.assertNotEqual(kept("a", DATA, plain), kept("a", DATA, tuned))


class LimitsTest(unittest.TestCase):
    """Ordinary files stand in for those of the kernel."""

    def machine(self, files: dict[str, str]) -> Path:
        root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name, text in files.items():
            (root / name).parent.mkdir(parents=True, exist_ok=True)
            (root / name).write_text(text)
        return root

    def test_a_cgroup_of_v1_goes_below_the_own_one(self) -> None:
        for mounted in ("sys/fs/cgroup/memory/a/b", "sys/fs/cgroup/memory"):
            groups = "5:cpu:/\n4:memory:/a/b\n0::/\n"
            root = self.machine({"proc/self/cgroup": groups, f"{mounted}/tasks": ""})
            self.assertEqual(find_parent(root), (root / mounted, True))

    def test_a_cgroup_of_v2_goes_below_the_nearest_that_delegates_memory(self) -> None:
        root = self.machine(
            {
                "proc/self/cgroup": "0::/a/b\n",
                "sys/fs/cgroup/cgroup.subtree_control": "cpu memory\n",
                "sys/fs/cgroup/a/cgroup.subtree_control": "memory pids\n",
                "sys/fs/cgroup/a/b/cgroup.subtree_control": "\n",
            }
        )
        self.assertEqual(find_parent(root), (root / "sys/fs/cgroup/a", False))

    def test_names_the_other_way_if_no_cgroup_limits_memory(self) -> None:
        with self.assertRaisesRegex(RuntimeError, "--limit-by holder"):
            Cgroup(self.machine({"proc/self/cgroup": "0::/\n"}))

    def test_the_server_starts_in_the_cgroup_which_is_removed_after_a_failure(self) -> None:
        files = {"proc/self/cgroup": "0::/\n", "sys/fs/cgroup/cgroup.subtree_control": "memory"}
        cgroup, server = Cgroup(self.machine(files)), Mock(anonymous_mb=lambda: 200)

        def take(name: str) -> int:
            value = int((cgroup.folder / name).read_text())
            (cgroup.folder / name).unlink()
            return value

        def start() -> None:
            pid = int(subprocess.check_output([*server.wrapper, "sh", "-c", "echo $$"]))
            self.assertEqual(take("cgroup.procs"), pid)
            self.assertEqual(take("memory.max"), (100 + START_ANONYMOUS_MB) * 10**6)

        with self.assertRaises(TimeoutError), cgroup.applied(server, 100, start):
            self.assertEqual(take("memory.max"), 300 * 10**6)
            raise TimeoutError
        server.stop.assert_called()
        self.assertEqual(server.wrapper, [])
        self.assertFalse(cgroup.folder.exists())

    def test_the_holder_stops_nearest_to_the_spare_memory(self) -> None:
        root = self.machine({"meminfo": "MemTotal: 9 kB\nMemAvailable:   500000 kB\n"})
        self.assertEqual(holder.meminfo_mb("MemAvailable", root / "meminfo"), 512)
        self.assertEqual(len(holder.fill(iter([535, 519, 503, 487]).__next__, 500)), 2)
