package io.sampo.cluster.data.recall;

import io.sampo.cluster.api.settings.ServiceKeys;
import io.sampo.cluster.api.upkeep.RecallReport;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.runtime.Futures;
import io.sampo.runtime.settings.NodeConfig;
import io.sampo.shard.handle.ReplicaReads;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.NoOpHardwareUsageCounter;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.LocalShardReader;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures and tunes the recall of searches on this peer's replicas. It measures by repeating a
 * sample of them as exact searches. If a collection has a target recall, a search that sets no
 * {@code hnsw_ef} gets a beam that the samples show to reach it.
 *
 * <p>The sampler has no timer and no queue: a search that arrives while the {@link SamplingBudget}
 * has room becomes the one sample in progress. Thread-safe.
 */
public final class RecallSampler {
  private static final Logger LOG = LoggerFactory.getLogger(RecallSampler.class);

  /** Bounds how long a sample holds its replica and its memory. */
  private static final Duration SAMPLE_TIMEOUT = Duration.ofSeconds(10);

  /** Bounds the heap: a series takes about 200 bytes, and 1 KB for each tuned class of limits. */
  private static final int MAX_SERIES = 4_096;

  /** Series that were searched within this time share the budget equally. */
  private static final Duration ACTIVE = Duration.ofSeconds(10);

  /** At the bound, series that were not searched for this long make room. */
  private static final Duration EVICTABLE = Duration.ofMinutes(10);

  /** A series is no longer reported after this time without a search. */
  private static final Duration REPORTED = Duration.ofHours(1);

  private final Dependencies dependencies;
  private final SamplingBudget budget;

  /** The part of one core that samples may use; 0 switches sampling and tuning off. */
  private final double cpuShare;

  private final Map<RecallSeries.Key, RecallSeries> series = new ConcurrentHashMap<>();
  private volatile long evictionDueNanos;
  private CatalogState followed;

  /**
   * The collaborators of the sampler.
   *
   * @param executor runs the samples, one at a time
   */
  public record Dependencies(
      Supplier<CatalogState> catalog,
      Function<ReplicaId, Optional<ReplicaReads>> replicas,
      MemoryBudget memory,
      Executor executor,
      LongSupplier nanoTime,
      NodeConfig config) {}

  public RecallSampler(Dependencies dependencies) {
    this.dependencies = dependencies;
    followed = dependencies.catalog().get();
    evictionDueNanos = dependencies.nanoTime().getAsLong();
    cpuShare = dependencies.config().get(ServiceKeys.RECALL_CPU_SHARE);
    budget = new SamplingBudget(cpuShare, evictionDueNanos);
  }

  /** Forgets the series of deleted vectors, so that a new one of the same name inherits no beam. */
  public synchronized void follow(CatalogState state) {
    for (var change : state.changesSince(followed)) {
      var before = change.before();
      var after = change.after();
      if (before == null) {
        continue;
      }
      for (var vector : before.config().params().vectors().byName().keySet()) {
        if (after == null || !after.config().params().vectors().byName().containsKey(vector)) {
          series.remove(new RecallSeries.Key(before.uuid(), vector, false));
          series.remove(new RecallSeries.Key(before.uuid(), vector, true));
        }
      }
    }
    followed = state;
  }

  /** Returns a view whose searches are sampled and tuned. */
  public LocalShardReader wrap(ReplicaId replica, LocalShardReader view) {
    return cpuShare == 0 ? view : new SampledReader(this, replica, view);
  }

  /** Considers a client's search as a sample, and returns it with the beam to use. */
  ShardVectorSearchRequest offer(ReplicaId replica, ShardVectorSearchRequest search) {
    var params = search.params();
    var entry = dependencies.catalog().get().collection(replica.collection()).orElse(null);
    var filter = FilterKind.of(search.filter());
    if (entry == null
        || params.exact()
        || params.indexedOnly()
        || filter == FilterKind.BY_ID
        || search.mergedLimit() > RecallSeries.MAX_LIMIT
        || !entry.config().params().vectors().byName().containsKey(search.using())) {
      return search;
    }
    long now = dependencies.nanoTime().getAsLong();
    var own =
        find(
            new RecallSeries.Key(entry.uuid(), search.using(), filter == FilterKind.FILTERED), now);
    if (own == null) {
      return search;
    }
    double target = entry.config().settings().recall();
    int beam = own.beam(target, search.mergedLimit());
    boolean hasBeam = params.hnswEf() != null;
    var tuned = hasBeam || beam == 0 ? search : search.withParams(params.withHnswEf(beam));
    if (own.use(now) && budget.tryAcquire(now)) {
      start(
          replica,
          new RecallSample(
              own, tuned, countShardsOfRing(entry, replica.shard()), target > 0 && !hasBeam),
          now);
    }
    return tuned;
  }

