package io.sampo.node.sweep;

import java.util.List;
import java.util.stream.Stream;

/** Follows the advice for a standalone node's damaged shard, and checks the salvage's report. */
final class Salvage {
  /**
   * A sector holds the end offsets of 64 points, on which one more depends. No record is smaller.
   */
  private static final int POINTS_PER_SECTOR = Fault.SECTOR_BYTES / Long.BYTES + 1;

  private Salvage() {}

  /** Returns false, and does nothing, unless an issue names the damaged file and the command. */
  static boolean runIfAdvised(Client client, Model model, List<Damage> damages) {
    var issues = Health.issues(client, model.name()).toString();
    if (!issues.contains("sampo salvage")
        || client.damaged().stream().noneMatch(issues::contains)) {
      return false;
    }
    var report = client.call("POST " + model.path() + "/shards/0/salvage", "{}");
    boolean writesLost = report.path("lost_wal_records").asLong() > 0;
    Violation.unless(
        !writesLost || damages.stream().anyMatch(damage -> damage.kind() == FileKind.WAL),
        "the salvage reports a loss in an intact WAL: %s",
        report);
    var lost = model.acceptLosses(client, writesLost);
    Violation.unless(
        lost.isEmpty() || Health.issues(client, model.name()).toString().contains("MISSING_POINTS"),
        "no issue names the loss of %s",
        lost);
    Violation.unless(
        damages.stream().anyMatch(damage -> lost.size() <= mostLost(damage)),
        "the salvage loses %d points, also intact ones: %s",
        lost.size(),
        report);
    Stream.of("lost_ids", "uncertain_ids")
        .flatMap(list -> report.path(list).valueStream())
        .forEach(id -> lost.remove(id.asInt()));
    var unnamed = report.path("unnamed_points");
    Violation.unless(
        writesLost || !unnamed.isNumber() || lost.size() <= unnamed.asInt(),
        "the salvage does not report the loss of %s: %s",
        lost,
        report);
    var kept = client.site().home(0).resolve("storage").resolve(report.path("kept_in").asText("?"));
    Violation.unless(!Folders.files(kept).isEmpty(), "the salvage keeps no files in %s", kept);
    return true;
  }

  /** Returns the most points that can depend on the damaged bytes. */
  private static int mostLost(Damage damage) {
    return switch (damage.kind().part) {
      case POINTS ->
          damage.fault() == Fault.FLIPPED || damage.fault() == Fault.ZEROED
              ? POINTS_PER_SECTOR
              : Model.SEALED_POINTS;
      case SHARD -> Model.SEALED_POINTS;
      case JOURNAL -> damage.kind() == FileKind.WAL ? Model.POINTS - Model.SEALED_POINTS : 0;
      case DERIVED, CONSENSUS, NODE, STORE -> 0;
    };
  }
}
