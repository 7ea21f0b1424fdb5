package io.sampo.cluster.backup.archive;

import io.sampo.cluster.backup.snapshot.SnapshotHeader.Content;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.RestoreRules;
import io.sampo.cluster.data.feed.ShardLog;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Takes the bases of an open chain when they are due. Methods block; one thread calls them. */
final class BaseTaker {
  private final ArchiveContext context;
  private final OpenChain chain;

  /**
   * The name of the last base that this object took. {@link #takenBytes} is the writer's count of
   * bytes at that base.
   */
  private @Nullable String taken;

  private long takenBytes;

  private @Nullable Comparison comparison;

  private @Nullable Unlisted unlisted;

  /**
   * A base whose backup is stored, but which the chain's descriptor does not list yet, with the
   * writer's count of bytes at that base.
   */
  private record Unlisted(Chain.Base base, long bytes) {}

  /** A cached comparison of the definition in a base with the collection's entry. */
  private record Comparison(
      String base,
      Optional<Content> definition,
      CollectionEntry entry,
      ArchivePolicy.Backlog backlog) {}

  BaseTaker(ArchiveContext context, OpenChain chain) {
    this.context = context;
    this.chain = chain;
  }

  OpenChain chain() {
    return chain;
  }

  boolean isDue() {
    var stored = chain.stored();
    return chain
        .writer()
        .checkpoint()
        // A chain without a base is trimmed by age, so the chunks after an old checkpoint may be
        // gone.
        .filter(checkpoint -> checkpoint.chunk() >= stored.firstChunk())
        .filter(checkpoint -> isSettled(checkpoint.entry()))
        .filter(checkpoint ->
            ArchivePolicy.lacksBase(stored)
                ? isBeyondHole(stored, checkpoint)
                : isOutdated(stored, checkpoint))
        .isPresent();
  }

  private boolean isOutdated(Chain stored, ChainWriter.Checkpoint checkpoint) {
    var base = stored.bases().getLast();
    long now = context.nowMillis();
    return context.policy().needsBase(stored, backlog(base, checkpoint), now)
        || context
            .lastVacuum(stored.collection())
            .filter(vacuum -> ArchivePolicy.precedes(base, vacuum, now))
            .isPresent();
  }

  /**
   * Returns true unless the last base's chunks have a hole that the checkpoint has not passed. A
   * new base before that hole would be just as useless.
   */
  private boolean isBeyondHole(Chain stored, ChainWriter.Checkpoint checkpoint) {
    var hole = stored.bases().isEmpty() ? null : stored.bases().getLast().hole();
    return hole == null
        || checkpoint.chunk() >= Math.min(hole.chunk(), chain.writer().lastChunk().number());
  }

  /**
   * Returns what a restore would have to add to a base. The definition is compared with the one in
   * the base's backup, not with a remembered one, so that a restart forgets no change.
   */
  private ArchivePolicy.Backlog backlog(Chain.Base base, ChainWriter.Checkpoint checkpoint) {
    var known = comparison != null && comparison.base().equals(base.backup()) ? comparison : null;
    var entry = checkpoint.entry();
    if (known == null || !known.entry().equals(entry)) {
      var definition =
          known == null ? context.backups().definitionIn(base.backup()) : known.definition();
      var backlog =
          definition
              .map(old -> ArchivePolicy.Backlog.between(old, Content.of(entry, List.of())))
              .orElse(new ArchivePolicy.Backlog(0, true, true));
      known = new Comparison(base.backup(), definition, entry, backlog);
      comparison = known;
    }
    return known
        .backlog()
        .withBytes(checkpoint.bytes() - (base.backup().equals(taken) ? takenBytes : 0));
  }

  /**
   * Takes a base at the writer's checkpoint. Returns false if points are moving, or this peer's
   * claim is not confirmed.
   */
  boolean take() {
    var checkpoint = chain.writer().checkpoint().orElseThrow();
    if (!isSettled(checkpoint.entry())
        // Without the claim, a successor may have continued the chain from a chunk before the
        // checkpoint.
        || context.confirmClaim(chain.stored().collection()).isEmpty()) {
      return false;
    }
    context.repository().requireRoom(0);
    var writer = chain.writer();
    long startedMillis = writer.nowMillis();
    long completeMillis = writer.completeMillis();
    var backup =
        context
            .backups()
            .createBase(
                checkpoint.entry(),
                pinned -> requireCovering(checkpoint, pinned),
                context.repository()::requireRoom);
    var origin = Objects.requireNonNull(backup.origin());
    // Use the backup's own date, unless it is outside the time that this method has measured, which
    // shows a step of the clock.
    long nowMillis = writer.nowMillis();
    long capturedMillis =
        startedMillis <= origin.capturedMillis() && origin.capturedMillis() <= nowMillis
            ? origin.capturedMillis()
            : nowMillis;
    if (!ArchivePolicy.lacksBase(chain.stored())) {
      // The new base may have writes that the chunks date after the backup's time. Date it after
      // all moments that are complete by now, so that those keep restoring from the previous base.
      completeMillis = writer.completeMillis();
    }
    var base =
        new Chain.Base(
            backup.name(),
            startedMillis,
            Math.max(capturedMillis, completeMillis) + 1,
            backup.sizeBytes(),
            checkpoint.chunk(),
            checkpoint.cursor().index());
    list(new Unlisted(base, checkpoint.bytes()));
    return true;
  }

  /**
   * Returns true unless points are moving or being restored. A backup would then have a moving
   * point in two shards, or miss it in a shard key that backups leave out.
   */
  static boolean isSettled(CollectionEntry entry) {
    return !entry.movesPoints() && RestoreRules.unfinished(entry).isEmpty();
  }

  /**
   * Throws unless the replicas that a backup has pinned cover the checkpoint, and the shards have
   * not changed since.
   *
   * @param pinned the version vectors of those replicas, by shard id
   */
  private void requireCovering(
      ChainWriter.Checkpoint checkpoint, Map<Integer, VersionVector> pinned) {
    var before = checkpoint.entry();
    var now = context.catalog().state().collection(before.uuid()).orElse(before);
    if (!isSettled(now)
        || !now.hasSameReshardingState(before)
        || !Objects.equals(now.restore(), before.restore())) {
      throw RejectedException.shardUnavailable("the shards changed meanwhile");
    }
    pinned.forEach((id, versionVector) -> {
      var shard = new ShardId(id);
      long incarnation = now.epochsOf(shard).incarnation();
      var log = new ShardLog(shard, incarnation, now.keyOf(shard).orElse(null));
      var archived = checkpoint.cursor().positions().getOrDefault(log, VersionVector.NONE);
      if (incarnation != before.epochsOf(shard).incarnation() || !versionVector.covers(archived)) {
        throw RejectedException.shardUnavailable(
            "the replica of shard " + shard + " lacks archived writes");
      }
    });
  }

  /**
   * Adds to the descriptor a base that a failed {@link #take} has stored, and returns false if
   * there is none. If each attempt took a new base instead, they would fill a bucket whose policy
   * forbids replacing the descriptor.
   */
  boolean resume() {
    var last = unlisted;
    // The retention may have deleted the base or its chunks meanwhile.
    if (last == null
        || last.base().chunk() < chain.stored().firstChunk()
        || context.backups().definitionIn(last.base().backup()).isEmpty()) {
      unlisted = null;
      return false;
    }
    list(last);
    return true;
  }

  private void list(Unlisted next) {
    unlisted = next;
    chain.update(stored -> stored.with(next.base()));
    unlisted = null;
    taken = next.base().backup();
    takenBytes = next.bytes();
    comparison = null;
  }
}