  private @Nullable RecallSeries find(RecallSeries.Key key, long now) {
    var known = series.get(key);
    if (known != null) {
      return known;
    }
    if (series.size() >= MAX_SERIES && now - evictionDueNanos >= 0) {
      evictionDueNanos = now + ACTIVE.toNanos();
      series.values().removeIf(other -> !other.wasUsedWithin(EVICTABLE, now));
    }
    return series.size() >= MAX_SERIES
        ? null
        : series.computeIfAbsent(key, _ -> new RecallSeries(now));
  }

  /** Returns the number of shards in a shard's ring, including that shard. */
  private static int countShardsOfRing(CollectionEntry entry, ShardId shard) {
    int shards =
        entry.isKeyed()
            ? entry.keyOf(shard).flatMap(entry::key).map(key -> key.shards().size()).orElse(1)
            : entry.shards().size();
    return Math.max(1, shards);
  }

  private void start(ReplicaId replica, RecallSample sample, long now) {
    try {
      dependencies.executor().execute(() -> run(replica, sample));
    } catch (RejectedExecutionException _) {
      var _ = budget.release(now, now, 0); // the node is stopping
    }
  }

  private void run(ReplicaId replica, RecallSample sample) {
    var threads = ManagementFactory.getThreadMXBean();
    long start = dependencies.nanoTime().getAsLong();
    long startCpu = threads.getCurrentThreadCpuTime();
    var memory = dependencies.memory().open(MemoryBudget.Use.REQUEST);
    try {
      var deadline =
          Deadline.in("Measuring recall", SAMPLE_TIMEOUT)
              .chargedTo(NoOpHardwareUsageCounter.INSTANCE)
              .reserving(memory);
      dependencies
          .replicas()
          .apply(replica)
          .ifPresent(reads ->
              reads.ifResident(view ->
                  view.recallProbe(sample.search().using())
                      .ifPresent(probe -> sample.measure(probe, deadline))));
    } catch (RuntimeException e) {
      // The search was invalid, time or memory ran out, or the replica was removed meanwhile.
      LOG.debug("Dropped a recall sample of {}: {}", replica, Futures.cause(e).getClass());
    } finally {
      memory.close();
      long end = dependencies.nanoTime().getAsLong();
      long active = series.values().stream().filter(one -> one.wasUsedWithin(ACTIVE, end)).count();
      long period = budget.release(start, end, threads.getCurrentThreadCpuTime() - startCpu);
      sample.series().pauseUntil(start + period * active);
    }
  }

  /** Returns the recall of a collection's recent searches, or fails with a not-found error. */
  public List<RecallReport> report(String nameOrAlias) {
    var entry = dependencies.catalog().get().require(nameOrAlias);
    return reports().stream().filter(report -> report.collection().equals(entry.name())).toList();
  }

  /** Returns the recall of the recent searches of all collections, and forgets deleted vectors. */
  public List<RecallReport> reports() {
    var state = dependencies.catalog().get();
    long now = dependencies.nanoTime().getAsLong();
    var reports = new ArrayList<RecallReport>();
    series.forEach((key, one) -> {
      var entry = state.collection(key.collection()).orElse(null);
      if (entry == null || !entry.config().params().vectors().byName().containsKey(key.vector())) {
        series.remove(key);
      } else if (one.wasUsedWithin(REPORTED, now)) {
        one.report(key, entry.name(), entry.config().settings().recall()).ifPresent(reports::add);
      }
    });
    reports.sort(
        Comparator.comparing(RecallReport::collection)
            .thenComparing(RecallReport::vector)
            .thenComparing(RecallReport::filtered));
    return reports;
  }
}
