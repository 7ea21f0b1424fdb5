package io.sampo.cluster.data.custody;

import io.sampo.cluster.data.custody.Copy.Place;
import io.sampo.cluster.data.custody.CopyEvidence.Health;
import io.sampo.cluster.data.hosting.ShardFolders;
import io.sampo.runtime.Backoff;
import io.sampo.runtime.Futures;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.journal.ClosedWalEraser;
import io.sampo.storage.journal.JournalExtension;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the copies on the volume for the {@link Custodian}, and erases the WALs of deleted shards.
 * It runs after each start, deletion, purge and restore, and again after any failure. Thread-safe.
 */
final class CopySurvey {
  private static final Logger LOG = LoggerFactory.getLogger(CopySurvey.class);

  /** The first pause collects the deletions of that time into one run. */
  private static final Backoff RUNS = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(30));

  private final Custody.Dependencies dependencies;
  private final Custodian custodian;
  private final Disposer disposer;
  private final CopyStore store;
  private final CopyRecords records;
  private final AtomicBoolean isDue = new AtomicBoolean();
  private final Map<Path, String> failures = new ConcurrentHashMap<>();

  /** The places whose copies all have a watch, and get one when they arrive. */
  private final Set<Place> surveyed = EnumSet.noneOf(Place.class);

  /** The persistence ids in each former WAL, so that it is read once and not in each run. */
  private final Map<Path, Set<String>> formerlyLogged = new HashMap<>();

  private final Set<Path> knownFormers = new HashSet<>();
  private int failedRuns;

  CopySurvey(Custody.Dependencies dependencies, Custodian custodian, Disposer disposer) {
    this.dependencies = dependencies;
    this.custodian = custodian;
    this.disposer = disposer;
    store = disposer.store();
    records = dependencies.records();
  }

  void request() {
    request(RUNS.first());
  }

  void request(Duration pause) {
    if (isDue.compareAndSet(false, true)) {
      dependencies.scheduler().later(pause, dependencies.executor(), this::run);
    }
  }

  /** Returns why the last run could not read a folder, for each such folder. */
  Map<Path, String> failures() {
    return Map.copyOf(failures);
  }

  private void run() {
    isDue.set(false);
    var folders = dependencies.folders();
    for (var place : Place.values()) {
      attempt(place.in(folders), () -> survey(place));
    }
    attempt(folders.storage().resolve("journal"), this::eraseDeleted);
    failedRuns = failures.isEmpty() ? 0 : failedRuns + 1;
    if (failedRuns > 0 || !custodian.evidence().hasCaughtUp()) {
      request(RUNS.after(failedRuns));
    }
  }

  private void attempt(Path folder, Runnable part) {
    try {
      part.run();
      failures.remove(folder);
    } catch (RuntimeException e) {
      var reason = String.valueOf(Futures.cause(e).getMessage());
      if (failures.put(folder, reason) == null) {
        LOG.warn("Cannot examine {} yet, and keeps all in it: {}", folder, reason);
      }
    }
  }

  private void survey(Place place) {
    var root = place.in(dependencies.folders());
    if (place == Place.FORMER) {
      ShardFolders.subfolders(root).forEach(this::surveyFormer);
    } else if (!surveyed.contains(place)) {
      store.finishDeletions(root);
      CopyRecords.foldersIn(root).forEach(folder -> custodian.watchIfNew(folder, place));
      surveyed.add(place);
    } else if (place == Place.ORPHANS || place == Place.SALVAGED) {
      CopyRecords.foldersIn(root)
          .forEach(folder -> custodian.watch(folder, place)); // they are idle
    } else if (place == Place.DELETED) {
      ShardFolders.subfolders(root).stream()
          .filter(parent -> !custodian.evidence().isKept(parent))
          .flatMap(parent -> ShardFolders.shardsIn(parent).stream())
          .forEach(folder -> custodian.watch(folder, place));
    }
  }

  /** A node without collections has not opened its WAL, which may hold those that were deleted. */
  private void eraseDeleted() {
    var journal = JournalExtension.get(dependencies.system());
    if (!journal.isStarted() && !records.disk().exists(dependencies.folders().markers())) {
      return;
    }
    Futures.join(JournalExtension.start(dependencies.system()));
    var logged = journal.retainedIds();
    var evidence = custodian.evidence();
    logged.stream()
        .flatMap(id -> ReplicaId.ofPersistenceId(id).stream())
        .filter(id -> evidence.isPurged(id) && dependencies.probe().replicas().find(id).isEmpty())
        .forEach(disposer::erase);
  }

  /** The WAL goes first, because that fails while an operator runs a node on the folder. */
  private void surveyFormer(Path former) {
    var collections = new ShardFolders(former).collections();
    if (knownFormers.add(former)) {
      LOG.warn(
          "{} holds the shards that this peer had before it joined the cluster again. They are not in use. See 'sampo status'",
          former);
    }
    store.finishDeletions(collections);
    var evidence = custodian.evidence();
    var copies =
        records.list(collections, Place.FORMER).stream()
            .collect(
                Collectors.partitioningBy(copy ->
                    CopyRules.decide(evidence.of(copy, Health.SOUND, null)) == CopyRule.DELETED));
    var deleted = copies.getOrDefault(true, List.of());
    var kept = copies.getOrDefault(false, List.of());
    Predicate<String> isDeleted =
        name ->
            ReplicaId.ofPersistenceId(name)
                .filter(
                    id -> evidence.isDeleted(id) && kept.stream().noneMatch(copy -> copy.isOf(id)))
                .isPresent();
    var wal = former.resolve("journal");
    var logged = formerlyLogged.get(wal);
    if ((logged == null || logged.stream().anyMatch(isDeleted)) && records.disk().exists(wal)) {
      formerlyLogged.put(wal, ClosedWalEraser.erase(wal, isDeleted));
    }
    deleted.forEach(copy -> disposer.dispose(copy, CopyRule.DELETED, null));
    if (!deleted.isEmpty() || Set.of().equals(formerlyLogged.get(wal))) {
      store.deleteIfNoShards(former);
    }
  }
}
