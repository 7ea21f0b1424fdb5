package io.sampo.node.cli;

import static io.sampo.node.cli.terminal.TerminalTextFormatter.count;
import static io.sampo.node.cli.terminal.TerminalTextFormatter.list;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.cluster.api.backup.BackupsApi;
import io.sampo.cluster.api.backup.RestoresApi;
import io.sampo.node.cli.admin.AdminException;
import io.sampo.node.cli.admin.AdminException.Kind;
import io.sampo.node.cli.admin.Aliases;
import io.sampo.node.cli.admin.ClusterInspector;
import io.sampo.node.cli.admin.RestClient;
import io.sampo.node.cli.failure.CommandExitCode;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.options.NonEmptyNameConverter;
import io.sampo.node.cli.session.Confirmation;
import io.sampo.node.cli.session.LongOperationRunner;
import io.sampo.node.cli.session.Session;
import io.sampo.node.cli.terminal.Table;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code sampo restore} command, which restores a backup, a moment or a deleted collection. */
@Command(name = "restore", description = "Restore a backup, a past moment or a deleted collection.")
final class RestoreCommand extends AdminCommand {
  private static final String HELP = "Run 'sampo restore --help'.";
  static final String IF_UNFINISHED =
      "The restore may continue. Check with 'sampo restore --status' before clients write.";

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "BACKUP",
      description =
          "A name from 'sampo backup list', or 'latest'. With --deleted, --at or --ranges, a collection instead; for the last two, it is optional if only one has an archive.")
  private String name = "";

  @Parameters(
      index = "1..*",
      paramLabel = "COLLECTION",
      description = "Collections to restore. Default: all")
  private List<String> collections = new ArrayList<>();

  @Option(
      names = "--at",
      paramLabel = "TIME",
      description =
          "Restore the archived collection as it was at a time, such as '2026-03-01 14:05 UTC', '10 minutes ago' or 'latest'.")
  private @Nullable String at;

  @Option(
      names = "--as",
      paramLabel = "NAME",
      converter = NonEmptyNameConverter.class,
      description = "Restore one collection as a copy with this new name.")
  private @Nullable String target;

  @Option(names = "--ranges", description = "List the times that --at can restore instead.")
  private boolean ranges;

  @Option(names = "--status", description = "Show the running and failed restores instead.")
  private boolean status;

  @Option(
      names = "--abort",
      paramLabel = "COLLECTION",
      converter = NonEmptyNameConverter.class,
      description = "Abort the restore of a collection instead.")
  private @Nullable String aborted;

  @ArgGroup(exclusive = false)
  private @Nullable DeletedRestore undo;

  @Mixin private Confirmation confirmation = new Confirmation();
  @Mixin private LongOperationRunner operation = new LongOperationRunner();

  @Override
  CommandExitCode run(Session session) {
    boolean usesArchive = at != null || ranges;
    if (Stream.of(
                !name.isEmpty() && !usesArchive && undo == null,
                undo != null,
                at != null,
                ranges,
                status,
                aborted != null)
            .filter(given -> given)
            .count()
        != 1) {
      throw CommandFailure.usage(
          "Pass one of BACKUP, --deleted, --at, --ranges, --status and --abort", HELP);
    }
    if (ranges || status || aborted != null) {
      if (target != null) {
        throw CommandFailure.usage("--as goes only with a restore", HELP);
      }
      warnUnused(session, "here, because the command does not wait", "--timeout");
    }
    if (undo != null) {
      if (!collections.isEmpty()) {
        throw CommandFailure.usage("Name at most one collection", "Name a key with --shard-key.");
      }
      return undo.run(session, name, target, confirmation, operation);
    }
    if (usesArchive) {
      return useArchive(session);
    }
    if (aborted != null) {
      return abort(session, aborted);
    }
    return status ? status(session) : restore(session);
  }

  private CommandExitCode useArchive(Session session) {
    if (!collections.isEmpty()) {
      throw CommandFailure.usage(
          "Name at most one collection", "Put a time with spaces in quotes.");
    }
    var moments = new MomentRestore(session, operation);
    var source = name.isEmpty() ? null : name;
    if (ranges) {
      return moments.listRanges(source);
    }
    if (at == null || target == null) {
      throw CommandFailure.usage("Pass both --at TIME and --as NAME", HELP);
    }
    return moments.restore(source, at, target);
  }

  private static CommandExitCode status(Session session) {
    var restores = List.of(session.client().get("/restores", RestoresApi.Status[].class));
    var table = new Table("COLLECTION", "SOURCE", "STAGE", "SHARDS", "COLLECTIONS", "ERROR");
    for (var restore : restores) {
      table.add(
          restore.collection(),
          restore.source() + (restore.name() == null ? "" : " " + restore.name()),
          restore.stage(),
          restore.shardsDone() + "/" + restore.shardsTotal(),
          restore.collectionsDone() + "/" + restore.collectionsTotal(),
          Objects.requireNonNullElse(
              restore.error(),
              restore.missingShards() == null ? "-" : "lacks shards " + restore.missingShards()));
    }
    if (restores.isEmpty()) {
      session.note("No restore is running or has failed.");
    }
    return session.succeed(restores, table.lines());
  }

  private CommandExitCode abort(Session session, String collection) {
    confirmation.require(
        session,
        List.of(
            "Aborting the restore of '%s' leaves some shards restored and others not."
                .formatted(collection),
            "If a running restore has created the collection, it will be deleted."));
    boolean found =
        session.client().delete(RestClient.collectionPath(collection) + "/restore").asBoolean();
    return session.succeed(
        Map.of("collection", collection, "aborted", found),
        found
            ? "Aborted the restore of '" + collection + "'."
            : "Collection '" + collection + "' is not being restored.");
  }

  private CommandExitCode restore(Session session) {
    var backup = BackupCommands.find(session, name, collections);
    name = backup.name();
    var selected = select(backup);
    if (target == null) {
      confirmation.require(session, consequences(session.client(), backup, selected));
    } else if (selected.size() != 1) {
      throw CommandFailure.usage("--as takes one collection", "Name one of: " + list(selected));
    }
    var count =
        target == null
            ? count(selected.size(), "collection")
            : "'%s' as '%s'".formatted(selected.getFirst(), target);
    operation.follow(
        session,
        "Restoring " + count,
        IF_UNFINISHED,
        restore -> name.equals(restore.name()),
        () -> send(operation.client(session).withWarnings(session::warn)));
    return session.succeed(
        Map.of("backup", name, "collections", target == null ? selected : List.of(target)),
        "Restored %s from backup %s.".formatted(count, name));
  }

  /** Never retries, because a repeated restore would undo the writes since the first attempt. */
  private JsonNode send(RestClient client) {
    var body =
        new HashMap<String, Object>(
            Map.of("collections", collections.stream().distinct().toList()));
    if (target != null) {
      body.put("as", target);
    }
    try {
      return client.post(BackupCommands.path(name) + "/restore", body);
    } catch (AdminException e) {
      if (e.kind() == Kind.REJECTED && target == null) {
        throw CommandFailure.failed(
            e.getMessage(),
            "If a collection's shards or vectors differ from the backup, reshard or delete it first, or name only the other collections.");
      }
      if (e.kind() == Kind.UNAVAILABLE || e.kind() == Kind.THROTTLED) {
        throw CommandFailure.failed(
            e.getMessage(),
            "The restore may be incomplete. See 'sampo restore --status', fix what 'sampo status' shows, and run it again.");
      }
      throw e;
    }
  }

  private List<String> select(BackupsApi.Backup backup) {
    for (var collection : collections) {
      if (!backup.collections().contains(collection)) {
        throw CommandFailure.failed(
            "Backup %s has no collection '%s'".formatted(name, collection),
            "It contains: " + list(backup.collections()));
      }
    }
    return collections.isEmpty() ? backup.collections() : collections.stream().distinct().toList();
  }

  private static List<String> consequences(
      RestClient client, BackupsApi.Backup backup, List<String> selected) {
    var targets = Aliases.all(client);
    ClusterInspector.collectionNames(client).forEach(name -> targets.putIfAbsent(name, name));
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
