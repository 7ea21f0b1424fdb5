package io.sampo.cluster.backup.archive;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.job.ClaimedJob;
import io.sampo.cluster.control.job.RepeatedTask;
import io.sampo.runtime.Futures;
import io.sampo.shard.model.PeerUse;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.stream.Gatherers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Claims collections for this peer, and runs an archiver for each. It has no timer while no
 * collection has {@code sampo_changes} or an archive. Thread-safe.
 */
final class Archivers {
  private static final Logger LOG = LoggerFactory.getLogger(Archivers.class);

  private static final int MAX_CONCURRENT_ROUNDS = 4;
  private static final Duration MAX_TICK = Duration.ofMillis(250);

  /**
   * The time between two searches for chains that this peer wrote before another took over, in
   * multiples of {@link ArchivePolicy#upkeepPause}.
   */
  private static final int PAUSES_PER_SEARCH = 60;

  private final ArchiveContext context;
  private final RunningArchivers running;
  private final Semaphore permits = new Semaphore(MAX_CONCURRENT_ROUNDS, true);
  private final ClaimedJob<UUID, CollectionArchiver> job;
  private final Set<UUID> archived = ConcurrentHashMap.newKeySet();
  private final RepeatedTask claiming;

  private final Map<UUID, PeerId> claims = new ConcurrentHashMap<>();

  /**
   * The collections that another peer archives now, and whose earlier chains may be only in this
   * peer's store.
   */
  private final Set<UUID> handedOver = ConcurrentHashMap.newKeySet();

  private CatalogState seen = CatalogState.EMPTY;

  /**
   * When each peer was first seen to be down. Only the claiming task uses this field and the next
   * two.
   */
  private final Map<PeerId, Long> downSinceNanos = new HashMap<>();

  private long searchDueNanos;
  private boolean hasSearchedStore;

  Archivers(ArchiveContext context, RunningArchivers running) {
    this.running = running;
    this.context = context;
    claiming =
        context.repeat(
            context.interval(),
            this::claim,
            error -> LOG.warn("Cannot take over the archiving of collections now: {}", error));
    job =
        new ClaimedJob<>(
            context.scheduler(),
            Collections.min(List.of(MAX_TICK, context.interval().dividedBy(4))),
            () -> !(archived.isEmpty() && claims.isEmpty()),
            claiming);
    searchDueNanos = context.scheduler().nanoTime() + context.policy().upkeepPause().toNanos();
  }

  void start() {
    context.catalog().listen(_ -> follow());
    follow();
    running.markStarted();
  }

  /** Has each archiver store its last operations, and then closes it. */
  synchronized CompletableFuture<Void> stop() {
    return Futures.all(
        job.stop().stream()
            .map(archiver ->
                CompletableFuture.runAsync(archiver::flush, context.tasks())
                    .whenComplete((_, _) -> archiver.close())));
  }

  /**
   * Pauses this peer's archivers while {@code copy} brings their chains to the heir, which then
   * continues them. Their originals are deleted, since they would fall behind. Blocks.
   */
  void handOver(PeerId heir, Runnable copy) {
    var own = claims.keySet().stream().filter(collection -> find(collection).isPresent()).toList();
    try {
      for (var collection : own) {
        var archiver = find(collection);
        archiver.ifPresent(CollectionArchiver::flush);
        assign(collection, Optional.of(heir));
        archiver.ifPresent(CollectionArchiver::flush); // waits for a round that has begun
      }
      copy.run();
      for (var collection : own) {
        context.commit(ArchiveClaims.set(collection, heir));
        context.repository().chainsOf(collection).stream()
            .filter(chain -> !context.isForeign(chain) && !context.isBeingRestored(collection))
            .forEach(new ChainExpirer(context)::remove);
      }
    } finally {
      own.forEach(collection ->
          assign(collection, ArchiveClaims.holder(context.catalog().state(), collection)));
    }
  }

  Optional<CollectionArchiver> find(UUID collection) {
    return job.find(collection);
  }

  /** Returns all archived collections, whichever peer archives them. */
  List<CollectionEntry> collections() {
    return archived.stream()
        .flatMap(collection -> context.archived(collection).stream())
        .sorted(Comparator.comparing(CollectionEntry::name))
        .toList();
  }

  List<ArchiveCalls.Archiving> describe() {
    return collections().stream()
        .flatMap(entry -> find(entry.uuid()).map(archiver -> archiver.describe(entry)).stream())
        .toList();
  }

  /**
   * Describes this peer's archivers for a client, after each has stored its newest moment. Blocks.
   */
  List<ArchiveCalls.Archiving> describeDurably() {
    return collections().stream()
        .gather(
            Gatherers.mapConcurrent(
                ArchiveRepository.MAX_CONCURRENT_READS,
                (CollectionEntry entry) ->
                    find(entry.uuid()).map(archiver -> archiver.describeDurably(entry))))
        .flatMap(Optional::stream)
        .toList();
  }

