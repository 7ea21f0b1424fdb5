package io.sampo.node.cli;

import io.sampo.node.admin.AdminException;
import io.sampo.node.admin.StandbyClient;
import io.sampo.node.admin.StandbyReport;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The {@code sampo promote} command, which makes a standby writable without its source. */
@Command(name = "promote", description = "Make this standby writable without its source.")
final class PromoteCommand extends ClientCommand {
  @Mixin private Confirmation confirmation = new Confirmation();

  private record Result(String formerSource, List<StandbyReport.Copy> collections) {}

  static StandbyReport requireStandby(Session session)
      throws CommandFailure, AdminException, InterruptedException {
    return StandbyReport.read(session.client())
        .orElseThrow(
            () ->
                CommandFailure.failed(
                    "This cluster is not a standby", "Name a peer of the standby with --url."));
  }

  @Override
  CommandExitCode run(Session session) throws CommandFailure, AdminException, InterruptedException {
    var report = requireStandby(session);
    confirmation.require(session, consequences(report));
    new StandbyClient(session.client()).promote();
    return session.succeed(
        new Result(report.remote(), report.collections()),
        "This cluster is a primary now, and no longer follows '%s'.".formatted(report.remote()));
  }

  private static List<String> consequences(StandbyReport report) {
    var lines = new ArrayList<>(ClusterStatusFormatter.standbyTable(report));
    lines.add("This cluster will lack the writes within each collection's lag.");
    var incomplete =
        report.in("copying", "missing").stream().map(copy -> "'" + copy.name() + "'").toList();
    if (!incomplete.isEmpty()) {
      lines.add(
          "It also lacks older points of %s.".formatted(TerminalTextFormatter.list(incomplete)));
    }
    lines.add(
        report.error() == null && !report.switching()
            ? "'%s' still responds, and will go on accepting writes. 'sampo switchover' would lose nothing."
                .formatted(report.remote())
            : "Keep clients away from '%s': it may accept writes until it follows this cluster."
                .formatted(report.remote()));
    return lines;
  }
}
