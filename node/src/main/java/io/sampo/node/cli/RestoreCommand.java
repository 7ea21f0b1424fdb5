package io.sampo.node.cli;

import io.sampo.node.admin.AdminException;
import io.sampo.node.admin.AdminException.Kind;
import io.sampo.node.admin.BackupClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The {@code sampo restore} command, which restores collections from a backup. */
@Command(
    name = "restore",
    description = "Restore collections from a backup, replacing their points.")
final class RestoreCommand extends ClientCommand {
  private static final String IF_UNFINISHED =
      "The restore may be running or incomplete. Run the command again before clients write.";

  @Parameters(
      index = "0",
      paramLabel = "BACKUP",
      converter = NonEmptyNameConverter.class,
      description = "A name from 'sampo backup list'.")
  private String name = "";

  @Parameters(
      index = "1..*",
      paramLabel = "COLLECTION",
      converter = NonEmptyNameConverter.class,
      description = "Collections to restore. Default: all")
  private List<String> collections = new ArrayList<>();

  @Mixin private Confirmation confirmation = new Confirmation();
  @Mixin private LongOperationRunner operation = new LongOperationRunner();

  @Override
  CommandExitCode run(Session session) throws CommandFailure, AdminException, InterruptedException {
    var backups = new BackupClient(session.client());
    var backup =
        backups
            .find(name)
            .orElseThrow(
                () ->
                    CommandFailure.failed(
                        "Backup " + name + " not found",
                        "Run 'sampo backup list'. " + BackupCommands.WHERE_STORED));
    var selected = select(backup);
    confirmation.require(session, consequences(backup, selected, backups.restoreTargets()));
    var count = TerminalTextFormatter.count(selected.size(), "collection");
    operation.run(session, "Restoring " + count, IF_UNFINISHED, _ -> restore(backups, selected));
    return session.succeed(
        Map.of("backup", name, "collections", selected),
        "Restored %s from backup %s.".formatted(count, name));
  }

  private void restore(BackupClient backups, List<String> selected)
      throws CommandFailure, AdminException, InterruptedException {
    try {
      backups.restore(name, selected, operation.timeout());
    } catch (AdminException e) {
      if (e.kind() == Kind.REJECTED) {
        throw CommandFailure.failed(
            e.getMessage(),
            "If a collection's shards or vectors differ from the backup, reshard or delete it first, or name only the other collections.");
      }
      if (e.kind() == Kind.UNAVAILABLE || e.kind() == Kind.THROTTLED) {
        throw CommandFailure.failed(
            e.getMessage(),
            "The restore may be incomplete. Fix what 'sampo status' shows, and run it again.");
      }
      throw e;
    }
  }

  private List<String> select(BackupClient.Backup backup) throws CommandFailure {
    for (var collection : collections) {
      if (!backup.collections().contains(collection)) {
        throw CommandFailure.failed(
            "Backup %s has no collection '%s'".formatted(name, collection),
            "It contains: " + TerminalTextFormatter.list(backup.collections()));
      }
    }
    return collections.isEmpty() ? backup.collections() : collections.stream().distinct().toList();
  }

  private static List<String> consequences(
      BackupClient.Backup backup, List<String> selected, Map<String, String> targets) {
    var lines = new ArrayList<String>();
    lines.add("Restoring the backup of " + backup.creationTime() + " will:");
    for (var collection : selected) {
      var target = targets.get(collection);
      if (target == null) {
        lines.add("  create '" + collection + "'");
      } else {
        var alias = target.equals(collection) ? "" : " (through the alias '" + collection + "')";
        lines.add("  replace all points of '" + target + "'" + alias);
      }
    }
    return lines;
  }
}
