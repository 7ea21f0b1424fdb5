"""Tests of the suite's bookkeeping and of the published pages. `FootprintTest` runs them."""

import unittest

from . import faults
from .page import TABLES, render
from .results import Outcome, Run, Suite, read_suite
from .suite import PAGES, WORDNET, missing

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

    def test_rejects_results_in_which_a_server_failed(self) -> None:
        run = duel({RATE: 900}, {})
        run.servers["Qdrant"].errors.append("exceeded the time limit")
        with self.assertRaisesRegex(ValueError, "Qdrant failed in `life`"):
            render("<!-- table: life -->\n", Suite({}, {"life": run}))

    def test_published_pages_show_their_results(self) -> None:
        texts = ""
        for page in PAGES.values():
            text = page.file.read_text()
            self.assertEqual(render(text, read_suite(page.results)), text)
            texts += text
        self.assertEqual([name for name in TABLES if f"<!-- table: {name} -->" not in texts], [])


class SuiteTest(unittest.TestCase):
    def test_repeats_only_missing_and_failed_scenarios(self) -> None:
        runs = {name: duel({}, {}) for name in WORDNET.parts if name != "fork"}
        runs["kinds"].servers["Qdrant"].errors.append("exceeded the time limit")
        self.assertEqual(missing(WORDNET, Suite({}, runs)), ["kinds", "fork"])


class FaultsTest(unittest.TestCase):
    OUTPUT = (
        "| Fault | Sick peer | Read, s | Write, s | Linearizable write, s | Named after, s |\n"
        "|---|---|---:|---:|---:|---:|\n"
        "| disk_hung | follower | 0.3 | 9.8 | 11.2 | 10.7 |\n"
        "| disk_hung | leader, coordinator | 0.2 | 10.8 | 9.0 | 10.7 |\n"
    )

    def test_page_shows_the_longest_times_of_all_roles(self) -> None:
        run = Run("faults", "none", {}, {"Sampo": faults.parse(self.OUTPUT, 0)})
        page = render("<!-- table: faults -->\n", Suite({}, {"faults": run}))
        self.assertEqual(page.splitlines()[3:], ["| Its disk hangs | 0.3 | 10.8 | 11.2 | 10.7 |"])
        self.assertEqual(run.servers["Sampo"].errors, [])

    def test_fault_that_was_never_named_is_an_error(self) -> None:
        output = self.OUTPUT + "| one_way | follower | 0.1 | 0.1 | 0.1 | over 60.0 |\n"
        self.assertEqual(faults.parse(output, 0).errors, ["one_way: Named after, s over 60.0"])

    def test_failed_or_empty_run_is_an_error(self) -> None:
        self.assertTrue(faults.parse(self.OUTPUT, 1).errors)
        self.assertTrue(faults.parse("", 0).errors)
