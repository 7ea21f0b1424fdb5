package io.sampo.node.cli;

import static io.sampo.node.cli.terminal.TerminalTextFormatter.bytes;
import static io.sampo.node.cli.terminal.TerminalTextFormatter.count;
import static io.sampo.node.cli.terminal.TerminalTextFormatter.list;

import io.sampo.cluster.api.backup.BackupsApi;
import io.sampo.cluster.api.backup.BackupsApi.Backup;
import io.sampo.cluster.api.backup.BackupsApi.Verification;
import io.sampo.node.cli.admin.AdminException;
import io.sampo.node.cli.admin.Membership;
import io.sampo.node.cli.admin.RestClient;
import io.sampo.node.cli.failure.CommandExitCode;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.session.Confirmation;
import io.sampo.node.cli.session.LongOperationRunner;
import io.sampo.node.cli.session.Session;
import io.sampo.node.cli.terminal.Table;
import io.sampo.storage.model.RejectedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The {@code sampo backup} command and its subcommands. None of them repeats a request. */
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

  static String path(String name) {
    return "/backups/" + RestClient.segment(name);
  }

  /** Lists the backups in the connected node's snapshot store, oldest first. */
  private static List<Backup> listAll(RestClient client) {
    return List.of(client.get("/backups", Backup[].class));
  }

  /** Finds a backup by its name, or the latest one that has the collections. */
  private static Optional<Backup> lookUp(RestClient client, String name, List<String> collections) {
    if (!name.equals(BackupsApi.LATEST)) {
      return listAll(client).stream().filter(backup -> backup.name().equals(name)).findFirst();
    }
    var warnings = new ArrayList<String>();
    var all = listAll(client.withWarnings(warnings::add));
    try {
      return BackupsApi.latest(all, warnings, collections);
    } catch (RejectedException e) {
      throw new AdminException(AdminException.Kind.UNAVAILABLE, e.rejection().text());
    }
  }

  /** Finds a backup, and warns if a peer that may have it is down. */
  static Backup find(Session session, String name, List<String> collections) {
    return lookUp(session.client().withWarnings(session::warn), name, collections)
        .orElseThrow(() ->
            CommandFailure.failed(
                name.equals(BackupsApi.LATEST) && !collections.isEmpty()
                    ? "No backup has " + list(collections)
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
    @Parameters(paramLabel = "COLLECTION", description = "Collections to back up. Default: all")
    private List<String> collections = new ArrayList<>();

    @Mixin private LongOperationRunner operation = new LongOperationRunner();

    @Override
    CommandExitCode run(Session session) {
      // Send a quick request first, so that a hung server is detected within the request timeout.
      Membership.read(session.client());
      var body = Map.of("collections", collections);
      var backup =
          operation.await(
              session,
              "Creating a backup",
              IF_UNFINISHED,
              _ -> operation.client(session).post("/backups", body, Backup.class));
      return session.succeed(
          Result.of(backup),
          "Created backup %s: %s, %s (%s new)."
              .formatted(
                  backup.name(),
                  count(backup.collections().size(), "collection"),
                  bytes(backup.sizeBytes()),
                  bytes(backup.addedBytes())));
    }
  }

  @Command(name = "list", description = "List backups, oldest first.")
  static final class ListAll extends AdminCommand {
    @Override
    CommandExitCode run(Session session) {
      var warnings = new ArrayList<String>();
      var backups = listAll(session.client().withWarnings(warnings::add));
      var table =
          new Table("NAME", "SIZE", "NEW", "SCHEDULE", "COLLECTIONS").alignRight("SIZE", "NEW");
      for (var backup : backups) {
        table.add(
            backup.name(),
            bytes(backup.sizeBytes()),
            bytes(backup.addedBytes()),
            Objects.requireNonNullElse(
                backup.schedule(), backup.archive() == null ? "-" : "(archive)"),
            list(backup.collections()));
      }
      warnings.forEach(session::warn);
      if (warnings.isEmpty() && backups.isEmpty()) {
        session.note("No backups. " + WHERE_STORED);
      }
      return session.succeed(backups.stream().map(Result::of).toList(), table.lines());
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
        description = "A name from 'sampo backup list', or 'latest'.")
    private String name = "";

    @Mixin private LongOperationRunner operation = new LongOperationRunner();

    @Override
    CommandExitCode run(Session session) {
      Membership.read(session.client());
      if (name.equals(BackupsApi.LATEST)) {
        name = find(session, name, List.of()).name();
      }
      var verified =
          operation.await(
              session,
              "Verifying the backup",
              "Nothing was changed. Run the command again.",
              _ ->
                  operation
                      .client(session)
                      .post(path(name) + "/verify", Map.of(), Verification.class));
      return session.succeed(
          new Verified(name, verified.shards(), verified.files(), verified.sizeBytes()),
          "Backup %s can be restored: %s, %s."
              .formatted(name, count(verified.shards(), "shard"), bytes(verified.sizeBytes())));
    }
  }

  @Command(name = "delete", description = "Delete a backup. Other backups stay complete.")
  static final class Delete extends AdminCommand {
    @Parameters(
        paramLabel = "BACKUP",
        description = "A name from 'sampo backup list', or 'latest'.")
    private String name = "";

    @Mixin private Confirmation confirmation = new Confirmation();
    @Mixin private LongOperationRunner operation = new LongOperationRunner();

    @Override
    CommandExitCode run(Session session) {

      // A damaged backup is not listed, but can be deleted.
      var found = lookUp(session.client(), name, List.of());
      name = found.map(BackupsApi.Backup::name).orElse(name);
      var content =
          found
              .map(backup -> count(backup.collections().size(), "collection"))
              .orElse("missing or damaged");
      confirmation.require(
          session, List.of("Backup %s (%s) will be deleted permanently.".formatted(name, content)));
      operation.await(
          session,
          "Deleting the backup",
          IF_UNFINISHED,
          _ -> operation.client(session).delete(path(name)));
      return session.succeed(Map.of("deleted", name), "Deleted backup " + name + ".");
    }
  }
}
