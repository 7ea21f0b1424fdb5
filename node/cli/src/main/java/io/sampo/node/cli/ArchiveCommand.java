package io.sampo.node.cli;

import io.sampo.cluster.api.backup.ArchivesApi;
import io.sampo.node.cli.admin.Aliases;
import io.sampo.node.cli.admin.Poller;
import io.sampo.node.cli.admin.Progress;
import io.sampo.node.cli.admin.RestClient;
import io.sampo.node.cli.failure.CommandExitCode;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.options.DurationConverter;
import io.sampo.node.cli.session.Confirmation;
import io.sampo.node.cli.session.LongOperationRunner;
import io.sampo.node.cli.session.Session;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code sampo archive} command, which switches a collection's archive on or off. */
@Command(
    name = "archive",
    description = "Record a collection's writes, so that any moment can be restored.")
final class ArchiveCommand extends AdminCommand {
  @Parameters(paramLabel = "COLLECTION", description = "A collection or alias.")
  private String collection = "";

  @Option(
      names = "--keep",
      paramLabel = "TIME",
      description = "How far back a restore can go, such as 7d.")
  private @Nullable Duration keep;

  @Option(names = "--off", description = "Stop archiving, and end the change stream.")
  private boolean off;

  @Mixin private Confirmation confirmation = new Confirmation();
  @Mixin private LongOperationRunner operation = new LongOperationRunner();

  @Override
  CommandExitCode run(Session session) {
    if (off == (keep != null)) {
      throw CommandFailure.usage(
          "Pass either --keep or --off", "'sampo archive COLLECTION --keep 7d' keeps a week.");
    }
    var name = Aliases.resolve(session.client(), collection);
    var path = RestClient.collectionPath(name);
    long seconds = keep == null ? 0 : keep.toSeconds();
    if (seconds
        < session.client().get(path).at("/config/metadata/sampo_changes/retain_sec").asLong()) {
      confirmation.require(
          session,
          List.of(
              off
                  ? "Later writes to '%s' cannot be restored, and its change stream ends."
                      .formatted(name)
                  : "'%s' is kept for longer now. Its older moments and changes are deleted."
                      .formatted(name)));
    }
    var setting = seconds == 0 ? Map.of() : Map.of("retain_sec", seconds);
    session.client().patch(path, Map.of("metadata", Map.of("sampo_changes", setting)));
    var result = Map.of("collection", name, "retain_sec", seconds);
    if (keep == null) {
      return session.succeed(result, "Collection '" + name + "' is not archived.");
    }
    operation.run(
        session,
        "Taking the archive's first backup",
        "The archive stays on. Check it with 'sampo status'.",
        poller -> awaitGrowing(session.client(), name, poller));
    return session.succeed(
        result,
        "Collection '%s' is archived, and each moment is kept for %s."
            .formatted(name, DurationConverter.format(keep)));
  }

  /** Waits until the archive has a range that grows, and shows the errors that delay it. */
  private static void awaitGrowing(RestClient client, String collection, Poller poller) {
    while (Stream.of(poller.retry(() -> client.get("/archives", ArchivesApi.Archive[].class)))
        .filter(archive -> archive.active() && archive.collection().equals(collection))
        .flatMap(archive -> archive.ranges().stream())
        .noneMatch(range -> range.endReason() == null)) {
      for (var status :
          poller.retry(() -> client.get("/archives/status", ArchivesApi.Status[].class))) {
        if (status.collection().equals(collection) && status.error() != null) {
          poller.report(Progress.indeterminate("Retrying: " + status.error()));
        }
      }
      poller.pause();
    }
  }
}
