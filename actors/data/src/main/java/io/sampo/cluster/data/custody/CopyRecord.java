package io.sampo.cluster.data.custody;

import io.sampo.cluster.control.catalog.Arrivals;
import io.sampo.cluster.control.catalog.CatalogCodec;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ShardContent;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What a copy says about itself, in the file {@value CopyRecords#FILE} of its folder. Its manifest
 * adds which writes it has.
 *
 * @param cluster the cluster in which it was created; null if a release before 0.7.0 created it
 * @param key its shard key as {@link #keyOf} gives it; null if an earlier release has left no trace
 *     of that
 * @param incarnation the shard incarnation to which its points belong
 * @param arrival the catalog index of the last {@linkplain ArrivalFence arrival} that it has, or 0
 * @param ringSize as in {@link ShardContent}, if it was in sync when it was set aside, and
 *     otherwise 0. It is {@link #MIGRATING} if points were then moving between the shards of its
 *     key.
 * @param since the catalog index at which it got its reason
 */
record CopyRecord(
    @Nullable UUID cluster,
    UUID collection,
    int shard,
    @Nullable String key,
    long incarnation,
    long arrival,
    int ringSize,
    Reason reason,
    long since) {

  static final int MIGRATING = -1;

  /** Why a copy is not, or not simply, the replica that the catalog expects. */
  enum Reason {
    NONE,
    /** It was in sync when it was moved or dropped from its peer. */
    DEPARTED,
    /** It was moved or dropped, and no replica may merge its writes any more. */
    SPARE,
    /** Its points were changed in a history of the metadata that the cluster has lost. */
    DIVERGED,
    /** It has lost points in a salvage, which the cluster has yet to learn. */
    LOSSY,
    /** It shows a replica just before a resharding changed that. */
    RESHARDED,
    /** A transfer or a restore was about to replace it. */
    REPLACED,
    /** It may have points that a repair has not saved. */
    SALVAGED,
    /** It has points for which the cluster has no place. */
    ORPHANED
  }

  /** Returns the record of a copy that begins now, without points. */
  static CopyRecord of(@Nullable UUID cluster, CollectionEntry entry, ShardId shard) {
    long incarnation = entry.epochsOf(shard).incarnation();
    return new CopyRecord(
        cluster,
        entry.uuid(),
        shard.value(),
        keyOf(entry, shard),
        incarnation,
        0,
        0,
        Reason.NONE,
        0);
  }

  /** Returns a shard's key as messages show it, or an empty string if it has none. */
  static String keyOf(CollectionEntry entry, ShardId shard) {
    return entry.keyOf(shard).map(ShardKey::shown).orElse("");
  }

  static CopyRecord fromJson(String json) {
    return CatalogCodec.read(json.getBytes(StandardCharsets.UTF_8), CopyRecord.class);
  }

  String toJson() {
    return CatalogCodec.text(this);
  }

  Optional<ShardKey> shardKey() {
    return Optional.ofNullable(key)
        .filter(shown -> !shown.isEmpty())
        .map(shown ->
            shown.startsWith("\"")
                ? new ShardKey.Name(shown.substring(1, shown.length() - 1))
                : new ShardKey.Num(Long.parseUnsignedLong(shown)));
  }

  ReplicaId id() {
    return new ReplicaId(collection, new ShardId(shard));
  }

  /** Returns true if the collection has this shard, and gives its number to the same key. */
  boolean isShardOf(CollectionEntry entry) {
    return entry.uuid().equals(collection)
        && entry.hasShard(id().shard())
        && (key == null || key.equals(keyOf(entry, id().shard())));
  }

  /** Returns true if the catalog lacks a change of the shard that these files have. */
  boolean isDivergedFrom(CollectionEntry entry, PeerId self) {
    var epochs = entry.epochsOf(id().shard());
    // A shard whose content was never replaced has its incarnation from the resharding that added
    // it.
    return reason == Reason.DIVERGED
        || incarnation > epochs.incarnation()
        || (incarnation < epochs.minIncarnation(self) && !epochs.replaced());
  }

  /** Returns true if a restore, a promotion or a salvage has replaced the shard's points since. */
  boolean isSupersededIn(CollectionEntry entry, PeerId self) {
    var epochs = entry.epochsOf(id().shard());
    return incarnation < epochs.minIncarnation(self) && epochs.replaced();
  }

  /** Returns true if the files belong to the shard's present content. They may lack writes. */
  boolean isCurrentIn(CollectionEntry entry, PeerId self) {
    return isShardOf(entry) && !isDivergedFrom(entry, self) && !isSupersededIn(entry, self);
  }

  /** Returns true if a catalog shows that the files have all acknowledged writes. */
  boolean isInSyncIn(CatalogState catalog, PeerId self) {
    return catalog.stateAt(self, id()).filter(ReplicaState::isActive).isPresent()
        && isCurrentIn(catalog.require(id()), self)
        && catalog.require(id()).runningRestore().isEmpty()
        && Arrivals.reported(catalog, self, id()) <= arrival;
  }

  /** Returns what it held when it was set aside. */
  ShardContent content() {
    return new ShardContent(incarnation, ringSize);
  }

  /** Returns the record of a replica that the catalog assigns to its peer. */
  CopyRecord assignedIn(CollectionEntry entry, ReplicaState state) {
    boolean isBack =
        switch (reason) {
          case DEPARTED, RESHARDED, REPLACED, SALVAGED, ORPHANED -> true;
          case SPARE -> state.holdsData();
          case NONE, DIVERGED, LOSSY -> false;
        };
    return new CopyRecord(
        cluster,
        collection,
        shard,
        key == null ? keyOf(entry, id().shard()) : key,
        incarnation,
        arrival,
        isBack ? 0 : ringSize,
        isBack ? Reason.NONE : reason,
        since);
  }

  /** Returns the record of a replica that has left its peer while it was in sync in a catalog. */
  CopyRecord departedFrom(CollectionEntry entry, long index) {
    var resharding = entry.resharding();
    var content = ShardContent.of(entry, id().shard());
    boolean isMigrating =
        resharding != null
            && !resharding.stage().readsUseNewRing()
            && Objects.equals(resharding.key(), entry.keyOf(id().shard()).orElse(null));
    return withContent(isMigrating ? new ShardContent(content.incarnation(), MIGRATING) : content)
        .withReason(Reason.DEPARTED, index);
  }

  CopyRecord withContent(ShardContent content) {
    return new CopyRecord(
        cluster,
        collection,
        shard,
        key,
        content.incarnation(),
        arrival,
        content.ringSize(),
        reason,
        since);
  }

  CopyRecord withIncarnation(long current) {
    return withContent(new ShardContent(current, 0));
  }

  CopyRecord withArrival(long index) {
    return new CopyRecord(
        cluster,
        collection,
        shard,
        key,
        incarnation,
        Math.max(arrival, index),
        ringSize,
        reason,
        since);
  }

  CopyRecord withReason(Reason why, long index) {
    return new CopyRecord(
        cluster, collection, shard, key, incarnation, arrival, ringSize, why, index);
  }
}
