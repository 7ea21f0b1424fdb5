"""Tests of the suite's bookkeeping and of the published page. `FootprintTest` runs them."""

import unittest

from .page import PAGE, TABLES, render
from .results import Outcome, Run, Suite, read_suite
from .suite import PARTS, RESULTS, missing

RATE, P99 = "16 REST clients: searches per second", "16 REST clients: p99 ms"


def duel(own: dict[str, float], rival: dict[str, float], commit: str = "a" * 40) -> Run:
    servers = {
        "Sampo": Outcome({"version": "1.21.0", "commit": commit}, own),
        "Qdrant": Outcome({"version": "1.19.0"}, rival),
    }
    return Run("life", "few points", {}, servers)


class PageTest(unittest.TestCase):
    def test_replaces_only_marked_tables(self) -> None:
        page = "| kept |\n\n<!-- table: setup -->\n| old |\n|---|\n\n| also kept |\n"
        self.assertEqual(
            render(page, Suite({"Machine": "2 cores"}, {"life": duel({}, {})})),
            "| kept |\n\n<!-- table: setup -->\n| Setup |  |\n|---|---|\n| Machine | 2 cores |\n"
            "| Qdrant | 1.19.0 |\n| Sampo | Commit aaaaaaaaa |\n\n| also kept |\n",
        )

    def test_marks_the_better_figure_but_no_tie_or_walkover(self) -> None:
        run = duel(
            {RATE: 900, P99: 9.0, "recall": 0.9801, "at rest: disk MB": 200},
            {RATE: 300, P99: 3.0, "recall": 0.9802},
        )
        page = render("<!-- table: life -->\n", Suite({}, {"life": run}))
        self.assertIn("clients | **900** | 300 |", page)
        self.assertIn("p99, ms | 9.00 | **3.00** |", page)
        self.assertIn("Recall@10 | 0.980 | 0.980 |", page)
        self.assertIn("Storage directory at rest, MB | 200 | - |", page)

    def test_rejects_results_of_two_builds(self) -> None:
        suite = Suite({}, {"life": duel({}, {}), "kinds": duel({}, {}, commit="b" * 40)})
        with self.assertRaisesRegex(ValueError, "two builds of Sampo"):
            render("<!-- table: setup -->\n", suite)

    def test_rejects_results_that_lack_a_scenario(self) -> None:
        with self.assertRaisesRegex(ValueError, "lack `cluster`"):
            render("<!-- table: phases -->\n", Suite({}, {"life": duel({}, {})}))

    def test_published_page_shows_its_results(self) -> None:
        page = PAGE.read_text()
        self.assertEqual(render(page, read_suite(RESULTS)), page)
        self.assertEqual([name for name in TABLES if f"<!-- table: {name} -->" not in page], [])


class SuiteTest(unittest.TestCase):
    def test_repeats_only_missing_and_failed_scenarios(self) -> None:
        runs = {name: duel({}, {}) for name in PARTS if name != "fork"}
        runs["kinds"].servers["Qdrant"].errors.append("exceeded the time limit")
        self.assertEqual(missing(Suite({}, runs)), ["kinds", "fork"])
