package io.sampo.cluster.data.collection;

import io.sampo.cluster.api.collections.DeletionsApi;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.KeptDeletion;
import io.sampo.cluster.control.catalog.ReshardingRules;
import io.sampo.cluster.control.catalog.UndoRules;
import io.sampo.cluster.wire.PeerProtocolVersions;
import io.sampo.shard.model.PeerHealth;
import io.sampo.shard.model.PeerUse;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardKey;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes collections and shard keys, and decides for how long the catalog keeps each {@link
 * KeptDeletion}. The peers' files follow the catalog. Thread-safe.
 *
 * @param window how long a deletion can be undone
 * @param hasRoom returns false while this peer's disk is low; must not block
 */
public record DeletionService(
    CatalogBackedCollectionsApi.Dependencies dependencies, Duration window, BooleanSupplier hasRoom)
    implements DeletionsApi {
  private static final Logger LOG = LoggerFactory.getLogger(DeletionService.class);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final Set<PeerHealth.Disk> LOW = Set.of(PeerHealth.Disk.LOW, PeerHealth.Disk.FULL);

  /** Deletes a collection, or only this key of it. */
  CompletionStage<Boolean> delete(
      String collection, @Nullable ShardKey key, @Nullable Duration timeout) {
    boolean keeps =
        window.isPositive()
            && dependencies
                .catalog()
                .state()
                .resolve(collection)
                .filter(entry -> isAnyLow(entry, key))
                .isEmpty()
            && dependencies.commands().allPeersSupport(PeerProtocolVersions.RELEASE_0_7);
    long keptFrom = keeps ? now().toEpochMilli() : 0;
    CatalogCommand command =
        key == null
            ? new CatalogCommand.DeleteCollection(collection, keptFrom)
            : new CatalogCommand.DropShardKey(collection, key, keptFrom);
    return dependencies
        .executeEverywhere(command, timeout)
        .thenApply(existed -> {
          if (existed) {
            LOG.info(
                "Deleted {}. {}",
                describe(collection, key),
                keeps ? "See 'sampo restore --deleted' to undo that" : "Its files are not kept");
          }
          return existed;
        });
  }

  /** Returns true if a peer with the files needs their space. */
  private boolean isAnyLow(CollectionEntry entry, @Nullable ShardKey key) {
    var shards = key == null ? entry.shardIds() : ReshardingRules.shards(entry, key);
    return shards.stream()
        .flatMap(shard -> entry.holders(shard, _ -> true))
        .distinct()
        .anyMatch(peer ->
            peer.equals(dependencies.self())
                ? !hasRoom.getAsBoolean()
                : LOW.contains(dependencies.peers().health(peer).disk()));
  }

  @Override
  public List<Deleted> list() {
    return KeptDeletion.in(dependencies.catalog().state()).stream()
        .map(kept ->
            new Deleted(
                kept.id(),
                kept.collection(),
                kept.key(),
                Instant.ofEpochMilli(kept.deletedMillis()),
                expiry(kept)))
        .toList();
  }

  @Override
  public CompletionStage<Boolean> restore(
      long id, @Nullable String copy, @Nullable Duration timeout) {
    var state = dependencies.catalog().state();
    var kept = KeptDeletion.find(state, id).orElse(null);
    if (kept == null) {
      return RejectedException.failed(UndoRules.notKept(id));
    }
    var name = Objects.requireNonNullElse(copy, kept.collection());
    var into =
        kept.key() != null && name.equals(kept.collection()) ? state.collections().get(name) : null;
    var start =
        new CatalogCommand.RestoreDeleted(
            id,
            name,
            into == null ? kept.restoredId(name, dependencies.ids().get()) : into.uuid(),
            dependencies.peers().staying().stream().map(PeerId::value).toList(),
            dependencies.ids().get(),
            dependencies.self());
    var source = kept.entry(state);
    var forker = new CollectionForker(dependencies);
    return RejectedException.catching(
            () -> {
              RejectedException.throwIfPresent(UndoRules.validateHolders(source, start.peers()));
              forker.check(source);
              requireLoneWriters(source);
              return forker.run(start, start.job(), name, timeout);
            })
        .thenApply(done -> {
          LOG.info("Restored the deleted {} as {}", describe(kept.collection(), kept.key()), name);
          return done;
        });
  }

  /** Rejects a restore that could only wait for the files of a peer that is down. */
  private void requireLoneWriters(CollectionEntry source) {
    var peers = dependencies.peers();
    var state = dependencies.catalog().state();
    var down =
        source.shardIds().stream()
            .flatMap(shard -> UndoRules.loneWriters(state, source, shard).stream())
            .distinct()
            .filter(peer -> peers.staying().contains(peer) && !peers.allows(PeerUse.WORK, peer))
            .toList();
    if (peers.hasHalves() && !down.isEmpty()) {
      throw RejectedException.shardUnavailable(
          "peers %s are down, and may have writes to %s that no other has. Start them, or remove them if they are gone for good"
              .formatted(down, source.name()));
    }
  }

  @Override
  public CompletionStage<Boolean> purge(long id, @Nullable Duration timeout) {
    var kept = KeptDeletion.find(dependencies.catalog().state(), id);
    return purge(kept.stream().toList(), "a client has asked for it", timeout);
  }

  private CompletionStage<Boolean> purge(
      List<KeptDeletion> deletions, String reason, @Nullable Duration timeout) {
    if (deletions.isEmpty()) {
      return CompletableFuture.completedStage(false);
    }
    var ids = deletions.stream().map(KeptDeletion::id).toList();
    var names = deletions.stream().map(kept -> describe(kept.collection(), kept.key())).toList();
    return dependencies
        .executeEverywhere(new CatalogCommand.PurgeDeleted(ids), timeout)
        .thenApply(found -> {
          if (found) {
            LOG.info("Purged the deleted {}, because {}", String.join(", ", names), reason);
          }
          return found;
        });
  }

  /** Starts purging what has expired, and all that this peer has files of while its disk is low. */
  public void startPurging(Executor executor) {
    dependencies.scheduler().repeat(CHECK_INTERVAL, executor, this::purgeDue);
  }

  private void purgeDue() {
    var all = KeptDeletion.in(dependencies.catalog().state());
    boolean isLow = !all.isEmpty() && !hasRoom.getAsBoolean();
    var due =
        all.stream()
            .filter(kept ->
                !now().isBefore(expiry(kept))
                    || (isLow && kept.peers().contains(dependencies.self().value())))
            .toList();
    var _ = purge(due, isLow ? "the disk is low" : "its time is over", null);
  }

  private Instant expiry(KeptDeletion kept) {
    return Instant.ofEpochMilli(kept.deletedMillis()).plus(window);
  }

  private Instant now() {
    return dependencies.peers().bounded(dependencies.clock().instant());
  }

  private static String describe(String collection, @Nullable ShardKey key) {
    return (key == null ? "" : "shard key " + key.shown() + " of ") + "collection " + collection;
  }
}
