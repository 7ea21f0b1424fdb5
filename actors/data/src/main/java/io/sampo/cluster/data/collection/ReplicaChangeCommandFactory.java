package io.sampo.cluster.data.collection;

import static io.sampo.storage.model.RejectedException.badRequest;

import io.sampo.cluster.api.collections.ReplicaChangeRequest;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.TransferEntry;
import io.sampo.cluster.data.remote.codec.ShardCodec;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.transfer.model.TransferMethod;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Builds the coordinator command for a shard transfer or replica drop. Has no side effects. */
final class ReplicaChangeCommandFactory {
  private ReplicaChangeCommandFactory() {}

  /**
   * Validates the request and builds its command.
   *
   * @param known all peers of the cluster
   * @throws RejectedException if the request is invalid
   */
  static CatalogCommand command(
      CollectionEntry entry,
      ReplicaChangeRequest change,
      List<PeerId> known,
      Predicate<PeerId> alive) {
    return switch (change) {
      case ReplicaChangeRequest.Transfer transfer -> start(entry, transfer, known);
      case ReplicaChangeRequest.CopyPoints copy -> copy(entry, copy, alive);
      case ReplicaChangeRequest.Abort(var route) ->
          new CatalogCommand.AbortTransfer(
              entry.uuid(), runningTransfer(entry, route).number(), "user request");
      case ReplicaChangeRequest.Restart(var route, var method) -> restart(entry, route, method);
      case ReplicaChangeRequest.Drop(var shard, var peer) -> {
        exists(entry, shard);
        if (!known.contains(peer) && entry.stateAt(peer, shard).isEmpty()) {
          throw badRequest("Peer " + peer + " does not exist");
        }
        yield new CatalogCommand.DropReplica(entry.uuid(), shard, peer);
      }
    };
  }

  private static CatalogCommand start(
      CollectionEntry entry, ReplicaChangeRequest.Transfer transfer, List<PeerId> known) {
    var route = transfer.route();
    exists(entry, route.shard());
    for (var peer : List.of(route.to(), route.from())) {
      if (!known.contains(peer)) {
        throw badRequest("Peer " + peer + " does not exist");
      }
    }
    notResharding(transfer.method());
    if (route.toShard() != null) {
      throw misplacedTarget(route.toShard());
    }
    return new CatalogCommand.StartTransfer(
        entry.uuid(),
        route.shard(),
        route.from(),
        route.to(),
        transfer.keepsSource(),
        method(transfer.method(), entry.stateAt(route.to(), route.shard()).isPresent()),
        true);
  }

  private static CatalogCommand copy(
      CollectionEntry entry, ReplicaChangeRequest.CopyPoints copy, Predicate<PeerId> alive) {
    var from = shards(entry, copy.from());
    var to = shards(entry, copy.to());
    if (from.size() != 1) {
      throw badRequest(
          "Shard key %s has %d shards, and points are copied from one only"
              .formatted(copy.from().shown(), from.size()));
    }
    var targets = to.stream().flatMap(shard -> entry.replicas(shard).keySet().stream()).toList();
    if (targets.size() != 1) {
      throw badRequest(
          "Shard key %s has %d replicas, and points are copied to one only"
              .formatted(copy.to().shown(), targets.size()));
    }
    var target = new PeerId(targets.getFirst());
    var source = from.getFirst();
    var sources =
        entry
            .holders(source, ReplicaState::isActive)
            .sorted(
                Comparator.comparing((PeerId peer) -> !alive.test(peer))
                    .thenComparing(peer -> !peer.equals(target)))
            .toList();
    if (sources.isEmpty()) {
      throw badRequest("Shard %s has no active replica".formatted(source));
    }
    return new CatalogCommand.CopyPoints(
        entry.uuid(),
        source,
        sources.getFirst(),
        to.getFirst(),
        target,
        ShardCodec.writeFilter(copy.filter()));
  }

  private static List<ShardId> shards(CollectionEntry entry, ShardKey key) {
    return entry
        .key(key)
        .orElseThrow(() ->
            badRequest(
                "Sharding key %s does not exist for collection %s"
                    .formatted(key.shown(), entry.name())))
        .shardIds();
  }

  /**
   * Returns the transfer method to use. Falls back to a snapshot transfer if no method was
   * requested, or if a WAL delta was requested but the target has no replica yet.
   */
  private static TransferMethod method(@Nullable TransferMethod asked, boolean exists) {
    if (asked == TransferMethod.WAL_DELTA && exists) {
      return TransferMethod.WAL_DELTA;
    }
    return asked == TransferMethod.STREAM_RECORDS
        ? TransferMethod.STREAM_RECORDS
        : TransferMethod.SNAPSHOT;
  }

  private static void notResharding(@Nullable TransferMethod method) {
    if (method == TransferMethod.RESHARDING_STREAM_RECORDS) {
      throw RejectedException.badInput(
          "can't start resharding transfer, because resharding is not in progress");
    }
  }

  private static TransferEntry runningTransfer(
      CollectionEntry entry, ReplicaChangeRequest.TransferRoute route) {
    return entry.transfers().stream()
        .filter(transfer ->
            transfer.shard() == route.shard().value()
                && transfer.from() == route.from().value()
                && transfer.to() == route.to().value()
                && Objects.equals(
                    route.toShard() == null ? null : route.toShard().value(), transfer.toShard()))
        .findFirst()
        .orElseThrow(() ->
            RejectedException.notFound(
                "Shard transfer %s -> %s for collection %s:%s does not exist"
                    .formatted(route.from(), route.to(), entry.name(), route.shard())));
  }

  private static CatalogCommand restart(
      CollectionEntry entry, ReplicaChangeRequest.TransferRoute route, TransferMethod asked) {
    var before = runningTransfer(entry, route);
    notResharding(asked);
    if (before.toShard() != null && asked != TransferMethod.STREAM_RECORDS) {
      throw misplacedTarget(before.toShard());
    }
    var method = method(asked, true);
    if (method == before.method()) {
      throw badRequest(
          "Cannot restart transfer for shard %s from %s to %s, its configuration did not change"
              .formatted(route.shard(), route.from(), route.to()));
    }
    return new CatalogCommand.ReplaceTransfer(entry.uuid(), before.number(), method);
  }

  private static void exists(CollectionEntry entry, ShardId shard) {
    if (!entry.shards().containsKey(shard.value())) {
      throw badRequest("Shard %s of %s does not exist".formatted(shard, entry.name()));
    }
  }

  private static RejectedException misplacedTarget(Object shard) {
    return badRequest(
        "Target shard %s can only be set for ReshardingStreamRecords or filtered streaming records transfers"
            .formatted(shard));
  }
}
