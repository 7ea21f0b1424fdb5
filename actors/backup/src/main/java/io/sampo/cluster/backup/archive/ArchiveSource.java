package io.sampo.cluster.backup.archive;

import io.sampo.cluster.backup.incremental.BackupSource;
import io.sampo.cluster.backup.restore.RestorePlan;
import io.sampo.cluster.backup.restore.RestoreSource;
import io.sampo.cluster.backup.restore.RestoreTarget;
import io.sampo.cluster.backup.snapshot.SnapshotHeader;
import io.sampo.cluster.backup.snapshot.SnapshotHeader.Content;
import io.sampo.cluster.backup.snapshot.SnapshotHeaderValidator;
import io.sampo.cluster.control.catalog.RestoreEntry;
import io.sampo.cluster.control.catalog.ShardKeyEntry;
import io.sampo.cluster.control.catalog.ShardKeyPlacement;
import io.sampo.cluster.data.feed.ShardLog;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.engine.OperationConverter;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.schema.CollectionSetting;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.lang.annotation.Retention;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A collection at a moment, as the source of a restore: a base backup, and the archived operations
 * that it lacks. Every point keeps its stamps, so the operations apply in any order. Methods block.
 */
final class ArchiveSource implements RestoreSource {
  /**
   * The bytes of chunks that one step of a replay applies. The restore commits its progress after
   * each step.
   */
  private static final long STEP_BYTES = 64L << 20;

  private static final int MAX_STEP_CHUNKS = 1000;

  /**
   * The bytes of chunks that are read and merged at once, so that small chunks do not each cost a
   * write.
   */
  private static final long BATCH_BYTES = 2L << 20;

  private static final int MAX_BATCH_CHUNKS = 256;

  private static final int PAGE = 256;
  private static final Duration PAGE_TIMEOUT = Duration.ofMinutes(1);

  private final ArchiveContext context;
  private final RestoreEntry.Source.Archive origin;
  private final ArchiveVerifier verifier;
  private final BackupSource base;
  private final RestorePlan basePlan;
  private final Map<Integer, VersionVector> inBase;
  private final ReplayPlan replay;
  private final RestorePlan plan;
  private final OperationConverter converter;

  /**
   * By shard key, the id of its first shard at the moment. A key that is created again gets higher
   * ids, so operations of lower shards belong to a deleted key.
   */
  private final Map<ShardKey, Integer> firstShards = new HashMap<>();

  /**
   * Opens the source. If a file is damaged, {@code verifier} records that before the error is
   * thrown.
   */
  ArchiveSource(
      ArchiveContext context,
      UUID job,
      RestoreEntry.Source.Archive origin,
      ArchiveVerifier verifier) {
    this.verifier = verifier;
    this.context = context;
    this.origin = origin;
    var chain = requireChain(context, origin.collection(), origin.chain());
    var backup = new RestoreEntry.Source.Backup(origin.backup(), List.of(), origin.target());
    base =
        verifier.read(
            origin.collection(), () -> context.backups().open(job, backup, verifier::inspectBases));
    basePlan = base.outline().plans().getFirst();
    inBase = base.versionVectors();
    var ofBase = basePlan.content();
    replay =
        verifier.read(
            origin.collection(),
            () -> ReplayPlan.read(context.repository(), chain, origin, ofBase));
    var content =
        fitToPeers(
            replay.content().withPlacements(placements(ofBase)), context.members().known().size());
    plan = new RestorePlan(origin.target(), content, 0, content.shards());
    converter = new OperationConverter(content.config().params());
    content.keys().forEach(key -> firstShards.put(key.key(), key.firstShard()));
  }

  /** Chunks hold no placements, so a key gets its present one, or else the one in the base. */
  private Function<ShardKey, List<Long>> placements(Content ofBase) {
    var earlier = new HashMap<ShardKey, List<Long>>();
    ofBase.keyProperties().forEach(key -> earlier.put(key.key(), key.placement()));
    var state = context.catalog().state();
    return key ->
        state.collection(origin.collection()).flatMap(entry -> entry.key(key)).isPresent()
            ? ShardKeyPlacement.of(state, origin.collection(), key).peers()
            : earlier.getOrDefault(key, List.of());
  }

