package io.sampo.node.cli;

import io.sampo.cluster.api.backup.BackupsApi;
import io.sampo.cluster.api.backup.BackupsApi.Backup;
import io.sampo.node.cli.admin.AdminException;
import io.sampo.node.cli.admin.BackupClient;
import io.sampo.node.cli.admin.Membership;
import io.sampo.node.cli.options.NonEmptyNameConverter;
import io.sampo.node.cli.session.CommandExitCode;
import io.sampo.node.cli.session.CommandFailure;
import io.sampo.node.cli.session.Confirmation;
import io.sampo.node.cli.session.LongOperationRunner;
import io.sampo.node.cli.session.Session;
import io.sampo.node.cli.terminal.Table;
import io.sampo.node.cli.terminal.TerminalTextFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The {@code sampo backup} command and its subcommands. */
@Command(
    name = "backup",
    description = "Create, list, verify, delete and schedule backups.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      BackupCommands.Create.class,
      BackupCommands.ListAll.class,
      BackupCommands.Verify.class,
      BackupCommands.Delete.class,
      BackupScheduleCommands.class
    })
final class BackupCommands {
  static final String WHERE_STORED =
      "Without shared storage, a backup is listed only while the peer that has it is up.";

  private static final String IF_UNFINISHED =
      "The server may still finish. Check with 'sampo backup list'.";

  /** Finds a backup, and warns if a peer that may have it is down. */
  static Backup find(Session session, String name, List<String> collections)
      throws CommandFailure, AdminException, InterruptedException {
    return new BackupClient(session.client().withWarnings(session::warn))
        .find(name, collections)
        .orElseThrow(() ->
            CommandFailure.failed(
                name.equals(BackupsApi.LATEST) && !collections.isEmpty()
                    ? "No backup has " + TerminalTextFormatter.list(collections)
                    : "Backup " + name + " not found",
                "Run 'sampo backup list'. " + WHERE_STORED));
  }

  /** A backup as {@code --json} prints it. */
  private record Result(
      String name,
      String creationTime,
      List<String> collections,
      long sizeBytes,
      long addedBytes,
      @Nullable String schedule,
      @Nullable UUID archive) {
    static Result of(BackupsApi.Backup backup) {
      return new Result(
          backup.name(),
          backup.creationTime(),
          backup.collections(),
          backup.sizeBytes(),
          backup.addedBytes(),
          backup.schedule(),
          backup.archive());
    }
  }

  private record Verified(String backup, int shards, int files, long sizeBytes) {}

  private BackupCommands() {}

  @Command(name = "create", description = "Back up collections from all peers.")
  static final class Create extends AdminCommand {
    @Parameters(
        paramLabel = "COLLECTION",
        converter = NonEmptyNameConverter.class,
        description = "Collections to back up. Default: all")
    private List<String> collections = new ArrayList<>();

    @Mixin private LongOperationRunner operation = new LongOperationRunner();

    @Override
    CommandExitCode run(Session session)
        throws CommandFailure, AdminException, InterruptedException {
      // Send a quick request first, so that a hung server is detected within the request timeout.
      Membership.read(session.client());
      var backup =
          operation.await(
              session,
              "Creating a backup",
              IF_UNFINISHED,
              _ -> new BackupClient(session.client()).create(collections, operation.timeout()));
      return session.succeed(
          Result.of(backup),
          "Created backup %s: %s, %s (%s new)."
              .formatted(
                  backup.name(),
                  TerminalTextFormatter.count(backup.collections().size(), "collection"),
                  TerminalTextFormatter.bytes(backup.sizeBytes()),
                  TerminalTextFormatter.bytes(backup.addedBytes())));
    }
  }

  @Command(name = "list", description = "List backups, oldest first.")
  static final class ListAll extends AdminCommand {
    @Override
    CommandExitCode run(Session session) throws AdminException, InterruptedException {
      var warnings = new ArrayList<String>();
      var backups = new BackupClient(session.client().withWarnings(warnings::add)).list();
      var table =
          new Table("NAME", "SIZE", "NEW", "SCHEDULE", "COLLECTIONS").alignRight("SIZE", "NEW");
      for (var backup : backups) {
        table.add(
            backup.name(),
            TerminalTextFormatter.bytes(backup.sizeBytes()),
            TerminalTextFormatter.bytes(backup.addedBytes()),
            Objects.requireNonNullElse(
                backup.schedule(), backup.archive() == null ? "-" : "(archive)"),
            TerminalTextFormatter.list(backup.collections()));
      }
      warnings.forEach(session::warn);
      if (warnings.isEmpty() && backups.isEmpty()) {
        session.terminal().note("No backups. " + WHERE_STORED);
      }
      session.result(backups.stream().map(Result::of).toList(), table.lines());
      return CommandExitCode.OK;
    }
  }

  @Command(
      name = "verify",
      description = {
        "Check that a backup can be restored, by reading all of it.",
        "For the base of an archive, this includes the archived operations up to the next base."
      })
  static final class Verify extends AdminCommand {
    @Parameters(
        paramLabel = "BACKUP",
        converter = NonEmptyNameConverter.class,
        description = "A name from 'sampo backup list', or 'latest'.")
    private String name = "";

    @Mixin private LongOperationRunner operation = new LongOperationRunner();

    @Override
    CommandExitCode run(Session session)
        throws CommandFailure, AdminException, InterruptedException {
      Membership.read(session.client());
      if (name.equals(BackupsApi.LATEST)) {
        name = find(session, name, List.of()).name();
      }
      var verified =
          operation.await(
              session,
              "Verifying the backup",
              "Nothing was changed. Run the command again.",
              _ -> new BackupClient(session.client()).verify(name, operation.timeout()));
      return session.succeed(
          new Verified(name, verified.shards(), verified.files(), verified.sizeBytes()),
          "Backup %s can be restored: %s, %s."
              .formatted(
                  name,
                  TerminalTextFormatter.count(verified.shards(), "shard"),
                  TerminalTextFormatter.bytes(verified.sizeBytes())));
    }
  }

  @Command(name = "delete", description = "Delete a backup. Other backups stay complete.")
  static final class Delete extends AdminCommand {
    @Parameters(
        paramLabel = "BACKUP",
        converter = NonEmptyNameConverter.class,
        description = "A name from 'sampo backup list', or 'latest'.")
    private String name = "";

    @Mixin private Confirmation confirmation = new Confirmation();
    @Mixin private LongOperationRunner operation = new LongOperationRunner();

    @Override
    CommandExitCode run(Session session)
        throws CommandFailure, AdminException, InterruptedException {
      var backups = new BackupClient(session.client());
      // A damaged backup is not listed, but can be deleted.
      var found = backups.find(name, List.of());
      name = found.map(BackupsApi.Backup::name).orElse(name);
      var content =
          found
              .map(backup -> TerminalTextFormatter.count(backup.collections().size(), "collection"))
              .orElse("missing or damaged");
      confirmation.require(
          session, List.of("Backup %s (%s) will be deleted permanently.".formatted(name, content)));
      operation.run(
          session,
          "Deleting the backup",
          IF_UNFINISHED,
          _ -> backups.delete(name, operation.timeout()));
      return session.succeed(Map.of("deleted", name), "Deleted backup " + name + ".");
    }
  }
}
