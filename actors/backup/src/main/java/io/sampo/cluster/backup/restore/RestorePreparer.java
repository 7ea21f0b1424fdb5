package io.sampo.cluster.backup.restore;

import io.sampo.cluster.api.collections.NewShardKey;
import io.sampo.cluster.backup.snapshot.SnapshotHeader.Content;
import io.sampo.cluster.backup.task.BackupContext;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.IncarnationRules;
import io.sampo.runtime.Futures;
import io.sampo.shard.handle.ReplicaStatus;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.NewVector;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a collection the shard keys, replicas, vectors and payload indexes that a restore needs.
 * Idempotent.
 */
record RestorePreparer(BackupContext context, RestoreRun run) {
  private static final Logger LOG = LoggerFactory.getLogger(RestorePreparer.class);
  private static final Duration OPEN_TIMEOUT = Duration.ofMinutes(1);

  /** Blocks. */
  void prepare() {
    var plan = run.plan();
    // The collection may have changed while the files were downloaded.
    RestorePlan.compare(run.entry(), plan.content());
    createKeys(false, (name, key) -> context.points().createShardKey(name, key));
    Futures.join(context.points().awaitReplicas(run.entry()));
    var retained = run.retention().indexes();
    for (var shard : plan.targets(run.entry())) {
      var entry = run.entry();
      if (run.retention().shards().contains(shard)) {
        requireKeepable(context, entry, shard);
        continue;
      }
      var setAside =
          retained == RestoreSource.Retention.Indexes.ALL
              ? List.<PeerId>of()
              : context.incarnations().setAsideElsewhere(entry, shard);
      if (isLost(context, entry, shard, setAside)) {
        recreate(entry, shard, setAside);
      }
    }
    createVectors(plan.content());
    alignIndexes(run.entry(), plan.content().indexes(), retained);
  }

  /** Creates the missing keys that are unfilled, or else those that are filled. */
  private void createKeys(
      boolean unfilled, BiFunction<String, NewShardKey, CompletionStage<?>> create) {
    for (var key : new RestoredKeys(run.plan(), context.members().known()).all()) {
      var entry = run.entry();
      if (key.unfilled() == unfilled && entry.key(key.key()).isEmpty()) {
        Futures.join(create.apply(entry.name(), key.toRequest(entry.config())));
      }
    }
  }

  /** Creates the missing keys that were Partial. They take no part in the restore. Blocks. */
  void createUnfilledKeys() {
    createKeys(true, (name, key) -> context.collections().createShardKey(name, key, null));
  }

  /** Creates the named vectors that have been deleted since. */
  private void createVectors(Content content) {
    NewVector.of(content.config().params())
        .forEach((name, vector) -> {
          var entry = run.entry();
          if (!NewVector.of(entry.config().params()).containsKey(name)) {
            Futures.join(
                context
                    .collections()
                    .createVectorName(entry.name(), name, vector, WriteOptions.WAIT));
          }
        });
  }

  /**
   * Rejects a restore that is to keep the points of a shard without an in-sync replica. Recreating
   * the shard would erase a listener's copy, and skipping it would leave it unavailable.
   */
  static void requireKeepable(BackupContext context, CollectionEntry entry, ShardId shard) {
    if (isLost(context, entry, shard, List.of())) {
      throw RejectedException.badRequest(
          "Shard %s of %s has no in-sync replica whose points could be kept%s. To replace its points, restore with priority=snapshot"
              .formatted(shard, entry.name(), IncarnationRules.listenerAdvice(entry, shard)));
    }
  }

  private static boolean isLost(
      BackupContext context, CollectionEntry entry, ShardId shard, List<PeerId> setAside) {
    boolean isHere =
        entry.stateAt(context.self(), shard).filter(IncarnationRules::isInSync).isPresent()
            && context
                .replicas()
                .find(entry.replica(shard))
                .flatMap(ReplicaStatus::damage)
                .isEmpty();
    return !isHere && !entry.hasInSyncReplicaElsewhere(context.self(), shard, setAside);
  }

  /**
   * Gives a shard without a usable replica an empty one on this peer.
   *
   * @param setAside the peers whose in-sync replicas are unusable and may be given up
   */
  private void recreate(CollectionEntry entry, ShardId shard, List<PeerId> setAside) {
    LOG.warn(
        "Shard {} of collection {} has no usable replica; recreating it on this peer",
        shard,
        entry.name());
    var id = entry.replica(shard);
    var renewal = new CatalogCommand.ReviveShard.Renewal.Recreate(setAside);
    context.commit(new CatalogCommand.ReviveShard(entry.uuid(), shard, context.self(), renewal));
    awaitReplica(id, ReplicaStatus::isOpen, "its new replica does not open");
    context.commit(
        new CatalogCommand.SetReplicaStates(
            entry.uuid(),
            List.of(shard),
            context.self(),
            ReplicaState.PARTIAL,
            ReplicaState.ACTIVE));
    awaitReplica(id, ReplicaStatus::leads, "its new replica does not serve");
  }

  private void alignIndexes(
      CollectionEntry entry,
      Map<String, FieldSchema> wanted,
      RestoreSource.Retention.Indexes retained) {
    for (var field : entry.indexes().keySet()) {
      if (retained == RestoreSource.Retention.Indexes.NONE && !wanted.containsKey(field)) {
        Futures.join(
            context
                .collections()
                .deleteFieldIndex(entry.name(), JsonPath.of(field), WriteOptions.WAIT));
      }
    }
    wanted.forEach((field, schema) -> {
      var own = entry.indexes().get(field);
      if (own == null || (retained != RestoreSource.Retention.Indexes.ALL && !own.equals(schema))) {
        Futures.join(context.points().createFieldIndex(entry.name(), JsonPath.of(field), schema));
      }
    });
  }

  private void awaitReplica(ReplicaId id, Predicate<ReplicaStatus> condition, String otherwise) {
    if (!run.await(OPEN_TIMEOUT, _ -> context.replicas().find(id).filter(condition).isPresent())) {
      throw RestoreRun.unavailable(id.shard(), otherwise);
    }
  }
}
