package io.sampo.node.cli;

import static io.sampo.node.cli.terminal.TerminalTextFormatter.count;

import io.sampo.cluster.api.standby.StandbyStatus;
import io.sampo.node.cli.admin.RestClient;
import io.sampo.node.cli.admin.StandbyReport;
import io.sampo.node.cli.export.UnsentWrites;
import io.sampo.node.cli.failure.CommandExitCode;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.options.NonEmptyNameConverter;
import io.sampo.node.cli.session.Confirmation;
import io.sampo.node.cli.session.LongOperationRunner;
import io.sampo.node.cli.session.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code sampo follow} command, which makes a cluster the standby of another. */
@Command(name = "follow", description = "Make this cluster a read-only standby of another.")
final class FollowCommand extends AdminCommand {
  private static final String IF_UNFINISHED =
      "The cluster goes on following. See 'sampo status', or run the command again.";

  @Parameters(
      index = "0",
      paramLabel = "REMOTE",
      description = "A name under 'remotes' in the peers' configuration.")
  private String remote = "";

  @Parameters(
      index = "1..*",
      paramLabel = "COLLECTION",
      description = "Collections or aliases to follow. Default: all, also future ones")
  private List<String> collections = new ArrayList<>();

  @Option(
      names = "--export",
      paramLabel = "DIR",
      converter = NonEmptyNameConverter.class,
      description =
          "Save the points that only this cluster has. Diverged collections then follow the remote.")
  private @Nullable String export;

  @Option(
      names = "--overwrite",
      description = "Replace the points of collections that exist here already.")
  private boolean overwrite;

  @Mixin private Confirmation confirmation = new Confirmation();
  @Mixin private LongOperationRunner operation = new LongOperationRunner();

  private record Result(
      String remote,
      List<StandbyStatus.Copy> collections,
      List<UnsentWrites.Export> exports,
      List<StandbyStatus.Difference> differences,
      List<String> ownCollections) {}

  @Override
  CommandExitCode run(Session session) {
    var client = session.client();
    boolean wasPrimary = StandbyReport.read(client).isEmpty();
    client.put("/standby", Map.of("remote", remote, "collections", collections));
    session.note(
        "Followed collections that lack sampo_changes get it on '%s', which also archives them."
            .formatted(remote));
    var found =
        operation.await(
            session,
            "Contacting '" + remote + "'",
            IF_UNFINISHED,
            poller ->
                StandbyReport.await(
                    client,
                    poller,
                    copy ->
                        (copy.is("missing") && copy.error() == null)
                            || copy.is("fenced")
                            || (copy.is("diverged") && copy.unsent() == null)));
    var exports = new ArrayList<UnsentWrites.Export>();
    if (export != null) {
      for (var copy : found.in("diverged", "conflict", "stopped")) {
        var cursor = copy.unsent() == null ? null : copy.unsent().cursor();
        exports.add(save(session, copy.name(), cursor, export));
      }
      for (var own : wasPrimary ? found.ownCollections() : List.<String>of()) {
        exports.add(save(session, own, null, export));
      }
      if (exports.isEmpty()) {
        session.warn("--export has no effect, because no points would be replaced");
      }
    }
    replace(session, found);
    var report =
        operation.await(
            session,
            "Copying from '" + remote + "'",
            IF_UNFINISHED,
            poller -> StandbyReport.await(client, poller, copy -> copy.is("copying")));
    for (var copy : report.in("missing")) {
      if (copy.error() != null) {
        throw CommandFailure.failed(
            "Collection '%s' cannot be followed: %s".formatted(copy.name(), copy.error()),
            IF_UNFINISHED);
      }
    }
    noteRemaining(session, report);
    return session.succeed(
        new Result(
            remote, report.collections(), exports, report.differences(), report.ownCollections()),
        "This cluster is a standby of '%s', and follows %s."
            .formatted(remote, count(report.in("following").size(), "collection")));
  }

  private void noteRemaining(Session session, StandbyReport report) {
    for (var difference : report.differences()) {
      if (difference.remedy() != null) {
        session.note(difference.description() + ". " + difference.remedy() + ".");
      }
    }
    if (!report.ownCollections().isEmpty()) {
      session.note(
          "These collections are not on '%s', and stay writable: %s."
              .formatted(remote, quoted(report.ownCollections())));
    }
  }

  /** Saves the changes after the cursor, or all points if there is none. */
  private UnsentWrites.Export save(
      Session session, String collection, @Nullable String cursor, String directory) {
    var saved =
        operation.await(
            session,
            "Exporting '" + collection + "'",
            "Nothing was discarded. Run the command again.",
            poller -> {
              try {
                return new UnsentWrites(session.client(), poller, collection)
                    .export(cursor, directory);
              } catch (CommandFailure e) {
                throw CommandFailure.failed(e.getMessage(), e.hint());
              }
            });
    session.note(
        "Exported %s of '%s' to %s."
            .formatted(
                saved.whole()
                    ? "all " + count(saved.points(), "point")
                    : count(saved.points(), "change"),
                collection,
                saved.file()));
    return saved;
  }

  /** Lets the diverged and conflicting collections follow, as far as the options allow. */
  private void replace(Session session, StandbyReport found) {
    if (!found.in("diverged", "conflict").isEmpty()) {
      found.otherDifferences().forEach(session::note);
    }
    if (export != null) {
      for (var copy : found.in("diverged")) {
        overwrite(session, copy.name());
      }
    }
    var copies = export == null ? found.in("diverged", "conflict") : found.in("conflict");
    if (copies.isEmpty()) {
      return;
    }
    var names = quoted(copies.stream().map(StandbyStatus.Copy::name).toList());
    if (!overwrite) {
      throw CommandFailure.failed(
          "These collections may have points that '%s' lacks, and do not follow it: %s"
              .formatted(remote, names),
          copies.stream().allMatch(copy -> copy.is("diverged"))
              ? "They are read-only now. Pass --export DIR to save their last writes, or --overwrite to discard them."
              : "Delete them, name only other collections, or pass --overwrite to replace their points. --export DIR saves them first.");
    }
    confirmation.require(
        session,
        List.of("This replaces the points of %s with those of '%s'.".formatted(names, remote)));
    for (var copy : copies) {
      overwrite(session, copy.name());
    }
  }

  private static void overwrite(Session session, String collection) {
    session.client().post(RestClient.collectionPath(collection) + "/standby/overwrite", Map.of());
  }

  /** Names all, however many: none may lose its points unnamed. */
  private static String quoted(List<String> names) {
    return names.stream().collect(Collectors.joining("', '", "'", "'"));
  }
}
