package io.sampo.extreme;

import com.google.common.base.Ascii;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The outcomes of one round and the faults that it found. Thread-safe. */
final class Report {
  private static final int MAX_MESSAGE_CHARS = 400;

  /** Errors whose messages begin alike, digits aside, count as one fault. */
  private static final int DISTINCT_MESSAGE_CHARS = 70;

  private final boolean isVerbose;
  private final Map<String, Integer> statuses = new TreeMap<>();
  private final List<String> faults = new ArrayList<>();
  private final Set<String> reportedErrors = new HashSet<>();
  private final List<String> truncated = new ArrayList<>();
  private Duration serverCpuTime = Duration.ZERO;
  private int requests;
  private int successes;

  /**
   * An empty report.
   *
   * @param isVerbose whether to print every request with its outcome
   */
  Report(boolean isVerbose) {
    this.isVerbose = isVerbose;
  }

  synchronized void record(Request request, Outcome outcome, Duration duration) {
    requests++;
    statuses.merge(outcome.status(), 1, Integer::sum);
    if (outcome.succeeded()) {
      successes++;
    } else if (outcome.kind() == Outcome.Kind.TRUNCATED) {
      truncated.add(request.describe());
    }
    var error = outcome.status() + " " + Ascii.truncate(outcome.text(), MAX_MESSAGE_CHARS, "");
    var form = Ascii.truncate(error.replaceAll("\\d+", "0"), DISTINCT_MESSAGE_CHARS, "");
    if (outcome.kind() == Outcome.Kind.FAILED && reportedErrors.add(form)) {
      fault(error + "\n    for " + request.describe());
    }
    if (isVerbose) {
      System.out.printf(
          "%d ms\t%s\t%s%n", duration.toMillis(), error.replace('\n', ' '), request.describe());
    }
  }

  synchronized void serverCpuTime(Duration time) {
    serverCpuTime = time;
  }

  synchronized void fault(String description) {
    faults.add(description);
  }

  synchronized List<String> faults() {
    return List.copyOf(faults);
  }

  /** The requests whose responses broke off. */
  synchronized List<String> truncated() {
    return List.copyOf(truncated);
  }

  synchronized int requests() {
    return requests;
  }

  synchronized int successes() {
    return successes;
  }

  synchronized String summary() {
    return "%d requests, %d s of server CPU, %s"
        .formatted(requests, serverCpuTime.toSeconds(), statuses);
  }
}
