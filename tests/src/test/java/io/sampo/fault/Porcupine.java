package io.sampo.fault;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.contract.SampoProcess;
import io.sampo.fault.ConsistencyViolation.Kind;
import io.sampo.harness.Json;
import io.sampo.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Checks a history for linearizability with the Go program in {@code tests/linearizability}. */
final class Porcupine {
  private static final Pattern VIOLATION =
      Pattern.compile(
          "^point (\\d+): (not linearizable at (-?[\\d.]+) ms: .*)$", Pattern.MULTILINE);

  /** Longer than the checker's own limit, after which it reports what it has not checked. */
  private static final Duration CHECK_LIMIT = Duration.ofHours(1);

  private Porcupine() {}

  /** Builds the checker unless it is up to date, and returns its path. */
  static Path build() {
    var program = SampoProcess.inTree("target/tools/linearizability");
    go("build", "-buildvcs=false", "-o", program.toString(), ".");
    return program;
  }

  /** Runs a go command in the checker's module and returns its output. Throws if it fails. */
  static String go(String... arguments) {
    return Program.of(SampoProcess.inTree(".ci/go"), List.of(arguments)).succeed();
  }

  /** Returns the violations. If there are any, the history and its visualizations are kept. */
  static List<ConsistencyViolation> check(History history) throws IOException {
    var file = Files.createTempDirectory("sampo-history").resolve("history.jsonl");
    Files.write(file, encode(history));
    var exit = Program.of(build(), file).within(CHECK_LIMIT).run();
    if (exit.code() == 0) {
      Files.delete(file);
      Files.delete(file.getParent());
      return List.of();
    }
    var violations =
        VIOLATION
            .matcher(exit.output())
            .results()
            .map(Porcupine::violation)
            .sorted(Comparator.comparingLong(ConsistencyViolation::at))
            .toList();
    return violations.isEmpty()
        ? List.of(ConsistencyViolation.of(Kind.UNCHECKED, file + ": " + exit.output()))
        : violations;
  }

  private static ConsistencyViolation violation(MatchResult line) {
    long at = (long) (Double.parseDouble(line.group(3)) * 1e6);
    return new ConsistencyViolation(
        Kind.NOT_LINEARIZABLE, Long.parseLong(line.group(1)), 0, at, at, line.group(2));
  }

  private static List<String> encode(History history) {
    var lines = new ArrayList<String>();
    for (var write : history.writes()) {
      for (long point : write.points()) {
        lines.add(
            operation(point, kind(write), write.begin(), write.end(), write.where())
                .put("value", write.value())
                .put("expected", write.expected())
                .put("outcome", outcome(write))
                .toString());
      }
    }
    for (var read : history.reads()) {
      var line = operation(read.point(), "read", read.begin(), read.end(), read.where());
      line.put("outcome", "ok")
          .putObject("found")
          .put("vector", PointField.VECTOR.in(read.found()))
          .put("payload", PointField.N.in(read.found()));
      lines.add(line.toString());
    }
    return lines;
  }

  private static ObjectNode operation(long point, String kind, long begin, long end, String where) {
    return Json.object("point", point, "kind", kind, "call", begin, "return", end, "where", where);
  }

  private static String kind(RecordedWrite write) {
    return switch (write.kind()) {
      case UPSERT -> "upsert";
      case UPSERT_IF -> "upsert_if";
      case INSERT -> "insert";
      case SET_N -> "set";
      case SET_N_IF -> "set_if";
      case DELETE -> "delete";
      case DELETE_IF -> "delete_if";
      case OVERWRITE, SET_A, SET_B -> throw new IllegalArgumentException("no model for " + write);
    };
  }

  private static String outcome(RecordedWrite write) {
    return switch (write.heard()) {
      case APPLIED, LOGGED -> "ok";
      case UNMET -> "unmet";
      case REJECTED -> "failed";
      case FAILED, UNKNOWN -> "unknown";
    };
  }
}
