package io.sampo.cluster.peer;

import io.sampo.cluster.control.coordinator.TransferMetrics;
import io.sampo.cluster.inference.InferenceMetrics;
import io.sampo.cluster.raft.RaftMetrics;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.storage.journal.JournalMetrics;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.memory.MemoryMetrics;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import kamon.metric.Counter;
import kamon.metric.Gauge;
import kamon.metric.MetricBuilding;
import kamon.metric.Timer;

/** A node's Kamon instruments. Recording takes no lock and does not allocate. */
public final class NodeMetrics {
  private final MetricBuilding kamon;
  final JournalMetrics journal;
  final RaftMetrics raft;
  final TransferMetrics transfers;
  final Function<String, InferenceMetrics> inference;
  private final Counter controlPlaneRestarts;
  private final Counter differences;
  private final Counter expiredPoints;
  private final Gauge readsQueued;
  private final Gauge readsRunning;
  private final Gauge replicasOpen;
  private final Gauge replicasClosed;
  private final Counter replicaClosings;
  private final Counter readsRejected;
  private final Timer readWaits;
  private final List<Runnable> samplers = new CopyOnWriteArrayList<>();
  private long reportedClosings;

  /** Registers the instruments with {@code kamon}, or reuses existing ones. */
  public NodeMetrics(MetricBuilding kamon) {
    this.kamon = kamon;
    journal = new JournalMetrics(kamon);
    raft = new RaftMetrics(kamon);
    transfers = new TransferMetrics(kamon);
    inference = provider -> new InferenceMetrics(kamon, provider);
    controlPlaneRestarts =
        counter("sampo_control_plane_restarts_total", "Restarts of this peer's control plane.");
    differences =
        counter(
            "sampo_replica_differences_total",
            "Anti-entropy checks in which a remote replica differed from the local one.");
    expiredPoints =
        counter(
            "sampo_expired_points_deleted_total",
            "Expired points that this peer deleted as the leader of their shards.");
    replicasOpen = gauge("sampo_replicas_open", "Replicas on this peer whose files are open.");
    replicasClosed =
        gauge(
            "sampo_replicas_closed",
            "Replicas on this peer that are closed until a request needs them.");
    replicaClosings =
        counter(
            "sampo_replica_closings_total",
            "Replicas that were closed because they were idle, or to make room.");
    readsQueued = gauge("sampo_reads_queued", "Read and search tasks waiting for a thread.");
    readsRunning = gauge("sampo_reads_running", "Threads that are running a read or search.");
    readsRejected =
        counter(
            "sampo_reads_rejected_total",
            "Reads of a shard that could not start in time, or found the queue full.");
    readWaits =
        kamon
            .timer(
                "sampo_read_wait_seconds",
                "Time for which a read of a shard was queued, or paused for other tenants.")
            .withoutTags();
  }

  private Counter counter(String name, String description) {
    return kamon.counter(name, description).withoutTags();
  }

  private Gauge gauge(String name, String description) {
    return kamon.gauge(name, description).withoutTags();
  }

  void controlPlaneRestarted() {
    controlPlaneRestarts.increment();
  }

  void foundDifference() {
    differences.increment();
  }

  void deletedExpired(long points) {
    expiredPoints.increment(points);
  }

  void readWaited(long nanos) {
    readWaits.record(nanos);
  }

  void watch(NodeExecutors threads, MemoryBudget budget) {
    samplers.add(new MemoryMetrics(kamon, budget)::refresh);
    var reported = new AtomicLong();
    samplers.add(() -> {
      var counts = threads.reads().counts();
      readsQueued.update(counts.waiting());
      readsRunning.update(counts.running());
      readsRejected.increment(counts.rejected() - reported.getAndSet(counts.rejected()));
    });
  }

  void watch(ReplicaRegistry registry) {
    samplers.add(() -> {
      var counts = registry.counts();
      replicasOpen.update(counts.open());
      replicasClosed.update(counts.closed());
      replicaClosings.increment(counts.closings() - reportedClosings);
      reportedClosings = counts.closings();
    });
  }

  /** Samples the gauges. Call it before each scrape. */
  public synchronized void refresh() {
    samplers.forEach(Runnable::run);
  }
}
