package io.sampo.node.cli;

import io.sampo.node.cli.admin.ClusterInspector;
import io.sampo.node.cli.failure.CommandExitCode;
import io.sampo.node.cli.session.Session;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code sampo status} command, which reports the health of a cluster. */
@Command(
    name = "status",
    description = {
      "Show peers, collections, running operations and problems.",
      "Exits with 0 if healthy, 7 if degraded and 8 if unavailable."
    })
final class StatusCommand extends AdminCommand {
  @Parameters(paramLabel = "COLLECTION", description = "Collections to show. Default: all")
  private List<String> collections = new ArrayList<>();

  @Option(names = "--replicas", description = "List every replica.")
  private boolean replicas;

  @Override
  CommandExitCode run(Session session) {
    if (session.json()) {
      warnUnused(session, "with --json, which always lists the replicas", "--replicas");
    }
    var report = ClusterInspector.inspect(session.client(), collections);
    var formatter = new ClusterStatusFormatter(report);
    session.result(
        report,
        replicas
            ? formatter.linesWithReplicas(ClusterInspector.overview(session.client()))
            : formatter.lines());
    return switch (report.health()) {
      case HEALTHY -> CommandExitCode.OK;
      case DEGRADED -> CommandExitCode.DEGRADED;
      case UNAVAILABLE -> CommandExitCode.UNAVAILABLE;
    };
  }
}
