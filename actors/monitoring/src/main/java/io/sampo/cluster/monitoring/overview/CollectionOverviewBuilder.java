package io.sampo.cluster.monitoring.overview;

import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.cluster.api.access.Rights;
import io.sampo.cluster.api.cluster.TransferProgress;
import io.sampo.cluster.api.monitoring.CollectionOverview;
import io.sampo.cluster.api.monitoring.CollectionOverview.Progress;
import io.sampo.cluster.api.monitoring.CollectionOverview.Unit;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.IncarnationRules;
import io.sampo.cluster.control.catalog.ReshardingEntry;
import io.sampo.cluster.control.catalog.ReshardingRules;
import io.sampo.cluster.control.catalog.RestoreRules;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.CollectionInfo.Status;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.shard.ShardStatusAndSize;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds the overview of one collection from its catalog entry and the replica statistics that the
 * peers reported. Has no side effects.
 */
record CollectionOverviewBuilder(
    CollectionEntry entry, Set<PeerId> alive, Map<PeerId, PeerStatsReport> reports) {
  private static final TransferProgress JUST_STARTED =
      new TransferProgress(TransferProgress.Stage.TRANSFERRING, Duration.ZERO, Optional.empty());

  /**
   * Returns what a client may see of the collection. If it may know only aliases, each of them
   * stands for the collection, with its own rights.
   *
   * @param transfers the progress by transfer number, where known
   * @param reshardingTime the time since a running resharding started
   */
  Stream<CollectionOverview> build(
      Rights rights,
      List<String> aliases,
      Map<Long, TransferProgress> transfers,
      Duration reshardingTime) {
    var known = aliases.stream().filter(rights::lists).toList();
    boolean isListed = rights.lists(entry.name());
    var change = entry.resharding();
    return (isListed ? Stream.of(entry.name()) : known.stream())
        .map(name -> {
          boolean inspects = rights.rejection(RequiredAccess.INSPECT, name).isEmpty();
          var total =
              total(rights.shardKeys(name).map(this::shardsOf).orElseGet(entry.shards()::keySet));
          return new CollectionOverview(
              name,
              isListed ? known : List.of(),
              total.status(),
              total.points(),
              total.bytes(),
              entry.config().params().replicationFactor(),
              inspects ? shards() : List.of(),
              inspects ? transfers(transfers) : List.of(),
              inspects && change != null ? resharding(change, reshardingTime) : null);
        });
  }

  private Set<Integer> shardsOf(Set<ShardKey> keys) {
    return entry.keys().stream()
        .filter(key -> keys.contains(key.key()))
        .flatMap(key -> key.shards().stream())
        .collect(Collectors.toSet());
  }

  /** Sums one serving replica of each of the shards that reads are routed to. */
  ShardStatusAndSize total(Set<Integer> shards) {
    boolean lacksShards = RestoreRules.missing(entry).stream().anyMatch(shards::contains);
    return shards.stream()
        .filter(this::isRead)
        .map(this::serving)
        .reduce(
            new ShardStatusAndSize(lacksShards ? Status.RED : Status.GREEN, 0, 0),
            (sum, next) ->
                new ShardStatusAndSize(
                    sum.status().compareTo(next.status()) < 0 ? next.status() : sum.status(),
                    sum.points() + next.points(),
                    sum.bytes() + next.bytes()));
  }

  private List<CollectionOverview.Shard> shards() {
    var keys = new HashMap<Integer, ShardKey>();
    entry.keys().forEach(key -> key.shards().forEach(shard -> keys.put(shard, key.key())));
    return entry.shards().keySet().stream()
        .map(shard ->
            new CollectionOverview.Shard(
                shard,
                keys.get(shard),
                replicas(shard).map(replica -> describe(replica, shard)).toList()))
        .toList();
  }

  private CollectionOverview.Replica describe(Map.Entry<Long, ReplicaState> replica, int shard) {
    var report = report(replica.getKey(), shard);
    var summary = report.map(PeerStatsReport.Replica::summary);
    return new CollectionOverview.Replica(
        replica.getKey(),
        replica.getValue().label(),
        summary.map(ShardStatusAndSize::points).orElse(null),
        summary.map(ShardStatusAndSize::bytes).orElse(null),
        report.filter(PeerStatsReport.Replica::closed).isPresent(),
        report.map(PeerStatsReport.Replica::tombstones).orElse(0L),
        report.map(PeerStatsReport.Replica::tombstoneHold).orElse(null));
  }

  private List<CollectionOverview.Transfer> transfers(Map<Long, TransferProgress> known) {
    return entry.transfers().stream()
        .map(transfer -> {
          var progress = known.getOrDefault(transfer.number(), JUST_STARTED);
          return new CollectionOverview.Transfer(
              transfer.info(), progress.stage(), describe(progress));
        })
        .toList();
  }

  private static Progress describe(TransferProgress transfer) {
    var took = transfer.took();
    return transfer
        .records()
        .map(points -> progress(took, Unit.POINTS, points.done(), points.all()))
        .or(() ->
            transfer
                .files()
                .filter(files -> files.ofBytes() > 0)
                .map(files -> progress(took, Unit.BYTES, files.bytes(), files.ofBytes())))
        .orElseGet(() -> progress(took));
  }

  /** Describes work of which only the elapsed time is known. */
  private static Progress progress(Duration elapsed) {
    return new Progress(elapsed.toMillis() / 1e3, null, null, null, null);
  }

  /** Extrapolates the remaining time from the average rate. Both amounts may be estimates. */
  private static Progress progress(Duration elapsed, Unit unit, long reported, long total) {
    long done = Math.clamp(reported, 0, total);
    var remaining =
        done == 0 ? null : elapsed.multipliedBy(total - done).dividedBy(done).toMillis() / 1e3;
    return new Progress(elapsed.toMillis() / 1e3, unit, done, total, remaining);
  }

  private CollectionOverview.Resharding resharding(ReshardingEntry change, Duration elapsed) {
    return new CollectionOverview.Resharding(
        change.info(), change.stage().label(), migrated(change, elapsed));
  }

  /** Compares the moving points that have arrived with those that their sources hold. */
  Progress migrated(ReshardingEntry change, Duration elapsed) {
    var others =
        ReshardingRules.shards(entry, change.key()).stream()
            .map(ShardId::value)
            .filter(shard -> !change.changes(shard))
            .toList();
    var changed = change.shards().stream().map(ShardId::value).toList();
    Function<PeerStatsReport.Replica, Optional<Long>> size =
        replica -> Optional.of(replica.summary().points());
    var done = change.up() ? sum(changed, size) : sum(others, CollectionOverviewBuilder::moving);
    var total = change.up() ? sum(others, CollectionOverviewBuilder::moving) : sum(changed, size);
    return switch (change.stage()) {
      case MIGRATING_POINTS -> points(elapsed, done, total);
      case HANDING_OVER, READ_HASH_RING_COMMITTED, WRITE_HASH_RING_COMMITTED ->
          points(elapsed, done, done);
      case ABORTING -> progress(elapsed);
    };
  }

  private static Optional<Long> moving(PeerStatsReport.Replica replica) {
    return Optional.ofNullable(replica.stayingPoints())
        .map(staying -> Math.max(0, replica.summary().points() - staying));
  }

  private static Progress points(Duration elapsed, Optional<Long> done, Optional<Long> total) {
    return done.isPresent() && total.isPresent()
        ? progress(elapsed, Unit.POINTS, done.get(), total.get())
        : progress(elapsed);
  }

  /**
   * Takes the maximum value among each shard's replicas, and sums these over the shards. Returns
   * empty if any shard has no value.
   */
  private Optional<Long> sum(
      List<Integer> shards, Function<PeerStatsReport.Replica, Optional<Long>> value) {
    var values =
        shards.stream()
            .flatMap(shard ->
                replicas(shard)
                    .flatMap(replica -> report(replica.getKey(), shard).flatMap(value).stream())
                    .max(Long::compare)
                    .stream())
            .toList();
    return values.stream().reduce(Long::sum).filter(_ -> values.size() == shards.size());
  }

  /**
   * Returns true if reads are routed to the shard. During resharding, this is false for a new shard
   * that is still being filled, and for an old shard whose points have moved away.
   */
  private boolean isRead(int shard) {
    var change = entry.resharding();
    return change == null
        || !change.changes(shard)
        || change.up() == change.stage().readsUseNewRing();
  }

  private ShardStatusAndSize serving(int shard) {
    var serving =
        replicas(shard)
            .filter(replica -> alive.contains(new PeerId(replica.getKey())))
            .filter(replica -> IncarnationRules.isInSync(replica.getValue()))
            .toList();
    return serving.stream()
        .flatMap(replica -> report(replica.getKey(), shard).map(this::owned).stream())
        .max(
            Comparator.comparingLong(ShardStatusAndSize::points)
                .thenComparing(ShardStatusAndSize::status))
        .orElseGet(
            () -> new ShardStatusAndSize(serving.isEmpty() ? Status.RED : Status.GREY, 0, 0));
  }

  /** Leaves out the moving points while another shard serves them. */
  private ShardStatusAndSize owned(PeerStatsReport.Replica replica) {
    var change = entry.resharding();
    var all = replica.summary();
    var staying = replica.stayingPoints();
    if (change == null
        || change.up() != change.stage().readsUseNewRing()
        || staying == null
        || staying >= all.points()) {
      return all;
    }
    return new ShardStatusAndSize(
        all.status(), staying, Math.round((double) all.bytes() / all.points() * staying));
  }

  private Stream<Map.Entry<Long, ReplicaState>> replicas(int shard) {
    return entry.shards().getOrDefault(shard, Map.of()).entrySet().stream();
  }

  private Optional<PeerStatsReport.Replica> report(long peer, int shard) {
    return Optional.ofNullable(reports.get(new PeerId(peer)))
        .flatMap(report -> report.replica(entry.uuid(), shard));
  }
}
