package io.sampo.node.cli;

import io.sampo.node.admin.AdminException;
import io.sampo.node.admin.StandbyClient;
import io.sampo.node.admin.StandbyReport;
import io.sampo.node.export.UnsentWrites;
import io.sampo.node.rows.DataException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code sampo follow} command, which makes a cluster the standby of another. */
@Command(name = "follow", description = "Make this cluster a read-only standby of another.")
final class FollowCommand extends ClientCommand {
  private static final String IF_UNFINISHED =
      "The cluster goes on following. See 'sampo status', or run the command again.";

  @Parameters(
      index = "0",
      paramLabel = "REMOTE",
      converter = NonEmptyNameConverter.class,
      description = "A name under 'remotes' in the peers' configuration.")
  private String remote = "";

  @Parameters(
      index = "1..*",
      paramLabel = "COLLECTION",
      converter = NonEmptyNameConverter.class,
      description = "Collections to follow. Default: all, also future ones")
  private List<String> collections = new ArrayList<>();

  @Option(
      names = "--export",
      paramLabel = "DIR",
      converter = NonEmptyNameConverter.class,
      description =
          "After a promotion of the remote, save the writes that only this cluster has, and then discard them.")
  private @Nullable String export;

  @Option(
      names = "--overwrite",
      description = "Replace the points of collections that exist here already.")
  private boolean overwrite;

  @Mixin private Confirmation confirmation = new Confirmation();
  @Mixin private LongOperationRunner operation = new LongOperationRunner();

  private record Result(
      String remote, List<StandbyReport.Copy> collections, List<UnsentWrites.Export> exports) {}

  @Override
  CommandExitCode run(Session session) throws CommandFailure, AdminException, InterruptedException {
    var client = new StandbyClient(session.client());
    client.follow(remote, collections);
    session
        .terminal()
        .note(
            "Followed collections that lack sampo_changes get it on '%s', which also archives them."
                .formatted(remote));
    var found =
        operation.await(
            session,
            "Contacting '" + remote + "'",
            IF_UNFINISHED,
            poller ->
                client.await(
                    poller,
                    copy ->
                        (copy.is("missing") && copy.error() == null)
                            || copy.is("fenced")
                            || (copy.is("diverged") && copy.unsent().isMissingNode())));
    var exports = new ArrayList<UnsentWrites.Export>();
    if (export != null) {
      for (var copy : found.in("diverged")) {
        exports.add(save(session, copy, export));
        client.overwrite(copy.name());
      }
    }
    overwrite(
        session, client, export == null ? found.in("diverged", "conflict") : found.in("conflict"));
    var report =
        operation.await(
            session,
            "Copying from '" + remote + "'",
            IF_UNFINISHED,
            poller -> client.await(poller, copy -> copy.is("copying")));
    for (var copy : report.in("missing")) {
      if (copy.error() != null) {
        throw CommandFailure.failed(
            "Collection '%s' cannot be followed: %s".formatted(copy.name(), copy.error()),
            IF_UNFINISHED);
      }
    }
    return session.succeed(
        new Result(remote, report.collections(), exports),
        "This cluster is a standby of '%s', and follows %s."
            .formatted(
                remote, TerminalTextFormatter.count(report.in("following").size(), "collection")));
  }

  private UnsentWrites.Export save(Session session, StandbyReport.Copy copy, String directory)
      throws CommandFailure, InterruptedException {
    var saved =
        operation.await(
            session,
            "Exporting '" + copy.name() + "'",
            "Nothing was discarded. Run the command again.",
            poller -> {
              try {
                return new UnsentWrites(session.client(), poller, copy.name())
                    .export(copy.unsent().path("cursor").textValue(), directory);
              } catch (DataException e) {
                throw CommandFailure.failed(e.getMessage(), e.hint());
              }
            });
    session
        .terminal()
        .note(
            (saved.whole()
                    ? "The writes that only this cluster has are no longer known. Exported all %s of '%s' to %s."
                    : "Exported %s of '%s' to %s.")
                .formatted(
                    TerminalTextFormatter.count(saved.points(), saved.whole() ? "point" : "change"),
                    copy.name(),
                    saved.file()));
    return saved;
  }

  private void overwrite(Session session, StandbyClient client, List<StandbyReport.Copy> copies)
      throws CommandFailure, AdminException, InterruptedException {
    if (copies.isEmpty()) {
      return;
    }
    var names =
        TerminalTextFormatter.list(copies.stream().map(copy -> "'" + copy.name() + "'").toList());
    if (!overwrite) {
      throw CommandFailure.failed(
          "These collections may have points that '%s' lacks, and do not follow it: %s"
              .formatted(remote, names),
          copies.stream().allMatch(copy -> copy.is("diverged"))
              ? "They are read-only now. Pass --export DIR to save their last writes, or --overwrite to discard them."
              : "Delete them, name only other collections, or pass --overwrite to replace their points.");
    }
    confirmation.require(
        session,
        List.of("This replaces the points of %s with those of '%s'.".formatted(names, remote)));
    for (var copy : copies) {
      client.overwrite(copy.name());
    }
  }
}
