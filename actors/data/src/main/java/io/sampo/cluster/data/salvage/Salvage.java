package io.sampo.cluster.data.salvage;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.data.hosting.ShardFolders;
import io.sampo.shard.codec.ReplicaStateCodec;
import io.sampo.shard.model.Receipt;
import io.sampo.shard.model.Receipts;
import io.sampo.shard.model.ReplicaEvent;
import io.sampo.shard.model.ReplicaFsmState;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.VersionToWalOffsetIndex;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.salvage.Holes;
import io.sampo.storage.salvage.Losses;
import io.sampo.storage.salvage.Remains;
import io.sampo.storage.salvage.Remnant;
import io.sampo.storage.salvage.RemnantMerger;
import io.sampo.storage.salvage.ShardBuilder;
import io.sampo.storage.schema.OptimizersConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One attempt to rebuild a shard whose last in-sync replica is set aside. Not thread-safe; blocks.
///
/// ## Terms
///
/// - The *keeper* is that replica, on this peer. It stays set aside until the last step.
/// - A *donor* is what another peer has of the shard: a replica that is damaged, stale or dropped,
///   or the kept copy of a replaced one.
///
/// ## Steps
///
/// 1. The {@link SalvagePlan} compares the operations of the keeper and the donors.
/// 2. {@link #survey} has the {@link RemnantMerger} choose each point, and counts the losses.
/// 3. {@link #rebuild} writes these points to a scratch shard, and replays the operations that any
///    current source lacks. That is harmless for the other points, since operations are idempotent.
/// 4. If an operator has asked for the salvage, the damaged files get links in `salvaged/`. After a
///    loss so do those of each donor, which may have the only copy of an uncertain point.
/// 5. One replacement of the manifest installs the new files, which cover the whole WAL.
///
/// The donors then recover from the keeper like any Dead replica.
///
/// ## Invariants
///
/// - No file of a replica changes before step 5, so a crash leaves the old or the new shard.
/// - Without step 4, nothing is lost. Step 3 loses no more than step 2 has reported.
final class Salvage {

  private final SalvageContext context;
  private final ReplicaId id;
  private final CollectionEntry entry;
  private final Remains remains;
  private final List<Donor> donors;
  private final boolean hasAllDonors;
  private final WalRemains wal;
  private final WalScan scan;
  private final SalvagePlan.Keeper keeper;
  private final SalvagePlan plan;
  private final RemnantMerger merger;

  /** True once the survey has found the {@link FlushedWrites} in sources without a manifest. */
  private boolean hasFlushedWrites;

  Salvage(SalvageContext context, Remains remains, Donors others) {
    this.context = context;
    this.remains = remains;
    id = others.id();
    entry = others.entry();
    donors = others.read();
    hasAllDonors = others.haveAllResponded();
    wal = context.copies().walOf(id, context.folder(id));
    scan = new WalScan(wal);
    keeper = scan.toKeeper(!donors.isEmpty());
    plan = new SalvagePlan(keeper, donors.stream().map(Donor::holding).toList());
    merger = new RemnantMerger(sources(), scan::overwrites);
  }

  /** Lists the keeper first, but sources with a manifest before those without. */
  private List<RemnantMerger.Source> sources() {
    var sources = new ArrayList<RemnantMerger.Source>();
    sources.add(
        scan.hasReset()
            ? source(Stream::empty, Holes.NONE, keeper.holding())
            : source(remains::remnants, remains.holes(), keeper.holding()));
    donors.forEach(donor -> sources.add(source(donor::remnants, donor.holes(), donor.holding())));
    sources.sort(Comparator.comparing(source -> !source.holes().isCounted()));
    return sources;
  }

  private RemnantMerger.Source source(
      Supplier<Stream<Remnant>> remnants, Holes holes, SalvagePlan.Holding holding) {
    return new RemnantMerger.Source(
        remnants, holes, plan.isCurrent(holding), stamp -> plan.lacks(holding, stamp));
  }

  /** Reads all sources, and changes nothing. */
  SalvageCalls.Outcome survey() {
    var losses = merger.merge(_ -> {});
    if (losses.unnamed().isEmpty() && losses.sourcesAgree()) {
      hasFlushedWrites = FlushedWrites.areIn(merger, wal, scan::overwrites);
    }
    return outcome(losses, losses.saved(), null);
  }

