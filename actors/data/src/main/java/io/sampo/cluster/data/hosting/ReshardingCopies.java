package io.sampo.cluster.data.hosting;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.Deletion;
import io.sampo.cluster.control.catalog.ReshardingRules;
import io.sampo.cluster.control.catalog.ShardContent;
import io.sampo.runtime.Futures;
import io.sampo.shard.handle.ReplicaStatus;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.PortableFileNames;
import io.sampo.storage.model.ShardId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps hard links to each local replica from just before a resharding changes its {@link
/// ShardContent}, in `resharded/<collection id>-<shard>-<content>/`. Thread-safe.
///
/// The first row that applies decides what becomes of a copy:
///
/// | When | The copy |
/// |---|---|
/// | The user has deleted or replaced the shard | Is deleted |
/// | The replica is {@linkplain ArrivalFence diverged} | Replaces it if it has the catalog's content |
/// | A shard that took its points has {@linkplain HeirProbe lost them} | Moves to `orphans/` |
/// | The {@link RetentionWindow} has passed | Is deleted |
///
/// A copy from an earlier process also waits until the shards that took its points are confirmed. A
/// copy that fails is not repeated, and a diverged replica then stays set aside.
public final class ReshardingCopies {
  private static final Logger LOG = LoggerFactory.getLogger(ReshardingCopies.class);
  private static final Duration POLL = Duration.ofSeconds(1);

  /** Replaces the files of a diverged replica with those of a copy, and opens it. */
  public interface Installer {
    CompletionStage<Void> install(ReplicaId id, Path shard);
  }

  private record Copy(long madeNanos, boolean isInherited) {}

  /** The shards of one key. */
  private record Ring(UUID collection, int keyHash) {}

  /** What one check of all copies shares. */
  private record Round(
      CatalogState state,
      List<Deletion> deletions,
      Map<Ring, CompletionStage<HeirProbe.Verdict>> verdicts) {}

  private final VolumeReconciler.Dependencies dependencies;
  private final Disk disk;
  private final ShardFolders folders;
  private final RetentionWindow window;
  private final ArrivalFence arrivals;
  private final HeirProbe heirs;
  private final Installer installer;
  private final Map<NumberedName, Copy> copies = new ConcurrentHashMap<>();
  private final AtomicLong scratches = new AtomicLong();
  private final AtomicBoolean isPolling = new AtomicBoolean();

  ReshardingCopies(
      VolumeReconciler.Dependencies dependencies,
      ArrivalFence arrivals,
      HeirProbe heirs,
      Installer installer) {
    this.dependencies = dependencies;
    this.arrivals = arrivals;
    this.heirs = heirs;
    this.installer = installer;
    disk = dependencies.disk();
    folders = dependencies.folders();
    window = dependencies.window();
    namesIn(folders)
        .forEach(name -> copies.put(name, new Copy(window.nanoTime().getAsLong(), true)));
  }

  static List<NumberedName> namesIn(ShardFolders folders) {
    return ShardFolders.subfolders(folders.resharded()).stream()
        .flatMap(copy -> NumberedName.parse(PortableFileNames.name(copy)).stream())
        .toList();
  }

  /**
   * Copies the replicas whose content this step changes. Does not block. It must run before {@code
   * next} is visible, so that each replica gets the request ahead of the resharding's writes.
   */
  void follow(CatalogState previous, CatalogState next) {
    for (var change : next.changesSince(previous)) {
      var before = change.before();
      var after = change.after();
      if (before == null
          || after == null
          || before.hasSameReshardingState(after)
          || !window.isOpen()) {
        continue;
      }
      var resharding = after.resharding();
      for (var shard :
          resharding == null
              ? List.<ShardId>of()
              : ReshardingRules.shards(before, resharding.key())) {
        var content = ShardContent.of(before, shard);
        if (before.stateAt(window.self(), shard).filter(ReplicaState::isActive).isPresent()
            && !content.equals(ShardContent.of(after, shard))) {
          var name = new NumberedName(before.replica(shard), content.toNumber());
          freeze(before, shard, scratch -> retain(scratch, name));
        }
      }
    }
  }

  /** Copies a replica to {@code orphans/}, and completes with false if that has failed. */
  CompletionStage<Boolean> copyToOrphans(CollectionEntry entry, ShardId shard) {
    return freeze(entry, shard, scratch -> orphan(scratch, entry.replica(shard)));
  }

  private CompletionStage<Boolean> freeze(
      CollectionEntry entry, ShardId shard, Consumer<Path> publish) {
    var replica = heirs.probe().replicas().find(entry.replica(shard)).filter(ReplicaStatus::isOpen);
    if (replica.isEmpty()) {
      return CompletableFuture.completedFuture(false);
    }
    var scratch = folders.frozen().resolve("resharding-" + scratches.incrementAndGet());
    var files = scratch.resolve(shard.toString());
    return replica
        .get()
        .files()
        .freeze(files)
        .thenRunAsync(
            () -> {
              new ShardFolderOwnerMarker(disk, folders).claim(files, entry.uuid());
              ShardFolders.subfolders(files).forEach(disk::forceFolder);
              disk.forceFolder(files);
              ShardFolders.describe(disk, folders.of(entry, shard), scratch);
              publish.accept(scratch);
            },
            dependencies.executor())
        .handleAsync(
            (_, failure) -> {
              if (failure != null) {
                LOG.warn(
                    "Cannot keep a copy of {}: {}",
                    folders.of(entry, shard),
                    Futures.cause(failure).getMessage());
                disk.delete(scratch);
              }
              return failure == null;
            },
            dependencies.executor());
  }

  private void retain(Path scratch, NumberedName name) {
    delete(name);
    disk.createFolder(folders.resharded());
    ImmutableFileOperations.publish(scratch, folder(name));
    copies.put(name, new Copy(window.nanoTime().getAsLong(), false));
    poll();
  }

  /** Checks the copies every second, for as long as there are any. */
  void poll() {
    if (!copies.isEmpty() && isPolling.compareAndSet(false, true)) {
      dependencies.scheduler().later(POLL, dependencies.executor(), this::checkAll);
    }
  }

  private void checkAll() {
    var due = window.isCurrent().getAsBoolean() ? Map.copyOf(copies) : Map.<NumberedName, Copy>of();
    var state = window.catalog().get();
    var round = new Round(state, Deletion.recordedIn(state), new HashMap<>());
    Futures.all(
            due.entrySet().stream()
                .map(copy ->
                    CompletableFuture.completedFuture(copy)
                        .thenCompose(_ -> check(copy.getKey(), copy.getValue(), round))
                        .exceptionally(failure -> {
                          LOG.warn(
                              "Cannot use or delete {} yet: {}",
                              folder(copy.getKey()),
                              Futures.cause(failure).getMessage());
                          return null;
                        })))
        .thenRun(() -> {
          isPolling.set(false);
          poll();
        });
  }

  private CompletionStage<Void> check(NumberedName name, Copy copy, Round round) {
    var id = name.id();
    var state = round.state();
    var content = ShardContent.ofNumber(name.number());
    var ring = ringOf(state, round.deletions(), id, content).orElse(null);
    if (ring == null) {
      delete(name);
      return CompletableFuture.completedFuture(null);
    }
    var current = ShardContent.of(state.collection(id.collection()).orElseThrow(), id.shard());
    if (arrivals.isDiverged(id)) {
      return content.equals(current)
          ? installer
              .install(id, folder(name).resolve(id.shard().toString()))
              .thenRunAsync(() -> delete(name), dependencies.executor())
          : CompletableFuture.completedFuture(null);
    }
    CompletionStage<HeirProbe.Verdict> verdict =
        content.hasGivenPoints(current)
            ? round
                .verdicts()
                .computeIfAbsent(ring, _ -> heirs.ask(ring.collection(), ring.keyHash()))
            : CompletableFuture.completedFuture(HeirProbe.Verdict.HELD);
    return verdict.thenAcceptAsync(found -> settle(name, copy, found), dependencies.executor());
  }

  private void settle(NumberedName name, Copy copy, HeirProbe.Verdict verdict) {
    if (!copy.equals(copies.get(name))) {
      return;
    }
    if (verdict == HeirProbe.Verdict.LOST) {
      orphan(folder(name), name.id());
      copies.remove(name);
    } else if (!window.covers(copy.madeNanos())
        && (verdict == HeirProbe.Verdict.HELD || !copy.isInherited())) {
      delete(name);
    }
  }

  /** Returns the ring that has a copy's points, unless the user has deleted or replaced them. */
  private static Optional<Ring> ringOf(
      CatalogState state, List<Deletion> deletions, ReplicaId id, ShardContent content) {
    var entry = state.collection(id.collection()).orElse(null);
    if (entry == null) {
      return Optional.empty();
    }
    if (entry.hasShard(id.shard())) {
      return Optional.of(new Ring(entry.uuid(), Deletion.keyHash(entry, id.shard())))
          .filter(_ -> entry.epochsOf(id.shard()).incarnation() == content.incarnation());
    }
    return deletions.stream()
        .filter(deletion -> deletion.covers(id))
        .max(Comparator.comparingLong(Deletion::index))
        .map(deletion -> new Ring(entry.uuid(), deletion.keyHash()))
        .filter(ring ->
            entry.shardIds().stream()
                .anyMatch(shard -> Deletion.keyHash(entry, shard) == ring.keyHash()));
  }

  private void orphan(Path copy, ReplicaId id) {
    var orphan =
        LongStream.iterate(1, number -> number + 1)
            .mapToObj(
                number -> folders.orphans().resolve("resharded-" + new NumberedName(id, number)))
            .filter(path -> !disk.exists(path))
            .findFirst()
            .orElseThrow();
    disk.createFolder(folders.orphans());
    ImmutableFileOperations.publish(copy, orphan);
    LOG.warn(
        "Another shard has lost the points of a resharding. They are in {}. See 'sampo status'",
        orphan);
  }

  /** Renames the copy first, so that a crash leaves no part of it under its name. */
  private void delete(NumberedName name) {
    if (disk.exists(folder(name))) {
      var scratch = folders.frozen().resolve("resharding-" + scratches.incrementAndGet());
      disk.createFolder(folders.frozen());
      ImmutableFileOperations.publish(folder(name), scratch);
      disk.delete(scratch);
    }
    copies.remove(name);
  }

  private Path folder(NumberedName name) {
    return folders.resharded().resolve(name.toString());
  }
}
