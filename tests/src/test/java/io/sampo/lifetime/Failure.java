package io.sampo.lifetime;

import io.sampo.harness.Violation;
import java.util.List;

/**
 * A life that went wrong.
 *
 * @param plan its steps up to the one that failed, with the outages that it met
 * @param kind what went wrong, the same for the same fault
 * @param requests the changes that it sent
 */
record Failure(Plan plan, String kind, String message, List<String> requests) {
  Failure(Plan plan, Violation violation, List<String> requests) {
    this(plan, violation.kind(), String.valueOf(violation.getMessage()), requests);
  }

  String summary() {
    var entries = plan.entries();
    var step = entries.isEmpty() ? "the creation" : entries.getLast().step().toString();
    return "seed %d, step %d (%s): %s".formatted(plan.seed(), entries.size(), step, message);
  }

  String report() {
    return summary() + "\n" + String.join("\n", requests) + "\n";
  }
}