  /** Replaces the keeper's files. Fails if the sources have changed since the survey. */
  SalvageCalls.Outcome rebuild(
      SalvageCalls.Outcome surveyed, boolean keepsUncertain, boolean keepsFiles) {
    var copies = context.copies();
    var folder = context.folder(id);
    requireSpace(copies.bytesIn(folder));
    var built = copies.newScratch();
    var kept = copies.newScratch();
    try {
      copies.disk().createFolder(kept);
      Losses losses;
      long points;
      try (var shard = newShard(built);
          var sink =
              new SalvageSink(
                  shard, keepsUncertain, copies.disk().create(kept.resolve(ShardFolders.LOSSES)))) {
        losses = merger.merge(sink);
        var receipts = replay(shard);
        points = shard.finish(ReplicaStateCodec.write(state(shard, receipts, surveyed)));
      }
      if (!outcome(losses, losses.saved(), null).equals(surveyed) || !isStillWanted()) {
        throw changed();
      }
      if (!surveyed.losesNothing()) {
        donors.forEach(Donor::keep);
      }
      Path keptIn = null;
      if (keepsFiles) {
        keptIn =
            context
                .files()
                .keep(
                    id,
                    copy -> {
                      copies.copyClosed(id, folder, copy);
                      ImmutableFileOperations.link(
                          kept.resolve(ShardFolders.LOSSES), copy.resolve(ShardFolders.LOSSES));
                      copies.disk().forceFolder(copy);
                    });
      }
      assert keepsFiles || surveyed.losesNothing() : "a salvage loses points without a trace";
      context.files().install(id, built, wal.lastLogged(), !surveyed.losesNothing());
      return outcome(losses, points, keptIn);
    } finally {
      copies.discard(built);
      copies.discard(kept);
    }
  }

  private void requireSpace(long bytes) {
    long freeBytes = Math.max(0, context.freeBytes());
    if (bytes >= freeBytes) {
      throw RejectedException.insufficientStorage(
          "the salvage of shard %s takes %d bytes, and %d are free"
              .formatted(id.shard(), bytes, freeBytes));
    }
  }

  private ShardBuilder newShard(Path folder) {
    long unflushed = Math.max(0, wal.lastLogged() - wal.flushed());
    return new ShardBuilder(
        context.scratchEngines().open(folder, entry.config().withOptimizers(OptimizersConfig.OFF)),
        remains.lastVersion() + unflushed);
  }

  /** Returns the receipts of the shard's writes, with those that only donors still have. */
  private Receipts replay(ShardBuilder shard) {
    wal.readUnflushed(event -> {
      if (event instanceof ReplicaEvent.OperationLogged(_, var stamp, var update, var tag)) {
        shard.replay(stamp, update, tag.vectorVersion());
      }
    });
    var receipts = new ArrayList<Receipt>();
    Consumer<ReplicaEvent.OperationLogged> ifNeeded =
        operation -> {
          if (plan.needs(operation.stamp())) {
            shard.replay(operation.stamp(), operation.update(), operation.tag().vectorVersion());
            receipts.addAll(operation.tag().receipts());
          }
        };
    if (!replayHistory(ifNeeded)) {
      throw changed();
    }
    for (var donor : donors) {
      donor.operations().forEach(ifNeeded);
      if (plan.isCurrent(donor.holding())) {
        receipts.addAll(donor.receipts());
      }
    }
    return knowsHistory() ? scan.state().receipts() : scan.state().receipts().with(receipts);
  }

  /** Returns false if the WAL has meanwhile evicted an operation on which the plan relies. */
  private boolean replayHistory(Consumer<ReplicaEvent.OperationLogged> ifNeeded) {
    var needed =
        keeper.history().stream()
            .filter(plan::needs)
            .collect(Collectors.toCollection(HashSet::new));
    if (!needed.isEmpty()) {
      wal.readFlushed(ifNeeded.andThen(operation -> needed.remove(operation.stamp())));
    }
    return needed.isEmpty();
  }

  private boolean knowsHistory() {
    return keeper.hasWholeWal() && wal.manifest().isPresent();
  }

  /** Unless the WAL still leads to the shard's content, no replica may catch up from it. */
  private ReplicaFsmState state(
      ShardBuilder shard, Receipts receipts, SalvageCalls.Outcome outcome) {
    return knowsHistory() && outcome.losesNothing()
        ? scan.state()
        : scan.state()
            .adopting(
                ReplicaFsmState.NEW
                    .after(0, plan.target(), shard.latestHlt(), VersionToWalOffsetIndex.NONE)
                    .with(receipts));
  }

  private boolean isStillWanted() {
    return context.isKeeper(id)
        && SalvageCalls.Inquiry.of(context.require(id), id.shard())
            .equals(SalvageCalls.Inquiry.of(entry, id.shard()));
  }

  private RejectedException changed() {
    return RejectedException.shardUnavailable(
        "shard %s has changed during its salvage; try again".formatted(id.shard()));
  }

  private SalvageCalls.Outcome outcome(Losses losses, long points, @Nullable Path keptIn) {
    return new SalvageCalls.Outcome(
        points,
        losses.lost().count(),
        losses.lost().first().stream().map(PointId::toString).toList(),
        orNull(unnamed(losses)),
        losses.uncertain().count(),
        losses.uncertain().first().stream().map(PointId::toString).toList(),
        orNull(plan.lostRecords()),
        keptIn == null ? null : keptIn.toAbsolutePath().normalize().toString());
  }

  /** Without a manifest, sources that agree count as complete if no peer or WAL may know better. */
  private OptionalLong unnamed(Losses losses) {
    boolean seemsComplete =
        losses.unnamed().isEmpty() && losses.sourcesAgree() && hasAllDonors && hasFlushedWrites;
    return seemsComplete ? OptionalLong.of(0) : losses.unnamed();
  }

  private static @Nullable Long orNull(OptionalLong value) {
    return value.isPresent() ? value.getAsLong() : null;
  }
}
