package io.sampo.node.cli;

import static io.sampo.node.cli.terminal.TerminalTextFormatter.count;
import static io.sampo.node.cli.terminal.TerminalTextFormatter.number;

import io.sampo.cluster.api.cluster.ReplicaPromotionApi;
import io.sampo.cluster.api.cluster.ReplicaPromotionApi.Replica;
import io.sampo.node.cli.admin.RestClient;
import io.sampo.node.cli.failure.CommandExitCode;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.session.Confirmation;
import io.sampo.node.cli.session.Session;
import io.sampo.node.cli.terminal.Table;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code sampo promote-replica} command, which continues a shard from a stale replica. */
@Command(
    name = "promote-replica",
    description = "Serve a shard from a stale replica, losing its newer writes.")
final class PromoteReplicaCommand extends AdminCommand {
  @Parameters(index = "0", paramLabel = "COLLECTION", description = "A collection or alias.")
  private String collection = "";

  @Parameters(
      index = "1",
      paramLabel = "SHARD",
      description = "A shard id from 'sampo status --replicas'.")
  private int shard;

  @Option(
      names = "--peer",
      paramLabel = "ID",
      description = "The peer with the replica. Default: the least behind")
  private @Nullable Long peer;

  @Mixin private Confirmation confirmation = new Confirmation();

  private record Result(String collection, int shard, long peer, long points) {}

  @Override
  CommandExitCode run(Session session) {
    if (shard < 0) {
      throw CommandFailure.usage("SHARD is negative", "Use an id from 'sampo status --replicas'.");
    }
    var path =
        "/collections/%s/shards/%s/replicas".formatted(RestClient.segment(collection), shard);
    var replicas = session.client().get(path, ReplicaPromotionApi.Replicas.class).replicas();
    table(replicas).forEach(session::note);
    var chosen = choose(replicas);
    confirmation.require(session, consequences(replicas, chosen));
    session.client().post(path + "/promote", Map.of("peer_id", chosen.peerId()));
    return session.succeed(
        new Result(collection, shard, chosen.peerId(), points(chosen)),
        "Shard %s of '%s' is now served by peer %s.".formatted(shard, collection, chosen.peerId()));
  }

  private static List<String> table(List<Replica> replicas) {
    var table =
        new Table("PEER", "STATE", "STATUS", "POINTS", "BEHIND", "LAST WRITE")
            .alignRight("POINTS", "BEHIND");
    for (var replica : replicas) {
      table.add(
          replica.peerId(),
          replica.state(),
          replica.status().replace('_', ' '),
          replica.isOpen() ? number(points(replica)) : "-",
          replica.isOpen() ? number(behind(replica)) : "-",
          Objects.toString(replica.lastWrite(), "-"));
    }
    return table.lines();
  }

  private Replica choose(List<Replica> replicas) {
    for (var replica : replicas) {
      if (replica.inSync() && !replica.isLost()) {
        throw CommandFailure.failed(
            "Shard %s has a healthy in-sync replica on peer %s".formatted(shard, replica.peerId()),
            "Stale replicas recover from it without any loss. See 'sampo status --replicas'.");
      }
    }
    var wanted = peer;
    return replicas.stream()
        .filter(replica -> replica.isOpen() && (wanted == null || wanted == replica.peerId()))
        .min(Comparator.comparingLong(PromoteReplicaCommand::behind))
        .orElseThrow(() ->
            CommandFailure.failed(
                "Shard %s has no open replica%s"
                    .formatted(shard, wanted == null ? "" : " on peer " + wanted),
                "Start a peer that has a replica, or restore the collection from a backup."));
  }

  private List<String> consequences(List<Replica> replicas, Replica chosen) {
    var lines = new ArrayList<String>();
    lines.add(
        "Promoting the replica on peer %s, with %s, will:"
            .formatted(chosen.peerId(), count(points(chosen), "point")));
    lines.add(
        chosen.lastWrite() == null
            ? "  lose every write to the shard, because the replica has none"
            : "  lose all writes after %s, and any that it missed before; deleted points may return"
                .formatted(chosen.lastWrite()));
    if (behind(chosen) > 0) {
      lines.add(
          "  lose %s that other open replicas have".formatted(count(behind(chosen), "operation")));
    }
    for (var other : replicas) {
      if (other.peerId() != chosen.peerId()) {
        lines.add(
            "  erase the %s replica on peer %s%s%s"
                .formatted(
                    other.inSync() ? "in-sync" : "stale",
                    other.peerId(),
                    other.status().equals(Replica.DOWN) ? " if it returns" : "",
                    other.error() == null ? "" : " (" + other.error() + ")"));
      }
    }
    lines.add("  erase any dropped replica on a peer that is down, even a newer one");
    return lines;
  }

  private static long points(Replica open) {
    return Objects.requireNonNullElse(open.pointsCount(), 0L);
  }

  private static long behind(Replica open) {
    return Objects.requireNonNullElse(open.operationsBehind(), 0L);
  }
}