  private synchronized void follow() {
    var state = context.catalog().state();
    boolean isNew = false;
    for (var change : state.changesSince(seen)) {
      var entry = change.entry();
      if (change.after() != null && ArchiveClaims.isArchived(entry)) {
        isNew |= archived.add(entry.uuid());
      } else {
        archived.remove(entry.uuid());
      }
      find(entry.uuid())
          .ifPresent(archiver -> archiver.changed(change, findAnnounced(entry.uuid(), state)));
    }
    var claimed = ArchiveClaims.changes(seen, state);
    claimed.forEach(this::assign);
    seen = state;
    if (isNew || !claimed.isEmpty()) {
      job.wake();
    }
  }

  /**
   * Returns the announcements that are new since the last catalog that this peer saw, and in any
   * case the latest one.
   */
  private List<Long> findAnnounced(UUID collection, CatalogState state) {
    var all = ArchiveClaims.announcements(state, collection);
    var known = ArchiveClaims.announcements(seen, collection);
    return all.stream()
        .filter(millis -> !known.contains(millis) || millis.equals(all.getLast()))
        .toList();
  }

  private synchronized void assign(UUID collection, Optional<PeerId> peer) {
    if (peer.equals(Optional.of(context.self()))) {
      job.acquire(
          collection,
          () ->
              running.add(
                  collection, new CollectionArchiver(context, collection, permits, this::follow)));
    } else if (job.release(collection)) {
      running.remove(collection);
      handedOver.add(collection);
    }
    claims.compute(collection, (_, _) -> peer.orElse(null));
  }

  private void claim() {
    var members = context.members();
    if (!members.isUpToDate()) {
      claiming.hurry();
      return;
    }
    downSinceNanos.keySet().removeIf(peer -> members.allows(PeerUse.WORK, peer));
    var candidates = members.candidates(PeerUse.WORK);
    var all = new HashSet<>(archived);
    all.addAll(claims.keySet());
    for (var collection : all) {
      if (ArchiveClaims.successor(collection, candidates).equals(Optional.of(context.self()))
          && isVacant(collection)) {
        context.commit(ArchiveClaims.set(collection, context.self()));
      }
    }
    if (context.scheduler().nanoTime() - searchDueNanos >= 0 && claims.size() > job.size()) {
      searchDueNanos =
          context.scheduler().nanoTime()
              + PAUSES_PER_SEARCH * context.policy().upkeepPause().toNanos();
      retireAbandonedChains();
    }
  }

  /**
   * Returns true if a collection's claim may be taken: it has no holder, or the holder is removed
   * or down. If the holder is down and its chain is not in this peer's store, this peer first waits
   * an upkeep pause for its return, because a takeover would cost a new base.
   */
  private boolean isVacant(UUID collection) {
    var peer = claims.get(collection);
    if (peer == null) {
      return archived.contains(collection);
    }
    if (!context.members().known().contains(peer)) {
      return true;
    }
    if (context.members().allows(PeerUse.WORK, peer) || !archived.contains(collection)) {
      return false;
    }
    long now = context.scheduler().nanoTime();
    return now - downSinceNanos.computeIfAbsent(peer, _ -> now)
            >= context.policy().upkeepPause().toNanos()
        || context.repository().chainsOf(collection).stream()
            .anyMatch(chain -> chain.peer().equals(peer));
  }

  /**
   * Applies the retention to the chains that this peer has written, and that the present archiver
   * cannot see because it has another store.
   */
  private void retireAbandonedChains() {
    if (!hasSearchedStore) {
      context.repository().chains(Set.of()).stream()
          .filter(chain -> chain.peer().equals(context.self()))
          .forEach(chain -> handedOver.add(chain.collection()));
      hasSearchedStore = true;
    }
    for (var collection : List.copyOf(handedOver)) {
      var peer = claims.get(collection);
      if (peer == null || peer.equals(context.self()) || !retireAbandonedChains(collection, peer)) {
        handedOver.remove(collection);
      }
    }
  }

  /**
   * Does that for one collection. Returns true if it may still have such chains, and so must be
   * visited again.
   */
  private boolean retireAbandonedChains(UUID collection, PeerId archiver) {
    boolean hasMore = false;
    for (var chain : context.repository().chainsOf(collection)) {
      if (chain.peer().equals(context.self())) {
        var request = new ArchiveCalls.OfChain(collection, chain.id());
        var response = context.peers().ask(archiver, ArchiveCalls.HAS_CHAIN, request);
        var isShared = response.handle((has, _) -> Optional.ofNullable(has)).join();
        hasMore |= !isShared.orElse(false);
        if (!isShared.orElse(true) && !context.isBeingRestored(collection)) {
          new ChainExpirer(context).retire(chain, "a peer with another store took over");
          context
              .repository()
              .find(collection, chain.id())
              .ifPresent(new ChainInspector(context)::inspect);
        }
      }
    }
    return hasMore;
  }
}
