package io.sampo.cluster.data.upkeep;

import io.sampo.cluster.api.monitoring.ClusterOverview.Damage;
import io.sampo.cluster.api.upkeep.Issue;
import io.sampo.cluster.api.upkeep.Issue.DivergedReplicas;
import io.sampo.cluster.api.upkeep.Issue.FailedIndex;
import io.sampo.cluster.api.upkeep.Issue.IneffectiveSetting;
import io.sampo.cluster.api.upkeep.Issue.TooManyCollections;
import io.sampo.cluster.api.upkeep.Issue.UnindexedField;
import io.sampo.cluster.api.upkeep.Issue.UnopenableShard;
import io.sampo.cluster.api.upkeep.RecallReport;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ListenerRules;
import io.sampo.cluster.control.catalog.PossibleLoss;
import io.sampo.cluster.control.catalog.RestoreRules;
import io.sampo.cluster.control.catalog.ShardKeyPlacement;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.schema.FieldSchema.FieldType;
import io.sampo.storage.schema.IgnoredSetting;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The unresolved issues observed since startup. Thread-safe. */
public final class IssueRegistry {
  /**
   * The number of collections above which an issue is reported. At that scale, a single multitenant
   * collection is usually the better design.
   */
  static final int MANY_COLLECTIONS = 30;

  /**
   * Shards with fewer points are small. A search costs little more in one of ten times the size.
   */
  private static final long SMALL_SHARD_POINTS = 100_000;

  private static final long ADVISED_SHARD_POINTS = 1_000_000;

  /** A smaller collection is cheap to search in any layout, or has yet to be loaded. */
  private static final long MIN_ADVISED_POINTS = 50_000;

  /** Limit on unindexed-field issues, since clients can name arbitrary fields. */
  private static final int MAX_FIELD_ISSUES = 1000;

  /** Bounds the message to the peer that builds the cluster overview. */
  private static final int MAX_DAMAGE_REPORTS = 1000;

  private final Map<Field, UnindexedField> fields = new ConcurrentHashMap<>();
  private final Map<Pair, DivergedReplicas> differing = new ConcurrentHashMap<>();
  private final Supplier<CatalogState> catalog;
  private final Function<ReplicaId, Optional<ReplicaHandle>> replicas;
  private final Supplier<List<Issue.PeerFault>> faults;
  private final Supplier<List<RecallReport>> recall;
  private final RepairedVectors repairs;
  private final DamagedFiles damagedFiles;
  private final KeptFiles keptFiles;
  private final InstantSource clock;
  private final Duration slow;

  /**
   * The number of collections when the issues were last cleared. The too-many-collections issue is
   * reported again only when the count exceeds this value.
   */
  private volatile int accepted;

  /** The collections whose small shards were an issue when the issues were last cleared. */
  private volatile Set<UUID> acceptedLayouts = Set.of();

  private volatile Map<String, String> linkedBackups = Map.of();

  private record Field(UUID collection, JsonPath path) {}

  private record Pair(ReplicaId replica, PeerId peer) {}

  /**
   * Creates an empty registry.
   *
   * @param replicas looks up local replicas
   * @param faults returns the current faults of this and other peers
   * @param slow the latency above which a read's missing indexes are reported
   */
  public IssueRegistry(
      Supplier<CatalogState> catalog,
      Function<ReplicaId, Optional<ReplicaHandle>> replicas,
      Supplier<List<Issue.PeerFault>> faults,
      Supplier<List<RecallReport>> recall,
      RepairedVectors repairs,
      DamagedFiles damagedFiles,
      KeptFiles keptFiles,
      InstantSource clock,
      Duration slow) {
    this.replicas = replicas;
    this.catalog = catalog;
    this.faults = faults;
    this.recall = recall;
    this.repairs = repairs;
    this.damagedFiles = damagedFiles;
    this.keptFiles = keptFiles;
    this.clock = clock;
    this.slow = slow;
  }

  /** Returns true if a read was slow enough to check its filters for missing indexes. */
  public boolean isSlow(long nanos) {
    return nanos >= slow.toNanos();
  }

  /** Records an issue for each unindexed payload field in the filter of a slow read. */
  public void add(String collection, Map<JsonPath, FieldType> missing) {
    var entry = catalog.get().collections().get(collection);
    if (entry == null) {
      return;
    }
    var now = clock.instant();
    missing.forEach((path, type) -> {
      var field = new Field(entry.uuid(), path);
      if (fields.size() < MAX_FIELD_ISSUES || fields.containsKey(field)) {
        fields.put(field, new UnindexedField(collection, path, type, now));
      }
    });
  }

  /** Records that a peer's replica differs from the local one. */
  public void differs(ReplicaId replica, PeerId peer, PeerId self) {
    catalog
        .get()
        .collection(replica.collection())
        .ifPresent(entry ->
            differing.put(
                new Pair(replica, peer),
                new DivergedReplicas(
                    entry.name(), replica.shard().value(), peer, self, clock.instant())));
  }

  /** Records that a peer's replica matches the local one again. */
  public void agrees(ReplicaId replica, PeerId peer) {
    differing.remove(new Pair(replica, peer));
  }

  /** Records, by backup, why it still shares files with live data. Replaces the earlier record. */
  public void setLinkedBackups(Map<String, String> reasons) {
    linkedBackups = Map.copyOf(reasons);
  }

