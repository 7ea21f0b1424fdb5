package io.sampo.node.cli;

import io.sampo.cluster.api.standby.StandbyStatus;
import io.sampo.node.cli.admin.StandbyReport;
import io.sampo.node.cli.failure.CommandExitCode;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.session.Confirmation;
import io.sampo.node.cli.session.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The {@code sampo promote} command, which makes a standby writable without its source. */
@Command(name = "promote", description = "Make this standby writable without its source.")
final class PromoteCommand extends AdminCommand {
  @Mixin private Confirmation confirmation = new Confirmation();

  private record Result(
      String formerSource,
      List<StandbyStatus.Copy> collections,
      List<StandbyStatus.Difference> differences) {}

  static StandbyReport requireStandby(Session session) {
    return StandbyReport.read(session.client())
        .orElseThrow(() ->
            CommandFailure.failed(
                "This cluster is not a standby", "Name a peer of the standby with --url."));
  }

  @Override
  CommandExitCode run(Session session) {
    var report = requireStandby(session);
    confirmation.require(session, consequences(report));
    session.client().post("/standby/promote", Map.of());
    return session.succeed(
        new Result(report.remote(), report.collections(), report.differences()),
        "This cluster is a primary now, and no longer follows '%s'.".formatted(report.remote()));
  }

  static List<String> consequences(StandbyReport report) {
    var remote = "'" + report.remote() + "'";
    var lines = new ArrayList<>(ClusterStatusFormatter.standbyTable(report));
    lines.add("This cluster will lack the writes within each collection's lag.");
    names(report, "copying")
        .ifPresent(names -> lines.add("It also lacks older points of " + names + "."));
    names(report, "missing")
        .ifPresent(names -> lines.add("Lost, because it has no copy: " + names + "."));
    names(report, "conflict", "diverged")
        .ifPresent(names ->
            lines.add(
                "Served with other points than on %s, whose points are lost: %s."
                    .formatted(remote, names)));
    names(report, "stopped")
        .ifPresent(names ->
            lines.add(
                "Revived, although deleted on %s or no longer followed: %s."
                    .formatted(remote, names)));
    lines.addAll(report.otherDifferences());
    if (report.error() != null || report.switching()) {
      lines.add(
          "What %s has created or deleted since its last response is not known.".formatted(remote));
      lines.add(
          "Keep clients away from %s: it may accept writes until it follows this cluster."
              .formatted(remote));
    } else {
      boolean same =
          report.in("following").size() == report.collections().size()
              && report.differences().stream().allMatch(one -> one.kind().equals("replicas"));
      lines.add(
          remote
              + " still responds, and will go on accepting writes. "
              + (same
                  ? "'sampo switchover' would lose nothing."
                  : "'sampo status' shows what to resolve before a switchover."));
    }
    return lines;
  }

  private static Optional<String> names(StandbyReport report, String... states) {
    var names = report.in(states).stream().map(copy -> "'" + copy.name() + "'").toList();
    return names.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", names));
  }
}
