package io.sampo.node.cli;

import io.sampo.node.cli.admin.AdminException;
import io.sampo.node.cli.admin.Aliases;
import io.sampo.node.cli.admin.ArchiveClient;
import io.sampo.node.cli.options.DurationConverter;
import io.sampo.node.cli.options.NonEmptyNameConverter;
import io.sampo.node.cli.session.CommandExitCode;
import io.sampo.node.cli.session.CommandFailure;
import io.sampo.node.cli.session.Confirmation;
import io.sampo.node.cli.session.LongOperationRunner;
import io.sampo.node.cli.session.Session;
import java.time.Duration;
import java.util.List;
import java.util.Map;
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
  @Parameters(
      paramLabel = "COLLECTION",
      converter = NonEmptyNameConverter.class,
      description = "A collection or alias.")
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
  CommandExitCode run(Session session) throws CommandFailure, AdminException, InterruptedException {
    if (off == (keep != null)) {
      throw CommandFailure.usage(
          "Pass either --keep or --off", "'sampo archive COLLECTION --keep 7d' keeps a week.");
    }
    var name = Aliases.resolve(session.client(), collection);
    var archives = new ArchiveClient(session.client());
    long seconds = keep == null ? 0 : keep.toSeconds();
    if (seconds < archives.retainedSeconds(name)) {
      confirmation.require(
          session,
          List.of(
              off
                  ? "Later writes to '%s' cannot be restored, and its change stream ends."
                      .formatted(name)
                  : "'%s' is kept for longer now. Its older moments and changes are deleted."
                      .formatted(name)));
    }
    archives.retain(name, seconds);
    var result = Map.of("collection", name, "retain_sec", seconds);
    if (keep == null) {
      return session.succeed(result, "Collection '" + name + "' is not archived.");
    }
    operation.run(
        session,
        "Taking the archive's first backup",
        "The archive stays on. Check it with 'sampo status'.",
        poller -> archives.awaitGrowing(name, poller));
    return session.succeed(
        result,
        "Collection '%s' is archived, and each moment is kept for %s."
            .formatted(name, DurationConverter.format(keep)));
  }
}