  /** Returns the current issues and drops resolved ones. */
  public List<Issue> list() {
    var state = catalog.get();
    fields.keySet().removeIf(field -> isSolved(state, field));
    differing
        .keySet()
        .removeIf(pair ->
            state
                .collection(pair.replica().collection())
                .flatMap(entry -> entry.stateAt(pair.peer(), pair.replica().shard()))
                .isEmpty());
    var all = new ArrayList<Issue>(faults.get());
    all.addAll(fields.values());
    all.addAll(differing.values());
    linkedBackups.forEach(
        (backup, reason) -> all.add(new Issue.LinkedBackup(backup, reason, clock.instant())));
    all.addAll(repairs.list(state));
    all.addAll(damagedFiles.list());
    all.addAll(keptFiles.list(clock.instant()));
    for (var loss : PossibleLoss.recordedIn(state)) {
      state
          .collection(loss.shard().collection())
          .map(entry ->
              new Issue.MissingPoints(
                  entry.name(), loss.shard().shard().value(), loss.cause(), clock.instant()))
          .ifPresent(all::add);
    }
    recall.get().stream()
        .filter(RecallReport::low)
        .forEach(low -> all.add(new Issue.LowRecall(low, clock.instant())));
    for (var entry : state.collections().values()) {
      all.addAll(ofReplicas(entry));
      RestoreRules.describeLeftUnfilled(entry)
          .ifPresent(
              why -> all.add(new Issue.IncompleteRestore(entry.name(), why, clock.instant())));
      if (!acceptedLayouts.contains(entry.uuid())) {
        findSmallShards(entry).ifPresent(all::add);
      }
      for (var key : entry.keys()) {
        var outside = ShardKeyPlacement.outside(state, entry, key);
        if (!outside.isEmpty()) {
          all.add(new Issue.MisplacedShardKey(entry.name(), key.key(), outside, clock.instant()));
        }
      }
      for (var listener : state.listeners()) {
        var missing = ListenerRules.missingShards(state, entry, listener);
        if (!missing.isEmpty()) {
          all.add(new Issue.IncompleteListener(entry.name(), listener, missing, clock.instant()));
        }
      }
      for (var ignored : IgnoredSetting.in(entry.config())) {
        all.add(new IneffectiveSetting(entry.name(), ignored, clock.instant()));
      }
    }
    int collections = state.collections().size();
    if (collections > Math.max(MANY_COLLECTIONS, accepted)) {
      all.add(new TooManyCollections(collections, clock.instant()));
    }
    return all;
  }

  /** Returns this peer's damaged files and the replicas that it has set aside. */
  public List<Damage> damage() {
    var found = new ArrayList<Damage>();
    damagedFiles.list().forEach(file -> found.add(new Damage(file.reason(), null, null)));
    for (var entry : catalog.get().collections().values()) {
      for (var shard : entry.shardIds()) {
        replicas
            .apply(entry.replica(shard))
            .filter(replica -> !replica.isBlocked())
            .flatMap(ReplicaHandle::damage)
            .ifPresent(reason -> found.add(new Damage(reason, entry.name(), shard.value())));
      }
    }
    return found.stream().limit(MAX_DAMAGE_REPORTS).toList();
  }

  /**
   * Returns the collection's unopenable shards and failed indexes on this peer. These issues are
   * read from the replicas on each call, so they disappear only when their cause is fixed.
   */
  private List<Issue> ofReplicas(CollectionEntry entry) {
    var now = clock.instant();
    var found = new ArrayList<Issue>();
    var indexes = new LinkedHashMap<JsonPath, String>();
    for (var shard : entry.shardIds()) {
      var replica = replicas.apply(entry.replica(shard));
      boolean isBlocked = replica.filter(ReplicaHandle::isBlocked).isPresent();
      replica
          .flatMap(ReplicaHandle::damage)
          .ifPresent(reason ->
              found.add(new UnopenableShard(entry.name(), shard.value(), reason, isBlocked, now)));
      replica.map(local -> local.stats().failedIndexes()).ifPresent(indexes::putAll);
    }
    indexes.forEach(
        (field, reason) -> found.add(new FailedIndex(entry.name(), field, reason, now)));
    return found;
  }

  /**
   * Skips custom sharding, whose shards separate tenants, and collections without dense vectors.
   */
  private Optional<Issue> findSmallShards(CollectionEntry entry) {
    int shards = entry.shards().size();
    if (shards == 1
        || entry.isKeyed()
        || entry.resharding() != null
        || entry.config().params().vectors().byName().isEmpty()) {
      return Optional.empty();
    }
    // The largest replica stands for all, because another may still be receiving its points.
    long largest =
        entry.shardIds().stream()
            .flatMap(shard -> replicas.apply(entry.replica(shard)).stream())
            .filter(replica -> replica.damage().isEmpty())
            .mapToLong(replica -> replica.stats().summary().points())
            .max()
            .orElse(0);
    long points = largest * shards;
    int advised = (int) Math.ceilDiv(points, ADVISED_SHARD_POINTS);
    return largest < SMALL_SHARD_POINTS && points >= MIN_ADVISED_POINTS
        ? Optional.of(new Issue.SmallShards(entry.name(), shards, points, advised, clock.instant()))
        : Optional.empty();
  }

  private static boolean isSolved(CatalogState state, Field field) {
    var entry = state.collection(field.collection()).orElse(null);
    return entry == null || entry.indexes().containsKey(field.path().text());
  }

  /**
   * Clears the recorded issues. An issue reappears if its cause is observed again.
   *
   * @return the losses in the catalog, which the caller must acknowledge
   */
  public List<PossibleLoss> clear() {
    fields.clear();
    differing.clear();
    repairs.clear();
    damagedFiles.clear();
    keptFiles.clear();
    acceptedLayouts =
        catalog.get().collections().values().stream()
            .filter(entry -> findSmallShards(entry).isPresent())
            .map(CollectionEntry::uuid)
            .collect(Collectors.toUnmodifiableSet());
    accepted = catalog.get().collections().size();
    return PossibleLoss.recordedIn(catalog.get());
  }
}