  /**
   * Returns the definition with {@code sampo_min_in_sync} lowered to the number of replicas that
   * the restored collection will have. With a higher one, it would reject the replayed operations.
   */
  private static Content fitToPeers(Content content, int peers) {
    var config = content.config();
    long replicas = Math.min(peers, config.params().replicationFactor());
    if (config.settings().minInSync() <= replicas) {
      return content;
    }
    var lowered =
        new HashMap<String, @Nullable Object>(
            Objects.requireNonNullElse(config.metadata(), Map.of()));
    var key = CollectionSetting.MIN_IN_SYNC.key();
    lowered.put(key, replicas);
    var changed = config.withMetadata(lowered).withSettingsFrom(Map.of(key, replicas));
    return content.settled(changed, content.shards());
  }

  private static Chain requireChain(ArchiveContext context, UUID collection, UUID id) {
    return context
        .repository()
        .find(collection, id)
        .orElseThrow(() -> RejectedException.notFound("The archive has been deleted"));
  }

  /** Selects the base and the chunks for a request, and makes the checks that need no download. */
  static ArchiveSource plan(
      ArchiveContext context, ArchiveCalls.RestoreMoment request, ArchiveVerifier verifier) {
    var chain = requireChain(context, request.collection(), request.chain());
    var base =
        chain
            .baseAt(request.atMillis())
            .orElseThrow(() -> RejectedException.badInput("That moment has just expired"));
    var origin =
        new RestoreEntry.Source.Archive(
            chain.collection(),
            chain.name(),
            chain.id(),
            request.atMillis(),
            request.target(),
            base.backup(),
            base.startedMillis(),
            base.index(),
            base.chunk(),
            verifier.read(
                request.collection(),
                () -> ReplayPlan.lastChunk(context.repository(), chain, base, request.atMillis())));
    var source = new ArchiveSource(context, context.ids().get(), origin, verifier);
    source.base.check();
    try {
      SnapshotHeaderValidator.check(
          new SnapshotHeader(
              SnapshotHeader.FORMAT,
              SnapshotHeader.Kind.COLLECTION,
              List.of(source.plan.content()),
              Map.of()));
    } catch (BadSnapshotException e) {
      throw RejectedException.badInput("The archive cannot be used: " + e.getMessage());
    }
    return source;
  }

  @Override
  public Outline outline() {
    return new Outline(base.outline().id(), origin, List.of(plan), Map.of(), Retention.NONE);
  }

  @Override
  public int shardsToValidate() {
    return base.shardsToValidate();
  }

  @Override
  public int validate(int done) {
    return base.validate(done);
  }

  /**
   * The shards of one shard key, at the moment and in the base. The second list is empty if the
   * base lacks the key.
   */
  private record Ring(@Nullable ShardKey key, List<Integer> shards, List<Integer> baseShards) {}

  private Ring ringOf(int shard) {
    for (var key : plan.content().keys()) {
      if (key.shards().contains(shard)) {
        var before =
            basePlan.content().keys().stream()
                .filter(old -> old.firstShard() == key.firstShard())
                .map(ShardKeyEntry::shards)
                .findAny();
        return new Ring(key.key(), key.shards(), before.orElse(List.of()));
      }
    }
    return new Ring(null, plan.shards(), basePlan.shards());
  }

  @Override
  public Optional<PeerId> stage(RestorePlan plan, int shard, List<PeerId> holders, boolean isSole) {
    var ring = ringOf(shard);
    boolean takesFiles =
        ring.shards().equals(ring.baseShards())
            && ReplayPlan.hasSameSchema(basePlan.content(), plan.content())
            && replay.drops().equals(VectorDrops.NONE);
    return takesFiles ? base.stage(basePlan, shard, holders, isSole) : Optional.empty();
  }

  @Override
  public boolean install(
      RestorePlan plan, int shard, ReplicaId target, PeerId holder, long catalogIndex) {
    return base.install(basePlan, shard, target, holder, catalogIndex);
  }

  /**
   * Writes the base's points where its files cannot be used. They are merged with their own stamps,
   * because ordinary writes would get new stamps, and so override the operations that are replayed
   * next.
   */
  @Override
  public void write(RestorePlan plan, int shard, RestoreTarget target) {
    var ring = ringOf(shard);
    boolean isSame = ring.shards().equals(ring.baseShards());
    if (isSame || shard == ring.shards().getFirst()) {
      for (int source : isSame ? List.of(shard) : ring.baseShards()) {
        merge(source, ring.key(), target);
      }
    }
  }

