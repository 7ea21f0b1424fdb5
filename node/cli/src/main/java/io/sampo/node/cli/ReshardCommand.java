package io.sampo.node.cli;

import static io.sampo.node.cli.terminal.TerminalTextFormatter.count;
import static io.sampo.node.cli.terminal.TerminalTextFormatter.list;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.sampo.cluster.api.collections.ReshardingControlRequest;
import io.sampo.node.cli.admin.ClusterInspector;
import io.sampo.node.cli.admin.CollectionReplicaPlacement;
import io.sampo.node.cli.admin.Health;
import io.sampo.node.cli.admin.Resharder;
import io.sampo.node.cli.failure.CommandExitCode;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.session.LongOperationRunner;
import io.sampo.node.cli.session.Session;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code sampo reshard} command, which changes a collection's number of shards. */
@Command(
    name = "reshard",
    description = "Change the number of shards of a collection while it is in use.")
final class ReshardCommand extends AdminCommand {

  private static final String IF_UNFINISHED =
      "The resharding continues. Run the command again to wait for it.";

  @Parameters(paramLabel = "COLLECTION", description = "A collection or alias.")
  private String collection = "";

  @Option(names = "--shards", paramLabel = "N", description = "The number of shards to end with.")
  private @Nullable Integer shards;

  @Option(
      names = "--shard-key",
      paramLabel = "KEY",
      description = "The key to reshard, with custom sharding.")
  private @Nullable String shardKey;

  @Option(names = "--abort", description = "Roll back the running resharding instead.")
  private boolean abort;

  @Mixin private LongOperationRunner operation = new LongOperationRunner();

  private record Result(String collection, JsonNode shardKey, int shards, int steps) {}

  @Override
  CommandExitCode run(Session session) {
    if (abort ? shards != null || shardKey != null : shards == null) {
      throw CommandFailure.usage(
          "Pass either --shards or --abort",
          "Use 'sampo reshard COLLECTION --shards N [--shard-key KEY]' or 'sampo reshard COLLECTION --abort'.");
    }
    return shards == null ? abort(session) : reshard(session, shards);
  }

  private CommandExitCode reshard(Session session, int target) {
    if (target < 1 || target > ReshardingControlRequest.MAX_SHARDS) {
      throw CommandFailure.usage(
          "--shards is out of range",
          "Use a number from 1 to " + ReshardingControlRequest.MAX_SHARDS + ".");
    }
    var cluster = ClusterInspector.inspect(session.client(), List.of(collection));
    if (cluster.peers().isEmpty()) {
      throw CommandFailure.failed(
          "A standalone node cannot reshard",
          "Restart it with cluster.enabled and --uri. One peer is enough.");
    }
    var before = cluster.collections().getFirst();
    var key = findKey(before.layout().shardKeys());
    if (before.health() != Health.HEALTHY) {
      session.note(
          "warning: the collection is %s. Resharding ends only when its replicas are back or replaced."
              .formatted(before.health().label()));
    }
    boolean ran =
        operation.await(
            session,
            "Resharding '" + collection + "'",
            IF_UNFINISHED,
            poller -> new Resharder(session.client(), poller, collection).run(key, target));
    return session.succeed(
        new Result(collection, key, target, ran ? 1 : 0),
        "Collection '%s' has %s%s."
            .formatted(
                collection,
                count(target, "shard"),
                key.isMissingNode() ? "" : " for the key " + key));
  }

  private CommandExitCode abort(Session session) {
    boolean running = CollectionReplicaPlacement.read(session.client(), collection).reshards();
    if (running) {
      operation.run(
          session,
          "Aborting the resharding",
          "Run the command again to wait for the rollback.",
          poller -> new Resharder(session.client(), poller, collection).abort());
    }
    return session.succeed(
        Map.of("collection", collection, "aborted", running),
        running
            ? "Aborted the resharding of '" + collection + "'."
            : "Collection '" + collection + "' is not being resharded.");
  }

  /**
   * Finds the shard key named on the command line. The argument is first compared with each key's
   * JSON text, which distinguishes the number {@code 7} from the string {@code "7"}.
   */
  private JsonNode findKey(List<JsonNode> keys) {
    if (shardKey == null && keys.isEmpty()) {
      return MissingNode.getInstance();
    }
    var match =
        Stream.concat(
                keys.stream().filter(key -> key.toString().equals(shardKey)),
                keys.stream().filter(key -> key.asText().equals(shardKey)))
            .findFirst();
    if (match.isPresent()) {
      return match.get();
    }
    throw CommandFailure.failed(
        shardKey == null
            ? "Collection '%s' uses custom sharding".formatted(collection)
            : "Collection '%s' has no shard key '%s'".formatted(collection, shardKey),
        keys.isEmpty() ? "Leave out --shard-key." : "Pass --shard-key with one of: " + list(keys));
  }
}
