package io.sampo.node.cli;

import io.sampo.cluster.api.collections.DeletionsApi.Deleted;
import io.sampo.node.cli.admin.RestClient;
import io.sampo.node.cli.failure.CommandExitCode;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.session.Confirmation;
import io.sampo.node.cli.session.LongOperationRunner;
import io.sampo.node.cli.session.Session;
import io.sampo.node.cli.terminal.Table;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options and the work of {@code sampo restore --deleted}. */
final class DeletedRestore {
  private static final String HINT = "'sampo restore --deleted' lists what is still kept.";

  @Option(
      names = "--deleted",
      required = true,
      description = "Undo the deletion of a collection. Without one, list what can be restored.")
  boolean deleted;

  @Option(
      names = "--shard-key",
      paramLabel = "KEY",
      description = "With --deleted, this deleted key of the collection.")
  private @Nullable String key;

  @Option(names = "--purge", description = "With --deleted, free the files for good instead.")
  private boolean purges;

  /** Runs the command; {@code name} is a collection, the id of a deletion, or empty. */
  CommandExitCode run(
      Session session,
      String name,
      @Nullable String copy,
      Confirmation confirmation,
      LongOperationRunner operation) {
    if (name.isEmpty() ? key != null || copy != null || purges : purges && copy != null) {
      throw CommandFailure.usage(
          "Name one collection, and pass at most one of --as and --purge", HINT);
    }
    var all = List.of(session.client().get("/deleted", Deleted[].class));
    if (name.isEmpty()) {
      var table = new Table("ID", "COLLECTION", "SHARD KEY", "DELETED", "KEPT UNTIL");
      all.forEach(one ->
          table.add(one.id(), one.collection(), keyOf(one), one.deletedAt(), one.expiresAt()));
      if (all.isEmpty()) {
        session.note("No deleted collection or shard key is kept.");
      }
      return session.succeed(all, table.lines());
    }
    var named = withKey(all.stream().filter(one -> one.collection().equals(name)).toList());

    var found =
        named.isEmpty()
            ? all.stream().filter(one -> name.equals(Long.toString(one.id()))).toList()
            : named;
    if (found.isEmpty()) {
      throw CommandFailure.failed(
          "No deletion of %s'%s' can be undone"
              .formatted(key == null ? "" : "key " + key + " of ", name),
          HINT);
    }
    if (purges) {
      confirmation.require(
          session, found.stream().map(one -> "Purging " + describe(one) + " is final.").toList());
      for (var one : found) {
        session.client().delete("/deleted/" + one.id());
      }
      return session.succeed(
          found, "Freed the files of '%s'.".formatted(found.getFirst().collection()));
    }
    if (found.size() > 1) {
      session.warn(
          "Taking the newest of %d deletions. Name another by its id: %s"
              .formatted(found.size(), HINT));
    }
    var newest = found.getFirst();
    var target = Objects.requireNonNullElse(copy, newest.collection());
    var path = "/deleted/%d/restore?as=%s".formatted(newest.id(), RestClient.segment(target));
    operation.follow(
        session,
        "Restoring '" + target + "'",
        RestoreCommand.IF_UNFINISHED,
        restore -> restore.collection().equals(target),
        () -> operation.client(session).post(path, Map.of()));
    return session.succeed(
        Map.of("deleted", newest, "collection", target),
        "Restored %s into '%s'.".formatted(describe(newest), target));
  }

  /**
   * Selects by the key. Purging a collection includes the keys that were deleted from it. A bare 7
   * means the string "7" only if no number 7 has been deleted.
   */
  private List<Deleted> withKey(List<Deleted> deletions) {
    if (key == null) {
      return deletions.stream().filter(one -> purges || one.shardKey() == null).toList();
    }
    var byKey =
        deletions.stream()
            .filter(one -> one.shardKey() != null)
            .collect(Collectors.groupingBy(DeletedRestore::keyOf));
    return byKey.getOrDefault(key, byKey.getOrDefault('"' + key + '"', List.of()));
  }

  private static String keyOf(Deleted one) {
    return one.shardKey() == null ? "-" : one.shardKey().shown();
  }

  private static String describe(Deleted one) {
    return "%s'%s' (deleted at %s)"
        .formatted(
            one.shardKey() == null ? "" : "key " + keyOf(one) + " of ",
            one.collection(),
            one.deletedAt());
  }
}
