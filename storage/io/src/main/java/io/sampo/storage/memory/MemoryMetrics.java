package io.sampo.storage.memory;

import kamon.metric.Counter;
import kamon.metric.Gauge;
import kamon.metric.Metric;
import kamon.metric.MetricBuilding;

/** Publishes the state of a {@link MemoryBudget}, which it reads before each scrape. */
public final class MemoryMetrics {
  private final Gauge limit;
  private final Metric.Gauge used;
  private final Gauge waiting;
  private final Counter rejections;
  private final MemoryBudget budget;
  private long publishedRejections;

  public MemoryMetrics(MetricBuilding kamon, MemoryBudget budget) {
    this.budget = budget;
    limit =
        kamon.gauge("sampo_memory_budget_bytes", "Size of the node's memory budget.").withoutTags();
    used = kamon.gauge("sampo_memory_budget_used_bytes", "Reserved bytes of the memory budget.");
    waiting =
        kamon
            .gauge("sampo_memory_budget_waiting", "Requests and builds that wait for memory.")
            .withoutTags();
    rejections =
        kamon
            .counter("sampo_memory_budget_rejections_total", "Reservations that were denied.")
            .withoutTags();
  }

  public synchronized void refresh() {
    limit.update((double) budget.limitBytes());
    for (var use : MemoryBudget.Use.values()) {
      used.withTag("use", use.label()).update((double) budget.usedBytes(use));
    }
    waiting.update(budget.waiting());
    long total = budget.rejections();
    rejections.increment(total - publishedRejections);
    publishedRejections = total;
  }
}
