package io.sampo.node.cli;

import static io.sampo.node.cli.terminal.TerminalTextFormatter.count;

import io.sampo.cluster.api.cluster.SalvageApi.SalvageReport;
import io.sampo.node.cli.admin.RestClient;
import io.sampo.node.cli.failure.CommandExitCode;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.session.Confirmation;
import io.sampo.node.cli.session.LongOperationRunner;
import io.sampo.node.cli.session.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code sampo salvage} command, which rebuilds a damaged shard from its intact points. */
@Command(name = "salvage", description = "Rebuild a damaged shard from its intact points.")
final class SalvageCommand extends AdminCommand {
  private static final int MAX_SHOWN_IDS = 100;

  @Parameters(index = "0", paramLabel = "COLLECTION", description = "A collection or alias.")
  private String collection = "";

  @Parameters(index = "1", paramLabel = "SHARD", description = "The shard that is set aside.")
  private int shard;

  @Option(names = "--dry-run", description = "Only show what would be lost.")
  private boolean dryRun;

  @Option(names = "--keep-uncertain", description = "Keep points that may be deleted or wrong.")
  private boolean keepUncertain;

  @Mixin private Confirmation confirmation = new Confirmation();
  @Mixin private LongOperationRunner runner = new LongOperationRunner();

  @Override
  CommandExitCode run(Session session) {
    if (shard < 0) {
      throw CommandFailure.usage("SHARD is negative", "Use an id from 'sampo status --replicas'.");
    }
    var survey = request(session, "Reading the damaged files", true);
    var preview = describe("A salvage of shard %s of '%s' keeps %s from its files.", survey);
    if (dryRun) {
      return session.succeed(survey, preview);
    }
    confirmation.require(session, preview);
    var report = request(session, "Rebuilding the shard", false);
    var lines = describe("Shard %s of '%s' serves again, with %s.", report);
    lines.add(
        "Peer %s keeps the damaged files in %s, and all these ids in its losses.txt."
            .formatted(report.peerId(), report.keptIn()));
    return session.succeed(report, lines);
  }

  private SalvageReport request(Session session, String title, boolean isDry) {
    var path = "/collections/%s/shards/%s/salvage".formatted(RestClient.segment(collection), shard);
    var body = Map.of("dry_run", isDry, "keep_uncertain", keepUncertain);
    return runner.await(
        session,
        title,
        "If 'sampo status' still shows the shard as set aside, run the command again.",
        _ -> runner.client(session).post(path, body, SalvageReport.class));
  }

  private List<String> describe(String heading, SalvageReport report) {
    var lines = new ArrayList<String>();
    lines.add(heading.formatted(shard, collection, count(report.points(), "point")));
    if (report.lostPoints() > 0) {
      lines.add("  Lost: " + list(report.lostPoints(), report.lostIds()));
    }
    atMost(report.unnamedPoints(), "point")
        .ifPresent(count -> lines.add("  Lost with their ids: " + count));
    atMost(report.lostWalRecords(), "write")
        .ifPresent(count -> lines.add("  Lost from the WAL: " + count));
    if (report.uncertainPoints() > 0) {
      lines.add(
          "  May be deleted, outdated or corrupt, %s: %s"
              .formatted(
                  keepUncertain ? "and kept" : "so left out without --keep-uncertain",
                  list(report.uncertainPoints(), report.uncertainIds())));
    }
    if (lines.size() == 1) {
      lines.add("  Nothing is lost.");
    }
    return lines;
  }

  private static Optional<String> atMost(@Nullable Long count, String noun) {
    if (count == null) {
      return Optional.of("unknown");
    }
    return count == 0 ? Optional.empty() : Optional.of("at most " + count(count, noun));
  }

  private static String list(long count, List<Object> ids) {
    return count(count, "point")
        + ids.stream()
            .limit(MAX_SHOWN_IDS)
            .map(String::valueOf)
            .collect(Collectors.joining(", ", " (", count > MAX_SHOWN_IDS ? ", ...)" : ")"));
  }
}