  private void merge(int shard, @Nullable ShardKey key, RestoreTarget target) {
    var dropped =
        replay
            .drops()
            .afterBase(log -> log.shard().value() == shard && !isNewerThanBase(log), this::inBase);
    try (var engine =
        target.engines().open(base.download(basePlan, shard), basePlan.content().config())) {
      target.engines().watchRepairs(target.entry().uuid(), engine);
      var view = engine.view();
      PointId after = null;
      while (true) {
        var page =
            view.readSync(
                new ShardReadRequest.ReadPointStates(after, PAGE, Filter.ALL),
                Deadline.in("restore", PAGE_TIMEOUT));
        if (page.isEmpty()) {
          return;
        }
        var states = converter.convert(Stamp.BEGINNING, new UpdateOperation.MergePoints(page));
        context
            .writer()
            .merge(
                target.entry().uuid(),
                key,
                withoutDeleted(states, dropped, basePlan.content().config().versions().version()));
        after = page.getLast().id();
      }
    }
  }

  @Override
  public int chunksToReplay() {
    return Math.toIntExact(origin.lastChunk() - origin.baseChunk());
  }

  @Override
  public int replay(int done, UUID target) {
    int end = Math.min(chunksToReplay(), done + MAX_STEP_CHUNKS);
    var left =
        replay.chunks().stream()
            .filter(chunk -> position(chunk) >= done && position(chunk) < end)
            .collect(Collectors.toCollection(ArrayDeque::new));
    long bytes = 0;
    while (!left.isEmpty() && bytes < STEP_BYTES) {
      var batch = takeBatch(left);
      apply(batch, target);
      bytes += batch.stream().mapToLong(StoredChunk::sizeBytes).sum();
    }
    return left.isEmpty() ? end : position(left.getFirst());
  }

  /** Returns how many chunks precede this one in the replay. */
  private int position(StoredChunk chunk) {
    return (int) (chunk.name().number() - origin.baseChunk() - 1);
  }

  /**
   * Takes the next batch from the queue. Chunks with the same number stay in one batch, because the
   * restore's progress counts numbers.
   */
  private List<StoredChunk> takeBatch(Deque<StoredChunk> left) {
    var batch = new ArrayList<StoredChunk>();
    long bytes = 0;
    while (!left.isEmpty()
        && ((bytes < BATCH_BYTES && batch.size() < MAX_BATCH_CHUNKS)
            || position(left.getFirst()) == position(batch.getLast()))) {
      bytes += left.getFirst().sizeBytes();
      batch.add(left.removeFirst());
    }
    return batch;
  }

  private void apply(List<StoredChunk> batch, UUID target) {
    var byKey = new HashMap<Optional<ShardKey>, List<ReplicatedPoint>>();
    try (var reserved = context.repository().memory().open(MemoryBudget.Use.REQUEST)) {
      var chunks = context.chunks();
      for (var chunk : verifier.read(origin.collection(), () -> chunks.read(batch, reserved))) {
        for (var section : chunk.sections()) {
          var key = section.log().key();
          if (key == null
              || section.log().shard().value()
                  >= firstShards.getOrDefault(key, Integer.MAX_VALUE)) {
            convert(
                section, byKey.computeIfAbsent(Optional.ofNullable(key), _ -> new ArrayList<>()));
          }
        }
      }
      byKey.forEach((key, states) -> context.writer().merge(target, key.orElse(null), states));
    }
  }

  /**
   * Converts a section's operations up to the moment to point states. It skips those that the base
   * has: the base may have purged the tombstones that overrode them, so they could revive deleted
   * points.
   */
  private void convert(Chunk.Section section, List<ReplicatedPoint> into) {
    var log = section.log();
    var known = inBase(log);
    for (var operation : section.operations()) {
      if (operation.time().toEpochMilli() <= origin.atMillis() && !known.has(operation.stamp())) {
        into.addAll(
            withoutDeleted(
                converter.convert(operation.stamp(), operation.update()),
                replay.drops().after(log, operation),
                operation.vectorVersion()));
      }
    }
  }

  /**
   * Removes the values of deleted vectors from point states.
   *
   * @param dropped the vectors whose deletion the shard has logged later
   * @param version the vector version of the states; vectors that were deleted and created again
   *     after it are removed too
   */
  private List<ReplicatedPoint> withoutDeleted(
      List<ReplicatedPoint> states, Set<String> dropped, long version) {
    var recreated = replay.content().config().versions().recreatedAfter(version);
    return VectorDrops.without(VectorDrops.without(states, dropped), recreated);
  }

  private VersionVector inBase(ShardLog log) {
    return isNewerThanBase(log)
        ? VersionVector.NONE
        : inBase.getOrDefault(log.shard().value(), VersionVector.NONE);
  }

  private boolean isNewerThanBase(ShardLog log) {
    return log.incarnation() > origin.baseIndex();
  }

  @Override
  public void close() {
    base.close();
  }
}
