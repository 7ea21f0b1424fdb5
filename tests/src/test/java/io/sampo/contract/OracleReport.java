package io.sampo.contract;

import com.google.common.base.Ascii;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Replays oracle files against a server, and counts passes and failures per file and tier. */
public final class OracleReport {
  private final Map<String, List<Outcome>> byFile = new LinkedHashMap<>();

  /**
   * The outcome of one step.
   *
   * @param difference why it failed, or empty if the responses match
   */
  public record Outcome(OracleStep step, Optional<String> difference) {}

  /** Runs files; every scenario starts without collections and aliases. */
  public OracleReport replay(OracleTarget target, List<String> files) throws IOException {
    for (var file : files) {
      var outcomes = byFile.computeIfAbsent(file, _ -> new ArrayList<>());
      for (var scenario : OracleFile.load(file).scenarios().values()) {
        target.reset();
        scenario.forEach(step -> outcomes.add(new Outcome(step, difference(target, step))));
      }
    }
    target.reset();
    return this;
  }

  private static Optional<String> difference(OracleTarget target, OracleStep step) {
    try {
      return Comparison.difference(step, target.send(step));
    } catch (IOException e) {
      return Optional.of("no answer: " + e);
    }
  }

  /** Returns the failed steps of a tier. */
  public List<Outcome> failures(int tier) {
    return failures(step -> step.tier() == tier);
  }

  /** Returns the failed steps that match the predicate, in any tier. */
  public List<Outcome> failures(Predicate<OracleStep> steps) {
    return all().stream()
        .filter(outcome -> outcome.difference().isPresent() && steps.test(outcome.step()))
        .toList();
  }

  /** Returns the number of passed steps in a tier. */
  public long passes(int tier) {
    return count(all(), tier, true);
  }

  /** Returns a table with one row per file and a row of totals. */
  public String table() {
    var table =
        new StringBuilder(row("file", "tier 1 passed", "failed", "tier 2 passed", "failed"));
    byFile.forEach((file, outcomes) -> table.append(counts(file, outcomes)));
    return table.append(counts("total", all())).toString();
  }

  /** Describes the failures, one paragraph per step. */
  public static String details(List<Outcome> failures) {
    var details = new StringBuilder();
    for (var failure : failures) {
      details.append(failure.step()).append('\n');
      var sent = failure.step().body().map(body -> Ascii.truncate(body, 1000, "…"));
      sent.ifPresent(body -> details.append("  sent  ").append(body).append('\n'));
      details.append("  but   ").append(failure.difference().orElse("")).append("\n");
    }
    return details.toString();
  }

  private List<Outcome> all() {
    return byFile.values().stream().flatMap(List::stream).toList();
  }

  private static String counts(String name, List<Outcome> outcomes) {
    return row(
        name,
        count(outcomes, 1, true),
        count(outcomes, 1, false),
        count(outcomes, 2, true),
        count(outcomes, 2, false));
  }

  private static long count(List<Outcome> outcomes, int tier, boolean passed) {
    return outcomes.stream()
        .filter(
            outcome -> outcome.step().tier() == tier && outcome.difference().isEmpty() == passed)
        .count();
  }

  private static String row(Object... cells) {
    return "%-20s %14s %7s %14s %7s%n".formatted(cells);
  }
}
